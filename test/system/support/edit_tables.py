"""Three sites, and edits that operators make to them.

A site's file is a template. An edit gives new values to some of its slots: one for all nodes, or a tuple with one for each.
`$number` in a value is the node's number. The harmless edits of a site add up, and each harmful one begins at its first file.
The rows follow what operators do and what clients feel, and not what the trial can see.
"""

import dataclasses
import string

from lab.config import block, instance

VIP, SECOND_VIP, VIP6, INNER_VIP = "10.9.0.100", "10.9.0.101", "fd00:9::100", "10.8.0.100"
CLIENT, SERVER = "10.9.0.200", "10.8.0.50"
INCLUDED, NOT_HOLDER, OVERRIDE = "/run/lab/conf.d/more.conf", "/run/lab/not_holder", "/run/lab/override"
NGINX = "/usr/sbin/nginx -e /run/lab/nginx.log -c /run/lab/nginx.conf"
CURL = "/usr/bin/curl -sf -o /dev/null --noproxy 127.0.0.1 http://127.0.0.1"
# A flaw is the command that spoils a node, and the one that repairs it.
DEAD_SERVICE = (f"{NGINX} -s stop; while ss -ltn | grep -q ':80 '; do sleep 0.1; done", NGINX)
NO_FORWARDING = ("sysctl -qw net.ipv4.ip_forward=0", "sysctl -qw net.ipv4.ip_forward=1")


@dataclasses.dataclass(frozen=True)
class Edit:
    """A harmful edit harms `vip`. `flaw` spoils lb2 before the edit."""

    name: str
    slots: dict
    vip: str
    flaw: tuple


@dataclasses.dataclass(frozen=True)
class Plan:
    """The client asks each of `targets`. The slot `included` is the text of the file INCLUDED."""

    name: str
    count: int
    vips: tuple
    targets: tuple
    template: str
    slots: dict
    harmless: tuple
    harmful: tuple

    def files(self, slots, number):
        """Returns the main file of a node, and the included one."""
        own = {name: value[number - 1] if isinstance(value, tuple) else value for name, value in slots.items()}
        texts = string.Template(self.template).substitute(own, number=number), own.get("included", "")
        return [text.replace("$number", str(number)) for text in texts]


def edit(name, /, vip=VIP, flaw=(), **slots):
    return Edit(name, slots, vip, flaw)


def web_filter(match):
    """Returns the flaw that drops these packets to the service."""
    chain = "add table inet site; add chain inet site in { type filter hook input priority 0; }"
    return f"nft '{chain}; add rule inet site in {match} tcp dport 80 drop'", "nft delete table inet site"


def script(name, command, *lines):
    return block(f"vrrp_script {name}", f'script "{command}"', *lines)


def track(*names):
    return block("track_script", *names)


def spare_instance(name, vrid, address):
    return instance("priority 10$number", "advert_int 1", block("virtual_ipaddress", address), name=name, vrid=vrid)


def unicast(prefix, *peers):
    """`peers` has the numbers of the peers of each node."""
    return tuple(f"unicast_src_ip {prefix}$number\n" + block("unicast_peer", *(f"{prefix}{peer}" for peer in own)) for own in peers)


def password(word):
    return block("authentication", "auth_type PASS", f"auth_pass {word}")


def routes(*lines):
    return block("virtual_routes", *lines)


def router(name, interface, vrid, priority, *lines):
    return block(f"vrrp_instance {name}", "state BACKUP", f"interface {interface}", f"virtual_router_id {vrid}", f"priority {priority}",
                 "advert_int $interval", *lines)


GLOBALS = block("global_defs", "router_id $router_id", "vrrp_version $version", "$globals")
COMMON = {"router_id": "lb$number", "version": 2, "globals": "", "interval": 1, "top": "", "more": ""}
WEB_CHECK = script("$check", "$command", "$timing", "$weight")

