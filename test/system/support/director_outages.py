"""An ordinary director with a real server and a client, and the ways in which it loses its service."""

import contextlib
import dataclasses
import json
import pathlib
import selectors
import socket
import subprocess
import threading
from collections.abc import Callable

from lab import config
from lab.balancer import KERNEL, LIBRARY, PRELOADED, accept
from lab.daemon import OPTIONS
from lab.ipvs_stand_in import IpvsStandIn
from system.support.doctor_setups import ctl
from system.support.keepalivedctl import CTL, ctl_beside

# Without it the director has the stand-in, which forwards nothing. test/vm/cases provides such a kernel.
HAS_IPVS = pathlib.Path("/proc/net/ip_vs").exists()
VIP, VIP6 = "10.9.0.100", "fd00:9::100"
# The real server's addresses on the clients' network, and behind the director.
BESIDE, BESIDE6, BEHIND, BEHIND6 = "10.9.0.3", "fd00:9::3", "10.7.0.2", "fd00:7::2"
SILENT_ARP = "sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2"
TUNNEL = "ip link set tunl0 up; sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0"


def sh(node, *commands):
    node.run("sh", "-ec", "; ".join(commands))


class Site:
    """Each of nat(), direct() and tunnel() makes a site that works."""

    def __init__(self, lab, binaries, directory, slack):
        self.lab, self.patience = lab, 15 * slack
        self.table = None if HAS_IPVS else IpvsStandIn(directory)
        binds = {CTL: ctl_beside(binaries["ours"])}
        if self.table:
            binds |= {LIBRARY: self.table.environment["LD_PRELOAD"], KERNEL: self.table.environment["IPVS_STAND_IN"]}
        self.prefix = PRELOADED if self.table else ()
        self.director = lab.node("director", binaries["ours"], binds=binds)
        self.client, self.server = lab.node("client"), lab.node("server", addresses=())
        sh(self.director, "sysctl -qw net.ipv4.ip_forward=0 net.ipv6.conf.all.forwarding=0")
        self.vip, self.real, self.method, self.protocol = VIP, BESIDE, "DR", "TCP"
        self.service, self.more, self.has_vrrp = None, "", True
        with self.server.namespace.network():
            self._listener = socket.create_server(("", 80), family=socket.AF_INET6, dualstack_ipv6=True, backlog=64)
        threading.Thread(target=accept, args=(self._listener, None), daemon=True).start()

    def nat(self, vip=VIP):
        self.vip, self.real, self.method = vip, BEHIND if vip == VIP else BEHIND6, "NAT"
        cable = f"ip link add eth1 type veth peer name eth1 netns {self.server.namespace.pid}"
        subprocess.run(self.director.namespace.command_from_outside(*cable.split()), check=True)
        sh(self.director, "ip link set eth1 up", "ip address add 10.7.0.1/24 dev eth1", "ip address add fd00:7::1/64 dev eth1 nodad",
           f"sysctl -qw {'net.ipv4.ip_forward' if vip == VIP else 'net.ipv6.conf.all.forwarding'}=1")
        sh(self.server, "ip link set eth1 up", f"ip address add {BEHIND}/24 dev eth1", f"ip address add {BEHIND6}/64 dev eth1 nodad",
           SILENT_ARP, "ip route add default via 10.7.0.1", "ip route add default via fd00:7::1")
        return self

    def direct(self, vip=VIP):
        self.vip, self.real = vip, BESIDE if vip == VIP else BESIDE6
        self.join_server_to_clients()
        sh(self.server, SILENT_ARP, f"ip address add {vip} dev lo")
        return self

    def tunnel(self):
        self.direct().method = "TUN"
        if HAS_IPVS:
            sh(self.server, TUNNEL)
        return self

    def join_server_to_clients(self):
        sh(self.server, f"ip address add {BESIDE}/24 dev eth0", f"ip address add {BESIDE6}/64 dev eth0 nodad",
           "sysctl -qw net.ipv4.conf.all.rp_filter=0")

    def by_mark(self):
        self.service = "fwmark 7"
        self.director.run("nft", "add table ip site; add chain ip site marks { type filter hook prerouting priority -150; }; "
                                 f"add rule ip site marks ip daddr {VIP} tcp dport 80 meta mark set 7")
        return self

    def by_group(self, *settings):
        self.service = "group web"
        self.more = config.block("global_defs", *settings) + config.block("virtual_server_group web", f"{VIP} 80", f"{VIP} 443")
        return self

    def without_vrrp(self):
        self.has_vrrp = False
        sh(self.director, f"ip address add {VIP}/24 dev eth0")
        return self

    def text(self):
        check = config.block("TCP_CHECK", "connect_port 80", "connect_timeout 20", "retry 0")
        has_mark = self.service == "fwmark 7"
        service = config.block(f"virtual_server {self.service or f'{self.vip} 80'}", "delay_loop 2", "lb_algo rr",
                               f"lb_kind {self.method}", "" if has_mark else f"protocol {self.protocol}",
                               config.block(f"real_server {self.real} {'' if has_mark else 80}", check))
        addresses = [f"{VIP}/24"] if self.vip == VIP else ["fe80::100/64", f"{VIP6}/64 preferred_lft 0"]
        router = config.instance("priority 150", "version 3", "advert_int 0.3", config.block("virtual_ipaddress", *addresses),
                                 state="MASTER")
        return "\n".join((self.more, router if self.has_vrrp else "", service, ""))

    def start(self, *options, **how):
        daemon = self.director.start(self.text(), (*OPTIONS, "--no-syslog", *options), prefix=self.prefix, **how)
        self.director.wait_holds(self.vip, self.patience)
        if "-P" not in options:
            self.lab.watch.poll(lambda: " -r " in self.ipvsadm("-Sn"), self.patience, "the table has the server", pause=0.5)
        return daemon

    def ipvsadm(self, *words):
        return self.director.run(*self.prefix, "ipvsadm", *words)

    def ask(self, *words):
        return ctl(self.director, *words, before=self.prefix)

    def examine(self, *words):
        """Runs doctor, and again if it says that the daemon hangs: an emulated machine can be that slow."""
        results = []

        def is_answered():
            results.append(self.ask("doctor", *words))
            return "process-hangs" not in results[-1][1]
        self.lab.watch.poll(is_answered, self.patience, "the daemon answers doctor")
        return results[-1]

    def doctor(self):
        status, text = self.examine("--json")
        assert text.startswith("{"), text
        return status, json.loads(text)

    def wait_health(self, level):
        self.lab.watch.poll(lambda: self.ask("health")[0] == level, self.patience, f"health ends with {level}")

    def connect(self):
        with self.client.namespace.network():
            client = socket.socket(socket.AF_INET if self.vip == VIP else socket.AF_INET6)
        client.setblocking(False)
        client.connect_ex((self.vip, 80))
        return client

    def answers(self):
        with self.connect() as client, selectors.DefaultSelector() as selector:
            selector.register(client, selectors.EVENT_WRITE)
            return bool(selector.select(2)) and is_connected(client)

    @contextlib.contextmanager
    def visited(self):
        """Two clients come each second. Yields their sockets."""
        clients, ending = [self.connect() for _ in range(5)], threading.Event()

        def come():
            while not ending.wait(0.5):
                clients.append(self.connect())
        thread = threading.Thread(target=come)
        thread.start()
        try:
            yield clients
        finally:
            ending.set()
            thread.join()
            for client in clients:
                client.close()

    def close(self):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()
        if self.director.daemons:
            self.director.daemon.stop(self.patience)
        if self.table:
            self.table.close()


