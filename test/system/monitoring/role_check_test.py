"""With --role-check, a standby is healthy for as long as it hears a master."""

import json
import re
import shutil

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG, OPTIONS
from lab.exporter import Exporter
from lab.health import assert_health_agrees, check_alert
from lab.laboratory import project_root
from lab.operator_view import Operator
from system.support.doctor_setups import ctl, with_ctl
from system.support.keepalivedctl import CTL, ctl_beside

ROLE_CHECK = (*OPTIONS, "--role-check=primary")
ANSWER = "/run/lab/answer"
SAMPLE = project_root() / "contrib/samples/database.conf"


@pytest.fixture
def operator(binaries, tmp_path):
    return Operator(binaries["ours"], tmp_path)


@pytest.fixture
def nodes(lab, binaries):
    program = ctl_beside(binaries["ours"])
    return [lab.node(name, binaries["ours"], binds={CTL: program, "/run/lab/bin/keepalivedctl": program}) for name in "ab"]


def answer(node, command):
    node.namespace.write(ANSWER + ".new", command)
    node.run("mv", ANSWER + ".new", ANSWER)


def text(node, *script_lines, blocks=()):
    check = config.block("vrrp_script primary", f'script "/bin/sh {ANSWER}"', "interval 1", "timeout 1", *script_lines)
    own = config.pair_instance(config.V3, node.number, 100, config.block("track_script", "primary"))
    return config.whole(check, own, *blocks, globals_=("script_user root", "enable_script_security"))


def start_pair(nodes, *script_lines, blocks=()):
    """The first node is the primary."""
    for node, command in zip(nodes, ("exit 0", "exit 1")):
        answer(node, command)
        node.start(text(node, *script_lines, blocks=blocks), ROLE_CHECK)
        nodes[0].daemon.wait_state("MASTER")
    wait_health(nodes[1], "OK, VI_1 is a standby, and hears a master")


def wait_health(node, verdict):
    node.lab.watch.poll(lambda: ctl(node, "health")[1].startswith(verdict), 20, f"health of {node.name}: {verdict}")


GROUP = (config.instance("advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.101/24"), name="VI_2", vrid=52),
         config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2")))


@pytest.mark.parametrize("lines, blocks, state", (((), (), "FAULT"), (("weight -20",), (), "BACKUP"), ((), GROUP, "FAULT")),
                         ids=("no weight", "weight", "sync group"))
@pytest.mark.extra_tools
def test_a_standby_that_hears_a_master_is_ok_in_every_output(nodes, operator, tmp_path, lines, blocks, state):
    start_pair(nodes, *lines, blocks=blocks)
    standby = nodes[1]
    standby.daemon.wait_states([state])
    assert [ctl(standby, *words)[0] for words in (("health", "ready"), ("health", "live"), ("doctor",))] == [0, 0, 0]
    assert json.loads(ctl(standby, "doctor", "--json")[1])["findings"] == []
    for command in ("health", "doctor"):
        status, output = operator.ask_all(nodes, command)
        assert status == 0, output
    assert "primary says standby" in ctl(standby, "show")[1]
    metrics = ctl(standby, "metrics")[1]
    assert "keepalived_health_problems{" not in metrics
    check_alert(metrics, None, tmp_path)
    with Exporter(standby.namespace, standby.lab.watch, CTL) as exporter:
        page = exporter.wait_text("primary says standby").text()
        assert "FAILS" not in page and not re.search(r"FAULT \d", page)
        assert exporter.ask("/readyz").status == 200


@pytest.mark.extra_tools
def test_a_standby_that_hears_no_master_is_critical(nodes, operator, tmp_path):
    start_pair(nodes)
    answer(nodes[0], "exit 1")
    for node in nodes:
        wait_health(node, "CRITICAL, VI_1 is a standby, and hears no master")
    assert_health_agrees(operator, nodes[1], "no_master", tmp_path)
    assert (ctl(nodes[1], "health", "ready")[0], ctl(nodes[1], "doctor")[0], operator.ask_all(nodes, "health")[0]) == (1, 1, 2)


@pytest.mark.parametrize("command", ("sleep 5", "no_such_client", "kill -9 $$"))
def test_a_role_check_that_gives_no_answer_is_a_fault(nodes, command):
    start_pair(nodes)
    answer(nodes[1], command)
    wait_health(nodes[1], "CRITICAL, VI_1 is in fault")
    answer(nodes[1], "exit 1")
    wait_health(nodes[1], "OK")


