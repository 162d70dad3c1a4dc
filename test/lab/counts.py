"""How many tests passed, failed or were skipped, read from what Catch2, Meson, pytest and our own programs print."""

import collections
import dataclasses
import html
import re
import xml.etree.ElementTree

# A program that ends with this status could not run here, and its last line says why.
EXIT_SKIPPED = 77
SUMMARY = re.compile(r"(\d+) passed, (\d+) failed(?:, (\d+) skipped)?(?:, (\d+) repeated)?")
REASON = re.compile(r"^ *(\d+) skipped: (.*)$", re.M)
CATCH_TOTALS = re.compile(r'<OverallResultsCases successes="(\d+)" failures="(\d+)"')
# Catch2 2 cannot skip. A case that lacks something says WARN("skipped: WHY"), and passes.
CATCH_SKIPPED = re.compile(r"<Warning[^>]*>\s*skipped: (.*?)\s*</Warning>", re.S)
NO_REASON = "the log has the reason"


@dataclasses.dataclass
class Count:
    passed: int = 0
    failed: int = 0
    # A reason for each test that this machine cannot run.
    skipped: tuple = ()
    # How often a test ran again because it had failed.
    repeated: int = 0
    # The names of the failed tests, where they are known.
    failures: tuple = dataclasses.field(default=(), compare=False)

    def __add__(self, other):
        return Count(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped,
                     self.repeated + other.repeated, self.failures + other.failures)

    def __str__(self):
        others = [f", {number} {word}" for number, word in ((len(self.skipped), "skipped"), (self.repeated, "repeated")) if number]
        return f"{self.passed} passed, {self.failed} failed" + "".join(others)

    def reasons(self):
        """A line for each reason, with the number of its tests."""
        return [f"{number} skipped: {reason}" for reason, number in collections.Counter(self.skipped).items()]


def last_line(output):
    return "".join(output.splitlines()[-1:])


def of_skipped(output):
    """A program that ended with EXIT_SKIPPED."""
    return Count(skipped=(last_line(output).removeprefix("skipped: ") or NO_REASON,))


def of_summary(output):
    """A program that ends with the text of a Count, which its reasons() may precede."""
    found = SUMMARY.fullmatch(last_line(output))
    if not found:
        return Count(0, 1)
    skipped = int(found[3] or 0)
    reasons = [reason for number, reason in REASON.findall(output) for _ in range(int(number))]
    return Count(int(found[1]), int(found[2]), tuple((reasons + [NO_REASON] * skipped)[:skipped]), int(found[4] or 0))


def of_catch(output):
    """Catch2's XML, which the tests' own output may interrupt; None if it has no totals."""
    totals = CATCH_TOTALS.search(output)
    if not totals:
        return None
    cases = output.split('<TestCase name="')[1:]
    passing = [case for case in cases if '<OverallResult success="true"' in case]
    failures = tuple(html.unescape(case.partition('"')[0]) for case in cases if case not in passing)
    reasons = tuple(html.unescape(found[1]) for found in map(CATCH_SKIPPED.search, passing) if found)
    return Count(int(totals[1]) - len(reasons), int(totals[2]), reasons, failures=failures)


def of_meson(test):
    """One entry of Meson's testlog.json."""
    output = test.get("stdout") or ""
    if test["result"] == "SKIP":
        return of_skipped(output)
    # A sanitizer can end a program with status 0 before Catch2 has run all cases.
    is_cut_short = "<TestCase " in output and not CATCH_TOTALS.search(output)
    has_passed = test["result"] == "OK" and not is_cut_short
    count = of_catch(output) or Count(passed=int(has_passed))
    if not has_passed and count.failed == 0:
        count.failed = 1
    if count.failed:
        count.failures = count.failures or (test["name"],)
    return count


def of_pytest(path):
    """A JUnit file. An expected failure is a failure."""
    total = Count()
    for case in xml.etree.ElementTree.parse(path).iter("testcase"):
        skipped = case.find("skipped")
        total.repeated += sum(int(one.get("value")) for one in case.iterfind("properties/property[@name='repeated']"))
        if any(case.find(tag) is not None for tag in ("failure", "error", "skipped[@type='pytest.xfail']")):
            file = case.get("classname").replace(".", "/") + ".py"
            total += Count(0, 1, failures=(f"{file}::{case.get('name')}",))
        else:
            total += Count(1, 0) if skipped is None else Count(skipped=(skipped.get("message") or NO_REASON,))
    return total
