"""Foreign interfaces, addresses and settings are left alone, and leftovers of an earlier run are found."""

import json
import re
import stat

import pytest

from lab import config
from lab.checks import ROOT
from lab.daemon import OPTIONS


def instance(*lines, address="10.9.0.100/24", priority=100, interface="eth0", **which):
    made = config.instance(f"priority {priority}", "advert_int 0.1", *lines, config.block("virtual_ipaddress", address),
                           **which)
    return made.replace("interface eth0", f"interface {interface}")


def add_network(node, name="lan1", address="10.8.0.1/24"):
    node.run("ip", "link", "add", name, "type", "veth", "peer", "name", name + "p")
    node.run("ip", "address", "add", address, "dev", name)
    for end in (name, name + "p"):
        node.run("ip", "link", "set", end, "up")


def mac_at(node, address):
    """Of the interface that has the address."""
    (found,) = [entry["dev"] for entry in node.addresses.details() if entry["local"] == address]
    (link,) = json.loads(node.run("ip", "-j", "link", "show", "dev", found))
    return link["address"]


def virtual_links(node):
    return {link["ifname"]: link["ifindex"] for link in json.loads(node.run("ip", "-j", "-d", "link"))
            if link.get("linkinfo", {}).get("info_kind") in ("macvlan", "ipvlan")}


def secondary_flags(node):
    """How the host's own address stands in its network."""
    return [entry.get("secondary", False) for entry in node.addresses.details("eth0") if entry["local"] == "10.9.0.1"]


def wait_own_address_primary(node):
    node.lab.watch.until(lambda: secondary_flags(node) == [False], 5, f"the own address is there and the first: {secondary_flags(node)}")


# Virtual links.

def test_a_vmac_does_not_take_the_name_of_an_existing_interface(node):
    node.run("ip", "link", "add", "link", "eth0", "name", "vrrp0", "type", "macvlan", "mode", "bridge")
    node.run("ip", "link", "set", "vrrp0", "up")
    before = virtual_links(node)
    node.start(config.whole(instance("use_vmac vrrp0")))
    node.wait_holds("10.9.0.100")
    assert mac_at(node, "10.9.0.100") == "00:00:5e:00:01:33"
    node.daemon.wait_logged("interface vrrp0 already exists: naming the virtual interface vrrp.51 instead")
    during = virtual_links(node)
    node.daemon.reload()
    node.daemon.wait_logged("[Rr]eload")
    node.lab.wait_adverts(5)
    assert virtual_links(node) == during
    node.daemon.stop()
    assert virtual_links(node) == before


def test_two_instances_with_the_same_vmac_name_get_separate_interfaces(node):
    add_network(node)
    node.start(config.whole(instance("use_vmac vrrp"),
                            instance("use_vmac vrrp", address="10.8.0.100/24", interface="lan1", name="VI_2", vrid=52)))
    node.wait_holds("10.9.0.100")
    node.wait_holds("10.8.0.100")
    assert [mac_at(node, one) for one in ("10.9.0.100", "10.8.0.100")] == ["00:00:5e:00:01:33", "00:00:5e:00:01:34"]
    node.daemon.wait_logged(r"\(VI_2\) interface vrrp already exists: naming the virtual interface vrrp.52 instead")


def test_a_vmac_on_a_macvlan_survives_a_reload(node):
    node.run("ip", "link", "add", "link", "eth0", "name", "mv0", "type", "macvlan", "mode", "bridge")
    node.run("ip", "address", "add", "10.8.0.1/24", "dev", "mv0")
    node.run("ip", "link", "set", "mv0", "up")
    node.start(config.whole(instance("use_vmac", address="10.8.0.100/24", interface="mv0")))
    node.wait_holds("10.8.0.100")
    before = virtual_links(node)
    node.daemon.reload()
    node.lab.wait_adverts(10)
    assert virtual_links(node) == before and node.daemon.states() == ["BACKUP", "MASTER"]


