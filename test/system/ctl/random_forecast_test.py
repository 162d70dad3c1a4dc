"""Clusters drawn at random end each event with a master that `keepalivedctl simulate` has named."""

import dataclasses
import json
import random
import subprocess

import pytest

from lab import config
from system.support.cluster_failures import TIMEOUT, Cluster
from system.support.cluster_setups import ADDRESS, TROUBLE, Setup
from system.support.keepalivedctl import ctl_beside

PROTOCOL = dataclasses.replace(config.V3, interval=0.2)
SECOND_ADDRESS = "10.9.0.101"
CHECK_INTERVAL = 0.2
# The longest that one election takes.
ELECTION = CHECK_INTERVAL + PROTOCOL.master_down(1)
QUICK_SEEDS, SEEDS = 1, 200


@dataclasses.dataclass
class RandomSetup:
    files: list
    addresses: list
    # Whether the check counts as trouble when it succeeds.
    reverse: bool


def draw(seed):
    """Two or three nodes with weights, reverse, sync groups, nopreempt, ties and crossed priorities."""
    chance = random.Random(seed)
    addresses = [ADDRESS, SECOND_ADDRESS][:chance.choice((1, 1, 2))]
    reverse, nopreempt = chance.random() < 0.3, chance.choice((0, 0, 0.5, 1))
    track = f"chk weight {chance.choice((0, 0, -20, -50, -60, 20, 50, 60))}{' reverse' if reverse else ''}"
    check = config.block("vrrp_script chk", f'script "/usr/bin/test ! -e {TROUBLE}"', f"interval {CHECK_INTERVAL}", "timeout 5")
    group = config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"), "sync_group_tracking_weight")
    crossed = chance.random() < 0.3
    files = []
    for _ in range(chance.choice((2, 2, 3))):
        priorities = chance.choices((70, 100, 120, 150), k=2)
        lines = (f"advert_int {PROTOCOL.interval}", config.block("track_script", track), *["nopreempt"] * (chance.random() < nopreempt))
        instances = [config.instance(f"priority {priorities[index if crossed else 0]}", *lines,
                                     config.block("virtual_ipaddress", f"{address}/24"), name=f"VI_{index + 1}", vrid=51 + index)
                     for index, address in enumerate(addresses)]
        files.append(config.whole(check, *instances, *[group] * (len(addresses) - 1), globals_=("script_user root",)))
    return RandomSetup(files, addresses, reverse)


class RandomCluster(Cluster):
    def __init__(self, lab, daemon, program, drawn, slack):
        setup = Setup(lambda number: drawn.files[number - 1], (), PROTOCOL, "abc"[:len(drawn.files)],
                      addresses=tuple((address, "eth0") for address in drawn.addresses))
        super().__init__(lab, "ours", daemon, program, setup, slack)
        self.reverse, self.running = drawn.reverse, set()

    def start(self, name):
        self.running.add(name)
        return super().start(name)

    def manual_failover(self, name):
        self.nodes[name].run("sh", "-c", "/run/lab/keepalivedctl failover; true")

    def restart(self, first):
        """Starts all nodes healthy, `first` before the others."""
        for name, node in self.nodes.items():
            if name in self.running and node.daemon.exit_code is None:
                self.die(name)
            node.run("sh", "-c", f"rm -f /run/keepalived/held /run/lab/*.held; {'touch' if self.reverse else 'rm -f'} {TROUBLE}")
            self.lab.network.reconnect(node)
            self.record_absence(name, False, "eth0")
            self.record_absence(name, False)
        # Otherwise the VIPs that `first` had in the last event would count as its election.
        self.wait(set())
        self.start(first)
        self.wait({first})
        for name in self.nodes.keys() - {first}:
            self.start(name).wait_logged("Entering BACKUP STATE", TIMEOUT)

    def at_rest(self):
        """Returns the nodes that answer for each VIP once that has not changed for longer than an election takes."""
        def changes():
            return sum(len(node.addresses.changes) for node in self.nodes.values())
        for _ in range(TIMEOUT):
            before = changes()
            self.lab.watch.observe(1.3 * ELECTION * self.slack)
            if changes() == before:
                return [sorted(names) for names in self.answering()]
        raise AssertionError("the VIPs keep moving")

    def run_event(self, event, first):
        """Returns who answers after the event, or None if a tie before it went otherwise than in the forecast."""
        self.restart(first)
        for step in event["before"]:
            self.at_rest()
            self.inject(step)
        if self.at_rest()[0] != event["masters_before"]:
            return None
        for words in event["happens"]:
            self.inject(words)
        result = self.at_rest()
        if event["lasts"]:
            self.recover(event["happens"][0])
            if event["happens"][0].endswith("stands still"):
                result = self.at_rest()
        return result


@pytest.mark.parametrize("seed", [pytest.param(seed, marks=[pytest.mark.long] * (seed >= QUICK_SEEDS)) for seed in range(SEEDS)])
def test_simulate_predicts_the_master_after_each_random_event(lab, binaries, seed, slack, tmp_path):
    drawn = draw(seed)
    paths = [tmp_path / f"{name}.conf" for name in "abc"[:len(drawn.files)]]
    for path, text in zip(paths, drawn.files):
        path.write_text(text)
    program = ctl_beside(binaries["ours"])
    (forecast,) = json.loads(subprocess.run([program, "simulate", "--json", *paths], check=True, capture_output=True).stdout)["clusters"]
    (first,) = forecast["masters"]
    cluster = RandomCluster(lab, binaries["ours"], program, drawn, slack)
    # Only a tie in a step before the event, which takes three nodes, can lead to another starting point.
    for event in forecast["events"][:None if seed >= QUICK_SEEDS else 2]:
        result = cluster.run_event(event, first)
        print("event", seed, event["event"], event["masters"], result, sep="; ")
        if result is None:
            assert len(paths) == 3 and event["before"], event["event"]
        else:
            assert all(names in [sequence[-1] for sequence in event["masters"]] for names in result), event["event"]
