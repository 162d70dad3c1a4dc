"""keepalivedctl events: the events, their reasons, and followers that read or stall."""

import concurrent.futures
import json
import os
import re
import signal
import socket
import subprocess

import pytest

from lab import config
from lab.daemon import OPTIONS
from system.support.keepalivedctl import CTL, SOCKET, ctl, ctl_beside
from system.support.status_setups import CHECK, SECRET, started

MASTER = config.pair(config.V3, 1, 200)
STORED = "/run/keepalived/events"


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def events(node):
    return [json.loads(line) for line in ctl(node, "events", "--json")[1].splitlines()]


def texts(node, kind):
    return [one["text"] for one in events(node) if one["kind"] == kind]


class Subscriber:
    """keepalivedctl events -f, line by line."""

    def __init__(self, lab, node, *words):
        self.lines = []
        self.process = subprocess.Popen(node.namespace.command(CTL, "events", "-f", *words), stdout=subprocess.PIPE,
                                        stderr=subprocess.DEVNULL)
        os.set_blocking(self.process.stdout.fileno(), False)
        lab.watch.add(self.process.stdout, self._read)
        self._lab = lab

    def _read(self):
        data = os.read(self.process.stdout.fileno(), 65536)
        self.lines += data.decode().splitlines()
        if not data:
            self._lab.watch.remove(self.process.stdout)
        return True

    def wait(self, pattern):
        self._lab.watch.until(lambda: any(re.search(pattern, line) for line in self.lines), 10, f"event {pattern!r}")

    def end(self):
        self._lab.watch.remove(self.process.stdout)
        self.process.kill()
        self.process.wait()


def test_takeover_and_failback_are_reported_with_their_reasons(lab, node, peer):
    started(node).wait_state("MASTER")
    rival = peer.start(config.pair(config.V3, 2, 250))
    rival.wait_state("MASTER")
    lab.watch.until(lambda: "lost" in ctl(node, "events", "-n", "1")[1], 10, "the end of mastership is reported")
    status, output, _ = ctl(node, "events", user=1000)
    assert status == 0
    assert re.search(r"^\d\d:\d\d:\d\d\.\d{3}  VI_1  BACKUP -> MASTER  master is silent: taking over with priority 200$",
                     output, re.MULTILINE)
    assert re.search(r"  VI_1  MASTER -> BACKUP  lost to 10\.9\.0\.2: priority 250 > 200$", output, re.MULTILINE)
    moved = [one for one in events(node) if one["from"] != one["to"]]
    assert [one["to"] for one in moved] == ["BACKUP", "MASTER", "BACKUP"]
    assert all(earlier["id"] < later["id"] for earlier, later in zip(moved, moved[1:]))


def test_event_subscribers_receive_checks_reloads_and_child_restarts(lab, node):
    text = config.whole(CHECK, config.pair_instance(config.V3, 1, 200, config.block("track_script", "chk")))
    daemon = started(node, text)
    subscriber = Subscriber(lab, node)
    try:
        subscriber.wait(r"chk +check +fails: exit status 1$")
        daemon.reload()
        subscriber.wait(r"- +reload +reloaded$")
        os.kill(daemon.child(), signal.SIGKILL)
        subscriber.wait(r"vrrp +process +\S")
        before = len(subscriber.lines)
        lab.watch.until(lambda: any("-> MASTER" in line for line in subscriber.lines[before:]), 10,
                        "the new child's events go to the same subscriber")
        assert any("reloaded" in one for one in texts(node, "reload"))
        assert SECRET not in ctl(node, "events", "--json")[1]
    finally:
        subscriber.end()


def test_an_event_subscriber_continues_after_a_daemon_restart(lab, node):
    daemon = started(node)
    daemon.wait_state("MASTER")
    subscriber = Subscriber(lab, node, "--json")
    try:
        subscriber.wait("-> MASTER|\"to\":\"MASTER\"")
        daemon.stop()
        before = len(subscriber.lines)
        started(node).wait_state("MASTER")
        lab.watch.until(lambda: any('"to":"MASTER"' in line for line in subscriber.lines[before:]), 10,
                        "the next daemon's events are followed")
    finally:
        subscriber.end()


