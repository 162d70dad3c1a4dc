"""Turns the samples of a site of test/bench/pairs into its figures."""

import dataclasses

# In seconds. A node that answers for a shorter time is no move.
SHORTEST_STAY = 0.2


@dataclasses.dataclass(frozen=True)
class Sample:
    """The nodes that have the VIP, the one that has answered or "", and whether its service runs. `scripts` describes
    what the notify scripts have done."""

    holders: str = ""
    answering: str = ""
    is_served: bool = False
    scripts: str = ""

    def __str__(self):
        served = "served" if self.is_served else "UNSERVED"
        return f"VIP on {self.holders or '-':3} answers {self.answering or '-'} {served:8} {self.scripts}".rstrip()


@dataclasses.dataclass(frozen=True)
class Result:
    """`unserved` and `shared` are seconds: without service, and with the VIP on several nodes. `notified` counts the
    runs of notify scripts. `wrong` says what is wrong at the end. `timeline` has (time, Sample) for each change.
    `health` describes a wrong verdict of keepalivedctl at the end."""

    unserved: float = 0.0
    shared: float = 0.0
    moves: int = 0
    notified: int = 0
    wrong: str = ""
    timeline: list = dataclasses.field(default_factory=list)
    log: list = dataclasses.field(default_factory=list)
    health: str = ""

    def __str__(self):
        return f"{self.unserved:4.1f} {self.shared:4.1f} {self.moves} {self.notified:2} {self.wrong or 'right'}"


class Meter:
    """`notified` counts the notify scripts of the machines that are gone."""

    def __init__(self):
        self.last = Sample()
        self._timeline = []
        self._server, self._answering_since = "", 0.0
        self.reset()

    def reset(self):
        self._unserved = self._shared = 0.0
        self._moves = self.notified = 0

    def add(self, at, elapsed, sample):
        """The sample stands for the `elapsed` seconds before `at`. Returns whether it differs from the last one."""
        self._unserved += 0 if sample.is_served else elapsed
        self._shared += elapsed if len(sample.holders) > 1 else 0
        if sample.answering != self.last.answering:
            self._answering_since = at
        elif sample.answering not in ("", self._server) and at - self._answering_since >= SHORTEST_STAY:
            self._server = sample.answering
            self._moves += 1
        has_changed, self.last = sample != self.last, sample
        if has_changed:
            self._timeline.append((at, sample))
        return has_changed

    def result(self, notified, wrong, log):
        return Result(self._unserved, self._shared, self._moves, self.notified + notified, wrong, self._timeline, log)
