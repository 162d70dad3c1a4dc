"""keepalivedctl server: overrides of real servers, and how long they last."""

import json
import os
import re
import signal
import subprocess

import pytest

from lab.balancer import BOTH, ONE, TWO, Balancer, service, tcp
from lab.namespace import children
from system.support.keepalivedctl import CTL, ctl, ctl_beside

SERVICE = "192.0.2.1:80"
NAME = "[192.0.2.1]:tcp:80"
TEXT = service("192.0.2.1 80", tcp(), ONE, TWO, more=" alpha")
DRAINED = {ONE: 0, TWO: 1}


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path, binds={CTL: ctl_beside(binaries["ours"])})
    for number in (1, 2, 3):
        made.serve(f"127.0.1.{number}")
    yield made
    made.kernel.close()


@pytest.fixture
def balancing(balancer):
    balancer.start(TEXT)
    balancer.wait(BOTH)
    return balancer


def server_command(balancer, *words, **how):
    return ctl(balancer.node, "server", *words, **how)


def waiting(balancer, *words):
    """Returns the waiting command, after it has printed the completed steps."""
    process = subprocess.Popen(balancer.node.namespace.command(CTL, "server", *words), stdout=subprocess.PIPE,
                               stderr=subprocess.PIPE, text=True)
    assert "drain" in process.stdout.readline()
    return process


def shown(balancer, server=ONE):
    (one,) = (line for line in ctl(balancer.node, "servers")[1].splitlines() if server.split(":")[0] in line)
    return one


def test_a_real_server_stays_drained_until_the_ready_command(balancing):
    assert server_command(balancing, "drain", SERVICE, ONE) == (0, f"[127.0.1.1]:tcp:8001 of {NAME}: drain\n", "")
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == DRAINED
    assert re.search(r" drain +0 .*keepalivedctl, root", shown(balancing))
    status, output, _ = ctl(balancing.node, "health")
    assert status == 1 and "1 server is draining" in output
    balancing.reload(TEXT.replace("retry 0", "retry 1"))
    balancing.stays(DRAINED, 1)
    os.kill(balancing.node.daemon.child("Healthcheck"), signal.SIGKILL)
    balancing.stays(DRAINED, 2)
    balancing.node.daemon.stop()
    balancing.start(TEXT)
    balancing.wait(DRAINED)
    assert server_command(balancing, "ready", SERVICE, ONE)[0] == 0
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == BOTH


def test_a_real_server_set_to_off_leaves_ipvs_but_is_still_checked(balancing):
    assert server_command(balancing, "off", SERVICE, "127.0.1.1")[0] == 0
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == {TWO: 1}
    assert " off " in shown(balancing)
    balancing.reload(TEXT.replace("retry 0", "retry 1"))
    balancing.stays({TWO: 1}, 1)
    assert server_command(balancing, "ready", SERVICE, ONE)[0] == 0
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == BOTH


def test_a_reload_that_removes_a_server_drops_its_override(balancing):
    assert server_command(balancing, "drain", SERVICE, ONE)[0] == 0
    balancing.reload(service("192.0.2.1 80", tcp(), TWO, more=" alpha"))
    balancing.wait({TWO: 1})
    balancing.reload(TEXT)
    balancing.wait(BOTH)


def test_concurrent_commands_cannot_drain_the_last_real_server_without_force(balancing):
    commands = [subprocess.Popen(balancing.node.namespace.command(CTL, "server", "drain", SERVICE, one),
                                 stderr=subprocess.PIPE, text=True) for one in (ONE, TWO)]
    output = [command.communicate(timeout=30)[1] for command in commands]
    assert sorted(command.returncode for command in commands) == [0, 1]
    assert f"{NAME} would lose its quorum without" in "".join(output)
    assert sorted(balancing.kernel.servers("tcp 192.0.2.1:80").values()) == [0, 1]
    for one in (ONE, TWO):
        assert server_command(balancing, "drain", SERVICE, one, "--force")[0] == 0
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == {ONE: 0, TWO: 0}
    assert "already, by root" in server_command(balancing, "drain", SERVICE, ONE)[1]


@pytest.mark.parametrize("scheduler, cure", [("sh", "add sh-fallback"), ("mh", "add mh-fallback"), ("dh", "drains; use 'server off'")])
def test_a_drain_that_would_refuse_clients_needs_force(balancer, scheduler, cure):
    balancer.start(TEXT.replace("lb_algo rr", f"lb_algo {scheduler}"))
    balancer.wait(BOTH)
    for words in (("drain", SERVICE, ONE), ("off", SERVICE, ONE, "--wait=5")):
        status, _, why = server_command(balancer, *words)
        assert status == 1 and cure in why and "--force" in why
    assert balancer.kernel.servers("tcp 192.0.2.1:80") == BOTH
    assert server_command(balancer, "drain", SERVICE, ONE, "--force")[0] == 0
    assert balancer.kernel.servers("tcp 192.0.2.1:80") == DRAINED
    assert server_command(balancer, "off", SERVICE, ONE)[0] == 0
    assert balancer.kernel.servers("tcp 192.0.2.1:80") == {TWO: 1}


