"""A pair of nginx balancers whose check script restarts the daemon that runs it.

`service keepalived restart` runs inside the daemon's own child, by a SysV script
with start-stop-daemon; the restart must complete, or the machine is lost.
The files are those of test/data/nginx_pair, or of the directory that --nginx-pair names.
"""

import collections

import pytest

from lab import keepalived, oracle
from lab.nginx_pair import NginxPair, Setup
from system.conftest import ROOT

INIT_SCRIPTS = {"ours": ROOT / "contrib/sysv/keepalived", "Debian's": keepalived.FILES / "etc/init.d/keepalived"}


@pytest.fixture
def files(request):
    return Setup(request.config.getoption("--nginx-pair"))


@pytest.fixture(params=INIT_SCRIPTS)
def pair(request, lab, binaries, files):
    machines = NginxPair(lab, files, binaries["ours"], INIT_SCRIPTS[request.param])
    machines.start()
    lab.wait_master("A", 15)
    machines.a.node.wait_holds(files.vip)
    yield machines
    machines.close()


def pid_of_keepalived(balancer):
    return balancer.namespace.path("/run/keepalived.pid").read_text()


def test_the_vip_is_a_secondary_address_and_nginx_balances_requests_by_weight(pair, files):
    (entry,) = [one for one in pair.a.node.addresses.details(files.interface) if one["local"] == files.vip]
    assert (entry["prefixlen"], entry["scope"], entry["secondary"]) == (files.network.prefixlen, "global", True)
    pages = collections.Counter(pair.request() for _ in range(4 * sum(files.weights.values())))
    assert pages == {address: 4 * weight for address, weight in files.weights.items()}


def test_a_stopped_nginx_moves_the_vip_and_the_check_script_restarts_the_daemon(lab, pair, files):
    before = pid_of_keepalived(pair.a)
    pair.a.stop_nginx()
    lab.wait_master("B", 15)
    pair.b.node.wait_holds(files.vip)
    pair.a.syslog.wait_logged(r"Entering BACKUP STATE", 15, count=2)
    assert pid_of_keepalived(pair.a) != before
    assert pair.request() in files.weights
    lab.watch.observe(5)
    assert oracle.masters(lab.capture.adverts()) == ["A", "B"], "nopreempt keeps it on B"
    assert pair.b.node.holds(files.vip) and not pair.a.node.holds(files.vip)
    assert pair.a.script_log() == [files.nginx_missing, files.nginx_started]


def test_the_check_script_restarts_the_daemon_even_if_nginx_cannot_start(lab, pair, files):
    pair.a.namespace.write(files.nginx_config, "broken\n")
    pair.a.namespace.run("kill", pair.a.namespace.path("/run/nginx.pid").read_text().strip())
    pair.a.syslog.wait_logged(r"^Starting Keepalived", 15, count=2)
    lab.wait_master("B", 15)
    assert pair.a.script_log()[:2] == [files.nginx_missing, files.nginx_failed]


def test_a_manual_restart_moves_the_vip_to_the_other_node(lab, pair, files):
    pair.a.service("restart")
    lab.wait_master("B", 15)
    pair.b.node.wait_holds(files.vip)
    pair.a.syslog.wait_logged(r"Entering BACKUP STATE", 15, count=2)


@pytest.mark.parametrize("old, new, message", (
    ("/usr/local/bin/", "/usr/local/../../opt/", "the check script is /opt/watch_nginx.sh, but must be in"),
    ("priority 150", "priority 100", "must be above 100"),
    ("  interface", "#interface", "does not name an interface"),
), ids=("path of the host", "low priority", "no interface"))
def test_a_setup_that_the_machines_cannot_run_is_refused(tmp_path, old, new, message):
    (tmp_path / "keepalived.conf").write_text(Setup().configuration("A").replace(old, new))
    with pytest.raises(ValueError, match=message):
        Setup(tmp_path)
