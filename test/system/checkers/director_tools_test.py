"""What keepalivedctl does and shows on a director that is in trouble."""

import json
import os
import re
import signal
import subprocess

import pytest

from lab.balancer import ONE, THREE, TWO, Balancer, service
from system.support.keepalivedctl import CTL, ctl, ctl_beside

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


def test_the_status_has_the_sorry_server_and_the_kinds_of_failure(balancer):
    def reported():
        return json.loads(ctl(balancer.node, "--json", "servers")[1])[0]
    balancer.serve("127.0.1.2", b"HTTP/1.0 503 Busy\r\n\r\n")
    balancer.serve("127.0.1.3", lambda connection: connection.makefile().read())
    check = "HTTP_GET {\n url {\n path /\n }\n retry 0\n connect_timeout 2\n }"
    balancer.start(service(SERVICE, check, ONE, TWO, THREE, more=" sorry_server 127.0.1.9 80"))
    balancer.wait({"127.0.1.9:80": 1})
    balancer.watch.poll(lambda: "sorry_server" in reported(), 10, "the sorry server is reported")
    assert [tuple(one["failure"].values()) for one in reported()["servers"]] == [("refused", 0), ("status", 503), ("timeout", 0)]
    assert re.search(r"127.0.1.9:80 +sorry +1 +0 ", ctl(balancer.node, "servers")[1])
    assert "127.0.1.9" not in ctl(balancer.node, "--csv", "servers")[1] + ctl(balancer.node, "metrics")[1]
    balancer.serve("127.0.1.1", b"HTTP/1.0 200 OK\r\n\r\n")
    balancer.watch.poll(lambda: "sorry_server" not in reported(), 10, "the sorry server is gone")
    assert "failure" not in reported()["servers"][0]