PAIR = Plan(
    "pair", 2, (VIP,), (VIP,),
    GLOBALS + WEB_CHECK + "$top\n" + router("$name", "$interface", "$vrid", "$priority", "$auth", "$peers", "$tracked", "$preempt", "$vmac",
                                            "$notify", "$more", block("virtual_ipaddress", "$vips")) + "$bottom\n",
    {**COMMON, "check": "web", "command": f"{CURL}/", "timing": "interval 2\nfall 2\nrise 2", "weight": "", "name": "VI_1",
     "interface": "eth0", "vrid": 51, "priority": (150, 100), "auth": password("first"), "peers": "", "tracked": track("web"),
     "preempt": "", "vmac": "", "notify": "", "vips": f"{VIP}/24", "bottom": ""},
    harmless=(
        edit("add a comment", top="# The web servers of the shop."),
        edit("raise the master's priority", priority=(160, 100)),
        edit("raise the backup's priority", priority=(160, 120)),
        edit("swap the priorities", priority=(120, 160)),
        edit("change the password", auth=password("second")),
        edit("advert_int 1 to 2", interval=2),
        edit("advert_int 2 to 1", interval=1),
        edit("change the VRID", vrid=61),
        edit("rename the instance", name="SHOP"),
        edit("rename the check", check="nginx", tracked=track("nginx")),
        edit("add a VIP", vips=f"{VIP}/24\n10.9.0.110/24"),
        edit("drop a VIP without clients", vips=f"{VIP}/24"),
        edit("check another URL", command=f"{CURL}/health"),
        edit("check more often", timing="interval 1\ntimeout 3\nfall 3\nrise 2"),
        edit("add nopreempt, with an unweighted check", preempt="nopreempt"),
        edit("remove nopreempt", preempt=""),
        edit("give the check a weight", weight="weight -60"),
        edit("add a second check", top=script("disk", "/usr/bin/test -w /run/lab", "interval 2"), tracked=track("nginx", "disk")),
        edit("move a check to an included file", top=f"include {INCLUDED}",
             included=script("disk", "/usr/bin/test -w /run/lab", "interval 2")),
        edit("add notify scripts", notify='notify_master "/usr/bin/touch /run/lab/master"\nnotify_backup "/bin/rm -f /run/lab/master"'),
        edit("repeat the GARPs", more="garp_master_delay 2\ngarp_master_repeat 3\ngarp_master_refresh 30"),
        edit("enable script security", globals="enable_script_security\nscript_user root"),
        edit("multicast to unicast", peers=unicast("10.9.0.", (2,), (1,))),
        edit("unicast to multicast", peers=""),
        edit("version 2 to 3, without the password", version=3, auth=""),
        edit("add an instance", bottom=spare_instance("MAIL", 71, "10.9.0.111/24")),
        edit("add use_vmac", vmac="use_vmac"),
    ),
    harmful=(
        edit("check of a mistyped port", command=f"{CURL}:88/"),
        edit("check of a mistyped URL, with a weight", command=f"{CURL}/helth", weight="weight -60"),
        edit("missing script", command="/usr/local/bin/check_ngnix"),
        edit("mistyped name in track_script", tracked=track("wbe")),
        edit("mistyped VIP on the master", vips=("10.9.0.10/24", f"{VIP}/24")),
        edit("mistyped VIP on all nodes", vips="10.9.0.10/24"),
        edit("VIP at a missing dev", vips=f"{VIP}/24 dev eht0"),
        edit("wrong interface", interface="spare"),
        edit("vrrp_strict", globals="vrrp_strict", auth=""),
        edit("move to a node with a filter", priority=(100, 150), flaw=web_filter("iifname eth0")),
        edit("move to a node that filters its check too", priority=(100, 150), flaw=web_filter("")),
        edit("track an interface that is down", more=block("track_interface", "unplugged")),
        edit("another password on one node", auth=(password("second"), password("secnod"))),
        edit("a weight too small for a failover", weight="weight -20"),
        edit("nopreempt beside a weight, so that the check moves no VIP", weight="weight -60", preempt="nopreempt"),
        edit("a check that fails only on the master", top=script("role", NOT_HOLDER, "interval 1"), tracked=track("web", "role")),
        edit("blackhole route to the whole link", more=routes("blackhole 10.9.0.0/25", "blackhole 10.9.0.128/25")),
        edit("blackhole route to the clients", more=routes("blackhole 10.9.0.192/26")),
        edit("no_accept at a service", version=3, auth="", more="no_accept"),
    ))

