"""One cell of the continuity matrix: brings node a into a state, applies the event, and ends the state.

What changes meanwhile must equal what changes in the cell's control, which has no event.
"""

import collections
import contextlib
import dataclasses
import itertools
import pathlib
import shutil
import signal
import tempfile
import time

from faults import continuity, continuity_files as files
from faults.scenarios import FILES, NOTIFIED, SERVICE
from faults.testbed import QUIET
from faults.trial import SHOWN, TIMEOUT, Outcome, WrongState
from lab import wall_clock
from lab.balancer import KERNEL, LIBRARY, PRELOADED
from lab.daemon import BINARY
from lab.ipvs_stand_in import WEIGHT, IpvsStandIn, number
from lab.laboratory import Laboratory
from lab.operator_view import ctl_beside
from lab.truth import CTL

EARLIER_BINARY = "/run/earlier/keepalived"
# The seconds without a change after which the nodes are at rest, by the version of VRRP. They exceed the master down interval.
REST = {2: 4.5, 3: 2.5}
# The seconds for which an event is observed.
AFTERMATH = files.SLOW + 2
# The event comes this many seconds into a delay. A delay that begins anew, or ends at once, exceeds the tolerance.
INTO_DELAY, TOLERANCE = 5, 3.5


@dataclasses.dataclass
class Record:
    # The new values, by the step and the subject.
    changes: dict = dataclasses.field(default_factory=dict)
    # The seconds that a delayed state has lasted.
    delay: float = 0

    def differences(self, control):
        found = [f"{key}: {self.changes.get(key, 'no change')} instead of {control.changes.get(key, 'no change')}"
                 for key in {**self.changes, **control.changes} if self.changes.get(key) != control.changes.get(key)]
        if abs(self.delay - control.delay) > TOLERANCE:
            found.append(f"the delay has taken {self.delay:.1f} s instead of {control.delay:.1f} s")
        return "; ".join(found[:SHOWN])


class RecordedTable(IpvsStandIn):
    """`states` has the observed part of the table after each command."""

    def __init__(self, directory):
        super().__init__(directory)
        self.states = [self._state()]

    def _carry_out(self, command, data):
        answer = super()._carry_out(command, data)
        self.states.append(self._state())
        return answer

    def _state(self):
        _, servers = self._services.get(f"tcp {SERVICE}", (None, {}))
        weights = {f"weight of {name}": number(servers[name][WEIGHT]) if name in servers else None
                   for name in (files.SERVER, files.SECOND_SERVER, files.SORRY_SERVER)}
        return {**weights, "sync daemons": sorted(self.daemons), "IPVS timeouts": dict(self.timeouts)}


def without_repeats(values):
    return [value for value, _ in itertools.groupby(values)]


