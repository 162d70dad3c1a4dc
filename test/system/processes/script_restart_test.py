"""With --handover, a restart that a script asks for moves the VIP, and that of an administrator does not."""

import contextlib
import json
import re
import time

import pytest

from lab import config, user_manager
from lab.daemon import BINARY, CONFIG
from system.conftest import ROOT
from system.support.keepalivedctl import CTL, ctl, ctl_beside

needs_systemd = pytest.mark.skipif(not user_manager.is_available(), reason="needs systemd and a writable cgroup2")

ADDRESS = config.V3.virtual_address
DEAD, INIT_SCRIPT = "/run/lab/dead", "/run/lab/init.d/keepalived"
SYSTEMCTL = "systemctl --user restart keepalived"
# Starts count as a loop after ten seconds.
LOOP_SECONDS = 12
NO_HANDOVER = "There is no handover, so that the VIPs move: "


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


@pytest.fixture
def service(node):
    with contextlib.closing(user_manager.UserManager(node)) as manager:
        yield manager


def with_check(node, text):
    node.namespace.write("/run/lab/check", f"#!/bin/sh\n{text}\n", 0o755)
    script = config.block("vrrp_script chk", "script /run/lab/check", "interval 1", "timeout 60")
    instance = config.pair_instance(config.V3, 1, 150, "nopreempt", config.block("track_script", "chk"))
    return config.whole(script, instance, globals_=("script_user root",))


def add_backup(node, peer):
    node.wait_holds(ADDRESS)
    peer.start(config.pair(config.V3, 2, 100)).wait_state("BACKUP")


def wait_moved(node, peer):
    peer.wait_holds(ADDRESS, 60)
    node.wait_lacks(ADDRESS)


@needs_systemd
@pytest.mark.parametrize("request_", (SYSTEMCTL, f"{SYSTEMCTL} &"), ids=("waits", "in the background"))
def test_one_restart_by_a_check_moves_the_vip_under_systemd(lab, node, peer, service, request_):
    service.start(with_check(node, f"rm {DEAD} || exit 0\n{request_}"), "--handover")
    add_backup(node, peer)
    node.namespace.write(DEAD, "")
    wait_moved(node, peer)
    assert service.count_logged(NO_HANDOVER + "the script with pid") == 1
    lab.watch.poll(lambda: ctl(node, "health", "ready")[0] == 0, 20, "the next daemon is ready")
    assert re.search(r"-> MASTER.*keepalived +process +stops at the request of the script.*MASTER -> INIT", ctl(node, "events")[1], re.S)
    assert ctl(node, "health")[0] == 0


def test_one_restart_by_a_check_moves_the_vip_with_the_init_script(lab, node, peer):
    text = re.sub(r"(?m)^DAEMON=.*", f"DAEMON={BINARY}", (ROOT / "contrib/sysv/keepalived").read_text())
    node.namespace.write(INIT_SCRIPT, text.replace("$DAEMON_ARGS", f"-f {CONFIG} --handover"), 0o755)
    node.namespace.write(CONFIG, with_check(node, f"rm {DEAD} || exit 0\n{INIT_SCRIPT} restart"))
    node.namespace.launch(BINARY, "-f", CONFIG, "--handover")
    add_backup(node, peer)
    node.namespace.write(DEAD, "")
    wait_moved(node, peer)
    lab.watch.poll(lambda: re.search(r"request of the script with pid \d+ \(check\)", ctl(node, "events")[1]), 20, "the event")


@needs_systemd
@pytest.mark.parametrize("work", ("", "rm /run/lab/turn && sleep 0.7 || touch /run/lab/turn"), ids=("steady", "each second run is slow"))
def test_a_check_that_asks_at_each_run_without_waiting_moves_the_vip(lab, node, peer, service, work):
    # The command is no descendant of the daemon, so only the series of restarts shows who asks.
    request = f"systemd-run --user --no-block -p DefaultDependencies=no {SYSTEMCTL}"
    service.start(with_check(node, f"[ -e {DEAD} ] || exit 0\n{work}\n{request}"), "--handover")
    add_backup(node, peer)
    node.namespace.write(DEAD, "")
    wait_moved(node, peer)
    lab.watch.poll(lambda: service.count_logged(NO_HANDOVER + "a track script") >= 3, 30, "more ordinary stops")


