"""The draws, the figures and the verdicts of test/bench/pairs. No daemon runs here."""


import pytest

from bench import pairs_plan, pairs_verdict
from bench.pairs_meter import Meter, Result, Sample
from bench.pairs_verdict import BETTER, CONTROL, EQUAL, REFERENCE, WORSE, Trial, Verdict

USUAL = Result(unserved=3.0, moves=1)


def sites(ours):
    return {REFERENCE: USUAL, "ours": ours}


def trial(word=EQUAL, ours=USUAL, is_plain=False, control=USUAL, control_word=EQUAL):
    return Trial(1, is_plain, {**sites(ours), CONTROL: control}, {"ours": Verdict(word), CONTROL: Verdict(control_word)})


def test_a_full_run_draws_every_event_and_every_feature_with_both_families():
    plans = [pairs_plan.draw(seed) for seed in range(1, 101)]
    assert plans == [pairs_plan.draw(seed) for seed in range(1, 101)]
    for family in (4, 6):
        some = [(setup, events) for setup, events in plans if setup.family == family]
        assert {event.kind for _, events in some for event in events} == set(pairs_plan.KINDS)
        assert {setup.nodes for setup, _ in some} == {"ab", "abc"}
        assert all(any(getattr(setup, name) for setup, _ in some) for name in ("unicast", "vmac", "group", "handover", "scripts"))


def test_the_meter_counts_outages_shared_time_and_only_lasting_moves():
    on_a, on_b, meter = Sample("a", "a", True), Sample("ab", "b", True), Meter()
    for tenth in range(5):
        meter.add(tenth / 10, 0.1, on_a)
    meter.reset()
    for tenth, sample in enumerate([on_b, *[on_a] * 5, *[Sample()] * 10, *[on_b] * 5], 5):
        meter.add(tenth / 10, 0.1, sample)
    result = meter.result(0, "", [])
    assert (result.unserved, result.shared, result.moves) == (pytest.approx(1.0), pytest.approx(0.6), 1)


@pytest.mark.parametrize("first, second, expected", [
    (Result(3.9, moves=1), None, "equal"),
    (Result(4.1, moves=1), Result(4.1, moves=1), "worse:unserved"),
    (Result(3.0, moves=2), Result(3.0, moves=2), "worse:moves"),
    (Result(0.0, wrong="unserved"), Result(0.0, wrong="not preempted"), "worse:end"),
    (Result(1.0, moves=2), Result(1.0, moves=2), "better:unserved"),
    (Result(4.1, moves=1), USUAL, "unsure"),
    (Result(4.1, moves=1), Result(3.0, moves=2), "unsure"),
    (Result(1.0, moves=1), USUAL, "unsure")])
def test_a_site_is_worse_or_better_only_if_two_runs_agree(first, second, expected):
    assert str(pairs_verdict.verdict("ours", sites(first), sites(second))) == expected


@pytest.mark.parametrize("trials, expected", [
    ([trial(WORSE), trial(BETTER)], []),
    ([trial(ours=Result(3.5))], ["3.5 unserved seconds, 3.0 allowed"]),
    ([trial(ours=Result(wrong="unserved"))], ["1 wrong ends, 0.0 allowed"]),
    ([trial(WORSE)], ["1 more worse seeds than better ones, 0.0 allowed"]),
    ([trial(WORSE, is_plain=True), trial(BETTER)], ["1 worse seeds without notify scripts and --handover, 0.1 allowed"]),
    ([Trial(7, True, obstacle="the machine is too busy")], ["seed 7 was not tried: the machine is too busy"])])
def test_each_limit_can_fail(trials, expected):
    assert list(pairs_verdict.failures(trials)) == expected


def test_a_wrong_verdict_of_health_in_either_run_fails():
    wrong = pairs_verdict.wrong_health(sites(USUAL), sites(Result(health="a says CRITICAL")))
    assert list(pairs_verdict.failures([Trial(7, True, wrong_health=wrong)])) == ["seed 7, ours: a says CRITICAL"]


def test_a_site_that_strays_no_more_than_the_control_passes():
    strayed = Result(5.0, wrong="unserved")
    assert list(pairs_verdict.failures([trial(WORSE, strayed, True, strayed, WORSE), trial()])) == []


def test_chance_grows_more_slowly_than_a_steady_loss():
    """The control strays by a second in both directions, and ours always loses half of that."""
    two = [trial(ours=Result(3.5), control=Result(unserved)) for unserved in (2.0, 4.0)]
    assert list(pairs_verdict.failures(two * 2)) == []
    assert list(pairs_verdict.failures(two * 50)) == ["350.0 unserved seconds, 320.0 allowed"]
