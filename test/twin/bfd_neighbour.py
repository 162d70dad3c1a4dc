"""A BFD neighbour at the far end of eth0 (RFC 5880), which can fall silent."""

import contextlib
import socket
import struct

from twin.sandbox import in_peer_namespace

PORT, SOURCE_PORT, HOST = 3784, 49152, "10.9.0.1"
PACKET = struct.Struct("!BBBBIIIII")
VERSION, POLL, FINAL = 0x20, 0x20, 0x10
ADMIN_DOWN, DOWN, INIT, UP = range(4)
INTERVAL, MULTIPLIER, DISCRIMINATOR = 0.1, 8, 7
# By our state, and then by the state in a packet (section 6.8.6).
NEXT = {DOWN: (DOWN, INIT, UP, DOWN), INIT: (DOWN, INIT, UP, UP), UP: (DOWN, DOWN, UP, UP)}


class BfdNeighbour:
    def __init__(self) -> None:
        with in_peer_namespace():
            self.listener, self._sender = (socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK) for _ in range(2))
        self.listener.bind(("", PORT))
        self._sender.bind(("", SOURCE_PORT))
        self._sender.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 255)
        self.silent = False
        self.state, self._theirs, self._due, self._expires = DOWN, 0, 0.0, 0.0

    def receive(self, now: float) -> bool:
        """Takes one packet, and returns whether the state has changed."""
        _, flags, multiplier, _, theirs, _, interval, *_ = PACKET.unpack_from(self.listener.recv(256))
        if self.silent:
            return False
        before, self._theirs = self.state, theirs
        self._expires = now + multiplier * max(INTERVAL, interval / 1e6)
        self.state = NEXT[before][flags >> 6]
        if flags & POLL:
            self._send(FINAL)
        return self.state != before

    def send(self, now: float) -> None:
        """The session ends when the detection time has passed without a packet (section 6.8.4)."""
        if self.silent or now >= self._expires:
            self.state, self._theirs = DOWN, 0
        if not self.silent and now >= self._due:
            self._due = now + 0.75 * INTERVAL
            self._send(0)

    def _send(self, flags: int) -> None:
        interval = round(INTERVAL * 1e6)
        packet = PACKET.pack(VERSION, self.state << 6 | flags, MULTIPLIER, PACKET.size, DISCRIMINATOR, self._theirs, interval, interval, 0)
        with contextlib.suppress(OSError):  # the cable is out
            self._sender.sendto(packet, (HOST, PORT))
