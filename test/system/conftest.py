"""Fixtures for every system test: a laboratory and the two daemons that run in it."""

import collections
import contextlib
import itertools
import os
import pathlib
import sys

import pytest

from lab import keepalived, rights
from lab.laboratory import Laboratory
from lab.shell import Shell
from system.support.frames import Sender
from system.support.keepalivedctl import CTL, ctl_beside

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
DEFAULT_DAEMON = ROOT / "build/daemon/keepalived"
# Why this machine cannot run the system tests, or None.
OBSTACLE = pytest.StashKey()


def pytest_configure(config):
    if config.getoption("--bytecode"):
        sys.pycache_prefix, sys.dont_write_bytecode = config.getoption("--bytecode"), False
    config.stash[OBSTACLE] = find_obstacle(config)
    config.option.daemon = config.option.daemon or str(DEFAULT_DAEMON)
    if config.stash[OBSTACLE]:
        return
    for option in ("--daemon", "--keepalived"):
        path = config.getoption(option)
        if not os.access(path, os.X_OK):
            pytest.exit(f"{option} {path}: not found; build it or run test/run", returncode=2)
    # A node covers this directory only if it exists. Otherwise its maintenance would be stored on the host, for all nodes.
    with contextlib.suppress(OSError):
        os.makedirs("/var/lib/keepalived", exist_ok=True)


def find_obstacle(config):
    """Unpacks Debian's keepalived if the tests can run here. Otherwise returns the reason why they cannot."""
    if rights.obstacle():
        return rights.obstacle()
    if not config.option.daemon and not DEFAULT_DAEMON.exists():
        return "the daemon is not built: run contrib/demo or test/run"
    try:
        keepalived.unpack()
    except keepalived.Unavailable as why:
        return str(why)
    return None


def pytest_itemcollected(item):
    """Lets -k select a test by the tag of its known_problem marker, because -m ignores a marker's arguments."""
    item.extra_keyword_matches.update(f"known_problem:{marker.args[0]}" for marker in item.iter_markers("known_problem"))


def first_of_each(items, key, count=1):
    """Returns the first `count` items for each value of `key`, in their order."""
    seen = collections.defaultdict(itertools.count)
    return [item for item in items if next(seen[key(item)]) < count]


def first_cases(items):
    """Later cases cover the same code of ours, or only keepalived's."""
    return first_of_each(items, lambda item: (item.path, item.originalname))


def selection(items):
    """A file has one topic, and begins with its basic tests."""
    short = [item for item in items if not any(map(item.get_closest_marker, ("alone", "extra_tools", "lengthy", "long")))]
    return first_of_each(first_cases(short), lambda item: item.path, 2)


def chosen_by_options(config, items):
    if config.getoption("--first-cases"):
        items = first_cases(items)
    if config.getoption("--selection"):
        items = selection(items)
    if config.getoption("--without-selection"):
        return set(items) - set(selection(items))
    return set(items)


def pytest_collection_modifyitems(config, items):
    """pytest passes the tests of other directories too, which stay as they are."""
    own = [item for item in items if item.path.resolve().is_relative_to(HERE)]
    left_out = set(own) - chosen_by_options(config, own)
    items[:] = [item for item in items if item not in left_out]
    if config.stash[OBSTACLE]:
        for item in own:
            item.add_marker(pytest.mark.skip(config.stash[OBSTACLE]))


@pytest.fixture
def binaries(request):
    """The path of each kind of daemon."""
    return {"ours": request.config.getoption("--daemon"), "keepalived": request.config.getoption("--keepalived")}


@pytest.fixture
def slack(request):
    return request.config.getoption("--slack")


@pytest.fixture
def lab(binaries):
    with Laboratory({keepalived.IN_NODE: binaries["keepalived"]}) as laboratory:
        yield laboratory


@pytest.fixture
def node(lab, binaries):
    """One node with our daemon."""
    return lab.node("a", binaries["ours"])


@pytest.fixture
def shell(lab, binaries):
    """A shell on a node with our daemon and keepalivedctl."""
    with contextlib.closing(Shell(lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}))) as made:
        yield made


@pytest.fixture
def peer(lab, node, binaries):
    """A second node, with keepalived."""
    return lab.node("b", binaries["keepalived"])


@pytest.fixture
def raw_sender(lab, node):
    """A third machine on the wire (number 3), and a silent second one."""
    lab.node("b")
    sender = Sender(lab.node("sender"))
    yield sender
    sender.close()


@pytest.fixture(params=("ours", "keepalived"))
def subject(request, lab, binaries):
    """One node with each daemon in turn, so that every expectation is also checked against keepalived."""
    return lab.node("a", binaries[request.param])


@pytest.fixture
def host(node):
    """A node with another link (lan1), one without carrier (off1), and unicast peers that need no resolution."""
    node.run("sh", "-ec", """
ip link add lan1 type veth peer name lan2
ip link add off1 type veth peer name off2
for link in lan1 lan2 off1; do ip link set $link up; done
ip address add 10.8.0.1/24 dev lan1
for peer in 8 9; do ip neighbour add 10.9.0.$peer lladdr 02:00:00:00:00:0$peer dev eth0 nud permanent; done
echo 5 > /run/lab/number
""")
    node.lab.watch.until(lambda: "tentative" not in node.run("ip", "address"), 5, "usable addresses")
    return node
