"""reload(A->B) == start(B) and reload(A->A) == nothing, as the kernel and the wire see it."""

import dataclasses
import pathlib
import re

import pytest

from lab import config, kernel
from lab.daemon import ENTERING
from system.support.reload_walks import WALKS

HEAD = re.compile(r"vrrp_instance (\S+) {\n.*\n +interface (\S+)\n +virtual_router_id (\d+)")
PEER = re.compile(r"(?m)^ +10\.9\.0\.\d+$")
SETTLED = {"MASTER", "FAULT"}
ETH_P_ALL = "0003"


def reload(node, text):
    """Returns when the reload is complete."""
    before = node.daemon.log.count("Reload complete")
    node.reload(text)
    node.lab.watch.until(lambda: node.daemon.log.count("Reload complete") > before, 5, "reload")


def state_between_examinations(node):
    """A second after a takeover, the daemon examines itself. Meanwhile it captures all packets, and its multicast groups
    have one more user."""
    def is_examining():
        sockets = pathlib.Path(f"/proc/{node.namespace.pid}/net/packet").read_text().splitlines()
        return any(line.split()[3] == ETH_P_ALL for line in sockets)

    def undisturbed():
        if is_examining():
            return False
        snapshots.append(kernel.state(node))
        return not is_examining()
    snapshots = []
    node.lab.watch.poll(undisturbed, 10, "the end of the examination")
    return snapshots[-1]


def wait_settled(node, text):
    """Waits until each instance has its final state and the kernel state is stable."""
    def found():
        entered = {match["instance"]: match["state"] for match in map(ENTERING.search, node.daemon.log) if match}
        return all(entered.get(name) in SETTLED for name in kernel.instances(text))
    node.lab.watch.until(found, 10, "all instances master or faulty")
    next_adverts(node, all_masters_advertised(node, text))
    snapshots = [state_between_examinations(node)]

    def stays():
        snapshots.append(state_between_examinations(node))
        return snapshots[-1] == snapshots[-2]
    node.lab.watch.until(stays, 5, "the kernel at rest")
    return snapshots[-1]


def next_adverts(node, enough):
    """Returns what each virtual router sends from now on and to where, as soon as `enough` accepts it."""
    node.lab.watch.drain()
    node.lab.capture.clear()

    def found():
        return {(advert.vrid, advert.destination): dataclasses.replace(advert, stamp=0)
                for advert in node.lab.capture.adverts()}
    node.lab.watch.until(lambda: enough(found()), 5, "adverts")
    return found()


def all_masters_advertised(node, text):
    """A predicate: every master whose adverts can be seen has sent one, to each of its peers."""
    masters = {int(vrid) for name, interface, vrid in HEAD.findall(text)
               if interface == "eth0" and node.daemon.states(name)[-1:] == ["MASTER"]}
    peers = max(1, len(PEER.findall(text)))
    return lambda found: {vrid for vrid, _ in found} >= masters and (not masters or len(found) >= peers)


def state_after_start(node, text):
    """Returns the state after a start, and checks that a reload of the same file changes nothing and is silent."""
    node.start(text)
    snapshot = wait_settled(node, text)
    # The last GARPs of the start are sent within this time, or not at all.
    node.lab.watch.observe(0.5)
    advertised = all_masters_advertised(node, text)
    adverts = next_adverts(node, advertised)
    events = kernel.Events(node, node.lab.watch)
    reload(node, text)
    assert next_adverts(node, advertised) == adverts
    assert events.count == 0 and node.lab.capture.announcements() == []
    assert kernel.difference(state_between_examinations(node), snapshot) == {}
    events.close()
    node.daemon.stop()
    return snapshot, adverts


def reload_and_wait_for(node, text, wanted):
    """Reloads, and waits for what a start would have brought about."""
    snapshot, adverts = wanted
    reload(node, text)
    kernel.wait_state(node, snapshot)
    next_adverts(node, lambda found: found == adverts)


@pytest.mark.parametrize("subject", WALKS)
@pytest.mark.known_problem("reload")
@pytest.mark.lengthy
def test_a_reload_produces_the_same_kernel_state_as_a_fresh_start(host, subject):
    """Reloads from the first configuration to each other one, on to the next, and back to the first."""
    texts = WALKS[subject]
    clean = kernel.state(host)
    after_start = []
    for text in texts:
        after_start.append(state_after_start(host, text))
        assert kernel.difference(kernel.state(host), clean) == {}, text
    host.start(texts[0])
    wait_settled(host, texts[0])
    processes = host.daemon.processes()
    for at in range(1, len(texts)):
        for step in (at, (at + 1) % len(texts), 0):
            reload_and_wait_for(host, texts[step], after_start[step])
    assert host.daemon.processes() == processes, "nothing had to be restarted"
    assert not host.daemon.logged("removed by another process|cannot (set|remove)")
    assert host.daemon.stop() == 0
    assert kernel.difference(kernel.state(host), clean) == {}


def test_an_instance_stays_in_fault_until_a_replaced_check_has_a_result(node):
    def text(name, seconds, status, *lines):
        check = config.block(f"vrrp_script {name}", f"script \"/bin/sh -c 'sleep {seconds}; exit {status}'\"", "interval 3")
        return config.whole(check, config.pair_instance(config.V3, 1, 100, config.block("track_script", name), *lines))
    node.start(text("chk", 0, 1)).wait_state("FAULT")
    for name in ("chk", "renamed"):
        node.reload(text(name, 1, 2, "notify_master /usr/bin/true"))
        node.daemon.wait_logged(f"Script `{name}` now returning 2")
        assert node.daemon.states() == ["FAULT"]
