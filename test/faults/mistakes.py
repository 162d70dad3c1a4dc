"""The lasting mistakes in the files and on the hosts of a pair, and the cases in which each is made.

A case is named mistake/MISTAKE/SETUP/PLACE/MOMENT. Its place is node a, which wins the elections, node b, or both.
"""

import dataclasses
import itertools
import random
import string

from lab import config, routers, wall_clock
from lab.config import Protocol, block

PREFIX = "mistake/"
PRIORITIES = {"a": 150, "b": 100}
# A node starts with the mistake beside a master, or the mistake is made in a running pair.
MOMENTS = AT_START, LATER = "start", "later"
KEY = "0123456789abcdef" * 2
HMAC = block("auth_hmac", f"key 1 {KEY}", "active_key 1")

V2, V3, IPV6 = Protocol("v2", 2, 4, 1), Protocol("v3", 3, 4, 0.5), Protocol("ipv6", 3, 6, 0.5)
# The protocol and the further lines of both nodes.
SETUPS = {
    "v2": (V2, ()),
    "v3": (V3, ()),
    "ipv6": (IPV6, ()),
    "pass": (dataclasses.replace(V2, authentication="PASS"), ()),
    "ah": (dataclasses.replace(V2, authentication="AH"), ()),
    "hmac": (V3, (HMAC,)),
    "unicast": (dataclasses.replace(V3, unicast=True), ()),
    "unicast6": (dataclasses.replace(IPV6, unicast=True), ()),
    "vmac": (V3, ("use_vmac",)),
    "vmac2": (V2, ("use_vmac",)),
    "vmac6": (IPV6, ("use_vmac",)),
    "nopreempt": (V3, ("nopreempt",)),
    # Node a has the priority 255, and ignores adverts as in strict mode.
    "owner": (V3, ("owner_ignore_adverts true",)),
    "unchecked": (V3, ("skip_check_adv_addr",)),
}
EVERY_TRANSPORT = "v3 ipv6 unicast unicast6 vmac vmac6 nopreempt owner"


@dataclasses.dataclass(frozen=True)
class Mistake:
    """`lines` are in both files in any case. `edits` replace texts in the file of a node with the mistake, and the shell
    commands `make` and `mend` run on its host. In these, $own and $other are the sources of adverts, $third is an unused
    address beside them, $length is their prefix length, and $vip is the VIP. `mend` also prepares both hosts.

    The mistake is tried in each of `places`. In those that it `harms`, it must leave the pair in a wrong state."""

    setups: str
    lines: tuple = ()
    edits: dict = dataclasses.field(default_factory=dict)
    make: str = ""
    mend: str = ""
    places: str = "a b"
    harms: str = "a b ab"
    moments: tuple = MOMENTS
    # Whether the commands run on the switch, where the port of the node is $port.
    on_switch: bool = False
    # "reload" or "restart" if a running daemon gets that after the commands. An edit always brings a reload.
    then: str = ""
    # Whether it is a reason for FAULT.
    faults: bool = False
    # A router that is on the link for as long as the mistake lasts.
    router: routers.Router | None = None


def added(*lines):
    return {"interface eth0": "\n".join(("interface eth0", *lines))}


def filtered(hook, action, setups, family="inet", places="a b ab", **more):
    """An nftables rule for VRRP and AH, as a firewall has it."""
    table = f"{family} site-$port"
    chain = f"add chain {table} rules {{ type filter hook {hook} priority 0; }}"
    return Mistake(setups, make=f"nft 'add table {table}; {chain}; add rule {table} rules meta l4proto {{ 112, 51 }} {action}'",
                   mend=f"nft 'add table {table}; delete table {table}'", places=places, **more)


def unknown_name(file, keyword, line, number=77):
    """The line has the name `own`, which the node's file in /etc/iproute2 lacks."""
    path = f"/etc/iproute2/{file}"
    return Mistake("v3", (block(keyword, line),), make=f": > {path}", mend=f"mkdir -p /etc/iproute2; echo '{number} own' > {path}",
                   harms="a", then="reload")


def vip_on(device, setups, arp_ignore=0, **more):
    prepare = f"ip link add other type veth; ip link set other up; sysctl -qw net.ipv4.conf.all.arp_ignore={arp_ignore}"
    return Mistake(setups, make=f"ip address add $vip dev {device}", mend=f"{prepare}; ip address flush dev {device} to $vip", **more)


def slow_clock(**more):
    return Mistake(make=f"ln -s -- -60 {wall_clock.OFFSET}", mend=f"rm -f {wall_clock.OFFSET}", **more)


def beside(router, setups, **more):
    """At the moment `start` the router is there before both nodes."""
    return Mistake(setups, router=router, places="ab", **more)


