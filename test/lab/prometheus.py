"""A real Prometheus in a node, which scrapes others and evaluates rules."""

import json
import re
import subprocess
import urllib.parse
import urllib.request

DIRECTORY = "/run/lab/prometheus"
PORT = 9090
CONFIG = """\
global: {{scrape_interval: 500ms, scrape_timeout: 500ms, evaluation_interval: 500ms}}
rule_files: [{directory}/*.rules.yml]
scrape_configs:
  - job_name: keepalived
    static_configs: [{{targets: {targets}}}]
"""


class Prometheus:
    """`rules` are texts of rule files; what they wait for is cut short."""

    def __init__(self, node, targets, rules):
        self._node = node
        for number, text in enumerate(rules):
            node.namespace.write(f"{DIRECTORY}/{number}.rules.yml", re.sub(r"for: \d+m", "for: 1s", text))
        node.namespace.write(f"{DIRECTORY}/prometheus.yml", CONFIG.format(directory=DIRECTORY, targets=json.dumps(targets)))
        self._process = subprocess.Popen(
            node.namespace.command("/usr/bin/prometheus", f"--config.file={DIRECTORY}/prometheus.yml",
                                   f"--storage.tsdb.path={DIRECTORY}/data",
                                   f"--web.listen-address=127.0.0.1:{PORT}", "--log.level=error"),
            stdin=subprocess.DEVNULL, cwd="/")

    def query(self, expression):
        """The samples of an instant query: (labels, value) pairs; none while it is not ready."""
        words = urllib.parse.urlencode({"query": expression})
        with self._node.namespace.network():
            try:
                with urllib.request.urlopen(f"http://127.0.0.1:{PORT}/api/v1/query?{words}", timeout=10) as answer:
                    found = json.load(answer)["data"]["result"]
            except (urllib.error.URLError, ConnectionError):
                return []
        return [(sample["metric"], float(sample["value"][1])) for sample in found]

    def firing(self):
        """The names of the alerts that fire."""
        return {labels["alertname"] for labels, _ in self.query('ALERTS{alertstate="firing"}')}

    def close(self):
        """nsenter(1), which has started it, ends with it."""
        self._node.run("sh", "-c", "kill $(pidof prometheus)", check=False)
        self._process.wait(timeout=30)
