"""A simulated VRRP peer: it builds adverts and implements the minimum of the protocol."""

import dataclasses
import struct

from lab.config_tree import Instance
from lab.packet_builders import checksum, packed, with_checksum
from lab.packets import VRRP, Advert

EVERYBODY = b"\xff" * 6


@dataclasses.dataclass
class Rival:
    """`receives` and `is_heard` may be switched off: packets lost one way."""

    instance: Instance
    priority: int
    source: str
    destination: str
    receives: bool = True
    is_heard: bool = True
    master: bool = False
    deadline: float = 0.0

    def begin(self, now: float) -> None:
        self.deadline = now + self.instance.down_interval

    def follow(self, instance: Instance | None) -> bool:
        """Follows an edit; returns whether the peer still belongs to the instance's virtual router."""
        place = lambda one: (one.interface, one.family, one.version, one.peers, one.source)
        if instance is None or place(instance) != place(self.instance):
            return False
        self.instance = instance
        return True

    def receive(self, advert: Advert, now: float) -> None:
        """RFC 9568 section 6.4, with preemption."""
        if not self.receives or advert.vrid != self.instance.vrid or advert.version != self.instance.version:
            return
        stronger = (advert.priority, packed(advert.source)) > (self.priority, packed(self.source))
        if self.master and stronger:
            self.master = False
        if self.master:
            return
        if advert.priority == 0:
            self.deadline = now + self.instance.down_interval - 3 * self.instance.interval
        elif advert.priority >= self.priority:
            self.deadline = now + self.instance.down_interval

    def due(self, now: float) -> bytes | None:
        """The frame that must leave now."""
        if now < self.deadline:
            return None
        self.master, self.deadline = True, now + self.instance.interval
        return self.frame() if self.is_heard else b""

    def frame(self) -> bytes:
        message = self._message()
        source, destination = packed(self.source), packed(self.destination)
        if self.instance.family == 6:
            pseudo = source + destination + struct.pack("!IHBB", len(message), 0, 0, VRRP)
            head = struct.pack("!IHBB", 6 << 28, len(message), VRRP, 255) + source + destination
            return self._ethernet(b"\x86\xdd") + head + with_checksum(message, pseudo)
        pseudo = source + destination + struct.pack("!HH", VRRP, len(message)) if self.instance.version == 3 else b""
        head = struct.pack("!BBHHHBBH", 0x45, 0xC0, 20 + len(message), 1, 0, 255, VRRP, 0) + source + destination
        head = head[:10] + struct.pack("!H", checksum(head)) + head[12:]
        return self._ethernet(b"\x08\x00") + head + with_checksum(message, pseudo)

    def _message(self) -> bytes:
        one = self.instance
        advertised = one.advertised[:255]
        addresses = b"".join(map(packed, advertised))
        head = struct.pack("!BBBB", one.version << 4 | 1, one.vrid, self.priority, len(advertised))
        if one.version == 3:
            return head + struct.pack("!HH", round(one.interval * 100), 0) + addresses
        secret = one.password.encode()[:8].ljust(8, b"\0")
        return head + struct.pack("!BBH", bool(one.password), round(one.interval), 0) + addresses + secret

    def _ethernet(self, kind: bytes) -> bytes:
        """Multicast addresses have their own MAC; all other destinations are reached by broadcast."""
        target = packed(self.destination)
        if len(target) == 4 and target[0] >= 224:
            return b"\x01\x00\x5e" + bytes([target[1] & 127]) + target[2:] + b"\x02\0\0\0\0\x02" + kind
        if len(target) == 16 and target[0] == 255:
            return b"\x33\x33" + target[12:] + b"\x02\0\0\0\0\x02" + kind
        return EVERYBODY + b"\x02\0\0\0\0\x02" + kind
