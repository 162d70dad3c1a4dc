"""The log and `doctor` name what another vendor's router does differently. test/faults asks `health` beside such routers."""

import contextlib
import json
import socket
import struct

import pytest

from lab import config, routers
from lab.packet_builders import open_port, packed
from system.support.doctor_setups import ctl, with_ctl

VIP, OTHER = config.V3.virtual_address, "10.9.0.200"
ONE_A_SECOND = config.block("virtual_ipaddress", VIP + "/24"), "advert_int 1", "priority 100"


@pytest.fixture
def node(lab, binaries):
    return with_ctl(lab, binaries, "a")


@pytest.fixture
def device(lab, node):
    lab.node("b")
    return lab.node(routers.NAME)


def start(node, *lines, version=2):
    daemon = node.start(config.whole(config.instance(*ONE_A_SECOND, *lines), version=version))
    daemon.wait_state("MASTER")
    return daemon


def examine(node):
    status, text = ctl(node, "doctor", "--json")
    return status, json.loads(text)


def running(device, router):
    return contextlib.closing(routers.RunningRouter(device, router))


def test_a_master_with_md5_is_a_second_master(node, device):
    daemon = start(node)
    with running(device, routers.with_md5(VIP)):
        daemon.wait_logged(r"split brain: 10.9.0.3 is master as well \(unknown authentication type\)")
        assert ctl(node, "health")[0] == 2
        assert "Cisco's MD5" in examine(node)[1]["findings"][0]["help"]


@pytest.mark.parametrize("router", (routers.with_md5(OTHER), routers.carp(OTHER, 0), routers.carp(OTHER, 100)),
                         ids=("MD5", "CARP", "CARP with a skew"))
@pytest.mark.parametrize("lines, verdict", (((), 0), (("use_vmac",), 1)), ids=("plain", "VMAC"))
def test_a_router_with_other_addresses_matters_only_to_a_vmac(lab, node, device, router, lines, verdict):
    daemon = start(node, *lines)
    with running(device, router):
        lab.wait_adverts(3, device.name)
        assert ctl(node, "health")[0] == verdict
    assert daemon.logged("dropped an advert from 10.9.0.3") and not daemon.logged("split brain")


@pytest.mark.parametrize("lines, status", (((), 0), (("use_vmac",), 1)), ids=("plain", "VMAC"))
def test_carp_is_named_and_has_no_addresses(node, device, lines, status):
    daemon = start(node, *lines)
    with running(device, routers.carp(OTHER, 0)):
        daemon.wait_logged("dropped an advert from 10.9.0.3: it is CARP")
        found, report = examine(node)
        assert ("CARP" in ctl(node, "health")[1]) == bool(lines)
    assert [(one["carp"], one["addresses"]) for one in report["routers"]] == [(True, [])]
    assert found == status and ["runs CARP" in one["text"] for one in report["findings"]] == [True]


def test_the_other_form_of_the_checksum_is_named(node, device):
    daemon = start(node, version=3)
    with running(device, routers.without_pseudo_header(VIP)):
        daemon.wait_logged("10.9.0.3 computes its checksum without the pseudo header.*set v3_checksum_as_v2")
        assert "set v3_checksum_as_v2" in examine(node)[1]["findings"][0]["help"]


def blames_a_checksum(node):
    (instance,) = json.loads(ctl(node, "show", "--json")[1])["instances"]
    (router,) = instance["heard"]
    return router.get("other_checksum", False)


def test_a_checksum_is_not_blamed_after_a_reload_has_adopted_its_form(node, device):
    daemon = start(node, version=3)
    with running(device, routers.without_pseudo_header(VIP)):
        daemon.wait_logged("10.9.0.3 computes its checksum")
    assert blames_a_checksum(node)
    node.reload(config.whole(config.instance(*ONE_A_SECOND, "v3_checksum_as_v2"), version=3))
    node.lab.watch.poll(lambda: not blames_a_checksum(node), 10, "the status has no other checksum")


def test_a_checksum_is_not_blamed_after_its_router_has_resigned(node, device):
    daemon = start(node, version=3)
    with running(device, routers.without_pseudo_header(VIP)) as router:
        daemon.wait_logged("10.9.0.3 computes its checksum")
        assert blames_a_checksum(node)
        router.resign()
        node.lab.watch.poll(lambda: not blames_a_checksum(node), 10, "the status has no other checksum")


def test_the_checksum_is_named_beside_keepalived_which_falls_silent(lab, node, binaries):
    peer = lab.node("b", binaries["keepalived"])
    peer.start(config.whole(config.instance(*ONE_A_SECOND[:2], "priority 50"))).wait_state("MASTER")
    start(node, "v3_checksum_as_v2", version=3)
    assert "remove v3_checksum_as_v2" in examine(node)[1]["findings"][0]["help"]


def test_a_master_that_falls_silent_is_a_second_master(lab, node, device):
    with running(device, routers.old_keepalived(VIP)):
        start(node)
        lab.watch.poll(lambda: "adverts of 10.9.0.3 are refused" in ctl(node, "health")[1], 20, "health names the router")
        assert ctl(node, "health")[0] == 2


def wait_for_last_probe(device):
    """An examination sends three ARP probes for the VIP, which have no sender address."""
    frames = []
    with device.namespace.network(), open_port(device.interface) as port:
        def count_probes():
            with contextlib.suppress(BlockingIOError):
                frames.extend(iter(lambda: port.recv(2048), b""))
            return sum((one[12:14], one[28:32], one[38:42]) == (b"\x08\x06", bytes(4), packed(VIP)) for one in frames)
        device.lab.watch.poll(lambda: count_probes() >= 3, 30, "three probes for the VIP")


def test_a_refused_master_that_resigns_during_the_examination_is_not_reported(lab, node, device):
    """With this interval the examination ends four seconds after its last probe, and a finding would last for ten more."""
    with running(device, routers.old_keepalived(VIP)) as router:
        node.start(config.whole(config.instance(ONE_A_SECOND[0], "advert_int 2"), version=2))
        wait_for_last_probe(device)
        router.resign()
    lab.wait_adverts(4, node.name, within=20)
    assert "are refused" not in ctl(node, "health")[1]


def test_the_log_names_a_bfd_neighbour_with_authentication_once(node, device):
    daemon = node.start(config.whole(config.bfd_session("10.9.0.3")))
    daemon.wait_logged("Startup complete")
    with device.namespace.network(), socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as line:
        line.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 255)
        down_with_password = struct.pack("!4B5I", 0x20, 0x44, 3, 31, 7, 0, 10**6, 10**6, 0) + b"\x01\x07\x011234"

        def is_logged():
            for _ in range(3):
                line.sendto(down_with_password, ("10.9.0.1", 3784))
            return daemon.logged("b1 is down, and a packet of its neighbour 10.9.0.3 was refused: auth bit is set")
        node.lab.watch.poll(is_logged, 10, "the warning")
    daemon.stop()
    assert sum("was refused" in line for line in daemon.log) == 1
