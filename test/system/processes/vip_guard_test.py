"""The parent removes the VIPs of a VRRP process that is dead or stalled, and only then."""

import os
import signal

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.keepalivedctl import ctl_beside
from system.support.pairs import Pair

ADDRESS = config.V3.virtual_address
ALONE = config.pair(config.V3, 1, 150)
REMOVING = r"\(VI_1\) removing address"


def converged(lab, binaries, slack, protocol, *lines):
    pair = Pair(lab, binaries, protocol, ("ours", "keepalived"), slack)
    pair.converge(*lines)
    return pair


def kill_until_delayed(node, seconds):
    """Kills each VRRP process once it is master, until the restart of the next one is delayed that long."""
    for count, delay in enumerate((0, 1, 2, 4)[:seconds.bit_length() + 1], 1):
        node.lab.watch.until(lambda: node.daemon.states().count("MASTER") == count, 20, f"master number {count}")
        node.wait_holds(ADDRESS)
        os.kill(node.daemon.child(), signal.SIGKILL)
        node.daemon.wait_logged(f"delayed {delay} seconds")


@pytest.mark.parametrize("protocol, lines", [*((one, ()) for one in config.PROTOCOLS), (config.V3, ("use_vmac",))],
                         ids=[*(one.name for one in config.PROTOCOLS), "vmac"])
def test_a_stalled_master_loses_its_vip_to_the_backup_and_gets_it_back(lab, binaries, slack, protocol, lines):
    pair = converged(lab, binaries, slack, protocol, *lines)
    stalled = pair.high.daemon.child()
    os.kill(stalled, signal.SIGSTOP)
    try:
        pair.settle_addresses(pair.low, pair.high)
    finally:
        os.kill(stalled, signal.SIGCONT)
    pair.high.daemon.wait_logged(REMOVING + ".*is stalled and another node has taken over")
    pair.settle_addresses(pair.high, pair.low)


def test_an_untracked_vip_returns_after_a_stall(lab, node, peer):
    def text(priority):
        return config.whole(config.instance(f"priority {priority}", "advert_int 0.1",
                                            config.block("virtual_ipaddress", f"{ADDRESS}/24 no_track")))
    node.start(text(200))
    node.wait_holds(ADDRESS)
    peer.start(text(100)).wait_state("BACKUP")
    stalled = node.daemon.child()
    os.kill(stalled, signal.SIGSTOP)
    try:
        node.wait_lacks(ADDRESS)
    finally:
        os.kill(stalled, signal.SIGCONT)
    node.wait_holds(ADDRESS)
    peer.wait_lacks(ADDRESS)


@pytest.mark.lengthy
def test_a_stalled_master_keeps_vips_that_no_peer_took_over_until_it_is_killed_and_restarted(lab, node, peer):
    def text(priority, *more):
        return config.whole(config.instance(f"priority {priority}", "advert_int 0.1",
                                            config.block("virtual_ipaddress", f"{ADDRESS}/24", *more),
                                            config.block("virtual_routes", "10.60.0.0/24 dev eth0")))
    node.start(text(200, "10.9.0.101/24"))
    lab.watch.poll(lambda: "10.60.0.0/24" in node.run("ip", "route"), 10, "the route, which is set last", 0.05)
    node.wait_holds(ADDRESS)
    os.kill(node.daemon.child(), signal.SIGSTOP)
    peer.start(text(100))
    node.wait_lacks(ADDRESS)
    assert " 10.9.0.101/" in node.run("ip", "-o", "address")
    assert "10.60.0.0/24" in node.run("ip", "route")
    node.daemon.wait_logged("has not answered for 30 s: killed", 60)
    node.wait_holds(ADDRESS)


@pytest.mark.parametrize("end", ("stop", "kill"))
def test_a_stalled_master_is_replaced_when_the_node_that_took_over_ends(lab, binaries, slack, end):
    pair = converged(lab, binaries, slack, config.V3)
    os.kill(pair.high.daemon.child(), signal.SIGSTOP)
    pair.settle_addresses(pair.low, pair.high)
    getattr(pair.low.daemon, end)()
    pair.high.daemon.wait_logged("the node that took its VIPs has stopped advertising: killed")
    pair.high.wait_holds(ADDRESS)


def test_a_successor_kills_a_stalled_predecessor(lab, node):
    old = node.start(ALONE, options=(*OPTIONS, "--handover=60"))
    node.wait_holds(ADDRESS)
    stalled = node.daemon.child()
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    os.kill(stalled, signal.SIGSTOP)
    node.start(ALONE).wait_state("MASTER", 30)
    old.wait_exit()
    node.wait_holds(ADDRESS)


@pytest.mark.parametrize("block", ("virtual_ipaddress", "no_virtual_ipaddress\nvirtual_ipaddress_excluded"), ids=("vip", "excluded"))
def test_a_stalled_master_keeps_its_vip_beside_another_cluster_with_its_vrid(lab, node, peer, block):
    node.start(ALONE.replace("virtual_ipaddress", block))
    node.wait_holds(ADDRESS)
    stalled = node.daemon.child()
    os.kill(stalled, signal.SIGSTOP)
    try:
        peer.start(config.whole(config.instance("priority 100", "advert_int 0.1",
                                                config.block("virtual_ipaddress", "10.9.0.200/24"))))
        lab.wait_adverts(20, "b")
        assert node.holds(ADDRESS)
    finally:
        os.kill(stalled, signal.SIGCONT)
    assert not node.daemon.logged(REMOVING)


