"""The order in which pytest-xdist's workers get the tests. With --dist=loadgroup they take them one by one.

The longest come first, so that no worker is still busy long after the others. The rest of each file is spread over the
whole run, so that tests that compute meet tests that wait.
"""

import collections

import pytest


def position(item, number, count):
    """The key to sort by, for test `number` of the `count` tests of a file."""
    # One worker runs a whole group, in the order in which pytest has arranged it for its fixtures.
    if item.get_closest_marker("xdist_group"):
        return 0, 0
    return 1 if item.get_closest_marker("lengthy") else 2, (number + 0.5) / count


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(config, items):
    if not hasattr(config, "workerinput"):
        return
    files = collections.defaultdict(list)
    for item in items:
        files[item.path].append(item)
    positions = {item: position(item, number, len(tests)) for tests in files.values() for number, item in enumerate(tests)}
    items.sort(key=positions.get)
