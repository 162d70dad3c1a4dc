"""`health` and `doctor` name faults of a node whose state looks right, and are quiet about their harmless twins."""

import json

import pytest

from lab import config
from lab.health import assert_health_agrees
from lab.operator_view import Operator
from system.support import frames
from system.support.doctor_setups import ctl, drop_adverts, with_ctl

VIP = config.V3.virtual_address


@pytest.fixture
def nodes(lab, binaries):
    return [with_ctl(lab, binaries, name) for name in "ab"]


@pytest.fixture
def problem(binaries, tmp_path):
    """Waits until a node has a problem of a kind in all outputs, and returns its text."""
    return lambda node, kind: assert_health_agrees(Operator(binaries["ours"], tmp_path), node, kind, tmp_path)["text"]


def start_pair(nodes):
    nodes[0].start(config.pair(config.V3, 1, 150)).wait_state("MASTER")
    nodes[1].start(config.pair(config.V3, 2, 100)).wait_logged("follows")


def instance_of(node):
    return json.loads(ctl(node, "show", "--json")[1])["instances"][0]


@pytest.mark.parametrize("block", (config.block("virtual_routes", "10.24.0.0/16 dev eth0 table isp"),
                                   config.block("virtual_rules", "from 10.24.0.0/16 table isp")))
@pytest.mark.extra_tools
def test_a_route_or_rule_that_is_left_out_is_a_warning(nodes, problem, block):
    nodes[0].start(config.pair(config.V3, 1, 100, block)).wait_state("MASTER")
    assert "there is no routing table isp; left out" in problem(nodes[0], "lines_skipped")


@pytest.mark.parametrize("mistake", ("ttl", "source"))
@pytest.mark.extra_tools
def test_masters_that_drop_each_others_adverts_are_critical(nodes, problem, mistake):
    for node in nodes:
        own, other = f"10.9.0.{node.number}", f"10.9.0.{3 - node.number}"
        node.run("ip", "address", "add", f"{own}1/24", "dev", "eth0")
        lines = (("unicast_ttl 10", config.block("unicast_peer", f"{other} min_ttl 255")) if mistake == "ttl" else
                 (f"unicast_src_ip {own}1", "check_unicast_src", config.block("unicast_peer", other)))
        node.start(config.pair(config.V3, node.number, 100 + node.number, *lines))
    for node in nodes:
        node.daemon.wait_state("MASTER")
        assert "hears another master" in problem(node, "split_brain")


@pytest.mark.parametrize("fields, status", (({"addrlist": ["10.9.0.200"]}, 0), ({"priority": 0}, 0), ({}, 2)),
                         ids=("another cluster", "resignation", "master"))
def test_adverts_with_a_wrong_ttl_count_only_if_their_sender_keeps_advertising_the_vip(lab, nodes, fields, status):
    nodes[0].start(config.pair(config.V3, 1, 100).replace("advert_int 0.1", "advert_int 1")).wait_state("MASTER")
    sender = frames.Sender(lab.node("sender"))
    packet = frames.frame(frames.advert3(adv=1000, **fields), ttl=64)
    sender.send(packet)
    nodes[0].daemon.wait_logged("dropped an advert")
    assert ctl(nodes[0], "health")[0] == 0
    sender.send(packet)
    sender.close()
    lab.watch.poll(lambda: '"invalid TTL or hop limit":2' in ctl(nodes[0], "show", "--json")[1], 5, "the second advert")
    assert ctl(nodes[0], "health")[0] == status


@pytest.mark.extra_tools
def test_an_owner_that_ignores_adverts_reports_a_second_master(nodes, problem):
    drop_adverts(nodes[1], "input")
    nodes[0].start(config.pair(config.V3, 1, config.OWNER, "owner_ignore_adverts true")).wait_state("MASTER")
    nodes[1].start(config.pair(config.V3, 2, 100)).wait_state("MASTER")
    assert "10.9.0.2" in problem(nodes[0], "split_brain")


