"""The switch's end of a node's link, which records the node's ARP and neighbour discovery, and can answer."""

import dataclasses
import ipaddress
import socket
import struct

from lab.capture import ETH_P_ALL, PACKET_IGNORE_OUTGOING, SOL_PACKET, SO_TIMESTAMPNS

ARP, IPV6 = b"\x08\x06", b"\x86\xdd"
ICMPV6, SOLICITATION, ADVERTISEMENT = 58, 135, 136


@dataclasses.dataclass(frozen=True)
class Request:
    """An ARP request, a neighbour solicitation or an unsolicited advertisement, for an address that the node has."""

    stamp: float
    frame: bytes
    address: str
    is_probe: bool


class Port:
    """The switch port of a node. It records the node's requests for `addresses`, and sends it `answer(request)`."""

    def __init__(self, lab, name, addresses, answer=lambda request: None):
        self.requests, self._addresses, self._answer = [], addresses, answer
        with lab.network.namespace.network():
            self.socket = socket.socket(socket.AF_PACKET, socket.SOCK_RAW | socket.SOCK_NONBLOCK)
        self.socket.setsockopt(SOL_PACKET, PACKET_IGNORE_OUTGOING, 1)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.socket.bind((f"p-{name}", ETH_P_ALL))
        lab.watch.add(self.socket, self._read)

    def probes(self):
        return [one for one in self.requests if one.is_probe]

    def _read(self):
        try:
            frame, ancillary, _, _ = self.socket.recvmsg(2048, 64)
        except OSError:  # The port has gone with its node.
            return False
        seconds, nanoseconds = struct.unpack("qq", ancillary[0][2])
        request = decode_request(frame, seconds + nanoseconds / 1e9)
        if request and request.address in self._addresses:
            self.requests.append(request)
            if answer := self._answer(request):
                self.socket.send(answer)
        return True


def decode_request(frame, stamp):
    if frame[12:14] == ARP and frame[21] == 1:
        return Request(stamp, frame, str(ipaddress.ip_address(frame[38:42])), frame[28:32] == bytes(4))
    if frame[12:14] == IPV6 and frame[20] == ICMPV6 and frame[54] in (SOLICITATION, ADVERTISEMENT) and frame[38] == 0xff:
        return Request(stamp, frame, str(ipaddress.ip_address(frame[62:78])), frame[54] == SOLICITATION)
    return None
