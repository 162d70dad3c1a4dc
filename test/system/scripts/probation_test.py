"""Checks that keepalived does not run have no result until they have passed once."""

import pytest

from lab.balancer import BOTH, CHECKERS, ONE, TWO, Balancer, service
from lab.daemon import OPTIONS
from lab.operator_view import Operator
from system.support.script_setups import ADDRESS, HEALTHY, set_health, tracking, wait_priority

BARE = f'"test -e {HEALTHY}"\nuser nobody'
FORMS = {
    "no path": (BARE, "it has no path and its user is not root; write /usr/bin/test in place of test"),
    "redirection": (f'"< {HEALTHY}"', "keepalived does not run a redirection"),
    "numeric user": (f'"/usr/bin/test -e {HEALTHY}"\nuser 65534', "write the name of the user"),
}
EXCUSED, WORKS = "has never passed, and has no result", "works, and its failures count from now on"
HANDOVER = "--handover=5"


def stop_parent(node):
    node.daemon.signal(15)
    node.daemon.wait_parent_exit()


@pytest.mark.parametrize("form", FORMS)
def test_a_check_that_keepalived_disables_counts_once_it_has_passed(node, binaries, tmp_path, form):
    command, text = FORMS[form]
    operator = Operator(binaries["ours"], tmp_path)
    node.start(tracking("init_fail", command=command))
    node.wait_holds(ADDRESS)
    node.lab.watch.poll(lambda: text in operator.ask(node, "health")[1], 10, "the warning")
    set_health(node, True)
    node.daemon.wait_logged(WORKS)
    node.lab.watch.poll(lambda: EXCUSED not in operator.ask(node, "health")[1], 10, "the end of the warning")
    node.reload()
    node.daemon.wait_logged("considered successful on reload")
    set_health(node, False)
    node.lab.watch.until(lambda: node.daemon.states()[-1] == "FAULT", 10, "the fault")


@pytest.mark.parametrize(("track", "priority"), (("chk weight -20", 100), ("chk weight 20", 100),
                                                 ("chk weight 20 reverse", 100), ("chk weight 0 reverse", 100)))
def test_a_check_on_probation_adds_no_weight(node, track, priority):
    node.start(tracking(track=track, command=BARE))
    node.daemon.wait_logged(EXCUSED)
    node.wait_holds(ADDRESS)
    wait_priority(node, priority)


def test_a_reversed_check_causes_a_fault_at_its_first_success(node):
    node.start(tracking(track="chk weight 0 reverse", command=BARE))
    node.wait_holds(ADDRESS)
    set_health(node, True)
    node.daemon.wait_state("FAULT")


def test_a_handover_neither_ends_nor_renews_a_probation(node):
    text, options = tracking(command=BARE), (*OPTIONS, HANDOVER)
    node.start(text, options=options)
    node.wait_holds(ADDRESS)
    stop_parent(node)
    node.start(text, options=options).wait_logged("resumed as MASTER")
    node.lab.watch.observe(1.5)
    assert "FAULT" not in node.daemon.states()
    set_health(node, True)
    node.daemon.wait_logged(WORKS)
    set_health(node, False)
    node.daemon.wait_state("FAULT")
    stop_parent(node)
    node.start(text, options=options).wait_logged("Script `chk` now returning 1")
    assert not node.daemon.logged(EXCUSED)


@pytest.mark.parametrize("more", ("", "misc_dynamic"))
def test_a_misc_check_on_probation_keeps_its_servers_and_their_weights(lab, binaries, tmp_path, more):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    check = f'MISC_CHECK {{\n misc_path "< {HEALTHY}"\n {more}\n }}'
    balancer.start(service("192.0.2.1 80", check, ONE, TWO, more=" alpha"))
    balancer.wait(BOTH)
    balancer.stays(BOTH)
    assert EXCUSED in Operator(binaries["ours"], tmp_path).ask(balancer.node, "health")[1]


def test_a_handover_neither_ends_nor_renews_the_probation_of_a_misc_check(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    node, options = balancer.node, (*CHECKERS, HANDOVER)
    text = service("192.0.2.1 80", f"MISC_CHECK {{\n misc_path {BARE}\n }}", ONE, TWO)
    balancer.start(text, options).wait_logged(EXCUSED)
    stop_parent(node)
    balancer.start(text, options).wait_logged(EXCUSED)
    balancer.stays(BOTH)
    set_health(node, True)
    node.daemon.wait_logged(WORKS)
    stop_parent(node)
    set_health(node, False)
    balancer.start(text, options).wait_logged("1 virtual servers keep their state")
    balancer.wait({})
    balancer.stays({})
