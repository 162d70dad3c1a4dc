"""keepalivedctl and its sockets: status, health, and reloads that report their result."""

import contextlib
import json
import os
import pathlib
import re
import signal
import socket
import subprocess

import pytest

from lab import config
from lab.daemon import BINARY, OPTIONS
from lab.namespace import children, status_of
from system.support.keepalivedctl import CTL, SOCKET, ctl, ctl_beside
from system.support.status_setups import CHECK, MASTER, SECRET, started

CONTROL = "/run/keepalived/control.sock"
ADDRESS = config.V3.virtual_address


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def parent_of(process):
    return int(re.search(r"^PPid:\t(\d+)$", pathlib.Path(f"/proc/{process}/status").read_text(), re.MULTILINE)[1])


def page(node):
    return json.loads(ctl(node, "--json")[1])


def ask(node, request, path=SOCKET):
    """The whole answer to these bytes."""
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(10)
        connection.connect(str(node.namespace.path(path)))
        connection.sendall(request)
        answer = b""
        while part := connection.recv(65536):
            answer += part
        return answer.decode()


def get(node, target):
    return ask(node, f"GET {target} HTTP/1.1\r\nHost: a\r\n\r\n".encode())


def test_any_user_may_query_the_status(node):
    started(node).wait_state("MASTER")
    node.wait_holds(ADDRESS)
    status, output, _ = ctl(node, "-a", user=1000)
    assert status == 0
    assert output.startswith("a: OK, 1 of 1 instances is master\n")
    assert re.search(rf"VI_1 +eth0 +51 +MASTER +200 +\S+ +this node +{ADDRESS}/24 +10\.9\.0\.1 ", output)
    assert ctl(node, "master", "VI_1") == (0, "MASTER\n", "")
    assert ctl(node, "master", ADDRESS)[0] == 0
    assert ctl(node, "health")[0] == 0
    assert get(node, "/master/VI_1").startswith("HTTP/1.1 200 OK")
    assert get(node, "/metrics").count(f'ip_address="{ADDRESS}/24"}} 2\n') == 1


