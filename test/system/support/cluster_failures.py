"""Injects the events of `keepalivedctl simulate` into a real cluster, and records which nodes answer for the VIPs."""

import contextlib
import dataclasses
import re
import signal
import time

from system.support.cluster_setups import NUMBER, PRIORITIES, SERVICE, TROUBLE, bfd_neighbour
from system.support.keepalivedctl import CTL

SERVICE_PID = "/run/lab/service.pid"
# The upper limit for a failover in any of the clusters.
TIMEOUT = 20


class Cable:
    """A node's second link, which the lab network treats as a separate machine."""

    def __init__(self, node):
        self.name, self.pid = f"{node.name}1", node.namespace.pid
        self.command_from_outside = node.namespace.command_from_outside


@dataclasses.dataclass(frozen=True)
class Absence:
    """From `stamp` on, a machine stops or resumes answering, whether or not its kernel has the VIPs."""

    stamp: float
    node: str
    away: bool
    # None: all of them.
    link: str | None = None


@dataclasses.dataclass
class Outcome:
    """The timeline of one VIP, in seconds."""

    masters: list
    after: float | None
    nobody: float
    two: float
    # The uncertainty of the event's start time.
    leeway: float = 0


class Cluster:
    """Nodes a, b … with these files; `program` is keepalivedctl."""

    def __init__(self, lab, kind, daemon, program, setup, slack):
        self.lab, self.kind, self.setup, self.slack = lab, kind, setup, slack
        self.nodes = {name: lab.node(name, daemon, binds={CTL: program}) for name in setup.nodes}
        # Two links on one network answer ARP for each other, so only nodes that need a second link get one.
        has_second = any(link == "eth1" for _, link in setup.addresses)
        self.cables = {name: Cable(node) for name, node in self.nodes.items() if has_second}
        # Each node's BFD neighbour.
        self.gates = {name: lab.node(f"g{name}", daemon) for name in self.nodes} if "bfd_instance b1" in setup.file(1) else {}
        self.absences = []
        for name in self.nodes:
            self.prepare(name)

    def prepare(self, name):
        node = self.nodes[name]
        if name in self.cables:
            port = self.lab.network.attach(self.cables[name], "eth1", (f"10.9.1.{node.number}/24",))
            self.lab.capture.name_port(port, name)
        node.run("sh", "-c", "ip link add d0 type veth peer d1 && ip link set d0 up && ip link set d1 up")
        node.namespace.write(NUMBER, "0")
        node.namespace.launch("sh", "-c", f"ln -s /usr/bin/sleep {SERVICE}; {SERVICE} 1000 & echo $! >{SERVICE_PID}")

    def begin(self):
        """Starts all nodes healthy, with the first as master."""
        for name, machine in self.gates.items():
            machine.start(bfd_neighbour(self.nodes[name].number))
        first, *others = self.nodes
        self.start(first)
        self.wait({first})
        for name in others:
            self.start(name)
            self.nodes[name].daemon.wait_state("BACKUP", TIMEOUT * self.slack)
        for node in self.nodes.values() if "bfd_instance" in self.setup.file(1) else ():
            node.daemon.wait_logged("Entering Up state", TIMEOUT * self.slack)
        self.lab.watch.until(lambda: self.lab.capture.adverts()[-1].priority == PRIORITIES[0], TIMEOUT * self.slack,
                             "the priority while all is well")
        self.lab.wait_adverts(4)

    def start(self, name):
        node = self.nodes[name]
        return node.start(self.setup.file(node.number, self.kind))

    # Events.

    def inject(self, words):
        """Injects the event that `words` describes."""
        acts = ((r"(?P<name>\w) dies", self.die),
                (r"(?P<name>\w) is stopped", lambda name: self.nodes[name].daemon.signal(signal.SIGTERM)),
                (r"(?P<name>\w) gives way by order", self.manual_failover),
                (r"(?P<name>\w) comes back", self.come_back),
                (r"(?P<name>\w) stands still", self.freeze),
                (r"(?P<name>\w)'s (?P<link>\w+) fails", self.fail_link),
                (r"chk fails on (?P<name>\w)", lambda name: self.nodes[name].namespace.write(TROUBLE, "")),
                (r"chk succeeds on (?P<name>\w)", lambda name: self.nodes[name].namespace.path(TROUBLE).unlink()),
                (r"service ends on (?P<name>\w)", self.end_service),
                (r"number says 1 on (?P<name>\w)", lambda name: self.nodes[name].namespace.path(NUMBER).write_text("1")),
                (r"b1 is down on (?P<name>\w)", self.end_session),
                (r"nothing passes between them", lambda: self.partition("a")),
                (r"(?P<name>\w) is cut off", self.partition))
        for pattern, act in acts:
            if match := re.fullmatch(pattern, words):
                return act(**match.groupdict())
        raise LookupError(words)

    def recover(self, words):
        """Ends a temporary failure."""
        if words.endswith("stands still"):
            self.wake(words[0])
        else:
            for end in self.ends(words[0] if words.endswith("is cut off") else "a"):
                self.lab.network.join(end)

    def record_absence(self, name, away, link=None):
        self.absences.append(Absence(time.time(), name, away, link))

    def die(self, name):
        self.record_absence(name, True)
        self.nodes[name].daemon.kill()
        for address, _ in self.setup.addresses:
            self.nodes[name].run("ip", "address", "flush", "to", address)

    def come_back(self, name):
        self.record_absence(name, False)
        self.start(name).wait_logged("Entering BACKUP STATE")

    def manual_failover(self, name):
        """The command blocks until the failover is complete, so it runs in the background."""
        with self.expect_log(name, "resigned: keeping the VIPs"):
            self.nodes[name].namespace.launch("sh", "-c", f"{CTL} failover >/run/lab/said 2>&1 &")

    def end_service(self, name):
        with self.expect_log(name, "quorum lost"):
            self.nodes[name].run("sh", "-c", f"kill -KILL $(cat {SERVICE_PID})")

    def end_session(self, name):
        with self.expect_log(name, "Tracked BFD instance b1 is DOWN"):
            self.gates[name].daemon.kill()

    @contextlib.contextmanager
    def expect_log(self, name, words):
        """Waits until the node has detected it."""
        log = self.nodes[name].daemon.log
        known = len(log)
        yield
        self.lab.watch.until(lambda: any(re.search(words, line) for line in log[known:]), TIMEOUT * self.slack, words)

    def freeze(self, name):
        self.record_absence(name, True)
        self.nodes[name].daemon.freeze()

    def wake(self, name):
        self.record_absence(name, False)
        self.nodes[name].daemon.thaw()

    def fail_link(self, name, link):
        if link == "d0":
            self.nodes[name].run("ip", "link", "set", "d1", "down")
            return
        self.record_absence(name, True, "eth1" if link == "eth1" else "eth0")
        self.lab.network.cut(self.cables[name] if link == "eth1" else self.nodes[name])

    def ends(self, name):
        """Returns the node's links by their names in the lab network."""
        return [links[name] for links in (self.nodes, self.cables) if name in links]

    def partition(self, name):
        for end in self.ends(name):
            self.lab.network.partition(end)

    # Which nodes answer.

    def spans(self, address, link):
        """Returns which nodes answer for the VIP over time: the kernels' address events, without unreachable nodes."""
        held, away = set(), set()
        notices = [(change.stamp, held, name, change.added) for name, node in self.nodes.items()
                   for change in node.addresses.changes if change.address == address]
        notices += [(one.stamp, away, one.node, one.away) for one in self.absences if one.link in (None, link)]
        found = [(0, set())]
        for stamp, those, name, yes in sorted(notices, key=lambda notice: notice[0]):
            (those.add if yes else those.discard)(name)
            found.append((stamp, held - away))
        return found

    def answering(self):
        """Returns the nodes that answer now, for each VIP."""
        return [self.spans(*place)[-1][1] for place in self.setup.addresses]

    def wait(self, *choices):
        """Waits until one of these sets of nodes answers for all VIPs."""
        def come():
            now = self.answering()
            return now[0] in choices and all(names == now[0] for names in now)
        self.lab.watch.until(come, TIMEOUT * self.slack, f"{choices} answer")

    def settle(self, forecast):
        """Waits until the forecast state is reached and has lasted for a master down interval."""
        ends = [set(sequence[-1]) for sequence in forecast["masters"]]
        self.wait(*ends)
        self.lab.watch.observe(self.setup.protocol.master_down(1))
        self.wait(*ends)

    def run_and_measure(self, event, forecasts, part):
        """Returns the timeline of each VIP for an event at this fraction of the advert interval."""
        forecast = forecasts[event]
        for step in forecast["before"]:
            self.inject(step)
            self.settle(forecasts[step])
        self.lab.wait_adverts(1)
        self.lab.watch.observe(part * self.setup.protocol.interval)
        begun, over = time.time(), None
        for words in forecast["happens"]:
            self.inject(words)
        leeway = time.time() - begun
        if forecast["lasts"]:
            self.lab.watch.observe(begun + forecast["lasts"] - time.time())
            over = time.time()
            self.recover(forecast["happens"][0])
        if forecast["two_until_mended"]:
            self.lab.watch.until(lambda: all(len(names) == 1 for names in self.answering()), TIMEOUT, "one gives way")
        else:
            self.settle(forecast)
            over = None
        outcomes = [outcome(self.spans(*place), begun, over) for place in self.setup.addresses]
        return [dataclasses.replace(one, leeway=leeway) for one in outcomes]


def outcome(spans, begun, parted_until=None):
    """Counts as the forecast does: the effects of a partition until it heals, and the split brain from then on."""
    before = [names for since, names in spans if since < begun][-1]
    seen = Outcome([], None, 0, 0)
    ends = [since for since, _ in spans[1:]] + [time.time()]
    for (since, names), until in zip(spans, ends):
        if until < begun:
            continue
        since = max(since, begun)
        if seen.after is None and names - before:
            seen.after = since - begun
        if not names:
            seen.nobody += until - since
        if len(names) > 1:
            seen.two += max(0, until - max(since, parted_until or since))
        if parted_until is None or since < parted_until:
            seen.masters.append(sorted(names))
    seen.masters = stable_masters(seen.masters, sorted(before))
    return seen


def stable_masters(masters, before):
    """Omits outages and split brains, which are transient unless they are the final state."""
    kept = [names for names in masters[:-1] if len(names) == 1] + masters[-1:]
    kept = [names for at, names in enumerate(kept) if at == 0 or names != kept[at - 1]]
    return kept[1:] if len(kept) > 1 and kept[0] == before else kept
