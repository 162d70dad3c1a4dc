"""A start beside a daemon that runs or stops, and the log of a stop."""

import signal
import time

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG, OPTIONS

ADDRESS = config.V3.virtual_address
INSTANCE = config.pair_instance(config.V3, 1, 150)
PLAIN = config.whole(INSTANCE)
OWN_PID_FILE = (*OPTIONS, "-p", "/run/other.pid")
WAITING = "Waiting for the previous daemon to stop"


def with_check(node, text):
    node.namespace.write("/run/lab/check", f"#!/bin/sh\n{text}\n", 0o755)
    script = config.block("vrrp_script chk", "script /run/lab/check", "interval 1", "timeout 60")
    return config.whole(script, config.pair_instance(config.V3, 1, 150, config.block("track_script", "chk")),
                        globals_=("script_user root",))


def start_master(node, text=PLAIN):
    daemon = node.start(text)
    node.wait_holds(ADDRESS)
    node.addresses.changes.clear()
    return daemon


def assert_undisturbed(node, daemon):
    node.lab.wait_adverts(3, node.name)
    assert not node.addresses.changes and not daemon.logged("Respawning")


def test_a_second_start_with_only_a_pid_file_of_its_own_is_refused(subject):
    first = start_master(subject)
    second = subject.start(PLAIN, options=OWN_PID_FILE)
    assert second.wait_exit() == 0
    assert second.logged("daemon is already running")
    assert_undisturbed(subject, first)


def test_a_second_start_is_refused_if_the_pid_file_was_removed(subject):
    first = start_master(subject)
    subject.run("rm", "/run/keepalived.pid")
    second = subject.start(PLAIN)
    assert second.wait_exit() == 0
    assert second.logged("daemon is already running")
    assert_undisturbed(subject, first)


def test_a_second_start_with_a_wrong_file_cleans_up_nothing(node):
    first = start_master(node)
    assert node.start(PLAIN.replace("virtual_router_id", "virtual_router_idd"), options=OWN_PID_FILE).wait_exit() == 2
    assert_undisturbed(node, first)


def test_a_reload_of_a_second_daemon_does_not_kill_the_child_of_the_first(node):
    first = start_master(node)
    second = node.start(config.whole(config.bfd_session("10.9.0.2")), options=OWN_PID_FILE)
    second.wait_logged("Startup complete")
    node.reload(PLAIN)
    second.wait_logged("Reload failed", within=30)
    assert_undisturbed(node, first)


def stop_slowly(node):
    """Returns a daemon whose stop lasts until /run/lab/go exists."""
    node.namespace.write("/run/lab/slow", "#!/bin/sh\nuntil [ -e /run/lab/go ]; do sleep 0.05; done\n", 0o755)
    first = start_master(node, config.whole(INSTANCE, globals_=("script_user root", "shutdown_script /run/lab/slow",
                                                                "shutdown_script_timeout 60")))
    first.signal(signal.SIGTERM)
    return first


def test_a_start_waits_for_a_predecessor_that_is_stopping(node):
    first = stop_slowly(node)
    second = node.start(PLAIN)
    second.wait_logged(WAITING)
    node.lab.watch.observe(1)
    assert not second.states()
    node.namespace.write("/run/lab/go", "")
    assert first.wait_exit() == 0
    second.wait_state("MASTER")
    assert second.stop() == 0
    assert not list(node.namespace.path("/run").glob("keepalived.pid*"))


def test_a_start_that_waits_can_be_stopped(node):
    first = stop_slowly(node)
    second = node.start(PLAIN)
    second.wait_logged(WAITING)
    assert second.stop() == 0
    assert second.logged("^Received SIGTERM") and node.namespace.path("/run/keepalived.pid").exists()
    node.namespace.write("/run/lab/go", "")
    assert first.wait_exit() == 0


def test_a_check_that_restarts_the_daemon_without_systemd_causes_one_start_a_second(node):
    began = time.monotonic()
    node.start(with_check(node, f"echo >>/run/lab/runs; kill $(cat /run/keepalived.pid); {BINARY} -f {CONFIG}"))
    runs = node.namespace.path("/run/lab/runs")
    node.lab.watch.poll(lambda: runs.exists() and len(runs.read_text()) >= 5, 30, "five starts")
    assert time.monotonic() - began >= 4


@pytest.mark.parametrize("name", ("TERM", "INT"))
def test_the_log_names_the_check_that_has_stopped_the_daemon(node, name):
    daemon = node.start(with_check(node, f"kill -{name} $(cat /run/keepalived.pid); sleep 30"))
    assert daemon.wait_exit() == 0
    assert daemon.logged(rf"^Received SIG{name} from pid \d+ \(check\), uid 0, a child of pid \d+ ")
    assert daemon.logged("^Stopping$")
    assert daemon.logged("^Check script /run/lab/check is running at the stop, and may finish")
    assert node.run("pgrep", "-x", "check")
