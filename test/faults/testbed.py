"""The machines of a scenario: puts them into a situation, and observes node a."""

import contextlib
import os
import re
import signal
import subprocess

from faults import scenarios
from faults.scenarios import FILES, Situation
from faults.servers import Server
from lab import kernel, truth
from lab.balancer import KERNEL, LIBRARY, PRELOADED
from lab.daemon import OPTIONS
from lab.ipvs_stand_in import WEIGHT, IpvsStandIn, number
from lab.namespace import GONE, children, status_of
from lab.truth import CTL

MAIN = f"{FILES}/main.conf"
QUIET = (*OPTIONS, "--no-syslog")
PID_FILES = {"parent": "keepalived", "vrrp": "vrrp", "checkers": "checkers", "bfd": "bfd"}
# The processes of another user, which have no pid file.
NAMES = {"status": "vrrp_status", "fetch": "lvs_fetch"}
# keepalivedctl's words that set and clear each override.
COMMANDS = {
    "held": (("failover",), ("failover", "--back")),
    "maintenance": (("maintenance", "on"), ("maintenance", "off")),
    "drained": tuple(("server", verb, scenarios.SERVICE, scenarios.STEADY_SERVER) for verb in ("drain", "ready")),
}
# It may have inherited a lowered limit of descriptors.
NOTIFY_SCRIPT = f'#!/bin/sh\nulimit -S -n 256\necho "$2 $3" >> {scenarios.NOTIFIED}\n'
COMMAND_LIMIT = 30
# It changes when the link is replaced.
PORT_INDEX = re.compile(r'"link_index": \d+, ')


def descendants(pid):
    return [one for child in children(pid) for one in (child, *descendants(child))]


