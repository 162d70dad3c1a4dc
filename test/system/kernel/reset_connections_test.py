"""--reset-connections: the old master resets the TCP connections that a VIP leaves behind."""

import contextlib
import errno
import json
import pathlib
import re
import resource
import select
import signal
import socket
import struct
import sys
import time

import pytest

from lab import config, old_kernel
from lab.capture import ETH_P_ALL, attach_filter
from lab.daemon import OPTIONS
from system.support.keepalivedctl import CTL, ctl_beside

IPV4, IPV6 = config.PROTOCOLS[1:3]
VIP, PORT = IPV4.virtual_address, 80
ALWAYS = (*OPTIONS, "--reset-connections=always")
ARP_SETTINGS = ("sysctl", "-n", "net.ipv4.conf.all.arp_announce", "net.ipv4.conf.all.arp_ignore")
# Classic BPF: accepts the frames whose Ethernet type is ARP.
ONLY_ARP = ((0x28, 0, 0, 12), (0x15, 0, 1, 0x806), (0x06, 0, 0, 128), (0x06, 0, 0, 0))
ARP_REPLY = 2
NETLINK_SOCK_DIAG, SOCK_DESTROY, REQUEST_WITH_ACK = 4, 21, 5


def can_destroy_sockets(node):
    """Asks to end a socket that does not exist."""
    with node.namespace.network(), socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, NETLINK_SOCK_DIAG) as diag:
        diag.send(struct.pack("IHH8xBB54x", 72, SOCK_DESTROY, REQUEST_WITH_ACK, socket.AF_INET, socket.IPPROTO_TCP))
        return struct.unpack_from("i", diag.recv(4096), 16)[0] == -errno.ENOENT


class ServedPair:
    """A master with a service on a dual-stack socket, its backup, and a client."""

    def __init__(self, lab, binaries, sockets):
        self.lab, self._sockets = lab, sockets
        self.master = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/var/lib",))
        self.backup = lab.node("b", binaries["ours"])
        self.client = lab.node("client")
        with self.master.namespace.network():
            self._listener = sockets.enter_context(
                socket.create_server(("::", PORT), family=socket.AF_INET6, dualstack_ipv6=True))

    def start(self, protocol=IPV4, *lines, kernel=None, **how):
        if kernel:
            self.master.namespace.write("/run/lab/old_kernel.py", pathlib.Path(old_kernel.__file__).read_text())
            how["prefix"] = (sys.executable, "/run/lab/old_kernel.py", kernel)
        self.master.start(config.pair(protocol, 1, 200, "garp_master_delay 0", "down_timer_adverts 10", *lines), **how)
        self.master.wait_holds(protocol.virtual_address)
        self.backup.start(config.pair(protocol, 2, 100, "down_timer_adverts 10", *lines))
        self.backup.daemon.wait_state("BACKUP")
        self.lab.wait_adverts(3, "a")

    def connect(self, address=VIP, count=1, node=None):
        """Returns the client's ends of idle connections."""
        ends = []
        with (node or self.client).namespace.network():
            for _ in range(count):
                ends.append(self._sockets.enter_context(socket.create_connection((address, PORT), 5)))
                self._sockets.enter_context(self._listener.accept()[0])
        return ends

    def tap_arp(self):
        """Returns a function that lists the sender addresses of the ARP frames that the master has sent since.

        While both nodes have the VIP, the kernel may reply to the successor's GARP. That reply reaches no client."""
        with self.master.namespace.network():
            tap = self._sockets.enter_context(socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(ETH_P_ALL)))
        attach_filter(tap, ONLY_ARP)

        def senders():
            found = []
            while count_closed([tap]):
                frame, (_, _, direction, *_) = tap.recvfrom(128)
                answers_garp = frame[21] == ARP_REPLY and frame[38:42] == frame[28:32]
                if direction == socket.PACKET_OUTGOING and frame[12:14] == b"\x08\x06" and not answers_garp:
                    found.append(socket.inet_ntoa(frame[28:32]))
            return found
        return senders

    def ctl(self, *words):
        return self.master.run(CTL, *words)

    def is_restored(self):
        routes = self.master.run("ip", "route", "show", "table", "local")
        return VIP not in routes and self.master.run(*ARP_SETTINGS).split() == ["0", "0"]


