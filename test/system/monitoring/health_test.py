"""What keepalivedctl thinks of a node's health: each problem under HEALTH in keepalivedctl(1).

A daemon that hangs or is not there: status_test.py; a check with a weight that fails: view_test.py.
"""

import errno
import signal
import socket

import pytest

from lab import config, ipvs_stand_in as ipvs
from lab.balancer import BOTH, ONE, TWO, Balancer, Shortage, service, tcp
from lab.daemon import BINARY, CONFIG, OPTIONS
from lab.health import assert_health_agrees
from lab.operator_view import Operator
from system.support.frames import advert3, frame

pytestmark = pytest.mark.extra_tools

OK, WARNING, CRITICAL = range(3)
YES, NO = 0, 1
SERVICE = "192.0.2.1:80"


class HealthProbe:
    """A node whose health is checked."""

    def __init__(self, node, binary, directory):
        self.node, self._operator, self._directory = node, Operator(binary, directory), directory

    def reports_everywhere(self, kind):
        assert_health_agrees(self._operator, self.node, kind, self._directory)

    def ask(self, *words):
        return self._operator.ask(self.node, *words)

    def state(self):
        """Returns the exit status of `health`, `health live` and `health ready`, and the output of the first."""
        level, text = self._operator.ask(self.node, "health")
        live, ready = (self._operator.ask(self.node, "health", which)[0] for which in ("live", "ready"))
        return (level, live, ready), text

    def expect(self, level, ready, text="", within=10):
        """Waits for this health. `health live` must always succeed."""
        seen = [None]

        def so():
            seen[0] = self.state()
            return seen[0][0] == (level, YES, ready) and text in seen[0][1]
        try:
            self.node.lab.watch.poll(so, within, text)
        except AssertionError:
            raise AssertionError(f"{(level, ready, text)} expected, last seen: {seen[0]}") from None


@pytest.fixture
def probe(lab, node, binaries, tmp_path):
    return HealthProbe(node, binaries["ours"], tmp_path)


@pytest.mark.alone
def test_health_reports_current_and_recent_problems(probe, node, raw_sender):
    node.start(config.pair(config.V3, 1, 100, "advert_int 1")).wait_state("BACKUP")
    master = frame(advert3(adv=100))
    raw_sender.send(master)
    probe.expect(OK, YES)
    node.lab.watch.observe(3.0)  # of the 3.6 s that it waits for a master
    raw_sender.send(master)
    probe.expect(WARNING, YES, "VI_1 nearly took over within the hour")
    node.daemon.wait_state("MASTER")
    raw_sender.send(frame(advert3(priority=50, adv=100)))
    probe.expect(CRITICAL, NO, "VI_1 hears another master: 10.9.0.", 3)
    probe.expect(WARNING, YES, "VI_1 had a second master within the hour")
    probe.reports_everywhere("near_failover")
    node.namespace.write(CONFIG, "vrrp_instance VI_1 {\n priority much\n}\n")
    probe.expect(WARNING, YES, "the configuration file is newer than what runs")
    node.daemon.reload()
    probe.expect(WARNING, YES, "the last reload was refused")


def test_a_master_without_its_vip_and_an_instance_in_fault_are_reported(probe, node):
    node.run("ip", "link", "add", "eth1", "type", "veth", "peer", "name", "far")
    excluded = config.block("virtual_ipaddress_excluded", "fd00:9::200/64 dev eth1")
    node.run("sysctl", "-qw", "net.ipv6.conf.eth1.disable_ipv6=1")
    node.run("sh", "-c", "ip link set eth1 up; ip link set far up")
    node.start(config.pair(config.V3, 1, 100, excluded))
    probe.expect(CRITICAL, NO, "VI_1 is master without fd00:9::200/64")
    node.run("ip", "link", "set", "eth0", "down")
    probe.expect(CRITICAL, NO, "VI_1 is in fault: interface down (eth0)")


@pytest.mark.lengthy
def test_a_backup_without_adverts_is_reported_after_half_a_minute(probe, node):
    node.start(config.pair(config.V3, 1, 100).replace("advert_int 0.1", "advert_int 20")).wait_state("BACKUP")
    probe.expect(OK, NO)
    probe.expect(WARNING, NO, "VI_1 has heard no master for 3", 35)
    probe.reports_everywhere("waiting")


@pytest.fixture
def director(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path)
    made.probe = HealthProbe(made.node, binaries["ours"], tmp_path)
    made.listeners = [made.serve("127.0.1.1"), made.serve("127.0.1.2")]
    yield made
    made.kernel.close()