@pytest.mark.parametrize("change", (("virtual_router_id 51", "virtual_router_id 61"), ("use_vmac", "use_vmac other"),
                                    ("use_vmac", "")), ids=("number", "name", "without"))
def test_a_link_that_a_killed_daemon_left_is_removed(node, change):
    text = config.whole(instance("use_vmac"))
    node.start(text)
    node.wait_holds("10.9.0.100")
    node.daemon.kill()
    assert "vrrp.51" in virtual_links(node)
    node.start(text.replace(*change))
    node.daemon.wait_state("MASTER")
    node.wait_holds("10.9.0.100")
    node.lab.watch.until(lambda: "vrrp.51" not in virtual_links(node), 3, "the old link is gone")
    node.daemon.stop()
    assert virtual_links(node) == {} and not node.holds("10.9.0.100")


@pytest.mark.parametrize("lines", ((), ("use_vmac",)), ids=("plain", "vmac"))
def test_an_address_left_by_a_killed_daemon_is_removed_if_no_longer_configured(node, lines):
    text = config.whole(instance(*lines))
    node.start(text)
    node.wait_holds("10.9.0.100")
    node.daemon.kill()
    node.start(text.replace("10.9.0.100", "10.9.0.101"))
    node.wait_holds("10.9.0.101")
    node.wait_lacks("10.9.0.100")
    wait_own_address_primary(node)


@pytest.mark.parametrize("edit", [("eth0", "eth7"), ("vrrp_instance", "includem /nowhere\nvrrp_instance")], ids=["interface", "file"])
def test_a_start_that_is_refused_removes_what_a_killed_daemon_left(node, edit):
    text = config.whole(instance("use_vmac", config.block("virtual_routes", "blackhole 172.16.5.0/24"),
                                 config.block("virtual_rules", "from 172.16.0.0/16 table 77")))
    node.start(text)
    node.lab.watch.poll(lambda: "172.16" in node.run("ip", "rule"), 10, "the VIP, the route and the rule are set")
    node.daemon.kill()
    assert arp(node) == ["1", "1"] and "172.16.5.0" in node.run("ip", "route")
    node.start(text.replace(*edit))
    assert node.daemon.wait_exit() != 0
    assert virtual_links(node) == {} and not node.holds("10.9.0.100")
    assert arp(node) == ["0", "0"]
    assert "172.16" not in node.run("ip", "route") + node.run("ip", "rule")


@pytest.mark.parametrize("edit", [("eth0", "eth7"), ("vrrp_instance", "includem /nowhere\nvrrp_instance"),
                                  ("10.9.0.100", "10.9.0.101")], ids=["interface", "file", "address"])
@pytest.mark.parametrize("lines", ((), ("use_vmac",)), ids=("plain", "vmac"))
def test_a_start_with_dont_release_vrrp_removes_no_leftover(node, lines, edit):
    text, options = config.whole(instance(*lines)), (*OPTIONS, "--dont-release-vrrp")
    node.start(text, options=options)
    node.wait_holds("10.9.0.100")
    node.daemon.stop()
    node.start(text.replace(*edit), options=options)
    node.lab.watch.until(lambda: node.daemon.exit_code is not None or "MASTER" in node.daemon.states(), 10, "the start")
    assert " 10.9.0.100/" in node.run("ip", "-o", "address")


@pytest.mark.parametrize("kind", ("address 00:00:5e:00:01:33 type macvlan mode private", "type macvlan mode private"),
                         ids=("virtual MAC", "other MAC"))
def test_an_administrators_link_survives_every_start(node, kind):
    node.run("ip", "link", "add", "gw0", "link", "eth0", "up", *kind.split())
    before, text = virtual_links(node), config.whole(instance(address="10.8.0.100/24 dev gw0"))
    for after_kill in (text, text.replace("eth0", "eth7"), config.whole(instance())):
        node.start(text).wait_state("MASTER")
        node.wait_holds("10.8.0.100")
        node.daemon.kill()
        node.start(after_kill)
        node.lab.watch.until(lambda: node.daemon.exit_code is not None or node.daemon.states(), 10, "the start")
        if node.daemon.exit_code is None:
            node.daemon.stop()
        assert virtual_links(node) == before and "10.8.0.100" not in node.run("ip", "address")


