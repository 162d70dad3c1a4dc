"""Sets addresses with a bare netlink batch, and timestamps the kernel's address notifications.

As a program inside a node, it either observes or sets addresses:
`watch added|removed COUNT` prints the stamps of the first and last message,
`set added|removed INTERFACE ADDRESS/LENGTH...` sends one batch in slices of 32 KiB.

The setter and the observer have a CPU each. On a shared one, all messages are read at the end, and the kernel, which
then has no reader to wake, takes a third of the time.
"""

import ipaddress
import pathlib
import select
import socket
import struct
import subprocess
import sys
import time

from bench import common
from lab.programs import module_command

RTMGRP = 0x10 | 0x100  # IPv4 and IPv6 addresses
RTM_NEWADDR, RTM_DELADDR = 20, 21
NLM_F_REQUEST, NLM_F_CREATE, NLM_F_EXCL = 1, 0x400, 0x200
IFA_ADDRESS, IFA_LOCAL, IFA_FLAGS = 1, 2, 8
IFA_F_NODAD = 2
SLICE = 32768
SO_RCVBUFFORCE = 33
MLD_INTERVAL = 1.1


def wait_mld_reports(namespace, watch):
    """Waits until the kernel has sent its MLD reports, because it walks the pending ones for each address that is set.
    It sends them within a second, several times."""
    def reports():
        rows = pathlib.Path(f"/proc/{namespace.pid}/net/snmp6").read_text().splitlines()
        return next(row.split()[1] for row in rows if row.startswith("Icmp6OutMLDv2Reports"))

    before = None
    while before != (before := reports()):
        watch.observe(MLD_INTERVAL)


class Watcher:
    """Records the time of the first and the last of `count` address changes in a node."""

    def __init__(self, namespace, added, count):
        self._process = subprocess.Popen(
            namespace.command_from_outside(*module_command("bench.vips_floor"), "watch",
                                           "added" if added else "removed", str(count)),
            stdout=subprocess.PIPE, text=True)
        assert self._process.stdout.readline() == "watching\n"

    def wait(self, within):
        """(first, last), in seconds since the epoch."""
        output, _ = self._process.communicate(timeout=within)
        first, last = map(float, output.split())
        return first, last


class Floor:
    """Sets and removes the addresses without a daemon."""

    def __init__(self, namespace, interface, addresses):
        self._namespace, self._interface, self._addresses = namespace, interface, addresses

    def run(self, added, within):
        """Seconds from the first to the last."""
        watcher = Watcher(self._namespace, added, len(self._addresses))
        subprocess.run(self._namespace.command_from_outside(
            *module_command("bench.vips_floor"), "set", "added" if added else "removed",
            self._interface, *self._addresses), check=True)
        first, last = watcher.wait(within)
        return last - first


def attribute(kind, value):
    return struct.pack("HH", 4 + len(value), kind) + value


def request(added, index, text, sequence):
    """One RTM_NEWADDR or RTM_DELADDR, as our daemon asks for it."""
    interface = ipaddress.ip_interface(text)
    address = interface.ip
    family = socket.AF_INET if address.version == 4 else socket.AF_INET6
    body = struct.pack("BBBBi", family, interface.network.prefixlen, 0, 0, index) + attribute(IFA_LOCAL, address.packed)
    if address.version == 6 and added:
        body += attribute(IFA_FLAGS, struct.pack("I", IFA_F_NODAD))
    flags = NLM_F_REQUEST | (NLM_F_CREATE | NLM_F_EXCL if added else 0)
    return struct.pack("IHHII", 16 + len(body), RTM_NEWADDR if added else RTM_DELADDR, flags, sequence, 0) + body


def slices(requests):
    part = b""
    for one in requests:
        if len(part) + len(one) > SLICE:
            yield part
            part = b""
        part += one
    yield part


def set_addresses(added, interface, addresses):
    endpoint = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    index = socket.if_nametoindex(interface)
    parts = list(slices(request(added, index, one, number) for number, one in enumerate(addresses, 1)))
    for part in parts:
        endpoint.send(part)


def watch(added, count):
    endpoint = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, socket.NETLINK_ROUTE)
    endpoint.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 16 << 20)
    endpoint.bind((0, RTMGRP))
    print("watching", flush=True)
    wanted, stamps = RTM_NEWADDR if added else RTM_DELADDR, []
    buffer = bytearray(4096)
    ready = select.poll()
    ready.register(endpoint, select.POLLIN)
    while len(stamps) < count:
        ready.poll()
        endpoint.recv_into(buffer)
        # Host addresses only: the router's own link-local one is none of those counted.
        if struct.unpack_from("H", buffer, 4)[0] == wanted and buffer[17] in (32, 128):
            stamps.append(time.time())
    print(stamps[0], stamps[-1])


if __name__ == "__main__":
    common.pin_to_cpu(common.OBSERVER_CPU if sys.argv[1] == "watch" else common.DAEMON_CPU)
    if sys.argv[1] == "watch":
        watch(sys.argv[2] == "added", int(sys.argv[3]))
    else:
        set_addresses(sys.argv[2] == "added", sys.argv[3], sys.argv[4:])
