"""What keepalivedctl thinks of a node's health: each problem under HEALTH in keepalivedctl(1).

A daemon that hangs or is not there: status_test.py; a check with a weight that fails: view_test.py.
"""

import socket

import pytest

from balancer import Balancer, service, tcp
from frames import advert3, frame
from lab import config
from lab.daemon import CONFIG
from lab.health import assert_health_agrees
from lab.operator_view import Operator

OK, WARNING, CRITICAL = range(3)
YES, NO = 0, 1


class HealthProbe:
    """A node whose health is checked."""

    def __init__(self, node, binary, directory):
        self.node, self._operator, self._directory = node, Operator(binary, directory), directory

    def reports_everywhere(self, kind):
        assert_health_agrees(self._operator, self.node, kind, self._directory)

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
    probe.expect(CRITICAL, NO, "VI_1 hears another master", 3)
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


def test_a_backup_without_adverts_is_reported_after_half_a_minute(probe, node):
    node.start(config.pair(config.V3, 1, 100).replace("advert_int 0.1", "advert_int 20")).wait_state("BACKUP")
    probe.expect(OK, NO)
    probe.expect(WARNING, NO, "VI_1 has heard no master for 3", 35)
    probe.reports_everywhere("waiting")


def test_servers_that_are_down_are_reported(lab, binaries, tmp_path):
    director = Balancer(lab, binaries["ours"], tmp_path)
    try:
        probe = HealthProbe(director.node, binaries["ours"], tmp_path)
        listeners = [director.serve("127.0.1.1"), director.serve("127.0.1.2")]
        director.start(service("192.0.2.1 80", tcp(), "127.0.1.1:8001", "127.0.1.2:8001"))
        probe.expect(OK, YES)
        listeners[0].shutdown(socket.SHUT_RDWR)
        probe.expect(WARNING, YES, "1 of 2 servers of [192.0.2.1]:tcp:80 is down")
        probe.reports_everywhere("server_down")
        listeners[1].shutdown(socket.SHUT_RDWR)
        probe.expect(CRITICAL, NO, "[192.0.2.1]:tcp:80 has lost its quorum")
        probe.reports_everywhere("quorum_lost")
    finally:
        director.kernel.close()
