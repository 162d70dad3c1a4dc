"""How test/run --long selects its steps, remembers their results and sums them up."""

import subprocess
import sys

import pytest

import long_run
from lab.checks import ROOT
from lab.counts import Count
from long_run import LongRun, Step

COUNTS = {"good": Count(2, 0, ("no ipvlan",)), "bad": Count(1, 1, failures=("bad: a case",)), "lacking": Count(skipped=("no qemu",))}


@pytest.fixture
def started():
    return []


@pytest.fixture
def steps(started):
    return [Step(name, 3, lambda name=name: started.append(name) or COUNTS[name]) for name in COUNTS]


def test_only_a_step_that_has_passed_with_this_commit_is_not_run_again(tmp_path, steps, started):
    first = LongRun(tmp_path, "1111").run(steps)
    second = LongRun(tmp_path, "1111").run(steps)
    assert started == ["good", "bad", "lacking", "bad", "lacking"]
    assert first == second == Count(3, 1, ("no ipvlan", "no qemu")) and second.failures == ("bad: a case",)


@pytest.mark.parametrize("first, second", [("1111", "2222"), ("1111", "1111-modified"), ("1111-modified", "1111-modified")])
def test_a_result_does_not_count_for_another_tree(tmp_path, steps, started, first, second):
    for commit in (first, second):
        LongRun(tmp_path, commit).run(steps[:1])
    assert started == ["good", "good"]


def test_an_interrupted_run_keeps_the_results_so_far(tmp_path, steps, started):
    with pytest.raises(SystemExit):
        LongRun(tmp_path, "1111").run([steps[0], Step("interrupted", 1, sys.exit)])
    LongRun(tmp_path, "1111").run(steps[:2])
    assert started == ["good", "bad"]


def test_a_step_with_a_damaged_file_runs_again(tmp_path, steps, started):
    (tmp_path / "good").write_text('{"commit": "11')
    assert LongRun(tmp_path, "1111").run(steps[:1]) == COUNTS["good"] and started == ["good"]


def test_the_summary_has_the_state_and_the_commit_of_each_step(tmp_path, steps):
    LongRun(tmp_path, "1111").run(steps[:1])
    LongRun(tmp_path, "2222").run(steps[1:])
    lines = [" ".join(line.split()) for line in LongRun(tmp_path, "2222").summary([*steps, Step("new", 7, Count)])]
    assert lines[1:] == ["good 3 passed 1111 0.0 2 passed, 0 failed, 1 skipped", "1 skipped: no ipvlan",
                         "bad 3 failed 2222 0.0 1 passed, 1 failed",
                         "lacking 3 skipped 2222 0.0 0 passed, 0 failed, 1 skipped", "1 skipped: no qemu",
                         "new 7 not run",
                         "Steps passed: 1, failed: 1, skipped: 1, not run: 1. Results from another commit than 2222: 1."]


def test_names_and_patterns_select_steps_in_their_usual_order(steps):
    assert long_run.select(steps, []) == steps
    assert [step.name for step in long_run.select(steps, ["lack*", "good", "g*"])] == ["good", "lacking"]


def test_the_list_has_every_bench_and_no_name_twice():
    output = subprocess.run([ROOT / "test/run", "--long", "--list"], stdout=subprocess.PIPE, text=True, check=True).stdout
    names = [line.split()[0] for line in output.splitlines()[1:-1] if not line.startswith(" ")]
    benches = {f"bench-{path.name}" for path in (ROOT / "test/bench").iterdir() if path.is_file() and not path.suffix}
    assert len(names) == len(set(names)) and set(names) >= benches | {"fuzz-config", "upgrade"}


@pytest.mark.parametrize("arguments, message", [(["--long", "--list", "twine"], "there is no step twine"),
                                                (["twin"], "unknown option twin")])
def test_a_wrong_name_is_refused(arguments, message):
    done = subprocess.run([ROOT / "test/run", *arguments], stderr=subprocess.PIPE, text=True, check=False)
    assert done.returncode == 2 and message in done.stderr
