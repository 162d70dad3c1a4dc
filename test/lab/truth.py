"""The real state of a node for lab.health_oracle: from its file, its kernel and the wire, and never from its daemon."""

import functools
import ipaddress
import pathlib
import re
import subprocess
import time

from . import health_oracle, rtnetlink
from .config import OWNER
from .config_tree import instances, parse
from .health_oracle import Truth

CTL = "/run/lab/keepalivedctl"
# For so many intervals after an advert its sender counts as sending.
CURRENT = 2.5
ARP_IGNORE = pathlib.Path("/proc/sys/net/ipv4/conf/all/arp_ignore")
PREFIX = re.compile(r"[0-9a-f.:]+/\d+")


@functools.lru_cache(maxsize=8)
def demands(configuration):
    """Returns each instance with the lines of its routes and of its rules. The daemon does not look after those with
    `no_track` and after routes without `dev`, so these are left out."""
    root = parse(configuration)
    tracked = lambda block, keyword: [line for line in block.items(keyword) if "no_track" not in line.split()]
    return [(one, [line for line in tracked(block, "virtual_routes") if "dev" in line.split()], tracked(block, "virtual_rules"))
            for one, block in zip(instances(root), root.all("vrrp_instance"))]


def identity(line):
    """The tests' routes differ in their first prefix or in having a table, and so do their rules."""
    prefix = PREFIX.search(line)
    return prefix and (ipaddress.ip_network(prefix[0], strict=False), bool(re.search(r"\b(table|lookup) ", line)))


def missing(kind, wanted, present):
    there = set(map(identity, present)) if wanted else ()
    return [f"the {kind} {line}" for line in wanted if identity(line) not in there]


def places(instance, device, snapshot):
    """Returns where an address may be. A VMAC gets another name if the first is taken, and has only its own family."""
    if device != instance.virtual_link:
        return [device]
    return [instance.interface, *(line.split()[0] for line in snapshot["links"] if " macvlan " in line)]


def truth_of(name, configuration, snapshot, senders, **facts):
    """`snapshot` is that of lab.rtnetlink, and `senders` has the (VRID, family) of the node's current adverts. `facts`
    are further members of the Truth."""
    held = {(words[1].split("/")[0], words[0]) for words in map(str.split, snapshot["addresses"])}
    anywhere = {address for address, _ in held}
    ignores_arp = {words[0] for words in map(str.split, snapshot["settings"]) if words[2] == "arp_ignore" and words[4] != "0"}
    vips, advertised, answered, lacks = set(), set(), set(), []
    for one, routes, rules in demands(configuration):
        in_place = {address for address, device in one.addresses if any((address, at) in held for at in places(one, device, snapshot))}
        sends = (one.vrid, one.family) in senders
        # Unless it is told otherwise, Linux answers ARP for the addresses of all its interfaces.
        answers_for_all = one.family == 4 and ignores_arp.isdisjoint(("all", one.interface))
        vips.update(one.advertised)
        advertised.update(one.advertised if sends else ())
        answered.update((anywhere if answers_for_all else in_place).intersection(one.advertised))
        # An owner may have its VIP in any state.
        if sends or (in_place and one.priority != OWNER):
            lacks += [address for address, _ in one.addresses if address not in in_place]
            lacks += missing("route", routes, snapshot["routes"]) + missing("rule", rules, snapshot["rules"])
    return Truth(name, frozenset(vips), frozenset(advertised), frozenset(answered), tuple(lacks), **facts)


def current_adverts(node):
    """Returns the adverts that a node of the laboratory is sending, by their (VRID, family)."""
    node.lab.watch.drain()
    now = time.time()
    last = {(one.vrid, 6 if ":" in one.source else 4): one for one in node.lab.capture.adverts(node=node.name)}
    return {key: one for key, one in last.items() if now - one.stamp < CURRENT * one.interval}


def truth_of_node(node, configuration, is_ours=True, is_intact=True):
    """The same for a node of the laboratory."""
    with node.namespace.network(), rtnetlink.open_socket() as source:
        snapshot = rtnetlink.snapshot(source)
        snapshot["settings"].append(f"all ipv4 arp_ignore = {ARP_IGNORE.read_text().strip()}")
    runs = bool(node.daemons) and node.daemon.exit_code is None
    adverts = {key: one for key, one in current_adverts(node).items() if one.priority}
    return truth_of(node.name, configuration, snapshot, adverts.keys(), is_asked=is_ours and runs, is_intact=is_intact,
                    macs=frozenset(one.mac for one in adverts.values()))


def truth_of_router(node):
    """The same for a node that has no file. An address that it has advertised counts for as long as it keeps the address,
    so a master that falls silent stays one. The priority is ignored, because a master of CARP has 0 in that place."""
    current = current_adverts(node).values()
    listed = lambda adverts: frozenset(address for one in adverts for address in one.addresses)
    kept = listed(node.lab.capture.adverts(node=node.name)) & node.addresses.held
    return Truth(node.name, advertised=listed(current) | kept, answered=kept, is_asked=False, is_router=True,
                 macs=frozenset(one.mac for one in current))


def ask(node, prefix=()):
    """Returns the Verdict of a node that has keepalivedctl at CTL."""
    done = subprocess.run(node.namespace.command(*prefix, CTL, "health", "--json"), stdin=subprocess.DEVNULL,
                          capture_output=True, text=True, timeout=60, check=False)
    return health_oracle.verdict_of(done.returncode, done.stdout or done.stderr)


def judge(lab, observe, rest=0.0, prefix=()):
    """Calls health_oracle.judge() for nodes of the laboratory. `prefix` comes before keepalivedctl's command line."""
    return health_oracle.judge(observe, lambda name: ask(lab.nodes[name], prefix), lab.watch.observe, rest)
