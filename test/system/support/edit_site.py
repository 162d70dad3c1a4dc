"""Runs a site of edit_tables.py, with an operator's desk, nginx as the service, and a client."""

import contextlib
import dataclasses
import http.client
import json
import subprocess
import threading
import time

from lab import ssh_site
from lab.daemon import CONFIG
from lab.operator_view import ctl_beside
from lab.watch import WaitTimeout
from system.support.edit_tables import CLIENT, INCLUDED, INNER_VIP, NGINX, NOT_HOLDER, OVERRIDE, SERVER, VIP
from system.support.keepalivedctl import Command
from system.support.ssh_cluster import CTL

PERIOD, PATIENCE = 0.1, 0.3
NGINX_CONFIG = """pid /run/lab/nginx.pid;
events {}
http {
    access_log off;
    keepalive_requests 1000000;
    server {
        listen 80;
        listen [::]:80;
        location = / { return 200; }
        location = /health { return 200; }
        location / { return 404; }
    }
}
"""
# These links lead nowhere, and only `spare` has a carrier.
LINKS = """ip link add spare type veth peer name spare_end
ip link add unplugged type veth peer name unplugged_end
for link in spare spare_end unplugged; do ip link set $link up; done
ip address add 10.7.0.{number}/24 dev spare
"""


class Client:
    """Makes a request on a new connection every PERIOD, and one on a connection that it keeps open."""

    def __init__(self, node, address):
        self._node, self._address, self._ending = node, address, threading.Event()
        self._requests, self._kept_at = [], 0.0
        self._threads = [threading.Thread(target=work) for work in (self._ask, self._keep)]
        for thread in self._threads:
            thread.start()

    def is_served(self, since):
        return self._kept_at > since and any(begin > since and is_answered for begin, is_answered in self._requests[-1:])

    def outage(self, since):
        """Returns the longest time from an unanswered request to the next answered one. A lone loss counts as PATIENCE."""
        longest, first_loss = 0.0, None
        for begin, is_answered in [*self._requests, (time.monotonic(), True)]:
            if is_answered and first_loss:
                longest, first_loss = max(longest, begin - first_loss), None
            elif not is_answered and begin >= since:
                first_loss = first_loss or begin
        return longest

    def close(self):
        self._ending.set()
        for thread in self._threads:
            thread.join()

    def _ask(self):
        with self._node.namespace.network():
            begin = 0.0
            while not self._ending.wait(begin + PERIOD - time.monotonic()):
                begin = time.monotonic()
                with contextlib.closing(http.client.HTTPConnection(self._address, 80, timeout=PATIENCE)) as connection:
                    self._requests.append((begin, get(connection)))

    def _keep(self):
        with self._node.namespace.network(), contextlib.closing(http.client.HTTPConnection(self._address, 80, timeout=2)) as connection:
            while not self._ending.wait(5 * PERIOD):
                begin = time.monotonic()
                if get(connection):
                    self._kept_at = begin


def get(connection):
    """A failure closes the connection, which the next request opens again."""
    try:
        connection.request("GET", "/")
        response = connection.getresponse()
        response.read()
        return response.status == 200
    except (OSError, http.client.HTTPException):
        connection.close()
        return False


@dataclasses.dataclass(frozen=True)
class Outcome:
    """`duration` is that of the command. `is_served` tells whether afterwards each VIP had one holder, and all clients answers."""

    site: str
    edit: object
    status: int
    report: dict
    duration: float
    outage: float
    is_served: bool

    @property
    def is_unverified(self):
        return self.edit.vip in [one["address"] for one in self.report["not_verified"]]

    def __str__(self):
        remarks = ", not verified" * self.is_unverified + ", NOT SERVED" * (not self.is_served)
        return (f"{self.site:8}{self.edit.name:45}{self.status:6}{self.duration:9.1f}{self.outage:8.1f}  "
                f"{self.report['result']}{', undone' * bool(self.report['undone'])}{remarks}")


HEADING = f"{'site':8}{'edit':45}{'status':>6}{'command':>9}{'outage':>8}  result"


def serve(node):
    node.namespace.hide("/var/lib/nginx", "/var/log")
    node.namespace.write("/run/lab/nginx.conf", NGINX_CONFIG)
    node.namespace.launch(*NGINX.split())


