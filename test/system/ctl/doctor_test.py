"""keepalivedctl doctor names the cause of a split brain, and the daemon finds the commonest ones unasked."""

import contextlib
import json
import socket

import pytest

from lab import config
from lab.daemon import CONFIG, OPTIONS, READ_ONLY
from lab.echo_client import EchoClient
from system.support.doctor_setups import MODES, V4, V6, FaultyPair, case, ctl, doctor, drop_adverts, with_ctl
from system.support.reload_walks import WALKS
from system.support.vmac_cases import CASES


@pytest.fixture
def node(lab, binaries):
    return with_ctl(lab, binaries, "a")


CAUSES = ("filtered-here", "rp-filter", "adverts-do-not-leave", "not-heard-there", "other-vrid", "vrid-in-use",
          "advert-refused", "address-in-use", "listens-elsewhere")
QUICK = {("filtered-here", "ipv4"), ("address-in-use", "ipv6"), ("not-heard-there", "vmac")}


# IPv6 has no rp_filter, and a daemon with a virtual MAC turns it off.
@pytest.mark.parametrize("cause, mode", [case(cause, mode, quick=(cause, mode) in QUICK, name=f"{cause}-{mode}")
                                         for cause in CAUSES for mode in MODES if cause != "rp-filter" or mode in ("ipv4", "unicast")])
def test_doctor_names_each_network_fault(lab, binaries, cause, mode):
    asked = getattr(FaultyPair(lab, binaries, *MODES[mode]), cause.replace("-", "_"))()
    status, names, report = doctor(asked)
    if cause == "vrid-in-use" and MODES[mode][0].unicast:
        cause = "vips-differ"  # A listed peer is no other cluster.
    assert (status, names) == (0 if cause in ("listens-elsewhere", "vips-differ") else 1, [cause]), report
    if cause == "filtered-here":
        asked.run("sh", "-ec", report["findings"][0]["help"])
        asked.wait_lacks(MODES[mode][0].virtual_address)


def test_a_vip_on_the_wrong_interface_is_named_with_the_keyword_that_moves_it(node):
    node.run("sh", "-ec", "ip link add eth1 up type veth peer far; ip link set far up; ip address add 172.20.0.1/16 dev eth1")
    for vip, advice in (("172.20.7.1/24", "write interface eth1"), ("10.9.0.100/24 dev eth1", "write dev eth0")):
        node.namespace.write(CONFIG, config.pair(V4, 1, 200).replace("10.9.0.100/24", vip))
        (finding,) = (one for one in doctor(node)[2]["findings"] if one["name"] == "other-subnet")
        assert advice in finding["help"]


def test_rp_filter_is_named_on_the_vmac_of_a_vip_with_another_interface(node):
    node.run("sh", "-ec", "ip link add eth1 up type veth peer far; ip link set far up; ip address add 172.20.0.1/16 dev eth1")
    # With a read-only /proc/sys the daemon cannot turn the filter off again.
    node.start(config.pair(V4, 1, 200, "use_vmac_addr").replace("10.9.0.100/24", "172.20.0.100/16 dev eth1"), prefix=READ_ONLY)
    node.wait_holds("172.20.0.100")
    assert doctor(node)[1] == []
    node.run("sh", "-c", "echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter")
    assert "rp-filter" in doctor(node)[1]


def test_doctor_first_blames_a_vip_in_two_instances_when_two_nodes_hold_it(lab, binaries):
    pair = FaultyPair(lab, binaries, V4, ())
    for node, priorities in ((pair.a, (200, 100)), (pair.b, (100, 200))):
        first, second = (config.pair_instance(V4, node.number, priority) for priority in priorities)
        node.start(config.whole(first, second.replace("VI_1", "VI_2").replace("virtual_router_id 51", "virtual_router_id 52")))
    pair.a.daemon.wait_state("MASTER")
    lab.watch.until(lambda: pair.b.daemon.states("VI_2")[-1:] == ["MASTER"] and pair.b.daemon.states()[-1:] == ["BACKUP"]
                    and pair.a.daemon.states("VI_2")[-1:] == ["BACKUP"], 10, "each node is master of one instance")
    pair.b.wait_holds(V4.virtual_address)
    assert [one["name"] for one in doctor(pair.b)[2]["findings"]][:2] == ["repeated-address", "other-vrid"]


