"""A site of test/bench/pairs: two or three nodes, what the events do to them, and what is wrong with them."""

from bench.pairs_config import FOREIGN_ROUTER, VIP, address, foreign_file, node_file
from bench.pairs_meter import Meter, Sample
from bench.pairs_plan import PAUSES
from bench.pairs_server import Server
from bench.pairs_switch import Client, Switch, ports
from lab import truth
from lab.laboratory import Laboratory
from lab.operator_view import ctl_beside
from lab.packets import VRRP


class Site:
    """`daemons` are (binary, whether it is ours) by node, and `reference` runs the other clusters. `resources` is an
    ExitStack that closes the site."""

    def __init__(self, name, daemons, reference, setup, events, resources):
        self.name, self.setup, self.meter = name, setup, Meter()
        self._priorities, self._servers, self._ongoing = dict(setup.priorities), {}, []
        self._lab = resources.enter_context(Laboratory())
        self._resources = resources
        self._switch = Switch(self._lab, setup, resources)
        self._client = Client(self._lab, self._switch, setup)
        resources.callback(self._client.close)
        # A node that boots is a new machine. All are built beforehand, so that a boot takes no time.
        self._spares = {node: [self._add_server(f"{node}{boot}", setup.hosts[node], *daemons[node]) for boot in range(boots(node, events))]
                        for node in setup.nodes}
        foreign = dict.fromkeys(event.detail for event in events if event.kind == "foreign")
        self._foreign = {detail: self._add_server(f"x{number}", FOREIGN_ROUTER + number, reference, False)
                         for number, detail in enumerate(foreign)}

    def _add_server(self, name, host, binary, is_ours):
        node = self._switch.add_node(name, host, binary, {truth.CTL: ctl_beside(binary)} if is_ours else None)
        server = Server(node, is_ours, self.setup.handover)
        self._resources.callback(server.close)
        for network in self.setup.networks:
            self._switch.set_link(server.node, network, False)
        return server

    # The steps of a run.

    def boot_foreign_routers(self):
        """They hear nothing, so they are masters all the time. They are heard only during their events."""
        self._apply()
        for (vrid, priority), server in self._foreign.items():
            self._switch.set_link(server.node, 0, True)
            server.boot(foreign_file(self.setup, vrid, priority), False)

    def boot(self, node, is_warming_up=False):
        self._servers[node] = self._spares[node].pop(0)
        self._servers[node].boot(self._file(node), is_warming_up)
        self._apply()

    def end_warm_up(self):
        for server in self._servers.values():
            server.end_warm_up()
        self.meter.reset()

    def begin(self, event):
        """The event has one node."""
        node, server = event.nodes, self._servers[event.nodes]
        self._ongoing.append(event)
        if event.kind in PAUSES:
            server.pause()
        self._apply()
        if event.kind == "power":
            self.meter.notified += len(server.notified())
            server.power_off()
        elif event.kind in ("stop", "restart"):
            server.stop()
        elif event.kind == "reload":
            self._priorities[node] = event.detail or self._priorities[node]
            server.reload(self._file(node))

    def end(self, event):
        self._ongoing.remove(event)
        self._apply()
        if event.kind in PAUSES:
            self._servers[event.nodes].resume()
        elif event.kind == "power":
            self.boot(event.nodes)
        elif event.kind in ("stop", "restart"):
            self._servers[event.nodes].start()

    def ask(self):
        """Executes the commands that are due, and sends the client's next request."""
        for server in (*self._servers.values(), *self._foreign.values()):
            server.execute_commands()
        self._client.ask()

    def _file(self, node):
        return node_file(self.setup, node, self._priorities[node])

    def _during(self, node, *kinds):
        return [event for event in self._ongoing if event.kind in kinds and event.nodes == node]

    def _apply(self):
        """Makes the networks and the services what the ongoing events ask for."""
        for node, server in self._servers.items():
            if server.is_on:
                server.set_broken(bool(self._during(node, "service")))
                for network in self.setup.networks:
                    is_cut = self._during(node, "power") or any(event.detail == network for event in self._during(node, "link"))
                    self._switch.set_link(server.node, network, not is_cut)
        self._switch.drop(list(self._dropped_frames()))

    def _dropped_frames(self):
        heard = [event.detail for event in self._ongoing if event.kind == "foreign"]
        for detail, server in self._foreign.items():
            yield f"oifname {ports(server.node.name)}"
            if detail not in heard:
                yield f"iifname {ports(server.node.name)}"
        for node in self.setup.nodes:
            if self._during(node, "cut-off", "vm-pause"):
                yield from (f"iifname {ports(node)}", f"oifname {ports(node)}")
            if self._during(node, "lost-adverts"):
                yield f"iifname {ports(node)} meta l4proto {VRRP}"
            if self._during(node, "partition"):
                for peer in self.setup.nodes.replace(node, ""):
                    yield from (f"iifname {ports(node)} oifname {ports(peer)}", f"iifname {ports(peer)} oifname {ports(node)}")

    # What can be observed.

    def sample(self):
        """Returns what has become of the client's last request."""
        self._lab.watch.drain()
        answering = (self._client.answered_by() or "")[:1]
        scripts = [f"{node} {'running' if server.is_service_started() else 'stopped'} ({' '.join(server.notified())})"
                   for node, server in self._servers.items() if self.setup.scripts]
        return Sample(self._holders(0), answering, bool(answering) and self._serves(answering), "; ".join(scripts))

    def _serves(self, node):
        return not self._during(node, "service") and (not self.setup.scripts or self._servers[node].is_service_started())

    def _holders(self, network):
        """A paused virtual machine does not count."""
        vip = address(self.setup, network, VIP)
        return "".join(node for node, server in self._servers.items()
                       if server.is_on and not self._during(node, "vm-pause") and server.node.holds(vip))

    def fault(self):
        """Describes what is wrong with a site that is at rest, or returns ""."""
        holders = [self._holders(network) for network in self.setup.networks]
        master = holders[0]
        if len(master) != 1 or len(set(holders)) != 1:
            return "VIP on " + "/".join(nodes or "nobody" for nodes in holders)
        if not self.meter.last.is_served:
            return "unserved"
        others = self.setup.nodes.replace(master, "")
        if any(self._servers[node].is_service_started() for node in others):
            return "service on a backup"
        fit = [node for node in others if all(event.nodes != node for event in self._ongoing)]
        if self.setup.preempt != "nopreempt" and any(self._priorities[node] > self._priorities[master] for node in fit):
            return "not preempted"
        return ""

    def result(self):
        return self.meter.result(sum(len(server.notified()) for server in self._servers.values()), self.fault(), self._logs())

    def wrong_health(self):
        """Describes a wrong verdict of `keepalivedctl health` in a site that is at rest, or returns ""."""
        observe = lambda: [server.truth() for server in self._servers.values() if server.is_on]
        if not any(node.is_asked for node in observe()):
            return ""
        # The client has cleared the capture, which needs this long to have the adverts of every master again.
        self._lab.watch.observe(truth.CURRENT * self.setup.interval)
        return truth.judge(self._lab, observe)

    def _logs(self):
        return [f"{node.name}: {line}" for node in self._lab.nodes.values() for daemon in node.daemons for line in daemon.log]


def boots(node, events):
    return 1 + sum(event.kind == "power" and event.nodes == node and event.length is not None for event in events)
