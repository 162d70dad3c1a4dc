"""Clusters whose forecasts together cover every kind of event: their configurations and events.

Every node also has a tracked link, a service and a tracked file.
"""

import dataclasses
import pathlib
import typing

from lab import config

PRIORITIES = (200, 150, 100)
# A file whose presence makes the check fail, and the tracked file.
TROUBLE, NUMBER = "/run/lab/trouble", "/run/lab/number"
SERVICE = "/run/lab/service-of-ours"
ADDRESS, OUTER_ADDRESS = "10.9.0.100", "10.9.1.100"
# The BFD interval in milliseconds, long enough for sessions to survive a busy machine.
PACE = 200
FAST = dataclasses.replace(config.V3, interval=0.3)
UNICAST = dataclasses.replace(FAST, unicast=True)
SLOW = dataclasses.replace(UNICAST, interval=1)


def checked(protocol, number, weight, *lines):
    """One instance that tracks a script."""
    check = config.block("vrrp_script chk", f'script "/usr/bin/test ! -e {TROUBLE}"', "interval 1", *weight)
    own = config.pair_instance(protocol, number, PRIORITIES[number - 1], config.block("track_script", "chk"), *lines)
    return config.whole(check, own, version=protocol.version, globals_=("script_user root",))


def gateway(number):
    """An address on each side, which move together."""
    sides = [config.instance(f"priority {PRIORITIES[number - 1]}", f"advert_int {FAST.interval}",
                             config.block("virtual_ipaddress", f"{address}/24"), name=name, vrid=vrid).replace("eth0", link)
             for name, vrid, link, address in (("VI_1", 51, "eth0", ADDRESS), ("VI_2", 52, "eth1", OUTER_ADDRESS))]
    return config.whole(*sides, config.block("vrrp_sync_group both", config.block("group", "VI_1", "VI_2")))


PROCESS = config.block("vrrp_track_process service", f"process {pathlib.Path(SERVICE).name}")


def with_all_trackers(number, *processes):
    """Tracks everything except scripts. Its BFD neighbour is a separate machine."""
    objects = (config.block("track_file number", f"file {NUMBER}", "weight -120"),
               config.bfd_session(f"10.9.0.{number + 2}", f"source_ip 10.9.0.{number}", interval=PACE))
    tracks = (config.block("track_interface", "d0"), config.block("track_process", *processes),
              config.block("track_file", "number"), config.block("track_bfd", "b1 weight -120"))
    return config.whole(PROCESS, *objects, config.pair_instance(UNICAST, number, PRIORITIES[number - 1], *tracks))


def with_fast_takeover(number):
    """Each is the other one's BFD neighbour."""
    session = config.bfd_session(f"10.9.0.{3 - number}", f"source_ip 10.9.0.{number}", name="other", interval=PACE)
    return config.whole(session, config.pair_instance(SLOW, number, PRIORITIES[number - 1], "fast_takeover"))


def bfd_neighbour(number):
    """The neighbour of node `number`."""
    return config.whole(config.bfd_session(f"10.9.0.{number}", f"source_ip 10.9.0.{number + 2}", interval=PACE))


def events_of(master, *failures, rest=()):
    """The lines that every master has, among others."""
    return (f"{master} dies", f"{master} is stopped", f"{master} gives way by order", f"{master} comes back", *failures,
            f"{master} stands still for 10 s", *rest)


def checks(master, backup):
    return f"{master}'s link fails", f"chk fails on {master}", f"chk fails on {backup} as well"


PARTING = ("nothing passes between them",)


@dataclasses.dataclass(frozen=True)
class Setup:
    """`text` builds a node's configuration from its number; `events` are all lines of the forecast."""

    text: typing.Callable
    events: tuple
    protocol: config.Protocol = FAST
    nodes: str = "ab"
    kinds: tuple = ("ours", "keepalived")
    # Where each address is.
    addresses: tuple = ((ADDRESS, "eth0"),)
    # Processes that are tracked, which keepalived cannot do in a namespace (contrib/docs/differences.md).
    processes: tuple = ()

    def file(self, number, kind="ours"):
        return self.text(number, *(self.processes if kind == "ours" else ()))


SETUPS = {
    "three": Setup(lambda number: checked(FAST, number, ("weight -120",)), events_of(
        "a", *checks("a", "b"), rest=("a is cut off", "a and b die", "a dies, and chk fails on b",
                                      "chk fails on a, and b dies", "chk fails on a, and chk fails on b")), nodes="abc"),
    "watchful": Setup(with_all_trackers, events_of(
        "a", "a's link fails", "a's d0 fails", "b's d0 fails as well", "service ends on a", "service ends on b as well",
        "number says 1 on a", "number says 1 on b as well", "b1 is down on a", "b1 is down on b as well", rest=PARTING),
        processes=("service",)),
    "usual": Setup(lambda number: checked(config.PROTOCOLS[0], number, ("weight -100",)),
                   events_of("a", *checks("a", "b"), rest=PARTING), config.PROTOCOLS[0]),
    "gateway": Setup(gateway, events_of("a", "a's eth0 fails", "a's eth1 fails", rest=PARTING),
                     addresses=((ADDRESS, "eth0"), (OUTER_ADDRESS, "eth1"))),
    # Ours alone has fast_takeover.
    "swift": Setup(with_fast_takeover, events_of("a", "a's link fails", rest=PARTING), SLOW, kinds=("ours",)),
    # The current master stays master, so the forecast has events for both nodes.
    "nopreempt": Setup(lambda number: checked(FAST, number, (), "nopreempt"),
                       (*events_of("a", *checks("a", "b"), rest=PARTING), *events_of("b", *checks("b", "a")))),
}
