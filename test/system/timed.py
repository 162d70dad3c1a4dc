"""Tests that measure time, on a machine whose host takes the CPU away now and then.

A timed test states its limit as `assert measured < limit`, in seconds. If that assertion fails by no
more than the time that the host has stolen meanwhile, the test runs again, a few times. Any other
failure counts at once. The JUnit file has the number of repetitions as the property "repeated".
"""

import pytest
from _pytest.runner import runtestprotocol

from lab import host

# By how many seconds the running test has exceeded its limit.
LATENESS = pytest.StashKey[float]()


def pytest_assertrepr_compare(config, op, left, right):
    """pytest calls this with the two sides of a comparison that has failed."""
    config.stash[LATENESS] = left - right if op == "<" and isinstance(left, float) else 0.0


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item, nextitem):
    if item.get_closest_marker("alone") is None:
        return None
    item.ihook.pytest_runtest_logstart(nodeid=item.nodeid, location=item.location)
    for report in reports_of(item, nextitem):
        item.ihook.pytest_runtest_logreport(report=report)
    item.ihook.pytest_runtest_logfinish(nodeid=item.nodeid, location=item.location)
    return True


def reports_of(item, nextitem):
    """Of the attempt that counts."""
    repetitions = []

    def attempt():
        item.config.stash[LATENESS] = 0.0
        item.user_properties[:] = [("repeated", len(repetitions))]
        return runtestprotocol(item, nextitem=nextitem, log=False)

    def lateness(reports):
        return item.config.stash[LATENESS] if [report.when for report in reports if report.failed] == ["call"] else 0.0

    def again(stolen, late):
        repetitions.append(late)
        item.config.get_terminal_writer().line(f"\n{item.name}: again, {late:.3f} s late while the host took {stolen:.2f} s", flush=True)
        # What pytest prepared for one run only.
        item._initrequest()

    return host.undisturbed(attempt, lateness, again)
