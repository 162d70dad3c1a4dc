"""The IPv4 settings that distributions give a host, and those with which the tests' own namespaces start."""

import pytest

from lab import config
from lab.namespace import IPV4_SETTINGS

VIP = config.V3.virtual_address
# systemd's 50-default.conf sets these for each link, and leaves `all` alone.
DEBIAN_13 = [f"net.ipv4.conf.{link}.{setting}" for link in ("default", "lo", "eth0")
             for setting in ("rp_filter=2", "promote_secondaries=1", "accept_source_route=0")]
DISTRIBUTIONS = {"Debian 13": DEBIAN_13, "Ubuntu": [*DEBIAN_13, "net.ipv4.conf.all.rp_filter=2"]}
LISTING = "grep -r . /proc/sys/net/ipv4/conf"


@pytest.mark.parametrize("lines", (("use_vmac",), ()), ids=("VMAC", "no VMAC"))
@pytest.mark.parametrize("settings", DISTRIBUTIONS.values(), ids=DISTRIBUTIONS)
def test_a_pair_fails_over_and_back_with_the_sysctls_of_a_distribution(lab, binaries, settings, lines):
    first, second, client = (lab.node(name, binaries["ours"]) for name in "abc")
    for node in (first, second, client):
        node.run("sysctl", "-w", *settings)
    before = first.run("sh", "-c", LISTING)

    def expect_master(master, other):
        master.wait_holds(VIP)
        other.wait_lacks(VIP)
        # A backup that received nothing would take over within four adverts.
        lab.wait_adverts(6, master.name)
        client.run("ping", "-c", "1", "-w", "10", VIP)

    first.start(config.pair(config.V3, 1, 200, *lines)).wait_state("MASTER")
    second.start(config.pair(config.V3, 2, 100, *lines)).wait_logged("follows")
    expect_master(first, second)
    assert second.daemon.states() == ["BACKUP"]
    first.daemon.stop()
    assert first.run("sh", "-c", LISTING) == before
    expect_master(second, first)
    first.start(config.pair(config.V3, 1, 200, *lines))
    expect_master(first, second)
    second.daemon.wait_states(["BACKUP", "MASTER", "BACKUP"])


@pytest.mark.parametrize("mount", ("true", "mount --bind -o ro /proc/sys /proc/sys"), ids=("writable", "read-only"))
def test_a_new_namespace_drops_the_settings_that_it_has_inherited(node, mount):
    names = [f"net.ipv4.conf.{link}.{name}" for link in ("all", "default", "lo")
             for name in ("rp_filter", "promote_secondaries", "arp_ignore", "forwarding")]
    inherit = "sysctl -qw " + " ".join(f"{name}=1" for name in names)
    node.namespace.write("/run/lab/settings", IPV4_SETTINGS.read_text(), 0o755)
    script = f"{inherit}; {mount}; /run/lab/settings sysctl -n {' '.join(names)}"
    assert node.run("unshare", "--net", "--mount", "sh", "-ec", script).split() == ["0"] * len(names)


def test_a_namespace_that_is_in_use_keeps_its_settings(node):
    node.run("sysctl", "-w", "net.ipv4.conf.all.rp_filter=2")
    assert "may be the host's" in node.run("sh", "-c", IPV4_SETTINGS.read_text(), check=False)
    assert node.run("sysctl", "-n", "net.ipv4.conf.all.rp_filter") == "2\n"
