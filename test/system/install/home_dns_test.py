"""Runs the sample home-dns.conf unchanged on two hosts with dnsmasq."""

import pytest

from lab.daemon import BINARY, CONFIG
from lab.laboratory import project_root
from system.support.doctor_setups import ctl, with_ctl

pytestmark = pytest.mark.extra_tools

SAMPLE = project_root() / "contrib/samples/home-dns.conf"
VIP = "192.0.2.10"
PID_FILE = "/run/lab/dnsmasq.pid"


def start_dnsmasq(node, *options):
    """The server has no uplink. Its text record tells the client which node has answered."""
    node.run("dnsmasq", "--conf-file=/dev/null", "--no-resolv", "--no-hosts", f"--pid-file={PID_FILE}",
             f"--txt-record=server.test,{node.name}", *options)


def signal_dnsmasq(node, name):
    node.run("pkill", f"-{name}", "--pidfile", PID_FILE)


def wait_answered_by(client, node):
    def answers():
        return f'"{node.name}"' in client.run("host", "-t", "TXT", "-W", "1", "server.test.", VIP, check=False)
    client.lab.watch.poll(answers, 30, f"{node.name} answers at the VIP")


def start_node(lab, binaries, name, *options):
    node = with_ctl(lab, binaries, name)
    node.run("ip", "address", "add", f"192.0.2.{node.number}/24", "dev", "eth0")
    start_dnsmasq(node, *options)
    node.start(SAMPLE.read_text())
    return node


@pytest.mark.parametrize("failure", ("KILL", "STOP"), ids=("dies", "hangs"))
def test_the_vip_leaves_a_server_that_does_not_answer(lab, binaries, failure):
    client = lab.node("client", addresses=("192.0.2.50/24",))
    first = start_node(lab, binaries, "first", "--host-record=localhost,127.0.0.1")
    first.run(BINARY, "--check=strict", "-f", CONFIG)
    wait_answered_by(client, first)
    second = start_node(lab, binaries, "second", "--host-record=localhost,127.0.0.1", "--bind-dynamic")
    lab.watch.poll(lambda: [ctl(node, "health", "ready")[0] for node in (first, second)] == [0, 0], 20, "both nodes are ready")
    signal_dnsmasq(first, failure)
    wait_answered_by(client, second)
    first.wait_lacks(VIP)


def test_a_server_that_refuses_the_query_is_in_fault(lab, binaries):
    """This one does not know the name, and has no server to ask."""
    node = start_node(lab, binaries, "first")
    node.daemon.wait_logged(r"VRRP_Script\(dns\) failed \(exited with status 1\)")
    node.daemon.wait_logged(r"\(dns\) Entering FAULT STATE")
