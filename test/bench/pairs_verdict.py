"""Whether a site of test/bench/pairs is worse off than keepalived's, and the limits of a whole run."""

import collections
import dataclasses
import math

# The control is a second site of keepalived's.
REFERENCE, CONTROL = "keepalived", "control"
VERDICTS = BETTER, EQUAL, UNSURE, WORSE = "better", "equal", "unsure", "worse"
# Unserved seconds that make no difference.
TOLERANCE = 1.0
# The share of the seeds without notify scripts and --handover that luck may make worse, beyond those of the control.
PLAIN_WORSE = 0.05
# How many standard deviations of the control count as chance.
DEVIATIONS = 2
SCORES = {WORSE: 1, BETTER: -1}
# What a seed adds to each total that is limited by chance.
LIMITED = {
    "unserved seconds": lambda trial, name: trial.results[name].unserved,
    "wrong ends": lambda trial, name: int(bool(trial.results[name].wrong)),
    "more worse seeds than better ones": lambda trial, name: 0 if name == REFERENCE else SCORES.get(trial.verdicts[name].word, 0),
}


@dataclasses.dataclass(frozen=True)
class Verdict:
    """`ways` are the measures in which a site is worse or better."""

    word: str
    ways: tuple = ()

    def __str__(self):
        return f"{self.word}:{'+'.join(self.ways)}" if self.ways else self.word


@dataclasses.dataclass(frozen=True)
class Trial:
    """One seed: the Result of each site in the first run, and the Verdict of each but the reference. Both are empty if
    it was not tried, and `obstacle` then says why. `wrong_health` has the wrong verdicts of keepalivedctl in any run."""

    seed: int
    is_plain: bool
    results: dict = dataclasses.field(default_factory=dict)
    verdicts: dict = dataclasses.field(default_factory=dict)
    obstacle: str = ""
    wrong_health: tuple = ()

    def is_worse(self, name):
        return name in self.verdicts and self.verdicts[name].word == WORSE


def losses(result, rival):
    """Returns the ways in which a site is worse off than its rival. A wrong end outweighs all else."""
    if bool(result.wrong) != bool(rival.wrong):
        return {"end"} if result.wrong else set()
    longer = result.unserved - rival.unserved
    ways = {"unserved": longer > TOLERANCE, "moves": result.moves > rival.moves and longer > -TOLERANCE}
    return {way for way, is_worse in ways.items() if is_worse}


def differs(results, name):
    return bool(losses(results[name], results[REFERENCE]) or losses(results[REFERENCE], results[name]))


def verdict(name, first, second):
    """`first` and `second` are the results of two runs. The second is needed only if the site differs in the first."""
    if not differs(first, name):
        return Verdict(EQUAL)
    for word, loser, winner in ((WORSE, name, REFERENCE), (BETTER, REFERENCE, name)):
        ways = losses(first[loser], first[winner]) & losses(second[loser], second[winner])
        if ways:
            return Verdict(word, tuple(sorted(ways)))
    return Verdict(UNSURE)


def totals(trials, name):
    """Returns a site's number of each verdict, and the sums of its figures."""
    tried = [trial for trial in trials if trial.results]
    found = collections.Counter(trial.verdicts[name].word for trial in tried if name != REFERENCE)
    for result in (trial.results[name] for trial in tried):
        found.update(unserved=result.unserved, shared=result.shared, moves=result.moves, notified=result.notified)
        found["wrong"] += 1 if result.wrong else 0
    return found


def plain_counts(trials, name):
    """Returns how many of the seeds without notify scripts and --handover are worse, and how many there are."""
    plain = [trial for trial in trials if trial.is_plain and trial.results]
    return sum(trial.is_worse(name) for trial in plain), len(plain)


def limits(trials):
    """Yields (what is counted, our total, its limit). The control differs from keepalived by chance alone, so its
    differences in the single seeds tell how far a total may stray."""
    tried = [trial for trial in trials if trial.results]
    for what, figure in LIMITED.items():
        chance = DEVIATIONS * math.hypot(*(figure(trial, CONTROL) - figure(trial, REFERENCE) for trial in tried))
        yield what, sum(figure(trial, "ours") for trial in tried), sum(figure(trial, REFERENCE) for trial in tried) + chance
    (ours, plain), (control, _) = plain_counts(trials, "ours"), plain_counts(trials, CONTROL)
    yield "worse seeds without notify scripts and --handover", ours, control + PLAIN_WORSE * plain


def wrong_health(*runs):
    """`runs` have the Result of each site by its name."""
    return tuple(dict.fromkeys(f"{name}: {result.health}" for results in runs for name, result in results.items() if result.health))


def failures(trials):
    yield from (f"seed {trial.seed}, {wrong}" for trial in trials for wrong in trial.wrong_health)
    yield from (f"seed {trial.seed} was not tried: {trial.obstacle}" for trial in trials if trial.obstacle)
    yield from (f"{round(ours, 1)} {what}, {limit:.1f} allowed" for what, ours, limit in limits(trials) if ours > limit)
