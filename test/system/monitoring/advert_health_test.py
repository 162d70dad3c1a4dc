"""What `keepalivedctl health` says about the source address of adverts, and about adverts that were refused."""

import pytest

from lab import config
from system.support.keepalivedctl import CTL, ctl_beside, wait_health

UNICAST = config.pair(config.V3, 1, 150, "unicast_src_ip 10.8.1.2", config.block("unicast_peer", "10.9.0.2"))
TIMEOUT = 10


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


@pytest.mark.parametrize("change", ("ip address {} 10.8.1.2/32 dev eth0", "ip route {} local 10.8.1.2 dev eth0"))
def test_a_lost_source_is_a_warning_until_it_is_back(node, change):
    node.run(*change.format("add").split())
    node.start(UNICAST).wait_state("MASTER")
    node.run(*change.format("delete").split())
    wait_health(node, "WARNING, this host has lost 10.8.1.2", TIMEOUT)
    node.run(*change.format("add").split())
    wait_health(node, "OK", TIMEOUT)


def test_a_source_that_is_nonlocal_on_purpose_is_no_warning(node):
    node.run("sysctl", "net.ipv4.ip_nonlocal_bind=1")
    node.start(UNICAST).wait_state("MASTER")
    wait_health(node, "OK", TIMEOUT)


def test_a_refused_advert_is_a_warning_only_on_a_master(node, peer):
    node.run("nft", "add table ip site; add chain ip site out { type filter hook output priority 0; policy drop; }")
    node.start(config.pair(config.V3, 1, 100))
    wait_health(node, "send advert", TIMEOUT)
    peer.start(config.pair(config.V3, 2, 200))
    node.daemon.wait_states(["BACKUP", "MASTER", "BACKUP"])
    node.run("nft", "delete table ip site")
    wait_health(node, "send advert", TIMEOUT, lacking=True)