def test_servers_that_are_down_are_reported(director):
    probe = director.probe
    director.start(service("192.0.2.1 80", tcp(), ONE, TWO))
    probe.expect(OK, YES)
    director.listeners[0].shutdown(socket.SHUT_RDWR)
    probe.expect(WARNING, YES, "1 of 2 servers of [192.0.2.1]:tcp:80 is down")
    probe.reports_everywhere("server_down")
    director.listeners[1].shutdown(socket.SHUT_RDWR)
    probe.expect(CRITICAL, NO, "[192.0.2.1]:tcp:80 has lost its quorum")
    probe.reports_everywhere("quorum_lost")


def test_what_another_program_removes_from_ipvs_is_reported_and_a_weight_is_not(director):
    probe, text = director.probe, service("192.0.2.1 80", tcp(), ONE, TWO)
    director.start(text)
    director.wait(BOTH)
    director.kernel.ipvsadm("-e", "-t", SERVICE, "-r", ONE, "-m", "-w", "0")
    director.watch.poll(lambda: "has set weight 0" in probe.ask("servers")[1], 10, "the weight is shown")
    assert probe.state()[0] == (OK, YES, YES)
    director.kernel.ipvsadm("-d", "-t", SERVICE, "-r", ONE)
    probe.expect(WARNING, YES, "[127.0.1.1]:tcp:8001 of [192.0.2.1]:tcp:80 is missing")
    director.kernel.ipvsadm("-d", "-t", SERVICE, "-r", TWO)
    probe.expect(CRITICAL, NO, "[192.0.2.1]:tcp:80 is empty")
    director.kernel.ipvsadm("-D", "-t", SERVICE)
    probe.expect(CRITICAL, NO, "--ipvs-exclude-cidrs")
    probe.reports_everywhere("service_missing")
    director.reload(text)
    probe.expect(OK, YES)


@pytest.mark.parametrize("command, state", [(ipvs.NEW_SERVICE, "missing"), (ipvs.NEW_DEST, "empty")])
def test_a_service_that_the_kernel_refuses_is_critical(director, command, state):
    text, kernel = service("192.0.2.1 80", tcp(), ONE, TWO), Shortage(director, errno.EINVAL)
    kernel.begin({command})
    director.start(text)
    director.probe.expect(CRITICAL, NO, f"[192.0.2.1]:tcp:80 is {state}: IPVS refuses to add")
    kernel.end_after(1)
    director.reload(text)
    director.probe.expect(OK, YES)


@pytest.mark.parametrize("setting, harm, cure", [
    ("bindto 198.51.100.7", "true", "ip address add 198.51.100.7 dev lo"),
    ("fwmark 7", "ip rule add pref 1 table local; ip rule del pref 0; ip rule add pref 0 fwmark 7 prohibit", "ip rule del pref 0"),
], ids=["bindto", "prohibit"])
def test_a_check_that_cannot_run_is_a_warning_until_it_runs(director, setting, harm, cure):
    probe = director.probe
    director.node.run("sh", "-c", harm)
    director.start(service("192.0.2.1 80", config.block("TCP_CHECK", setting), ONE, TWO))
    probe.expect(WARNING, YES, "[127.0.1.1]:tcp:8001 and 1 more of [192.0.2.1]:tcp:80 are not checked: TCP_CHECK: ")
    assert probe.ask("servers")[1].count("  not checked  ") == 2 and probe.ask("servers", "--csv")[1].count(",up,") == 2
    director.node.run("sh", "-c", cure)
    probe.expect(OK, YES)


def test_a_backup_is_healthy_although_its_checks_are_bound_to_the_vip(director, binaries):
    peer = director.node.lab.node("b", binaries["ours"])
    peer.start(config.pair(config.V3, 2, 200)).wait_state("MASTER")
    check = config.block("TCP_CHECK", f"bindto {config.V3.virtual_address}")
    director.start(config.pair(config.V3, 1, 100) + service("192.0.2.1 80", check, ONE), OPTIONS)
    director.watch.poll(lambda: "not checked" in director.probe.ask("servers")[1], 10, "the check cannot run")
    assert "not checked" not in director.probe.ask("health")[1]


