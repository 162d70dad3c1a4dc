"""The events on a host. Each kind has a probability, an action and the time that it may take to have an effect."""

import dataclasses
import random
import signal
from collections.abc import Callable

from lab.config_tree import Instance, instances, parse
from twin.host import CHILD_PID, INTERFACES, PARENT_PID, ROUTE, Host, has_virtual_servers

# A script runs once a second, and its failure must be seen.
SCRIPT = 1.4
# The kernel reports carrier changes once a second.
CARRIER = 1.0
Act = Callable[..., None]
Draw = Callable[[random.Random, "list[Instance]"], "tuple[object, ...] | None"]


@dataclasses.dataclass(frozen=True)
class Kind:
    weight: int
    act: Act
    draw: Draw
    extra: float


@dataclasses.dataclass(frozen=True)
class Event:
    """`arguments` are strings and numbers only, so that an event can be printed and replayed."""

    kind: str
    arguments: tuple[object, ...] = ()

    def __str__(self) -> str:
        """A reload's file is shown by itself."""
        return " ".join([self.kind, *(str(word) for word in self.arguments if "\n" not in str(word))])

    def happen(self, host: Host) -> None:
        KINDS[self.kind].act(host, *self.arguments)

    def quiet(self, host: Host) -> float:
        return host.settle_time() + KINDS[self.kind].extra


KINDS: dict[str, Kind] = {}
# How often each is drawn where there are virtual servers: see `server_events`.
WITH_SERVERS: dict[str, int] = {}


def nothing(_random: random.Random, _instances: list[Instance]) -> tuple[object, ...]:
    return ()


def interface(source: random.Random, found: list[Instance]) -> tuple[object, ...]:
    """Usually picks one that the configuration uses."""
    return (source.choice([*(one.interface for one in found if one.interface in INTERFACES), *INTERFACES]),)


def kind(weight: int, draw: Draw = nothing, extra: float = 0.0) -> Callable[[Act], Act]:
    def register(act: Act) -> Act:
        KINDS[act.__name__.replace("_", " ")] = Kind(weight, act, draw, extra)
        return act
    return register


# The daemon.

@kind(0)
def start(host: Host) -> None:
    host.start()


@kind(2)
def stop(host: Host) -> None:
    host.stop()


@kind(4)
def restart(host: Host) -> None:
    host.stop(has_successor=True)
    host.start()


@kind(3)
def kill_everything_and_start(host: Host) -> None:
    host.crash()
    host.start()


@kind(4, extra=0.5)
def kill_the_child(host: Host) -> None:
    """The restart of a child is delayed more each time that it is killed."""
    host.signal(signal.SIGKILL, CHILD_PID)
    if host.pid is not None:
        host.wait_notified(6)


@kind(1)
def kill_the_parent_and_start(host: Host) -> None:
    host.signal(signal.SIGKILL)
    host.until(lambda: host.pid is None, 3)
    host.wait_idle(0.3)
    host.start()


@kind(5)
def reload_unchanged(host: Host) -> None:
    host.reload()


@kind(0)
def reload(host: Host, text: str, _edit: str) -> None:
    host.configure(text)
    host.reload()


@kind(2, lambda source, _: (source.choice((0.1, 0.6, 1.5)),))
def freeze(host: Host, seconds: float) -> None:
    """Suspends the whole daemon, as the migration of a virtual machine does."""
    for process in (PARENT_PID, CHILD_PID):
        host.signal(signal.SIGSTOP, process)
    if host.pid is not None:
        host.until(lambda: False, seconds)
    for process in (CHILD_PID, PARENT_PID):
        host.signal(signal.SIGCONT, process)


# Links.

@kind(4, interface)
def link_down(host: Host, name: str) -> None:
    host.ip(f"link set {name} down")


@kind(6, interface)
def link_up(host: Host, name: str) -> None:
    """Also restores what the host's own configuration sets on the link."""
    host.ip(*host.own_settings(name))


@kind(3, interface, extra=CARRIER)
def cable_out(host: Host, name: str) -> None:
    host.at_the_far_end(f"link set p{INTERFACES[name]} down")


@kind(4, interface, extra=CARRIER)
def cable_in(host: Host, name: str) -> None:
    number = INTERFACES[name]
    host.at_the_far_end(f"link set p{number} up", f"addr replace fd00:{number}::2/64 dev p{number} nodad")


@kind(2, interface)
def link_flaps(host: Host, name: str) -> None:
    host.ip(f"link set {name} down", *host.own_settings(name))


@kind(1, interface)
def link_deleted(host: Host, name: str) -> None:
    host.unplug(name)


@kind(2, interface)
def link_made_again(host: Host, name: str) -> None:
    host.unplug(name)
    host.plug(name)


@kind(1, interface)
def link_renamed_and_back(host: Host, name: str) -> None:
    host.ip(f"link set {name} down", f"link set {name} name other", "link set other up")
    host.wait_idle(0.2)
    host.ip("link set other down", f"link set other name {name}", *host.own_settings(name))


@kind(2, lambda source, found: (*interface(source, found), source.choice((1280, 1400, 1500, 9000))))
def mtu(host: Host, name: str, value: int) -> None:
    host.ip(f"link set {name} mtu {value}")


@kind(1, interface)
def new_hardware_address(host: Host, name: str) -> None:
    host.ip(f"link set {name} address 02:00:00:00:07:0{INTERFACES[name]}")


def virtual_link(_source: random.Random, found: list[Instance]) -> tuple[object, ...] | None:
    return next(((one.virtual_link,) for one in found if one.virtual_link), None)


