"""A VIP that is the host's only address is never removed."""

import os
import signal
import subprocess

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG, OPTIONS
from system.support.keepalivedctl import CTL, ctl, ctl_beside, wait_health

OWN = "10.9.0.1"


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def with_vips(*vips, more=(), priority=100):
    return config.whole(config.instance(f"priority {priority}", "advert_int 0.1", *more, config.block("virtual_ipaddress", *vips)))


def was_never_removed(node, address=OWN):
    node.lab.watch.drain()
    return f" {address}/" in node.run("ip", "address") and not [
        change for change in node.addresses.changes if change.address == address and not change.added]


@pytest.mark.parametrize("more", ((), (f"unicast_src_ip {OWN}", config.block("unicast_peer", "10.9.0.2"))), ids=("multicast", "unicast"))
def test_the_only_address_survives_a_start_a_reload_and_a_stop(node, more):
    node.start(with_vips(f"{OWN}/24", more=more)).wait_state("FAULT")
    wait_health(node, f"the VIP {OWN} is the only address of eth0")
    node.reload()
    node.daemon.wait_logged("Reload complete")
    node.daemon.stop()
    assert was_never_removed(node) and node.daemon.states()[-1] == "FAULT"


@pytest.mark.parametrize("before", (with_vips("10.9.0.100/24"), with_vips(f"{OWN}/24", priority=255)), ids=("added", "former owner"))
def test_the_only_address_survives_the_reloads_that_add_and_remove_it(node, before):
    node.start(before).wait_state("MASTER")
    node.namespace.write(CONFIG, with_vips("10.9.0.100/24", f"{OWN}/24"))
    assert "is the only address of eth0" in ctl(node, "reload", "--dry-run")[1]
    node.reload()
    node.daemon.wait_state("FAULT")
    node.reload(with_vips("10.9.0.101/24"))
    node.wait_holds("10.9.0.101")
    node.daemon.stop()
    assert was_never_removed(node)


def test_the_only_address_survives_a_crash(node):
    node.start(with_vips(f"{OWN}/24"), options=(*OPTIONS, "--dont-respawn")).wait_state("FAULT")
    os.kill(node.daemon.child(), signal.SIGKILL)
    node.daemon.wait_exit()
    assert was_never_removed(node)


def test_an_only_address_that_arrives_after_the_start_survives(node):
    node.run("ip", "-4", "address", "flush", "dev", "eth0")
    node.start(with_vips("10.9.0.7/24")).wait_state("FAULT")
    node.run("ip", "address", "add", "10.9.0.7/24", "dev", "eth0")
    wait_health(node, "the VIP 10.9.0.7 is the only address")
    node.daemon.stop()
    assert was_never_removed(node, "10.9.0.7")


def test_the_vip_is_removed_once_the_host_has_another_address(node, peer):
    peer.start(with_vips(f"{OWN}/24", priority=200)).wait_state("MASTER")
    node.start(with_vips(f"{OWN}/24")).wait_state("FAULT")
    node.run("ip", "address", "add", "10.9.0.7/24", "dev", "eth0")
    node.daemon.wait_state("BACKUP")
    node.wait_lacks(OWN)
    assert was_never_removed(node, "10.9.0.7")


@pytest.mark.parametrize("flags, is_kept", (((), True), (("nodad",), False)), ids=("of the host", "of a killed keepalived"))
def test_the_only_global_address_of_an_ipv6_host_survives(node, flags, is_kept):
    node.run("ip", "address", "flush", "dev", "eth0", "scope", "global")
    node.run("ip", "address", "add", "fd00:7::1/64", "dev", "eth0", *flags)
    node.start(with_vips("fd00:7::1/64"))
    node.daemon.wait_logged("is the host's only address" if is_kept else "Entering MASTER STATE")
    node.daemon.stop()
    assert was_never_removed(node, "fd00:7::1") == is_kept


def test_a_lone_leftover_on_another_interface_is_removed(node):
    node.run("sh", "-ec", "ip link add lan1 up type veth peer lan2; ip link set lan2 up; ip address add 10.8.0.100/24 dev lan1")
    node.start(with_vips("10.8.0.100/24 dev lan1")).wait_state("MASTER")
    node.daemon.stop()
    assert "10.8.0.100" not in node.run("ip", "address")


@pytest.mark.parametrize("option, status", (("--check=host", 1), ("--check", 0)))
def test_the_check_for_this_host_fails(node, option, status):
    node.namespace.write(CONFIG, with_vips(f"{OWN}/24"))
    done = subprocess.run(node.namespace.command(BINARY, option, CONFIG), capture_output=True, text=True, check=False)
    assert done.returncode == status and "[vip-is-only-address]" in done.stdout