def test_a_vip_that_is_listed_twice_is_not_blamed_for_two_masters(lab, binaries):
    pair = FaultyPair(lab, binaries, V4, (config.block("virtual_ipaddress_excluded", "10.9.0.150", "10.9.0.150"),))
    pair.filtered_here()
    levels = {one["name"]: one["level"] for one in doctor(pair.a)[2]["findings"]}
    assert (levels["not-heard-there"], levels["repeated-address"]) == ("error", "warning")


def test_a_vip_that_keeps_moving_is_reported_between_the_moves(node):
    node.start(config.pair(V4, 1, 200)).wait_state("MASTER")
    for _ in range(2):
        node.wait_holds(V4.virtual_address)
        assert "vip-moves" not in ctl(node, "doctor")[1]
        node.cut()
        node.daemon.wait_state("FAULT")
        node.reconnect()
        node.daemon.wait_state("MASTER")
    node.wait_holds(V4.virtual_address)
    (finding,) = (one for one in doctor(node)[2]["findings"] if one["name"] == "vip-moves")
    assert "5 times" in finding["text"] and "eth0" in finding["help"]


def test_a_move_for_maintenance_is_not_explained_by_the_end_of_an_earlier_fault(node):
    node.start(config.pair(V4, 1, 200)).wait_state("MASTER")
    for _ in range(2):
        assert ctl(node, "maintenance", "on", "--force")[0] == 0
        node.daemon.wait_state("FAULT")
        assert ctl(node, "maintenance", "off")[0] == 0
        node.daemon.wait_state("MASTER")
    node.wait_holds(V4.virtual_address)
    (finding,) = (one for one in doctor(node)[2]["findings"] if one["name"] == "vip-moves")
    assert "maintenance" in finding["help"] and "fault cleared" not in finding["help"]


def notes(node):
    """Returns whether each note with a name may explain an outage."""
    return {note["name"]: note["may_explain"] for note in doctor(node)[2]["notes"] if "name" in note}


def test_an_intended_backup_that_has_never_heard_a_peer_gets_a_hint(lab, binaries):
    pair = FaultyPair(lab, binaries, V4, ())
    drop_adverts(lab.network.namespace, "forward", "bridge")
    lab.network.namespace.run("nft", "add rule bridge site rules ether type arp drop")
    pair.start()
    assert [notes(node)["no-peer-heard"] for node in (pair.a, pair.b)] == [False, False]
    lab.network.namespace.run("nft", "delete table bridge site")
    pair.b.daemon.wait_state("BACKUP")
    pair.a.daemon.stop()
    pair.b.wait_holds(V4.virtual_address)
    assert "no-peer-heard" not in notes(pair.b)


def test_a_backup_whose_service_is_bound_to_its_own_address_gets_a_note(lab, binaries):
    backup = FaultyPair(lab, binaries, V4, ()).start(b_is="BACKUP")
    with backup.namespace.network(), socket.create_server(("10.9.0.2", 53)):
        status, text = ctl(backup, "doctor")
    assert status == 0 and "VI_1: note: TCP port 53 is open at 10.9.0.2" in text and "nothing wrong" not in text, text


@pytest.mark.parametrize("vip, is_outside", [("192.168.77.5/24", True), ("10.9.0.100/32", False)])
def test_a_vip_outside_every_subnet_gets_a_note(node, vip, is_outside):
    node.start(config.pair(V4, 1, 200).replace("10.9.0.100/24", vip))
    node.wait_holds(vip.partition("/")[0])
    with node.namespace.network(), socket.create_server(("", 80)):
        status, text = ctl(node, "doctor")
    assert (status, "only by a route" in text, "nothing wrong" not in text) == (0, is_outside, is_outside), text


@pytest.mark.parametrize("text, options, expected", [(config.pair(V4, 1, 200), ("-P", "-C"), "it was started with -C"),
                                                     ("", (), f"{CONFIG} has no vrrp_instance")], ids=["options", "file"])
