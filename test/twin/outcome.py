"""What the runs of one case have found, and which of that fails the case."""

import dataclasses
import re

from twin.table import RULE


@dataclasses.dataclass(frozen=True)
class Finding:
    """`kind` is what findings of one cause have in common."""

    step: int
    event: str
    text: str

    @property
    def kind(self) -> str:
        return re.sub(r"[0-9a-f:]*:[0-9a-f:]+|\d+(\.\d+)*", "N", self.text)

    @property
    def breaks_rule(self) -> bool:
        return self.text.startswith(f"{RULE} ")

    def __str__(self) -> str:
        return f"{self.step}. {self.event}: {self.text}"


@dataclasses.dataclass(frozen=True)
class Outcome:
    """`failures` are the rules that any run has broken, and the differences of every run. `sometimes` are the
    differences of some runs only. `used` names the rows of the tables that have excused something."""

    failures: list[Finding]
    used: frozenset[str] = frozenset()
    sometimes: list[Finding] = dataclasses.field(default_factory=list)
    repeated: int = 0

    @property
    def may_still_pass(self) -> bool:
        """Whether the case has failed, and another run could change that."""
        return bool(self.failures) and not any(one.breaks_rule for one in self.failures)

    def followed_by(self, run: "Outcome") -> "Outcome":
        """Adds the outcome of one more run."""
        before = {one.kind for one in self.failures}
        both = before & {one.kind for one in run.failures}
        found = [*self.failures, *(one for one in run.failures if one.kind not in before)]
        fails = lambda one: one.breaks_rule or one.kind in both
        return Outcome([one for one in found if fails(one)], self.used | run.used,
                       [*self.sometimes, *(one for one in found if not fails(one))], self.repeated + 1)
