"""IPVS changes that the kernel answers with ENOMEM are repeated until they hold."""

import signal

import pytest

from lab import ipvs_stand_in as ipvs
from lab.balancer import BOTH, ONE, TWO, VIP, Balancer, Shortage, service, tcp

READS = {ipvs.GET_SERVICE, ipvs.GET_DEST, ipvs.GET_CONFIG}
CHANGES = set(range(ipvs.NEW_SERVICE, ipvs.FLUSH + 1)) - READS
OTHER = "tcp 192.0.2.2:80"


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path)
    made.servers = [made.serve(server.split(":")[0]) for server in (ONE, TWO)]
    yield made
    made.kernel.close()


@pytest.mark.parametrize("commands", [CHANGES, CHANGES | READS], ids=["changes", "reads too"])
def test_a_reload_retries_ipvs_changes_after_a_resource_shortage(balancer, commands):
    shortage, kernel = Shortage(balancer), balancer.kernel
    daemon = balancer.start(service("192.0.2.1 80", tcp(), ONE, TWO))
    balancer.wait(BOTH)
    shortage.begin(commands)
    balancer.reload("global_defs {\n lvs_timeouts tcp 60\n lvs_sync_daemon eth0\n}\n" + service("192.0.2.2 80", tcp(), ONE))
    shortage.end_after(12)
    balancer.watch.poll(lambda: kernel.servers(OTHER) == {ONE: 1} and kernel.servers(VIP) is None, 10, "the new table")
    balancer.watch.poll(lambda: 60 in kernel.timeouts.values() and len(kernel.daemons) == 2, 10, "timeouts and sync daemons")
    assert len([line for line in daemon.log if "IPVS: cannot" in line]) == 1


@pytest.mark.parametrize("settings", ["", "global_defs {\n lvs_flush_on_stop\n}\n"], ids=["own services", "flush"])
def test_a_stop_retries_removing_ipvs_services_during_a_resource_shortage(balancer, settings):
    shortage = Shortage(balancer)
    daemon = balancer.start(settings + service("192.0.2.1 80", tcp(), ONE, TWO))
    balancer.wait(BOTH)
    shortage.begin(CHANGES)
    daemon.signal(signal.SIGTERM)
    shortage.end_after(3)
    daemon.wait_exit()
    assert balancer.kernel.servers(VIP) is None
    assert not daemon.logged("killed")