def count_closed(sockets):
    """Returns how many of the sockets are readable. An idle connection is readable only when it has ended."""
    poller = select.poll()
    for one in sockets:
        poller.register(one, select.POLLIN)
    return len(poller.poll(0))


@pytest.fixture
def pair(lab, binaries):
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(limits[0], 4096), limits[1]))
    with contextlib.ExitStack() as sockets:
        made = ServedPair(lab, binaries, sockets)
        if not can_destroy_sockets(made.master):
            pytest.skip("the kernel has no SOCK_DESTROY")
        made.master.run("sysctl", "-w", "net.ipv4.conf.all.arp_announce=0", "net.ipv4.conf.all.arp_ignore=0")
        yield made
    resource.setrlimit(resource.RLIMIT_NOFILE, limits)


@pytest.mark.alone
@pytest.mark.parametrize("protocol, lines", ((IPV4, ()), (IPV6, ()), (IPV4, ("use_vmac",))),
                         ids=("ipv4", "ipv6", "vmac"))
def test_a_failover_resets_a_thousand_idle_connections_within_a_second(pair, protocol, lines, slack):
    pair.start(protocol, *lines)
    vip = protocol.virtual_address
    idle = pair.connect(vip, 999) + pair.connect(vip, node=pair.master)
    others = pair.connect("10.9.0.1") + pair.connect("fd00:9::1")
    # The old master has to ask for the client's MAC address, and must not do so in the name of the VIP.
    pair.master.run("ip", "neigh", "flush", "all")
    arp_senders = pair.tap_arp()
    begun = time.monotonic()
    text = pair.ctl("failover")
    pair.lab.watch.poll(lambda: count_closed(idle) == 1000, 5, "all clients are reset", pause=0.01)
    measured = time.monotonic() - begun
    assert re.fullmatch(r"VI_1: \S+ is master now \(100\), after \S+ s; 1000 connections were reset\n", text)
    assert idle[0].getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == errno.ECONNRESET
    assert count_closed(others) == 0 and VIP not in arp_senders() and pair.is_restored()
    pair.master.daemon.wait_logged(rf"\(VI_1\) reset 1000 connections to {vip}, which is at {protocol.address(2)} now")
    assert re.search(r'^keepalived_connections_reset_total\{iname="VI_1".*\} 1000$', pair.ctl("metrics"), re.MULTILINE)
    assert measured < 1 * slack


def test_maintenance_resets_excluded_vips_but_not_an_address_that_the_host_still_has(pair):
    pair.master.run("ip", "address", "add", f"{VIP}/32", "dev", "lo")
    pair.start(IPV4, config.block("virtual_ipaddress_excluded", "10.9.0.101/24"))
    kept, moved = pair.connect(), pair.connect("10.9.0.101", 2)
    assert json.loads(pair.ctl("--json", "maintenance", "on"))["outcomes"][0]["reset"] == 2
    assert (count_closed(kept), count_closed(moved)) == (0, 2)


@pytest.mark.parametrize("protocol, words", ((IPV4, "maintenance on"), (IPV6, "failover")), ids=("ipv4", "ipv6"))
def test_the_ssh_session_that_runs_the_command_is_not_reset(pair, protocol, words):
    pair.start(protocol)
    vip = protocol.virtual_address
    login, other = pair.connect(vip, 2)
    variable = "SSH_CONNECTION={} {} {} {}".format(*login.getsockname()[:2], vip, PORT)
    # Like sudo, `env -i` keeps the variable from the command.
    text = pair.master.run("env", variable, "sh", "-c", f"env -i {CTL} {words} && echo next")
    assert text.splitlines()[0].endswith("; 1 connection was reset") and text.endswith("\nnext\n")
    pair.lab.watch.poll(lambda: count_closed([other]), 5, "the other client is reset")
    assert f":{login.getsockname()[1]}" in pair.master.run("ss", "-Htn", "state", "established")