OTHERS = ((2, 3), (1, 3), (1, 2))
TRIO = Plan(
    "trio", 3, (VIP, SECOND_VIP, VIP6), (VIP, SECOND_VIP, VIP6),
    GLOBALS + WEB_CHECK + "$top\n"
    + router("$name", "eth0", "$vrid", "$first", "$peers", "$tracked", "$more", block("virtual_ipaddress", "$vips"))
    + router("API", "eth0", 52, "$second", "$peers", "$tracked", block("virtual_ipaddress", "$second_vips"))
    + router("WWW6", "eth0", "$vrid6", "$third", "$peers6", "$tracked", block("virtual_ipaddress", "fe80::100/64", "$vips6")),
    {**COMMON, "version": 3, "check": "web", "command": f"{CURL}/", "timing": "interval 2\nfall 2\nrise 2", "weight": "weight -60",
     "name": "WWW", "vrid": 51, "vrid6": 53, "first": (150, 130, 110), "second": (110, 150, 130), "third": (130, 110, 150),
     "peers": unicast("10.9.0.", *OTHERS), "peers6": unicast("fe80::", *OTHERS), "tracked": track("web"),
     "vips": f"{VIP}/24", "second_vips": f"{SECOND_VIP}/24", "vips6": f"{VIP6}/64"},
    harmless=(
        edit("change router_id", router_id="edge$number"),
        edit("reorder the backups", first=(150, 110, 130)),
        edit("move an IPv4 VIP", second=(110, 130, 150)),
        edit("move the IPv6 VIP", third=(130, 150, 110)),
        edit("a larger weight", weight="weight -80"),
        edit("a positive weight", weight="weight 60"),
        edit("check the process instead", command="/usr/bin/pgrep -x nginx"),
        edit("add an IPv6 VIP", vips6=f"{VIP6}/64\nfd00:9::110/64"),
        edit("drop an IPv6 VIP without clients", vips6=f"{VIP6}/64"),
        edit("advert_int 1 to 0.5", interval=0.5),
        edit("change the VRID of IPv6", vrid6=63),
        edit("rename an instance", name="SHOP"),
        edit("add an excluded VIP", more=block("virtual_ipaddress_excluded", "10.9.0.112/24")),
        edit("label a VIP", second_vips=f"{SECOND_VIP}/24 dev eth0 label eth0:api"),
        edit("change a VIP's prefix to /32", vips=f"{VIP}/32"),
        edit("track a file", top=block("track_file override", f"file {OVERRIDE}", "weight 1"),
             tracked=track("web") + block("track_file", "override")),
        edit("global GARP settings", globals="vrrp_garp_master_refresh 60\nvrrp_garp_master_repeat 2"),
        edit("unicast to multicast", peers="", peers6=""),
        # Linux answers ARP for it on every interface.
        edit("move an IPv4 VIP to another dev", second_vips=f"{SECOND_VIP}/24 dev spare"),
    ),
    harmful=(
        edit("mistyped check with a weight", command=f"{CURL}:88/"),
        edit("mistyped IPv6 VIP on all nodes", VIP6, vips6="fd00:9::1000/64"),
        edit("mistyped VIP on a backup", SECOND_VIP, second_vips=("10.9.0.11/24", f"{SECOND_VIP}/24", f"{SECOND_VIP}/24")),
        edit("IPv6 VIP at the wrong dev", VIP6, vips6=f"{VIP6}/64 dev spare"),
        edit("a mistyped peer on one node", peers=unicast("10.9.0.", (2, 33), (1, 3), (1, 2))),
        edit("another VRID on one node", vrid=(51, 51, 15)),
        edit("another version on one node", version=(3, 3, 2)),
        edit("a weight too small for a failover", weight="weight -10"),
        edit("move to a node with a dead service", first=(150, 250, 110), flaw=DEAD_SERVICE),
        edit("drop the check, and move to a dead service", first=(150, 160, 110), tracked="", flaw=DEAD_SERVICE),
        edit("move IPv6 to a node with a filter", VIP6, third=(130, 160, 150), flaw=web_filter("meta nfproto ipv6")),
    ))

