"""Decides which steps of test/run run at the same time, so that no CPU is idle and no test with a deadline is delayed."""

import concurrent.futures
import dataclasses
import enum
import os
import pathlib
import time
from collections.abc import Callable

from lab.counts import Count

# Seconds between two looks at the CPUs.
PERIOD = 2
# A compiler takes gigabytes, so idle CPUs start no further task beside this many.
MAX_COMPUTING = 2


class Kind(enum.Enum):
    # It has deadlines, and runs as many of its own cases side by side as the CPUs bear. So only one such task runs at a time.
    TESTING = enum.auto()
    # It has no deadline, and runs its commands at idle priority beside the tests.
    COMPUTING = enum.auto()
    # It has the machine to itself, after the other tasks.
    ALONE = enum.auto()


@dataclasses.dataclass(eq=False)
class Task:
    kind: Kind
    run: Callable[[], Count]
    # The task runs after these, and only if nothing has failed in them.
    needs: tuple = ()


class IdleTime:
    """The time in which the CPUs of this process had nothing to do."""

    def __init__(self):
        self._since, self._idle = time.monotonic(), self._read()

    def is_plenty(self):
        """Whether half a CPU was idle since the last answer. A time of less than half a period is too short to tell."""
        now, idle = time.monotonic(), self._read()
        if now - self._since < PERIOD / 2:
            return False
        share = (idle - self._idle) / (now - self._since)
        self._since, self._idle = now, idle
        return share >= 0.5

    @staticmethod
    def _read():
        ours = {f"cpu{number}" for number in os.sched_getaffinity(0)}
        rows = map(str.split, pathlib.Path("/proc/stat").read_text().splitlines())
        return sum(int(row[4]) for row in rows if row[0] in ours) / os.sysconf("SC_CLK_TCK")


def next_task(tasks, running, results, has_idle_time):
    """Returns the task to start now, or None. `tasks` are all tasks, the most urgent first. `results` has the Count of
    each one that has ended."""
    ready = [task for task in tasks if task not in running and task not in results
             and all(needed in results and not results[needed].failed for needed in task.needs)]
    if any(task.kind is Kind.ALONE for task in running):
        return None
    for task in ready:
        rivals = [other for other in running if other.kind is task.kind]
        if task.kind is Kind.TESTING and not rivals:
            return task
        if task.kind is Kind.COMPUTING:
            is_more_urgent = all(tasks.index(task) < tasks.index(other) for other in rivals)
            if is_more_urgent or has_idle_time and len(rivals) < MAX_COMPUTING:
                return task
    return ready[0] if ready and not running else None


def run(tasks):
    """Runs the tasks, and returns the sum of their counts."""
    running, results, idle_time = {}, {}, IdleTime()
    with concurrent.futures.ThreadPoolExecutor(len(tasks)) as threads:
        while True:
            has_idle_time = idle_time.is_plenty()
            while task := next_task(tasks, running, results, has_idle_time):
                running[task], has_idle_time = threads.submit(task.run), False
            if not running:
                return sum((results.get(task, Count()) for task in tasks), Count())
            concurrent.futures.wait(running.values(), PERIOD, concurrent.futures.FIRST_COMPLETED)
            for task in [task for task, future in running.items() if future.done()]:
                results[task] = running.pop(task).result()