ROUTE, RULE = "10.50.0.0/24 dev eth0", "from 10.50.0.0/24"
# The comments name the RejectReason of vrrp/packet/advert.hpp. No file or host makes an advert that is dropped as truncated,
# type, vrid, auth_type_unknown, auth_ext_malformed or family.
DROPPED_ADVERTS = {
    "version": Mistake("v2", edits={"vrrp_version 2": "vrrp_version 3"}),
    "interval": Mistake("v2", edits={"advert_int 1": "advert_int 2"}),
    # auth_failure and auth_type_mismatch
    "password": Mistake("pass ah", edits={"auth_pass 1234": "auth_pass 4321"}),
    "auth-type": Mistake("pass", edits={"auth_type PASS": "auth_type AH"}),
    "one-password": Mistake("v2", edits=added(block("authentication", "auth_type PASS", "auth_pass 1234"))),
    # length on the other node, and auth_ext_missing on this one unless it is permissive
    "one-hmac": Mistake("v3 ipv6", edits=added(HMAC)),
    "one-permissive-hmac": Mistake("v3 owner", edits=added(HMAC.replace("active_key", "mode permissive\nactive_key")), harms="a"),
    # auth_ext_unknown_key, auth_ext_invalid_hmac and auth_ext_stale
    "key-id": Mistake("hmac", edits={"key 1": "key 2"}),
    "key": Mistake("hmac", edits={KEY: KEY.upper()}),
    "clock": slow_clock(setups="hmac"),
    # auth_ext_replay
    "clock-set-back": slow_clock(setups="v3 owner", lines=(HMAC.replace("active_key", "anti_replay monotonic\nactive_key"),),
                                 harms="a", moments=(LATER,), then="restart"),
    # auth_ext_replay and auth_sequence: every advert arrives twice, which does no harm
    "duplicates": filtered("postrouting", "dup to 224.0.0.18 device eth0", "hmac ah", "ip", "ab", harms=""),
    # ttl
    "changed-ttl": filtered("postrouting", "ip ttl set 64", "v3 owner", harms="a ab"),
    "min-ttl": Mistake("unicast unicast6", ("unicast_ttl 64",), {"    $other\n": "    $other min_ttl 255\n"},
                       places="a b ab", harms="b ab"),
    # checksum, as behind a NAT
    "changed-source": filtered("postrouting", "ip saddr set $third", "v3", harms="a ab"),
    # kind
    "one-unicast": Mistake("v3 ipv6", edits=added("unicast_src_ip $own", block("unicast_peer", "$other")), harms="a"),
    # unicast_source
    "second-address": Mistake("unicast unicast6", ("check_unicast_src",), {"unicast_src_ip $own": "unicast_src_ip $third"},
                              mend="ip address replace $third/$length dev eth0", places="a b ab", harms="a ab"),
    # own_packet, as on a cloned machine
    "clone": Mistake("v3 vmac", edits={"priority 100": "priority 150", **added("mcast_src_ip $other")},
                     make="ip address add $other/32 dev eth0", mend="ip address flush to $other/32", places="b"),
    # address_count and address_list
    "more-vips": Mistake("v2 v3 unchecked", edits={"$vip/24": "$vip/24\n10.9.0.101/24"}, harms="b"),
    "other-vip": Mistake("v2 v3 unchecked", edits={"$vip/24": "10.9.0.101/24"}, harms=""),
}
UNHEARD_ADVERTS = {
    "vrid": Mistake("v3 ipv6 unicast vmac", edits={"virtual_router_id 51": "virtual_router_id 52"}),
    "group": Mistake("v3", edits=added("mcast_dst_ip 224.0.0.19")),
    "peer": Mistake("unicast unicast6", edits={"    $other\n": "    $third\n"}, places="a b ab", harms="a ab"),
    "filter-in": filtered("input", "drop", EVERY_TRANSPORT, harms="b ab"),
    "filter-out": filtered("output", "drop", EVERY_TRANSPORT, harms="a ab"),
    "filter-on-switch": filtered("prerouting", "iifname $port drop", EVERY_TRANSPORT, "bridge", "a ab", on_switch=True),
    "cable-out": Mistake("v3 ipv6 unicast vmac", ("dont_track_primary",), make="ip link set $port down", mend="ip link set $port up",
                         moments=(LATER,), on_switch=True),
}
UNKNOWN_NAMES = {
    "route-table": unknown_name("rt_tables", "virtual_routes", f"{ROUTE} table own"),
    "route-realm": unknown_name("rt_realms", "virtual_routes", f"{ROUTE} realms own"),
    "route-protocol": unknown_name("rt_protos", "virtual_routes", f"{ROUTE} protocol own"),
    "route-scope": unknown_name("rt_scopes", "virtual_routes", f"{ROUTE} scope own"),
    "route-tos": unknown_name("rt_dsfield", "virtual_routes", f"{ROUTE} dsfield own", "0x10"),
    "rule-table": unknown_name("rt_tables", "virtual_rules", f"{RULE} table own priority 50"),
    "rule-realm": unknown_name("rt_realms", "virtual_rules", f"{RULE} table 77 realms own priority 50"),
    "rule-group": unknown_name("group", "virtual_rules", f"{RULE} table 77 suppress_ifgroup own priority 50"),
    "route-device": Mistake("v3", (block("virtual_routes", ROUTE),), {"dev eth0": "dev eth9"}, harms="", faults=True),
    "route-gateway": Mistake("v3", (block("virtual_routes", f"{ROUTE} via 10.9.0.254"),), {"10.9.0.254": "10.7.0.254"}, harms="a"),
}
STRAY_VIPS = {
    "vip-on-lo": vip_on("lo", "v3 unicast nopreempt", harms="b"),
    "vip-on-other": vip_on("other", "v3", harms="b"),
    "vip-on-eth0": vip_on("eth0", "v3 ipv6", places="b", harms=""),
    # These hosts do not answer for it.
    "ignored-vip-on-lo": vip_on("lo", "v3", arp_ignore=1, harms=""),
    "silent-vip-on-lo": vip_on("lo", "ipv6 vmac", harms=""),
}
VIP, FOREIGN_VIP, FOREIGN_VIP6 = V2.virtual_address, "10.9.0.254", "fe80::254"
ROUTERS = {
    "md5-master": beside(routers.with_md5(VIP), "v2 pass v3 vmac2"),
    "other-checksum-master": beside(routers.without_pseudo_header(VIP), "v3 vmac"),
    # Beside a running master it would never advertise.
    "silent-master": beside(routers.old_keepalived(VIP), "pass", moments=(AT_START,)),
    # These belong to another cluster, and do harm only to a VMAC.
    "foreign-md5": beside(routers.with_md5(FOREIGN_VIP), "v2 v3 vmac2", harms=""),
    "foreign-checksum": beside(routers.without_pseudo_header(FOREIGN_VIP6), "ipv6 vmac6", harms=""),
    "carp": beside(routers.carp(FOREIGN_VIP, 0), "v2 v3 vmac2 vmac", harms=""),
    "carp-with-skew": beside(routers.carp(FOREIGN_VIP, 100), "v2 vmac2", harms=""),
}
MISTAKES = DROPPED_ADVERTS | UNHEARD_ADVERTS | UNKNOWN_NAMES | STRAY_VIPS | ROUTERS


