"""The sysctls that a VMAC needs stay as they are when udev or `sysctl --system` writes others."""

import dataclasses
import signal

import pytest

from lab import config
from lab.daemon import READ_ONLY
from system.support.keepalivedctl import CTL, Command, ctl_beside, wait_health

VIP = config.V3.virtual_address
VIP6 = ("fe80::100/64", "fd00:9::100/64")
OWN_VMAC = (config.V3, ("use_vmac",))
ADDRESS_VMAC = (config.PROTOCOLS[2], ("use_vmac_addr", config.block("virtual_ipaddress_excluded", f"{VIP}/24")))


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def start(node, *addresses, line="use_vmac"):
    vips = config.block("virtual_ipaddress", *(addresses or [f"{VIP}/24"]))
    node.start(config.whole(config.instance("priority 100", "advert_int 0.1", line, vips))).wait_state("MASTER")


def read(node, path):
    return int(node.run("cat", f"/proc/sys/net/{path}"))


def write(node, path, value):
    node.run("sh", "-c", f"echo {value} >/proc/sys/net/{path}")


def wait_value(node, path, value):
    node.lab.watch.poll(lambda: read(node, path) == value, 10, f"{path} is {value}")


def wait_for_a_check(node):
    """The daemon checks all settings of a VMAC together."""
    write(node, "ipv4/conf/vrrp.51/arp_ignore", 0)
    wait_value(node, "ipv4/conf/vrrp.51/arp_ignore", 1)


@pytest.mark.parametrize("path, foreign, ours", [
    ("ipv4/conf/vrrp.51/rp_filter", 2, 0), ("ipv4/conf/vrrp.51/accept_local", 0, 1), ("ipv4/conf/vrrp.51/arp_ignore", 2, 1),
    ("ipv4/conf/vrrp.51/promote_secondaries", 0, 1), ("ipv6/conf/vrrp.51/disable_ipv6", 0, 1),
    ("ipv4/conf/eth0/arp_ignore", 0, 1), ("ipv4/conf/eth0/arp_filter", 0, 1)])
def test_a_setting_of_a_vmac_is_set_back(node, path, foreign, ours):
    start(node)
    write(node, path, foreign)
    wait_value(node, path, ours)
    node.daemon.wait_logged(f"The sysctl net/{path} is {foreign}")
    wait_health(node, "OK, ")
    node.daemon.stop()
    assert read(node, "ipv4/conf/eth0/arp_ignore") == read(node, "ipv4/conf/eth0/arp_filter") == 0


@pytest.mark.parametrize("name", ("accept_ra", "disable_ipv6"))
def test_a_setting_of_an_ipv6_vmac_is_set_back(node, name):
    start(node, *VIP6)
    write(node, f"ipv6/conf/vrrp.51/{name}", 1)
    wait_value(node, f"ipv6/conf/vrrp.51/{name}", 0)
    node.lab.watch.poll(lambda: "fd00:9::100" in node.run("ip", "address"), 15, "the VIP")


@pytest.mark.parametrize("at_start", (0, 1))
def test_a_filter_for_all_interfaces_is_moved_to_the_others_again(node, at_start):
    write(node, "ipv4/conf/all/rp_filter", at_start)
    start(node)
    write(node, "ipv4/conf/all/rp_filter", 2)
    wait_value(node, "ipv4/conf/all/rp_filter", 0)
    wait_value(node, "ipv4/conf/eth0/rp_filter", 2)
    assert read(node, "ipv4/conf/vrrp.51/rp_filter") == 0
    node.daemon.stop()
    assert [read(node, f"ipv4/conf/{name}/rp_filter") for name in ("all", "eth0")] == [2, 0]


def test_settings_that_an_operator_may_want_stay(node):
    start(node)
    write(node, "ipv4/conf/eth0/arp_ignore", 2)
    node.daemon.freeze()
    write(node, "ipv6/conf/vrrp.51/disable_ipv6", 0)
    node.run("ip", "address", "add", "fd00:7::1/64", "dev", "vrrp.51", "nodad")
    node.daemon.thaw()
    for _ in range(2):
        wait_for_a_check(node)
    assert read(node, "ipv4/conf/eth0/arp_ignore") == 2 and "fd00:7::1" in node.run("ip", "address")