@needs_systemd
def test_restarts_of_an_administrator_hand_over_while_a_slow_check_runs(lab, node, peer, service):
    service.start(with_check(node, "systemctl --user is-active keepalived; sleep 0.9"), "--handover")
    add_backup(node, peer)
    for count in range(1, 7):
        service.request("restart")
        lab.watch.poll(lambda count=count: service.count_logged("resumed as MASTER") == count, 10, "the handover")
    assert all(change.added for change in node.addresses.changes)
    assert service.count_logged("The track scripts wait for 3 s") > 0 and service.count_logged(NO_HANDOVER) == 0
    assert "vip-moves" not in ctl(node, "doctor", CONFIG)[1]


@needs_systemd
@pytest.mark.lengthy
def test_handovers_of_a_node_that_never_gets_ready_are_no_restart_loop(lab, node, service):
    service.start(with_check(node, "exit 1"), "--handover")
    began = time.monotonic()
    while time.monotonic() < began + LOOP_SECONDS:
        lab.watch.poll(lambda: "FAULT" in ctl(node, "show")[1], 20, "the fault")
        service.request("restart")
    assert service.count_logged("Starting Keepalived") > 4
    assert "restart-loop" not in ctl(node, "doctor", CONFIG)[1] and "has started" not in ctl(node, "health")[1]


@needs_systemd
def test_doctor_counts_the_moves_across_the_restarts_of_a_script_and_a_handover(lab, node, service):
    service.start(with_check(node, f"rm {DEAD} || exit 0\n{SYSTEMCTL}"), "--handover")
    for count in (1, 2):
        node.wait_holds(ADDRESS)
        node.namespace.write(DEAD, "")
        lab.watch.poll(lambda count=count: service.count_logged("Entering MASTER STATE") > count, 20, "the next takeover")
    # A stop in the first 3 s would count as the script's too.
    lab.wait_adverts(35)
    service.request("restart")
    lab.watch.poll(lambda: '"reason":"inherited"' in ctl(node, "events", "--json")[1], 20, "the handover")
    events = [json.loads(line) for line in ctl(node, "events", "--json")[1].splitlines()]
    assert [one["reason"] for one in events if one["kind"] == "process"] == ["script", "script", "handover"]
    assert "came or went 5 times" in ctl(node, "doctor", CONFIG)[1]


@needs_systemd
@pytest.mark.lengthy
@pytest.mark.parametrize("request_", (SYSTEMCTL, f"(sleep 1; {SYSTEMCTL}) &"), ids=("never ready", "ready in each run"))
def test_doctor_names_a_restart_loop_and_the_events_keep_its_beginning(lab, node, peer, service, request_):
    service.start(with_check(node, f"[ ! -e {DEAD} ] || {request_}"))
    add_backup(node, peer)
    node.namespace.write(DEAD, "")
    lab.watch.poll(lambda: service.count_logged("Starting Keepalived") > 13, 60, "a loop of ten seconds")
    stored = node.namespace.path("/run/keepalived/events").read_text()
    starts = service.count_logged("Starting Keepalived")
    while service.count_logged("Starting Keepalived") < starts + 5:
        names = [one["name"] for one in json.loads(ctl(node, "doctor", "--json", CONFIG)[1])["findings"]]
        assert names.count("restart-loop") == 1 and "waiting" not in names
    assert '"to":"MASTER"' in stored and node.namespace.path("/run/keepalived/events").read_text() == stored
    node.run("rm", DEAD)
    lab.watch.poll(lambda: ctl(node, "health", "ready")[0] == 0, 20, "a daemon gets ready")
    lab.watch.poll(lambda: ctl(node, "health")[0] == 0, 5, "health ignores the earlier runs")
    lab.watch.poll(lambda: "restart-loop" not in ctl(node, "doctor", CONFIG)[1], 30, "the end of the loop")
    lab.watch.poll(lambda: node.namespace.path("/run/keepalived/events").read_text() != stored, 10, "events are stored again")
