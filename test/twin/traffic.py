"""Counts the packets that switches and peers limit, and compares the busiest seconds of the two daemons.

The two hosts meet an event at different times, and a busy machine delays each of them differently. So the count must not
depend on which packets happen to share a second."""

import bisect
import collections
import math
import re
import socket
import struct

from lab.config_tree import instances, parse
from lab.packets import AH, ICMPV6, NEIGHBOUR_ADVERTISEMENT, VRRP

ARP, DISCOVERY, ADVERTS = "ARP", "neighbour discovery", "VRRP"
# Follows the kind of a repeated announcement. Ours are not counted. keepalived's are, because a new burst may look like one.
REPEATED = ", repeated"
NEIGHBOUR_SOLICITATION = 135
SO_TIMESTAMPNS = 35
# Packets with a period of one second must not count twice because the first one was a little late.
SECOND = 0.95
# A busy machine may move a burst by this much. keepalived's window is that much longer, because two bursts that we send
# within a second may be further apart there.
LATENESS = 0.5
DEFAULT_DELAY = 5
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


def announced_address(frame: bytes) -> bytes | None:
    """Returns the address of a GARP or a neighbour advertisement."""
    if kind_of(frame) == ARP:
        return frame[28:32] if frame[28:32] == frame[38:42] else None
    return frame[62:78] if kind_of(frame) == DISCOVERY and frame[54] == NEIGHBOUR_ADVERTISEMENT else None


class Repetitions:
    """Recognises the announcements that garp_master_delay or garp_lower_prio_delay repeats. Their timer runs across events,
    so with either daemon they fall into the second of another burst by chance. Each announcement is repeated once at most."""

    def __init__(self) -> None:
        self._delays = {DEFAULT_DELAY}
        self._unrepeated: dict[bytes, list[float]] = collections.defaultdict(list)

    def configure(self, configuration: str) -> None:
        self._delays |= {int(delay) for delay in re.findall(r"garp_(?:master|lower_prio)_delay +0*([1-9]\d*)", configuration)}

    def is_repetition(self, address: bytes, at: float) -> bool:
        """Each packet is kept as an original, because a new burst may only look like a repetition."""
        earlier = self._unrepeated[address]
        originals = [one for one in earlier if any(abs(at - one - delay) < LATENESS for delay in self._delays)]
        if originals:
            earlier.remove(originals[0])
        earlier.append(at)
        return bool(originals)


class Traffic:
    """The packets of one node. Their times are the kernel's, because the twin may read them late."""

    def __init__(self) -> None:
        self._packets: list[tuple[str, bytes | None, float]] = []
        self._repetitions = Repetitions()

    @staticmethod
    def watch(port: socket.socket) -> None:
        port.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)

    def receive(self, port: socket.socket) -> bytes:
        """Returns the next frame of a watched port, and counts it."""
        frame, ancillary, _, _ = port.recvmsg(4096, socket.CMSG_SPACE(16))
        if kind := kind_of(frame):
            seconds, nanoseconds = struct.unpack("qq", ancillary[0][2])
            self._packets.append((kind, announced_address(frame), seconds + nanoseconds / 1e9))
        return frame

    def take(self, configuration: str) -> Times:
        """Returns the packets since the last call."""
        self._repetitions.configure(configuration)
        times: Times = collections.defaultdict(list)
        for kind, address, at in self._packets:
            times[kind + REPEATED if address and self._repetitions.is_repetition(address, at) else kind].append(at)
        self._packets.clear()
        return dict(times)


def busiest_second(times: list[float], window: float = SECOND) -> int:
    ordered = sorted(times)
    return max((bisect.bisect_left(ordered, at + window) - first for first, at in enumerate(ordered)), default=0)


def limit(kind: str, theirs: list[Times], configuration: str) -> int:
    """keepalived may have been master for less than a second, so the adverts that the file asks for count as sent."""
    sent = [at for times in theirs for at in (*times.get(kind, ()), *times.get(kind + REPEATED, ()))]
    if kind != ADVERTS:
        return busiest_second(sent, SECOND + LATENESS) + EXTRA_FOR_NODE
    peak = busiest_second(sent)
    intervals = [one.interval for one in instances(parse(configuration)) for _ in one.peers or [None]]
    return max(peak, sum(math.ceil(1 / interval) for interval in intervals)) + EXTRA_ADVERTS_FOR_DESTINATION * len(intervals)


def excess(ours: Times, theirs: list[Times], configuration: str) -> list[str]:
    """Describes each kind of which we have sent too much after one event. `theirs` has keepalived's whole run. Our events
    are counted apart, because the next one comes sooner after our quicker stop."""
    counts = ((kind, busiest_second(times), limit(kind, theirs, configuration)) for kind, times in sorted(ours.items())
              if not kind.endswith(REPEATED))
    return [f"traffic: {count} {kind} packets in a second; the limit is {most}" for kind, count, most in counts if count > most]
