"""The daemon's own examination keeps the GARP interval, and reports no second master where there is none."""

import ipaddress
import json
import struct

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.doctor_setups import MODES, V4, V6, FaultyPair, case, ctl, doctor, drop_adverts, with_ctl
from system.support.switch_port import ADVERTISEMENT, ARP, ICMPV6, IPV6, Port

SOLICITED, OVERRIDE = 0x40, 0x20
BROADCAST, RESPONDER = b"\xff" * 6, bytes.fromhex("0200000000fe")
# An examination begins a second after its cause, and lasts 1.2 s with these advert intervals.
EXAMINED = 3
CRITICAL = 2


@pytest.fixture
def node(lab, binaries):
    return with_ctl(lab, binaries, "a")


def arp_reply(request, sender=RESPONDER, destination=None):
    asker, address = request.frame[22:32], request.frame[38:42]
    return (destination or asker[:6]) + sender + ARP + request.frame[14:21] + b"\x02" + sender + address + asker


def advertisement(request, flags, to_all):
    source = request.frame[62:78]
    destination = ipaddress.ip_address("ff02::1").packed if to_all else request.frame[22:38]
    body = bytes([flags, 0, 0, 0]) + source + b"\x02\x01" + RESPONDER
    covered = source + destination + struct.pack("!II", 32, ICMPV6) + bytes([ADVERTISEMENT, 0]) + body
    checksum = -int.from_bytes(covered, "big") % 0xffff
    ethernet = (b"\x33\x33\0\0\0\x01" if to_all else request.frame[6:12]) + RESPONDER + IPV6
    header = struct.pack("!IHBB", 6 << 28, 32, ICMPV6, 255) + source + destination
    return ethernet + header + struct.pack("!BBH", ADVERTISEMENT, 0, checksum) + body


def reflect(lab, name):
    lab.network.namespace.run("ip", "link", "set", f"p-{name}", "type", "bridge_slave", "hairpin", "on")


def findings(node):
    return [(one["name"], one["level"]) for one in json.loads(ctl(node, "--json")[1])["instances"][0]["findings"]]


def wait_critical(lab, *nodes, within=15):
    for one in nodes:
        lab.watch.poll(lambda one=one: "has a second master" in ctl(one, "health")[1], within, f"{one.name} sees a second master")
        assert ctl(one, "health")[0] == CRITICAL


ANSWERS = {
    "arp": (V4, arp_reply),
    "broadcast-arp": (V4, lambda request: arp_reply(request, destination=BROADCAST)),
    "solicited": (V6, lambda request: advertisement(request, SOLICITED | OVERRIDE, False) if request.is_probe else None),
    "unicast-na": (V6, lambda request: advertisement(request, OVERRIDE, False) if request.is_probe else None),
    "proxy-na": (V6, lambda request: advertisement(request, 0, True)),
}


@pytest.mark.parametrize("name", [case(name, quick=name in ("arp", "proxy-na"), name=name) for name in ANSWERS])
def test_a_network_that_answers_for_the_vip_is_only_a_warning(lab, node, name):
    protocol, answer = ANSWERS[name]
    Port(lab, "a", [protocol.virtual_address], answer)
    node.start(config.pair(protocol, 1, 200)).wait_logged("02:00:00:00:00:fe answers for")
    lab.watch.observe(EXAMINED)  # An answer that passed for an announcement would cause another examination.
    assert findings(node) == [("address-in-use", "warning")]
    assert (ctl(node, "health")[0], ctl(node, "health", "ready")[0]) == (1, 0)


def test_a_network_that_reflects_and_answers_with_the_vmac_is_only_a_warning(lab, node):
    reflect(lab, "a")
    Port(lab, "a", [V4.virtual_address], lambda request: arp_reply(request, bytes.fromhex("00005e000133")))
    node.start(config.pair(V4, 1, 200, "use_vmac")).wait_logged("00:00:5e:00:01:33 answers for")
    assert findings(node) == [("address-in-use", "warning")]