@pytest.mark.parametrize("words, status, why", (
    (("drain", "192.0.2.1:81", ONE), 2, "no virtual server matches 192.0.2.1:81: did you mean 192.0.2.1:80?"),
    (("drain", SERVICE, "127.0.1.1:8002"), 2, "did you mean 127.0.1.1:8001?"),
    (("drain", SERVICE, "x"), 2, "no real server of 192.0.2.1:80 matches x: there are 127.0.1.1:8001, 127.0.1.2:8001"),
    (("stop", SERVICE, ONE), 2, "a server can be drain, off or ready, not 'stop'"),
    (("drain", SERVICE), 2, "server needs drain|off|ready SERVICE SERVER"),
    (("drain", SERVICE, ONE, "--wait=soon"), 2, "--wait takes a time such as 5m, not 'soon'")))
def test_an_invalid_command_changes_nothing(balancing, words, status, why):
    done = server_command(balancing, *words)
    assert done[0] == status and why in done[2]
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == BOTH


def test_missing_permission_and_a_missing_daemon_are_reported(balancing):
    status, _, error = server_command(balancing, "drain", SERVICE, ONE, user=1000)
    assert (status, error) == (1, "keepalivedctl: permission denied: this command requires root\n")
    balancing.node.daemon.stop()
    assert server_command(balancing, "drain", SERVICE, ONE)[::2] == (3, "keepalivedctl: keepalived is not running\n")


def test_debians_keepalived_accepts_no_commands(lab, binaries):
    node = lab.node("a", binaries["keepalived"], binds={CTL: ctl_beside(binaries["ours"])})
    node.start("").wait_logged("Starting Keepalived")
    status, _, error = ctl(node, "server", "drain", SERVICE, ONE)
    assert status == 3 and "it is an older one or Debian's" in error


def test_a_command_that_expires_in_a_hung_process_is_not_executed(balancing):
    child = balancing.node.daemon.child("Healthcheck")
    os.kill(child, signal.SIGSTOP)
    try:
        status, _, error = server_command(balancing, "drain", SERVICE, ONE)
    finally:
        os.kill(child, signal.SIGCONT)
    assert status == 3 and "does not answer" in error
    assert server_command(balancing, "ready", SERVICE, ONE)[0] == 0
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == BOTH


def test_drain_with_wait_returns_when_no_connection_is_active(balancing):
    balancing.kernel.active[ONE] = 2
    status, _, error = server_command(balancing, "drain", SERVICE, ONE, "--wait=1s")
    assert (status, error) == (1, "keepalivedctl: 2 connections are still active\n")
    process = waiting(balancing, "drain", SERVICE, ONE, "--wait")
    balancing.reload(TEXT.replace("retry 0", "retry 1"))
    assert process.poll() is None
    balancing.kernel.active[ONE] = 0
    assert process.communicate(timeout=30) == ("no connection is active\n", "")
    assert process.returncode == 0


@pytest.mark.parametrize("protocol, status", (("protocol UDP", 1), ("protocol TCP", 0), ("", 0)))
def test_wait_counts_the_inactive_entries_of_a_mark_only_for_udp(balancer, protocol, status):
    balancer.start(service("fwmark 7", tcp(), ONE, TWO).replace("protocol TCP", protocol))
    balancer.wait(BOTH, "fwmark 7")
    balancer.kernel.inactive[ONE] = 4
    assert server_command(balancer, "drain", "FWM 7", ONE, "--wait=1s")[0] == status
    assert json.loads(ctl(balancer.node, "servers", "--json")[1])[0]["protocol"] == "none"


def test_off_with_wait_drains_the_connections_first(balancing):
    balancing.kernel.active[ONE] = 1
    process = waiting(balancing, "off", SERVICE, ONE, "--wait=5m")
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == DRAINED
    balancing.kernel.active[ONE] = 0
    assert "off" in process.communicate(timeout=30)[0]
    assert balancing.kernel.servers("tcp 192.0.2.1:80") == {TWO: 1}


def test_a_client_that_dies_while_it_waits_changes_nothing(balancing):
    balancing.kernel.active[ONE] = 1
    process = waiting(balancing, "drain", SERVICE, ONE, "--wait")
    # nsenter(1) ends with it.
    os.kill(children(process.pid)[0], signal.SIGKILL)
    process.communicate(timeout=30)
    balancing.stays(DRAINED, 1)
    other = waiting(balancing, "drain", SERVICE, ONE, "--wait")
    assert server_command(balancing, "ready", SERVICE, ONE)[0] == 0
    assert "set the server to ready" in other.communicate(timeout=30)[1]
    assert other.returncode == 1


def test_json_output_has_the_same_result(balancing):
    status, output, _ = server_command(balancing, "drain", SERVICE, ONE, "--json")
    result = json.loads(output)
    assert status == 0 and (result["service"], result["state"], result["by"], result["changed"]) == (NAME, "drain", "root", True)
    (listed,) = json.loads(ctl(balancing.node, "servers", "--json")[1])
    assert [server.get("order", {}).get("state") for server in listed["servers"]] == ["drain", None]


@pytest.mark.parametrize("state, printed", (("drain", ["drain"]), ("off", ["drain", "off"])))
def test_json_output_with_wait_has_only_json(balancing, state, printed):
    status, output, _ = server_command(balancing, state, SERVICE, ONE, "--wait", "--json")
    assert (status, [json.loads(line)["state"] for line in output.splitlines()]) == (0, printed)


def test_an_override_ends_with_the_last_virtual_server(balancing):
    assert server_command(balancing, "off", SERVICE, ONE)[0] == 0
    balancing.reload("global_defs {\n router_id idle\n}\n")
    balancing.wait(None)
    balancing.reload(TEXT)
    balancing.wait(BOTH)
