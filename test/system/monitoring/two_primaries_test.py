"""The sample database.conf with real Redis: a stale primary is named, and a clean switchover is not mistaken for one."""

import shutil

import pytest

from lab.daemon import OPTIONS
from lab.health import assert_health_agrees
from lab.health_oracle import OK, verdict_of
from lab.laboratory import project_root
from lab.operator_view import Operator
from system.support.doctor_setups import ctl
from system.support.keepalivedctl import CTL, ctl_beside

pytestmark = [pytest.mark.extra_tools, pytest.mark.skipif(not shutil.which("redis-server"), reason="redis-server is not installed")]

SAMPLE = project_root() / "contrib/samples/database.conf"
VIP = "10.9.0.100"
KIND, WORDS = "two_primaries", "two primaries"
TIMEOUT = 30


def address(node):
    return f"10.9.0.{node.number}"


def redis(node, *words):
    return node.run("redis-cli", *words, check=False).strip()


def start_redis(node):
    """It starts as a primary."""
    node.run("redis-server", "--daemonize", "yes", "--protected-mode", "no", "--save", "", "--dir", "/run/lab",
             "--pidfile", "/run/lab/redis.pid", "--repl-diskless-sync-delay", "0")
    node.lab.watch.poll(lambda: redis(node, "ping") == "PONG", TIMEOUT, f"Redis answers on {node.name}")


def promote(node):
    assert redis(node, "replicaof", "no", "one") == "OK"


def demote(node, primary):
    assert redis(node, "replicaof", address(primary), "6379") == "OK"


def is_healthy(node):
    """A warning about the past does not count, because many switchovers are flapping."""
    return verdict_of(*ctl(node, "health", "--json")).level == OK


def has_settled(primary, standby):
    return (primary.holds(VIP) and not standby.holds(VIP) and "master_link_status:up" in redis(standby, "info", "replication")
            and standby.daemon.states("database")[-1:] == ["FAULT"] and is_healthy(primary) and is_healthy(standby))


def wait_without_warning(nodes, condition, what):
    """Polls `health` on both nodes until the condition is true, and fails if one of them reports two primaries."""
    def has_happened():
        for node in nodes:
            report = ctl(node, "health", "--json")[1]
            assert '"problems"' in report and KIND not in report and WORDS not in report, f"{node.name}, before {what}: {report}"
        return condition()
    nodes[0].lab.watch.poll(has_happened, TIMEOUT, what, 0.2)


def start_pair(lab, binaries, first_priority=100):
    """Returns the primary and the standby."""
    program = ctl_beside(binaries["ours"])
    nodes = [lab.node(name, binaries["ours"], binds={CTL: program, "/run/lab/bin/keepalivedctl": program}) for name in ("db1", "db2")]
    for node in nodes:
        start_redis(node)
    demote(nodes[1], nodes[0])
    for node, priority in zip(nodes, (first_priority, 100)):
        text = SAMPLE.read_text().replace("192.0.2.10", VIP).replace("priority 100", f"priority {priority}")
        node.start(text, (*OPTIONS, "--role-check=primary"))
    lab.watch.poll(lambda: has_settled(*nodes), TIMEOUT, "db1 is the primary")
    return nodes


def switch_over(old, new, promotes_first):
    """The second command waits until a daemon has noticed the first, so the daemons really see two primaries, or none."""
    nodes = old, new
    if promotes_first:
        promote(new)
        wait_without_warning(nodes, lambda: new.daemon.states("database")[-1] != "FAULT", f"the role check passes on {new.name}")
        demote(old, new)
    else:
        demote(old, new)
        wait_without_warning(nodes, lambda: not old.holds(VIP), f"{old.name} gives up the VIP")
        promote(new)
    wait_without_warning(nodes, lambda: has_settled(new, old), f"{new.name} is the primary")
    assert redis(old, "-h", VIP, "set", "writer", old.name) == "OK"


def assert_names(output, *nodes):
    """One line has to report two primaries, and name each of these nodes or its address."""
    lines = [line.replace(VIP, "the VIP") for line in output.splitlines() if WORDS in line]
    assert any(all(node.name in line or address(node) in line for node in nodes) for line in lines), output


@pytest.mark.parametrize("count", (2, pytest.param(10, marks=(pytest.mark.long, pytest.mark.lengthy))))
def test_clean_switchovers_give_no_warning_of_two_primaries(lab, binaries, count):
    nodes = start_pair(lab, binaries)
    for number in range(count):
        # Four switchovers have both orders in both directions.
        switch_over(*nodes, promotes_first=number % 4 in (0, 3))
        nodes.reverse()


@pytest.mark.lengthy
def test_a_stale_primary_that_returns_is_named_and_does_not_get_the_vip(lab, binaries, tmp_path):
    # With this priority, only the sample's nopreempt keeps the VIP from the stale data.
    stale, primary = nodes = start_pair(lab, binaries, first_priority=150)
    operator = Operator(binaries["ours"], tmp_path)
    redis(stale, "shutdown", "nosave")
    stale.wait_lacks(VIP, TIMEOUT)
    promote(primary)
    primary.wait_holds(VIP, TIMEOUT)
    start_redis(stale)
    lab.watch.poll(lambda: KIND in ctl(stale, "health", "--json")[1] or stale.holds(VIP), TIMEOUT, "a warning of two primaries", 0.2)
    assert not stale.holds(VIP)
    problem = assert_health_agrees(operator, stale, KIND, tmp_path)
    assert problem["level"] == "warning" and WORDS in problem["text"]
    assert_names(ctl(stale, "doctor")[1], primary)
    for command in ("health", "doctor"):
        assert_names(operator.ask_all(nodes, command)[1], stale, primary)
    demote(stale, primary)
    lab.watch.poll(lambda: has_settled(primary, stale), TIMEOUT, "the warning ends")
    assert stale.daemon.states("database").count("MASTER") == 1