def test_events_outlast_a_stop_and_a_crash_but_not_a_reboot(lab, node):
    file = node.namespace.path("/run/keepalived/events")
    takeovers = lambda: sum(one["to"] == "MASTER" for one in events(node))
    started(node).wait_state("MASTER")
    node.daemon.stop()
    started(node).wait_state("MASTER")
    lab.watch.poll(lambda: file.read_text().count('"to":"MASTER"') == 2, 10, "the second takeover is stored")
    node.daemon.kill()
    started(node).wait_state("MASTER")
    lab.watch.poll(lambda: takeovers() == 3, 10, "the takeovers of three daemons")
    assert [one["to"] for one in events(node) if one["from"] == "MASTER"][-1] == "INIT"
    assert len(texts(node, "process")) == 1 and texts(node, "process")[0].startswith("stops at the request of ")
    assert ctl(node, "health")[0] == 0
    node.daemon.stop()
    file.write_text(file.read_text().replace('"boot":"', '"boot":"earlier'))
    started(node).wait_state("MASTER")
    lab.watch.poll(lambda: takeovers() == 1, 10, "only the takeover of this boot")


def test_a_stop_that_waits_in_vain_for_a_handover_is_an_event(lab, node):
    started(node, options=(*OPTIONS, "--handover=1")).wait_state("MASTER")
    node.daemon.stop_without_successor()
    started(node)
    (text,) = texts(node, "process")
    assert text.endswith("gives up its VIPs unless a new daemon takes over")


def test_doctor_does_not_count_the_moves_of_earlier_runs(lab, node):
    for _ in range(3):
        started(node).wait_state("MASTER")
        node.daemon.stop()
    started(node).wait_state("MASTER")
    node.wait_holds("10.9.0.100")
    assert "vip-moves" not in ctl(node, "doctor")[1]


def test_a_master_that_fails_gives_up_the_vips_and_says_why(lab, node):
    members = (config.instance("advert_int 0.1", config.block("virtual_ipaddress", f"10.9.0.{vrid}/24"), *lines,
                               name=f"VI_{vrid}", vrid=vrid)
               for vrid, lines in ((51, [config.block("track_interface", "side")]), (52, [])))
    node.run("sh", "-ec", "ip link add side type veth peer name side2; ip link set side up; ip link set side2 up")
    daemon = node.start(config.whole(*members, config.block("vrrp_sync_group G", config.block("group", "VI_51", "VI_52"))))
    node.wait_holds("10.9.0.52")
    node.run("ip", "link", "set", "side", "down")
    for text in ("gives up the VIPs: tracked interface down (side)",
                 "gives up the VIPs: a fault in its sync group, at VI_51: tracked interface down (side)"):
        daemon.wait_logged(re.escape(text))
        lab.watch.until(lambda text=text: text in texts(node, "decision"), 10, text)


def test_a_vip_that_another_process_removes_is_an_event(lab, node):
    node.start(MASTER)
    node.wait_holds("10.9.0.100")
    node.run("ip", "address", "del", "10.9.0.100/24", "dev", "eth0")
    lab.watch.until(lambda: re.search(r"VI_1 .*10\.9\.0\.100.* was removed by another process", ctl(node, "events")[1]),
                    10, "the removal is an event")


def test_events_outlive_handovers_and_a_subscriber_gets_each_once(lab, node):
    options = (*OPTIONS, "--handover=10")
    node.start(MASTER, options=options)
    lab.watch.until(lambda: any(one["to"] == "MASTER" for one in events(node)), 10, "the takeover is an event")
    first = events(node)
    subscriber = Subscriber(lab, node, "--json")
    try:
        subscriber.wait('"to":"MASTER"')
        for count in (1, 2):
            old = node.daemon
            old.signal(signal.SIGTERM)
            old.wait_parent_exit()
            node.run("ip", "address", "del", "10.9.0.100/24", "dev", "eth0")
            old.wait_logged("was removed by another process")
            node.start(MASTER, options=options)
            lab.watch.until(lambda count=count: sum('"inherited"' in line for line in subscriber.lines) == count, 10,
                            "the handover is an event")
        after = events(node)
        assert after[:len(first)] == first and sum("removed by another process" in one["text"] for one in after) == 2
        assert all(earlier["id"] < later["id"] for earlier, later in zip(after, after[1:]))
        lab.watch.until(lambda: [json.loads(line) for line in subscriber.lines] == events(node), 10, "each event is followed once")
    finally:
        subscriber.end()


