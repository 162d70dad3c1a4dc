"""Counts the packets that switches and peers limit, and compares the busiest seconds of the two daemons."""

import bisect
import collections
import math
import socket
import struct

from lab.config_tree import instances, parse
from lab.packets import AH, ICMPV6, NEIGHBOUR_ADVERTISEMENT, VRRP

ARP, DISCOVERY, ADVERTS = "ARP", "neighbour discovery", "VRRP"
NEIGHBOUR_SOLICITATION = 135
SO_TIMESTAMPNS = 35
# Packets with a period of one second must not count twice because the first one was a little late.
SECOND = 0.95
# contrib/docs/differences.md states these allowances.
EXTRA_FOR_NODE = 5
EXTRA_ADVERTS_FOR_DESTINATION = 3

# The times of packets, by their kind.
Times = dict[str, list[float]]


def kind_of(frame: bytes) -> str | None:
    ether_type = frame[12:14]
    if ether_type == b"\x08\x06":
        return ARP
    if ether_type == b"\x08\x00" and frame[23] in (VRRP, AH) or ether_type == b"\x86\xdd" and frame[20] == VRRP:
        return ADVERTS
    is_discovery = ether_type == b"\x86\xdd" and frame[20] == ICMPV6 and frame[54] in (NEIGHBOUR_SOLICITATION, NEIGHBOUR_ADVERTISEMENT)
    return DISCOVERY if is_discovery else None


class Traffic:
    """The packets of one node. Their times are the kernel's, because the twin may read them late."""

    def __init__(self) -> None:
        self._times: Times = collections.defaultdict(list)

    @staticmethod
    def watch(port: socket.socket) -> None:
        port.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)

    def receive(self, port: socket.socket) -> bytes:
        """Returns the next frame of a watched port, and counts it."""
        frame, ancillary, _, _ = port.recvmsg(4096, socket.CMSG_SPACE(16))
        if kind := kind_of(frame):
            seconds, nanoseconds = struct.unpack("qq", ancillary[0][2])
            self._times[kind].append(seconds + nanoseconds / 1e9)
        return frame

    def take(self) -> Times:
        """Returns the packets since the last call."""
        times, self._times = self._times, collections.defaultdict(list)
        return dict(times)


def busiest_second(times: list[float]) -> int:
    ordered = sorted(times)
    return max((bisect.bisect_left(ordered, at + SECOND) - first for first, at in enumerate(ordered)), default=0)


def limit(kind: str, theirs: list[Times], configuration: str) -> int:
    """keepalived may have been master for less than a second, so the adverts that the file asks for count as sent."""
    peak = busiest_second([at for times in theirs for at in times.get(kind, ())])
    if kind != ADVERTS:
        return peak + EXTRA_FOR_NODE
    intervals = [one.interval for one in instances(parse(configuration)) for _ in one.peers or [None]]
    return max(peak, sum(math.ceil(1 / interval) for interval in intervals)) + EXTRA_ADVERTS_FOR_DESTINATION * len(intervals)


def excess(ours: Times, theirs: list[Times], configuration: str) -> list[str]:
    """Describes each kind of which we have sent too much after one event. `theirs` has keepalived's whole run. Our events
    are counted apart, because the next one comes sooner after our quicker stop."""
    counts = ((kind, busiest_second(times), limit(kind, theirs, configuration)) for kind, times in sorted(ours.items()))
    return [f"traffic: {count} {kind} packets in a second; the limit is {most}" for kind, count, most in counts if count > most]
