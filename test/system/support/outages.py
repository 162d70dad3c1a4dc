"""An ordinary pair of web servers with a client, and the ways in which it loses its VIP or its service."""

import dataclasses
import os
import signal
import socket
from collections.abc import Callable

from lab import config
from system.support.keepalivedctl import ctl_beside

CTL, CHECK, NOTIFY = "/run/lab/bin/keepalivedctl", "/run/lab/bin/check", "/run/lab/bin/notify"
VIP, SECOND_VIP = "10.9.0.100", "10.9.0.101"
FILE = f"""global_defs {{
    vrrp_version 3
    script_user root
    enable_script_security
}}
vrrp_script web {{
    script "{CHECK}"
    interval 0.3
    timeout 10
}}
vrrp_instance VI_1 {{
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority PRIORITY
    advert_int 0.3
    track_script {{
        web
    }}
    virtual_ipaddress {{
        {VIP}/24
    }}
}}
"""
VERSION_2 = ("vrrp_version 3", "vrrp_version 2", "advert_int 0.3", "advert_int 1")


class Pair:
    """Node `a` has the priority 150 and node `b` 100. Both serve port 80, and check it."""

    def __init__(self, lab, daemon):
        self.lab = lab
        binds = {CTL: ctl_beside(daemon)}
        self.a, self.b = self.nodes = [lab.node(name, daemon, binds=binds, layers=("/var/lib", "/etc")) for name in "ab"]
        self.client = lab.node("client")
        self.files = {self.a: FILE.replace("PRIORITY", "150"), self.b: FILE.replace("PRIORITY", "100")}
        self.address = VIP
        self._services = {}
        for node in self.nodes:
            self.serve(node)
            self.script(node, "#!/bin/bash\nexec 3</dev/tcp/127.0.0.1/80\n")

    def serve(self, node, address=""):
        with node.namespace.network():
            self._services[node] = socket.create_server((address, 80), backlog=4096)

    def stop_service(self, *nodes):
        for node in nodes:
            self._services.pop(node).close()

    def script(self, node, text, path=CHECK, mode=0o755):
        node.namespace.write(path, text, mode)

    def edit(self, node, *changes):
        """`changes` are an old text and its replacement in turn. With None for `node`, it edits both files."""
        for one in [node] if node else self.nodes:
            for old, new in zip(changes[::2], changes[1::2]):
                assert old in self.files[one]
                self.files[one] = self.files[one].replace(old, new)

    def add(self, node, *lines):
        self.edit(node, "    state BACKUP\n", "".join(f"    {line}\n" for line in ("state BACKUP", *lines)))

    def unicast(self, node, source, peer):
        self.add(node, f"unicast_src_ip 10.9.0.{source}", config.block("unicast_peer", f"10.9.0.{peer}"))

    def start(self, *states):
        """Starts the nodes one after the other, and waits for these states. None does not wait for a state."""
        for node, state in zip(self.nodes, states or ("MASTER", "BACKUP")):
            daemon = node.start(self.files[node])
            if state:
                daemon.wait_state(state)

    def answers(self):
        with self.client.namespace.network(), socket.socket() as client:
            client.settimeout(0.5)
            return client.connect_ex((self.address, 80)) == 0

    def is_split(self):
        return all(node.holds(VIP) for node in self.nodes)

    def close(self):
        self.stop_service(*list(self._services))


def drop(host, hook, match="meta l4proto 112", family="inet"):
    host.run("nft", f"add table {family} site; add chain {family} site {hook} {{ type filter hook {hook} priority 0; }}; "
                    f"add rule {family} site {hook} {match} drop")


def switch_drops(pair, match):
    drop(pair.lab.network.namespace, "forward", match, "bridge")


def password(word):
    return config.block("authentication", "auth_type PASS", f"auth_pass {word}")


@dataclasses.dataclass(frozen=True)
class Outage:
    arrange: Callable[[Pair], None]
    # The names of doctor's findings on each node, in their order.
    on_a: list[str]
    on_b: list[str]
    # A text in the output of one node.
    expected_text: str
    # Both nodes have the VIP; otherwise the client gets no answer.
    splits: bool
    # False if nothing that the daemons know shows the outage, so that `health` stays OK.
    is_known: bool
    # The names of the findings of `-H doctor` that lie between the nodes.
    between: list[str]
    # The names of the findings on node `a` that only the probes of `-H doctor` can give.
    probed: list[str]


