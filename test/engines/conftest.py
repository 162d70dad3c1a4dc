"""Collects what each event has cost the client, and prints it for both daemons at the end. `prepare` must have run."""

import pytest

from engines import supplies

# Seconds by event, for each kind of daemon.
LOSSES = pytest.StashKey()


def pytest_configure(config):
    config.stash[LOSSES] = {kind: {} for kind in supplies.ARCHIVES}


def pytest_terminal_summary(terminalreporter, config):
    losses = config.stash[LOSSES]
    terminalreporter.write_line(f"{'seconds of lost requests':40}" + "".join(f"{kind:>12}" for kind in losses))
    for event in dict.fromkeys(event for of_kind in losses.values() for event in of_kind):
        figures = (f"{of_kind[event]:12.2f}" if event in of_kind else f"{'-':>12}" for of_kind in losses.values())
        terminalreporter.write_line(f"{event:40}" + "".join(figures))


@pytest.fixture(scope="session")
def losses(pytestconfig):
    return pytestconfig.stash[LOSSES]
