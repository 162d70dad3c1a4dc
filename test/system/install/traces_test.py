"""A test changes nothing outside its namespaces, and what other programs do on the host is not blamed on it."""

import subprocess
import sys

import pytest

from lab import traces
from system.conftest import ROOT

LABORATORY = """
from lab.laboratory import Laboratory
with Laboratory() as lab:
    node = lab.node("a")
    assert "disable_ipv6 = 1" in lab.network.namespace.run("sysctl", "net.ipv6.conf.all.disable_ipv6")
    assert "disable_ipv6 = 0" in node.run("sysctl", "net.ipv6.conf.all.disable_ipv6")
"""
# Gives the host a stored maintenance, and prints it after the command. The checkout may be below /var/lib.
IN_MAINTENANCE = """mount -t tmpfs tmpfs /var/lib; mkdir -p "$PWD"; mount --no-canonicalize --bind . "$PWD"
mkdir -p /var/lib/keepalived; echo stored > /var/lib/keepalived/maintenance
"$@"; cat /var/lib/keepalived/maintenance"""
WRITING_NODES = """
from lab.laboratory import Laboratory
with Laboratory() as lab:
    for node in (lab.node("a"), lab.node("b"), lab.node("c", layers=("/var/lib",))):
        assert node.run("ls", "/var/lib/keepalived") == ""
        node.namespace.write("/var/lib/keepalived/maintenance", "overwritten")
"""
CHANGES = {
    "link: one@two": "ip link add one type veth peer name two",
    "mount: /run/netns/named": "mount -t tmpfs tmpfs /run; ip netns add named",
    "setting: ipv4/ip_default_ttl=77": "sysctl -q net.ipv4.ip_default_ttl=77",
}


def run_isolated(*command):
    done = subprocess.run(traces.isolated(*command), cwd=ROOT / "test", stdout=subprocess.PIPE, text=True, check=False)
    return done.returncode, done.stdout


def test_the_test_laboratory_leaves_no_trace_on_the_host():
    assert run_isolated(sys.executable, "-B", "-c", LABORATORY) == (0, "")


def test_a_node_neither_sees_nor_changes_the_maintenance_of_the_host():
    command = ["unshare", "--mount", "sh", "-ec", IN_MAINTENANCE, "sh", sys.executable, "-B", "-c", WRITING_NODES]
    assert subprocess.run(command, cwd=ROOT / "test", stdout=subprocess.PIPE, text=True, check=True).stdout == "stored\n"


@pytest.mark.parametrize("line", CHANGES)
def test_a_change_by_the_command_is_a_failure(line):
    status, output = run_isolated("sh", "-ec", CHANGES[line])
    assert status == 1 and line in output


def test_changes_by_other_programs_are_no_failure(node):
    """The node plays the host."""
    node.run("ip", "netns", "add", "earlier")
    command = traces.isolated("sh", "-c", "echo started; cat")
    for outer, name in ((traces.__file__, "traces.py"), (traces.IPV4_SETTINGS, "ipv4_settings.sh")):
        command[command.index(outer)] = f"/run/lab/{name}"
        node.namespace.write(f"/run/lab/{name}", (ROOT / "test/lab" / name).read_text(), 0o755)
    with subprocess.Popen(node.namespace.command(*command), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as run:
        assert run.stdout.readline() == "started\n"
        node.run("sh", "-ec", "; ".join(("ip netns delete earlier", *CHANGES.values())))
        assert (run.communicate()[0], run.returncode) == ("", 0)
