"""A platform runs a daemon with its own pid files for each router. Its stop leaves no file, but a restart keeps the events."""

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.keepalivedctl import CTL, ctl, ctl_beside
from system.support.status_setups import started

DIRECTORY = "/run/routers"
PID_FILE = f"{DIRECTORY}/7.pid"
OWN = (*OPTIONS, "-p", PID_FILE, "-r", f"{DIRECTORY}/7-vrrp.pid")
MASTER = config.pair(config.V3, 1, 200, "use_vmac")


@pytest.fixture
def node(lab, binaries):
    made = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})
    made.run("mkdir", DIRECTORY)
    return made


def files(node):
    return node.run("ls", "-A", DIRECTORY).split()


def expect_events_after_a_start(node, options=OWN, socket=f"{DIRECTORY}/7.sock"):
    started(node, MASTER, options=options)
    node.lab.watch.poll(lambda: "stops at the request of" in ctl(node, "--socket", socket, "events")[1], 10, "the earlier events")


@pytest.mark.parametrize("more", ((), ("--handover=1",)), ids=("plain", "handover without a successor"))
def test_a_platforms_stop_leaves_no_file(lab, node, more):
    started(node, MASTER, options=(*OWN, *more)).wait_state("MASTER")
    lab.watch.poll(lambda: "7.events" in files(node), 10, "the events are stored")
    assert node.daemon.stop_without_successor() == 0
    assert files(node) == []


def test_a_platforms_stop_during_the_first_election_leaves_no_file(node):
    started(node, MASTER.replace("advert_int 0.1", "advert_int 30"), options=OWN)
    assert "7-vrrp.pid.starts" in files(node)
    assert node.daemon.stop() == 0
    assert files(node) == []


def test_a_handover_keeps_the_events_of_a_daemon_with_its_own_pid_file(node):
    options = (*OWN, "--handover=10")
    old = started(node, MASTER, options=options)
    old.wait_state("MASTER")
    old.signal(15)
    old.wait_parent_exit()
    expect_events_after_a_start(node, options)
    node.daemon.kill()


def test_a_stop_by_a_script_keeps_the_events(node):
    node.namespace.write("/run/lab/stop", f"#!/bin/sh\nkill $(cat {PID_FILE})\nread -r _ </run/lab/go\n", 0o755)
    node.run("mkfifo", "/run/lab/go")
    instance = config.pair_instance(config.V3, 1, 200, "notify_master /run/lab/stop")
    node.start(config.whole(instance, globals_=("script_user root",)), OWN).wait_logged("Stopping")
    node.run("sh", "-c", "echo 1<>/run/lab/go")
    node.daemon.wait_parent_exit()
    expect_events_after_a_start(node)


def test_a_stop_of_a_unit_with_notifications_keeps_the_events(node):
    started(node, MASTER, options=OWN, prefix=("env", "NOTIFY_SOCKET=/run/lab/notify")).stop()
    expect_events_after_a_start(node)


def test_a_stop_by_systemd_keeps_the_events(node):
    started(node, MASTER, options=OWN)
    # The process of a script has the name of its file.
    node.namespace.write("/run/lab/systemd", f"#!/bin/sh\npid=$(cat {PID_FILE})\nkill $pid\ntail --pid=$pid -f /dev/null\nexit\n", 0o755)
    node.run("/run/lab/systemd")
    node.daemon.wait_exit()
    expect_events_after_a_start(node)


@pytest.mark.parametrize("pid_file, socket", (("/run/keepalived.pid", "/run/keepalived/status.sock"),
                                              ("/var/run/keepalived.pid", "/run/keepalived.sock")))
def test_a_daemon_that_names_the_systems_pid_file_keeps_its_events(node, pid_file, socket):
    options = (*OPTIONS, "-p", pid_file)
    started(node, MASTER, options=options).stop()
    expect_events_after_a_start(node, options, socket)
