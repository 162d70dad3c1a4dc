"""Real services count no connection from the probes of `keepalivedctl -H ... reload`."""

import csv
import re
import shutil
import socket

import pytest

from lab import ssh_site
from system.support.reload_site import VIP, Site, files

PROGRAMS = ("nginx", "haproxy", "redis-server", "redis-cli", "mariadbd", "mariadb", "mariadb-install-db", "curl")
MISSING = [program for program in PROGRAMS if not shutil.which(program, path=ssh_site.PATH)]
pytestmark = [pytest.mark.long, pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle())),
              pytest.mark.skipif(bool(MISSING), reason=f"not installed: {', '.join(MISSING)}")]
TRIALS = 100
HOME = "/run/lab/services"
PORTS = {"nginx": 80, "haproxy": 8080, "sshd": 2222, "redis": 6379, "mariadb": 3306}
# These counters include the connection that reads them.
COUNT_THE_QUERY = ("nginx accepts", "redis total_connections_received", "mariadb Connections")
FILES = {
    "nginx.conf": f"""pid {HOME}/nginx.pid;
events {{}}
http {{ access_log off; server {{ listen {PORTS["nginx"]}; location / {{ stub_status; }} }} }}
""",
    "haproxy.cfg": f"""global
    maxconn 100
    stats socket {HOME}/haproxy.sock
frontend site
    mode http
    timeout client 10s
    bind :{PORTS["haproxy"]}
    http-request return status 200
""",
    "sshd_config": f"Port {PORTS['sshd']}\nHostKey {ssh_site.HOME}/key\nLogLevel VERBOSE\nUsePAM no\nPidFile none\n",
}
MARIADB = f"--no-defaults --user=root --datadir={HOME}/mariadb --tmpdir={HOME} --innodb-log-file-size=4M --skip-name-resolve"
START = f"""PATH={ssh_site.PATH}
nginx -e {HOME}/nginx.log -c {HOME}/nginx.conf
haproxy -D -f {HOME}/haproxy.cfg
mkdir -m 755 /run/sshd
{ssh_site.SSHD} -f {HOME}/sshd_config -E {HOME}/sshd.log
redis-server --daemonize yes --protected-mode no --save '' --dir {HOME} --pidfile {HOME}/redis.pid --port {PORTS["redis"]}
mariadb-install-db {MARIADB} --skip-test-db
mariadbd {MARIADB} --socket={HOME}/mariadb.sock --port={PORTS["mariadb"]} >{HOME}/mariadb.log 2>&1 &
"""


class Services:
    """The five programs on one node, each listening at all addresses."""

    def __init__(self, node):
        self._node, self._queries = node, 0
        node.namespace.hide("/var/lib/nginx", "/var/log")
        for name, text in FILES.items():
            node.namespace.write(f"{HOME}/{name}", text)
        node.run("sh", "-ec", START)
        node.lab.watch.poll(self._listen, 60, "all services listen")

    def counters(self):
        """Returns each program's own figures, less the connections of these queries."""
        self._queries += 1
        run = self._node.run
        nginx = run("curl", "-sS", "--noproxy", "*", f"http://127.0.0.1:{PORTS['nginx']}/")
        redis = run("redis-cli", "-p", PORTS["redis"], "info", "stats")
        mariadb = run("mariadb", "--no-defaults", f"--socket={HOME}/mariadb.sock", "--batch", "--execute=show global status")
        found = {"nginx accepts": int(nginx.splitlines()[2].split()[0]),
                 "haproxy stot": self._haproxy_sessions(),
                 "sshd connections": self.sshd_log().count("Connection from"),
                 "redis total_connections_received": figure("total_connections_received", redis),
                 "mariadb Connections": figure("Connections", mariadb),
                 "mariadb Aborted_connects": figure("Aborted_connects", mariadb)}
        return {name: count - self._queries * (name in COUNT_THE_QUERY) for name, count in found.items()}

    def sshd_log(self):
        return self._node.namespace.path(f"{HOME}/sshd.log").read_text()

    def _listen(self):
        listeners = self._node.run("ss", "-ltn")
        return all(f":{port} " in listeners for port in PORTS.values())

    def _haproxy_sessions(self):
        with socket.socket(socket.AF_UNIX) as stats:
            stats.settimeout(10)
            stats.connect(str(self._node.namespace.path(f"{HOME}/haproxy.sock")))
            stats.sendall(b"show stat\n")
            with stats.makefile() as table:
                return next(int(row["stot"]) for row in csv.DictReader(table) if row["# pxname"] == "site")


def figure(name, text):
    return int(re.search(rf"^{name}[:\t](\d+)", text, re.MULTILINE)[1])


def connect_once(node, program, services, before):
    """Returns the counters after one whole handshake from `node`, which has to raise those of `program` by one."""
    with node.namespace.network():
        socket.create_connection((VIP, PORTS[program]), 10).close()
    expected = {name: count + name.startswith(program) for name, count in before.items()}
    node.lab.watch.poll(lambda: services.counters() == expected, 20, f"the counters are {expected}")
    return expected


def test_five_services_count_no_connection_from_a_hundred_trials(lab, binaries):
    site = Site(lab, binaries, files())
    services = Services(site.origin)
    before, log = services.counters(), services.sshd_log()
    for trial in range(TRIALS):
        site.edit(files(f"garp_master_refresh {100 + trial}"))
        report = site.report()
        assert report["result"] == "done" and [node["state"] for node in report["nodes"]] == ["reloaded"] * 2, (trial, report)
        assert {(one["address"], one["port"]) for one in report["ports"]} >= {(VIP, port) for port in PORTS.values()}, (trial, report)
    after = services.counters()
    print(f"before: {before}\nafter {TRIALS} trials: {after}")
    assert after == before and services.sshd_log() == log and site.moves() == []
    for program in PORTS:
        after = connect_once(site.nodes[1], program, services, after)
    print(f"after one connection to each: {after}")
