"""Runs the steps of test/run --long, and remembers the last result of each, so that an interrupted run continues."""

import collections
import concurrent.futures
import dataclasses
import fnmatch
import itertools
import json
import os
import subprocess
import time
from collections.abc import Callable

from lab.counts import Count

STATES = PASSED, FAILED, SKIPPED, NOT_RUN = "passed", "failed", "skipped", "not run"
MODIFIED = "-modified"


@dataclasses.dataclass(frozen=True)
class Step:
    name: str
    # Its usual duration on two CPUs.
    minutes: int
    run: Callable[[], Count]
    # Neighbouring steps of this kind run side by side.
    needs_one_cpu: bool = False


@dataclasses.dataclass(frozen=True)
class Result:
    commit: str = ""
    minutes: float = 0
    count: Count = dataclasses.field(default_factory=Count)

    @property
    def state(self):
        return FAILED if self.count.failed else PASSED if self.count.passed else SKIPPED if self.count.skipped else NOT_RUN


def commit_of(root):
    """A tree that git does not know counts as modified."""
    command = ["git", "-C", root, "describe", "--always", "--abbrev=8", "--exclude=*", f"--dirty={MODIFIED}"]
    return subprocess.run(command, capture_output=True, text=True, check=False).stdout.strip() or f"unknown{MODIFIED}"


def select(steps, patterns):
    """Returns the steps that the shell patterns name, or all without a pattern. Raises ValueError for an unknown name."""
    for pattern in patterns:
        if not any(fnmatch.fnmatchcase(step.name, pattern) for step in steps):
            raise ValueError(f"there is no step {pattern}; test/run --long --list names them")
    return [step for step in steps if any(fnmatch.fnmatchcase(step.name, pattern) for pattern in patterns or ["*"])]


class LongRun:
    """`directory` has a file for each step that has run, and `commit` is what is tested now."""

    def __init__(self, directory, commit):
        self._directory, self._commit = directory, commit

    def run(self, steps):
        """Runs those of the steps that have not passed with this commit. Returns the sum of the counts of all."""
        due = [step for step in steps if not self._has_passed(step)]
        for side_by_side, some in itertools.groupby(due, lambda step: step.needs_one_cpu):
            with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0)) if side_by_side else 1) as threads:
                list(threads.map(self._run_step, some))
        return sum((self._result(step).count for step in steps), Count())

    def summary(self, steps):
        """Yields a line for each step with its last result, and then the number of steps in each state."""
        yield f"{'step':16} {'usual min':>9}  {'result':8} {'commit':17} {'min':>5}  tests"
        results = [self._result(step) for step in steps]
        for step, result in zip(steps, results):
            details = f"{result.commit:17} {result.minutes:5.1f}  {result.count}" if result.commit else ""
            yield f"{step.name:16} {step.minutes:9}  {result.state:8} {details}".rstrip()
            yield from (f"    {reason}" for reason in result.count.reasons())
        states = collections.Counter(result.state for result in results)
        other = sum(result.commit not in ("", self._commit) for result in results)
        yield (f"Steps {', '.join(f'{state}: {states[state]}' for state in STATES)}. "
               f"Results from another commit than {self._commit}: {other}.")

    def _has_passed(self, step):
        result = self._result(step)
        return (result.state, result.commit) == (PASSED, self._commit) and not self._commit.endswith(MODIFIED)

    def _run_step(self, step):
        begin = time.monotonic()
        count = step.run()
        self._directory.mkdir(parents=True, exist_ok=True)
        result = Result(self._commit, (time.monotonic() - begin) / 60, count)
        (self._directory / step.name).write_text(json.dumps(dataclasses.asdict(result)) + "\n")

    def _result(self, step):
        """A step whose file is missing or damaged has not run."""
        try:
            stored = json.loads((self._directory / step.name).read_text())
            count = {key: tuple(value) if isinstance(value, list) else value for key, value in stored["count"].items()}
            return Result(stored["commit"], stored["minutes"], Count(**count))
        except (FileNotFoundError, ValueError, KeyError, TypeError):
            return Result()
