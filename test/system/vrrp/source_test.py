"""The source address of adverts: its announcement by a unicast node, and a static address as the source."""

import dataclasses
import signal

import pytest

from lab import config
from lab.daemon import OPTIONS

UNICAST = dataclasses.replace(config.V3, unicast=True)
FAMILIES = pytest.mark.parametrize("protocol", (UNICAST, dataclasses.replace(UNICAST, family=6)), ids=("IPv4", "IPv6"))
HANDOVER = (*OPTIONS, "--handover=3")
VIP = config.V3.virtual_address


def announced(node, protocol=UNICAST):
    return node.lab.capture.announcements(protocol.address(node.number), node=node.name)


def hand_over(node, text):
    old = node.daemon
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    node.start(text, options=HANDOVER).wait_logged("Startup complete")
    old.wait_exit()


@FAMILIES
@pytest.mark.parametrize("tracks", (False, True), ids=("plain", "with a script"))
def test_a_unicast_node_with_a_new_mac_address_stays_backup(lab, binaries, protocol, tracks):
    protocol = dataclasses.replace(protocol, interval=0.3)
    new, master = lab.node("a", binaries["ours"]), lab.node("b", binaries["ours"])
    master.run("ip", "neighbour", "add", protocol.address(1), "lladdr", "02:00:00:00:09:77", "dev", "eth0", "nud", "reachable")
    master.start(config.pair(protocol, 2, 100))
    master.wait_holds(protocol.virtual_address)
    script = config.block("vrrp_script chk", 'script "/usr/bin/true"', "interval 1") * tracks
    lines = ("nopreempt", config.block("track_script", "chk") * tracks)
    new.start(config.whole(script, config.pair_instance(protocol, 1, 150, *lines))).wait_state("BACKUP")
    lab.wait_adverts(6, "b")
    assert new.daemon.states() == ["BACKUP"]
    assert len(announced(new, protocol)) == 1


@FAMILIES
def test_neither_a_reload_nor_a_handover_announces_the_source(lab, node, peer, protocol):
    peer.start(config.pair(protocol, 2, 200))
    peer.wait_holds(protocol.virtual_address)
    node.start(config.pair(protocol, 1, 100), options=HANDOVER).wait_logged("Startup complete")
    lab.watch.until(lambda: announced(node, protocol), 10, "the announcement of the start")
    node.reload(config.pair(protocol, 1, 90))
    node.daemon.wait_logged("Reload complete")
    hand_over(node, config.pair(protocol, 1, 90))
    lab.wait_adverts(5, "b")
    assert len(announced(node, protocol)) == 1


def test_a_multicast_node_does_not_announce_its_source(node):
    node.start(config.pair(config.V3, 1, 100))
    node.wait_holds(VIP)
    assert not announced(node)


def test_an_instance_without_an_interface_announces_its_source(node):
    node.start(config.pair(UNICAST, 1, 100).replace("interface eth0", "").replace("/24", "/24 dev eth0"))
    node.lab.watch.until(lambda: announced(node), 10, "the announcement")


def test_the_source_is_announced_at_the_end_of_the_startup_delay(node):
    node.start(config.whole(config.pair_instance(UNICAST, 1, 100), globals_=("vrrp_startup_delay 2",)))
    node.lab.watch.until(lambda: node.lab.capture.announcements(VIP), 10, "the takeover")
    (announcement,) = announced(node)
    assert 0 < node.lab.capture.announcements(VIP)[0].stamp - announcement.stamp < 1.5


def test_instances_that_share_a_source_address_do_not_each_queue_a_garp_for_it(node):
    """An announcement for each instance would keep the VIPs waiting for 20 seconds. The instances start over several
    turns of the event loop, and over more on a slow host; the startup delay makes their announcements due together."""
    instances = (config.instance("advert_int 0.1", config.block("unicast_peer", "10.9.0.2"),
                                 config.block("virtual_ipaddress", f"10.9.4.{vrid}/24"), name=f"VI_{vrid}", vrid=vrid)
                 for vrid in range(1, 41))
    node.start(config.whole(*instances, globals_=("vrrp_garp_interval 0.5", "vrrp_startup_delay 3")))
    capture = node.lab.capture
    node.lab.watch.until(lambda: any(one.address.startswith("10.9.4.") for one in capture.announcements()), 10, "a VIP")
    assert len(announced(node)) == 1


def test_the_garp_for_the_source_address_does_not_delay_the_first_vip(node):
    instance = config.instance("advert_int 0.1", config.block("unicast_peer", "10.9.0.2"),
                               config.block("virtual_ipaddress", f"{VIP}/24"))
    node.start(config.whole(instance, globals_=("vrrp_garp_interval 60",)))
    node.lab.watch.until(lambda: node.lab.capture.announcements(VIP), 20, "the VIP is announced")
    assert len(announced(node)) == 1


