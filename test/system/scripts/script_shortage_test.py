"""Scripts that cannot be started for lack of resources, and scripts that hang in their exec."""

import contextlib
import resource
import time

import pytest

from lab import config
from system.support import strace

ADDRESS = config.V3.virtual_address
HANGING, LOCAL, NOTIFY = "/run/lab/hanging", "/run/lab/local", "/run/lab/notify"
RUNS, NOTIFIED = "/run/lab/runs", "/run/lab/notified"


@pytest.fixture
def ours(lab, binaries):
    node = lab.node("a", binaries["ours"])
    node.namespace.write(HANGING, "#!/bin/sh\n", mode=0o755)
    node.namespace.write(LOCAL, f"#!/bin/sh\necho run >> {RUNS}\n", mode=0o755)
    node.namespace.write(NOTIFY, f"#!/bin/sh\necho $3 >> {NOTIFIED}\n", mode=0o755)
    return node


def tracking(*tracks):
    scripts = [config.block(f"vrrp_script {name}", f"script {path}", "interval 1", "timeout 2")
               for name, path in (("hanging", HANGING), ("local", LOCAL))]
    own = config.pair_instance(config.V3, 1, 100, config.block("track_script", *tracks), f"notify {NOTIFY}")
    return config.whole(*scripts, own, globals_=("script_user root",))


def words(node, path):
    file = node.namespace.path(path)
    return file.read_text().split() if file.exists() else []


def wait_notified(node, *states):
    node.lab.watch.poll(lambda: words(node, NOTIFIED) == list(states), 10, f"the notifications {states}")


@contextlib.contextmanager
def no_descriptors(node):
    vrrp = node.daemon.child()
    limits = resource.prlimit(vrrp, resource.RLIMIT_NOFILE)
    resource.prlimit(vrrp, resource.RLIMIT_NOFILE, (3, limits[1]))
    yield
    resource.prlimit(vrrp, resource.RLIMIT_NOFILE, limits)


def test_running_out_of_descriptors_fails_no_track_script_and_only_delays_notify_scripts(ours):
    ours.start(tracking("local"))
    wait_notified(ours, "BACKUP", "MASTER")
    with no_descriptors(ours):
        ours.daemon.wait_logged("Track script local cannot be started for now")
        ours.lab.watch.observe(2)
        assert ours.daemon.states() == ["BACKUP", "MASTER"]
        ours.cut()
        ours.daemon.wait_logged("cannot run notify script .* for now")
    wait_notified(ours, "BACKUP", "MASTER", "FAULT")
    ours.daemon.wait_logged("Track script local runs again")
    assert sum("Track script local cannot" in line for line in ours.daemon.log) == 1


def test_a_script_that_hangs_in_its_exec_delays_neither_other_scripts_nor_the_stop(ours):
    with ours.namespace.lease(HANGING):
        ours.start(tracking("hanging weight -1", "local"))
        ours.wait_holds(ADDRESS)
        ours.daemon.wait_logged(r"VRRP_Script\(hanging\) timed_out")
        before = len(words(ours, RUNS))
        ours.lab.watch.poll(lambda: len(words(ours, RUNS)) >= before + 3, 6, "three more runs")
        assert ours.daemon.states() == ["BACKUP", "MASTER"]
        began = time.monotonic()
        assert ours.daemon.stop() == 0
        assert time.monotonic() - began < 3
        wait_notified(ours, "BACKUP", "MASTER", "STOP")


def test_a_script_runs_again_when_its_exec_no_longer_hangs(ours):
    with ours.namespace.lease(HANGING):
        ours.start(tracking("hanging"))
        ours.daemon.wait_state("FAULT")
    ours.wait_holds(ADDRESS)


def test_a_script_process_stuck_before_its_exec_does_not_block_the_next_run(ours):
    ours.start(tracking("local").replace(f"notify {NOTIFY}", ""))
    ours.wait_holds(ADDRESS)
    trace = ours.namespace.path("/run/lab/trace")
    # setpgid is the first system call of a script's process.
    with strace.attached(ours.daemon.child(), "-f", "-o", trace, "-e", "trace=setpgid", "-e", "inject=setpgid:delay_enter=60s"):
        ours.lab.watch.poll(lambda: trace.read_text().count("setpgid(") > 1, 15, "the next run", 0.1)
    ours.daemon.wait_states(["BACKUP", "MASTER", "FAULT", "BACKUP", "MASTER"], 15)
