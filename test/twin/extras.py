"""What a drawn case may get besides: BFD, lvs_sync_daemon, our own options, and a last reload with a line that
keepalived passes over."""

import dataclasses
import random
from collections.abc import Callable

from configuration import Line, block, instances, parse, render
from events import Event
from generate import Case

# As programs write them that drive keepalived: the block of the instance that gets the line, and the line.
PASSED_OVER = (
    ("", "garp_interval 0.5"),
    ("", "notify_primary /bin/true"),
    ("virtual_ipaddress_excluded", "fd00:9::77/128 label vip"),
    ("virtual_routes", "fd00:77::/64 via 10.9.0.2 dev eth0"),
    ("virtual_routes", "172.16.77.0/24 dev eth0 gateway 10.9.0.2"),
    ("track_script", "undefined"))
OWN_OPTIONS = ("--hold-addresses=always", "--status=root", "--status=off", "--handover=1")
# The others disturb the way to the BFD neighbour, and then it matters which addresses the host has at that moment.
BESIDE_BFD = ("start", "stop", "restart", "reload", "stand still", "checks", "tracked", "another router", "the other router")


def with_extras(case: Case) -> Case:
    """The draws have a sequence of their own, so that a new extra does not change what else a seed means."""
    source = random.Random(f"extras {case.seed}")
    for chance, add in ((0.12, with_bfd), (0.12, with_sync_daemon), (0.25, with_own_option), (0.3, with_passed_over_line)):
        if source.random() < chance:
            case = add(source, case)
    return case


def in_every_file(case: Case, change: Callable[[Line], None]) -> Case:
    """Makes the same change in the first file and in that of each reload."""
    def changed(text: str) -> str:
        root = parse(text)
        change(root)
        return render(root)

    events = tuple(dataclasses.replace(event, arguments=(changed(str(event.arguments[0])), *event.arguments[1:]))
                   if event.kind == "reload" else event for event in case.events)
    return dataclasses.replace(case, configuration=changed(case.configuration), events=events)


def append(outer: Line, *lines: Line) -> None:
    outer.inside = [*(outer.inside or []), *lines]


def with_bfd(source: random.Random, case: Case) -> Case:
    tracked = source.choice(("peer", "peer", "peer weight -30"))
    own = [Line("fast_takeover")] if source.random() < 0.5 else []

    def change(root: Line) -> None:
        session = block("bfd_instance peer", "neighbor_ip 10.9.0.2", "source_ip 10.9.0.1", "min_rx 100", "min_tx 100", "multiplier 8")
        (root.inside or []).insert(1, session)
        for one in root.all("vrrp_instance"):
            if one.value == "A":
                append(one, block("track_bfd", tracked), *own)

    events = [event for event in case.events if event.kind.startswith(BESIDE_BFD)][:3]
    events.insert(source.randrange(len(events) + 1), Event("bfd neighbour falls silent"))
    events += [Event("bfd neighbour returns")] if source.random() < 0.6 else []
    return in_every_file(dataclasses.replace(case, events=tuple(events)), change)


def with_sync_daemon(source: random.Random, case: Case) -> Case:
    line = Line(f"lvs_sync_daemon {source.choice(('eth0', 'eth1'))} inst A{source.choice(('', ' id 7'))}")

    def change(root: Line) -> None:
        if any(one.value == "A" for one in root.all("vrrp_instance")):
            append(next(root.all("global_defs")), line)

    return in_every_file(case, change)


def with_own_option(source: random.Random, case: Case) -> Case:
    return dataclasses.replace(case, options=(source.choice(OWN_OPTIONS),))


def with_passed_over_line(source: random.Random, case: Case) -> Case:
    """The same reload brings an address, which shows whether the rest of the file was applied."""
    root = parse(next((str(event.arguments[0]) for event in reversed(case.events) if event.kind == "reload"), case.configuration))
    one, facts = source.choice(list(zip(root.all("vrrp_instance"), instances(root))))
    place, line = source.choice(PASSED_OVER)
    for name, words in ((place, line), ("virtual_ipaddress_excluded", "10.9.0.77/32" if facts.family == 4 else "fd00:9::78/128")):
        if name and not one.has(name):
            append(one, block(name))
        append(next(one.all(name)) if name else one, Line(words))
    reload = Event("reload", (render(root), f"with a line that keepalived passes over: {line}"))
    return dataclasses.replace(case, events=(*case.events, reload))