OUTAGES = {}


def outage(a="", b="", expected_text="", splits=False, is_known=True, between="", probed=""):
    def register(arrange):
        OUTAGES[arrange.__name__] = Outage(arrange, a.split(), b.split(), expected_text, splits, is_known, between.split(), probed.split())
    return register


# The configuration.

@outage(a="unknown-keyword no-vip", b="unknown-keyword", expected_text="did you mean `virtual_ipaddress`")
def misspelt_address_block(pair):
    pair.edit(None, *VERSION_2)
    pair.edit(None, "virtual_ipaddress", "virtual_ipadress")
    pair.start()


@outage(a="no-virtual-address no-vip", expected_text="there is no virtual address")
def empty_address_block(pair):
    pair.edit(None, *VERSION_2)
    pair.edit(None, f"{VIP}/24", "")
    pair.start()


@outage(a="bad-address", b="vips-differ", expected_text=f"does not advertise {SECOND_VIP}", between="not-configured")
def mistyped_second_vip(pair):
    pair.edit(pair.a, f"{VIP}/24", f"{VIP}/24\n10.9.0.1O1/24")
    pair.edit(pair.b, f"{VIP}/24", f"{VIP}/24\n{SECOND_VIP}/24")
    pair.address = SECOND_VIP
    pair.start()


@outage(b="vips-differ", expected_text=f"does not advertise {SECOND_VIP}", between="not-configured")
def vip_added_on_one_node(pair):
    pair.edit(pair.b, f"{VIP}/24", f"{VIP}/24\n{SECOND_VIP}/24")
    pair.address = SECOND_VIP
    pair.start()


@outage(a="strict-unreachable", b="strict-unreachable", expected_text="remove vrrp_strict")
def strict_mode(pair):
    pair.edit(None, "script_user", "vrrp_strict\nscript_user")
    pair.start()


@outage(a="other-vrid", b="other-vrid", expected_text="with VRID 52, and ours is 51", splits=True)
def different_vrids(pair):
    pair.edit(pair.b, "id 51", "id 52")
    pair.start("MASTER", "MASTER")


@outage(a="advert-refused", b="advert-refused", expected_text="wrong password", splits=True)
def different_passwords(pair):
    pair.edit(None, *VERSION_2)
    pair.add(pair.a, password("one"))
    pair.add(pair.b, password("other"))
    pair.start(None, None)


@outage(a="advert-refused", b="advert-refused unknown-keyword", expected_text="did you mean `authentication`", splits=True)
def misspelt_authentication(pair):
    pair.edit(None, *VERSION_2)
    pair.add(None, password("one"))
    pair.edit(pair.b, "authentication", "authentification")
    pair.start(None, None)


@outage(a="advert-refused", b="advert-refused", expected_text="wrong VRRP version", splits=True)
def different_versions(pair):
    pair.edit(pair.a, *VERSION_2)
    pair.edit(pair.b, *VERSION_2[2:])
    pair.start(None, None)


@outage(a="advert-refused", b="advert-refused", expected_text="advertisement interval mismatch", splits=True)
def different_intervals(pair):
    pair.edit(None, *VERSION_2)
    pair.edit(pair.a, "advert_int 1", "advert_int 2")
    pair.start(None, None)


@outage(a="advert-refused", b="advert-refused", expected_text="multicast/unicast mismatch", splits=True)
def unicast_on_one_node(pair):
    pair.unicast(pair.b, 2, 1)
    pair.start("MASTER", "MASTER")


@outage(a="advert-refused", b="advert-refused", expected_text="multicast group 224.0.0.19", splits=True)
def different_multicast_groups(pair):
    pair.add(pair.b, "mcast_dst_ip 224.0.0.19")
    pair.start("MASTER", "MASTER")


@outage(a="peer-not-listed", b="address-in-use", expected_text="write 10.9.0.2 into unicast_peer", splits=True,
        between="wrong-unicast-peer")
def mistyped_unicast_peer(pair):
    pair.unicast(pair.a, 1, 22)
    pair.unicast(pair.b, 2, 1)
    pair.start("MASTER", "MASTER")


@outage(a="fault no-master", b="foreign-source fault no-master", expected_text="source address 10.9.0.1 is not on this host",
        between="no-master")
