"""A check that cannot run has no result: it keeps its verdict, is tried at each interval, and prevents preemption."""

import pytest

from lab import config
from lab.balancer import BOTH, ONE, TWO, Balancer, service
from system.support.doctor_setups import ctl, with_ctl
from system.support.handovers import HANDOVER, restart
from system.support.keepalivedctl import wait_health
from system.support.script_setups import ADDRESS, CHECK, HEALTHY, script, set_health, tracking, wait_priority

PROGRAM = "/run/lab/check"
TEXT = f"#!/bin/sh\ntest -e {HEALTHY}\n"
NO_RESULT = "Script .* cannot be run"
# Several master down intervals, and more than one interval of the check.
ELECTIONS = 1.5
DAMAGES = {
    "removed": lambda node: node.namespace.path(PROGRAM).unlink(),
    "run bit": lambda node: node.namespace.path(PROGRAM).chmod(0o644),
    "mistyped path": lambda node: node.reload(tracking(command=PROGRAM + "x")),
    "mistyped user": lambda node: node.reload(tracking("user nobody-here", command=PROGRAM)),
}


def install(node, text=TEXT, mode=0o755):
    """The daemon never sees a file that is half written."""
    node.namespace.write(PROGRAM + ".new", text, mode)
    node.namespace.path(PROGRAM + ".new").rename(node.namespace.path(PROGRAM))


def wait_fault(node):
    node.lab.watch.until(lambda: node.daemon.states()[-1:] == ["FAULT"], 10, "the fault")


def assert_never_master(node):
    node.lab.watch.observe(ELECTIONS)
    assert not any("MASTER" in daemon.states() for daemon in node.daemons)


@pytest.mark.parametrize("damage", DAMAGES)
def test_a_fault_stays_while_its_check_cannot_run(node, damage):
    install(node)
    node.start(tracking(command=PROGRAM))
    wait_fault(node)
    DAMAGES[damage](node)
    node.daemon.wait_logged(NO_RESULT)
    assert_never_master(node)


def test_a_fault_stays_after_a_handover_without_the_program(node):
    install(node)
    node.start(tracking(command=PROGRAM), options=HANDOVER)
    wait_fault(node)
    node.namespace.path(PROGRAM).unlink()
    restart(node, tracking(command=PROGRAM))
    node.daemon.wait_logged(NO_RESULT)
    assert_never_master(node)


@pytest.mark.parametrize("mode", (None, 0o644), ids=("missing", "not executable"))
def test_a_check_that_arrives_after_the_start_counts(lab, binaries, mode):
    node = with_ctl(lab, binaries, "a")
    if mode:
        install(node, mode=mode)
    node.start(tracking("init_fail", command=PROGRAM))
    node.wait_holds(ADDRESS)
    wait_health(node, f"script {PROGRAM} cannot be run")
    install(node)
    wait_fault(node)
    assert "cannot be run" not in ctl(node, "health")[1]


def test_a_check_that_arrives_late_must_pass_the_security_test(node):
    node.start(tracking(command=PROGRAM, globals_=("script_user root", "enable_script_security")))
    node.wait_holds(ADDRESS)
    install(node, mode=0o757)
    node.daemon.wait_logged("cannot be run: .* is writable by everybody")
    assert "FAULT" not in node.daemon.states()
    install(node)
    wait_fault(node)


def test_each_failure_counts_once_a_script_without_a_first_line_has_passed(node):
    install(node, f"test -e {HEALTHY} || no-such-command\n")
    node.start(tracking(command=PROGRAM))
    node.wait_holds(ADDRESS)
    set_health(node, True)
    node.daemon.wait_logged(r"VRRP_Script\(chk\) succeeded")
    set_health(node, False)
    wait_fault(node)


def test_a_missing_check_adds_no_weight(node):
    node.start(tracking("weight 20", command=PROGRAM))
    wait_priority(node, 100)
    set_health(node, True)
    install(node)
    wait_priority(node, 120)


@pytest.mark.parametrize("grouped", (False, True), ids=("instance", "sync group"))
def test_a_node_without_its_check_preempts_only_a_master_whose_priority_falls(lab, binaries, grouped):
    def text(priority, *lines, **how):
        other = config.instance(f"priority {priority}", "advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.101/24"),
                                name="VI_2", vrid=52)
        group = config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"), "sync_group_tracking_weight")
        return tracking(*lines, priority=priority, **how) + (other + group) * grouped

    low, high = (with_ctl(lab, binaries, name) for name in ("low", "high"))
    set_health(low, True)
    low.start(text(100, "weight -20"))
    low.wait_holds(ADDRESS)
    high.start(text(150, command=PROGRAM))
    wait_health(high, "VI_1 does not preempt its master, because chk")
    assert_never_master(high)
    set_health(low, False)
    high.wait_holds(ADDRESS)


def test_a_check_that_was_never_found_does_not_prevent_preemption_beside_one_that_works(lab, node, peer):
    peer.start(config.pair(config.V3, 2, 100))
    peer.wait_holds(ADDRESS)
    set_health(node, True)
    left_over = config.block("vrrp_script old", f"script {PROGRAM}")
    own = config.pair_instance(config.V3, 1, 150, config.block("track_script", "old", "chk"))
    node.start(config.whole(left_over, script(command=CHECK), own))
    node.wait_holds(ADDRESS)


def misc(program=PROGRAM, more=""):
    return service("192.0.2.1 80", f"MISC_CHECK {{\n misc_path {program}\n }}", ONE, TWO, more=more)


@pytest.mark.parametrize("by_reload", (False, True), ids=("removed", "mistyped path"))
def test_a_server_stays_down_while_its_check_cannot_run(lab, binaries, tmp_path, by_reload):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    install(balancer.node)
    balancer.start(misc()).wait_logged("Lost quorum")
    balancer.wait({})
    if by_reload:
        balancer.reload(misc(PROGRAM + "x"))
    else:
        balancer.node.namespace.path(PROGRAM).unlink()
    balancer.node.daemon.wait_logged(NO_RESULT)
    balancer.stays({})


def test_a_missing_misc_check_takes_no_server_away_and_counts_when_it_arrives(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    balancer.start(misc(more=" alpha"))
    balancer.wait(BOTH)
    install(balancer.node)
    balancer.wait({})


def test_a_node_without_its_check_preempts_a_master_that_had_failed_before_its_start(lab, binaries):
    low, high = (with_ctl(lab, binaries, name) for name in ("low", "high"))
    low.start(tracking("weight -60"))
    wait_priority(low, 40)
    high.start(tracking("weight -60", command=PROGRAM, priority=150))
    high.wait_holds(ADDRESS)