def test_a_thousand_event_subscribers_that_never_read_do_not_disturb_the_daemon(lab, node):
    daemon = started(node)
    daemon.wait_state("MASTER")
    assert ctl(node)[0] == 0
    idle = []
    try:
        for _ in range(1000):
            connection = socket.socket(socket.AF_UNIX)
            connection.setblocking(False)
            try:
                connection.connect(str(node.namespace.path(SOCKET)))
                connection.sendall(b"GET /v1/events?follow HTTP/1.1\r\nHost: a\r\n\r\n")
            except (BlockingIOError, BrokenPipeError):  # The daemon drops clients above its limit.
                connection.close()
                continue
            idle.append(connection)
        lab.watch.until(lambda: ctl(node, "health", "live")[0] == 0, 10, "others are answered")
        daemon.reload()
        lab.watch.until(lambda: texts(node, "reload"), 10, "events go on")
        assert daemon.states()[-1] == "MASTER"
    finally:
        for connection in idle:
            connection.close()


@pytest.mark.parametrize("replies, status, reason", (
    ([(200, ""), (503, "keepalived does not answer\n")], 1, "keepalived does not answer"),
    ([(200, ""), (500, "")], 1, "keepalived replied with HTTP status 500"),
    ([(503, "keepalived does not answer\n")], 3, "keepalived does not answer")))
def test_a_refused_subscription_is_reported_with_the_daemons_reason(node, replies, status, reason):
    path = "/run/lab/status.sock"
    with socket.socket(socket.AF_UNIX) as listener, concurrent.futures.ThreadPoolExecutor() as pool:
        listener.bind(str(node.namespace.path(path)))
        listener.listen()
        listener.settimeout(10)
        result = pool.submit(ctl, node, "-s", path, "events", "-f")
        for code, body in replies:
            with listener.accept()[0] as connection:
                connection.recv(4096)
                connection.sendall(f"HTTP/1.1 {code} -\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        assert result.result() == (status, "", f"keepalivedctl: {reason}\n")


def test_a_missing_event_source_is_reported(node, binaries):
    assert ctl(node, "events") == (3, "", "keepalivedctl: keepalived is not running\n")
    assert ctl(node, "events", "-n", "few")[0] == 2


def test_fifos_in_place_of_the_events_and_of_routing_names_do_not_prevent_the_start(node):
    names = "/run/lab/iproute/rt_tables.d"
    node.run("sh", "-ec", f"mkdir -p /run/keepalived {names}; mkfifo {STORED} {names}/a.conf; echo 7 blue > {names}/b.conf")
    instance = config.pair_instance(config.V3, 1, 200, config.block("virtual_routes", "192.0.2.0/24 dev eth0 table blue"))
    node.start(config.whole(instance, globals_=("iproute_etc_dir /run/lab/iproute",))).wait_state("MASTER")
    node.lab.watch.poll(lambda: node.run("ip", "route", "show", "table", "7", check=False).startswith("192.0.2.0"), 10, "the route")


def test_a_huge_file_of_events_is_not_read(node):
    node.run("sh", "-ec", f"mkdir -p /run/keepalived; truncate -s 100M {STORED}")
    assert started(node).logged("The events of earlier runs are lost: .*File too large")


def test_stored_events_that_no_daemon_can_have_written_are_skipped(node):
    started(node).stop()
    odd = ({"at": 1e300}, {"at": -1e300}, {"at": 1, "text": "x" * 20_000_000}, {"at": 1, "text": "sound"})
    with node.namespace.path(STORED).open("a") as file:
        file.writelines(json.dumps({"id": number, "kind": "bfd", **one}) + "\n" for number, one in enumerate(odd, 1))
    started(node)
    node.lab.watch.poll(lambda: texts(node, "bfd") == ["sound"], 10, "the stored events are listed")
    assert ctl(node, "events")[0] == 0


def test_a_daemon_that_is_down_has_its_stored_events_and_status_3(node):
    started(node).wait_state("MASTER")
    node.daemon.stop()
    down = "keepalivedctl: keepalived is not running\n"
    status, output, errors = ctl(node, "events")
    assert (status, errors) == (3, f"{down}these events are from {STORED}\n") and "-> MASTER" in output
    assert ctl(node, "events", "-f") == ctl(node, "-s", SOCKET, "events") == (status, output, errors)
    assert ctl(node, "events", "-n", "1")[1].count("\n") == 1
    status, output, errors = ctl(node, "events", user=1000)
    assert (status, output) == (3, "") and errors.startswith(down) and "Permission denied" in errors
    stored = events(node)
    started(node)
    node.lab.watch.poll(lambda: events(node)[:len(stored)] == stored, 10, "the daemon lists the same events")
    node.daemon.stop()
    node.run("sed", "-i", '1s/"boot":"/&other/', STORED)
    assert ctl(node, "events") == (3, "", down)
