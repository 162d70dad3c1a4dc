"""One combination: prepares the testbed, runs the event during the failure, and checks the result."""

import concurrent.futures
import contextlib
import dataclasses
import json
import pathlib
import shutil
import tempfile
import time

from faults.failures import NONE
from faults.testbed import COMMANDS, Testbed
from lab import truth
from lab.laboratory import Laboratory

# In seconds. The failure outlasts the master down interval of 1.8 s, and so does the time for which a state must stay
# right: a master that has stopped advertising looks right at first.
FAILURE, RECOVERY, STEADY = 3, 10, 2
# For the steps without a failure.
TIMEOUT = 20
SHOWN = 3


class WrongState(Exception):
    """The host is not as it should be."""


@dataclasses.dataclass
class Outcome:
    name: str
    # Empty if all was right.
    wrong: str = ""
    # How often the failure has struck.
    strikes: int = 0
    # What the trials with this control are compared with: node a after the event, or the record of a cell.
    snapshot: object = frozenset()
    log: str = ""


@dataclasses.dataclass(frozen=True)
class Goal:
    """`snapshot` is None if any will do. `ignored` is part of the facts that do not count."""

    facts: set
    snapshot: frozenset | None = None
    ignored: str | None = None

    def lacks(self, facts):
        return difference(*({fact for fact in some if not self.ignored or self.ignored not in fact} for some in (facts, self.facts)))


def brief(text):
    """Shortens a line of a snapshot to the values of its JSON object."""
    kind, _, rest = text.partition(" ")
    if not rest.startswith("{"):
        return " ".join(text.split())
    found = json.loads(rest)
    names = ("ifname", "local", "dst", "src", "gateway", "address", "link", "dev", "table")
    return " ".join([f"{kind}:", *(str(found[name]) for name in names if name in found), *found.get("flags", ())])


def difference(found, wanted):
    def listed(word, texts):
        more = f" and {len(texts) - SHOWN} more" if len(texts) > SHOWN else ""
        return [f"{word} [{', '.join(map(brief, sorted(texts)[:SHOWN]))}{more}]"] if texts else []
    return ", ".join(listed("unexpected", found - wanted) + listed("missing", wanted - found))


