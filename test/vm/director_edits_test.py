"""Harmless and harmful edits of two directors, applied with `keepalivedctl -H ... reload` over ssh while a client is served.

Each case prints the exit status, the result, and what the client has noticed. The directors use NAT, because IPVS ignores
the port of a real server with the other methods.
"""

import contextlib
import dataclasses
import itertools
import json
import time

import pytest

from lab import config, ssh_site
from lab.daemon import CONFIG
from lab.laboratory import Laboratory
from lab.web_client import WebClient
from system.support.keepalivedctl import Command, ctl_beside
from system.support.ssh_cluster import CTL
from vm.readings import TIMEOUT, quick_table
from vm.traffic_site import BODY, NGINX, SLOW, BusyConnections

VIP, MISTYPED_VIP, GATEWAY = "10.9.0.100", "10.9.0.110", "10.7.0.100"
ONE, TWO, SPARE = "10.7.0.11", "10.7.0.12", "10.7.0.13"
WWW = "/run/lab/www"
# In seconds. An outage is measured no finer than the first two allow.
REQUEST_PERIOD, REQUEST_TIMEOUT, KEPT_TIMEOUT, COMMAND_TIMEOUT = 0.2, 2, 15, 400
# So many requests show how the clients fare after the command.
SAMPLE = 6
ROUTER = "sysctl -qw net.ipv4.ip_forward=1 net.ipv4.conf.all.send_redirects=0 net.ipv4.conf.eth0.send_redirects=0"


@dataclasses.dataclass(frozen=True)
class Server:
    address: str
    port: int = 80
    weight: int = 1
    check_port: int = 80
    check_path: str = "/"

    def text(self):
        check = config.block("HTTP_GET", config.block("url", f"path {self.check_path}", "status_code 200"),
                             f"connect_port {self.check_port}", "connect_timeout 10", "retry 1", "delay_before_retry 1")
        return config.block(f"real_server {self.address} {self.port}", f"weight {self.weight}", check)


@dataclasses.dataclass(frozen=True)
class Files:
    """The files of both directors. The defaults are those that run before each edit."""

    priorities: tuple = (150, 100)
    vip: str = VIP
    services: tuple = (f"{VIP} 80",)
    scheduler: str = "wrr"
    method: str = "NAT"
    quorum: int = 1
    servers: tuple = (Server(ONE), Server(TWO))

    def text(self, number):
        addresses = config.block("virtual_ipaddress", f"{self.vip}/24", f"{GATEWAY}/24")
        lines = ("delay_loop 2", f"lb_algo {self.scheduler}", f"lb_kind {self.method}", "protocol TCP", f"quorum {self.quorum}",
                 *(server.text() for server in self.servers))
        return config.whole(config.instance(f"priority {self.priorities[number - 1]}", "advert_int 1", addresses),
                            *(config.block(f"virtual_server {service}", *lines) for service in self.services))


def all_servers(**changes):
    return Files(servers=(Server(ONE, **changes), Server(TWO, **changes)))


def one_server(**changes):
    return Files(servers=(Server(ONE), Server(TWO, **changes)))


HARMLESS = {
    # The daemon limits a quorum to the total weight.
    "quorum out of reach": Files(quorum=3),
    "weight": one_server(weight=2),
    "scheduler": Files(scheduler="rr"),
    "new real server": Files(servers=(Server(ONE), Server(TWO), Server(SPARE))),
    "check that works": all_servers(check_path="/page"),
    "new virtual server": Files(services=(f"{VIP} 80", f"{VIP} 8080")),
    "swapped priorities": Files(priorities=(100, 150)),
}
# The checks, the quorum or the connected client give these away.
HARMFUL = {
    "check port of all servers": all_servers(check_port=81),
    "check path of all servers": all_servers(check_path="/mistyped"),
    "check path of one server": one_server(check_path="/mistyped"),
    "quorum that needs a dead server": Files(quorum=3, servers=(Server(ONE), Server(TWO), Server(SPARE, port=81, check_port=81))),
    "port of the virtual server": Files(services=(f"{VIP} 81",)),
    "address of the virtual server": Files(services=(f"{MISTYPED_VIP} 80",)),
    "VIP of the instance": Files(vip=MISTYPED_VIP),
}
# Only a request through IPVS would give these away.
UNSEEN = {
    "lb_kind": Files(method="DR"),
    "port of the real servers": all_servers(port=81),
}


@dataclasses.dataclass(frozen=True)
class Outcome:
    status: int
    report: dict
    seconds: float
    # The longest time without an answer in which a request was lost.
    outage: float
    is_served: bool
    is_connection_kept: bool

    def __str__(self):
        unverified = ", ".join(one["address"] for one in self.report["not_verified"]) or "none"
        return (f"status {self.status}, {self.report['result']}{', undone' if self.report['undone'] else ''} after {self.seconds:.0f} s; "
                f"outage {self.outage:.1f} s{'' if self.is_served else ' and lasting'}; "
                f"connection {'kept' if self.is_connection_kept else 'lost'}; not verified: {unverified}")


def longest_outage(requests, begin):
    longest, answered, has_loss = 0.0, begin, False
    for _, end, page in requests:
        if has_loss or not page:
            longest = max(longest, end - answered)
        has_loss = not page
        if page:
            answered = end
    return longest