def copied_unicast_source(pair):
    pair.unicast(pair.a, 1, 2)
    pair.unicast(pair.b, 1, 2)
    pair.start("MASTER", "FAULT")
    pair.stop_service(pair.a)
    pair.a.daemon.wait_state("FAULT")


@outage(a="source-in-use", b="source-in-use", expected_text="set mcast_src_ip to this host's own address", splits=True)
def copied_multicast_source(pair):
    pair.add(None, "mcast_src_ip 10.9.0.1")
    pair.edit(pair.b, "priority 100", "priority 200")
    pair.start("MASTER", "MASTER")


@outage(a="fault no-master", b="fault no-master", expected_text="tracked interface down (eth1)", between="no-master")
def tracked_interface_that_is_down(pair):
    for node in pair.nodes:
        node.run("ip", "link", "add", "eth1", "type", "veth", "peer", "far")
    pair.add(None, config.block("track_interface", "eth1"))
    pair.start("FAULT", "FAULT")


@outage(a="fault", b="fault", expected_text="interface missing (ens3)")
def interface_of_another_host(pair):
    pair.edit(None, "eth0", "ens3", "script_user", "dynamic_interfaces\nscript_user")
    pair.start("FAULT", "FAULT")


@outage(a="other-subnet", b="address-in-use", expected_text="write interface eth0", splits=True,
        between="wrong-interface wrong-interface")
def wrong_interface_on_one_node(pair):
    pair.a.run("sh", "-ec", "ip link add eth1 up type veth peer far; ip link set far up; ip address add 192.0.2.1/24 dev eth1")
    pair.edit(pair.a, "eth0", "eth1")
    pair.start("MASTER", "MASTER")


@outage(a="unknown-keyword unused-script", expected_text="did you mean `track_script`")
def misspelt_track_script(pair):
    pair.edit(pair.a, "track_script", "track_scirpt")
    pair.start()
    pair.stop_service(pair.a)


@outage(a="weight-ignored check-dropped", expected_text="is ignored altogether", between="not-configured")
def weight_in_a_sync_group(pair):
    second = config.instance("advert_int 0.3", config.block("virtual_ipaddress", SECOND_VIP), name="VI_2", vrid=52)
    pair.files[pair.a] += second + config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"))
    pair.edit(pair.a, "timeout 10", "timeout 10\nweight -60")
    pair.start()
    pair.stop_service(pair.a)


@outage(a="check-fails", expected_text="a peer takes over only with a priority above 130", between="vip-stays")
def weight_that_is_too_small(pair):
    pair.edit(None, "timeout 10", "timeout 10\nweight -20")
    pair.start()
    pair.stop_service(pair.a)


@outage(a="check-fails", expected_text="this node has nopreempt", between="vip-stays")
def weight_with_nopreempt(pair):
    pair.edit(None, "timeout 10", "timeout 10\nweight -60")
    pair.add(None, "nopreempt")
    pair.start()
    pair.stop_service(pair.a)


@outage(a="file-changed", b="file-changed", expected_text="newer than what runs")
def new_vip_without_a_reload(pair):
    pair.start()
    pair.edit(None, VIP, SECOND_VIP)
    pair.address = SECOND_VIP
    for node in pair.nodes:
        node.namespace.write("/run/lab/keepalived.conf", pair.files[node])


@outage(a="reload-refused file-changed", expected_text="the last reload was refused")
def new_vip_in_a_refused_reload(pair):
    pair.start()
    pair.edit(pair.a, VIP, SECOND_VIP, "virtual_router_id 51", "")
    pair.address = SECOND_VIP
    pair.a.reload(pair.files[pair.a])
    pair.a.daemon.wait_logged("Reload refused")


# The scripts.

@outage(a="fault no-master", b="fault no-master", expected_text="exit status 127", between="no-master")
def check_calls_a_missing_program(pair):
    for node in pair.nodes:
        pair.script(node, "#!/bin/sh\nno-such-program\n")
    pair.start("FAULT", "FAULT")


@outage(a="fault no-master", b="fault no-master", expected_text="timed out", between="no-master")
def check_hangs(pair):
    pair.edit(None, "timeout 10", "timeout 0.3")
    for node in pair.nodes:
        pair.script(node, "#!/bin/sh\nexec sleep 60\n")
    pair.start("FAULT", "FAULT")


