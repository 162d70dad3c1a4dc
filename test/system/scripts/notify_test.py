"""Notify scripts: which run, with which arguments, in which order."""

import pytest

from lab import config
from lab.daemon import OPTIONS, PATIENT

LOG = "/run/lab/notified"
SCRIPT = "/run/lab/notify.sh"
RECORD = f"""#!/bin/sh
echo "$@" >> {LOG}
"""
SLOW = f"""#!/bin/bash
echo "begin $@" >> {LOG}
read -t 0.3 nothing <> /run/lab/never
echo "end $@" >> {LOG}
"""
LONG_RUNNING = f"""#!/bin/sh
trap 'echo terminated >> {LOG}; exit' TERM
sleep 777 &
echo started >> {LOG}
wait
"""
ADDRESS = config.V3.virtual_address
EACH_STATE = tuple(f'notify_{state} "{SCRIPT} {state} was entered"'
                   for state in ("backup", "master", "fault", "stop"))
GENERAL = f'notify "{SCRIPT}"'


def notifying(*lines, priority=100):
    return config.whole(config.pair_instance(config.V3, 1, priority, *lines), globals_=("script_user root",))


def notified(node):
    path = node.namespace.path(LOG)
    return path.read_text().splitlines() if path.exists() else []


def wait_notified(node, count, within=5):
    node.lab.watch.until(lambda: len(notified(node)) >= count, within, f"{count} notifications, not {notified(node)}")


def test_each_state_runs_its_notify_script_and_the_generic_script_gets_four_arguments(subject):
    """Within one transition both scripts run at once, so only their set is compared."""
    subject.namespace.write(SCRIPT, RECORD, mode=0o755)
    subject.start(notifying(*EACH_STATE, GENERAL))
    wait_notified(subject, 4)
    subject.cut()
    wait_notified(subject, 6)
    subject.reconnect()
    wait_notified(subject, 10)
    subject.daemon.stop()
    wait_notified(subject, 12)
    steps = ("backup", "master", "fault", "backup", "master", "stop")
    expected = [{f"{step} was entered", f"INSTANCE VI_1 {step.upper()} 100"} for step in steps]
    seen = notified(subject)
    assert [set(seen[at:at + 2]) for at in range(0, len(seen), 2)] == expected


def test_scripts_receive_the_effective_priority(subject):
    subject.namespace.write(SCRIPT, RECORD, mode=0o755)
    chk = config.block("vrrp_script chk", 'script "/usr/bin/true"', "weight 20")
    own = config.pair_instance(config.V3, 1, 100, GENERAL, config.block("track_script", "chk"))
    subject.start(config.whole(chk, own, globals_=("script_user root",)))
    subject.lab.watch.until(lambda: "INSTANCE VI_1 MASTER 120" in notified(subject), 5, "priority 120 is notified")


@pytest.mark.known_problem("order")
def test_a_notify_script_waits_for_the_previous_one(node):
    node.run("mkfifo", "/run/lab/never")
    node.namespace.write(SCRIPT, SLOW, mode=0o755)
    node.start(notifying(*EACH_STATE, GENERAL), options=PATIENT)
    # The scripts of MASTER would be skipped if that state ended before they began.
    wait_notified(node, 5, within=10)
    node.cut()
    node.daemon.wait_state("FAULT")
    wait_notified(node, 12)
    steps = ("backup", "master", "fault")
    calls = [(f"{step} was entered", f"INSTANCE VI_1 {step.upper()} 100") for step in steps]
    seen = notified(node)
    assert [set(seen[at:at + 4]) for at in range(0, 12, 4)] == [
        {f"{edge} {call}" for call in event for edge in ("begin", "end")} for event in calls]


def test_a_queued_notify_script_is_skipped_if_its_state_has_ended(node):
    """notify_master often takes something over, such as a cloud's address, which the peer has by then."""
    node.run("mkfifo", "/run/lab/gate")
    node.namespace.write(SCRIPT, RECORD, mode=0o755)
    node.namespace.write("/run/lab/slow", "#!/bin/sh\nread line < /run/lab/gate\n", mode=0o755)
    node.start(notifying("notify_backup /run/lab/slow", f'notify_master "{SCRIPT} master"', f'notify_fault "{SCRIPT} fault"'),
               options=PATIENT)
    node.wait_holds(ADDRESS)
    node.lab.wait_adverts(15, node.name)
    node.cut()
    node.daemon.wait_state("FAULT")
    node.namespace.path("/run/lab/gate").write_text("\n")
    wait_for(node, "fault")
    assert notified(node) == ["fault"] and node.daemon.logged("is skipped: its state has ended")


