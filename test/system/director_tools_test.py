"""What keepalivedctl does and shows on a director that is in trouble."""

import os
import signal
import subprocess

import pytest

from balancer import ONE, Balancer, service
from keepalivedctl import CTL, ctl, ctl_beside

pytestmark = pytest.mark.ours

SERVICE = "192.0.2.1 80"


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path, binds={CTL: ctl_beside(binaries["ours"])})
    yield made
    made.kernel.close()


def test_a_forced_reload_waits_for_a_slow_child(balancer):
    daemon = balancer.start(service(SERVICE, "", ONE))
    daemon.wait_logged("Startup complete", 20)
    checkers = daemon.child("Healthcheck")
    os.kill(checkers, signal.SIGSTOP)
    assert ctl(balancer.node, "reload")[0] == 3
    with subprocess.Popen(balancer.node.namespace.command(CTL, "reload", "--force"), stdout=subprocess.DEVNULL) as forced:
        try:
            daemon.wait_logged("Reloading", 20)
        finally:
            os.kill(checkers, signal.SIGCONT)
        assert forced.wait(60) == 0
