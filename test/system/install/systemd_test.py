"""The unit under a real systemd: what a kill, a stop and a restart mean."""

import contextlib
import time

import pytest

from lab import config, user_manager

pytestmark = pytest.mark.skipif(not user_manager.is_available(), reason="needs systemd and a writable cgroup2")

ADDRESS = config.V3.virtual_address
PLAIN = config.pair(config.V3, 1, 150)
STARTING = "Starting Keepalived"
RESTART = "systemctl --user restart keepalived"


@pytest.fixture
def service(node):
    with contextlib.closing(user_manager.UserManager(node)) as manager:
        yield manager


def with_check(node, text):
    node.namespace.write("/run/lab/check", f"#!/bin/sh\n{text}\n", 0o755)
    script = config.block("vrrp_script chk", "script /run/lab/check", "interval 1", "timeout 600", "weight 1")
    return config.whole(script, config.pair_instance(config.V3, 1, 150, config.block("track_script", "chk")),
                        globals_=("script_user root",))


def has_address(node):
    return f" {ADDRESS}/" in node.run("ip", "-o", "address")


def test_a_daemon_that_is_killed_stays_down(lab, node, service):
    service.start(PLAIN)
    node.wait_holds(ADDRESS)
    node.run("kill", "-KILL", service.show("MainPID"))
    lab.watch.poll(lambda: service.show("SubState") == "failed", 10, "the unit has failed")
    node.wait_lacks(ADDRESS)
    assert service.count_logged(STARTING) == 1


def test_a_drop_in_can_restart_a_daemon_that_is_killed(lab, node, service):
    node.namespace.write("/run/lab/units/keepalived.service.d/site.conf", "[Service]\nRestart=on-failure\n")
    service.start(PLAIN)
    node.run("kill", "-KILL", service.show("MainPID"))
    lab.watch.poll(lambda: service.count_logged("Startup complete") == 2, 20, "a second start")


def test_a_daemon_that_crashes_is_started_again(lab, node, service):
    service.start(PLAIN)
    node.run("kill", "-ABRT", service.show("MainPID"))
    lab.watch.poll(lambda: service.count_logged("Startup complete") == 2, 20, "a second start")


def test_the_unit_has_no_watchdog_that_a_pause_could_trip(service):
    service.start(PLAIN)
    assert service.show("WatchdogUSec") == "0"


def test_the_unit_sets_each_variable_of_its_command_and_a_file_takes_precedence(node, service):
    service.start(PLAIN, "--handover")
    environment = node.run("cat", f"/proc/{service.show('MainPID')}/environ").split("\0")
    assert {"KEEPALIVED_OPTIONS=", "SEMPERVIVUM_ARGS=--handover"} <= set(environment)


def test_systemd_does_not_stop_the_service_if_a_child_is_killed_for_lack_of_memory(service):
    service.start(PLAIN)
    assert service.show("OOMPolicy") == "continue"


def test_a_program_that_a_notify_script_has_started_outlives_the_stop(lab, node, service):
    node.namespace.write("/run/lab/notify", "#!/bin/sh\nsetsid sleep 500 >/dev/null 2>&1 &\n", 0o755)
    service.start(config.whole(config.pair_instance(config.V3, 1, 150, "notify_master /run/lab/notify"), globals_=("script_user root",)))
    lab.watch.poll(lambda: node.run("pgrep", "-x", "sleep", check=False), 10, "the program")
    service.request("stop")
    (program,) = node.run("pgrep", "-x", "sleep", check=False).split()
    assert service.show("ActiveState") == "inactive"
    node.run("kill", program)


@pytest.mark.parametrize("options", ("", "--handover"))
def test_a_check_restarts_the_daemon_once_a_second_and_without_end(lab, node, service, options):
    text = with_check(node, f"[ ! -e /run/lab/dead ] || {RESTART}")
    service.start(text, options)
    began = time.monotonic()
    node.namespace.write("/run/lab/dead", "")
    lab.watch.poll(lambda: service.count_logged(STARTING) >= 8, 60, "more starts than systemd allows by default")
    assert time.monotonic() - began > 6


@pytest.mark.parametrize("options", ("", "--handover"))
@pytest.mark.parametrize("verbs", (["stop"], ["restart", "stop"]), ids=" and ".join)
def test_no_check_is_left_that_could_undo_a_stop(lab, node, service, options, verbs):
    service.start(with_check(node, f"sleep 500; {RESTART}"), options)
    lab.watch.poll(lambda: node.run("pgrep", "-x", "sleep", check=False), 10, "the check")
    for verb in verbs:
        service.request(verb)
    lab.watch.poll(lambda: not node.run("pgrep", "-x", "check|sleep", check=False), 10, "the end of the checks")
    assert service.show("ActiveState") == "inactive"
    assert service.count_logged(r"Received SIGTERM from pid \d+ \(systemd\)") == len(verbs)


def test_with_handover_a_restart_moves_nothing_and_a_stop_returns_when_the_vip_has_moved(lab, node, peer, service):
    service.start(PLAIN, "--handover")
    node.wait_holds(ADDRESS)
    peer.start(config.pair(config.V3, 2, 100)).wait_state("BACKUP")
    service.request("restart")
    lab.watch.poll(lambda: service.count_logged("resumed as MASTER"), 10, "the handover")
    assert all(change.added for change in node.addresses.changes)
    service.request("stop")
    assert not has_address(node)
    assert service.count_logged("keeps running for a handover") == 1
    assert service.show("Result") == "success"
    peer.wait_holds(ADDRESS)