class Site:
    """The clients' and the servers' subnet share one wire. The operator has a host of its own."""

    def __init__(self, lab, daemon):
        self.watch, binds = lab.watch, {CTL: ctl_beside(daemon)}
        self.directors = [lab.node(f"lb{number}", daemon, (f"10.9.0.{number}/24", f"10.7.0.{number}/24"), binds=binds, layers=("/var/lib",))
                          for number in (1, 2)]
        self.operator, self.client = lab.node("operator", addresses=(), binds=binds), lab.node("client")
        ssh_site.SshSite(self.operator, self.directors)
        for number, address in enumerate((ONE, TWO, SPARE), 1):
            self._serve(lab.node(f"web{number}", addresses=(f"{address}/24",)), address)
        for node in self.directors:
            node.run(*ROUTER.split())
            node.start(Files().text(node.number)).wait_logged("Startup complete", TIMEOUT)
        self.web = WebClient(self.client.namespace, VIP, lab.watch, REQUEST_PERIOD, REQUEST_TIMEOUT)

    @staticmethod
    def _serve(node, address):
        for name, content in {"conf": NGINX.format(WWW, address, SLOW), "index.html": address, "page": BODY}.items():
            node.namespace.write(f"{WWW}/{name}", content)
        node.namespace.launch("sh", "-ec", f"ip route add default via {GATEWAY}; nginx -c {WWW}/conf &")

    def restore(self):
        """Returns to the first files without the command under test."""
        for node in self.directors:
            self.watch.drain()
            node.daemon.log.clear()
            node.reload(Files().text(node.number))
            node.daemon.wait_logged("Reload complete", TIMEOUT)
        self.directors[0].wait_holds(VIP, TIMEOUT)
        self.directors[1].wait_lacks(VIP, TIMEOUT)
        self.watch.poll(lambda: all(map(self._is_healthy, self.directors)), TIMEOUT, "both directors are healthy", pause=1)
        self.wait_answers(ONE, TWO)

    @staticmethod
    def _is_healthy(node):
        return sum("->" in line for line in quick_table(node.namespace)) == 2 and node.run(CTL, "health", check=False).startswith("OK")

    def wait_answers(self, *servers):
        now = time.time()
        self.watch.until(lambda: set(servers) <= {page for *_, page in self.web.answered(now)}, TIMEOUT, f"answers from {servers}")

    def requests(self, since):
        return list(itertools.dropwhile(lambda request: request[0] < since, self.web.requests))

    def apply(self, files):
        for node in self.directors:
            node.namespace.write(CONFIG, files.text(node.number))
        kept = BusyConnections(self.client.namespace, VIP, 1)
        kept.connections[0].settimeout(KEPT_TIMEOUT)
        kept.start()
        begin = time.time()
        command = Command(self.operator, "-H", "lb1,lb2", "reload", "--json", program=("env", f"PATH={ssh_site.PATH}", CTL))
        status, output = command.result(COMMAND_TIMEOUT)
        end = time.time()
        self.watch.until(lambda: len(self.requests(end)) >= SAMPLE, TIMEOUT, "further requests")
        is_served = all(page for *_, page in self.requests(end)[SAMPLE // 2:])
        assert output.startswith("{"), output
        return Outcome(status, json.loads(output), end - begin, longest_outage(self.requests(begin), begin), is_served, kept.finish() == 1)


@pytest.fixture(scope="module")
def site(binaries):
    with Laboratory() as lab:
        made = Site(lab, binaries["ours"])
        with contextlib.closing(made.web):
            yield made


@pytest.fixture
def apply(site, capsys):
    """A function that applies an edit to the working site, and prints its Outcome also if the case passes."""
    def apply_and_print(name, files):
        site.restore()
        outcome = site.apply(files)
        with capsys.disabled():
            print(f"\n{name}: {outcome}", *outcome.report["reasons"], *outcome.report["still_wrong"], sep="\n    ")
        logs = [f"{node.name}: {line}" for node in site.directors for line in node.daemon.log]
        print(json.dumps(outcome.report, indent=1), *logs, sep="\n")
        return outcome
    return apply_and_print


def assert_stopped(site, outcome):
    """A node that is lost or too slow stops an edit too, but then nothing has recognised the harm."""
    assert outcome.status == 1 and outcome.report["result"] not in ("no_answer", "node_lost", "no_verdict")
    assert outcome.is_served and outcome.report["still_wrong"] == []
    site.wait_answers(ONE, TWO)


@pytest.mark.parametrize("name", HARMLESS)
def test_a_harmless_edit_stays(site, apply, name):
    files = HARMLESS[name]
    outcome = apply(name, files)
    assert (outcome.status, outcome.report["result"], outcome.report["undone"]) == (0, "done", False)
    site.wait_answers(*(server.address for server in files.servers))
    # The directors do not synchronise their connections, so a move ends them.
    assert outcome.is_connection_kept or files.priorities != Files().priorities


@pytest.mark.parametrize("name", HARMFUL)
def test_a_harmful_edit_is_refused_or_undone(site, apply, name):
    assert_stopped(site, apply(name, HARMFUL[name]))


@pytest.mark.parametrize("name", UNSEEN)
def test_a_harmful_edit_that_no_check_sees_passes_only_as_not_verified(site, apply, name):
    outcome = apply(name, UNSEEN[name])
    if outcome.status == 0:
        assert VIP in [one["address"] for one in outcome.report["not_verified"]]
        assert not outcome.is_served, "this edit is meant to do harm"
    else:
        assert_stopped(site, outcome)
