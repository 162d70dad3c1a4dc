"""The totals of test/run: a test that could not run is neither passed nor failed, and keeps its reason."""

import os
import subprocess
import sys

import pytest

from lab import counts
from lab.checks import ROOT
from lab.counts import Count

CATCH = """<TestCase name="a"><OverallResult success="true"/></TestCase>
<TestCase name="b"><Warning>
  skipped: no &lt;vrf&gt;
</Warning><Warning>skipped: nor this</Warning><OverallResult success="true"/></TestCase>
<TestCase name="c"><Warning>skipped: a part</Warning><OverallResult success="false"/></TestCase>
<OverallResultsCases successes="2" failures="1" expectedFailures="0"/>"""
PYTEST = """import pytest
def test_passes(): pass
def test_fails(): assert False
def test_skips(): pytest.skip("no qemu")
@pytest.mark.xfail
def test_is_known_to_fail(): assert False
"""
# A host that steals 50 ms during each run of a test.
THIEF = """import itertools
from lab import host
pytest_plugins = ["system.timed"]
host.stolen_time = itertools.count(0, 0.05).__next__
"""
# Each test would pass in a second run.
TIMED = """import pytest
pytestmark = pytest.mark.alone
a_little, much, wrong = iter([0.04, 0.0]), iter([0.5, 0.0]), iter(["FAULT", "MASTER"])
def test_is_a_little_late(): assert next(a_little) < 0.02
def test_is_much_too_late(): assert next(much) < 0.02
def test_is_wrong(): assert next(wrong) == "MASTER"
"""


def test_the_summary_mentions_skipped_tests_only_if_there_are_any():
    assert str(Count(3, 1)) == "3 passed, 1 failed"
    assert str(Count(3, 1) + Count(1, 0, ("no qemu", "no qemu"))) == "4 passed, 1 failed, 2 skipped"


def test_the_summary_ends_with_the_total_of_repeated_tests():
    total = counts.of_summary("2 passed, 0 failed, 1 skipped, 2 repeated\n") + counts.of_summary("1 passed, 0 failed, 1 repeated\n")
    assert str(total) == "3 passed, 0 failed, 1 skipped, 3 repeated"


def test_a_failed_test_in_a_subdirectory_is_named_by_its_path(tmp_path):
    (tmp_path / "install").mkdir()
    (tmp_path / "install/some_test.py").write_text(PYTEST)
    subprocess.run([sys.executable, "-B", "-m", "pytest", "--junitxml=results.xml"], cwd=tmp_path, capture_output=True, check=False)
    assert counts.of_pytest(tmp_path / "results.xml").failures[0] == "install/some_test.py::test_fails"


def test_a_timed_test_is_repeated_only_if_cpu_steal_explains_its_lateness(tmp_path):
    (tmp_path / "conftest.py").write_text(THIEF)
    (tmp_path / "test_some.py").write_text(TIMED)
    subprocess.run([sys.executable, "-B", "-m", "pytest", "--junitxml=results.xml"], cwd=tmp_path, capture_output=True, check=False,
                   env={**os.environ, "PYTHONPATH": str(ROOT / "test")})
    assert counts.of_pytest(tmp_path / "results.xml") == Count(1, 2, repeated=1)


def test_the_summary_line_of_a_test_program_is_parsed_with_its_skip_reasons():
    count = Count(5, 1, ("no netlink", "no netlink", "no ptrace"))
    assert counts.of_summary("\n".join(["noise", *count.reasons(), str(count)]) + "\n") == count
    assert counts.of_summary("2 passed, 0 failed, 1 skipped\n") == Count(2, 0, (counts.NO_REASON,))
    assert counts.of_summary("2 passed, 0 failed\nTraceback\n") == Count(0, 1)


@pytest.mark.parametrize("result, output, count", [
    ("OK", "", Count(1, 0)),
    ("TIMEOUT", "", Count(0, 1)),
    ("SKIP", "looking\nskipped: no mandoc\n", Count(0, 0, ("no mandoc",))),
    ("FAIL", CATCH, Count(1, 1, ("no <vrf>",))),
    ("FAIL", '<OverallResultsCases successes="2" failures="0"/>', Count(2, 1)),
    ("OK", '<TestCase name="a">', Count(0, 1)),
], ids=["passed", "timed out", "skipped", "cases", "crashed at its end", "ended before its last case"])
def test_a_meson_test_is_counted_by_its_cases(result, output, count):
    assert counts.of_meson({"name": "some", "result": result, "stdout": output}) == count


def test_a_failed_meson_test_is_named_by_its_cases_if_it_has_any():
    names = [counts.of_meson({"name": "some", "result": "FAIL", "stdout": output}).failures for output in (CATCH, "")]
    assert names == [("c",), ("some",)]


def test_pytest_skips_count_as_skipped_and_xfails_as_failed(tmp_path):
    (tmp_path / "test_some.py").write_text(PYTEST)
    subprocess.run([sys.executable, "-m", "pytest", "--junitxml=results.xml"], cwd=tmp_path, capture_output=True, check=False)
    assert counts.of_pytest(tmp_path / "results.xml") == Count(1, 2, ("no qemu",))