class Trial:
    """`reference` is the snapshot after the same event without a failure; None in the trial that takes it."""

    def __init__(self, testbed, combination, reference):
        self._stage, self._reference = testbed, reference
        self._scenario, self._event, self._failure = combination.scenario, combination.event, combination.failure
        self.step = "before the failure"
        self.struck, self.snapshot = [], frozenset()

    def run(self):
        testbed, event = self._stage, self._event
        untouched = self._untouched()
        for situation in dict.fromkeys((event.before.but(**dict.fromkeys(COMMANDS, False)), event.before)):
            self._go_to(situation)
        before = frozenset(testbed.snapshot())

        event.prelude(testbed)
        self.step = "during the failure"
        succeeded = self._run_with_failure()
        self.step = "after the failure"
        if self._failure.victim == "parent":
            testbed.situation = event.after.but(running=False)
        goals = [self._goal(untouched)]
        if not succeeded:
            # A command that has reported a failure may have had no effect.
            assert self._failure is not NONE, testbed.commands[-1]
            goals.append(Goal(self._scenario.facts(event.before), before))
        self._reach(goals, RECOVERY, STEADY)
        self.snapshot = frozenset(testbed.snapshot())
        self._judge_health()

        # A reload could repair what no longer reacts, so the way back comes first.
        self.step = "when the event is undone"
        if event.before.running:
            self._go_to(event.before, before)
            self._judge_health()
        if self._scenario.paired and event.before.state == "MASTER":
            self.step = "when the peer preempts later"
            self._go_to(event.before.but(peer="strong"))
            self.step = "when the peer stops later"
            self._go_to(event.before.but(peer="absent"))
        self.step = "after a later reload"
        self._go_to(testbed.situation.but(marked=True))
        self._judge_health()
        self.step = "after the final stop"
        self._go_to(testbed.situation.but(running=False, unplugged=False), untouched)

    def _judge_health(self):
        if wrong := truth.judge(self._stage.lab, self._stage.truths):
            raise WrongState(wrong)

    def _untouched(self):
        """The snapshot without a daemon. The kernel reports the carrier of a new link with a delay."""
        self._stage.lab.watch.poll(lambda: "state UP" in self._stage.a.run("ip", "link", "show", "eth0"), TIMEOUT, "eth0 is up")
        return frozenset(self._stage.snapshot())

    def _goal(self, untouched):
        situation = self._stage.situation
        if situation.running:
            return Goal(self._scenario.facts(situation), self._reference)
        # A VRRP process that is killed during a stop leaves nobody to run the notify script.
        return Goal(self._scenario.facts(situation), untouched, "was notified of" if self._failure.victim == "vrrp" else None)

    def _run_with_failure(self):
        """Returns whether the event's commands have reported success. A command may wait for the end of the failure,
        so another thread ends it."""
        def end(failing, length):
            time.sleep(length)
            failing.close()

        with contextlib.ExitStack() as failing, concurrent.futures.ThreadPoolExecutor(1) as timer:
            self.struck = failing.enter_context(self._failure.applied(self._stage))
            ended = timer.submit(end, failing, 0 if self._failure is NONE else FAILURE)
            succeeded = self._stage.move(self._event.after, self._event.reload)
            self._event.action(self._stage)
            self._stage.lab.watch.poll(ended.done, FAILURE + TIMEOUT, "the failure ends", 0.05)
            ended.result()
        return succeeded

    def _go_to(self, situation, snapshot=None):
        self._stage.move(situation)
        self._reach([Goal(self._scenario.facts(situation), snapshot)], TIMEOUT)

    def _reach(self, goals, within, steady=0):
        """Waits until one of the goals is reached, at the latest after `within` seconds, and then holds for `steady`."""
        watch, deadline = self._stage.lab.watch, time.monotonic() + within
        while True:
            late = time.monotonic() > deadline
            watch.drain()
            facts = self._stage.facts()
            goal = min(goals, key=lambda one: len(one.lacks(facts)))
            wrong = goal.lacks(facts) or self._examine(goal) or steady and (self._holds(goal, steady) or self._examine(goal))
            if not wrong:
                return
            if late:
                raise WrongState(wrong)
            watch.observe(0.1 if goal.lacks(facts) else 0.4)

    def _holds(self, goal, seconds):
        end = time.monotonic() + seconds
        while not (wrong := goal.lacks(self._stage.facts())) and time.monotonic() < end:
            self._stage.lab.watch.observe(0.2)
        return wrong

    def _examine(self, goal):
        """The part of a goal that needs programs to be run."""
        if goal.snapshot is not None and (wrong := difference(self._stage.snapshot(), goal.snapshot)):
            return wrong
        if "a runs" in goal.facts and self._stage.ask("health", "live") != 0:
            return self._stage.commands[-1].splitlines()[0]
        return ""


def log_of(testbed, trial):
    parts = {f"{node.name}, daemon {count}, exit status {daemon.exit_code}": daemon.log
             for node in testbed.lab.nodes.values() for count, daemon in enumerate(node.daemons, 1)}
    parts |= {"commands": testbed.commands, f"the failure struck {len(trial.struck)} times": trial.struck[:100]}
    return "\n".join(line for title, lines in parts.items() for line in (f"=== {title}", *lines))


def run(combination, reference, binary, library):
    """Returns the Outcome. `library` is the compiled part of the IPVS stand-in."""
    outcome = Outcome(combination.name)
    try:
        with tempfile.TemporaryDirectory(prefix="faults-") as directory, Laboratory() as lab:
            shutil.copy(library, directory)
            testbed = Testbed(lab, combination.scenario, binary, pathlib.Path(directory), combination.event.options)
            with contextlib.closing(testbed):
                trial = Trial(testbed, combination, reference)
                try:
                    trial.run()
                except (WrongState, AssertionError) as wrong:
                    outcome.wrong = f"{trial.step}: {str(wrong).splitlines()[0]}"
                outcome.strikes, outcome.snapshot, outcome.log = len(trial.struck), trial.snapshot, log_of(testbed, trial)
    except Exception as error:  # One broken trial must not hide the results of the others.
        outcome.wrong = outcome.wrong or f"the trial broke: {error!r}"
    return outcome
