"""The daemon works without the system calls and socket options of recent kernels."""

import pathlib
import sys

import pytest

from lab import config, old_kernel

SCRIPT = config.block("vrrp_script chk", 'script "/usr/bin/test -e /run/lab/good"', "interval 1")
TRACKED = config.block("track_script", "chk")


def start(node, kind, text):
    node.namespace.write("/run/lab/old_kernel.py", pathlib.Path(old_kernel.__file__).read_text())
    return node.start(text, prefix=(sys.executable, "/run/lab/old_kernel.py", kind))


@pytest.mark.parametrize("kind", ("3.10", "runtime"))
def test_scripts_and_reloads_work_on_an_old_kernel(node, kind):
    address = config.V3.virtual_address
    node.run("touch", "/run/lab/good")
    start(node, kind, config.whole(SCRIPT, config.pair_instance(config.V3, 1, 100, TRACKED)))
    node.wait_holds(address)
    node.run("rm", "/run/lab/good")
    node.daemon.wait_state("FAULT")
    node.reload(config.pair(config.V3, 1, 100))
    node.daemon.wait_logged("Reload complete")
    node.daemon.wait_state("MASTER")
    assert node.daemon.stop() == 0


def test_the_log_names_the_cause_when_threads_cannot_start(node):
    start(node, "runtime", config.pair(config.V3, 1, 100))
    node.daemon.wait_logged("Cannot start a thread .*seccomp.*clone3.*Operation not permitted")


def test_an_ipv6_instance_becomes_master_on_an_old_kernel(lab, node):
    protocol = config.PROTOCOLS[2]
    start(node, "3.10", config.pair(protocol, 1, 100))
    node.wait_holds(protocol.virtual_address)
    lab.wait_adverts(3)
    assert not node.daemon.logged("cannot")


def test_scripts_inherit_no_descriptors_on_an_old_kernel(node):
    node.namespace.write("/run/lab/list", "#!/bin/sh\nexec ls /proc/self/fd >/run/lab/open\n")
    node.run("chmod", "755", "/run/lab/list")
    start(node, "3.10", config.whole(config.pair_instance(config.V3, 1, 100, "notify_master /run/lab/list")))
    listed = node.namespace.path("/run/lab/open")
    node.lab.watch.until(lambda: listed.exists() and listed.read_text(), 10, "the script has run")
    # The fourth is the directory that ls reads.
    assert listed.read_text().split() == ["0", "1", "2", "3"]
