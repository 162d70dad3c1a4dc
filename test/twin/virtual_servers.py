"""Configurations with virtual servers, and their edits, drawn by seed."""

import random

from lab.config_tree import Line, block, parse, render
from twin import server_events  # noqa: F401: its events may be drawn
from twin.generate import Generator, trackers
from twin.host import FIFO, RUN_DIRECTORY
from twin.real_servers import ADDRESSES, SORRY

GROUP = "SHOP"
KEYS = ("10.0.5.1 80", "10.0.5.2 80", "fwmark 7", f"group {GROUP}")
TIMES = ("delay_loop 0.5", "connect_timeout 0.4", "retry 1", "delay_before_retry 0.1")
# Keyword of a service, how often in 1000, and its values.
SETTINGS = (
    ("lb_algo", 1000, ("rr", "wrr", "wlc", "sh")), ("lb_kind", 1000, ("NAT", "DR", "TUN")), ("protocol", 900, ("TCP",)),
    ("alpha", 250, ("",)), ("omega", 200, ("",)), ("quorum", 250, ("1", "2", "3")), ("hysteresis", 150, ("1",)),
    ("quorum_up", 300, (f'"{RUN_DIRECTORY}/tell own VS {{}} up"',)), ("quorum_down", 300, (f'"{RUN_DIRECTORY}/tell own VS {{}} down"',)),
    ("persistence_timeout", 150, ("50", "360")), ("persistence_granularity", 50, ("255.255.255.0",)), ("ops", 40, ("",)),
    ("inhibit_on_failure", 80, ("",)), ("ha_suspend", 40, ("",)), ("virtualhost", 50, ("example.org",)),
    ("sorry_server", 300, (SORRY, f"{ADDRESSES[8001]} 8001")), ("sorry_server_inhibit", 60, ("",)),
)
OF_A_SERVER = (
    ("weight", 400, ("0", "1", "3", "100")), ("inhibit_on_failure", 150, ("",)), ("lb_kind", 60, ("NAT", "TUN")),
    ("uthreshold", 60, ("100",)), ("lthreshold", 60, ("50",)), ("alpha", 60, ("",)),
    ("notify_up", 250, (f'"{RUN_DIRECTORY}/tell own RS {{}} up"',)), ("notify_down", 250, (f'"{RUN_DIRECTORY}/tell own RS {{}} down"',)),
)


class BalancerGenerator(Generator):
    """Generates one or two services and only one instance, because VRRP is not the subject here."""

    def _file(self, source: random.Random) -> str:
        head = block("global_defs", "vrrp_version 3", "enable_script_security", "script_user root", f"vrrp_notify_fifo {FIFO}",
                     f"lvs_notify_fifo {FIFO}")
        instance = block("vrrp_instance A", "interface eth0", "state BACKUP", "virtual_router_id 51", "priority 100", "version 3",
                         "advert_int 0.1", block("virtual_ipaddress", "10.9.0.100/32"))
        group = block(f"virtual_server_group {GROUP}", *source.sample(("10.0.6.1 80", "10.0.6.2 80", "10.0.6.4-5 80", "fwmark 9"), 2))
        keys = source.sample(KEYS, source.choice((1, 1, 2)))
        return render(Line("file", [head, *trackers(), instance, group, *(service(source, key) for key in keys)]))

    def _edited(self, source: random.Random, first: str, text: str) -> tuple[str, str]:
        if text != first and source.random() < 0.3:
            return "back to the first file", first
        root = parse(text)
        one = source.choice(list(root.all("virtual_server")))
        output = change(source, one, service(source, one.value))
        return f"{one.value}: {output}", render(root)


def service(source: random.Random, key: str) -> Line:
    servers = source.sample(list(ADDRESSES), source.randrange(1, len(ADDRESSES) + 1))
    return block(f"virtual_server {key}", *TIMES, *settings(source, SETTINGS, key.replace(" ", "_")),
                 *(real_server(source, port) for port in sorted(servers)))


def real_server(source: random.Random, port: int) -> Line:
    return block(f"real_server {ADDRESSES[port]} {port}", *settings(source, OF_A_SERVER, str(port)), *check(source))


def settings(source: random.Random, table: tuple[tuple[str, int, tuple[str, ...]], ...], name: str) -> list[str]:
    return [f"{word} {source.choice(values).format(name)}".strip() for word, chance, values in table
            if source.randrange(1000) < chance]


def check(source: random.Random) -> list[Line]:
    """A server sometimes has no check, and is then always up."""
    page = block("url", "path /", *source.choice((("status_code 200",), (), ("digest 444bcb3a3fcf8389296c49467f27e1d6",))))
    return [source.choice((block("TCP_CHECK", "connect_timeout 0.4"), block("HTTP_GET", page, "connect_timeout 0.4"),
                           block("HTTP_GET", page), block("MISC_CHECK", f'misc_path "{RUN_DIRECTORY}/check"', "misc_timeout 1")))
            ] if source.random() < 0.9 else []


def change(source: random.Random, one: Line, other: Line) -> str:
    """Replaces one line of a service or real server by its value in another random version."""
    assert one.inside is not None
    name = lambda line: line.words if line.keyword == "real_server" else line.keyword
    text = lambda line, wanted: "".join(same.text() for same in line.inside or [] if name(same) == wanted)
    words = sorted({name(line) for line in [*one.inside, *(other.inside or [])]})
    wanted = source.choice([word for word in words if text(one, word) != text(other, word)] or words)
    had, gets = text(one, wanted), [line for line in other.inside or [] if name(line) == wanted]
    place = next((line for line in one.inside if name(line) == wanted), None)
    if place is not None and gets and place.inside is not None and source.random() < 0.7:
        return f"{wanted}: {change(source, place, gets[0])}"
    if gets or len([line for line in one.inside if line.keyword == "real_server"]) > 1 or not wanted.startswith("real_server"):
        one.inside[:] = [line for line in one.inside if name(line) != wanted] + gets
    return f"{wanted} {'changed' if had and gets else 'added' if gets else 'removed'}"
