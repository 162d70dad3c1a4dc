"""Scripts behind a symbolic link that a deploy swaps, as a kubelet does with a ConfigMap."""

import pytest

from lab import config
from lab.balancer import BOTH, ONE, TWO, Balancer, service
from lab.operator_view import Operator
from system.support.script_setups import ADDRESS, HEALTHY, script, set_health, tracking

SCRIPTS, RUNS = "/run/lab/scripts", "/run/lab/runs"
CHECK, RECORD = f"{SCRIPTS}/current/check", f"{SCRIPTS}/current/record"
SECURE = ("script_user root", "enable_script_security")


def deploy(node, version, mode=0o755):
    """Writes a new directory, points the link to it, and deletes the old one."""
    node.namespace.write(f"{SCRIPTS}/{version}/check", f"#!/bin/sh\necho {version} >> {RUNS}\ntest -e {HEALTHY}\n", mode)
    node.namespace.write(f"{SCRIPTS}/{version}/record", f"#!/bin/sh\necho {version} > /run/lab/$1\n", mode)
    node.run("sh", "-ec", f"chmod 755 /run {SCRIPTS} {SCRIPTS}/{version}; cd {SCRIPTS}; old=$(readlink current || true); "
                          f"ln -s {version} new; mv -T new current; rm -rf $old")


def runs(node, version):
    return node.namespace.path(RUNS).read_text().split().count(version)


def start_master(node, text):
    deploy(node, "one")
    set_health(node, True)
    node.start(text)
    node.wait_holds(ADDRESS)


@pytest.mark.parametrize("globals_", ((), SECURE), ids=("plain", "secure"))
def test_a_check_follows_each_deploy_and_still_moves_the_vip(node, binaries, tmp_path, globals_):
    start_master(node, tracking("fall 2", command=CHECK, globals_=globals_))
    for version in ("two", "three"):
        deploy(node, version)
        node.lab.watch.poll(lambda: runs(node, version) >= 2, 10, f"two runs of version {version}")
        assert sum(line == f"Script {CHECK} leads to {SCRIPTS}/{version}/check now" for line in node.daemon.log) == 1
    operator = Operator(binaries["ours"], tmp_path)
    status, tried = operator.ask(node, "try", "chk")
    assert (operator.ask(node, "health")[0], status) == (0, 0) and f"{SCRIPTS}/three/check" in tried
    set_health(node, False)
    node.wait_lacks(ADDRESS)


def test_notify_scripts_and_the_shutdown_script_follow_a_deploy(node):
    own = config.pair_instance(config.V3, 1, 100, f'notify_stop "{RECORD} stopped"')
    start_master(node, config.whole(own, globals_=(f'shutdown_script "{RECORD} shut"',)))
    deploy(node, "two")
    assert node.daemon.stop() == 0
    assert node.run("cat", "/run/lab/stopped", "/run/lab/shut").split() == ["two", "two"]


def test_a_misc_check_follows_a_deploy(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    deploy(balancer.node, "one")
    set_health(balancer.node, True)
    balancer.start(service("192.0.2.1 80", f"MISC_CHECK {{\n misc_path {CHECK}\n }}", ONE, TWO, more=" alpha"))
    balancer.wait(BOTH)
    deploy(balancer.node, "two")
    set_health(balancer.node, False)
    balancer.wait({})


@pytest.mark.parametrize("mode, reason", ((0o777, "is writable by everybody"), (0o644, "not executable")), ids=("unsafe", "plain file"))
def test_a_new_file_that_a_reload_would_refuse_does_not_run(node, binaries, tmp_path, mode, reason):
    start_master(node, tracking("fall 2", command=CHECK, globals_=SECURE))
    deploy(node, "two", mode)
    node.daemon.wait_logged(f"cannot be run: {CHECK} leads to another file now, which is not run: .*{reason}")
    operator = Operator(binaries["ours"], tmp_path)
    node.lab.watch.poll(lambda: reason in operator.ask(node, "health")[1], 10, "a warning")
    deploy(node, "three")
    node.lab.watch.poll(lambda: operator.ask(node, "health")[0] == 0, 10, "the end of the warning")
    assert runs(node, "two") == 0 and runs(node, "three") > 0


def test_an_unsafe_new_file_runs_until_a_reload_enables_script_security(node):
    start_master(node, tracking("fall 2", command=CHECK))
    deploy(node, "two", 0o777)
    node.daemon.wait_logged("two/check now, which is unsafe: .* is writable by everybody")
    deploy(node, "three")
    node.reload(tracking("fall 2", command=CHECK, globals_=SECURE))
    node.daemon.wait_logged("Reloading")
    node.lab.wait_adverts(5)
    deploy(node, "four", 0o777)
    node.daemon.wait_logged("which is not run")
    assert runs(node, "two") > 0 and runs(node, "four") == 0


def test_a_reload_after_a_deploy_keeps_the_count_towards_fall(node):
    text = config.whole(script("fall 20", command=CHECK), config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk")))
    start_master(node, text)
    set_health(node, False)
    deploy(node, "two")
    node.reload()
    node.daemon.wait_logged("Reloading")
    node.lab.watch.poll(lambda: runs(node, "two") >= 3, 10, "three failed runs")
    assert node.daemon.states() == ["BACKUP", "MASTER"]


def test_a_reload_after_a_deploy_does_not_end_a_fault(node):
    deploy(node, "one")
    own = config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk"), f'notify "{RECORD} state"')
    node.start(config.whole(script(command=CHECK), own)).wait_state("FAULT")
    before = node.daemon.states()
    deploy(node, "two")
    node.reload()
    node.daemon.wait_logged("Reloading")
    node.lab.watch.poll(lambda: runs(node, "two") >= 3, 10, "three failed runs")
    assert node.daemon.states() == before