def test_a_host_that_announces_the_vip_with_an_arp_reply_is_a_second_master(lab, node):
    """The finding is a warning at first, and its next examination would be 10 s later."""
    port = Port(lab, "a", [V4.virtual_address], arp_reply)
    node.start(config.pair(V4, 1, 200, "garp_master_delay 0")).wait_logged("answers for")
    reply = arp_reply(port.requests[0], destination=BROADCAST)
    port.socket.send(reply[:32] + BROADCAST + reply[38:])
    wait_critical(lab, node, within=7)


@pytest.mark.parametrize("mode", [case(mode, quick=mode.startswith("vmac"), name=mode) for mode in MODES])
def test_a_hairpin_switch_port_is_not_reported_as_a_second_master(lab, binaries, mode):
    protocol, lines = MODES[mode]
    pair = FaultyPair(lab, binaries, protocol, (*lines, "garp_master_refresh 1"))
    reflect(lab, "a")
    port = Port(lab, "a", [protocol.virtual_address])
    pair.start(b_is="BACKUP")
    lab.watch.until(port.probes, 10, "the examination")
    lab.watch.observe(EXAMINED)
    probes = len(port.probes())
    lab.watch.observe(EXAMINED)
    assert len(port.probes()) == probes, "its own announcements cause no further examination"
    assert findings(pair.a) == [] and not pair.a.daemon.logged("split brain|as well")
    status, names, report = doctor(pair.a)
    assert (status, names, report["routers"]) == (0, [], [])


@pytest.mark.parametrize("mode, reflects", [
    case(mode, reflects, quick=(mode, reflects) in (("vmac", True), ("vmac6", False)), name=mode + "-reflecting" * reflects)
    for mode in MODES for reflects in (False, True)])
def test_two_masters_are_critical_if_the_network_drops_adverts(lab, binaries, mode, reflects):
    protocol, lines = MODES[mode]
    pair = FaultyPair(lab, binaries, protocol, (*lines, "garp_master_refresh 2"))
    for name in "ab" * reflects:
        reflect(lab, name)
    pair.address_in_use()
    wait_critical(lab, pair.a, pair.b)
    assert doctor(pair.a)[:2] == (1, ["address-in-use"])


def listing_both(pair, host):
    """The file of `host`, with the same unicast_peer list on both nodes."""
    other = pair.protocol.address(3 - host.number)
    return pair.text(host).replace(f"{other}\n", f"{other}\n{pair.protocol.address(host.number)}\n")


@pytest.mark.parametrize("mode", ("unicast", "unicast6"))
def test_a_split_brain_is_found_although_unicast_peer_lists_the_local_address(lab, binaries, mode):
    pair = FaultyPair(lab, binaries, MODES[mode][0], ("garp_master_refresh 2",))
    drop_adverts(lab.network.namespace, "forward", "bridge")
    for host in (pair.a, pair.b):
        host.start(listing_both(pair, host))
    wait_critical(lab, pair.a, pair.b)
    assert doctor(pair.a)[:2] == (1, ["address-in-use"])


@pytest.mark.parametrize("mode", ("unicast", "unicast6"))
def test_the_local_address_in_unicast_peer_causes_no_finding_while_the_peer_is_down(lab, binaries, mode):
    pair = FaultyPair(lab, binaries, MODES[mode][0], ())
    pair.b.cut()
    pair.a.start(listing_both(pair, pair.a))
    pair.a.wait_holds(pair.protocol.virtual_address)
    assert doctor(pair.a)[:2] == (0, [])


def paced(addresses, interval, *lines):
    """One instance for every four addresses."""
    instances = (config.instance("advert_int 0.1", "garp_master_delay 0", *lines, config.block("virtual_ipaddress", *addresses[at:at + 4]),
                                 name=f"VI_{at + 1}", vrid=51 + at) for at in range(0, len(addresses), 4))
    return config.whole(*instances, globals_=(f"vrrp_garp_interval {interval}", f"vrrp_gna_interval {interval}"))


@pytest.mark.parametrize("network, lines", (("10.9.0.", ()), ("fd00:9::", ()), ("10.9.0.", ("use_vmac",))), ids=("ipv4", "ipv6", "vmac"))
def test_duplicate_address_probes_follow_the_garps_at_the_garp_interval(lab, node, network, lines):
    addresses = [f"{network}{100 + at}" for at in range(16)]
    port = Port(lab, "a", addresses)
    node.start(paced(addresses, 0.1, "garp_master_repeat 1", *lines))
    lab.watch.until(lambda: {one.address for one in port.probes()} == set(addresses), 30, "a probe for each VIP")
    assert not any(one.is_probe for one in port.requests[:16])
    stamps = [one.stamp for one in port.requests]
    # A probe may leave later than its turn, and then comes closer to the next one.
    assert all(later - earlier > 0.39 for earlier, later in zip(stamps, stamps[5:])), stamps


