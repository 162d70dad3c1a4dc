"""A read-only /proc/sys, as in a container. The node's own commands can still write it, as the host's can."""

import pytest

from lab import config
from lab.daemon import READ_ONLY
from lab.operator_view import Operator

ADDRESS = config.V3.virtual_address
OF_BASE = [f"net.ipv4.conf.eth0.{name}" for name in ("arp_ignore", "arp_filter", "promote_secondaries")]
OF_ALL = "net.ipv4.conf.all.rp_filter"


def values(node, names=OF_BASE):
    return [int(value) for value in node.run("sysctl", "-n", *names).split()]


def start(node, *lines, globals_=(), rp_filter=0):
    node.run("sysctl", "-q", "-w", f"{OF_ALL}={rp_filter}", "net.ipv4.conf.eth0.rp_filter=0", *(f"{name}=0" for name in OF_BASE))
    node.start(config.whole(config.pair_instance(config.V3, 1, 100, *lines), globals_=globals_), prefix=READ_ONLY)
    node.wait_holds(ADDRESS)


@pytest.fixture
def health(node, binaries, tmp_path):
    return lambda: Operator(binaries["ours"], tmp_path).ask(node, "health")


@pytest.mark.parametrize("line, wanted", (("use_vmac", [1, 1, 0]), ("promote_secondaries", [0, 0, 1])))
def test_the_ipv4_settings_of_an_interface_are_made_and_restored(node, health, line, wanted):
    start(node, line)
    assert values(node) == wanted
    assert health()[0] == 0 and not node.daemon.logged("sysctl ipv4")
    assert node.daemon.stop() == 0
    assert values(node) == [0, 0, 0]


def test_the_settings_that_a_killed_daemon_has_left_are_restored_by_the_next(node):
    start(node, "use_vmac")
    node.daemon.kill()
    node.start(config.pair(config.V3, 1, 100), prefix=READ_ONLY).wait_state("MASTER")
    assert values(node)[:2] == [0, 0]


@pytest.mark.parametrize("lines, rp_filter", ((("use_vmac",), 2), (("use_vmac", "vmac_xmit_base"), 1)), ids=("loose", "strict"))
def test_health_warns_of_a_filter_that_harms_a_vmac_until_the_host_turns_it_off(node, health, lines, rp_filter):
    start(node, *lines, rp_filter=rp_filter)
    status, text = health()
    assert status == 1 and "cannot set sysctl net/ipv4/conf/all/rp_filter to 0: Read-only file system" in text
    assert values(node, ["net.ipv4.conf.eth0.rp_filter"]) == [0]
    node.run("sysctl", "-q", "-w", f"{OF_ALL}=0")
    node.lab.watch.poll(lambda: health()[0] == 0, 10, "the end of the warning")


def test_a_loose_filter_is_no_problem_if_the_adverts_use_the_base(node, health):
    start(node, "use_vmac", "vmac_xmit_base", rp_filter=2)
    assert health()[0] == 0


def test_the_warning_ends_when_a_reload_no_longer_needs_the_setting(node, health):
    start(node, globals_=("disable_local_igmp",))
    assert "cannot set sysctl net/ipv4/igmp_link_local_mcast_reports to 0" in health()[1]
    node.reload(config.pair(config.V3, 1, 100))
    node.lab.watch.poll(lambda: health()[0] == 0, 10, "the end of the warning")