class EditSite:
    def __init__(self, lab, binaries, plan):
        self._lab, self._plan, self._slots, self._clients = lab, plan, plan.slots, []
        binds = {CTL: ctl_beside(binaries["ours"])}
        self._nodes = [lab.node(f"lb{number}", binaries["ours"], binds=binds, layers=("/etc", "/var/lib"))
                       for number in range(1, plan.count + 1)]
        self._desk = lab.node("desk", addresses=(), binds=binds)
        ssh_site.SshSite(self._desk, self._nodes)
        client = lab.node("client", addresses=(f"{CLIENT}/24", "fd00:9::200/64"))
        self._hosts = [client]
        if SERVER in plan.targets:
            self._add_inner_network(client)
        else:
            for node in self._nodes:
                serve(node)
        for node in self._nodes:
            self._start(node)
        self._clients = [Client(client, target) for target in plan.targets]

    def close(self):
        for client in self._clients:
            client.close()

    def keep(self, edit):
        """Makes an edit on which the later ones build. So it is forced if the trial rejects it."""
        outcome = self._try(edit)
        self._slots = {**self._slots, **edit.slots}
        if outcome.status != 0:
            self._reload("--force")
        return outcome

    def take_back(self, edit):
        """Makes an edit, and then returns to the files before it."""
        outcome = self._try(edit)
        if edit.flaw:
            self._nodes[1].namespace.launch("sh", "-ec", edit.flaw[1])
        self._write(self._slots)
        self._reload("--force")
        return outcome

    def _try(self, edit):
        self._wait_served(60, f"before '{edit.name}'", self._is_calm)
        if edit.flaw:
            self._nodes[1].run("sh", "-ec", edit.flaw[0])
            self._wait_served(60, f"with the flaw for '{edit.name}'")
        self._write({**self._slots, **edit.slots})
        begin = time.monotonic()
        status, report = self._reload()
        duration, is_served = time.monotonic() - begin, True
        try:
            self._wait_served(10, f"after '{edit.name}'")
            # A cached MAC hides for a while that nobody answers ARP or neighbour solicitations.
            for host in self._hosts:
                host.run("ip", "neighbour", "flush", "all")
            self._wait_served(10, f"new clients after '{edit.name}'")
        except WaitTimeout:
            is_served = False
        return Outcome(self._plan.name, edit, status, report, duration, max(client.outage(begin) for client in self._clients), is_served)

    def _reload(self, *words):
        hosts = ",".join(node.name for node in self._nodes)
        command = Command(self._desk, "-H", hosts, "reload", "--json", *words, program=("env", f"PATH={ssh_site.PATH}", CTL))
        status, text = command.result(within=240)
        assert text.startswith("{"), text
        return status, json.loads(text)

    def _write(self, slots):
        for node in self._nodes:
            for path, text in zip((CONFIG, INCLUDED), self._plan.files(slots, node.number)):
                node.namespace.write(path, text)

    def _wait_served(self, within, when, condition=lambda: True):
        since = time.monotonic()

        def serves():
            return all(client.is_served(since) for client in self._clients) and self._has_one_holder_each() and condition()
        self._lab.watch.poll(serves, within, f"{self._plan.name}: one holder and answers {when}", pause=0.3)

    def _has_one_holder_each(self):
        held = [node.run("ip", "-oneline", "address") for node in self._nodes]
        return all(sum(f" {vip}/" in addresses for addresses in held) == 1 for vip in self._plan.vips)

    def _is_calm(self):
        """Tells whether all checks pass and no election is due."""
        def rests(one):
            master = one["state"] == "BACKUP" and one["master"]
            follows = master and (one["nopreempt"] or one["priority"]["effective"] <= master["priority"])
            return (one["state"] == "MASTER" or follows) and all(check["ok"] and not check.get("unsettled") for check in one["tracked"])
        statuses = [json.loads(node.run(CTL, "show", "--json", check=False)) for node in self._nodes]
        return all(status["health"] != "CRITICAL" and all(map(rests, status["instances"])) for status in statuses)

    def _start(self, node):
        node.run("sh", "-ec", LINKS.format(number=node.number))
        node.namespace.write(NOT_HOLDER, f"#!/bin/sh\n! ip -oneline address | grep -qF ' {VIP}/'\n", 0o755)
        node.namespace.write(OVERRIDE, "0\n")
        node.start(self._plan.files(self._slots, node.number)[0]).wait_logged("Startup complete", 30)

    def _add_inner_network(self, client):
        """The nodes route between the client and a server, whose gateways are the VIPs."""
        server, wire = self._lab.node("server", addresses=()), self._lab.network.namespace
        commands = ["link add br1 up type bridge mcast_snooping 0"]
        for node in (*self._nodes, server):
            commands += [f"link add in-{node.name} type veth peer name eth1 netns {node.namespace.pid}",
                         f"link set in-{node.name} master br1 up"]
        subprocess.run(wire.command_from_outside("ip", "-batch", "-"), input="\n".join(commands), text=True, check=True, timeout=60)
        for node in self._nodes:
            node.run("sh", "-ec", f"ip address add 10.8.0.{node.number}/24 dev eth1; ip link set eth1 up; sysctl -qw net.ipv4.ip_forward=1")
        server.run("sh", "-ec", f"ip address add {SERVER}/24 dev eth1; ip link set eth1 up; ip route add default via {INNER_VIP}")
        client.run("ip", "route", "add", "default", "via", VIP)
        serve(server)
        self._hosts.append(server)
