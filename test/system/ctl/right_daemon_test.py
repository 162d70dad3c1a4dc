"""keepalivedctl reaches the intended daemon, and reports no success for one that it has not reached."""

import json
import os
import signal
import subprocess

import pytest

from lab import config
from lab.daemon import OPTIONS, Daemon
from system.support.keepalivedctl import CTL, ctl_beside

CONF = "/run/lab/keepalived.conf"
ADDRESS = config.V3.virtual_address
MASTER = config.pair(config.V3, 1, 200)
OTHER = ("-p", "/run/lab/other.pid", "-r", "/run/lab/other_vrrp.pid")


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/var/lib",))


def ctl(node, *words, before=()):
    done = subprocess.run(node.namespace.command(*before, CTL, *words), capture_output=True, text=True, timeout=60)
    return done.returncode, done.stdout + done.stderr


def start_second(node):
    """Starts a daemon with its own pid files and another virtual router."""
    instance = config.instance("advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.101"), vrid=52)
    node.namespace.write("/run/lab/other.conf", config.whole(instance))
    second = Daemon(node.namespace, node.lab.watch, options=(*OPTIONS, *OTHER, "-f", "/run/lab/other.conf"))
    second.wait_state("MASTER")
    return second


@pytest.mark.parametrize("line, options, pid_file", (
    ("instance blue\n", (), "/run/keepalived/keepalived_blue.pid"),
    ("use_pid_dir\n", (), "/run/keepalived/keepalived.pid"),
    ("", OTHER, OTHER[1])), ids=("instance", "use_pid_dir", "pid"))
def test_keepalivedctl_finds_the_only_running_daemon(node, line, options, pid_file):
    node.start(line + MASTER, options=(*OPTIONS, *options)).wait_state("MASTER")
    assert ctl(node, "master", "VI_1") == (0, "MASTER\n")
    status, text = ctl(node, "maintenance", "on")
    assert status == 1 and "nobody took over" in text and text.count("--force") == 1 and "keepalivedctl doctor" in text
    assert text.index("stopped, in FAULT or in maintenance") < text.index("packet filter")
    status, text = ctl(node, "-s", "/run/lab/typo.sock", "maintenance", "on")
    assert status == 1 and "were not put in maintenance:\n  -s /run/" in text
    node.namespace.write(CONF, line + MASTER + "}}{{")
    status, text = ctl(node, "reload", "--force", before=("env", f"MAINPID={node.run('cat', pid_file).strip()}"))
    assert status == 1 and "refused" in text


def test_keepalivedctl_lists_the_daemons_if_several_run(node):
    node.start("instance blue\n" + MASTER).wait_state("MASTER")
    second = start_second(node)
    try:
        for words in (("show",), ("reload",), ("maintenance", "on")):
            status, text = ctl(node, *words)
            assert status == 3 and "-s /run/keepalived/keepalived_blue.sock (pid" in text and "-s /run/lab/other.sock" in text
        node.daemon.stop()
        node.start(MASTER).wait_state("MASTER")
        status, text = ctl(node, "maintenance", "on", "--force")
        assert status == 1 and "-s /run/lab/other.sock" in text
        node.wait_lacks(ADDRESS)
        assert ctl(node, "-s", "/run/lab/other.sock", "maintenance", "on", "--force")[0] == 0
    finally:
        second.close()


def test_passing_the_default_pid_file_keeps_the_legacy_socket_and_maintenance_paths(node):
    node.run("mkdir", "-p", "/var/lib/keepalived/run")
    node.namespace.write("/var/lib/keepalived/run/keepalived.maintenance", json.dumps(
        {"version": 1, "maintenance": [{"instance": "", "by": "root", "since": 1.8e9, "until": 0, "awaits_other": False}]}))
    node.start(MASTER, options=(*OPTIONS, "-p", "/run/keepalived.pid")).wait_state("FAULT")
    assert ctl(node, "-s", "/run/keepalived/status.sock", "master", "VI_1") == (1, "FAULT\n")
    assert ctl(node, "-s", "/run/keepalived.sock", "maintenance", "off")[0] == 0
    node.wait_holds(ADDRESS)
    node.daemon.stop()
    assert not node.namespace.path("/run/keepalived.sock").is_symlink()


def test_names_are_looked_up_in_the_configuration_of_a_stopped_daemon(node):
    text = "instance blue\n" + MASTER + config.block("vrrp_sync_group G", config.block("group", "VI_1"))
    node.namespace.write(CONF, text)
    for words in (("G",), ("H", "--config", CONF)):
        status, output = ctl(node, "maintenance", "on", *words)
        assert status == 2 and "--config" in output
    assert ctl(node, "maintenance", "on", "G", "--config", CONF) == (
        0, "keepalived is not running: VI_1 will be in maintenance when it starts\n")
    node.start(text).wait_state("FAULT")


@pytest.mark.parametrize("hung", ("parent", "child"))
def test_a_hung_daemon_is_reported_and_does_not_execute_the_command_later(node, hung):
    node.start(MASTER).wait_state("MASTER")
    child = node.daemon.child()
    node.daemon.freeze() if hung == "parent" else os.kill(child, signal.SIGSTOP)
    try:
        answers = [ctl(node, "maintenance", "on", "--force"), ctl(node, "reload")]
    finally:
        node.daemon.thaw() if hung == "parent" else os.kill(child, signal.SIGCONT)
    assert [status for status, _ in answers] == [3, 3] and all("answer" in text for _, text in answers)
    assert ctl(node, "maintenance", "off") == (0, "nothing is in maintenance\n")


def test_a_query_after_a_command_returns_no_stale_status(node):
    node.start(MASTER).wait_state("MASTER")
    node.run("sh", "-ec", f"{CTL} master VI_1; {CTL} maintenance on --force; test $({CTL} master VI_1) = FAULT")


def test_many_concurrent_requests_are_all_answered(node):
    node.start(MASTER).wait_state("MASTER")
    assert ctl(node, "master", "VI_1")[0] == 0
    assert node.run("sh", "-c", f"for n in $(seq 10); do {CTL} master VI_1 2>&1 & done; wait").split() == ["MASTER"] * 10
