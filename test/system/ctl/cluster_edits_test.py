"""`keepalivedctl -H ... reload` keeps harmless edits and no harmful ones, as clients see it. pytest's -s shows the table."""

import concurrent.futures
import contextlib
import json
import shutil
import statistics

import pytest

from lab import ssh_site
from lab.laboratory import Laboratory
from system.support.edit_site import HEADING, EditSite
from system.support.edit_tables import PLANS

MISSING = [program for program in ("nginx", "curl", "nft") if not shutil.which(program, path=ssh_site.PATH)]
pytestmark = [pytest.mark.long, pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle())),
              pytest.mark.skipif(bool(MISSING), reason=f"not installed: {', '.join(MISSING)}")]


def outcomes_at(binaries, plan, method, edits):
    outcomes = []
    with Laboratory() as lab, contextlib.closing(EditSite(lab, binaries, plan)) as site:
        for edit in edits:
            outcomes.append(method(site, edit))
            print(f"{outcomes[-1]}\n", end="", flush=True)
    return outcomes


def outcomes_everywhere(binaries, method, edits_of):
    """The sites run side by side, because they mostly wait. Prints a row for each edit."""
    print(f"\n{HEADING}")
    with concurrent.futures.ThreadPoolExecutor(len(PLANS)) as pool:
        sites = pool.map(lambda plan: outcomes_at(binaries, plan, method, edits_of(plan)), PLANS)
        return [outcome for outcomes in sites for outcome in outcomes]


def describe(outcomes):
    keys = ("reasons", "ports", "not_verified", "still_wrong")
    return "\n".join(f"{outcome}\n    {json.dumps({key: outcome.report[key] for key in keys})}" for outcome in outcomes)


def test_at_most_one_harmless_edit_is_undone_or_refused(binaries):
    outcomes = outcomes_everywhere(binaries, EditSite.keep, lambda plan: plan.harmless)
    rejected = [outcome for outcome in outcomes if outcome.status != 0]
    median = statistics.median(outcome.duration for outcome in outcomes)
    print(f"{len(outcomes)} edits, and the median command takes {median:.1f} s\n{describe(rejected)}")
    assert len(outcomes) >= 45
    assert len(rejected) <= 1, describe(rejected)
    unserved = [outcome for outcome in outcomes if not outcome.is_served]
    assert not unserved, describe(unserved)


def test_no_harmful_edit_succeeds_unless_its_vip_is_not_verified(binaries):
    outcomes = outcomes_everywhere(binaries, EditSite.take_back, lambda plan: plan.harmful)
    assert len(outcomes) >= 18
    wrong = [outcome for outcome in outcomes if not (outcome.is_unverified if outcome.status == 0 else outcome.is_served)]
    assert not wrong, describe(wrong)
