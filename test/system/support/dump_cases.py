"""Configurations that bring up every kind of line of the dumps."""

import dataclasses

from lab import config
from lab.config import block

ADDRESS = config.V3.virtual_address


@dataclasses.dataclass(frozen=True)
class DumpCase:
    """The dumps are compared when `addresses` are on the host. `peer` is the file of a second node."""

    text: str
    addresses: tuple[str, ...]
    peer: str = ""


def instance(number, *lines, addresses=None, state="BACKUP", priority=100):
    return config.instance(f"priority {priority}", "advert_int 0.1", *lines,
                           block("virtual_ipaddress", *(addresses or [f"10.9.0.{100 + number}/24"])),
                           name=f"VI_{number}", vrid=60 - number, state=state)


def held(*numbers):
    return tuple(f"10.9.0.{100 + number}" for number in numbers)


TRACKERS = (
    block("vrrp_script chk", 'script "/usr/bin/test -e /run"', "interval 100", "weight 10", "rise 2", "fall 3"),
    block("vrrp_script shared", 'script "/usr/bin/true"', "interval 100", "timeout 100"),
    block("vrrp_script unused", 'script "/usr/bin/true"'),
    block("track_file tf", "file /run/lab/number", "weight 2", "init_file 5"),
    block("track_file unused", "file /run/lab/other"),
    block("vrrp_track_process tp", "process sleep 1234", "param_match initial", "weight 3", "quorum 1", "delay 0.5"))
RICH = instance(
    0, 'notify_master "/usr/bin/true up"', 'notify_backup "/usr/bin/true down"', 'notify_fault "/usr/bin/true"',
    'notify_stop "/usr/bin/true"', 'notify "/usr/bin/true any"', 'notify_deleted "/usr/bin/true gone"',
    'notify_master_rx_lower_pri "/usr/bin/true"', "smtp_alert", "garp_master_refresh 60", "debug 2", "promote_secondaries",
    block("track_script", "chk"), block("track_file", "tf"), block("track_process", "tp"),
    block("track_interface", "lo weight 5 reverse"), block("virtual_ipaddress_excluded", "fd00:9::100/64 no_track"),
    addresses=(ADDRESS + "/24", "10.9.0.99/24 label eth0:1 brd +", "10.9.0.98 peer 10.9.0.97/32 scope link"))
VERSION_2 = config.instance(
    "priority 254", "version 2", "advert_int 1", "down_timer_adverts 1", block("authentication", "auth_type PASS", "auth_pass s3cr"),
    "unicast_src_ip 10.9.0.1", block("unicast_peer", "10.9.0.77 min_ttl 3"), "kernel_rx_buf_size 9000",
    block("virtual_ipaddress", "10.9.0.102/24"), name="VI_2", vrid=52)
GROUP = block("vrrp_sync_group G1", block("group", "VI_3", "VI_4"), 'notify_master "/usr/bin/true"',
              block("track_script", "shared"), block("track_interface", "lo"), "notify_priority_changes true")
EVERYTHING = config.whole(*TRACKERS, RICH, VERSION_2, instance(3, "preempt_delay 0.5"), instance(4, "nopreempt"), GROUP, globals_=(
    "script_user root", "notification_email_from k@example.org", "smtp_server 127.0.0.1 2525", "smtp_alert",
    "smtp_helo_name a.example.org", block("notification_email", "a@example.org", "b@example.org"), "process_names",
    "notify_fifo /run/lab/fifo", "vrrp_notify_priority_changes"))

ROUTES = (
    "10.77.0.0/24 via 10.9.0.9 dev eth0", "10.77.1.0/24 via 10.9.0.9", "default via 10.9.0.9 dev eth0 table 7 metric 0 scope global",
    "blackhole 10.77.2.0/24 no_track", "10.77.3.0/24 dev eth0 src 10.9.0.1 tos 0x10 scope link realms 3/4 append",
    "10.77.4.0/24 via 10.8.0.9 dev eth0 onlink mtu lock 1400 advmss 1300 rtt 300ms rttvar 2s rto_min 250ms window 9 cwnd 8 "
    "ssthresh 7 reordering 6 hoplimit 5 initcwnd 4 initrwnd 3 quickack 0 features ecn congctl reno",
    "10.77.5.0/24 no_track protocol 99 nexthop via 10.9.0.8 dev eth0 weight 2 nexthop via 10.9.0.9 dev eth0",
    "10.77.6.0/24 via 10.9.0.8 or 10.9.0.9", "fd00:77::/64 via fd00:9::9 dev eth0 pref medium expires 600")
