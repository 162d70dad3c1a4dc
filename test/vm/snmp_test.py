"""Compares the SNMP values and traps of our load balancing with keepalived's.

Each daemon in turn goes through a start, requests, the failure and the return of two servers, a weight that is set, and a stop.
"""

import contextlib
import pathlib
import re
import socket
import subprocess
import time

import pytest

from lab.snmp import KEEPALIVED, Snmp
from lab.space import Space
from lab.watch import Watch
from vm.guest_daemon import GuestDaemon
from vm.readings import TIMEOUT, read_until, table, wait
from vm.snmp_services import CONFIGURATION, PORT, SERVERS, SERVERS6, SERVICE

REQUESTS = 5
# The servers that fail and recover in turn, and their rows: the second and third server of each service. In a service
# with a sorry server, that has the first index.
GONE = {SERVERS[1]: ("1.3", "2.2", "4.2"), SERVERS[2]: ("1.4", "3.2")}
PLACES = ("1.2", "1.3", "1.4", "2.1", "2.2", "3.1", "3.2", "4.2", "5.1", "5.2", "6.1", "7.1")
INTERFACES = ("ip link add d0 type dummy", "ip link set d0 multicast on up", "ip addr add 10.0.5.10/24 dev d0",
              *(f"ip addr add {address}/32 dev d0" for address in (*SERVERS, SERVICE)),
              *(f"ip addr add {address}/128 dev d0 nodad" for address in SERVERS6))
STATUS, QUORUM = "3.4.1.6", "3.3.1.23"
UP = f"{KEEPALIVED}.3.3.1.21"
# Of the first server behind the sorry server.
WEIGHT = f"{KEEPALIVED}.3.4.1.7.1.2"
CONNECTIONS = "3.3.1.27.1"
# Only this is polled, because a full walk is slow.
WATCHED = ("3.4.1.6", "3.4.1.7", "3.3.1.23", "3.3.1.27")
# Rates and open connections depend on timing, and the version string differs.
MOMENTARY = re.compile(r"3\.3\.1\.(3[2-6]|4[1-9]|50)\.|3\.4\.1\.(1[5-7]|2[2-6]|3[0-9])\.|1\.1\.0$")
# The number of packets in a connection varies.
COUNTED = re.compile(r"3\.3\.1\.(28|29|30|31|39|40)\.|3\.4\.1\.(18|19|20|21|28|29)\.")


class LocalNode:
    """This machine as a node of the laboratory, as far as Snmp needs one."""

    class Machine:
        @staticmethod
        def path(name):
            return pathlib.Path(name)

        @staticmethod
        def write(name, text):
            path = pathlib.Path(name)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text)

        @staticmethod
        def command(*words):
            return words

    class Lab:
        def __init__(self):
            self.watch = PollingWatch()

    def __init__(self):
        self.namespace, self.lab = self.Machine(), self.Lab()

    @staticmethod
    def run(*words, check=True):
        return subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=check, timeout=TIMEOUT).stdout


class PollingWatch(Watch):
    """There is no source of events here but the clock."""

    def until(self, predicate, within, what):
        wait(predicate, what, pause=0.2)


class Servers:
    """Real servers that accept connections and send nothing."""

    def __init__(self):
        self._open = {}
        self.start(SERVERS[0], *SERVERS6)

    def start(self, *addresses):
        for address in addresses:
            family = socket.AF_INET6 if ":" in address else socket.AF_INET
            self._open[address] = socket.create_server((address, PORT), family=family, backlog=4096)

    def stop(self, *addresses):
        for address in addresses:
            self._open.pop(address).close()

    def close(self):
        self.stop(*self._open)