@dataclasses.dataclass(frozen=True)
class Case:
    kind: str
    setup: str
    place: str
    moment: str

    @property
    def name(self):
        return PREFIX + "/".join(dataclasses.astuple(self))

    @property
    def mistake(self):
        return MISTAKES[self.kind]

    @property
    def protocol(self):
        return SETUPS[self.setup][0]

    @property
    def is_harmful(self):
        """With nopreempt, node a may stay backup if it starts second. Every router uses the MAC of a VMAC."""
        if self.mistake.router and "use_vmac" in SETUPS[self.setup][1]:
            return True
        return self.place in self.mistake.harms.split() and (self.setup, self.place, self.moment) != ("nopreempt", "a", AT_START)

    def filled(self, text, node):
        """Replaces the variables of a Mistake."""
        number, address = 1 + "ab".index(node), self.protocol.address
        return string.Template(text).substitute(
            own=address(number), other=address(3 - number), third=address(number + 10), vip=self.protocol.virtual_address,
            length=24 if self.protocol.family == 4 else 64, port=f"p-{node}")

    def file(self, node, is_mistaken):
        priority = config.OWNER if (self.setup, node) == ("owner", "a") else PRIORITIES[node]
        text = config.pair(self.protocol, 1 + "ab".index(node), priority, *SETUPS[self.setup][1], *self.mistake.lines)
        for old, new in self.mistake.edits.items() if is_mistaken else ():
            assert self.filled(old, node) in text, f"{self.name}: the file has no {old!r}"
            text = text.replace(self.filled(old, node), self.filled(new, node))
        return text


def everything():
    return [Case(kind, *rest) for kind, one in MISTAKES.items()
            for rest in itertools.product(one.setups.split(), one.places.split(), one.moments)]


def sample(cases, count, seed):
    """Returns `count` of them, with as many different mistakes as possible, and harmful ones first."""
    shuffled = random.Random(f"mistakes {seed}").sample(cases, len(cases))
    shuffled.sort(key=lambda one: not one.is_harmful)
    turns = {kind: itertools.count() for kind in MISTAKES}
    return sorted(shuffled, key=lambda one: next(turns[one.kind]))[:count]