def test_the_file_of_original_sysctls_and_the_fifo_are_not_writable_by_others_with_umask_0(node):
    node.start(config.whole(instance("use_vmac"), globals_=("umask 0", "notify_fifo /run/fifo"))).wait_state("MASTER")
    assert [stat.S_IMODE(node.namespace.path(path).stat().st_mode) for path in ("/run/vrrp.pid.kept", "/run/fifo")] == [0o600, 0o644]


def test_the_original_sysctls_that_8b6ba59a_has_stored_are_restored(node):
    stored = (ROOT / "test/data/stored/8b6ba59a.kept").read_text()
    paths = [f"/proc/sys/net/{line.split()[0]}" for line in stored.splitlines()]
    for path in paths:
        node.run("sh", "-c", f"echo 1 > {path}")
    node.namespace.write("/run/vrrp.pid.kept", stored)
    node.start(config.whole(instance("use_vmac"))).wait_state("MASTER")
    node.daemon.stop()
    assert node.run("cat", *paths).split() == ["0", "0", "0"]


# The host's own addresses.

def test_removing_a_stale_primary_vip_keeps_the_hosts_secondary_address(node):
    node.run("sysctl", "-q", "-w", "net.ipv4.conf.all.promote_secondaries=0", "net.ipv4.conf.eth0.promote_secondaries=0")
    node.run("ip", "address", "flush", "dev", "eth0", "scope", "global")
    for address in ("10.9.0.100/24", "10.9.0.1/24"):
        node.run("ip", "address", "add", address, "dev", "eth0")
    node.start(config.whole(instance()))
    node.daemon.wait_state("MASTER")
    node.wait_holds("10.9.0.100")
    wait_own_address_primary(node)
    node.daemon.stop()
    assert secondary_flags(node) == [False] and not node.holds("10.9.0.100")
    assert node.run("sysctl", "-n", "net.ipv4.conf.eth0.promote_secondaries") == "0\n"


def test_a_vip_in_a_shared_network_sets_promote_secondaries_until_the_stop(node):
    setting = "net.ipv4.conf.eth0.promote_secondaries"
    node.run("sysctl", "-q", "-w", "net.ipv4.conf.all.promote_secondaries=0", f"{setting}=0")
    node.start(config.whole(instance())).wait_state("MASTER")
    assert node.run("sysctl", "-n", setting) == "1\n"
    node.daemon.stop()
    assert node.run("sysctl", "-n", setting) == "0\n"


def clear_promotion(node, interface="eth0"):
    node.run("sysctl", "-q", "-w", "net.ipv4.conf.all.promote_secondaries=0", f"net.ipv4.conf.{interface}.promote_secondaries=0")


def test_the_hosts_address_survives_the_vip_after_it_is_deleted_and_added(node):
    clear_promotion(node)
    node.start(config.whole(instance("dont_track_primary")))
    node.wait_holds("10.9.0.100")
    node.run("sh", "-c", "ip address delete 10.9.0.1/24 dev eth0; ip address add 10.9.0.1/24 dev eth0")
    node.daemon.stop()
    assert secondary_flags(node) == [False]


def start_with_lone_vip(node):
    """The VIP 10.8.0.100 is the only address in its network."""
    add_network(node, address="10.7.0.1/24")
    clear_promotion(node, "lan1")
    node.start(config.whole(instance(address="10.8.0.100/24 dev lan1")))
    node.wait_holds("10.8.0.100")


def test_an_address_behind_a_lone_vip_displaces_nothing_and_goes_with_the_vip(subject):
    start_with_lone_vip(subject)
    subject.run("ip", "address", "add", "10.8.0.101/24", "dev", "lan1")
    subject.daemon.reload()
    subject.lab.watch.observe(0.5)
    assert not [change for change in subject.addresses.changes if change.address == "10.8.0.100" and not change.added]
    subject.daemon.stop()
    assert "10.8.0." not in subject.run("ip", "address")