RULES = (
    "from 10.9.0.100 table 100 priority 500", "not to 10.1.0.0/16 iif eth0 fwmark 5/7 goto 900 priority 501 no_track",
    "priority 502 uidrange 1-2 prohibit", "to 10.3.0.0/16 ipproto 6 sport 4-5 dport 6-7 table 9", "from 10.2.0.0/16 nop",
    "realms 3 table 4")
ROUTING = config.whole(
    instance(0, block("virtual_routes", *ROUTES), block("virtual_rules", *RULES)), block("track_group T", block("group", "VI_0")),
    block("static_ipaddress", "10.9.1.1/24 dev eth0 track_group T", "10.9.2.1/24 dev eth0"),
    block("static_routes", "10.78.0.0/24 via 10.9.0.9 dev eth0 track_group T", "10.78.1.0/24 dev eth0"),
    block("static_rules", "from 10.9.1.1 table 77 priority 600"))

VMACS = config.whole(
    instance(0, "use_vmac", "no_accept", block("virtual_ipaddress_excluded", "10.9.0.90/24 dev eth0")),
    instance(1, "use_vmac own", "vmac_xmit_base", "dont_track_primary", "skip_check_adv_addr"),
    instance(2, "use_vmac", addresses=("fe80::102/64", "fd00:9::102/64")),
    instance(3, "strict_mode", state="MASTER", priority=255), instance(5, "nopreempt", "track_src_ip", priority=255),
    instance(4, "use_vmac named 02:00:00:00:00:38", block("unicast_peer", "10.9.0.77"), "old_unicast_checksum never"))

FLAGS = config.whole(
    instance(0, "unicast_ttl 64"), instance(1, "old_unicast_checksum never"), instance(2, block("unicast_peer", "10.9.0.77")),
    instance(3, "dont_track_primary", block("virtual_routes", "10.77.0.0/24 dev eth0")),
    instance(4, block("track_interface", "lo weight -60"), state="MASTER", priority=255), globals_=("vrrp_check_unicast_src",))

GLOBALS = config.whole(instance(0), block("garp_group", "garp_interval 0.01", block("interfaces", "lo")), globals_=(
    "script_user root", 'startup_script "/usr/bin/true a"', 'shutdown_script "/usr/bin/true b"', "shutdown_script_timeout 3",
    "process_name boss", "no_email_faults", "dynamic_interfaces allow_if_changes", "lvs_timeouts tcp 5 udp 7", "lvs_flush_on_stop VS",
    "reload_file /run/lab/reloading", "reload_check_config /run/lab/checked", "tmp_config_directory /run/lab",
    "vrrp_notify_fifo /run/lab/one", "lvs_notify_fifo /run/lab/two", "vrrp_garp_lower_prio_delay 5", "vrrp_garp_extra_if all 60",
    "vrrp_garp_interval 0.002", "vrrp_gna_interval 0.003", "nftables own", "nftables_priority 3", "nftables_ipvs",
    "max_auto_priority -1", "vrrp_rx_bufs_policy ADVERT", "umask 027", "vrrp_startup_delay 0.1",
    "log_unknown_vrids", "enable_script_security", "vmac_prefix v", "vmac_addr_prefix a", "notification_email_from k@example.org"))

BFD = config.whole(config.bfd_session("10.9.0.2", "source_ip 10.9.0.1", "max_hops -1", "weight 5"),
                   config.bfd_session("10.9.0.77", "passive", "vrrp", name="b2"), instance(0, block("track_bfd", "b2 weight 7")))

CASES = {
    "everything": DumpCase(EVERYTHING, held(0, 2, 3, 4)),
    "routes and rules": DumpCase(ROUTING, held(0)),
    "VMACs": DumpCase(VMACS, (*held(0, 1, 3, 4, 5), "fd00:9::102")),
    "unicast options and tracked interfaces": DumpCase(FLAGS, held(0, 1, 2, 3, 4)),
    "global definitions": DumpCase(GLOBALS, held(0)),
    "BFD": DumpCase(BFD, held(0)),
    "backup and fault": DumpCase(
        config.whole(instance(0, state="MASTER"), instance(1), instance(2, "unicast_fault_no_peer")), held(1),
        peer=config.whole(instance(0, priority=200))),
}
