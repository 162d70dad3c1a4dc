"""`keepalivedctl health` names what the daemon has failed to do, for as long as that lasts."""

import pathlib
import subprocess

import pytest

from lab import config
from lab.daemon import CONFIG
from lab.namespace import children

ADDRESS = config.V3.virtual_address
CTL = "/run/lab/keepalivedctl"


@pytest.fixture
def node(lab, binaries):
    ctl = pathlib.Path(binaries["ours"]).parent / "ctl/keepalivedctl"
    return lab.node("a", binaries["ours"], binds={CTL: str(ctl)})


def wait_health(node, text, lacking=False):
    node.lab.watch.look(lambda: (text in node.run(CTL, "health", check=False)) != lacking, 20, f"health: {text}", 0.2)


def test_rules_that_another_program_has_flushed_are_a_warning_until_a_reload(node):
    node.start(config.pair(config.V3, 1, 150, "no_accept"))
    node.wait_holds(ADDRESS)
    wait_health(node, "OK")
    node.run("nft", "flush ruleset")
    wait_health(node, "WARNING, another program has removed our nftables rules")
    node.reload()
    wait_health(node, "OK")


def test_a_delayed_reload_is_a_warning_until_it_is_complete(node):
    node.start(config.pair(config.V3, 1, 150))
    node.wait_holds(ADDRESS)
    with node.namespace.lease(CONFIG):
        node.reload()
        wait_health(node, f"the reload is delayed: read {CONFIG}")
    node.daemon.wait_said("Reload complete")
    wait_health(node, "OK")


def test_a_vip_that_cannot_be_removed_is_critical_until_it_is_gone(lab, node, peer):
    node.start(config.pair(config.V3, 1, 150))
    node.wait_holds(ADDRESS)
    (vrrp,) = children(node.daemon.pid)
    # Netlink requests use sendto; adverts and the messages to the parent do not.
    command = ["strace", "-o", "/dev/null", "-e", "trace=sendto", "-e", "inject=sendto:error=ENOBUFS", "-p", str(vrrp)]
    with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tracer:
        try:
            if "attached" not in (said := tracer.stderr.readline()):
                pytest.skip(f"ptrace is impossible here: {said.strip()}")
            peer.start(config.pair(config.V3, 2, 200))
            peer.wait_holds(ADDRESS)
            wait_health(node, f"CRITICAL, VI_1 cannot remove address {ADDRESS} on eth0")
            assert node.holds(ADDRESS)
        finally:
            tracer.terminate()
    node.wait_lacks(ADDRESS)
    wait_health(node, "CRITICAL", lacking=True)