def test_a_backup_shows_its_master_and_its_failing_checks(lab, node, peer):
    peer.start(config.pair(config.V3, 2, 250))
    lab.wait_master("b")
    started(node, config.whole(CHECK, config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk"))))
    lab.watch.until(lambda: all(text in ctl(node)[1] for text in ("chk fails", "(250)")), 10,
                    "the check's failure and the master are reported")
    status, output, _ = ctl(node, "show", "VI_1")
    assert status == 0
    assert re.search(r"BACKUP +80 \(100-20\) .* 10\.9\.0\.2 \(250\) .* 10\.9\.0\.2 \d\.\ds ago", output)
    assert re.search(r"chk fails for \S+: exit status 1", output)
    assert ctl(node, "master", "VI_1")[:2] == (1, "BACKUP\n")
    assert ctl(node, "health")[0] == 1
    assert ctl(node, "health", "ready")[0] == 0


def test_the_status_and_the_events_have_the_reason_of_a_fault_and_the_instance_of_a_problem(lab, node):
    def faults_in_events():
        events = map(json.loads, ctl(node, "events", "--json")[1].splitlines())
        return [one["fault_reasons"] for one in events if one["kind"] == "fault"]

    down = [{"reason": "tracked_interface_down", "subject": "spare"}]
    node.run("sh", "-ec", "ip link add spare type veth peer far; ip link set far up")
    started(node, config.pair(config.V3, 1, 200, config.block("track_interface", "spare"))).wait_state("FAULT")
    status = page(node)
    assert status["instances"][0]["fault_reasons"] == down
    assert [(one["kind"], one["instance"]) for one in status["problems"]] == [("fault", "VI_1")]
    node.run("ip", "link", "set", "spare", "up")
    lab.watch.poll(lambda: faults_in_events() == [down, []], 10, "the events of the fault and of its end")


def test_a_keepalivedctl_command_passed_to_keepalived_is_refused_with_a_hint(node):
    done = subprocess.run(node.namespace.command("/run/lab/keepalived", "show"), capture_output=True, text=True, timeout=60)
    assert done.returncode == 1 and "keepalivedctl show" in done.stderr


@pytest.mark.parametrize("words", (("keepalivedctl",), ("keepalivedctl", "check"), ("sudo", "/usr/bin/keepalivedctl", "show")))
def test_keepalivedctl_as_an_argument_of_keepalived_is_refused(node, words):
    done = subprocess.run(node.namespace.command("/run/lab/keepalived", *words), capture_output=True, text=True, timeout=60)
    assert done.returncode == 1 and "Nothing is started: keepalivedctl is a program of its own" in done.stderr


def test_the_status_shows_no_secret(node):
    text = config.whole(CHECK, config.pair_instance(config.V3, 1, 200, config.block("track_script", "chk"),
                                                    f'notify_master "/bin/true {SECRET}"'))
    started(node, text.replace("priority", f"authentication {{\n auth_type PASS\n auth_pass {SECRET}\n }}\n priority"))
    for target in ("/v1/status", "/keepalived.json", "/metrics"):
        answer = get(node, target)
        assert answer.startswith("HTTP/1.1 200 OK") and "VI_1" in answer
        assert SECRET not in answer


def test_keepalivedctl_prints_keepaliveds_json_dump_without_a_signal(node):
    started(node).wait_state("MASTER")
    status, output, _ = ctl(node, "--json=keepalived")
    assert status == 0
    assert [one["data"]["iname"] for one in json.loads(output)] == ["VI_1"]


def status_processes(daemon):
    return [pid for pid in children(daemon.pid) if status_of(pid).get("Name") == "vrrp_status"]


def test_the_status_process_runs_only_on_demand(lab, node):
    daemon = started(node)
    assert status_processes(daemon) == []
    ctl(node)
    (server,) = status_processes(daemon)
    os.kill(server, signal.SIGKILL)
    lab.watch.until(lambda: ctl(node)[0] == 0, 5, "another one answers")
    assert daemon.stop() == 0
    assert not node.namespace.path(SOCKET).exists()


def test_the_status_is_served_if_only_root_may_execute_the_program(node):
    node.run("install", "-D", "--mode=700", BINARY, "/run/lab/private/keepalived")
    daemon = node.start(config.pair(config.V3, 1, 100), binary="/run/lab/private/keepalived")
    daemon.wait_state("MASTER")
    assert "MASTER" in ctl(node)[1]
    (server,) = status_processes(daemon)
    assert int(status_of(server)["CapPrm"], 16) == 0


def test_a_status_process_that_cannot_start_is_logged_once_and_tried_only_for_a_new_client(lab, node):
    node.run("install", "-D", BINARY, "/run/lab/private/keepalived")
    daemon = node.start(config.pair(config.V3, 1, 100), binary="/run/lab/private/keepalived")
    daemon.wait_state("MASTER")
    node.run("chmod", "644", "/run/lab/private/keepalived")
    assert ctl(node, "health")[0] == 3

    def backlogs():
        return {line.split()[2] for line in node.run("ss", "-Hxl").splitlines()}

    lab.watch.poll(lambda: backlogs() == {"0"}, 10, "no connection waits")
    daemon.wait_logged("Cannot start the status process")
    assert len([line for line in daemon.log if "status process" in line]) == 1
    node.run("chmod", "755", "/run/lab/private/keepalived")
    lab.watch.poll(lambda: "MASTER" in ctl(node)[1], 10, "an answer")


def test_a_hung_process_is_reported(lab, node):
    daemon = started(node)
    daemon.wait_state("MASTER")
    assert ctl(node)[0] == 0
    child = daemon.child()
    os.kill(child, signal.SIGSTOP)
    try:
        lab.watch.until(lambda: ctl(node, "health", "live")[0] == 1, 10, "it is not alive")
        status, output, _ = ctl(node)
        assert (status, "MASTER" in output) == (0, False)
        assert re.match(r"a: CRITICAL, the vrrp process \(\d+\) has not answered for \d+ s", output)
        assert ctl(node, "master", "VI_1")[0] == 3
    finally:
        os.kill(child, signal.SIGCONT)
    lab.watch.until(lambda: ctl(node, "health", "live")[0] == 0, 10, "it is alive again")


def test_a_missing_or_stalled_daemon_has_unknown_health(node):
    assert ctl(node, "health")[:2] == (3, "UNKNOWN, keepalived is not running\n")
    daemon = started(node)
    # nsenter(1), which has started it, stops with it.
    halted = (daemon.pid, parent_of(daemon.pid))
    os.kill(daemon.pid, signal.SIGSTOP)
    try:
        status, output, _ = ctl(node, "health")
        assert status == 3 and output.startswith("UNKNOWN, keepalived (")
    finally:
        for process in halted:
            os.kill(process, signal.SIGCONT)


def test_debians_keepalived_is_recognized(lab, binaries):
    node = lab.node("a", binaries["keepalived"], binds={CTL: ctl_beside(binaries["ours"])})
    node.start(MASTER).wait_state("MASTER")
    status, output, _ = ctl(node)
    assert status == 3 and "an older one or Debian's" in output
    status, output, _ = ctl(node, "reload")
    assert status == 0 and "sent SIGHUP to keepalived" in output
    node.daemon.wait_logged("Reloading")


def test_a_thousand_clients_that_never_read_delay_nothing(node):
    started(node).wait_state("MASTER")
    idle = [socket.socket(socket.AF_UNIX) for _ in range(1000)]
    path = str(node.namespace.path(SOCKET))
    try:
        for client in idle:
            client.setblocking(False)
            if client.connect_ex(path) == 0:
                with contextlib.suppress(BrokenPipeError):  # The daemon drops clients above its limit.
                    client.send(b"GET /v1/status HTTP/1.1\r\n\r\n")
        assert ctl(node, user=1000)[0] == 0
    finally:
        for client in idle:
            client.close()
    assert node.daemon.states() == ["BACKUP", "MASTER"]


def test_invalid_requests_are_refused(node):
    started(node)
    assert ask(node, b"POST /v1/status HTTP/1.1\r\nContent-Length: 0\r\n\r\n").startswith("HTTP/1.1 405")
    assert get(node, "/etc/passwd").startswith("HTTP/1.1 404")
    assert ask(node, b"\x00\xff\r\n\r\n").startswith("HTTP/1.1 400")


def test_a_reload_waits_for_its_result_and_prints_it(lab, node):
    started(node).wait_state("MASTER")
    node.namespace.write("/run/lab/keepalived.conf", config.pair(config.V3, 1, 210))
    assert ctl(node, "reload") == (0, "reloaded\n", "")
    lab.watch.until(lambda: page(node)["instances"][0]["priority"]["base"] == 210, 5, "the new priority is reported")
    node.namespace.write("/run/lab/keepalived.conf", MASTER.replace("priority 200", "priority 999"))
    status, _, error = ctl(node, "reload")
    assert status == 1 and "999" in error and "refused: the configuration that ran before still runs" in error
    lab.watch.until(lambda: not page(node)["reload"]["ok"], 5, "the refusal is remembered")
    assert page(node)["health"] == "warning"
    assert page(node)["instances"][0]["priority"]["base"] == 210


def test_a_reload_refuses_any_new_error_unless_it_is_forced(lab, node):
    started(node).wait_state("MASTER")
    node.namespace.write("/run/lab/keepalived.conf", config.pair(config.V3, 1, 210, "garp_interval 1"))
    for words in (("reload", "--dry-run"), ("reload",)):
        status, _, error = ctl(node, *words)
        assert status == 1 and "--force" in error
    assert ctl(node, "reload", "--dry-run", "--force")[0] == 0
    status, output, error = ctl(node, "reload", "--force")
    assert (status, output) == (0, "reloaded\n") and "garp_interval" in error
    lab.watch.until(lambda: page(node)["instances"][0]["priority"]["base"] == 210, 5, "the new priority")
    assert ctl(node, "health")[0] == 1 and "the running configuration has 1 error" in ctl(node, "health")[1]
    node.namespace.write("/run/lab/keepalived.conf", config.pair(config.V3, 1, 210))
    assert ctl(node, "reload")[0] == 0
    lab.watch.until(lambda: page(node)["health"] == "ok", 5, "the warning ends")


def test_report_and_svg_output_overwrite_only_files_of_their_own_format(node):
    started(node)
    conf = "/run/lab/keepalived.conf"
    node.namespace.write("/run/lab/peer.conf", config.pair(config.V3, 2, 100))
    for path in (conf, "/run/lab/picture"):
        for _ in range(2):
            assert ctl(node, "simulate", "--svg", path, conf, "/run/lab/peer.conf")[0] == (2 if path == conf else 0)
    for path in (conf, "/run/lab/report"):
        for _ in range(2):
            assert ctl(node, "report", path)[0] == (2 if path == conf else 0)
    assert node.run("cat", conf) == MASTER


def test_commands_require_root(node):
    started(node)
    status, _, error = ctl(node, "reload", user=1000)
    assert (status, error) == (1, "keepalivedctl: permission denied: this command requires root\n")


def test_a_reload_never_reaches_another_daemon(node):
    started(node)
    done = subprocess.run(node.namespace.command("env", "MAINPID=1", CTL, "reload"), capture_output=True, text=True, timeout=60)
    assert (done.returncode, done.stderr) == (3, "keepalivedctl: keepalived is not running\n")
    assert node.daemon.logged("Reloading") is None


@pytest.mark.parametrize("who, answered", (("root", False), ("off", False), ("daemon", False), ("all", True)))
def test_status_access_can_be_restricted(node, who, answered):
    started(node, options=(*OPTIONS, f"--status={who}"))
    assert (ctl(node, user=1000)[0] == 0) is answered
    assert (ctl(node)[0] == 0) is (who != "off")


def test_daemons_with_a_pid_file_of_their_own_have_sockets_beside_it(node):
    started(node, options=(*OPTIONS, "-p", "/run/lab/other.pid", "-r", "/run/lab/other_vrrp.pid"))
    assert ctl(node, "-s", "/run/lab/other.sock")[0] == 0
    assert ctl(node, "-s", "/run/lab/other.control.sock", "reload")[0] == 0
    assert not node.namespace.path(SOCKET).exists()


def test_a_path_too_long_for_a_socket_is_logged_and_the_daemon_runs(node):
    long = "/run/lab/" + "x" * 100 + ".pid"
    daemon = started(node, options=(*OPTIONS, "-p", long))
    daemon.wait_logged("keepalivedctl cannot query this daemon: .*File name too long")
    daemon.wait_state("MASTER")


def test_the_metrics_server_keeps_answering_after_the_daemon_stops(lab, node):
    daemon = started(node)
    server = subprocess.Popen(node.namespace.command(CTL, "metrics", "--listen=127.0.0.1:9165"))
    scrape = ("/usr/bin/python3", "-c",
              "import urllib.request as r; print(r.urlopen('http://127.0.0.1:9165/metrics?x=1', timeout=5).read().decode())")
    try:
        lab.watch.until(lambda: "keepalived_up 1\n" in node.run(*scrape, check=False), 10, "metrics")
        daemon.stop()
        assert "keepalived_up 0\n" in node.run(*scrape)
    finally:
        (inside,) = children(server.pid) or (server.pid,)
        os.kill(inside, signal.SIGTERM)
        server.wait(timeout=10)


def test_a_configuration_path_without_option_f_is_refused_with_a_hint(node):
    node.namespace.write("/run/lab/other.conf", MASTER)
    done = subprocess.run(node.namespace.command(BINARY, "/run/lab/other.conf"), capture_output=True, text=True, timeout=20)
    assert done.returncode == 1 and "keepalived -f /run/lab/other.conf" in done.stderr
