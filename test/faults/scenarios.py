"""The configurations under test, and what follows from each of them in a situation.

Node a runs the daemon that suffers the failure. Node b is its VRRP peer, and the gateway is its BFD neighbour.
"""

import dataclasses

from lab import config
from lab.config import block

# By the version of VRRP.
ADVERT_INTERVALS = {2: 1, 3: 0.5}
# The test's own files, on a file system that never fills up.
FILES = "/run/scene"
TRACKED, SCRIPT_FAILS, MISC_FAILS, NOTIFY, NOTIFIED = (f"{FILES}/{name}" for name in ("tracked", "script", "misc", "notify", "notified"))
PRIORITY, PEER_PRIORITIES = 150, {"weak": 100, "strong": 200}
MARKER = "10.9.0.200"
SERVICE, ADDED_SERVICE, MARKER_SERVICE = "10.9.0.100:80", "10.9.0.100:81", "10.9.0.100:82"
STEADY_SERVER, TCP_SERVER, MISC_SERVER, ADDED_SERVER = (f"127.0.1.{number}:8001" for number in (1, 2, 3, 4))
# The gateway answers for this whole network, so that hundreds of sessions need one entry in the ARP table.
NEIGHBOURS = "10.20.0.0/16"


@dataclasses.dataclass(frozen=True)
class Situation:
    """Everything outside the daemon that decides what the host should look like."""

    running: bool = True
    peer: str = "weak"  # "weak", "strong" or "absent"
    file_fails: bool = False
    script_fails: bool = False
    unplugged: bool = False
    gateway_silent: bool = False
    tcp_fails: bool = False
    misc_fails: bool = False
    # The configuration has more of everything.
    extended: bool = False
    # The configuration has one more address and virtual server, which show that a reload has been applied.
    marked: bool = False
    # Overrides set with keepalivedctl.
    held: bool = False
    maintenance: bool = False
    drained: bool = False

    def but(self, **changes):
        return dataclasses.replace(self, **changes)

    @property
    def state(self):
        """The state of the instances that node a shares with its peer."""
        if self.file_fails or self.script_fails or self.unplugged or self.gateway_silent or self.maintenance:
            return "FAULT"
        return "BACKUP" if self.peer == "strong" or self.held else "MASTER"


@dataclasses.dataclass(frozen=True)
class Router:
    """A VRRP instance. Both nodes have `lines`, only node a has `own_lines`, and only node b has `peer_lines`."""

    vrid: int
    addresses: tuple
    lines: tuple = ()
    own_lines: tuple = ()
    peer_lines: tuple = ()
    version: int = 3

    @property
    def name(self):
        return f"VI_{self.vrid}"

    @property
    def vips(self):
        return {address.split("/")[0] for address in self.addresses}

    def text(self, priority, *more):
        return config.instance(f"priority {priority}", f"version {self.version}", f"advert_int {ADVERT_INTERVALS[self.version]}",
                               block("virtual_ipaddress", *self.addresses), *self.lines, *more, name=self.name, vrid=self.vrid)


def routing(network, gateway, table):
    return (block("virtual_routes", f"{network} via {gateway} dev eth0", f"blackhole {network} table {table}"),
            block("virtual_rules", f"from {network} table {table} priority {table}"))


def neighbour(number):
    return f"10.20.{number // 200}.{number % 200 + 1}"


def unicast(own, other):
    return (f"unicast_src_ip {own}", block("unicast_peer", other))


def real_server(server, check):
    return block(f"real_server {server.replace(':', ' ')}", check)


def virtual_server(service, *servers):
    return block(f"virtual_server {service.replace(':', ' ')}", "delay_loop 1", "lb_algo rr", "lb_kind NAT", "protocol TCP", *servers)


def network_check(keyword):
    return block(keyword, *[block("url", "path /", "status_code 200")] * keyword.endswith("_GET"), "connect_timeout 2", "retry 0")


# The servers that listen, and the keywords of their checks.
CONNECTED_ONLY = dict.fromkeys((STEADY_SERVER, TCP_SERVER, ADDED_SERVER), "TCP_CHECK")
WITH_PROTOCOLS = {STEADY_SERVER: "SSL_GET", TCP_SERVER: "HTTP_GET", ADDED_SERVER: "SMTP_CHECK"}
MISC_CHECK = block("MISC_CHECK", f'misc_path "/usr/bin/test ! -e {MISC_FAILS}"', "misc_timeout 5")
TRACKERS = (block("vrrp_script chk", f'script "/usr/bin/test ! -e {SCRIPT_FAILS}"', "interval 1", "timeout 5"),
            block("track_file tracked", f"file {TRACKED}", "weight 0"))
TRACKING = (block("track_script", "chk"), block("track_file", "tracked"))
# What `extended` adds: lines of the first instance, and an instance that the peer does not have.
ADDED_VIP = "10.9.0.110"
ADDED_LINES = (block("virtual_ipaddress_excluded", f"{ADDED_VIP}/24"), *routing("10.60.0.0/24", "10.9.0.254", 60))
ADDED_ROUTER = Router(250, ("10.9.0.111/24",), ("use_vmac", "no_accept"))


