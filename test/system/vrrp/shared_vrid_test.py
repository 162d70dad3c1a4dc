"""Another cluster with the same VRID takes nothing from ours, and a peer with other VIPs stays a peer."""

import json
import pytest

from lab import config
from system.support.keepalivedctl import CTL, ctl, ctl_beside

PROTOCOL = config.V3
ADDRESS, OTHER = PROTOCOL.virtual_address, "10.9.0.200"


@pytest.fixture
def nodes(lab, binaries):
    return [lab.node(name, binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}) for name in ("high", "low", "other")]


def with_other_vip(number, priority, protocol=PROTOCOL):
    return config.pair(protocol, number, priority).replace(ADDRESS, OTHER)


@pytest.mark.parametrize("priority", (50, 200))
def test_a_pair_fails_over_beside_another_cluster_with_its_vrid(nodes, priority):
    high, low, other = nodes
    other.start(with_other_vip(3, priority)).wait_state("MASTER")
    high.start(config.pair(PROTOCOL, 1, 150, "nopreempt"))
    high.wait_holds(ADDRESS)
    low.start(config.pair(PROTOCOL, 2, 100, "nopreempt")).wait_logged("follows 10.9.0.1")
    high.daemon.kill()
    low.wait_holds(ADDRESS)
    assert other.holds(OTHER) and not low.daemon.logged("split brain|follows 10.9.0.3")


def test_the_log_health_and_doctor_name_the_other_router(lab, nodes):
    high, _, other = nodes
    other.start(with_other_vip(3, 200)).wait_state("MASTER")
    high.start(config.pair(PROTOCOL, 1, 150)).wait_state("MASTER")
    lab.wait_adverts(5, other.name)
    assert sum(f"ignoring the adverts of 10.9.0.3: it uses VRID 51 for {OTHER}" in line for line in high.daemon.log) == 1
    status, output, _ = ctl(high, "health")
    assert status == 1 and "VI_1 ignores 10.9.0.3, which uses VRID 51 for other VIPs" in output
    assert ctl(high, "health", "ready")[0] == 0
    (instance,) = json.loads(ctl(high, "show", "--json")[1])["instances"]
    assert instance["counters"]["rejected"]["address list mismatch"] >= 5
    findings = json.loads(ctl(high, "doctor", "--json")[1])["findings"]
    assert [one["name"] for one in findings] == ["vrid-in-use"] and "10.9.0.3" in findings[0]["text"]


def test_a_clone_that_gets_a_vip_of_its_own_leaves_the_old_one_to_the_original(nodes):
    clone, original, _ = nodes
    clone.start(config.pair(PROTOCOL, 1, 150)).wait_state("MASTER")
    original.start(config.pair(PROTOCOL, 2, 100)).wait_logged("follows")
    clone.reload(with_other_vip(1, 150))
    original.wait_holds(ADDRESS)


def test_a_unicast_peer_is_followed_whatever_its_vips(nodes):
    high, low, _ = nodes
    unicast = config.PROTOCOLS[4]
    high.start(with_other_vip(1, 150, unicast)).wait_state("MASTER")
    low.start(config.pair(unicast, 2, 100)).wait_logged("follows 10.9.0.1")


def test_a_master_without_addresses_is_ignored(nodes):
    high, low, _ = nodes
    high.start(config.whole(config.instance("priority 200", "advert_int 0.1", "no_virtual_ipaddress"))).wait_state("MASTER")
    low.start(config.pair(PROTOCOL, 2, 100)).wait_logged("ignoring the adverts of 10.9.0.1: it uses VRID .* for no address")
    low.wait_holds(ADDRESS)
