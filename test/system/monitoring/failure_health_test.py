"""`keepalivedctl health` names what the daemon has failed to do, for as long as that lasts."""

import contextlib
import re
import time

import pytest

from lab import config
from lab.balancer import ONE, Balancer, service
from lab.daemon import CONFIG
from system.support import strace
from system.support.keepalivedctl import CTL, ctl_beside, wait_health

ADDRESS = config.V3.virtual_address


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def test_a_daemon_that_keeps_restarting_is_a_warning_until_it_gets_ready(node):
    node.namespace.write("/run/lab/check", "#!/bin/sh\nuntil [ -e /run/lab/go ]; do sleep 0.05; done\n", 0o755)
    text = config.whole(config.block("vrrp_script chk", "script /run/lab/check", "timeout 60"),
                        config.pair_instance(config.V3, 1, 150, config.block("track_script", "chk")),
                        globals_=("script_user root",))
    # Two starts are on record already, which saves the test ten seconds.
    now = int(time.monotonic())
    node.namespace.write("/run/vrrp.pid.starts", f"2 {now - 10} {now}\n")
    node.start(text)
    wait_health(node, "OK, waiting")
    node.daemon.stop()
    node.start(text)
    wait_health(node, "WARNING, keepalived has started 4 times")
    node.namespace.write("/run/lab/go", "")
    wait_health(node, "OK")
    assert not node.namespace.path("/run/vrrp.pid.starts").exists()


def test_a_delayed_reload_is_a_warning_until_it_is_complete(node):
    node.start(config.pair(config.V3, 1, 150))
    node.wait_holds(ADDRESS)
    with node.namespace.lease(CONFIG):
        node.reload()
        wait_health(node, f"the reload is delayed: read {CONFIG}")
    node.daemon.wait_logged("Reload complete")
    wait_health(node, "OK")


def test_a_vip_that_cannot_be_removed_is_critical_until_it_is_gone(lab, node, peer):
    node.start(config.pair(config.V3, 1, 150))
    node.wait_holds(ADDRESS)
    vrrp = node.daemon.child()
    # Netlink requests use sendto; adverts and the messages to the parent do not.
    with strace.attached(vrrp, "-o", "/dev/null", "-e", "trace=sendto", "-e", "inject=sendto:error=ENOBUFS"):
        peer.start(config.pair(config.V3, 2, 200))
        peer.wait_holds(ADDRESS)
        wait_health(node, f"CRITICAL, VI_1 cannot remove address {ADDRESS} on eth0")
        assert node.holds(ADDRESS)
    node.wait_lacks(ADDRESS)
    wait_health(node, "CRITICAL", lacking=True)


@pytest.mark.parametrize("subject", ("VI_1", "group G"))
def test_a_notify_script_that_fails_is_a_warning_until_a_reload_removes_it(node, subject):
    def text(*lines):
        if subject == "VI_1":
            return config.pair(config.V3, 1, 150, *lines)
        other = config.instance("advert_int 0.1", config.block("virtual_ipaddress", "10.9.0.77/24"), name="VI_2", vrid=77)
        return config.whole(config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"), *lines),
                            config.pair_instance(config.V3, 1, 150), other)

    node.start(text("notify /bin/true", "notify_master /bin/false"))
    node.daemon.wait_logged(rf"\({subject}\) notify script \S*/false failed: exit status 1")
    warning = f"/false of {subject} failed: exit status 1"
    wait_health(node, warning)
    node.lab.watch.poll(lambda: re.search(r"notify +\S*/false failed", node.run(CTL, "events")), 10, "the event", 0.1)
    node.reload(text("notify_master /bin/false"))
    node.daemon.wait_logged("Reload complete")
    assert warning in node.run(CTL, "health", check=False)
    node.reload(text("notify /bin/true"))
    wait_health(node, "OK")


def test_a_failed_script_of_a_real_server_is_a_warning_until_the_next_one_succeeds(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path, {CTL: ctl_beside(binaries["ours"])})
    node = balancer.node
    check = "notify_down /bin/false\n notify_up /bin/true\n FILE_CHECK {\n track_file number\n weight 0\n }"
    with contextlib.closing(balancer.kernel):
        balancer.start("track_file number {\n file /run/lab/number\n}\n" + service("192.0.2.1 80", check, ONE))
        balancer.wait({ONE: 1})
        node.namespace.write("/run/lab/number", "1\n")
        wait_health(node, "/false of [192.0.2.1]:tcp:80 [127.0.1.1]:tcp:8001 failed: exit status 1")
        lab.watch.poll(lambda: re.search(r"notify +\S*/false failed", node.run(CTL, "events")), 10, "the event", 0.1)
        node.namespace.write("/run/lab/number", "0\n")
        wait_health(node, "OK")
