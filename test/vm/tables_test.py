"""Compares our IPVS tables with keepalived's, for each configuration of services.py.

Each configuration has a daemon and a network of its own. All of them go through the events together, first with keepalived.
"""

import socket
import time

import pytest

from lab.space import Space
from vm.guest_daemon import GuestDaemon
from vm.readings import quick_table, table
from vm.services import NEWCOMER, NEWCOMER6, PORT, SERVERS, SERVERS6, SERVICES

EVENTS = ("start", "fail", "recover", "reload", "stop")
DEADLINE = 60
QUIET_SECONDS = 5


class DaemonRun:
    """One daemon with one configuration. `tables` and `quick_tables` have what the kernel showed after each event."""

    def __init__(self, service, directory, binary):
        self.service = service
        self.addresses = (*SERVERS6, NEWCOMER6) if service.six else (*SERVERS, NEWCOMER)
        self.space = Space(self.addresses if service.six else ())
        self.daemon = GuestDaemon(self.space, binary, directory)
        self.listeners = {}
        self.tables, self.quick_tables = {}, {}
        # The quick table after the last event, and the one that was read last, with the time since which it is so.
        self._before, self._seen, self._since = [], None, 0

    def start(self):
        self.space.ready()
        self._listen(self.addresses)
        self.daemon.start(self.service.text(), "-C")

    def fail(self):
        for address in self.addresses[:2]:
            self.listeners.pop(address).close()

    def recover(self):
        self._listen(self.addresses[:2])

    def reload(self):
        self.daemon.begin_reload(self.service.text(reloaded=True))

    def stop(self):
        self.daemon.begin_stop()

    def close(self):
        self.daemon.wait_exit()
        for listener in self.listeners.values():
            listener.close()
        self.space.close()

    def accept_all(self):
        """Takes what waits at the listeners, so that none of them fills up."""
        for listener in self.listeners.values():
            try:
                while True:
                    listener.accept()[0].close()
            except BlockingIOError:
                pass

    def has_settled(self, expected):
        """Whether the table is the expected one. Without an expectation, whether it has changed and come to rest."""
        seen = sorted(quick_table(self.space))
        if expected is not None:
            return seen == expected
        if seen != self._seen:
            self._seen, self._since = seen, time.monotonic()
        return seen != self._before and time.monotonic() - self._since > QUIET_SECONDS

    def record(self, event):
        self._before = self.quick_tables[event] = sorted(quick_table(self.space))
        self._seen = None
        self.tables[event] = table(self.space)

    def _listen(self, addresses):
        with self.space.network():
            for address in addresses:
                family = socket.AF_INET6 if ":" in address else socket.AF_INET
                self.listeners[address] = socket.create_server((address, PORT), family=family, backlog=512)
                self.listeners[address].setblocking(False)


def settle(runs, expected):
    """Waits until each run has settled, or the time is over. `expected` has the quick table of each service, if it is known."""
    end, waiting = time.monotonic() + DEADLINE, runs
    while waiting and time.monotonic() < end:
        for run in runs:
            run.accept_all()
        waiting = [run for run in waiting if not run.has_settled(expected.get(run.service))]
        time.sleep(0.05)


def play(runs, references=()):
    """Takes the runs through all events. It waits for the tables of the `references`, if there are any."""
    for event in EVENTS:
        for run in runs:
            getattr(run, event)()
        settle(runs, {reference.service: reference.quick_tables[event] for reference in references})
        for run in runs:
            run.record(event)
    for run in runs:
        run.close()
    return runs


@pytest.fixture(scope="module")
def finished_runs(request, binaries, tmp_path_factory):
    """Returns keepalived's run and ours for each service whose case is selected."""
    services = [item.callspec.params["service"] for item in request.session.items if item.path == request.path]

    def runs_of(kind):
        return [DaemonRun(service, tmp_path_factory.mktemp(kind), binaries[kind]) for service in services]
    theirs = play(runs_of("keepalived"))
    return dict(zip(services, zip(theirs, play(runs_of("ours"), theirs))))


@pytest.mark.parametrize("service", SERVICES, ids=lambda service: service.name)
def test_the_table_after_each_event_is_keepaliveds(finished_runs, service):
    theirs, ours = finished_runs[service]
    assert theirs.tables["start"], "keepalived makes a table"
    assert ours.tables == theirs.tables, ours.daemon.log()
