"""Invariants of a host with our daemon, independent of keepalived's behaviour.

`bare` is the same host at the same moment without any daemon: what is there belongs to
the host and must stay; everything else is the daemon's, and must go with it.
"""

import dataclasses
import re
from collections.abc import Iterator

from lab.config_tree import Instance, instances, parse, sync_instance
from twin.host import INTERFACES, Checkpoint, own_addresses

KERNEL = ("links", "settings", "addresses", "first", "routes", "rules", "table")
OWN = {address.split("/")[0] for name in INTERFACES for address in own_addresses(name)}
# The position of an address among the others is checked by "first".
ADDRESS_FLAGS = re.compile(r" secondary| deprecated| flags \S+")


def violations(here: Checkpoint, bare: Checkpoint) -> Iterator[str]:
    dead = {line.split()[0] for one in (here, bare) for line in one.lines["links"] if "no-carrier" in line}
    here, bare = without_link_local(here, dead), without_link_local(bare, dead)
    found = instances(parse(here.configuration)) if here.configuration else []
    virtual = {address for one in found for address, _ in one.addresses}
    yield from own_things_gone(here, bare)
    yield from two_masters(here, found)
    if here.again:
        yield f"lived again: {here.again}"
    if here.health:
        yield here.health
    yield from answers_for_virtual_links(here, bare)
    if here.runs:
        for one in found:
            yield from addresses_of(one, here, found)
            yield from source_of(one, here, bare)
        yield from fault_without_reason(here, found)
        yield from unanswered_vips(here, found)
        yield from sync_daemons(here)
    else:
        yield from left_behind(here, bare, virtual)


def without_link_local(one: Checkpoint, links: set[str]) -> Checkpoint:
    """Whether a link without carrier has a link-local address depends on timing."""
    is_one = lambda line: "fe80:" in line and not links.isdisjoint(line.split())
    keep = {what: [line for line in one.lines[what] if not is_one(line)] for what in ("addresses", "routes")}
    return dataclasses.replace(one, lines={**one.lines, **keep})


def own_things_gone(here: Checkpoint, bare: Checkpoint) -> Iterator[str]:
    """Addresses only: links and routes follow from them and from what is asked of the host."""
    there = {ADDRESS_FLAGS.sub("", line) for line in here.lines["addresses"]}
    for line in bare.lines["addresses"]:
        if ADDRESS_FLAGS.sub("", line) not in there:
            yield f"the host's own address is gone: {line}"


def address_of(line: str) -> str:
    return line.split()[1].split("/")[0]


def two_masters(here: Checkpoint, found: list[Instance]) -> Iterator[str]:
    known = {(one.vrid, one.family) for one in found}
    for vrid, family in sorted(here.advertisers.keys() & here.rivals & known - here.lonely):
        yield f"two masters: VRID {vrid}, IPv{family}"


def answers_for_virtual_links(here: Checkpoint, bare: Checkpoint) -> Iterator[str]:
    """The base interface of a VMAC leaves ARP to the VMAC, and only while one exists."""
    below = {found[1] for line in here.lines["links"] if (found := re.search(r"00:00:5e:00:01:.* over (\S+)", line))}
    before = set(bare.lines["settings"])
    known = {line.split()[0] for line in before}
    for line in here.lines["settings"]:
        name, _, what, _, value = line.split()
        if name not in known or what not in ("arp_ignore", "arp_filter"):
            continue
        if name in below and value != "1":
            yield f"{name} answers for virtual MACs above it: {line}"
        if name not in below and here.runs and line not in before:
            yield f"nothing stands above {name} any more, yet in settings: {line}"


def addresses_of(one: Instance, here: Checkpoint, found: list[Instance]) -> Iterator[str]:
    """A master whose link is up has all its VIPs. Any other instance has none, except the host's own addresses."""
    held = {(address_of(line), line.split()[0]) for line in here.lines["addresses"]}
    others = {address for other in found if other != one for address, _ in other.addresses}
    master = here.states.get(one.name) == "MASTER"
    no_ipv6 = any(line.endswith("ipv6 disable_ipv6 = 1") for line in here.lines["settings"])
    for address, device in one.addresses:
        if master and is_up(one, here) and not any(address == there for there, _ in held) and not (":" in address and no_ipv6):
            yield f"{one.name} is master without {address}"
        if not master and (address, device) in held and address not in others | OWN:
            yield f"{one.name} is no master and has {address}"


def is_up(one: Instance, here: Checkpoint) -> bool:
    """Whether the instance's interface is up, and its VMAC or ipvlan if it has one."""
    up = {line.split()[0] for line in here.lines["links"] if " up mtu" in line}
    known = {line.split()[0] for line in here.lines["links"]}
    return one.interface in up and (one.virtual_link not in known or one.virtual_link in up)