def test_doctor_names_what_keeps_every_instance_from_running(node, text, options, expected):
    node.start(text, (*OPTIONS, *options))
    node.lab.watch.poll(lambda: ctl(node, "health")[0] != 3, 10, "the daemon answers")
    status, said = ctl(node, "doctor")
    assert status != 0 and expected in said and "other nodes" not in said, said


VARIANTS = {"plain": (), "vmac": ("use_vmac",), "xmit_base": ("use_vmac", "vmac_xmit_base"), "no_accept": ("no_accept",)}


@pytest.mark.parametrize("protocol, lines, kinds", [
    case(protocol, lines, kinds, quick=(protocol, variant, kinds[0]) == (V6, "vmac", "keepalived"),
         name=f"{protocol.name}-{variant}-{kinds[0]}")
    for protocol in config.PROTOCOLS for variant, lines in VARIANTS.items() for kinds in (("ours", "keepalived"), ("keepalived", "ours"))])
def test_doctor_finds_nothing_on_a_healthy_pair(lab, binaries, protocol, lines, kinds):
    pair = FaultyPair(lab, binaries, protocol, lines, kinds)
    pair.start(b_is="BACKUP")
    pair.a.wait_holds(protocol.virtual_address)
    assert doctor(pair.a)[:2] == (0, [])
    status, names, report = doctor(pair.b)
    assert (status, report["findings"]) == (0, [])
    assert ["no_accept" in note["text"] for note in report["notes"] if note["instance"]] == [True] * ("no_accept" in lines)
    assert [(router["from"], router["priority"], router["instance"]) for router in report["routers"]] == [
        (protocol.address(1), 200, "VI_1")]
    assert ctl(pair.a if kinds[0] == "ours" else pair.b, "health")[0] == 0
    assert not pair.a.daemon.logged("split brain|as well") and pair.b.daemon.states() == ["BACKUP"]


@pytest.mark.long
@pytest.mark.parametrize("texts", [*WALKS.values(), [config.whole(*blocks) for blocks in CASES.values()]], ids=[*WALKS, "virtual MACs"])
def test_doctor_reports_no_false_finding_on_a_single_node_with_any_configuration(host, texts):
    for text in texts:
        daemon = host.start(text)
        daemon.wait_logged("Entering (MASTER|FAULT) STATE")
        # One configuration moves a VIP of eth0's subnet to lan1.
        justified = {"no-master": daemon.logged("Entering FAULT"), "other-subnet": "10.9.0.101/24 dev lan1" in text}
        assert all(map(justified.get, doctor(host)[1])), text
        kinds = {problem["kind"] for problem in json.loads(ctl(host, "health", "--json")[1])["problems"]}
        assert not kinds & {"no_vip", "vips_differ", "vip_blocked", "stray_vip", "lines_skipped"}, text
        assert daemon.stop() == 0 and not daemon.logged("split brain|as well"), text


def test_doctor_lists_the_vrrp_routers_on_the_link_without_a_local_daemon(lab, binaries):
    pair = FaultyPair(lab, binaries, V4, ())
    pair.start(b_is=None)
    status, text = ctl(pair.b, "doctor", CONFIG)
    assert status == 0 and [line.split() for line in text.splitlines()[:2]] == [
        "INTERFACE VRID FROM PRIORITY VERSION EVERY ADDRESSES INSTANCE".split(), "eth0 51 10.9.0.1 200 3 0.1 s 10.9.0.100 VI_1".split()]
    assert "warning: keepalived does not run on this host [not-running]" in text and not lab.capture.adverts(node="b")


def test_a_vip_that_is_the_hosts_own_address_does_not_make_it_a_silent_master(node):
    node.namespace.write(CONFIG, config.pair(V4, 1, 200).replace("10.9.0.100", "10.9.0.1"))
    assert doctor(node)[:2] == (0, [])


def test_doctor_reports_when_it_cannot_examine_the_host(node):
    node.namespace.write(CONFIG, config.pair(V4, 1, 200))
    status, text = ctl(node, "doctor", CONFIG, before=("setpriv", "--reuid=1000"))
    assert status == 3 and "CAP_NET_RAW" in text
    assert ctl(node, "doctor", "/run/lab/missing.conf")[0] == 3
    node.run("ip", "link", "set", "eth0", "down")
    status, text = ctl(node, "doctor", CONFIG)
    assert status == 3 and "VI_1: note: not examined: eth0 is down or missing" in text and "nothing wrong" not in text