@pytest.mark.parametrize("text, options, cause", [
    ("", (), f"{CONFIG} has no usable vrrp_instance"),
    ("", ("--all", "-P"), f"{CONFIG} has no usable vrrp_instance"),
    (config.pair(config.V3, 1, 100), ("-P", "-C"), "the option -C turns off VRRP"),
], ids=["empty", "all", "options"])
def test_a_daemon_in_which_nothing_runs_is_critical(probe, node, text, options, cause):
    node.start(text, (*OPTIONS, *options))
    probe.expect(CRITICAL, NO, f"CRITICAL, nothing runs: {cause}")


def test_a_file_with_only_bfd_is_healthy(probe, node):
    node.start("")
    probe.expect(CRITICAL, NO)
    probe.reports_everywhere("nothing_runs")
    node.reload(config.bfd_session("10.9.0.2"))
    probe.expect(OK, YES)


def test_a_refused_static_route_is_a_warning_until_it_is_set_or_dropped(probe, node):
    node.start(config.block("static_routes", "192.0.2.0/24 via 172.31.0.1"))
    probe.expect(WARNING, YES, "static route 192.0.2.0/24 via 172.31.0.1")
    node.run("ip", "address", "add", "172.31.0.2/24", "dev", "eth0")
    probe.expect(OK, YES)
    node.reload(config.block("static_routes", "192.0.2.0/24 via 172.30.0.1"))
    probe.expect(WARNING, YES, "static route 192.0.2.0/24 via 172.30.0.1")
    node.reload(config.block("static_routes", "192.0.2.0/24 via 172.31.0.1"))
    probe.expect(OK, YES)


@pytest.mark.parametrize("harm, cure, finding", [
    ("mkdir {0}; mkfifo {0}/f; chown daemon {0}/f", "chown root {0}/f", "belongs to another user"),
    ("mkdir {0}; touch {0}/f", "rm {0}/f", "is not a FIFO"),
    ("true", "mkdir {0}", "there is no directory"),
], ids=["owner", "file", "directory"])
def test_a_refused_fifo_is_named_until_a_reload_can_use_it(probe, node, harm, cure, finding):
    node.run("sh", "-c", harm.format("/run/lab/fifos"))
    node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=("vrrp_notify_fifo /run/lab/fifos/f root",)))
    probe.expect(WARNING, YES, "notify FIFO /run/lab/fifos/f gets no lines")
    assert finding in node.run(BINARY, "--check", "-f", CONFIG, check=False)
    node.run("sh", "-c", cure.format("/run/lab/fifos"))
    node.reload()
    probe.expect(OK, YES)
    assert finding not in node.run(BINARY, "--check", "-f", CONFIG, check=False)


def test_the_third_failover_is_a_warning_and_planned_moves_are_not(probe, node, binaries, tmp_path):
    peer = node.lab.node("b", binaries["ours"])
    peer_probe = HealthProbe(peer, binaries["ours"], tmp_path)

    def moves_to(one):
        def has_moved():
            return all((asked.ask("master", "VI_1")[0] == YES) == (asked.node is one) for asked in (probe, peer_probe))
        node.lab.watch.poll(has_moved, 10, f"only {one.name} is master")

    node.namespace.write("/run/lab/weight", "0")
    tracked = config.pair_instance(config.V3, 1, 200, config.block("track_file", "f weight -150"))
    node.start(config.whole(config.block("track_file f", "file /run/lab/weight"), tracked)).wait_state("MASTER")
    peer.start(config.pair(config.V3, 2, 100)).wait_state("BACKUP")
    for away, back in [(("failover",), ("failover", "--back")), (("maintenance", "on"), ("maintenance", "off"))] * 3:
        assert probe.ask(*away)[0] == 0 and probe.ask(*back)[0] == 0
        moves_to(node)
    for _ in range(3):
        assert "keeps moving" not in probe.ask("health")[1] + peer_probe.ask("health")[1]
        for value, master in (("1", peer), ("0", node)):
            node.namespace.write("/run/lab/weight", value)
            moves_to(master)
    probe.expect(WARNING, YES, "VI_1 keeps moving: 3 failovers within 15 minutes")
    probe.reports_everywhere("flapping")
    peer_probe.expect(WARNING, YES, "VI_1 keeps moving")


def test_a_daemon_that_stops_says_so(probe, node):
    node.start(config.pair(config.V3, 1, 100, 'notify_stop "/bin/sleep 3"')).wait_state("MASTER")
    probe.expect(OK, YES)
    node.daemon.signal(signal.SIGTERM)
    probe.expect(OK, NO, "OK, keepalived is stopping")
