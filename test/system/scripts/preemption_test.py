"""A node that may be unable to serve does not preempt, and still takes a VIP that nobody has."""

import json

import pytest

from lab import config
from system.support.doctor_setups import ctl, with_ctl
from system.support.handovers import HANDOVER, restart
from system.support.keepalivedctl import wait_health
from system.support.script_setups import ADDRESS, CHECK, HEALTHY, script, set_health, tracking

EXCUSED = f'"test -e {HEALTHY}"\nuser nobody'
SLOW = "/run/lab/slow"
# Several master down intervals.
ELECTIONS = 1.5


@pytest.fixture
def high(lab, binaries):
    """A node beside a running master of priority 100. Its script SLOW ends when the node is healthy."""
    node = with_ctl(lab, binaries, "high")
    node.namespace.write(SLOW, f"#!/bin/sh\nuntil [ -e {HEALTHY} ]; do sleep 0.05; done\n", 0o755)
    low = with_ctl(lab, binaries, "low")
    low.start(config.pair(config.V3, 2, 100))
    low.wait_holds(ADDRESS)
    return node


def assert_stays_backup(node):
    node.lab.watch.observe(ELECTIONS)
    assert node.daemon.states()[-1] == "BACKUP" and "MASTER" not in node.daemon.states()


def slow_check(*lines, priority=150):
    return tracking("timeout 60", *lines, command=SLOW, priority=priority)


@pytest.mark.parametrize(("text", "status", "why"), ((tracking(command=EXCUSED, priority=150), 1, "has not passed yet"),
                                                     (slow_check("weight -60"), 0, "has no result yet")), ids=("excused", "slow"))
def test_a_node_preempts_only_when_its_check_has_passed(high, text, status, why):
    high.start(text)
    wait_health(high, f"VI_1 does not preempt its master, because chk {why}")
    assert ctl(high, "health")[0] == status
    assert_stays_backup(high)
    set_health(high, True)
    high.wait_holds(ADDRESS)
    assert "does not preempt" not in ctl(high, "health")[1]


@pytest.mark.parametrize("text", (tracking(command=EXCUSED, priority=150), slow_check("weight -60")), ids=("excused", "slow"))
def test_such_a_node_takes_a_vip_that_nobody_has(lab, high, text):
    high.start(text).wait_logged("follows")
    lab.nodes["low"].daemon.kill()
    high.wait_holds(ADDRESS)


def test_an_operator_can_give_the_vip_to_a_node_whose_check_never_passes(high):
    high.start(tracking(command=EXCUSED, priority=150))
    wait_health(high, "does not preempt")
    assert ctl(high, "failover", "--back", "VI_1")[0] == 0
    high.wait_holds(ADDRESS)


def test_the_check_of_one_member_keeps_its_whole_sync_group_from_preempting(lab, high):
    def grouped(priority):
        other = config.instance(f"priority {priority}", "advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.101/24"),
                                name="VI_2", vrid=52)
        return other + config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"))

    low = lab.nodes["low"]
    low.reload(config.pair(config.V3, 2, 100) + grouped(100))
    low.wait_holds("10.9.0.101")
    high.start(tracking(command=EXCUSED, priority=150) + grouped(150))
    wait_health(high, "VI_2 does not preempt its master, because chk")
    assert_stays_backup(high)
    set_health(high, True)
    high.wait_holds("10.9.0.101")


def test_a_backup_that_a_reload_raises_waits_for_its_new_check_and_advertises_its_new_priority(lab, high):
    high.start(config.pair(config.V3, 1, 50)).wait_logged("follows")
    high.reload(slow_check(priority=200))
    wait_health(high, "does not preempt")
    assert_stays_backup(high)
    lab.nodes["low"].daemon.stop()
    lab.wait_master("high")
    assert {advert.priority for advert in lab.capture.adverts(node="high")} == {200}


def test_a_stopped_process_does_not_preempt_while_it_waits_for_a_successor(high):
    high.start(config.pair(config.V3, 1, 150, "preempt_delay 2"), options=HANDOVER).wait_logged("follows")
    high.daemon.signal(15)
    high.daemon.wait_logged(r"\(VI_1\) stopped")
    assert "MASTER" not in high.daemon.states()


@pytest.mark.parametrize("apply", (lambda node, text: node.reload(text), restart), ids=("reload", "handover"))
def test_the_failure_of_a_replaced_command_causes_no_fault(lab, binaries, apply):
    node = with_ctl(lab, binaries, "a")
    own = config.pair_instance(config.V3, 1, 150, config.block("track_script", "chk"))
    node.start(config.whole(script("rise 3", "weight -2", command="/usr/bin/false"), own), options=HANDOVER)
    node.wait_holds(ADDRESS)
    set_health(node, True)
    apply(node, config.whole(script("rise 3", command=CHECK), own))
    node.daemon.wait_logged(r"VRRP_Script\(chk\) succeeded")
    assert not any("FAULT" in daemon.states() for daemon in node.daemons)
    assert json.loads(ctl(node, "show", "--json")[1])["instances"][0]["state"] == "MASTER"


def test_the_failure_of_the_new_command_causes_one(node):
    node.start(tracking("rise 3", "weight -2", command="/usr/bin/false"))
    node.wait_holds(ADDRESS)
    node.reload(tracking("rise 3"))
    node.daemon.wait_state("FAULT")
