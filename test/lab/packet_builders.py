"""What a test needs to build adverts from bytes, and to put them on a wire."""

import ipaddress
import socket
import struct

GROUP4, GROUP6 = "224.0.0.18", "ff02::12"


def checksum(data: bytes) -> int:
    total = sum(struct.unpack(f"!{len(data) // 2}H", data))
    while total >> 16:
        total = (total & 0xFFFF) + (total >> 16)
    return ~total & 0xFFFF


def with_checksum(message: bytes, pseudo: bytes) -> bytes:
    return message[:6] + struct.pack("!H", checksum(pseudo + message)) + message[8:]


def packed(one: str) -> bytes:
    return ipaddress.ip_address(one).packed


def open_port(name: str) -> socket.socket:
    """Every frame that comes out of a cable, and a way to put one in."""
    found = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK, socket.htons(3))
    found.setsockopt(263, 23, 1)  # SOL_PACKET, PACKET_IGNORE_OUTGOING
    found.bind((name, 0))
    return found
