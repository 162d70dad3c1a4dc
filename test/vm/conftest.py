"""The fixtures of the cases that run in a virtual machine."""

import contextlib
import os

import pytest

from vm.traffic_site import Site


@pytest.fixture(scope="session", autouse=True)
def in_a_machine():
    """Some cases change the kernel outside any namespace."""
    if not os.path.exists("/run/vm/runner"):
        pytest.skip("this case needs a virtual machine: run it with test/vm/cases")


@pytest.fixture(scope="session")
def binaries(request):
    """The path of each kind of daemon. keepalived comes first."""
    return {"keepalived": request.config.getoption("--keepalived"), "ours": request.config.getoption("--daemon")}


@pytest.fixture(scope="module")
def traffic_site(tmp_path_factory):
    with contextlib.closing(Site(tmp_path_factory.mktemp("site"))) as site:
        yield site