def test_a_duplicate_address_probe_does_not_delay_a_garp(lab, node):
    port = Port(lab, "a", ["10.9.0.100", "10.9.0.101"])
    node.start(paced(["10.9.0.100"], 3, "garp_master_repeat 1"))
    lab.watch.until(port.probes, 10, "the first probe")
    second = config.instance("advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.101"), name="VI_2", vrid=52)
    node.reload(paced(["10.9.0.100"], 3, "garp_master_repeat 1") + second)
    lab.watch.until(lambda: len(port.requests) >= 3, 10, "the GARP of the new instance")
    _, probe, garp = port.requests[:3]
    assert garp.address == "10.9.0.101" and garp.stamp - probe.stamp < 2.5


def test_duplicate_address_probes_blocked_by_queued_garps_are_sent_later(lab, node):
    """The GARPs take 4 s, and so outlast the first examination."""
    lab.node("b").run("ip", "address", "add", "10.9.0.100/32", "dev", "eth0")
    port = Port(lab, "a", ["10.9.0.100"])
    node.start(paced(["10.9.0.100"], 0.1, "garp_master_repeat 40")).wait_logged("answers for 10.9.0.100 as well", 20)
    assert [one.is_probe for one in port.requests[:41]] == [False] * 40 + [True]


@pytest.mark.long
def test_a_duplicate_address_warning_stays_while_queued_garps_block_its_probes(lab, node):
    """The first GARPs of the new instance take 25 s."""
    lab.node("b").run("ip", "address", "add", "10.9.0.100/32", "dev", "eth0")
    node.start(paced(["10.9.0.100"], 0.1, "garp_master_repeat 1")).wait_logged("answers for 10.9.0.100 as well")
    addresses = config.block("virtual_ipaddress", *(f"10.9.1.{host}" for host in range(250)))
    busy = config.instance("advert_int 0.1", "garp_master_delay 0", addresses, name="VI_2", vrid=52)
    node.reload(paced(["10.9.0.100"], 0.1, "garp_master_repeat 1") + busy)
    lab.watch.observe(10 + EXAMINED)
    assert findings(node) == [("address-in-use", "warning")]


def test_duplicate_address_probes_are_sent_although_garp_refreshes_fill_the_queue(lab, node):
    addresses = [f"10.9.0.{100 + at}" for at in range(8)]
    lab.node("b").run("ip", "address", "add", "10.9.0.100/32", "dev", "eth0")
    port = Port(lab, "a", addresses)
    node.start(paced(addresses, 0.25, "garp_master_refresh 1")).wait_logged("answers for 10.9.0.100 as well", 30)
    stamps = [one.stamp for one in port.requests]
    assert all(later - earlier > 0.95 for earlier, later in zip(stamps, stamps[5:])), stamps


def test_a_packet_filter_is_found_while_garps_fill_the_queue(lab, binaries):
    pair = FaultyPair(lab, binaries, V4, ("garp_master_repeat 250",))
    drop_adverts(pair.a, "input")
    pair.a.start(pair.text(pair.a).replace("router_id lab", "router_id lab\n vrrp_garp_interval 0.2"))
    pair.b.start(pair.text(pair.b).replace("priority 100", "priority 250"))
    wait_critical(lab, pair.a)


def test_the_network_examination_can_be_disabled(lab, node):
    port = Port(lab, "a", [V4.virtual_address], arp_reply)
    node.start(config.pair(V4, 1, 200), (*OPTIONS, "--no-examination")).wait_state("MASTER")
    lab.watch.until(lambda: port.requests, 5, "the first GARP")
    port.socket.send(BROADCAST + RESPONDER + port.requests[0].frame[12:22] + RESPONDER + port.requests[0].frame[28:])
    lab.watch.observe(EXAMINED)
    assert not port.probes() and ctl(node, "health")[0] == 0
