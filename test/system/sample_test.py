"""The packaged samples run unchanged and provide a VIP that answers."""

import pathlib
import sys

import pytest

from lab import guide
from lab.daemon import BINARY

SAMPLES = pathlib.Path(__file__).resolve().parents[2] / "contrib/samples"
ADDRESSES = {"ipv6.conf": "2001:db8::10"}
# IPVS is not everywhere; the file is checked.
CHECKED_ONLY = {"load-balancer.conf"}

pytestmark = pytest.mark.ours


def prepared(node):
    """A machine as the samples have it."""
    node.run("ip", "link", "add", "eth1", "type", "veth", "peer", "name", "far1")
    node.run("ip", "link", "set", "far1", "up")
    node.run("ip", "link", "set", "eth1", "up")
    node.run("ip", "addr", "add", "192.0.2.1/24", "dev", "eth0")
    node.run("ip", "addr", "add", "198.51.100.2/24", "dev", "eth1")
    node.namespace.launch("setsid", "--fork", sys.executable, "-m", "http.server", "--bind=127.0.0.1", "--directory=/tmp", "80")
    return node


@pytest.mark.parametrize("sample", sorted(path.name for path in SAMPLES.iterdir()))
def test_each_sample_configuration_is_valid_and_runs(node, sample):
    prepared(node)
    path = SAMPLES / sample
    node.namespace.write("/run/lab/keepalived.conf", path.read_text())
    node.run(BINARY, "--check=strict", "--color=never", "-f", "/run/lab/keepalived.conf")
    if sample not in CHECKED_ONLY:
        node.start(path.read_text())
        node.wait_holds(ADDRESSES.get(sample, "192.0.2.10"), 20)


def test_the_sample_and_the_manual_have_the_file_of_getting_started():
    assert (SAMPLES / "web-server.conf").read_text().endswith("\n\n" + guide.first_file())
    manual = (SAMPLES.parent / "man/keepalived.conf.5.in").read_text().replace("\\-", "-")
    assert manual.split(".EX\n")[1].split(".EE")[0] == guide.first_file().replace("\n\n", "\n")