def source_of(one: Instance, here: Checkpoint, bare: Checkpoint) -> Iterator[str]:
    """A master with carrier sends adverts, from an address that belongs to the host."""
    source = here.advertisers.get((one.vrid, one.family))
    master = here.states.get(one.name) == "MASTER"
    is_heard = not one.peers or (is_intact(here) and all(peer in neighbours(one.interface) for peer in one.peers))
    if source is None and master and is_up(one, here) and is_heard:
        yield f"{one.name} says it is master, and sends no adverts"
    if source is not None and not master:
        yield f"{one.name} sends adverts as {here.states.get(one.name, 'nothing')}"
    # As with keepalived, a configured source stays in use when it disappears from the host.
    own = [one.source, *(address_of(line) for line in bare.lines["addresses"] if line.startswith(one.interface + " "))]
    static = {line.words.split("/")[0] for block in parse(here.configuration).all("static_ipaddress") for line in block.inside or []}
    own += (OWN | static).intersection(map(address_of, here.lines["addresses"]))
    if source is not None and one.family == 4 and not one.given_source and source not in own:
        yield f"{one.name} sends from {source}, which is not the host's own"


def neighbours(name: str) -> list[str]:
    """Returns the addresses at the other end of the interface's cable."""
    return [address.split("/")[0].removesuffix("1") + "2" for address in own_addresses(name)]


def fault_without_reason(here: Checkpoint, found: list[Instance]) -> Iterator[str]:
    """No instance is in FAULT if the host is intact and neither it nor a member of its group tracks anything else."""
    yield from (f"{one.name} is in fault for no reason" for one in found
                if here.states.get(one.name) == "FAULT" and has_no_reason_for_fault(here, found if has_group(here) else [one]))


def has_no_reason_for_fault(here: Checkpoint, found: list[Instance]) -> bool:
    return is_intact(here) and "unicast_fault_no_peer" not in here.configuration and can_be_master(here, found)


def has_group(here: Checkpoint) -> bool:
    return "vrrp_sync_group" in here.configuration


def can_be_master(here: Checkpoint, found: list[Instance]) -> bool:
    held = {address_of(line) for line in here.lines["addresses"]}
    return all(not one.tracks and is_up(one, here) and (not one.source or one.source in held) for one in found)


def is_intact(here: Checkpoint) -> bool:
    """The host's links and own addresses are as they were made."""
    there = {" ".join(line.split()[:2]) for line in here.lines["addresses"]}
    up = {line.split()[0] for line in here.lines["links"] if " up mtu" in line and "no-carrier" not in line}
    is_good = lambda name: name in up and all(f"{name} {address}" in there for address in own_addresses(name))
    no_ipv6 = {line.split()[0] for line in here.lines["settings"] if line.endswith("ipv6 disable_ipv6 = 1")}
    return all(map(is_good, INTERFACES)) and no_ipv6.isdisjoint(INTERFACES)


def unanswered_vips(here: Checkpoint, found: list[Instance]) -> Iterator[str]:
    """In a settled state every backup has a master, unless its sync group has a reason to wait for a member."""
    if has_group(here) and (here.rivals or here.lonely or not is_intact(here) or not can_be_master(here, found)):
        return
    for one in found:
        router = one.vrid, one.family
        if here.states.get(one.name) == "BACKUP" and router not in here.rivals and router not in here.lonely:
            yield f"{one.name} is backup of nobody"


def sync_daemons(here: Checkpoint) -> Iterator[str]:
    """The master sync daemon runs while its instance is master, and the backup one otherwise."""
    name = sync_instance(parse(here.configuration))
    if name not in here.states:
        return
    roles = [line.split()[2] for line in here.lines["table"] if line.startswith("sync daemon ")]
    if roles != ["master" if here.states[name] == "MASTER" else "backup"]:
        yield f"{name} is {here.states[name]} with the sync daemons {roles}"


def left_behind(here: Checkpoint, bare: Checkpoint, virtual: set[str]) -> Iterator[str]:
    """A leftover link is reported once, without its settings."""
    known = {line.split()[0] for line in bare.lines["links"]}
    if virtual & OWN:  # the daemon may put back what an event has removed
        return
    for what in KERNEL:
        before = [line for line in bare.lines[what] if not any(f" {address}/" in line for address in virtual)]
        for line in sorted(set(here.lines[what]) - set(before)):
            if what == "settings" and line.split()[0] not in known:
                continue
            yield f"left behind in {what}: {line}"
        for line in sorted(set(before) - set(here.lines[what])):
            yield f"missing at the end in {what}: {line}"
