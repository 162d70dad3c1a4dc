"""The packaged samples run unchanged and provide a VIP that answers. `health` and `doctor` find nothing on them."""

import json
import pathlib

import pytest

from lab import guide
from lab.balancer import PRELOADED, Balancer
from lab.daemon import BINARY, OPTIONS
from system.support.doctor_setups import ctl
from system.support.keepalivedctl import CTL, ctl_beside

SAMPLES = pathlib.Path(__file__).resolve().parents[3] / "contrib/samples"
ADDRESSES = {"ipv6.conf": "2001:db8::10"}
WEB_SERVERS = ("127.0.0.1", "198.51.100.11", "198.51.100.12")


def prepared(node):
    """A machine as the samples have it."""
    node.run("ip", "link", "add", "eth1", "type", "veth", "peer", "name", "far1")
    node.run("ip", "link", "set", "far1", "up")
    node.run("ip", "link", "set", "eth1", "up")
    node.run("ip", "addr", "add", "192.0.2.1/24", "dev", "eth0")
    node.run("ip", "addr", "add", "198.51.100.2/24", "dev", "eth1")
    for address in WEB_SERVERS[1:]:
        node.run("ip", "addr", "add", address, "dev", "lo")
    return node


# These samples need other programs. role_check_test.py and home_dns_test.py run them.
@pytest.mark.parametrize("sample", sorted({path.name for path in SAMPLES.iterdir()} - {"database.conf", "home-dns.conf"}))
def test_each_sample_configuration_is_valid_and_runs(lab, binaries, tmp_path, sample):
    balancer = Balancer(lab, binaries["ours"], tmp_path, {CTL: ctl_beside(binaries["ours"])})
    node = prepared(balancer.node)
    lab.node("peer", addresses=("192.0.2.2/24", "192.0.2.254/24"))
    for address in WEB_SERVERS:
        balancer.serve(address, b"HTTP/1.0 200 OK\r\n\r\n", 80)
    path = SAMPLES / sample
    node.namespace.write("/run/lab/keepalived.conf", path.read_text())
    node.run(BINARY, "--check=strict", "--color=never", "-f", "/run/lab/keepalived.conf")
    daemon = balancer.start(path.read_text(), OPTIONS)
    node.wait_holds(ADDRESSES.get(sample, "192.0.2.10"), 20)
    lab.watch.poll(lambda: ctl(node, "health", "ready")[0] == 0 and "BACKUP" not in ctl(node, "show")[1], 20, "all are master")
    status, text = ctl(node, "doctor", "--json", before=PRELOADED)
    assert (status, json.loads(text)["findings"]) == (0, []), text
    status, text = ctl(node, "health")
    assert status == 0, text
    daemon.stop()
    balancer.kernel.close()


def test_the_sample_and_the_manual_have_the_file_of_getting_started():
    assert (SAMPLES / "web-server.conf").read_text().endswith("\n\n" + guide.first_file())
    manual = (SAMPLES.parent / "man/keepalived.conf.5.in").read_text().replace("\\-", "-")
    assert manual.split(".EX\n")[1].split(".EE")[0] == guide.first_file().replace("\n\n", "\n")