@outage(a="fault no-master", b="fault no-master", expected_text="keepalivedctl try web", between="no-master")
def check_needs_root(pair):
    pair.edit(None, "script_user root", "script_user nobody")
    for node in pair.nodes:
        pair.script(node, "#!/bin/sh\ntest -w /run/lab/keepalived.conf\n")
    pair.start("FAULT", "FAULT")


@outage(a="shell-syntax fault no-master", b="shell-syntax fault no-master", expected_text="shell",
        between="no-master")
def check_with_a_pipeline(pair):
    pair.edit(None, CHECK, "/usr/bin/ss -tln | grep -q :80")
    pair.start("FAULT", "FAULT")


@outage(a="script-not-found script-unusable", expected_text="cannot be run: No such file")
def check_is_missing(pair):
    pair.a.namespace.path(CHECK).unlink()
    pair.start()
    pair.stop_service(pair.a)


@outage(a="interpreter-not-found script-unusable script-unusable", expected_text="CR LF")
def check_with_windows_line_ends(pair):
    pair.script(pair.a, "#!/bin/sh\r\nexit 1\r\n")
    pair.start()
    pair.stop_service(pair.a)


@outage(a="script-unsafe script-unusable", expected_text="is writable by everybody")
def check_that_others_may_write(pair):
    pair.a.namespace.path(CHECK).chmod(0o777)
    pair.start()
    pair.stop_service(pair.a)


@outage(a="notify-failed", expected_text="exit status 3")
def notify_master_fails_to_start_the_service(pair):
    pair.script(pair.a, "#!/bin/sh\nexit 3\n", NOTIFY)
    pair.script(pair.a, "#!/bin/sh\n")
    pair.add(pair.a, f"notify_master {NOTIFY}")
    pair.stop_service(pair.a)
    pair.start()


# The packet filter.

@outage(a="not-heard-there", b="filtered-here", expected_text="nft insert rule inet site input", splits=True)
def input_filter(pair):
    drop(pair.b, "input")
    pair.start("MASTER", "MASTER")


@outage(a="adverts-do-not-leave", b="address-in-use", expected_text="through the output filter", splits=True)
def output_filter(pair):
    drop(pair.a, "output")
    pair.start("MASTER", "MASTER")


@outage(a="not-heard-there", b="rp-filter", expected_text="the route to 10.9.0.1 leaves by eth1", splits=True)
def reverse_path_filter(pair):
    pair.b.run("sh", "-ec", "echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter; ip link add eth1 up type veth peer name far;"
                            "ip link set far up; ip route add 10.9.0.1 dev eth1")
    pair.start("MASTER", "MASTER")


@outage(a="not-heard-there", b="rp-filter kernel-error", expected_text="net/ipv4/conf/vrrp.51/rp_filter=0", splits=True)
def reverse_path_filter_with_a_vmac(pair):
    pair.add(None, "use_vmac")
    pair.start()
    # The daemon sets the value back, unless another program insists on it.
    pair.lab.watch.poll(lambda: pair.b.run("sysctl", "-qw", "net/ipv4/conf/vrrp.51/rp_filter=1")
                        or pair.b.daemon.logged("Not setting a sysctl back"), 30, "the daemon gives way", 0.02)
    pair.b.daemon.wait_state("MASTER")


@outage(expected_text="whether this host's packet filter lets clients reach those ports", is_known=False, probed="port-filtered")
def filter_in_front_of_the_service(pair):
    drop(pair.a, "input", "iifname eth0 tcp dport 80")
    pair.start()


# The network.

@outage(a="address-in-use", b="address-in-use", expected_text="a switch drops multicast", splits=True,
        between="network-drops-adverts network-drops-adverts")
def switch_drops_multicast(pair):
    switch_drops(pair, "ip protocol 112")
    pair.start("MASTER", "MASTER")


@outage(a="address-in-use", b="address-in-use", expected_text="the network drops IP protocol 112", splits=True,
        between="network-drops-adverts network-drops-adverts")
def security_group_drops_unicast(pair):
    switch_drops(pair, "ip protocol 112")
    pair.unicast(pair.a, 1, 2)
    pair.unicast(pair.b, 2, 1)
    pair.start("MASTER", "MASTER")