def start_patient_master(node, file, protocol, prefix=()):
    """The master will wait for a successor for an interval of 30 s. Returns the directory of its VMAC's sysctls."""
    node.start(file(protocol, node.number, 200), prefix=prefix)
    node.wait_holds(VIP)
    node.reload(file(dataclasses.replace(protocol, interval=30), node.number, 200))
    node.lab.watch.until(lambda: node.lab.capture.adverts()[-1].interval == 30, 10, "the long interval")
    return "ipv4/conf/" + node.run("ip", "-oneline", "address", "show", "to", VIP).split()[1]


def assert_garps_are_not_answered(lab, node, settings, peer, peers_file):
    """The peer takes over after a check of the sysctls, while the old master is too slow to remove its VIP."""
    lab.watch.until(lambda: lab.capture.adverts()[-1].priority == 0, 10, "the resignation")
    write(node, f"{settings}/rp_filter", 2)
    wait_value(node, f"{settings}/rp_filter", 0)
    node.daemon.freeze()
    peer.start(peers_file)
    lab.watch.until(lambda: len(lab.capture.announcements(VIP, node=peer.name)) >= 5, 10, "the successor's GARPs")
    node.daemon.thaw()
    node.wait_lacks(VIP)
    assert not lab.capture.announcements(VIP, since=lab.capture.adverts(node=peer.name)[0].stamp, node=node.name)


@pytest.mark.parametrize("protocol, lines, prefix", ((*OWN_VMAC, ()), (*OWN_VMAC, READ_ONLY), (*ADDRESS_VMAC, ())),
                         ids=("own", "container", "of-an-address"))
def test_a_master_that_resigns_does_not_answer_the_garps_of_its_successor(lab, node, peer, protocol, lines, prefix):
    """An answer from the virtual MAC would lead the switches back to it. It needs accept_local."""
    settings = start_patient_master(node, lambda *of_node: config.pair(*of_node, *lines), protocol, prefix)
    failover = Command(node, "failover", "--force")
    assert_garps_are_not_answered(lab, node, settings, peer, config.pair(protocol, peer.number, 100, *lines))
    assert failover.result()[0] == 0
    wait_value(node, f"{settings}/accept_local", 1)
    assert not node.daemon.logged("accept_local")


@pytest.mark.parametrize("group", ("", config.block("vrrp_sync_group G", config.block("group", "VI_2", "VI_1"))),
                         ids=("no-group", "sync-group"))
def test_a_master_that_stops_does_not_answer_the_garps_of_its_successor(lab, node, peer, group):
    def file(protocol, number, priority):
        second = config.instance(f"priority {priority}", f"advert_int {protocol.interval}",
                                 config.block("virtual_ipaddress", "10.9.0.101/24"), name="VI_2", vrid=52)
        return config.whole("child_wait_time 60\n", group, config.pair_instance(protocol, number, priority, "use_vmac"), second)

    settings = start_patient_master(node, file, config.V3)
    node.daemon.signal(signal.SIGTERM)
    assert_garps_are_not_answered(lab, node, settings, peer, file(config.V3, peer.number, 100))


def test_the_daemon_does_not_fight_a_program_that_insists(node):
    start(node)
    path = "ipv4/conf/vrrp.51/rp_filter"
    node.lab.watch.poll(lambda: write(node, path, 1) or node.daemon.logged("Not setting a sysctl back"), 30, "the pause", 0.02)
    wait_health(node, f"WARNING, another program keeps setting sysctl net/{path} to 1")
    assert sum("does not suit a VMAC" in line for line in node.daemon.log) == 1
    node.reload()
    wait_value(node, path, 0)
    wait_health(node, "OK, ")


def test_a_setting_that_cannot_be_written_is_logged_and_shown(node):
    write(node, "ipv6/conf/default/disable_ipv6", 1)
    write(node, "ipv6/conf/eth0/disable_ipv6", 0)
    vips = config.block("virtual_ipaddress_excluded", VIP6[1])
    node.start(config.pair(config.V3, 1, 100, "use_vmac", vips), prefix=READ_ONLY)
    problem = "cannot set sysctl net/ipv6/conf/vrrp.51/disable_ipv6 to 0: Read-only file system"
    node.daemon.wait_logged(problem)
    wait_health(node, problem)
    write(node, "ipv6/conf/vrrp.51/disable_ipv6", 0)
    wait_health(node, problem, lacking=True)


def test_a_vmac_without_ipv6_has_its_ipv4_settings_from_the_beginning(node):
    """A link with such an MTU has no IPv6."""
    node.run("ip", "link", "set", "eth0", "mtu", "1200")
    start(node)
    wait_health(node, "OK, ")
    assert read(node, "ipv4/conf/vrrp.51/accept_local") == 1 and not node.daemon.logged("does not suit|refused")
