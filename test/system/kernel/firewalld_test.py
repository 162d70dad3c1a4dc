"""The commands for firewalld of getting-started.md and of `keepalivedctl doctor`, run word for word on a second master."""

import contextlib
import re
import socket

import pytest

from lab import config, firewalld, guide
from system.support.doctor_setups import FaultyPair, ctl, doctor
from system.support.neighbours import TIMEOUT, V4, V6, assert_roles, needs

ZONES = {"default-zone": "public", "other-zone": "internal", "no-zone": None}
MODES = {
    "ipv4": (V4, ()),
    "ipv6": (V6, ()),
    "vmac": (V4, ("use_vmac",)),
    "vmac6": (V6, ("use_vmac",)),
    "vmac-xmit-base": (V4, ("use_vmac", "vmac_xmit_base")),
    "ah": (config.Protocol("v2-ah", 2, 4, 1, authentication="AH"), ()),
}
# firewalld and its client need seconds of CPU time, so the cases of a zone run one after the other.
ZONE_CASES = [pytest.param(zone, marks=pytest.mark.xdist_group(f"firewalld-{zone}")) for zone in ZONES]

pytestmark = [pytest.mark.parametrize("zone", ZONE_CASES), *needs(firewalld.BINARY)]


@pytest.fixture
def pair(lab, binaries, mode, zone):
    """Both nodes are master, because firewalld on `b` drops the adverts of `a`."""
    made = FaultyPair(lab, binaries, *MODES[mode])
    with contextlib.closing(firewalld.Firewalld(made.b, ZONES[zone])):
        made.start()
        yield made


def reaches_web_server(client, server, protocol):
    family = socket.AF_INET if protocol.family == 4 else socket.AF_INET6
    with server.namespace.network():
        listener = socket.create_server(("", 80), family=family)
    with listener, client.namespace.network(), socket.socket(family) as connection:
        connection.settimeout(TIMEOUT)
        return connection.connect_ex((protocol.virtual_address, 80)) == 0


@pytest.mark.parametrize("mode", [mode for mode in MODES if mode != "ah"])
def test_the_commands_of_the_guide_admit_adverts_and_clients(lab, pair, mode, zone):
    (commands,) = [block for block in guide.blocks(guide.page("getting-started.md")) if block.startswith("firewall-cmd")]
    # A VMAC does not inherit the zone of its interface, so the reader repeats the commands for it.
    if "use_vmac" in pair.lines and zone == "other-zone":
        commands += commands.replace("eth0", "vrrp.51")
    for command in commands.splitlines():
        pair.b.run("sh", "-ec", command)
    assert_roles(pair.a, pair.b, pair.protocol)

    assert pair.a.daemon.stop() == 0
    pair.b.wait_holds(pair.protocol.virtual_address, TIMEOUT)
    if mode == "vmac6":
        # The route back to a client is by eth0, so firewalld drops what arrives on the VMAC. It does so with keepalived too.
        pair.b.run("sh", "-ec", f"echo IPv6_rpfilter=no >>{firewalld.SETTINGS}; firewall-cmd --reload")
    assert reaches_web_server(lab.node("client"), pair.b, pair.protocol)


@pytest.mark.parametrize("mode", MODES)
def test_the_command_of_doctor_leaves_one_master(pair):
    status, text = ctl(pair.b, "doctor")
    advice = re.search(r"\[filtered-here\]\n +help: (firewall-cmd .*)", text)
    assert status == 1 and advice, text
    pair.b.run("sh", "-ec", advice[1])
    assert_roles(pair.a, pair.b, pair.protocol)
    assert "filtered-here" not in doctor(pair.b)[1]