def test_another_fault_of_a_standby_is_critical(nodes):
    start_pair(nodes)
    nodes[1].cut()
    wait_health(nodes[1], "CRITICAL, VI_1 is in fault")
    assert "script failed" not in ctl(nodes[1], "health")[1] + ctl(nodes[1], "show")[1]


def test_a_role_check_that_fails_on_a_master_is_reported(nodes):
    answer(nodes[0], "exit 1")
    nodes[0].start(text(nodes[0], "weight -20"), ROLE_CHECK).wait_state("MASTER")
    wait_health(nodes[0], "WARNING, primary fails")


def test_a_manual_failover_to_a_standby_is_refused(nodes):
    start_pair(nodes)
    assert ctl(nodes[0], "failover")[0] == 1 and nodes[0].holds(config.V3.virtual_address)


@pytest.mark.parametrize("words", (("failover",), ("maintenance", "on")), ids=" ".join)
def test_a_move_to_a_standby_with_a_weight_is_carried_out_with_a_warning(nodes, words):
    start_pair(nodes, "weight -20")
    assert "warning" not in ctl(nodes[1], *words)[1]
    ctl(nodes[1], "maintenance", "off")
    wait_health(nodes[1], "OK")
    status, output = ctl(nodes[0], *words, "--force")
    assert status == 0 and "VI_1: warning: the role check says that this node is the primary" in output
    nodes[1].wait_holds(config.V3.virtual_address)


@pytest.mark.lengthy
def test_a_primary_whose_vip_is_on_a_standby_is_not_advised_to_stay_away(nodes):
    start_pair(nodes, "weight -20")
    assert ctl(nodes[0], "failover", "--force")[0] == 0
    nodes[0].lab.watch.poll(lambda: "two_primaries" in ctl(nodes[0], "health", "--json")[1], 30, "the warning")
    diagnosis = ctl(nodes[0], "doctor")[1]
    assert "if the master is a standby" in diagnosis and "maintenance on" not in diagnosis


@pytest.mark.extra_tools
def test_an_unknown_name_is_a_warning(nodes, operator, tmp_path):
    answer(nodes[0], "exit 0")
    nodes[0].start(text(nodes[0]), (*ROLE_CHECK, "--role-check=primery")).wait_state("MASTER")
    assert "primery" in assert_health_agrees(operator, nodes[0], "role_check_unknown", tmp_path)["text"]


@pytest.mark.skipif(not shutil.which("redis-server"), reason="redis-server is not installed")
@pytest.mark.extra_tools
def test_the_vip_of_the_sample_follows_a_change_of_the_primary_of_redis(lab, binaries):
    first, second = nodes = [with_ctl(lab, binaries, name) for name in "ab"]
    for node in nodes:
        node.run("redis-server", "--daemonize", "yes", "--protected-mode", "no", "--save", "", "--dir", "/run/lab",
                 "--pidfile", "/run/lab/redis.pid", "--repl-diskless-sync-delay", "0")
        lab.watch.poll(lambda: "PONG" in node.run("redis-cli", "ping", check=False), 10, "Redis answers")
    second.run("redis-cli", "replicaof", "10.9.0.1", "6379")
    lab.watch.poll(lambda: "state=online" in first.run("redis-cli", "info", "replication"), 20, "the replica is connected")
    for node in nodes:
        node.start(SAMPLE.read_text().replace("192.0.2.10", "10.9.0.100"), ROLE_CHECK)
    first.run(BINARY, "--check=strict", "-f", CONFIG)

    def assert_primary(primary, standby):
        primary.wait_holds("10.9.0.100", 20)
        standby.wait_lacks("10.9.0.100")
        for node in nodes:
            wait_health(node, "OK")
        assert standby.run("redis-cli", "-h", "10.9.0.100", "set", "writer", standby.name) == "OK\n"
        assert "STANDBY" in ctl(standby, "show")[1]
    assert_primary(first, second)
    assert first.run("redis-cli", "failover") == "OK\n"
    assert_primary(second, first)
    first.run("redis-cli", "shutdown", "nosave")
    wait_health(first, "CRITICAL, database is in fault: tracked script failed (redis)")
