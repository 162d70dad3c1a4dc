"""Metrics in a real Prometheus: dashboards made for mehdy/keepalived-exporter go on, and each alert
fires where it should, and only there."""

import contextlib
import json
import subprocess

import pytest

from lab import config
from lab.laboratory import project_root
from lab.operator_view import Operator
from lab.prometheus import Prometheus

pytestmark = pytest.mark.extra_tools

FILES = project_root() / "contrib/prometheus"
RULES = [(FILES / name).read_text() for name in ("alerts.yml", "other-names.yml")]
# What that dashboard asks (uid sU0p91qWk, but for the exporter's own ping script): of each of these
# the last value, and of the counters the rate.
VALUES = ("keepalived_up", "keepalived_script_status", "keepalived_script_state", "keepalived_vrrp_state")
COUNTERS = ("become_master", "release_master", "advertisements_sent", "advertisements_received", "priority_zero_sent",
            "priority_zero_received", "gratuitous_arp_delay", "advertisements_interval_errors", "packet_length_errors",
            "ip_ttl_errors", "invalid_type_received", "address_list_errors", "authentication_invalid",
            "authentication_failure", "authentication_mismatch")
DASHBOARD = (*(f'{name}{{instance="$instance"}}' for name in VALUES),
             *(f'rate(keepalived_{name}_total{{instance="$instance"}}[$__rate_interval])' for name in COUNTERS))
ONE, OTHER = "10.9.0.1:9165", "10.9.0.2:9165"
CHECK = config.block("vrrp_script chk", "script /bin/true", "interval 1")
FILTER = "add table ip t; add chain ip t c {{ type filter hook input priority 0; }}; {rule}"


@pytest.mark.lengthy
def test_the_alert_rules_pass_their_promtool_tests():
    done = subprocess.run(["promtool", "test", "rules", *(project_root() / "test/data/prometheus").glob("*.yml")],
                          capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


def as_grafana_asks(expression, instance):
    return expression.replace("$instance", instance).replace("$__rate_interval", "10s")


def expressions(panels):
    return [target["expr"] for panel in panels for target in panel["targets"]]


@pytest.fixture
def monitored_pair(lab, binaries, tmp_path):
    """A pair with its metrics served, and a Prometheus beside it."""
    with contextlib.ExitStack() as stack:
        program = Operator(binaries["ours"], tmp_path).program
        nodes = [lab.node(name, binaries["ours"], binds={"/run/lab/keepalivedctl": program}) for name in ("lb1", "lb2")]
        for node, priority in zip(nodes, (200, 100)):
            node.run("ip", "link", "add", "eth1", "type", "veth", "peer", "name", "far")
            node.run("sh", "-c", "ip link set eth1 up; ip link set far up")
            tracked = (config.block("track_script", "chk"), config.block("track_interface", "eth1"))
            node.start(config.whole(CHECK, config.pair_instance(config.V3, node.number, priority, *tracked)))
            server = subprocess.Popen(node.namespace.command("/run/lab/keepalivedctl", "metrics", "--listen=:9165"))
            stack.callback(server.wait, timeout=10)
            stack.callback(node.run, "sh", "-c", "kill $(pidof keepalivedctl)", check=False)
        lab.wait_master("lb1")
        prometheus = Prometheus(lab.node("watcher"), [ONE, OTHER], RULES)
        stack.callback(prometheus.close)
        yield nodes, prometheus


def test_dashboard_queries_return_data_and_alerts_fire_on_a_real_pair(lab, monitored_pair):
    (one, other), prometheus = monitored_pair

    def wait(predicate, what):
        lab.watch.poll(predicate, 30, what)

    def wait_firing(*names):
        wait(lambda: prometheus.firing() == set(names), f"{names} fire, not {prometheus.firing()}")

    queries = [as_grafana_asks(query, ONE) for query in DASHBOARD]
    wait(lambda: all(map(prometheus.query, queries)),
         f"an answer to {[query for query in queries if not prometheus.query(query)]}")
    assert prometheus.query(queries[0])[0][1] == 1
    wait(lambda: prometheus.query("keepalived_vrrp_become_master{state='MASTER', name='VI_1'}"), "the other exporter's names")
    for query in expressions(json.loads((FILES / "dashboard.json").read_text())["panels"]):
        assert "lvs" in query or "rejected" in query or "ALERTS" in query or prometheus.query(as_grafana_asks(query, ONE)), query
    assert prometheus.firing() == set()

    # lb2 no longer receives lb1's adverts.
    other.run("nft", FILTER.format(rule="add rule ip t c ip protocol 112 drop"))
    wait_firing("KeepalivedTwoMasters", "KeepalivedSecondMaster", "KeepalivedUnhealthy")
    other.run("nft", "delete table ip t")
    wait_firing("KeepalivedSecondMaster")
    for node in (one, other):
        node.run("ip", "link", "set", "eth1", "down")
    wait_firing("KeepalivedSecondMaster", "KeepalivedFault", "KeepalivedNoMaster")
    one.daemon.stop()
    wait(lambda: "KeepalivedDown" in prometheus.firing(), "the end of a daemon is reported")