@pytest.mark.parametrize("protocol, vip, client", ((IPV4, "192.0.2.100", "192.0.2.3/24"), (IPV6, "fd00:7::100", "fd00:7::3/64")),
                         ids=("ipv4", "ipv6"))
def test_a_client_without_a_route_is_not_reported_as_reset(pair, protocol, vip, client):
    pair.client.run("ip", "address", "add", client, "dev", "eth0", *(("nodad",) if protocol is IPV6 else ()))
    pair.start(protocol, config.block("virtual_ipaddress_excluded", f"{vip}/{client.split('/')[1]}"))
    stranded, reached = pair.connect(vip, 2), pair.connect(protocol.virtual_address)
    (outcome,) = json.loads(pair.ctl("--json", "failover"))["outcomes"]
    assert (outcome["reset"], outcome["not_reset"]) == (1, 2)
    pair.master.daemon.wait_logged(f"ended 2 connections to {vip} on this host only")
    pair.lab.watch.poll(lambda: count_closed(reached), 5, "the client with a route is reset")
    assert count_closed(stranded) == 0
    assert re.search(r"^keepalived_connections_reset_total.* 1$", pair.ctl("metrics"), re.MULTILINE)


def test_reset_connections_always_also_resets_at_a_stop(pair):
    pair.start(options=ALWAYS)
    idle = pair.connect()
    assert pair.master.daemon.stop() == 0
    assert count_closed(idle) == 1 and pair.is_restored()


def test_a_kernel_without_sock_destroy_is_logged_once_and_the_vip_moves(pair):
    pair.start(kernel="no-sock-destroy")
    idle = pair.connect()
    for _ in range(2):
        assert re.fullmatch(r"VI_1: \S+ is master now \(100\), after \S+ s\n", pair.ctl("failover"))
        pair.ctl("failover", "--back")
        pair.backup.wait_lacks(VIP)
    assert pair.master.daemon.stop() == 0
    (line,) = (line for line in pair.master.daemon.log if "Cannot reset connections" in line)
    assert "SOCK_DESTROY" in line and "Operation not supported" in line
    assert count_closed(idle) == 0


def test_with_read_only_sysctls_only_clients_on_the_host_are_reset(pair):
    pair.master.run("mount", "--bind", "-o", "ro", "/proc/sys", "/proc/sys")
    pair.start()
    remote, local = pair.connect(), pair.connect(node=pair.master)
    assert "; 1 connection was reset; 1 connection was ended on this host only" in pair.ctl("failover")
    pair.master.daemon.wait_logged("clients on other hosts get no reset: .*arp_announce: Read-only file system")
    assert (count_closed(remote), count_closed(local)) == (0, 1) and pair.is_restored()


def test_a_process_killed_during_a_reset_attracts_no_client_and_its_successor_cleans_up(pair):
    master = pair.master
    master.run("ip", "link", "add", "eth1", "link", "eth0", "up", "type", "macvlan")
    master.run("ip", "address", "add", "10.9.0.77/32", "dev", "eth1")
    master.run("ip", "route", "add", "local", "10.9.0.200", "dev", "lo", "table", "local", "protocol", "18")
    pair.start(kernel="fatal-sock-destroy", options=ALWAYS)
    pair.connect(count=old_kernel.FATAL_SOCKETS)
    # The parent would start the next VRRP process at once.
    master.daemon.signal(signal.SIGSTOP)
    try:
        pair.backup.reload(config.pair(IPV4, 2, 250))
        master.wait_lacks(VIP)
        pair.lab.watch.poll(lambda: VIP in master.run("ip", "route", "show", "table", "local"), 10, "the local route")
        arp_senders = pair.tap_arp()
        pair.client.run("ip", "neigh", "flush", "all")
        with pytest.raises(ConnectionRefusedError):
            pair.connect()
        assert VIP not in arp_senders() and not pair.is_restored()
    finally:
        master.daemon.thaw()
    master.daemon.wait_logged(f"Removed the local route to {VIP}")
    pair.lab.watch.poll(pair.is_restored, 10, "the route is removed and the sysctls are restored")
    assert "10.9.0.200" in master.run("ip", "route", "show", "table", "local")