def test_doctor_finds_the_configuration_on_keepaliveds_command_line(lab, binaries):
    node = with_ctl(lab, binaries, "a", "keepalived")
    node.start(config.pair(V4, 1, 200))
    node.wait_holds(V4.virtual_address)
    status, text = ctl(node, "doctor")
    assert status == 0 and f"  {CONFIG}\n" in text and "the daemon's state, checks and scripts" in text.split("not examined:")[1]


@pytest.mark.parametrize("mode", [case(mode, quick=mode == "ipv6", name=mode) for mode in MODES])
def test_both_daemons_log_the_packet_filter_as_the_cause(lab, binaries, mode):
    """`b` examines itself because it has taken over, and `a` because `b` has announced its VIP."""
    pair = FaultyPair(lab, binaries, *MODES[mode])
    pair.start(b_is="BACKUP")
    lab.wait_adverts(25, "a")
    for node in (pair.a, pair.b):
        drop_adverts(node, "input")
    for node in (pair.a, pair.b):
        node.daemon.wait_logged(r"split brain: \S+ is master as well \(its adverts reach eth0, and this host's packet filter drops them\)")
        status, text = ctl(node, "health")
        assert status == 2 and "packet filter" in text.splitlines()[0]
    assert "[filtered-here]" in ctl(pair.b)[1]
    pair.b.run("nft", "delete table inet site")
    pair.b.daemon.wait_state("BACKUP")
    lab.watch.until(lambda: json.loads(ctl(pair.b, "--json")[1])["instances"][0]["findings"] == [], 5, "the finding ends with mastership")


@pytest.mark.long
def test_another_host_with_the_vip_is_a_warning_until_it_releases_it(lab, node):
    stranger = lab.node("b")
    stranger.run("ip", "address", "add", "10.9.0.100/32", "dev", "eth0")
    node.start(config.pair(V4, 1, 200)).wait_logged("answers for 10.9.0.100 as well, and no advert of it reaches eth0")
    assert ctl(node, "health")[0] == 1 and node.holds("10.9.0.100")
    stranger.run("ip", "address", "del", "10.9.0.100/32", "dev", "eth0")
    lab.watch.until(lambda: ctl(node, "health")[0] == 0, 20, "the next examination finds nothing")


@pytest.mark.parametrize("protocol", [V4, V6], ids=["ipv4", "ipv6"])
def test_a_neighbour_that_still_sends_to_a_backup_is_named(lab, binaries, protocol):
    pair = FaultyPair(lab, binaries, protocol, ())
    for node, priority in ((pair.a, 200), (pair.b, 100)):
        node.start(config.pair(protocol, node.number, priority)).wait_state("MASTER" if node is pair.a else "BACKUP")
    router = lab.node("router")
    with contextlib.closing(EchoClient(router.namespace, protocol.virtual_address, 0.05)):
        assert doctor(pair.b)[1] == []
        backup, sender = (node.run("ip", "-brief", "link", "show", "eth0").split()[2] for node in (pair.b, router))
        router.run("ip", "neighbour", "replace", protocol.virtual_address, "dev", "eth0", "lladdr", backup, "nud", "permanent")
        status, names, report = doctor(pair.b)
    assert (status, names) == (1, ["sent-to-old-master"]) and report["findings"][0]["text"].startswith(sender), report


@pytest.mark.parametrize(("vip", "is_noted"), [
    ("10.9.0.100/25", True), ("10.9.0.100/24", False), ("10.9.0.100/32", False), ("192.0.2.10/24", False),
    ("fd00:9::100/64", True), ("fd00:9::100/64 preferred_lft 0", False)])
def test_a_master_whose_connections_leave_from_the_vip_gets_a_note(node, vip, is_noted):
    node.start(config.whole(config.instance("advert_int 0.2", config.block("virtual_ipaddress", vip))))
    node.wait_holds(vip.split("/")[0])
    assert ("sends-from-vip" in [note.get("name") for note in doctor(node)[2]["notes"]]) == is_noted