def test_an_owner_that_ignores_adverts_does_not_report_the_master_that_it_replaces(nodes):
    nodes[1].start(config.pair(config.V3, 2, 100)).wait_state("MASTER")
    nodes[0].start(config.pair(config.V3, 1, config.OWNER, "owner_ignore_adverts true"))
    nodes[1].daemon.wait_state("BACKUP")
    nodes[0].lab.wait_adverts(5, "a")
    assert ctl(nodes[0], "health")[0] == 0


@pytest.mark.extra_tools
def test_an_owner_that_follows_a_second_owner_of_its_address_warns(nodes, problem):
    for node, state in ((nodes[1], "MASTER"), (nodes[0], "BACKUP")):
        node.start(config.pair(config.V3, node.number, config.OWNER).replace(VIP, "10.9.0.1")).wait_state(state)
    assert problem(nodes[0], "stray_vip").endswith("has its VIP 10.9.0.1")


@pytest.mark.extra_tools
def test_a_master_whose_untracked_link_is_down_warns_until_it_is_back(nodes, problem):
    nodes[0].start(config.pair(config.V3, 1, 100, "dont_track_primary")).wait_state("MASTER")
    nodes[0].cut()
    assert "eth0 is down" in problem(nodes[0], "link_down")
    nodes[0].reconnect()
    nodes[0].lab.watch.poll(lambda: ctl(nodes[0], "health")[0] == 0, 10, "the warning ends")


@pytest.mark.extra_tools
def test_a_backup_that_answers_arp_for_a_vip_on_another_interface_is_reported(nodes, problem):
    start_pair(nodes)
    nodes[1].run("ip", "address", "add", f"{VIP}/32", "dev", "lo")
    assert problem(nodes[1], "stray_vip").endswith(f"has its VIP {VIP} on lo, without arp_ignore")
    status, output = ctl(nodes[1], "doctor")
    assert status == 1 and "arp_ignore=1" in output


@pytest.mark.parametrize("remedy", (
    "sysctl net.ipv4.conf.all.arp_ignore=1", "sysctl net.ipv4.conf.eth0.arp_ignore=1",
    "sysctl net.ipv4.conf.eth0.arp_filter=1",
    "nft 'add table netdev t; add chain netdev t c { type filter hook ingress device eth0 priority 0; }'",
    f"nft 'add table arp t; add chain arp t c {{ type filter hook input priority 0; }}; add rule arp t c arp daddr ip {VIP} drop'"))
def test_a_vip_on_another_interface_is_no_problem_if_the_host_may_not_answer_arp_for_it(nodes, remedy):
    start_pair(nodes)
    nodes[1].run("ip", "address", "add", f"{VIP}/32", "dev", "lo")
    nodes[1].lab.watch.poll(lambda: instance_of(nodes[1])["stray_vip"] == VIP, 10, "the VIP is seen")
    nodes[1].run("sh", "-c", remedy)
    nodes[1].lab.watch.poll(lambda: instance_of(nodes[1])["stray_vip"] is None, 10, "the VIP no longer counts")


def test_doctor_says_what_a_tracked_process_must_look_like(nodes):
    tracker = config.block("vrrp_track_process web", "process /usr/sbin/nginx --secret=sesame", "quorum 2")
    nodes[0].start(tracker + config.pair(config.V3, 1, 100, config.block("track_process", "web"))).wait_state("FAULT")
    output = ctl(nodes[0], "doctor")[1]
    assert "processes with the command line /usr/sbin/nginx ... is 0, and quorum is 2" in output and "sesame" not in output


def test_a_manual_failover_names_the_filter_that_hides_the_successor(nodes):
    drop_adverts(nodes[0], "input")
    start_pair(nodes)
    status, output = ctl(nodes[0], "failover")
    assert status == 1 and "packet filter" in output
    nodes[0].daemon.wait_logged("packet filter drops them")