def test_an_address_that_the_host_gets_while_the_vip_is_away_is_protected(node):
    start_with_lone_vip(node)
    node.cut()
    node.wait_lacks("10.8.0.100")
    node.run("ip", "address", "add", "10.8.0.1/24", "dev", "lan1")
    node.lab.watch.poll(lambda: node.run("sysctl", "-n", "net.ipv4.conf.lan1.promote_secondaries") == "1\n", 3, "the sysctl")
    node.daemon.stop()
    assert node.run("sysctl", "-n", "net.ipv4.conf.lan1.promote_secondaries") == "0\n"


def test_the_owner_always_keeps_its_address(node):
    node.start(config.whole(instance(address="10.9.0.1/24", priority=255)))
    node.daemon.wait_state("MASTER")
    node.lab.wait_adverts(2)
    node.daemon.stop()
    assert secondary_flags(node) == [False]
    assert not [change for change in node.addresses.changes if change.address == "10.9.0.1" and not change.added]


@pytest.mark.parametrize("after", [(), (instance(address="10.9.0.101/24", priority=255),)], ids=["router", "address"])
def test_a_reload_that_removes_the_owner_instance_keeps_the_hosts_address(node, after):
    node.start(config.whole(instance(address="10.9.0.1/24", priority=255), instance(vrid=52, name="VI_2")))
    node.daemon.wait_state("MASTER")
    node.reload(config.whole(*after, instance(vrid=52, name="VI_2")))
    node.daemon.wait_logged("Reload complete")
    node.daemon.stop()
    assert secondary_flags(node) == [False]
    assert not [change for change in node.addresses.changes if change.address == "10.9.0.1" and not change.added]


def test_an_owner_restores_its_removed_address_and_becomes_master_again(node):
    node.start(config.whole(instance(address="10.9.0.1/24", priority=255)))
    node.daemon.wait_state("MASTER")
    node.run("ip", "address", "del", "10.9.0.1/24", "dev", "eth0")
    node.daemon.wait_logged("removed by another process: restoring it")
    node.daemon.wait_states(["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER"])
    node.daemon.stop()
    assert secondary_flags(node) == [False]


def test_the_acting_master_detects_that_the_owner_is_back(lab, node, binaries):
    """The owner's adverts come from the address that the acting master holds."""
    owner = lab.node("owner", binaries["ours"], addresses=("10.9.0.100/24",))
    node.start(config.whole(instance()))
    node.daemon.wait_state("MASTER")
    owner.start(config.whole(instance(priority=255)))
    node.wait_lacks("10.9.0.100")
    node.daemon.wait_logged("lost to 10.9.0.100: priority 255 > 100")
    lab.wait_adverts(10)
    assert {advert.node for advert in lab.capture.adverts()[-8:]} == {"owner"}
    owner.daemon.stop()
    node.wait_holds("10.9.0.100")


# Interface settings.

ARP = ("net.ipv4.conf.eth0.arp_ignore", "net.ipv4.conf.eth0.arp_filter")


def arp(node):
    return node.run("sysctl", "-n", *ARP).split()


def test_sysctls_are_restored_after_the_process_was_killed(node):
    assert arp(node) == ["0", "0"]
    node.start(config.whole(instance("use_vmac")))
    node.wait_holds("10.9.0.100")
    node.daemon.kill()
    assert arp(node) == ["1", "1"]
    node.start(config.whole(instance("use_vmac")))
    node.daemon.wait_state("MASTER")
    node.daemon.stop()
    assert arp(node) == ["0", "0"]


def test_sysctls_stay_while_a_foreign_vmac_needs_them(node):
    node.start(config.whole(instance("use_vmac")))
    node.wait_holds("10.9.0.100")
    node.run("ip", "link", "add", "other", "link", "eth0", "address", "00:00:5e:00:01:07", "type", "macvlan", "mode", "private")
    node.daemon.stop()
    assert arp(node) == ["1", "1"]
    assert re.fullmatch("other", " ".join(virtual_links(node)))
