"""A client that sends an ICMP or ICMPv6 echo request to one address every millisecond.

Run as `echo_client.py ADDRESS PERIOD`, it sends until killed, as a process of its
own so that the test's work does not disturb its pace; who asks and who answers is
read from the capture.
"""

import socket
import struct
import subprocess
import sys
import time

ECHO_REQUEST, ECHO_REQUEST_6 = 8, 128
IDENTIFIER = 7


class EchoClient:
    """Probes `address` from `namespace` until closed."""

    def __init__(self, namespace, address, period=0.001):
        self._process = subprocess.Popen(
            namespace.command_from_outside(sys.executable, __file__, address, period), stdin=subprocess.DEVNULL)

    def close(self):
        self._process.terminate()
        self._process.wait()


def outage(echoes, since):
    """The longest time between two answers of which the later came after `since`, in seconds."""
    answers = [echo.stamp for echo in echoes if echo.reply]
    return max((later - earlier for earlier, later in zip(answers, answers[1:]) if later >= since), default=0.0)


def longest_wait(echoes, since):
    """Returns the longest time in seconds from a request sent after `since` to the next reply. Unlike outage(), this
    leaves out pauses of the client itself."""
    answers = [echo for echo in echoes if echo.reply]
    waits, at = [0.0], 0
    for request in (echo for echo in echoes if not echo.reply and echo.stamp >= since):
        while at < len(answers) and (answers[at].stamp < request.stamp or answers[at].sequence < request.sequence):
            at += 1
        if at == len(answers):
            break
        waits.append(answers[at].stamp - request.stamp)
    return max(waits)


def echo_request(sequence, kind):
    """The kernel puts an ICMPv6 checksum in itself."""
    head = struct.pack("!BBHHH", kind, 0, 0, IDENTIFIER, sequence)
    total = sum(struct.unpack("!4H", head))
    checksum = ~((total & 0xFFFF) + (total >> 16)) & 0xFFFF
    return head[:2] + struct.pack("!H", checksum) + head[4:]


def send(endpoint, request, address):
    try:
        endpoint.sendto(request, socket.MSG_DONTWAIT, (address, 0))
    except OSError:
        pass  # no neighbour entry, or nobody there: the answer will be missing


def open_socket(address):
    """Returns a socket for requests to that address, and their ICMP type."""
    family, protocol, kind = ((socket.AF_INET6, socket.IPPROTO_ICMPV6, ECHO_REQUEST_6) if ":" in address else
                              (socket.AF_INET, socket.IPPROTO_ICMP, ECHO_REQUEST))
    endpoint = socket.socket(family, socket.SOCK_RAW, protocol)
    endpoint.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 0)
    return endpoint, kind


def probe(address, period):
    endpoint, kind = open_socket(address)
    sequence, due = 0, time.monotonic()
    while True:
        send(endpoint, echo_request(sequence, kind), address)
        sequence = (sequence + 1) & 0xFFFF
        due = max(due + period, time.monotonic() - period)
        time.sleep(max(0.0, due - time.monotonic()))


if __name__ == "__main__":
    probe(sys.argv[1], float(sys.argv[2]))
