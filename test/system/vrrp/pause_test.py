"""A pause of a node, as in a snapshot, moves a VIP only if a peer has taken over meanwhile."""

import dataclasses
import os
import re
import signal

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.keepalivedctl import CTL, Command, ctl, ctl_beside
from system.support.partitions import ONE_BURST, drop_adverts, pass_adverts

# With this interval a busy machine does not look like a pause.
PROTOCOL = dataclasses.replace(config.V3, interval=0.5)
ADDRESS = PROTOCOL.virtual_address
PAUSE = 3
STALLED = r"process stalled for at least ([\d.]+) s"


@pytest.fixture
def nodes(lab, binaries):
    return [lab.node(name, binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}) for name in ("high", "low")]


def converge(high, low, *lines):
    high.start(config.pair(PROTOCOL, high.number, 150, *lines)).wait_state("MASTER")
    low.start(config.pair(PROTOCOL, low.number, 50, *lines)).wait_logged("follows")


def pause(*nodes):
    """The nodes continue in this order."""
    for node in nodes:
        node.daemon.freeze()
    nodes[0].lab.watch.observe(PAUSE)
    for node in nodes:
        node.daemon.thaw()


def assert_stall_is_named(node, shortest):
    node.daemon.wait_logged(STALLED)
    assert float(re.search(STALLED, node.daemon.logged(STALLED))[1]) >= shortest
    node.lab.watch.poll(lambda: re.search(STALLED, ctl(node, "events")[1]), 5, "the stall in the events")


def assert_successor_is_prompted(woken, successor):
    """The capture must begin after the successor's own announcements."""
    lab = woken.lab
    lab.watch.until(lambda: lab.capture.announcements(node=successor.name), 5, "the successor's announcements")
    lab.wait_adverts(2, successor.name)
    assert [advert.priority for advert in lab.capture.adverts(node=woken.name) if advert.priority] == [1]
    assert not lab.capture.announcements(node=woken.name)
    assert successor.holds(ADDRESS) and not successor.daemon.logged("split brain")


def test_the_last_node_keeps_its_vip_through_a_pause(lab, nodes):
    high, low = nodes
    converge(high, low)
    high.daemon.kill()
    low.wait_holds(ADDRESS)
    changes = len(low.addresses.changes)
    pause(low)
    lab.wait_adverts(3, low.name)
    assert low.daemon.states() == ["BACKUP", "MASTER"] and len(low.addresses.changes) == changes
    assert_stall_is_named(low, PAUSE - 2 * PROTOCOL.interval)


@pytest.mark.parametrize("order", (1, -1), ids=("master first", "backup first"))
def test_a_pause_of_both_nodes_moves_no_vip(lab, nodes, order):
    high, low = nodes
    converge(high, low, "nopreempt")
    pause(*nodes[::order])
    lab.wait_adverts(5, high.name)
    assert high.daemon.states() == ["BACKUP", "MASTER"] and low.daemon.states() == ["BACKUP"]


@pytest.mark.known_problem("stall")
def test_a_paused_master_yields_to_the_peer_that_has_taken_over(lab, nodes):
    high, low = nodes
    converge(high, low, "nopreempt", ONE_BURST)
    high.daemon.freeze()
    low.wait_holds(ADDRESS)
    lab.wait_adverts(2, low.name)
    lab.capture.clear()
    high.daemon.thaw()
    high.wait_lacks(ADDRESS)
    lab.wait_adverts(5, low.name)
    assert_successor_is_prompted(high, low)
    assert_stall_is_named(high, 3 * PROTOCOL.interval)


@pytest.mark.parametrize("trouble", ("stop", "link"))
def test_the_prompt_outlasts_a_stop_or_a_lost_link(lab, nodes, trouble):
    high, low = nodes
    converge(high, low, "nopreempt", ONE_BURST)
    high.daemon.freeze()
    lab.wait_adverts(2, low.name)
    lab.capture.clear()
    if trouble == "stop":
        high.daemon.signal(signal.SIGTERM)
        high.daemon.thaw()
    else:
        high.cut()
        lab.wait_adverts(3, low.name)
        high.daemon.thaw()
        high.daemon.wait_state("FAULT")
        lab.wait_adverts(2, low.name)
        high.reconnect()
    assert_successor_is_prompted(high, low)