@dataclasses.dataclass(frozen=True)
class Scenario:
    name: str
    routers: tuple
    blocks: tuple = ()
    # The network checks of a director.
    checks: dict = dataclasses.field(default_factory=dict)
    sessions: int = 0
    # Without a peer there is no notify script either: hundreds of instances would keep a CPU busy.
    paired: bool = True

    @property
    def director(self):
        return bool(self.checks)

    @property
    def processes(self):
        fetches = any(keyword.endswith("_GET") for keyword in self.checks.values())
        return ("parent", "vrrp", "status", *["checkers"] * self.director, *["fetch"] * fetches, *["bfd"] * bool(self.sessions))

    @property
    def vips(self):
        return {vip for router in self.routers for vip in router.vips}

    def text(self, situation):
        """The configuration of node a."""
        notify = (f"notify {NOTIFY}",) * self.paired
        first, *others = self.routers
        sessions = self.sessions + (situation.extended and self.sessions > 0)
        parts = [*TRACKERS, *self.blocks, *(self._session(number, neighbour(number), "10.9.0.1") for number in range(sessions))]
        parts.append(first.text(PRIORITY, *first.own_lines, *TRACKING, *notify, *ADDED_LINES * situation.extended))
        parts += [router.text(PRIORITY, *router.own_lines, *notify) for router in others]
        if situation.extended:
            parts.append(ADDED_ROUTER.text(PRIORITY, *notify, *[block("track_bfd", f"b{self.sessions}")] * bool(self.sessions)))
        if situation.marked:
            parts.append(block("static_ipaddress", f"{MARKER}/24 dev eth0"))
        return config.whole(*parts, *self._services(situation), globals_=("script_user root",))

    def peer_text(self, situation):
        return config.whole(*self.blocks, *(router.text(PEER_PRIORITIES[situation.peer], *router.peer_lines) for router in self.routers))

    def gateway_text(self):
        return config.whole(*(self._session(number, "10.9.0.1", neighbour(number)) for number in range(self.sessions + 1)))

    def facts(self, situation):
        """What must hold in a situation, as a set of sentences. Testbed.facts() observes the same."""
        master = situation.running and situation.state == "MASTER"
        own = {*self.vips} if master else set()
        found = {f"b holds {vip}" for vip in self.vips if self.paired and situation.peer != "absent" and not master}
        states = dict.fromkeys((router.name for router in self.routers), situation.state if situation.running else "STOP")
        if situation.running:
            own |= {*[ADDED_VIP] * master, *ADDED_ROUTER.vips} if situation.extended else set()
            own |= {MARKER} if situation.marked else set()
            found |= {"a runs", *(f"IPVS has {entry}" for entry in self._table(situation))}
        found |= {f"{name} was notified of {state}" for name, state in states.items() if self.paired}
        return found | {f"a holds {vip}" for vip in own}

    def _table(self, situation):
        if not self.director:
            return []
        servers = {STEADY_SERVER: True, TCP_SERVER: not situation.tcp_fails, MISC_SERVER: not situation.misc_fails,
                   ADDED_SERVER: situation.extended}
        entries = [f"{SERVICE} > {server} weight {int(not (situation.drained and server == STEADY_SERVER))}"
                   for server, present in servers.items() if present]
        for service in self._further_services(situation):
            entries += [service, f"{service} > {STEADY_SERVER} weight 1"]
        return [SERVICE, *entries]

    def _services(self, situation):
        if not self.director:
            return []
        checked = (STEADY_SERVER, TCP_SERVER, *[ADDED_SERVER] * situation.extended)
        return [virtual_server(SERVICE, real_server(MISC_SERVER, MISC_CHECK), *map(self._checked, checked)),
                *(virtual_server(one, self._checked(STEADY_SERVER)) for one in self._further_services(situation))]

    def _checked(self, server):
        return real_server(server, network_check(self.checks[server]))

    @staticmethod
    def _further_services(situation):
        return [ADDED_SERVICE] * situation.extended + [MARKER_SERVICE] * situation.marked

    @staticmethod
    def _session(number, other, own):
        return config.bfd_session(other, f"source_ip {own}", name=f"b{number}", interval=500)


FIRST, SECOND = ("10.9.0.100/24",), ("10.9.0.101/24", "10.9.0.102/24")
GROUP = block("vrrp_sync_group G", block("group", "VI_1", "VI_2"))
# A socket's default buffer holds 278 messages.
BURST = 400
BURST_ROUTERS = tuple(Router(number + 1, (f"10.30.0.{number + 1}/32",), (), (block("track_bfd", f"b{2 * number}", f"b{2 * number + 1}"),))
                      for number in range(BURST // 2))

SCENARIOS = {one.name: one for one in (
    Scenario("plain", (Router(1, FIRST),)),
    Scenario("group", (Router(1, FIRST), Router(2, SECOND)), (GROUP,)),
    Scenario("vmac", (Router(1, FIRST, ("use_vmac", "no_accept")),)),
    Scenario("routes", (Router(1, FIRST, own_lines=routing("10.50.0.0/24", "10.9.0.254", 50)),)),
    Scenario("ipv6", (Router(1, ("fe80::100/64", "fd00:9::100/64"), ("use_vmac",), routing("fd00:50::/64", "fd00:9::fe", 50)),)),
    Scenario("unicast", (Router(1, FIRST, (), unicast("10.9.0.1", "10.9.0.2"), unicast("10.9.0.2", "10.9.0.1")),)),
    Scenario("version2", (Router(1, FIRST, (block("authentication", "auth_type AH", "auth_pass 1234"),), version=2),)),
    Scenario("director", (Router(1, FIRST),), checks=CONNECTED_ONLY),
    Scenario("web", (Router(1, FIRST),), checks=WITH_PROTOCOLS),
    Scenario("bfd", (Router(1, FIRST, own_lines=(block("track_bfd", "b0"),)),), sessions=1),
    Scenario("burst", BURST_ROUTERS, sessions=BURST, paired=False),
)}
