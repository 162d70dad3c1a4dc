"""Tracked scripts: what they do to the priority and the state, and what they never do."""

import pytest

from lab import config, oracle
from system.support.script_setups import ADDRESS, HEALTHY, set_health, tracking, wait_priority

RUNS = "/run/lab/runs"


@pytest.mark.parametrize("track, good, bad", (
    ("chk weight -20", 100, 80),
    ("chk weight 20", 120, 100),
    ("chk weight -20 reverse", 100, 120),
    ("chk weight 20 reverse", 80, 100),
    ("chk weight -250", 100, 1),
    ("chk weight 250", 254, 100),
))
def test_a_weight_changes_the_priority_while_the_script_fails_or_succeeds(subject, track, good, bad):
    set_health(subject, True)
    subject.start(tracking(track=track))
    wait_priority(subject, good)
    set_health(subject, False)
    wait_priority(subject, bad)
    set_health(subject, True)
    wait_priority(subject, good)
    assert subject.daemon.states()[-1] == "MASTER"


# With each of these results, the weight would lower the priority of any other router.
@pytest.mark.parametrize("track, succeeds", (("chk weight -20", False), ("chk weight 20 reverse", True)))
def test_an_owner_keeps_its_priority_whatever_its_scripts_return(subject, track, succeeds):
    set_health(subject, succeeds)
    subject.start(tracking(track=track, priority=config.OWNER))
    wait_priority(subject, 255)
    subject.lab.watch.observe(2.5)
    assert {advert.priority for advert in subject.lab.capture.adverts()} == {255}


def test_an_unweighted_script_causes_a_fault_until_it_succeeds(subject):
    set_health(subject, True)
    subject.start(tracking())
    subject.wait_holds(ADDRESS)
    set_health(subject, False)
    subject.daemon.wait_state("FAULT")
    subject.wait_lacks(ADDRESS)
    set_health(subject, True)
    subject.wait_holds(ADDRESS)
    subject.daemon.wait_states(["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER"])


def test_entering_fault_sends_two_priority_0_adverts(node):
    set_health(node, True)
    node.start(tracking())
    node.wait_holds(ADDRESS)
    set_health(node, False)
    node.daemon.wait_state("FAULT")
    node.lab.watch.observe(0.3)
    assert [advert.priority for advert in node.lab.capture.adverts()].count(0) == 2


def recording(result):
    """A command that notes each of its runs and then exits as `result` does."""
    return f'"{config.SHELL} -c \'date +%s.%N >> {RUNS}; {result}\'"'


def runs_since(node, moment):
    path = node.namespace.path(RUNS)
    stamps = map(float, path.read_text().split()) if path.exists() else ()
    return [stamp for stamp in stamps if stamp >= moment]


def test_rise_and_fall_set_how_many_script_runs_change_the_state(subject):
    set_health(subject, True)
    subject.start(tracking("weight -20", "fall 3", "rise 2", command=recording(f"test -e {HEALTHY}")))
    wait_priority(subject, 100)
    for good, priority, count in ((False, 80, 3), (True, 100, 2)):
        before = len(runs_since(subject, 0))
        set_health(subject, good)
        wait_priority(subject, priority)
        changed = next(advert.stamp for advert in reversed(subject.lab.capture.adverts())
                       if advert.priority != priority)
        assert sum(stamp <= changed + 0.1 for stamp in runs_since(subject, 0)[before:]) == count


def test_init_fail_keeps_an_instance_from_becoming_master_until_its_script_succeeds(subject):
    subject.start(tracking("init_fail"))
    subject.lab.watch.observe(2)
    assert not subject.lab.capture.adverts()
    set_health(subject, True)
    subject.wait_holds(ADDRESS)


def test_a_script_runs_at_once_and_then_on_its_interval(node):
    node.start(tracking(command=recording("true")))
    node.lab.watch.until(lambda: len(runs_since(node, 0)) >= 5, 10, "five runs")
    stamps = runs_since(node, 0)
    assert stamps[4] - stamps[0] == pytest.approx(4, abs=0.5)


def processes(node):
    return node.run("ps", "-e", "-o", "args").splitlines()


def test_a_hanging_script_is_killed_with_its_process_group_and_counts_as_failed(subject):
    hanging = f'"{config.SHELL} -c \'sleep 1234 & sleep 4321\'"'
    set_health(subject, True)
    subject.start(tracking("interval 30", "timeout 1", "weight -20", command=hanging))
    wait_priority(subject, 80)
    subject.lab.watch.until(lambda: not [line for line in processes(subject) if "sleep" in line], 5,
                            "the end of the script's processes")


@pytest.mark.alone
def test_a_script_that_ignores_sigterm_is_killed_and_no_advert_is_late(node, slack):
    stubborn = '"/bin/sh -c \'trap : TERM; while :; do sleep 1234; done\'"'
    node.start(tracking("timeout 1", "weight -20", command=stubborn))
    wait_priority(node, 80)
    node.lab.watch.observe(4)
    assert oracle.worst_lateness(node.lab.capture.adverts(), 0.1) < 0.01 * slack


@pytest.mark.parametrize("command, message", (
    ("/run/lab/missing", r"[Uu]nable to access script|cannot be accessed"),
    ("no-such-command", r"Cannot find script no-such-command in path"),
    (HEALTHY, r"is not executable"),
), ids=("missing", "not in PATH", "not executable"))
def test_a_script_that_cannot_run_is_reported_and_disabled(subject, command, message):
    set_health(subject, True)
    subject.start(tracking(command=f'"{command}"'))
    subject.wait_holds(ADDRESS)
    assert subject.daemon.logged(message), subject.daemon.log


@pytest.mark.parametrize("secured", (True, False))
def test_an_unsafe_script_is_run_only_without_script_security(subject, secured):
    subject.namespace.write("/run/lab/unsafe", "#!/bin/sh\nexit 1\n", mode=0o777)
    security = ("script_user root", *(("enable_script_security",) if secured else ()))
    subject.start(tracking("weight -20", command='"/run/lab/unsafe"', globals_=security))
    wait_priority(subject, 100 if secured else 80)
    assert subject.daemon.logged("Unsafe permissions found for script '/run/lab/unsafe'" +
                                 (" - disabling" if secured else r"\."))


def test_a_script_below_bin_is_safe_on_a_merged_usr_system(node):
    set_health(node, True)
    security = ("script_user root", "enable_script_security")
    node.start(tracking("weight -20", command=f'"/bin/test -e {HEALTHY}"', globals_=security))
    wait_priority(node, 100)
    set_health(node, False)
    wait_priority(node, 80)


def test_a_script_runs_as_its_user(subject):
    note = '"/bin/sh -c \'id -un >> /tmp/who; true\'"'
    subject.start(tracking("user nobody", command=note))
    who = subject.namespace.path("/tmp/who")
    subject.lab.watch.until(lambda: who.exists() and who.read_text(), 5, "a run")
    assert who.read_text().split()[0] == "nobody"


def test_the_log_explains_exit_status_127(node):
    node.start(tracking(command="\"/bin/sh -c no-such-command\""))
    node.daemon.wait_logged("Track script chk: exit status 127 .a command in the script was not found")