@outage(a="not-heard-there", b="address-in-use", expected_text="keeps advertising", splits=True, between="network-drops-adverts")
def switch_drops_the_adverts_of_one_node(pair):
    switch_drops(pair, "ip saddr 10.9.0.1 ip protocol 112")
    pair.start("MASTER", "MASTER")


@outage(expected_text="the other nodes", splits=True, is_known=False, between="network-is-split network-is-split")
def nodes_are_in_different_vlans(pair):
    pair.lab.network.partition(pair.b)
    pair.start("MASTER", "MASTER")


@outage(expected_text="no advert is sent", splits=True, is_known=False, between="peer-unreachable peer-unreachable")
def unicast_peers_are_in_different_vlans(pair):
    pair.lab.network.partition(pair.b)
    pair.unicast(pair.a, 1, 2)
    pair.unicast(pair.b, 2, 1)
    pair.start("MASTER", "MASTER")


@outage(a="advert-refused", b="address-in-use", expected_text="multicast group 224.0.0.19", splits=True, between="other-destination")
def switch_forwards_only_the_groups_that_a_node_has_joined(pair):
    switch_drops(pair, "ip daddr 224.0.0.18")
    pair.add(pair.b, "mcast_dst_ip 224.0.0.19")
    pair.start("MASTER", "MASTER")


@outage(a="fault", b="fault", expected_text="interface down (eth0)")
def switch_is_off(pair):
    pair.start()
    for node in pair.nodes:
        node.cut()
        node.daemon.wait_state("FAULT")


@outage(a="address-in-use", b="stray-vip", expected_text="this host is not master, and has the VIP", splits=True)
def vip_is_a_static_address_of_the_backup(pair):
    pair.start()
    pair.b.run("ip", "address", "add", f"{VIP}/24", "dev", "eth0")


@outage(b="vip-unanswered", expected_text="the network drops ARP", is_known=False, between="vip-is-filtered")
def port_security_drops_the_vip(pair):
    switch_drops(pair, f"arp saddr ip {VIP}")
    pair.start()


# The service, the daemon and the operator.

@outage(a="fault no-master", b="fault no-master", expected_text="tracked script failed (web)", between="no-master")
def service_is_down_on_both(pair):
    pair.start()
    pair.stop_service(*pair.nodes)
    for node in pair.nodes:
        node.daemon.wait_state("FAULT")


@outage(a="maintenance no-master", b="fault no-master", expected_text="keepalivedctl maintenance off",
        between="no-master")
def forgotten_maintenance(pair):
    pair.start()
    pair.a.run(CTL, "maintenance", "on", "--force")
    pair.stop_service(pair.b)
    pair.b.daemon.wait_state("FAULT")


@outage(a="fault no-master", b="not-running no-master", expected_text="keepalived does not run on this host",
        between="no-master")
def backup_was_never_started(pair):
    pair.b.namespace.write("/run/lab/keepalived.conf", pair.files[pair.b])
    pair.stop_service(pair.a)
    pair.start("FAULT")


@outage(a="adverts-do-not-leave not-running", b="address-in-use", expected_text="remove the address that it has left behind", splits=True)
def killed_master_leaves_the_vip(pair):
    pair.start()
    pair.a.daemon.kill()
    pair.b.daemon.wait_state("MASTER")


@outage(a="process-hangs process-hangs", b="address-in-use", expected_text="has not answered", splits=True)
def frozen_master_keeps_the_vip(pair):
    pair.start()
    pair.a.run(CTL, "health")
    for process in pair.a.daemon.processes():
        os.kill(process, signal.SIGSTOP)
    pair.b.daemon.wait_state("MASTER")


@outage(a="listens-elsewhere", expected_text="TCP port 80 is open at 10.9.0.1", is_known=False)
def service_listens_on_the_own_address(pair):
    pair.stop_service(pair.a)
    pair.serve(pair.a, "10.9.0.1")
    pair.script(pair.a, "#!/bin/bash\nexec 3</dev/tcp/10.9.0.1/80\n")
    pair.start()


@outage(expected_text=f"which no check tracks; TCP ports open at {VIP}: none", is_known=False)
def service_dies_without_a_check(pair):
    pair.edit(None, "    track_script {\n        web\n    }\n", "", FILE[FILE.index("vrrp_script"):FILE.index("vrrp_instance")], "")
    pair.start()
    pair.stop_service(pair.a)