# A static address as the source.

@pytest.fixture
def addressless(lab, binaries):
    """A node whose interface has no IPv4 address."""
    return lab.node("a", binaries["ours"], addresses=())


def with_static(address="10.9.0.1", *lines, option=""):
    return config.whole(config.block("track_group TG", config.block("group", "VI_1")),
                        config.block("static_ipaddress", f"{address}/24 dev eth0 {option}"),
                        config.pair_instance(config.V3, 1, 100, *lines))


def wait_source(node, address):
    known = len(node.lab.capture.adverts())
    node.lab.watch.until(lambda: any(one.source == address for one in node.lab.capture.adverts()[known:]), 10,
                         f"an advert from {address}")


@pytest.mark.parametrize("lines", ((), ("use_vmac",), (config.block("unicast_peer", "10.9.0.2"),),
                                   ("unicast_src_ip 10.9.0.1", config.block("unicast_peer", "10.9.0.2"))),
                         ids=("multicast", "VMAC", "unicast", "unicast_src_ip"))
def test_a_static_address_is_the_source_of_an_interface_without_another(addressless, lines):
    addressless.run("ip", "neighbour", "add", "10.9.0.2", "lladdr", "02:00:00:00:00:02", "dev", "eth0", "nud", "permanent")
    daemon = addressless.start(with_static("10.9.0.1", *lines))
    wait_source(addressless, "10.9.0.1")
    daemon.wait_states(["BACKUP", "MASTER"])
    daemon.stop()
    assert "10.9.0." not in addressless.run("ip", "address")


def test_a_static_link_local_address_is_the_source_of_ipv6_adverts(addressless):
    addressless.run("sh", "-ec", "sysctl -qw net.ipv6.conf.eth0.addr_gen_mode=1; ip -6 address flush dev eth0")
    addressless.start(config.whole(config.block("static_ipaddress", "fe80::1/64 dev eth0"),
                                   config.pair_instance(config.PROTOCOLS[2], 1, 100)))
    wait_source(addressless, "fe80::1")


def test_a_static_source_follows_reloads(addressless):
    daemon = addressless.start(config.pair(config.V3, 1, 100))
    daemon.wait_state("FAULT")
    for count, address in enumerate(("10.9.0.1", "10.9.0.1", "10.9.0.7"), 1):
        addressless.reload(with_static(address))
        addressless.lab.watch.until(lambda: sum("Reload complete" in line for line in daemon.log) == count, 10, "the reload")
        wait_source(addressless, address)
    daemon.wait_states(["FAULT", "BACKUP", "MASTER"])
    addressless.reload(config.pair(config.V3, 1, 100))
    daemon.wait_state("FAULT")


@pytest.mark.parametrize("how", ("stop", "kill", "handover"))
def test_a_static_source_works_after_a_restart(addressless, how):
    addressless.start(with_static(), options=HANDOVER if how == "handover" else OPTIONS).wait_state("MASTER")
    if how == "handover":
        hand_over(addressless, with_static())
    else:
        getattr(addressless.daemon, how)()
        addressless.start(with_static()).wait_state("MASTER")
    wait_source(addressless, "10.9.0.1")
    addressless.wait_holds(VIP)
    assert "FAULT" not in addressless.daemon.states()


@pytest.mark.parametrize("option", ("", "track_group TG"))
def test_a_static_source_that_is_removed_comes_back(addressless, option):
    addressless.start(with_static(option=option)).wait_state("MASTER")
    addressless.run("ip", "address", "flush", "dev", "eth0")
    addressless.lab.watch.drain()
    addressless.wait_holds("10.9.0.1")
    wait_source(addressless, "10.9.0.1")
    addressless.wait_holds(VIP)


def test_the_hosts_own_address_is_preferred_to_a_static_one(addressless):
    addressless.start(with_static("10.9.1.1"))
    wait_source(addressless, "10.9.1.1")
    addressless.run("ip", "address", "add", "10.9.0.1/24", "dev", "eth0")
    wait_source(addressless, "10.9.0.1")


def test_a_source_address_that_returns_is_the_source_again(lab, node):
    def wait_source(address):
        lab.capture.clear()
        lab.watch.until(lambda: any(str(one.source) == address for one in lab.capture.adverts()), 5, f"an advert from {address}")

    node.run("ip", "address", "add", "10.9.0.50/24", "dev", "eth0")
    node.start(config.pair(config.V3, node.number, 100, "promote_secondaries"))
    node.wait_holds(VIP)
    node.run("ip", "address", "del", "10.9.0.1/24", "dev", "eth0")
    wait_source("10.9.0.50")
    node.run("ip", "address", "add", "10.9.0.1/24", "dev", "eth0")
    wait_source("10.9.0.1")
