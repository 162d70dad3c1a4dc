"""One case of a lasting mistake: makes it in a pair of our daemons, mends it, and judges `health` at each point of rest."""

import contextlib

from faults.mistakes import AT_START
from faults.testbed import QUIET
from faults.trial import TIMEOUT, Outcome, WrongState
from lab import health_oracle, routers, truth, wall_clock
from lab.laboratory import Laboratory
from lab.operator_view import ctl_beside

# The seconds without a change after which the pair is at rest. With the mistake they outlast the repetition of an
# examination, so that a problem which is reported and then forgotten counts as unreported.
REST, REST_WITH_MISTAKE = 4, 12


class Trial:
    def __init__(self, lab, case, binary, binds):
        self._lab, self._case, self._mistake = lab, case, case.mistake
        self._prefix = wall_clock.PREFIX if wall_clock.OFFSET in case.mistake.make else ()
        self._files = {name: case.file(name, False) for name in "ab"}
        self._mistaken = ""
        self.step, self.has_harmed, self.notes = "before the mistake", False, []
        for name in "ab":
            lab.node(name, binary, binds={truth.CTL: ctl_beside(binary), **binds}, layers=("/etc",))
            self._execute(name, self._mistake.mend)
        self._routers = [lab.node(routers.NAME)] if self._mistake.router else []

    def run(self):
        late = self._case.place if self._case.moment == AT_START else ""
        self._start([name for name in "ab" if name not in late])
        self._judge(0 if late else REST)
        self.step = "with the mistake"
        with contextlib.ExitStack() as running:
            for node in self._routers:
                running.callback(routers.RunningRouter(node, self._mistake.router).close)
                self._lab.watch.until(lambda: self._lab.capture.adverts(node=node.name), TIMEOUT, "the router advertises")
            self._change(True)
            self._start(late)
            self._judge(REST_WITH_MISTAKE)
            nodes = self._observe()
        self.has_harmed = any(health_oracle.troubles(nodes)) or any(health_oracle.conflicts(nodes))
        if self._case.is_harmful and not self.has_harmed:
            raise WrongState("it has done no harm")
        self.step = "when the mistake is mended"
        self._change(False)
        self._judge(REST)

    def _start(self, names):
        """Each daemon comes to rest before the next one starts."""
        for name in names:
            node = self._lab.nodes[name]
            daemon = node.start(self._files[name], QUIET, prefix=self._prefix)
            self._lab.watch.until(lambda: daemon.exit_code is not None or daemon.states(), TIMEOUT, f"{name} starts")
            if not any(other.daemons for other in self._lab.nodes.values() if other is not node):
                node.wait_holds(self._case.protocol.virtual_address, TIMEOUT)

    def _change(self, is_mistaken):
        self._mistaken = self._case.place if is_mistaken else ""
        for name in self._case.place:
            node = self._lab.nodes[name]
            self._execute(name, self._mistake.make if is_mistaken else self._mistake.mend)
            self._files[name] = self._case.file(name, is_mistaken)
            if node.daemons and self._mistake.then == "restart":
                node.daemon.stop()
                self._start(name)
            elif node.daemons and (self._mistake.edits or self._mistake.then):
                node.reload(self._files[name])

    def _execute(self, name, commands):
        """Only the last command has to succeed."""
        host = self._lab.network if self._mistake.on_switch else self._lab.nodes[name]
        host.namespace.run("sh", "-c", self._case.filled(commands, name))

    def _observe(self):
        pair = [truth.truth_of_node(self._lab.nodes[name], file, is_intact=not (self._mistake.faults and name in self._mistaken))
                for name, file in self._files.items()]
        return [*pair, *map(truth.truth_of_router, self._routers)]

    def _judge(self, rest):
        wrong = truth.judge(self._lab, self._observe, rest, self._prefix)
        for one in self._observe():
            verdict = "a router" if one.is_router else truth.ask(self._lab.nodes[one.name], self._prefix)
            self.notes.append(f"{self.step}: {one}: {verdict}")
        if wrong:
            raise WrongState(wrong)

    def log(self):
        parts = {f"{name}, {title}": lines for name, node in self._lab.nodes.items() for daemon in node.daemons
                 for title, lines in (("file", self._files[name].splitlines()), ("log", daemon.log))}
        return "\n".join(line for title, lines in {**parts, "verdicts": self.notes}.items() for line in (f"=== {title}", *lines))


def run(case, binary, binds):
    """Returns the Outcome, which has one strike if the mistake has left the pair in a wrong state. `binds` are those
    of lab.wall_clock."""
    outcome = Outcome(case.name)
    try:
        with Laboratory() as lab:
            trial = Trial(lab, case, binary, binds)
            try:
                trial.run()
            except (WrongState, AssertionError) as wrong:
                outcome.wrong = f"{trial.step}: {str(wrong).splitlines()[0]}"
            outcome.strikes, outcome.log = int(trial.has_harmed), trial.log()
    except Exception as error:  # One broken trial must not hide the results of the others.
        outcome.wrong = outcome.wrong or f"the trial broke: {error!r}"
    return outcome
