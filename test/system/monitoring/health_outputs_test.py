"""Each fault of a real pair has the same verdict in `health`, `show`, `-H`, the metrics and the alert rules."""

import os
import signal
import subprocess

import pytest

from lab import config
from lab.operator_view import Operator
from lab.health import assert_health_agrees, check_alert

pytestmark = pytest.mark.extra_tools

CTL, TROUBLE, INCLUDED = "/run/lab/bin/keepalivedctl", "/run/lab/trouble", "/run/lab/instance.conf"
SLOW = 0.5
FILTER = "add table ip t; add chain ip t c {{ type filter hook {} priority 0; }}; add rule ip t c ip protocol 112 drop"


def instance(priority, *lines):
    return config.instance(f"priority {priority}", f"advert_int {SLOW}", config.block("track_script", "chk"),
                           config.block("virtual_ipaddress", "10.9.0.100/24"), *lines)


def main_file():
    check = config.block("vrrp_script chk", f'script "/usr/bin/test ! -e {TROUBLE}"', "interval 1", "timeout 10", "weight -5")
    return config.whole(check, f"include {INCLUDED}\n", globals_=("script_user root", "enable_script_security"))


def reload_with(node, text):
    node.namespace.write(INCLUDED, text)
    node.reload()


def hold(master, backup):
    master.run(CTL, "failover")
    return master


def split(master, backup):
    backup.run("nft", FILTER.format("input"))
    return master


def past_split(master, backup):
    split(master, backup)
    backup.daemon.wait_state("MASTER")
    master.lab.watch.poll(lambda: "hears another master" in master.run(CTL, "health", check=False), 20, "a split brain")
    backup.run("nft", "delete table ip t")
    return master


def kernel_error(master, backup):
    master.run("nft", FILTER.format("output"))
    return master


def vip_missing(master, backup):
    master.run("sh", "-c", "ip link add eth1 type veth peer far; sysctl -qw net.ipv6.conf.eth1.disable_ipv6=1; "
                           "ip link set eth1 up; ip link set far up")
    reload_with(master, instance(200, config.block("virtual_ipaddress_excluded", "fd00:9::200/64 dev eth1")))
    return master


def group_fault(master, backup):
    backup.run("ip", "link", "add", "eth1", "type", "veth", "peer", "far")
    other = config.instance(config.block("virtual_ipaddress", "10.9.1.100/24"), name="VI_2", vrid=52).replace("eth0", "eth1")
    reload_with(backup, instance(100) + other + config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2")))


def check_dropped(master, backup):
    """A sync group ignores a check that has a weight."""
    reload_with(backup, instance(100) + config.block("vrrp_sync_group G", config.block("group", "VI_1")))


def hang(master, backup):
    os.kill(backup.daemon.child(), signal.SIGSTOP)


# Each causes its problem on the backup, or returns the node that has it.
FAULTS = {
    "check_fails": lambda master, backup: backup.namespace.write(TROUBLE, ""),
    "check_dropped": check_dropped,
    "file_changed": lambda master, backup: backup.namespace.write(INCLUDED, instance(90)),
    "reload_refused": lambda master, backup: reload_with(backup, "vrrp_instance VI_1 {\n"),
    "lines_skipped": lambda master, backup: reload_with(backup, instance(100, "no_such_keyword")),
    "fault": lambda master, backup: backup.run("ip", "link", "set", "eth0", "down") or None,
    "maintenance": lambda master, backup: backup.run(CTL, "maintenance", "on") and None,
    "hold": hold, "split_brain": split, "past_split_brain": past_split, "kernel_error": kernel_error,
    "vip_missing": vip_missing, "group_fault": group_fault, "process_hangs": hang,
}


@pytest.fixture
def operator(binaries, tmp_path):
    return Operator(binaries["ours"], tmp_path)


@pytest.fixture
def pair(lab, binaries, operator):
    nodes = [lab.node(name, binaries["ours"], binds={CTL: operator.program}, layers=("/var/lib",)) for name in ("lb1", "lb2")]
    for node, priority, state in zip(nodes, (200, 100), ("MASTER", "BACKUP")):
        node.namespace.write(INCLUDED, instance(priority))
        node.start(main_file()).wait_state(state)
    lab.watch.poll(lambda: operator.ask(nodes[1], "health", "ready")[0] == 0, 20, "the backup has heard the master")
    return nodes


@pytest.mark.parametrize("kind", FAULTS)
def test_every_health_output_reports_the_fault(pair, operator, kind, tmp_path):
    node = FAULTS[kind](*pair) or pair[1]
    problem = assert_health_agrees(operator, node, kind, tmp_path)
    level, text = operator.ask_all(pair, "health")
    assert level >= ("ok", "warning", "critical").index(problem["level"])
    assert f"{node.name}: {problem['text'].split(' for ')[0]}" in text
    table = operator.ask_all(pair)[1]
    if kind == "split_brain":
        assert "two masters" in table
    else:
        assert table.count(problem["text"].split(" for ")[0]) == 1 and f"{node.name}: " in table
    if kind not in ("file_changed", "reload_refused", "lines_skipped"):
        assert not table.splitlines()[1].endswith("OK")


def test_a_healthy_pair_raises_no_alert_after_a_cosmetic_edit_of_the_configuration(pair, operator, tmp_path):
    pair[1].namespace.write(INCLUDED, "# A comment.\n" + instance(100).replace("priority ", "priority   "))
    pair[1].lab.watch.observe(1.2)  # The result of comparing the files is kept for a second.
    assert operator.ask_all(pair, "health") == (0, "OK, 1 address has one master\n")
    assert "      chk is OK\n" in operator.ask(pair[1], "show", "10.9.0.100")[1]
    metrics = operator.ask(pair[0], "metrics")[1]
    check_alert(metrics, None, tmp_path)
    subprocess.run(["promtool", "check", "metrics"], input=metrics, text=True, check=True)
