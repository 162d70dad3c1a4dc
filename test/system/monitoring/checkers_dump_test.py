"""keepalived_check.data is keepalived 2.2.7's, byte for byte."""

import pathlib
import signal

import pytest

from lab import dumps, keepalived
from lab.balancer import Balancer
from lab.daemon import OPTIONS
from lab.laboratory import Laboratory

TEXT = (pathlib.Path(__file__).parents[2] / "data/check_dump.conf").read_text()
FILE = "/tmp/keepalived_check.data"
# The checks of the service under ha_suspend never run.
SUSPENDED = 3


def dump(node):
    file = node.namespace.path(FILE)
    file.unlink(missing_ok=True)
    node.daemon.signal(signal.SIGUSR1)
    node.lab.watch.until(lambda: file.exists() and dumps.is_complete(FILE, file.read_text()), 20, f"{FILE} written")
    return dumps.masked(file.read_text())


def settled_dump(binary, directory):
    """The dump once every check has run."""
    directory.mkdir()
    with Laboratory() as lab:
        balancer = Balancer(lab, binary, directory)
        node = balancer.node
        balancer.serve("127.0.1.1", b"HTTP/1.0 200 OK\r\n\r\nis ok\n")
        node.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=test",
                 "-keyout", "/run/lab/ca.key", "-out", "/run/lab/ca.pem")
        node.namespace.write("/run/lab/load", "-2\n")
        node.namespace.write("/run/lab/out", "1\n")
        balancer.start(TEXT, (*OPTIONS, "--no-syslog")).wait_logged("Startup complete", 20)
        node.daemon.wait_logged("Activating healthchecker", 20)
        for _ in range(100):
            lab.watch.observe(0.2)
            if (first := dump(node)).count("Has run = no") == SUSPENDED:
                break
        node.daemon.stop()
        balancer.kernel.close()
        return first


def test_the_checkers_dump_matches_keepalived_byte_for_byte(binaries, tmp_path):
    if keepalived.is_2_3(binaries):
        pytest.skip("the dump has the form of keepalived 2.2.7")
    ours, theirs = (settled_dump(binaries[kind], tmp_path / kind) for kind in ("ours", "keepalived"))
    assert ours == theirs, dumps.difference(theirs, ours)