def test_with_timer_expired_backup_the_prompt_waits_for_the_successor(lab, nodes):
    high, low = nodes
    converge(high, low, "nopreempt", "timer_expired_backup", ONE_BURST)
    high.daemon.kill()
    low.wait_holds(ADDRESS)
    high.start(config.pair(PROTOCOL, high.number, 150, "nopreempt", ONE_BURST)).wait_logged("follows")
    low.daemon.freeze()
    drop_adverts(low, "input")
    lab.wait_adverts(2, high.name)
    lab.capture.clear()
    low.daemon.thaw()
    low.wait_lacks(ADDRESS)
    pass_adverts(low)
    assert_successor_is_prompted(low, high)


@pytest.mark.parametrize("options", ((), ("--fast-failover",)), ids=("plain", "fast"))
def test_a_prompt_leaves_a_held_third_node_as_it_is(lab, binaries, nodes, options):
    def start(node, priority, *lines):
        script = config.block("vrrp_script chk", 'script "/usr/bin/true"', "weight -100")
        instance = config.pair_instance(PROTOCOL, node.number, priority, config.block("track_script", "chk"), ONE_BURST, *lines)
        return node.start(config.whole(script, instance), options=(*OPTIONS, *options))
    high, low = nodes
    third = lab.node("third", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})
    start(high, 150, "nopreempt").wait_state("MASTER")
    start(low, 130).wait_logged("follows")
    start(third, 140).wait_logged("follows")
    assert ctl(third, "failover")[0] == 0
    high.daemon.freeze()
    lab.wait_adverts(2, low.name)
    lab.capture.clear()
    high.daemon.thaw()
    assert_successor_is_prompted(high, low)
    assert third.daemon.states() == ["BACKUP"] and not third.daemon.logged("the hold after failover ends")


def test_a_waking_master_whose_tracked_link_has_failed_leaves_its_successor_alone(lab, nodes):
    high, low = nodes
    for node in nodes:
        node.run("sh", "-c", "ip link add uplink up type veth peer name far && ip link set far up")
    converge(high, low, config.block("track_interface", "uplink"), ONE_BURST)
    high.daemon.freeze()
    drop_adverts(high, "input")
    lab.wait_adverts(2, low.name)
    high.run("ip", "link", "set", "uplink", "down")
    lab.capture.clear()
    high.daemon.thaw()
    high.daemon.wait_state("FAULT")
    pass_adverts(high)
    assert_successor_is_prompted(high, low)
    assert low.daemon.states() == ["BACKUP", "MASTER"]


@pytest.mark.parametrize("end", ("stop", "kill"))
def test_a_paused_master_stays_if_its_successor_is_gone_again(lab, nodes, end):
    high, low = nodes
    converge(high, low, "nopreempt")
    high.daemon.freeze()
    low.wait_holds(ADDRESS)
    getattr(low.daemon, end)()
    lab.watch.observe(2 * PROTOCOL.interval)
    high.daemon.thaw()
    lab.wait_adverts(3, high.name)
    assert high.daemon.states() == ["BACKUP", "MASTER"] and high.holds(ADDRESS)


def test_with_timer_expired_backup_a_paused_master_listens_first(lab, nodes):
    high, low = nodes
    converge(high, low, "nopreempt", "timer_expired_backup")
    high.daemon.kill()
    low.wait_holds(ADDRESS)
    pause(low)
    low.daemon.wait_states(["BACKUP", "MASTER", "BACKUP", "MASTER"], 10)


def test_maintenance_that_waits_for_a_stalled_master_still_needs_a_successor(lab, nodes):
    high, _ = nodes
    high.start(config.pair(PROTOCOL, high.number, 150)).wait_state("MASTER")
    child = high.daemon.child()
    os.kill(child, signal.SIGSTOP)
    try:
        lab.watch.observe(PAUSE)
        command = Command(high, "maintenance", "on")
        high.daemon.wait_logged("Maintenance on asked for")
    finally:
        os.kill(child, signal.SIGCONT)
    assert command.result()[0] == 1
    assert high.daemon.states() == ["BACKUP", "MASTER"] and high.holds(ADDRESS)


def test_a_paused_backup_names_its_own_stall(lab, nodes):
    high, low = nodes
    converge(high, low)
    pause(low)
    assert_stall_is_named(low, PAUSE - 2 * PROTOCOL.interval)
    assert low.daemon.states() == ["BACKUP"] and not low.daemon.logged("near failover")
