"""What `keepalivedctl reload` says after "reloaded"."""

import json

import pytest

from lab import config
from lab.balancer import ONE, Balancer, service, tcp
from lab.daemon import BINARY, CONFIG, OPTIONS
from system.support.keepalivedctl import CTL, ctl, ctl_beside, wait_health
from system.support.status_setups import MASTER, started

WAIT = "The other nodes should wait"


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/etc", "/usr/local"))


def checked(command, *lines):
    script = config.block("vrrp_script chk", f'script "{command}"', *lines)
    instance = config.pair_instance(config.V3, 1, 200, config.block("track_script", "chk"))
    return config.whole(script, instance, globals_=("enable_script_security", "script_user root"))


def reload(node, text, *words):
    node.namespace.write(CONFIG, text)
    return ctl(node, "reload", *words)


def test_a_new_check_that_fails_is_reported_and_one_that_passes_is_not(node):
    started(node).wait_state("MASTER")
    assert reload(node, checked("/bin/true")) == (0, "reloaded\n", "")
    status, output, remarks = reload(node, checked("/bin/false"))
    assert (status, output) == (0, "reloaded\n")
    assert "the check chk fails: exit status 1" in remarks and "VI_1 is in fault" in remarks and WAIT in remarks, remarks


def test_changed_adverts_are_reported(node):
    started(node).wait_state("MASTER")
    status, output, remarks = reload(node, MASTER.replace("router_id 51", "router_id 52"))
    assert (status, output) == (0, "reloaded\n") and "has changed the adverts of VI_1" in remarks and WAIT not in remarks
    summary = json.loads(reload(node, MASTER, "--json")[1])
    assert summary == {"ok": True, "problems": [], "changed_adverts": ["VI_1"], "checks": [], "critical": [], "ignored_files": []}


def test_the_first_failure_of_an_edited_check_is_reported_before_fall_is_reached(node):
    started(node, checked("/bin/true", "interval 60", "fall 3")).wait_state("MASTER")
    status, _, remarks = reload(node, checked("/bin/false", "interval 60", "fall 3"))
    assert status == 0 and "the check chk has failed" in remarks and WAIT in remarks, remarks
    assert node.daemon.states()[-1] == "MASTER"


def test_a_check_is_tried_again_with_a_shorter_timeout(node):
    started(node, checked("/bin/sleep 0.6", "interval 1", "timeout 20")).wait_state("MASTER")
    status, output, _ = reload(node, checked("/bin/sleep 0.6", "interval 1", "timeout 0.1"), "--json")
    assert status == 0 and [(one["name"], one["state"]) for one in json.loads(output)["checks"]] == [("chk", "failed")]


def test_the_wait_for_a_slow_check_ends_and_a_service_manager_does_not_wait(node):
    started(node).wait_state("MASTER")
    status, _, remarks = reload(node, checked("/bin/sleep 100", "interval 200"))
    assert status == 0 and "the check chk has no result yet" in remarks and WAIT in remarks, remarks
    node.namespace.write(CONFIG, checked("/bin/sleep 101", "interval 200"))
    assert node.run("sh", "-c", f"MAINPID=$(cat /run/keepalived.pid) {CTL} reload --force") == "reloaded\n"


def test_a_fault_without_a_check_is_reported(node):
    started(node).wait_state("MASTER")
    lines = "unicast_src_ip 10.9.0.77", config.block("unicast_peer", "10.9.0.2")
    status, _, remarks = reload(node, config.pair(config.V3, 1, 200, *lines), "--force")
    assert status == 0 and "VI_1 is in fault" in remarks and "put the old file back" in remarks, remarks


def test_removing_the_own_address_from_the_peers_changes_no_adverts(node):
    def with_peers(*peers):
        return config.pair(config.V3, 1, 200, config.block("unicast_peer", *peers))
    started(node, with_peers("10.9.0.1", "10.9.0.2"))
    node.namespace.write(CONFIG, with_peers("10.9.0.2"))
    assert "split brain" not in ctl(node, "reload", "--dry-run")[1]
    assert ctl(node, "reload") == (0, "reloaded\n", "")


def test_an_edited_check_of_a_real_server_that_fails_is_reported(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path, {CTL: ctl_beside(binaries["ours"])})
    with balancer.serve("127.0.1.1"):
        balancer.start(service("192.0.2.1 80", tcp(), ONE)).wait_logged("Startup complete")
        balancer.wait({ONE: 1})
        status, _, remarks = reload(balancer.node, service("192.0.2.1 80", tcp().replace("retry", "connect_port 1\n retry"), ONE))
    assert status == 0 and "[127.0.1.1]:tcp:8001 of [192.0.2.1]:tcp:80 fails" in remarks, remarks
    assert "has lost its quorum" in remarks and WAIT in remarks, remarks


def test_an_edit_of_a_default_file_that_the_daemon_ignores_is_named(node):
    own, ignored = "/etc/keepalived/keepalived.conf", "/usr/local/etc/keepalived/keepalived.conf"
    node.namespace.write(own, MASTER)
    node.namespace.write(ignored, MASTER.replace("priority 200", "priority 7"))
    node.namespace.launch("sh", "-c", f"{BINARY} {' '.join(OPTIONS)} &")
    wait_health(node, "OK, 1 of 1")
    node.run("touch", ignored)
    assert ctl(node, "reload") == (0, "reloaded\n", "") and ctl(node, "health")[0] == 0
    node.namespace.write(ignored, MASTER.replace("priority 200", "priority 210"))
    warning = f"{ignored} has been edited, but the daemon reads {own}"
    assert ctl(node, "reload") == (0, "reloaded\n", f"warning: {warning}\n")
    assert ctl(node, "health")[:2] == (1, f"WARNING, {warning}\n")
    node.namespace.write(own, MASTER.replace("priority 200", "priority 211"))
    assert ctl(node, "reload") == (0, "reloaded\n", "") and ctl(node, "health")[0] == 0