def test_a_symlinked_notify_script_gets_the_configured_name_as_argv0(node):
    node.namespace.write(SCRIPT, f'#!/bin/sh\nbasename "$0" >> {LOG}\n', mode=0o755)
    node.run("ln", "-s", "notify.sh", "/run/lab/master.sh")
    node.start(notifying("notify_master /run/lab/master.sh"))
    wait_for(node, "master.sh")


def test_a_script_that_the_startup_script_installs_is_used(subject):
    subject.namespace.write(f"{SCRIPT}.new", RECORD, mode=0o755)
    subject.namespace.write("/run/lab/install", f"#!/bin/sh\nmv {SCRIPT}.new {SCRIPT}\n", mode=0o755)
    instance = config.pair_instance(config.V3, 1, 100, f'notify_master "{SCRIPT} master"')
    subject.start(config.whole(instance, globals_=("script_user root", "startup_script /run/lab/install")))
    wait_for(subject, "master")


def test_a_script_user_may_be_a_number(node):
    node.run("install", "-m", "666", "/dev/null", LOG)
    node.namespace.write(SCRIPT, f"#!/bin/sh\nid -u >> {LOG}\n", mode=0o755)
    node.start(notifying(f"notify_master {SCRIPT} 65534"))
    wait_for(node, "65534")


def start_long_running(node, *lines, options=OPTIONS):
    """notify_master starts a service in the background, and stays in the foreground itself."""
    node.namespace.write(SCRIPT, RECORD, mode=0o755)
    node.namespace.write("/run/lab/long-running", LONG_RUNNING, mode=0o755)
    node.start(notifying("notify_master /run/lab/long-running", *lines), options=options)
    wait_for(node, "started")
    node.lab.wait_adverts(5, node.name)


def wait_for(node, line):
    node.lab.watch.poll(lambda: line in notified(node), 10, f"the notification {line}")


def is_running(node, command):
    return any(line.endswith(command) for line in node.run("ps", "-e", "-o", "args").splitlines())


def test_a_long_running_notify_script_does_not_block_the_generic_one(subject):
    start_long_running(subject, GENERAL)
    wait_for(subject, "INSTANCE VI_1 MASTER 100")


@pytest.mark.parametrize("end", ("stop", "kill"))
def test_a_long_running_notify_script_gets_sigterm_at_exit_but_its_children_do_not(subject, end):
    start_long_running(subject)
    getattr(subject.daemon, end)()
    wait_for(subject, "terminated")
    assert is_running(subject, "sleep 777")


def test_notify_stop_runs_before_a_long_running_script_is_signalled(subject):
    start_long_running(subject, f'notify_stop "{SCRIPT} stop"')
    subject.daemon.stop()
    wait_for(subject, "terminated")
    assert notified(subject) == ["started", "stop", "terminated"]


def test_a_notify_script_still_queued_at_the_stop_finishes_before_notify_stop(node):
    node.namespace.write("/run/lab/demote", f"#!/bin/sh\nsleep 1.2\necho demoted >> {LOG}\n", mode=0o755)
    start_long_running(node, "notify_fault /run/lab/demote", f'notify_stop "{SCRIPT} stop"',
                       options=(*OPTIONS, "--notify-wait=4"))
    node.cut()
    node.daemon.wait_state("FAULT")
    node.daemon.stop()
    wait_for(node, "terminated")
    assert notified(node) == ["started", "demoted", "stop", "terminated"]


def test_a_long_running_notify_script_survives_a_handover(node):
    options = (*OPTIONS, "--handover=10")
    start_long_running(node, options=options)
    old = node.daemon
    old.signal(15)
    old.wait_parent_exit()
    node.start(notifying("notify_master /run/lab/long-running"), options=(*OPTIONS, "--handover=1"))
    old.wait_logged("Handed over to process")
    old.wait_exit()
    node.lab.wait_adverts(3, node.name)
    assert notified(node) == ["started"] and is_running(node, "/run/lab/long-running")
    node.daemon.stop_without_successor()
    wait_for(node, "terminated")


def test_a_long_running_notify_script_is_signalled_if_a_handover_has_no_successor(node):
    start_long_running(node, options=(*OPTIONS, "--handover=1"))
    node.daemon.stop_without_successor()
    wait_for(node, "terminated")
