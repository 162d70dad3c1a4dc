"""What a client sees when a master is stopped: setups, each with ours and with keepalived as successor.

The master has the higher priority and comes back after each stop, so one pair makes all its moves.
"""

import dataclasses
import os

from bench import common
from bench.failover_pair import CPUS, REST, TIMEOUT
from lab import config
from lab.echo_client import EchoClient, longest_wait
from lab.laboratory import Laboratory

HIGH, LOW = 200, 100
MEDIAN_LIMIT, WORST_LIMIT = 0.003, 0.010
PLAIN = dataclasses.replace(config.PROTOCOLS[0], authentication="")
SECOND = "10.9.0.101"


@dataclasses.dataclass(frozen=True)
class Setup:
    name: str
    protocol: config.Protocol
    lines: tuple = ()
    grouped: bool = False

    def text(self, number, priority):
        """The configuration of node `number`."""
        blocks = [config.pair_instance(self.protocol, number, priority, *self.lines)]
        if self.grouped:
            second = config.instance(f"priority {priority}", f"advert_int {self.protocol.interval}",
                                     config.block("virtual_ipaddress", f"{SECOND}/24"), name="VI_2", vrid=52)
            blocks = [config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2")), *blocks, second]
        return config.whole(*blocks, version=self.protocol.version,
                            globals_=(f"vrrp_cpu_affinity {CPUS[(number - 1) % len(CPUS)]}",))


SETUPS = (Setup("v2", PLAIN), Setup("v3", config.V3), Setup("v3, IPv6", config.PROTOCOLS[2]),
          Setup("virtual MAC", PLAIN, ("use_vmac",)), Setup("sync group", config.V3, grouped=True))


class MovingPair:
    """A master and its successor, settled."""

    def __init__(self, setup, master, successor):
        self.setup, self.address = setup, setup.protocol.virtual_address
        self.lab = Laboratory()
        self.master, self.successor = self.lab.node("master", master), self.lab.node("successor", successor)
        self.client = self.lab.node("client")
        # As in failover_pair, no other process may delay the successor's first GARP.
        os.sched_setaffinity(0, {CPUS[0]})
        self.successor.start(setup.text(2, LOW))
        self.begin()

    def begin(self):
        self.master.start(self.setup.text(1, HIGH))
        self.master.wait_holds(self.address, TIMEOUT)
        self.successor.daemon.wait_state("BACKUP", TIMEOUT)
        self.lab.watch.observe(REST)

    def move(self):
        """Stops the master; the client's longest wait for an answer."""
        self.lab.capture.clear()
        prober = EchoClient(self.client.namespace, self.address)
        try:
            answers = lambda since: [echo for echo in self.lab.capture.echoes(since) if echo.reply]
            self.lab.watch.until(lambda: len(answers(0)) > 50, TIMEOUT, "answers before the stop")
            begun = answers(0)[-1].stamp
            self.master.daemon.stop(TIMEOUT)
            self.successor.wait_holds(self.address, TIMEOUT)
            taken = self.lab.capture.adverts(node="successor")[0].stamp
            self.lab.watch.until(lambda: len(answers(taken)) > 50, TIMEOUT, "answers after it")
            return longest_wait(self.lab.capture.echoes(), begun)
        finally:
            prober.close()


def measure(binaries, moves):
    """{(setup, successor): {master: [seconds]}}"""
    found = {}
    for setup in SETUPS:
        for successor in common.KINDS:
            by_master = found[setup.name, successor] = {}
            for master in common.KINDS:
                movers = MovingPair(setup, binaries[master], binaries[successor])
                try:
                    by_master[master] = [movers.move()]
                    while len(by_master[master]) < moves:
                        movers.begin()
                        by_master[master].append(movers.move())
                finally:
                    movers.lab.close()
                common.progress(f"{setup.name}: {master} moves to {successor}")
    return found


def show(found):
    print(f"\n{'planned move, outage in ms':44}" + "".join(f"{kind + ' stops':>20}" for kind in common.KINDS))
    for (setup, successor), by_master in found.items():
        cells = "".join(f"{common.cell(by_master[master]):>20}" for master in common.KINDS)
        print(f"{setup:16}{'successor: ' + successor:28}{cells}")


def failures(found):
    for (setup, successor), by_master in found.items():
        times = by_master["ours"]
        if common.median_ms(times) > MEDIAN_LIMIT * 1000 or max(times) > WORST_LIMIT:
            yield f"planned move, {setup}, successor {successor}: {common.cell(times)} ms, " \
                  f"limit {MEDIAN_LIMIT * 1000:.0f} ({WORST_LIMIT * 1000:.0f})"
