"""A pair of nodes with each fault that `keepalivedctl doctor` can find in the network."""

import dataclasses
import json
import re
import subprocess

import pytest

from lab import config
from lab.daemon import CONFIG
from system.support.keepalivedctl import CTL, ctl_beside
from system.support.reload_walks import KEYS

V4, V6 = config.PROTOCOLS[1:3]
MODES = {
    "ipv4": (V4, ()),
    "ipv6": (V6, ()),
    "unicast": (dataclasses.replace(V4, unicast=True), ()),
    "unicast6": (dataclasses.replace(V6, unicast=True), ()),
    "vmac": (V4, ("use_vmac",)),
    "vmac6": (V6, ("use_vmac",)),
}


def with_ctl(lab, binaries, name, kind="ours"):
    return lab.node(name, binaries[kind], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/var/lib",))


def ctl(node, *words, before=()):
    done = subprocess.run(node.namespace.command(*before, CTL, *words), capture_output=True, text=True, timeout=60)
    return done.returncode, done.stdout + done.stderr


def doctor(node):
    """Returns the exit status, the names of the findings about the network, and the whole report."""
    status, text = ctl(node, "doctor", "--json", CONFIG)
    assert status in (0, 1), text
    report = json.loads(text)
    return status, [finding["name"] for finding in report["findings"] if finding["source"] == "network"], report


def drop_adverts(host, hook, family="inet"):
    host.run("nft", f"add table {family} site; add chain {family} site rules {{ type filter hook {hook} priority 0; }}; "
                    f"add rule {family} site rules meta l4proto 112 drop")


class FaultyPair:
    """Node `a` has the higher priority. Each method sets a fault up, and returns the node on which it shows."""

    def __init__(self, lab, binaries, protocol, lines, kinds=("ours", "ours")):
        self.lab, self.protocol, self.lines = lab, protocol, lines
        self.a, self.b = (with_ctl(lab, binaries, name, kind) for name, kind in zip("ab", kinds))

    def text(self, node):
        return config.pair(self.protocol, node.number, 200 if node is self.a else 100, *self.lines)

    def start(self, change=lambda text: text, b_is="MASTER"):
        """Starts `a` with its file changed, then `b`, and waits until `b` is in that state; without one `b` only has a file."""
        self.a.start(change(self.text(self.a)))
        self.a.daemon.wait_state("MASTER")
        if b_is is None:
            self.b.namespace.write(CONFIG, self.text(self.b))
            return self.b
        self.b.start(self.text(self.b)).wait_state(b_is)
        if b_is == "MASTER":
            self.b.wait_holds(self.protocol.virtual_address)
        return self.b

    def filtered_here(self):
        drop_adverts(self.b, "input")
        return self.start()

    def rp_filter(self):
        self.b.run("sh", "-ec", "echo 1 > /proc/sys/net/ipv4/conf/all/rp_filter; ip link add eth1 up type veth peer name eth2;"
                                "ip link set eth2 up; ip route add 10.9.0.1 dev eth1")
        # With rp_filter it does not answer that host's ARP either.
        address = json.loads(self.b.run("ip", "-json", "link", "show", "eth0"))[0]["address"]
        self.a.run("ip", "neighbour", "add", "10.9.0.2", "lladdr", address, "dev", "eth0")
        return self.start(b_is=None)

    def adverts_do_not_leave(self):
        drop_adverts(self.a, "output")
        self.start()
        return self.a

    def not_heard_there(self):
        self.filtered_here()
        return self.a

    def other_vrid(self):
        return self.start(lambda text: text.replace("virtual_router_id 51", "virtual_router_id 52"))

    def vrid_in_use(self):
        return self.start(lambda text: re.sub(r"100/(\d+)", r"200/\1", text), b_is=None)

    def advert_refused(self):
        secret = config.block("auth_hmac", f"key 1 {KEYS[0]}", "active_key 1")
        self.lines = (*self.lines, secret)
        return self.start(lambda text: text.replace(KEYS[0], KEYS[1]))

    def address_in_use(self):
        drop_adverts(self.lab.network.namespace, "forward", "bridge")
        return self.start()

    def listens_elsewhere(self):
        self.start(b_is=None)
        own, family = ("10.9.0.1", "AF_INET") if self.protocol.family == 4 else ("fd00:9::1", "AF_INET6")
        self.a.run("/usr/bin/python3", "-c", f"import os, signal, socket; server = socket.create_server(('{own}', 80), family=socket."
                   f"{family}); os.fork() and os._exit(0); os.closerange(0, 3); signal.pause()")
        return self.a


def case(*values, quick, name):
    return pytest.param(*values, id=name, marks=() if quick else pytest.mark.long)