def test_the_vip_of_a_dead_process_is_removed_if_its_restart_is_delayed(lab, binaries):
    ctl = ctl_beside(binaries["ours"])
    node = lab.node("a", binaries["ours"], binds={"/run/lab/keepalivedctl": str(ctl)})
    node.start(ALONE)
    kill_until_delayed(node, 4)
    node.wait_lacks(ADDRESS)
    assert node.daemon.processes() == [node.daemon.pid]
    assert "CRITICAL, the vrrp process has died" in node.run("/run/lab/keepalivedctl", "health", check=False)
    node.daemon.wait_logged(REMOVING + ".*has died")
    node.wait_holds(ADDRESS, 20)


def test_a_stop_before_a_crashed_child_is_restarted_leaves_nothing_behind(node):
    node.start(config.pair(config.V3, 1, 150, "use_vmac", "advert_int 0.5"))
    kill_until_delayed(node, 1)
    assert node.daemon.stop() == 0
    assert ADDRESS not in node.run("ip", "-o", "address")
    assert "vrrp.51" not in node.run("ip", "-o", "link")


def test_a_stop_with_a_stalled_process_leaves_no_vip(node):
    node.start(config.whole(config.pair_instance(config.V3, 1, 150), globals_=("child_wait_time 1",)))
    node.wait_holds(ADDRESS)
    os.kill(node.daemon.child(), signal.SIGSTOP)
    assert node.daemon.stop() == 0
    assert ADDRESS not in node.run("ip", "-o", "address")


@pytest.mark.parametrize("options, stays", ((("--dont-respawn",), False), (("--dont-respawn", "--dont-release-vrrp"), True)))
def test_a_parent_that_exits_after_a_crash_removes_the_vip_unless_it_must_not(node, options, stays):
    node.start(ALONE, options=(*OPTIONS, *options))
    node.wait_holds(ADDRESS)
    os.kill(node.daemon.child(), signal.SIGKILL)
    node.daemon.wait_exit()
    assert (ADDRESS in node.run("ip", "-o", "address")) == stays


def test_an_advert_on_another_network_takes_no_vip_from_a_stalled_master(lab, node, peer):
    node.run("sh", "-ec", "ip link add lan1 up type veth peer name lan2; ip link set lan2 up; "
                          "ip address add 10.8.0.1/24 dev lan1")
    alone = config.pair_instance(config.V3, 1, 150).replace("eth0", "lan1").replace("VI_1", "VI_2")
    peer.start(ALONE).wait_state("MASTER")
    node.start(config.whole(config.pair_instance(config.V3, 1, 100), alone))
    node.wait_holds(ADDRESS)
    stalled = node.daemon.child()
    os.kill(stalled, signal.SIGSTOP)
    try:
        lab.watch.observe(4 * config.V3.master_down(100))
        assert ADDRESS in node.run("ip", "address", "show", "dev", "lan1")
    finally:
        os.kill(stalled, signal.SIGCONT)


def test_the_only_address_of_an_owner_survives_a_crash_beside_a_second_vip(node):
    node.run("sh", "-ec", "ip -4 address flush dev eth0; ip address add 10.9.0.1/32 dev eth0")
    vips = config.block("virtual_ipaddress", "10.9.0.1/32", f"{ADDRESS}/32")
    node.start(config.whole(config.instance("priority 255", "advert_int 0.1", vips, state="MASTER")),
               options=(*OPTIONS, "--dont-respawn"))
    node.wait_holds(ADDRESS)
    os.kill(node.daemon.child(), signal.SIGKILL)
    node.daemon.wait_exit()
    assert [entry["local"] for entry in node.addresses.details("eth0") if entry["family"] == "inet"] == ["10.9.0.1"]


def test_the_own_address_of_an_owner_survives_a_crash(node):
    text = config.whole(config.instance("priority 255", "advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.1/24"),
                                        state="MASTER"))
    node.start(text, options=(*OPTIONS, "--dont-respawn")).wait_state("MASTER")
    os.kill(node.daemon.child(), signal.SIGKILL)
    node.daemon.wait_exit()
    assert " 10.9.0.1/24 " in node.run("ip", "-o", "address")


def test_a_healthy_master_does_not_wake_its_parent(lab, node):
    def switches():
        with open(f"/proc/{node.daemon.pid}/status") as status:
            return next(line for line in status if line.startswith("voluntary_ctxt_switches"))
    node.start(config.pair(config.V3, 1, 150, "advert_int 0.5"))
    # The parent trims its heap a second after the start, and stores its events a second after the takeover.
    events = node.namespace.path("/run/keepalived/events")
    lab.watch.poll(lambda: events.exists() and '"to":"MASTER"' in events.read_text(), 20, "the takeover is stored")
    # The cancelled timeout of that write wakes it once more, a second later.
    lab.wait_adverts(4, within=20)
    before = switches()
    lab.wait_adverts(8, within=20)
    assert switches() == before
