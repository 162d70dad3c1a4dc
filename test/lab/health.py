"""Compares a node's health verdict in `health`, `show`, the metrics and the shipped alert rules."""

import json
import subprocess

from lab.laboratory import project_root

LEVELS = ("OK", "WARNING", "CRITICAL")
# The alert for each kind of problem. All other kinds fire KeepalivedUnhealthy.
ALERTS = {"process_hangs": "KeepalivedDown", "fault": "KeepalivedFault", "group_fault": "KeepalivedFault",
          "near_failover": "KeepalivedNearly", "past_split_brain": "KeepalivedSecondMaster",
          "reload_refused": "KeepalivedReloadRefused", "server_down": "KeepalivedServerDown", "maintenance": None,
          "flapping": "KeepalivedFlapping"}


def check_alert(metrics, alert, directory):
    """Asserts that `alert` fires after ten minutes of these metrics. For None it asserts that no alert of the node does."""
    series = []
    for line in metrics.splitlines():
        if not line.startswith("#"):
            name, value = line.rsplit(" ", 1)
            metric, _, labels = name.partition("{")
            first = "0" if metric.endswith("_total") else value
            series.append({"series": f'{metric}{{instance="node",{labels or "}"}', "values": f"{first} {value}+0x10"})
    wanted = f'ALERTS{{alertstate="firing", alertname="{alert}"}}' if alert else 'absent(ALERTS{alertstate="firing", instance="node"})'
    case = {"expr": f"vector(1) and on () {wanted}", "eval_time": "10m", "exp_samples": [{"labels": "{}", "value": 1}]}
    file = directory / "alert.yml"
    file.write_text(json.dumps({"rule_files": [str(project_root() / "contrib/prometheus/alerts.yml")],
                                "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [case]}]}))
    done = subprocess.run(["promtool", "test", "rules", file], capture_output=True, text=True, check=False)
    assert done.returncode == 0, f"{alert}: {done.stdout}{done.stderr}"


def assert_health_agrees(operator, node, kind, directory):
    """Waits until the node has a problem of this kind, asserts that all outputs agree, and returns the problem."""
    def problems():
        return [one for one in json.loads(operator.ask(node, "health", "--json")[1])["problems"] if one["kind"] == kind]

    node.lab.watch.poll(problems, 20, f"a problem of the kind {kind}")
    level, text = operator.ask(node, "health")
    problem = problems()[0]
    assert level >= LEVELS.index(problem["level"].upper()) > 0 and text.startswith(LEVELS[level])
    assert f": {LEVELS[level]}, " in operator.ask(node, "show")[1].splitlines()[0]
    metrics = operator.ask(node, "metrics")[1]
    assert f"\nkeepalived_health {level}\n" in metrics and f'keepalived_health_problems{{kind="{kind}",' in metrics
    check_alert(metrics, ALERTS.get(kind, "KeepalivedUnhealthy"), directory)
    return problem
