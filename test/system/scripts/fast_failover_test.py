"""--fast-failover: a closed port runs the track scripts at once, and the backup takes over early.

Most scripts have an interval of a minute, so that only an early run can change their result during a test.
"""

import json
import pathlib
import resource
import socket
import sys

import pytest

from lab import config, old_kernel
from lab.daemon import OPTIONS
from lab.operator_view import Operator

FAST = (*OPTIONS, "--fast-failover=0.05")
VIP = config.V3.virtual_address
DEAD = "/run/lab/dead"


def text(node, priority, weight, interval=60, name="chk", command=f"/usr/bin/test ! -e {DEAD}", protocol=config.V3):
    script = config.block(f"vrrp_script {name}", f'script "{command}"', f"interval {interval}", f"weight {weight}")
    # A master down interval of at least a second keeps a loaded machine from causing a failover.
    lines = (config.block("track_script", name), f"down_timer_adverts {10 if protocol.interval < 1 else 2}")
    return config.whole(script, config.pair_instance(protocol, node.number, priority, *lines), version=protocol.version)


def listen(node, port=80, family=socket.AF_INET):
    with node.namespace.network():
        return socket.create_server(("", port), family=family)


@pytest.fixture
def backup(lab, node, binaries):
    return lab.node("b", binaries["ours"])


def start(node, backup, weight):
    node.start(text(node, 150, weight), options=FAST)
    node.wait_holds(VIP)
    backup.start(text(backup, 100, weight), options=FAST).wait_logged("follows")
    backup.daemon.wait_logged(r"VRRP_Script\(chk\) succeeded")


@pytest.mark.parametrize("weight, family, line", (
    (0, socket.AF_INET, "master 10.9.0.1 resigned: taking over after"),
    (-60, socket.AF_INET6, "preempts 10.9.0.1 at once: its priority fell from 150 to 90, ours is 100")),
    ids=("no weight, IPv4 port", "weight, IPv6 port"))
def test_a_closed_port_moves_the_vip_long_before_the_next_check(lab, node, backup, binaries, tmp_path, weight, family, line):
    # The skew time of version 2 is 609 ms, so the backup's script ends before it.
    v2 = config.PROTOCOLS[0]
    with listen(node, family=family):
        node.start(text(node, 150, weight, protocol=v2), options=FAST)
        backup.start(text(backup, 100, weight, protocol=v2), options=FAST).wait_logged("follows")
        # The master lists the ports for the first time after its first advert.
        lab.wait_adverts(1, node.name)
        node.namespace.write(DEAD, "")
    backup.wait_holds(VIP)
    node.daemon.wait_logged(r"\(VI_1\) port 80 has been closed for 0.05 s: running chk now")
    backup.daemon.wait_logged(line)
    status = json.loads(Operator(binaries["ours"], tmp_path).ask(backup, "show", "--json")[1])
    assert status["instances"][0]["tracked"][0]["early_runs"] == 1


def test_a_service_that_is_dead_on_both_nodes_causes_no_failover(lab, node, backup):
    with listen(node):
        start(node, backup, -60)
        for one in (node, backup):
            one.namespace.write(DEAD, "")
    backup.daemon.wait_logged("Changing effective priority from 100 to 40")
    lab.wait_adverts(15, node.name)
    assert backup.daemon.states() == ["BACKUP"]


def test_a_notify_script_that_restarts_the_service_causes_no_failover(lab, node):
    node.namespace.write("/run/lab/restart", "#!/bin/sh\nread line < /run/lab/restarted\n", mode=0o755)
    node.run("mkfifo", "/run/lab/restarted")
    with listen(node):
        node.start(text(node, 150, 0).replace("track_script", "notify_master /run/lab/restart\ntrack_script"), options=FAST)
        node.wait_holds(VIP)
        lab.wait_adverts(3, node.name)
        node.namespace.write(DEAD, "")
    lab.wait_adverts(10, node.name)
    assert node.daemon.states() == ["BACKUP", "MASTER"]


@pytest.mark.parametrize("grouped", (False, True), ids=("instance", "sync group"))
def test_a_lone_node_is_master_again_as_soon_as_its_service_is_back(lab, node, grouped):
    other = config.instance("priority 120", config.block("virtual_ipaddress", "10.9.0.101/24"), name="VI_2", vrid=52)
    group = f"{other}\nvrrp_sync_group G {{\n group {{\n VI_1\n VI_2\n }}\n}}\n" if grouped else ""
    with listen(node):
        node.start(text(node, 150, 0) + group, options=FAST)
        node.wait_holds(VIP)
        lab.wait_adverts(3, node.name)
        node.namespace.write(DEAD, "")
    node.wait_lacks(VIP)
    node.namespace.path(DEAD).unlink()
    with listen(node):
        node.daemon.wait_logged("chk succeeds again and no other node has taken over")
        node.wait_holds(VIP)


def test_a_reload_that_replaces_a_weighted_script_causes_no_failover(lab, node, backup):
    start(node, backup, 60)
    node.reload(text(node, 150, 60, name="slow", command="/usr/bin/sleep 0.5"))
    node.daemon.wait_logged(r"VRRP_Script\(slow\) succeeded")
    lab.wait_adverts(2, node.name)
    assert {advert.priority for advert in lab.capture.adverts(node=node.name)} == {210}
    assert backup.daemon.states() == ["BACKUP"]


def test_without_sock_diag_the_scripts_run_at_their_interval(node, backup):
    node.namespace.write("/run/lab/old_kernel.py", pathlib.Path(old_kernel.__file__).read_text())
    node.start(text(node, 150, -60, interval=1), options=FAST,
               prefix=(sys.executable, "/run/lab/old_kernel.py", "no-sock-diag"))
    node.wait_holds(VIP)
    backup.start(text(backup, 100, -60), options=FAST).wait_logged("follows")
    backup.daemon.wait_logged(r"VRRP_Script\(chk\) succeeded")
    node.namespace.write(DEAD, "")
    backup.daemon.wait_logged("preempts 10.9.0.1 at once")
    (line,) = (line for line in node.daemon.log if "--fast-failover" in line and "Command line" not in line)
    assert "cannot watch the ports" in line and "Protocol not supported" in line


def test_listening_sockets_are_polled_less_often_if_there_are_thousands(node):
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(limits[0], 8192), max(limits[1], 8192)))
    with node.namespace.network():
        listeners = [socket.create_server(("", port)) for port in range(10000, 14100)]
    try:
        node.start(text(node, 150, 0), options=FAST).wait_logged("4100 sockets are listening, .* every 250 ms")
        node.lab.wait_adverts(2, node.name)
        node.namespace.write(DEAD, "")
        listeners[0].close()
        node.daemon.wait_state("FAULT")
    finally:
        for listener in listeners:
            listener.close()
        resource.setrlimit(resource.RLIMIT_NOFILE, limits)
