"""Routers that have the pair's VRID and no `health` of their own. Their packets are built from bytes."""

import dataclasses
import select
import struct
import threading
import time

from lab.packet_builders import GROUP4, GROUP6, checksum, open_port, packed, with_checksum
from lab.packets import CARP_BODY, CARP_WORDS, VRRP

NAME, VRID = "router", 51
# The router is the third node of the laboratory.
SOURCE4, SOURCE6 = "10.9.0.3", "fe80::3"
# In seconds: the time between two adverts, and the time by which a foreign advert postpones the next one.
INTERVAL, POSTPONEMENT = 1, 3
PASSWORD, CISCO_MD5 = 1, 254


@dataclasses.dataclass(frozen=True)
class Router:
    """A master that never yields. `message` has no checksum yet, and the host of the router has the `address`.
    One that `falls_silent` sends nothing for as long as it hears adverts."""

    message: bytes
    address: str
    falls_silent: bool = False

    def frame(self):
        """The frame comes from the virtual MAC. No checksum has a pseudo header."""
        message = with_checksum(self.message, b"")
        if ":" in self.address:
            head = struct.pack("!IHBB", 6 << 28, len(message), VRRP, 255) + packed(SOURCE6) + packed(GROUP6)
            return bytes.fromhex(f"333300000012 00005e0002{VRID:02x} 86dd") + head + message
        head = struct.pack("!BBHIBBH", 0x45, 0xC0, 20 + len(message), 0, 255, VRRP, 0) + packed(SOURCE4) + packed(GROUP4)
        head = head[:10] + struct.pack("!H", checksum(head)) + head[12:]
        return bytes.fromhex(f"01005e000012 00005e0001{VRID:02x} 0800") + head + message


def version2(address, auth_type, auth_data, **more):
    return Router(struct.pack("!6BH", 0x21, VRID, 110, 1, auth_type, INTERVAL, 0) + packed(address) + auth_data, address, **more)


def with_md5(address):
    """Cisco appends 30 bytes, which end with the sender and the digest. The pair cannot verify a digest, so any will do."""
    return version2(address, CISCO_MD5, bytes(8) + bytes.fromhex("fe1c01000000") + packed(SOURCE4) + bytes(4) + bytes(range(16)))


def old_keepalived(address):
    """keepalived up to 2.1.5 postpones its advert at each one that it refuses. Here it does so without a gap, which is the
    worst case."""
    return version2(address, PASSWORD, b"4321".ljust(8, b"\0"), falls_silent=True)


def without_pseudo_header(address):
    """Its priority is below the pair's, but it drops the pair's adverts for their checksum."""
    return Router(struct.pack("!4BHH", 0x31, VRID, 50, 1, 100 * INTERVAL, 0) + packed(address), address)


def carp(address, skew):
    """CARP has its skew where VRRP has the priority. A counter and an HMAC follow, and no addresses."""
    return Router(struct.pack("!6BH", 0x21, VRID, skew, CARP_WORDS, 0, INTERVAL, 0) + bytes(range(100, 100 + CARP_BODY)), address)


def is_advert(frame):
    """Only routers of IPv4 listen."""
    return frame[12:14] == b"\x08\x00" and frame[23] == VRRP


class RunningRouter:
    """Runs a Router on a node until close(). It has a thread, because the event loop pauses while `health` is asked."""

    def __init__(self, node, router):
        self._node, self._router, self._ended = node, router, threading.Event()
        self._change_address("add")
        with node.namespace.network():
            self._port = open_port(node.interface)
        self._thread = threading.Thread(target=self._advertise)
        self._thread.start()

    def resign(self):
        """Sends an advert with priority 0, and none after it."""
        self._stop_advertising()
        message = self._router.message
        self._port.send(dataclasses.replace(self._router, message=message[:2] + b"\0" + message[3:]).frame())

    def close(self):
        self._stop_advertising()
        self._port.close()
        self._change_address("delete")

    def _stop_advertising(self):
        self._ended.set()
        self._thread.join()

    def _change_address(self, verb):
        address = self._router.address
        self._node.run("ip", "address", verb, f"{address}/{64 if ':' in address else 24}", "dev", self._node.interface)

    def _advertise(self):
        due = 0
        while not self._ended.is_set():
            if time.monotonic() >= due:
                self._port.send(self._router.frame())
                due = time.monotonic() + INTERVAL
            is_readable = select.select([self._port], [], [], min(max(due - time.monotonic(), 0), INTERVAL))[0]
            if is_readable and is_advert(self._port.recv(2048)) and self._router.falls_silent:
                due = time.monotonic() + POSTPONEMENT