class Trial:
    def __init__(self, lab, cell, table, binary, earlier):
        self._lab, self._state, self._event, self._table = lab, cell.state, cell.event, table
        self.step, self.record, self._recorded, self._booted_at = "before the event", Record(), {}, 0
        binds = {CTL: ctl_beside(binary), EARLIER_BINARY: earlier or binary,
                 LIBRARY: table.environment["LD_PRELOAD"], KERNEL: table.environment["IPVS_STAND_IN"]}
        self._a, self._b = lab.node("a", binary, binds=binds, layers=("/var/lib",)), lab.node("b", binary)
        for node in (self._a, self._b):
            for name, text in files.SCRIPTS.items():
                node.namespace.write(f"{FILES}/first/{name}", f"#!/bin/sh\n{text}\n", 0o755)
            node.namespace.path(files.BIN).symlink_to("first")
            node.namespace.write(NOTIFIED, "")

    def run(self):
        state = self._state
        self._enter_state()
        self._recorded = self.history()
        self.step = "after the event"
        if state.is_delayed:
            began = time.monotonic()
            self._execute(state.leave)
            self._lab.watch.observe(INTO_DELAY)
            self._apply_event()
            self._await(state.ends)
            self.record.delay = time.monotonic() - began
            if self.record.delay < continuity.DELAY - TOLERANCE:
                raise WrongState(f"the delay has ended after {self.record.delay:.1f} s")
        else:
            self._apply_event()
            self._lab.watch.observe(AFTERMATH)
            self._record_changes()
            self.step = "when the state ends"
            self._execute(state.leave)
            self._await(state.ends)
        self._rest_at(state.ends)
        self._record_changes()

    def history(self):
        """Returns the successive values of each subject. No change is missed, however brief it is."""
        self._lab.watch.drain()
        found = collections.defaultdict(list)
        addresses = {"VIP": (files.VIP, files.IPV6_VIP), "second VIP": (files.SECOND_VIP,), "static address": (files.STATIC_ADDRESS,)}
        for node in (self._a, self._b):
            for name, some in addresses.items():
                held = [change.added for change in node.addresses.changes if change.address in some]
                found[f"{name} on {node.name}"] = without_repeats([False, *held])
            for vrid in files.VRIDS:
                adverts = self._lab.capture.adverts(vrid, node=node.name)
                found[f"priority of {node.name} for VRID {vrid}"] = without_repeats(advert.priority for advert in adverts)
        for line in self._a.namespace.path(NOTIFIED).read_text().replace(files.RENAMED, "").splitlines():
            kind, name, value = line.replace('"', "").split(maxsplit=2)
            if name != "added":
                found[f"{kind} {name}"].append(value)
        for subject in self._table.states[0]:
            found[subject] = without_repeats(state[subject] for state in self._table.states)
        return found

    def log(self):
        parts = {f"{node.name}, daemon {count}": daemon.log for node in (self._a, self._b) for count, daemon in enumerate(node.daemons, 1)}
        parts |= {"file": self._state.file.text(self._event.edits).splitlines(), "record": [str(self.record)]}
        return "\n".join(line for title, lines in parts.items() for line in (f"=== {title}", *lines))

    # The actions of events.

    def reload(self):
        log = self._a.daemon.log
        known = len(log)
        self._a.reload(self._state.file.text(self._event.edits))
        self._lab.watch.until(lambda: any("Reload complete" in line for line in log[known:]), TIMEOUT, "the reload is complete")

    def hand_over(self):
        self._a.daemon.signal(signal.SIGTERM)
        self._a.daemon.wait_parent_exit(TIMEOUT)
        self._start_a(self._event.edits, BINARY)

    def swap_link(self):
        self._execute("cp -r first second; ln -s second link; mv -T link bin")

    def _apply_event(self):
        for action in self._event.actions:
            getattr(self, action)()

    def _enter_state(self):
        state = self._state
        self._execute(state.prepare)
        for name in state.nodes:
            self._start(name)
            if state.file.priority:
                self._await((f"VIP on {state.nodes[0]}", True))
        for command in state.enter:
            self._rest()
            self._execute(command)
        self._rest_at(state.holds)

    def _start(self, name):
        if name == "b":
            self._b.start((self._state.peer or self._state.file.peer).text(), QUIET).wait_logged("Startup complete", TIMEOUT)
            return
        self._booted_at = int(time.clock_gettime(time.CLOCK_BOOTTIME))
        self._start_a(files.Edit.NONE, EARLIER_BINARY if self._event.is_upgrade else BINARY)
        if "vrrp_script chk" in self._state.file.text():
            self._a.daemon.wait_logged(r"VRRP_Script\(chk\) (succeeded|failed)", TIMEOUT)

    def _start_a(self, edits, binary):
        options = (*QUIET, f"--handover={TIMEOUT}", *self._state.options)
        prefix = (*PRELOADED, f"LD_PRELOAD={LIBRARY} {wall_clock.LIBRARY}", f"BOOTED_AT={self._booted_at}")
        self._a.start(self._state.file.text(edits), options, binary=binary, prefix=prefix).wait_logged("Startup complete", TIMEOUT)

    def _execute(self, command):
        if command == continuity.START:
            self._start("a")
        elif command == continuity.STOP_PEER:
            self._b.daemon.stop()
        elif command:
            self._a.namespace.launch("sh", "-ec", f"cd {FILES}; {command}")

    def _holds(self, fact):
        subject, value = fact
        return self.history()[subject][-1:] == [value]

    def _await(self, fact):
        self._lab.watch.poll(lambda: self._holds(fact), TIMEOUT, "{} is {}".format(*fact), 0.2)

    def _rest(self):
        last, since = None, 0

        def is_at_rest():
            nonlocal last, since
            if (present := self.history()) != last:
                last, since = present, time.monotonic()
            return time.monotonic() - since >= REST[self._state.file.version]
        self._lab.watch.poll(is_at_rest, TIMEOUT, "the nodes come to rest", 0.25)

    def _rest_at(self, fact):
        self._await(fact)
        self._rest()
        if not self._holds(fact):
            raise WrongState("{} has not stayed {}".format(*fact))

    def _record_changes(self):
        before, self._recorded = self._recorded, self.history()
        for subject, values in self._recorded.items():
            if new := values[len(before[subject]):]:
                self.record.changes[f"{self.step}, {subject}"] = new


def run(cell, control, binary, library, earlier, binds):
    """Returns the Outcome, whose snapshot is the Record. `control` is the Record of the cell's control; None in the trial that
    takes it. `earlier` is the daemon of an earlier release, or None. `binds` are those of lab.wall_clock."""
    outcome = Outcome(cell.name)
    try:
        with tempfile.TemporaryDirectory(prefix="faults-") as directory, Laboratory(binds) as lab:
            shutil.copy(library, directory)
            with contextlib.closing(RecordedTable(pathlib.Path(directory))) as table:
                trial = Trial(lab, cell, table, binary, earlier)
                try:
                    trial.run()
                    outcome.wrong = trial.record.differences(control) if control else ""
                except (WrongState, AssertionError) as wrong:
                    outcome.wrong = f"{trial.step}: {str(wrong).splitlines()[0]}"
                finally:
                    outcome.snapshot, outcome.log = trial.record, trial.log()
                    # An orderly stop would wait for a successor.
                    for node in lab.nodes.values():
                        node.namespace.close()
    except Exception as error:  # One broken trial must not hide the results of the others.
        outcome.wrong = outcome.wrong or f"the trial broke: {error!r}"
    return outcome