class Testbed:
    """`directory` is an outer directory for this testbed alone, and already has the library of the IPVS stand-in."""

    def __init__(self, lab, scenario, binary, directory, options=()):
        self.lab, self.scenario, self.directory = lab, scenario, directory
        self.situation = Situation(running=False, peer="absent")
        # Each command of keepalivedctl, with its exit status and output.
        self.commands = []
        self._lease = None
        self._binary, self._options, self._listeners = binary, (*QUIET, *options), {}
        self._table = IpvsStandIn(directory) if scenario.director else None
        binds = {CTL: binary.parent / "ctl/keepalivedctl"}
        if self._table:
            binds |= {LIBRARY: self._table.environment["LD_PRELOAD"], KERNEL: self._table.environment["IPVS_STAND_IN"]}
        self.a = lab.node("a", binary, addresses=(), binds=binds, layers=("/var/lib",))
        self.b = lab.node("b", binary, binds={CTL: binds[CTL]})
        self._configure_link()
        self.a.run("sh", "-c", f"mkdir {FILES} && mount -t tmpfs -o mode=755 tmpfs {FILES}")
        self.a.namespace.write(scenarios.NOTIFY, NOTIFY_SCRIPT, 0o755)
        self.a.namespace.write(scenarios.NOTIFIED, "".join(f"{router.name} STOP\n" for router in scenario.routers if scenario.paired))
        self.a.namespace.write(scenarios.TRACKED, "0\n")
        for server in scenario.checks:
            self._serve(server, True)
        if scenario.sessions:
            self._gateway = lab.node("gateway", binary)
            self._gateway.run("ip", "route", "add", "local", scenarios.NEIGHBOURS, "dev", "lo")
            self._gateway.start(scenario.gateway_text(), QUIET)

    def move(self, wanted, reload=None):
        """Changes the situation, without waiting for the effects. `reload` are the words of keepalivedctl that replace
        SIGHUP. Returns whether all commands have reported success."""
        was, self.situation = self.situation, wanted
        changed = {name for name, value in vars(wanted).items() if value != getattr(was, name)}
        self._move_surroundings(changed, wanted)
        commands = [words[not getattr(wanted, name)] for name, words in COMMANDS.items() if name in changed]
        if "running" in changed and self._lease:
            self._lease.close()
            self._lease = None
        elif "running" in changed and wanted.running:
            self.start()
        elif "running" in changed:
            self.a.daemon.signal(signal.SIGTERM)
        elif changed & {"extended", "marked"}:
            self.a.namespace.write(MAIN, self.scenario.text(wanted))
            if reload:
                commands.append(reload)
            else:
                self.a.daemon.reload()
        return all([self.ask(*words) == 0 for words in commands])

    def start(self):
        self.a.namespace.write(MAIN, self.scenario.text(self.situation))
        self._launch()

    def start_halfway(self, wanted):
        """Starts a daemon that cannot open its configuration, because of a lease, until the move to `wanted`."""
        self.a.namespace.write(MAIN, self.scenario.text(wanted))
        self._lease = self.a.namespace.lease(MAIN)
        self._launch()
        self.a.daemon.wait_logged("The start is delayed")

    def ask(self, *words):
        """Runs keepalivedctl, which suffers no failure itself, and returns its exit status."""
        with open(self.directory / "answer", "w+") as answer:
            process = subprocess.Popen(self.a.namespace.command(CTL, *words), stdin=subprocess.DEVNULL, stdout=answer, stderr=answer)
            self.lab.watch.poll(lambda: process.poll() is not None, COMMAND_LIMIT, f"keepalivedctl {' '.join(words)} ends", 0.02)
            answer.seek(0)
            self.commands.append(f"keepalivedctl {' '.join(words)}: status {process.returncode}: {answer.read(400).strip()}")
        return process.returncode

    def renew_link(self):
        self.a.run("ip", "link", "delete", "eth0")
        self.lab.network.attach(self.a.namespace, "eth0", ())
        self._configure_link()

    def facts(self):
        """What can be seen without starting a program, in the words of Scenario.facts()."""
        watched = {*self.scenario.vips, *scenarios.ADDED_ROUTER.vips, scenarios.ADDED_VIP, scenarios.MARKER}
        found = {f"{node.name} holds {vip}" for node in (self.a, self.b) for vip in node.addresses.held & watched}
        notified = dict(line.split() for line in self.a.namespace.path(scenarios.NOTIFIED).read_text().splitlines())
        found |= {f"{router.name} was notified of {notified[router.name]}" for router in self.scenario.routers if router.name in notified}
        for key, (_, servers) in (self._table.snapshot() if self._table else {}).items():
            service = f"IPVS has {key.removeprefix('tcp ')}"
            found |= {service, *(f"{service} > {name} weight {number(server[WEIGHT])}" for name, server in servers.items())}
        if self.a.daemons and self.a.daemon.exit_code is None:
            found.add("a runs")
        elif self.processes():
            found.add("a process outlives the parent")
        return found

    def snapshot(self):
        """The links, addresses, routes, rules, nftables rules and sysctls of node a, as a set of texts. Multicast groups
        are left out, because a new master joins some for a few seconds."""
        found = kernel.state(self.a)
        return {f"{kind} {PORT_INDEX.sub('', line)}" for kind in found.keys() - {"groups"} for line in found[kind]}

    def truths(self):
        """The real state of both nodes, for lab.health_oracle. Maintenance is no failure of the host."""
        is_intact = self.situation.but(maintenance=False).state != "FAULT"
        own = truth.truth_of_node(self.a, self.scenario.text(self.situation), is_intact=is_intact)
        # The priority is all that differs between the peer's files.
        return [own, truth.truth_of_node(self.b, self.scenario.peer_text(self.situation.but(peer="weak")))]

    def processes(self):
        """The outer ids of the processes in node a that run the daemon's program."""
        def is_daemon(pid):
            with contextlib.suppress(*GONE):
                return os.path.samefile(f"/proc/{pid}/exe", self._binary)
        parents = [pid for daemon in self.a.daemons if daemon.exit_code is None and (pid := daemon.pid)]
        below = [pid for root in (*parents, self.a.namespace.pid) for pid in descendants(root)]
        return list(filter(is_daemon, (*parents, *below)))

    def daemon_processes(self):
        """The parent, its children, their predecessors and the fetch process, without those that are about to become scripts."""
        found = self.processes()
        children_of_others = {child for pid in found if pid != self.a.daemon.pid for child in children(pid)}
        return [pid for pid in found if pid not in children_of_others or status_of(pid).get("Name") == NAMES["fetch"]]

    def process(self, role):
        """The outer id of the parent, or of the child with this role; None if there is none."""
        if role in NAMES:
            return next((pid for pid in self.processes() if status_of(pid).get("Name") == NAMES[role]), None)
        with contextlib.suppress(FileNotFoundError):
            inner = self.a.namespace.path(f"/run/{PID_FILES[role]}.pid").read_text().split()
            return next((pid for pid in self.processes() if status_of(pid).get("NSpid", "").split()[-1:] == inner), None)

    def close(self):
        """Ends all processes at once, because a daemon that is in a wrong state may not stop."""
        for node in self.lab.nodes.values():
            node.namespace.close()
        for listener in self._listeners.values():
            listener.close()
        if self._table:
            self._table.close()

    def _launch(self):
        self.a.start(f"include {MAIN}\n", self._options, prefix=PRELOADED if self._table else ())

    def _move_surroundings(self, changed, wanted):
        if "file_fails" in changed:
            self.a.namespace.write(scenarios.TRACKED, f"{int(wanted.file_fails)}\n")
        for name, path in (("script_fails", scenarios.SCRIPT_FAILS), ("misc_fails", scenarios.MISC_FAILS)):
            if getattr(wanted, name):
                self.a.namespace.path(path).touch()
            else:
                self.a.namespace.path(path).unlink(missing_ok=True)
        if "tcp_fails" in changed:
            self._serve(scenarios.TCP_SERVER, not wanted.tcp_fails)
        if "unplugged" in changed:
            (self.lab.network.cut if wanted.unplugged else self.lab.network.reconnect)(self.a)
        if "gateway_silent" in changed:
            (self.lab.network.partition if wanted.gateway_silent else self.lab.network.join)(self._gateway)
        if "peer" in changed and self.scenario.paired:
            self._move_peer(wanted)

    def _move_peer(self, wanted):
        if wanted.peer == "absent":
            self.b.daemon.signal(signal.SIGTERM)
            return
        if self.b.daemons:
            self.b.daemon.stop()
        self.b.start(self.scenario.peer_text(wanted), QUIET)

    def _serve(self, server, listening):
        if listening:
            self._listeners[server] = Server(self.a.namespace, server, self.scenario.checks[server], self.directory)
        else:
            self._listeners.pop(server).close()

    def _configure_link(self):
        """With a fixed MAC address and no generated link-local address, the pictures of different runs are equal."""
        lines = ["link set eth0 down", "link set eth0 address 02:00:00:00:00:01 addrgenmode none", "link set eth0 up",
                 "address add 10.9.0.1/24 dev eth0", "address add fe80::1/64 dev eth0 nodad", "address add fd00:9::1/64 dev eth0 nodad",
                 f"route add {scenarios.NEIGHBOURS} via 10.9.0.3"]
        self.a.run("ip", "-batch", "-", input="\n".join(lines))