def is_connected(client):
    try:
        return bool(client.getpeername())
    except OSError:
        return False


@dataclasses.dataclass(frozen=True)
class Outage:
    arrange: Callable[[Site], None]
    # The names of doctor's findings, and those of its notes.
    findings: list[str]
    notes: list[str]
    expected_text: str
    # False if nothing that the daemon knows shows the outage, so that `health` stays OK.
    is_known: bool


OUTAGES = {}


def outage(findings="", notes="", expected_text="", is_known=False, needs_ipvs=False):
    def register(arrange):
        if HAS_IPVS or not needs_ipvs:
            OUTAGES[arrange.__name__] = Outage(arrange, findings.split(), notes.split(), expected_text, is_known)
    return register


# The director's host.

@outage("forwarding-off", expected_text="sysctl -w net.ipv4.ip_forward=1")
def ip_forward_is_off(site):
    sh(site.nat().director, "sysctl -qw net.ipv4.ip_forward=0")
    site.start()


@outage("forwarding-off", expected_text="sysctl -w net/ipv4/conf/eth1/forwarding=1")
def forwarding_is_off_on_the_inner_interface(site):
    sh(site.nat().without_vrrp().director, "sysctl -qw net.ipv4.conf.eth1.forwarding=0")
    site.start()


@outage("forwarding-off", expected_text="net.ipv6.conf.all.forwarding is 0")
def only_ipv4_is_forwarded(site):
    sh(site.nat(VIP6).director, "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=0")
    site.start()


@outage("service-missing", expected_text="kube-proxy", is_known=True)
def another_program_clears_the_table(site):
    site.direct().start()
    site.ipvsadm("-C")


@outage(notes="no-listener service-address-missing", expected_text="[10.9.0.101]:tcp:80 gets no clients here")
def mistyped_address_of_the_service(site):
    site.direct().service = "10.9.0.101 80"
    site.start()


# The real server.

@outage("quorum-lost", expected_text="keepalivedctl servers shows why", is_known=True)
def real_server_is_down(site):
    site.direct().server.run("nft", "add table ip site; add chain ip site input { type filter hook input priority 0; }; "
                                    "add rule ip site input tcp dport 80 reject with tcp reset")
    site.director.start(site.text(), prefix=site.prefix)
    site.director.wait_holds(VIP, site.patience)
    site.director.daemon.wait_logged("Lost quorum", site.patience)


@outage("replies-bypass", expected_text="make this director the server's gateway", needs_ipvs=True)
def nat_replies_bypass_the_director(site):
    site.nat().join_server_to_clients()
    site.start()


@outage("replies-bypass", expected_text=f"to {BEHIND} through [web]", needs_ipvs=True)
def nat_replies_of_a_marked_group_bypass_the_director(site):
    site.nat().by_group("nftables_ipvs").join_server_to_clients()
    site.start()


@outage("server-lacks-vip", expected_text=f"ip address add {VIP}/32 dev lo", needs_ipvs=True)
def dr_server_lacks_the_vip(site):
    sh(site.direct().server, f"ip address del {VIP}/32 dev lo")
    site.start()


@outage("server-lacks-vip", expected_text=f"ip address add {VIP6}/128 dev lo", needs_ipvs=True)
def dr_server_lacks_the_ipv6_vip(site):
    sh(site.direct(VIP6).server, f"ip address del {VIP6}/128 dev lo")
    site.start()


@outage("server-lacks-vip", expected_text="through FWM 7", needs_ipvs=True)
def dr_server_behind_a_mark_lacks_the_vip(site):
    sh(site.direct().by_mark().without_vrrp().server, f"ip address del {VIP}/32 dev lo")
    site.start()


@outage("server-lacks-vip", expected_text="it lacks the VIP or the tunnel", needs_ipvs=True)
def tunnel_of_the_server_is_down(site):
    sh(site.tunnel().server, "ip link set tunl0 down")
    site.start()