@kind(2, virtual_link)
def virtual_link_deleted(host: Host, name: str) -> None:
    host.ip(f"link del {name}")


@kind(1, virtual_link)
def virtual_link_down(host: Host, name: str) -> None:
    host.ip(f"link set {name} down")


# Addresses and routes.

def family(source: random.Random, found: list[Instance]) -> tuple[object, ...]:
    return (*interface(source, found), source.choice((4, 4, 6)))


def own(name: str, version: int) -> str:
    number = INTERFACES[name]
    return f"10.{number}.0.1/24 dev {name}" if version == 4 else f"fd00:{number}::1/64 dev {name}"


@kind(4, family)
def own_address_removed(host: Host, name: str, version: int) -> None:
    host.ip(f"addr del {own(name, version)}")


@kind(4, interface)
def own_addresses_there(host: Host, name: str) -> None:
    host.ip(*(f"addr replace {own(name, version)}" for version in (4, 6)), *([ROUTE] if name == "eth0" else []))


@kind(5, family)
def own_address_renewed(host: Host, name: str, version: int) -> None:
    host.ip(f"addr del {own(name, version)}", f"addr add {own(name, version)}", *([ROUTE] if name == "eth0" else []))


@kind(1, interface)
def all_addresses_flushed(host: Host, name: str) -> None:
    """As ifdown or a restart of the network service does."""
    host.ip(f"addr flush dev {name} scope global")


def virtual(source: random.Random, found: list[Instance]) -> tuple[object, ...] | None:
    return source.choice([place for one in found for place in one.addresses] or [None])


@kind(4, virtual)
def virtual_address_removed(host: Host, address: str, name: str) -> None:
    host.ip(f"addr del {address}/{length_of(host, address)} dev {name}")


def length_of(host: Host, address: str) -> str:
    """Returns the prefix length from the file; the default is that of a single host."""
    line = next((words for words in host.configuration.splitlines() if words.strip().startswith(address)), "")
    return line.split()[0].partition("/")[2] if "/" in line else ("128" if ":" in address else "32")


@kind(2)
def virtual_routes_removed(host: Host) -> None:
    host.ip("route flush root 172.16.0.0/12 proto 18", "route flush table 77")


@kind(1)
def virtual_rules_removed(host: Host) -> None:
    host.ip(*["rule del table 77"] * 3)


@kind(1)
def add_gateway_network(host: Host) -> None:
    """Makes the gateway of rejected routes reachable."""
    host.ip("addr add 10.7.0.1/24 dev eth1")


@kind(1, lambda source, _: (source.choice((*INTERFACES, "all")),))
def ipv6_off(host: Host, name: str) -> None:
    host.setting(f"ipv6/conf/{name}/disable_ipv6", 1)


@kind(2)
def ipv6_on(host: Host) -> None:
    for name in ("all", *INTERFACES):
        host.setting(f"ipv6/conf/{name}/disable_ipv6", 0)
    host.ip(*(f"addr replace {own(name, 6)} nodad" for name in INTERFACES))


# What is tracked.

@kind(3, extra=SCRIPT)
def checks_fail(host: Host) -> None:
    host.write("bad", "")


@kind(4, extra=SCRIPT)
def checks_succeed(host: Host) -> None:
    for name in ("bad", "hang"):
        host.remove(name)


@kind(1, extra=2 * SCRIPT)
def checks_hang(host: Host) -> None:
    host.write("hang", "")


@kind(3, lambda source, _: (source.choice((0, 0, 1, 5, 60, -60)),))
def tracked_file_written(host: Host, value: int) -> None:
    host.write("tracked/file", f"{value}\n")


@kind(1)
def tracked_file_removed(host: Host) -> None:
    host.remove("tracked/file")


@kind(1)
def tracked_directory_recreated(host: Host) -> None:
    host.move("tracked", "gone")
    host.write("tracked/file", "0\n")


@kind(0)
def bfd_neighbour_falls_silent(host: Host) -> None:
    if host.neighbour:
        host.neighbour.silent = True


@kind(0)
def bfd_neighbour_returns(host: Host) -> None:
    if host.neighbour:
        host.neighbour.silent = False


# Another router.

def rival(source: random.Random, found: list[Instance]) -> tuple[object, ...] | None:
    number = source.randrange(len(found))
    priority = found[number].priority
    return number, source.choice((min(254, priority + 20), max(1, priority - 20), priority))


@kind(8, rival)
def another_router(host: Host, number: int, priority: int) -> None:
    host.add_rival(number, priority, True, True)


@kind(2, rival)
def another_router_that_receives_nothing(host: Host, number: int, priority: int) -> None:
    host.add_rival(number, priority, False, True)


@kind(1, rival)
def another_router_whose_adverts_are_lost(host: Host, number: int, priority: int) -> None:
    host.add_rival(number, priority, True, False)


@kind(5, lambda source, found: (source.randrange(len(found)),))
def the_other_router_is_gone(host: Host, number: int) -> None:
    host.remove_rival(number)


def draw(source: random.Random, text: str) -> Event:
    """Any event that makes sense with this configuration, but for edits."""
    found = instances(parse(text))
    weights = WITH_SERVERS if has_virtual_servers(text) else {name: one.weight for name, one in KINDS.items() if one.weight}
    while True:
        name = source.choices(list(weights), list(weights.values()))[0]
        arguments = KINDS[name].draw(source, found)
        if arguments is not None:
            return Event(name, arguments)