class DaemonRun:
    """One daemon from its start to its stop. `seen` has its SNMP values after each event, its answers, its table and its traps."""

    def __init__(self, daemon, snmp, servers):
        self.daemon, self.snmp, self.servers = daemon, snmp, servers
        self.seen = {}
        # The number of the traps of the start.
        self.begun = 0

    def watched_values(self):
        return {f"{column}.{index}": value for column in WATCHED for index, value in self.snmp.walk(f"{KEEPALIVED}.{column}").items()}

    def wait(self, what, predicate):
        """A timeout ends nothing, because the comparison then shows what differs."""
        if not predicate(read_until(self.watched_values, predicate, pause=0.2)):
            print(f"not in time: {what}")

    def until(self, what, predicate):
        self.wait(what, predicate)
        self.seen[what] = self.snmp.walk(KEEPALIVED)

    def run(self):
        self.daemon.start(CONFIGURATION)
        self.events()
        self.daemon.stop()
        self.wait_traps_end()
        self.seen["traps"] = sorted([kind, sorted(self.trap_values(number, values))]
                                    for number, (kind, values) in enumerate(self.snmp.traps))
        return self.seen

    def trap_values(self, number, values):
        """Returns a trap's values. During the start, the number of servers that are up depends on timing."""
        return [item for item in values.items() if number >= self.begun or not item[0].startswith(UP)]

    def wait_traps_end(self):
        """Waits until no trap has arrived for a while, because the last one is not marked."""
        count, since = -1, time.monotonic()
        while time.monotonic() - since < 3:
            if len(self.snmp.traps) != count:
                count, since = len(self.snmp.traps), time.monotonic()
            time.sleep(0.2)

    def one_by_one(self, act, state):
        """A trap has the number of servers that are up, so the servers must change in a fixed order."""
        for address, places in GONE.items():
            act(address)
            self.wait(f"{address} is {state}", lambda seen: {states(seen).get(place) for place in places} == {state})

    def events(self):
        gone = {place for places in GONE.values() for place in places}
        self.wait("nobody", lambda seen: all(states(seen).get(place) == ("2" if place in gone else "1") for place in PLACES))
        self.one_by_one(self.servers.start, "1")
        self.wait_traps_end()
        self.begun = len(self.snmp.traps)
        self.until("start", lambda seen: all_are("1", seen) and seen.get(f"{QUORUM}.1") == "INTEGER: 1")
        for _ in range(REQUESTS):
            with socket.create_connection((SERVICE, PORT), TIMEOUT):
                pass
        self.until("requests", lambda seen: seen.get(CONNECTIONS) == f"Gauge32: {REQUESTS}")
        self.one_by_one(self.servers.stop, "2")
        self.until("fail", lambda seen: seen.get(f"{QUORUM}.1") == "INTEGER: 2")
        self.one_by_one(self.servers.start, "1")
        self.until("recover", lambda seen: all_are("1", seen) and seen.get(f"{QUORUM}.1") == "INTEGER: 1")
        self.seen["set"] = self.snmp.set(WEIGHT, "i", "9")
        self.seen["refused"] = [self.snmp.set(f"{KEEPALIVED}.{name}", kind, "3")
                                for name, kind in (("3.4.1.7.1.1", "i"), ("3.4.1.8.1.2", "u"), ("3.4.1.7.1.2", "u"))]
        self.until("weight", lambda seen: seen.get("3.4.1.7.1.2") == "INTEGER: 9")
        self.seen["table"] = table(self.daemon.space)


def states(seen):
    """Returns the real servers' states by index; 2 is down."""
    return {name.removeprefix(STATUS + "."): value[-1] for name, value in seen.items() if name.startswith(STATUS)}


def all_are(state, seen):
    return states(seen).keys() == set(PLACES) and set(states(seen).values()) == {state}


def observe(binary, directory):
    """Returns what a DaemonRun has seen. Its agent and its servers are in a network of their own, as is this thread meanwhile."""
    with contextlib.closing(Space(commands=INTERFACES)) as space:
        space.ready()
        with (space.network(), contextlib.closing(Snmp(LocalNode())) as snmp, contextlib.closing(Servers()) as servers,
              contextlib.closing(GuestDaemon(space, binary, directory)) as daemon):
            return DaemonRun(daemon, snmp, servers).run()


@pytest.fixture(scope="module")
def seen(binaries, tmp_path_factory):
    return {kind: observe(binary, tmp_path_factory.mktemp(kind)) for kind, binary in binaries.items()}


def comparable(walk):
    """Returns a walk without the values that differ between runs."""
    return {name: re.sub(r": [1-9]\d*", ": some", value) if COUNTED.match(name) else value
            for name, value in walk.items() if not MOMENTARY.match(name)}


@pytest.mark.parametrize("event", ("start", "requests", "fail", "recover", "weight"))
def test_the_names_types_and_values_are_keepaliveds(seen, event):
    assert comparable(seen["ours"][event]) == comparable(seen["keepalived"][event]) != {}


@pytest.mark.parametrize("request_kind", ("set", "refused"))
def test_the_answers_are_keepaliveds(seen, request_kind):
    assert seen["ours"][request_kind] == seen["keepalived"][request_kind]


def test_the_table_is_keepaliveds_after_a_weight_is_set(seen):
    assert seen["ours"]["table"] == seen["keepalived"]["table"] != []


def test_the_traps_are_keepaliveds_in_any_order(seen):
    assert seen["ours"]["traps"] == seen["keepalived"]["traps"] != []