ROUTERS = Plan(
    "routers", 2, (VIP, INNER_VIP), (SERVER,),
    GLOBALS + "$top\n" + block("vrrp_sync_group $group", block("group", "OUTER", "$inner"), "$group_lines")
    + router("OUTER", "eth0", "$vrid", "$priority", "$vmac", "$both", "$more", block("virtual_ipaddress", "$vips"))
    + router("$inner", "$inner_interface", 52, "$priority", "$vmac", "$both", block("virtual_ipaddress", "$inner_vips")) + "$bottom\n",
    {**COMMON, "version": 3, "group": "GATEWAY", "group_lines": "", "inner": "INNER", "inner_interface": "eth1", "vrid": 51,
     "priority": (150, 100), "vmac": "use_vmac", "both": "", "vips": f"{VIP}/24", "inner_vips": f"{INNER_VIP}/24", "bottom": ""},
    harmless=(
        edit("lower both priorities", priority=(120, 90)),
        edit("swap the priorities", priority=(90, 120)),
        edit("rename the sync group", group="EDGE"),
        edit("rename a member", inner="LAN"),
        edit("add a virtual route", more=routes(f"192.0.2.0/24 via {SERVER} dev eth1")),
        edit("add a blackhole route to an unused net", more=routes(f"192.0.2.0/24 via {SERVER} dev eth1", "blackhole 198.51.100.0/24")),
        edit("replace the routes by a rule", more=block("virtual_rules", "from 192.0.2.0/24 table 100 priority 1000")),
        edit("add a static route", top=block("static_routes", f"203.0.113.0/24 via {SERVER} dev eth1")),
        edit("track an interface that is up", group_lines=block("track_interface", "spare")),
        edit("notify for the group", group_lines=block("track_interface", "spare") + 'notify_master "/usr/bin/touch /run/lab/master"'),
        edit("add preempt_delay", both="preempt_delay 5"),
        edit("add a gateway address", inner_vips=f"{INNER_VIP}/24\n10.8.0.101/24"),
        edit("change a VRID, and so the MAC", vrid=61),
        edit("add vmac_xmit_base", vmac="use_vmac\nvmac_xmit_base"),
        edit("add two instances", bottom=spare_instance("A", 71, "10.9.0.111/24") + spare_instance("B", 72, "10.9.0.112/24")),
        edit("put them in a sync group", bottom=block("vrrp_sync_group MORE", block("group", "A", "B"))
             + spare_instance("A", 71, "10.9.0.111/24") + spare_instance("B", 72, "10.9.0.112/24")),
        edit("remove them", bottom=""),
        edit("add no_accept", both="preempt_delay 5\nno_accept"),
        edit("remove use_vmac", vmac=""),
    ),
    harmful=(
        edit("mistyped gateway on one node", vips=(f"{VIP}/24", "10.9.0.10/24")),
        edit("mistyped gateway on all nodes", vips="10.9.0.10/24"),
        edit("a member on the wrong interface", INNER_VIP, inner_interface="spare"),
        edit("a member on a missing interface", INNER_VIP, inner_interface="eth2"),
        edit("the group tracks an interface that is down", group_lines=block("track_interface", "unplugged")),
        edit("another VRID on one node", vrid=(51, 15)),
        edit("the group tracks a mistyped check", top=script("uplink", "/usr/bin/test -e /sys/class/net/eht1", "interval 1"),
             group_lines=track("uplink")),
        edit("blackhole route to the servers", more=routes("blackhole 10.8.0.32/27")),
        edit("move to a node that does not forward", priority=(100, 150), flaw=NO_FORWARDING),
    ))

PLANS = (PAIR, TRIO, ROUTERS)
