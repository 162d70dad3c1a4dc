"""Every step of an operator's scripts exits with 0 on a healthy pair, also if its files have the usual blemishes."""

import contextlib

import pytest

from lab.runbooks import RETIRED_VIP, SETUPS, Site
from system.support.keepalivedctl import ctl_beside


@pytest.mark.lengthy
@pytest.mark.parametrize("setup", SETUPS)
@pytest.mark.extra_tools
def test_every_step_of_the_runbooks_passes(lab, binaries, tmp_path, setup):
    with contextlib.closing(Site(lab, SETUPS[setup], binaries["ours"], ctl_beside(binaries["ours"]), tmp_path)) as site:
        site.run_all()
        assert not site.failures, site.report()
        assert not any(node.holds(RETIRED_VIP) for node in site.nodes)
