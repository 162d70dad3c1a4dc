"""keepalivedctl reload --dry-run: what a reload would do, and that it does nothing."""

import json
import os
import re
import signal
import subprocess

import pytest

from lab import config
from lab.balancer import BOTH, ONE, THREE, TWO, Balancer, service, tcp
from system.support.keepalivedctl import CTL, ctl, ctl_beside
from system.support.status_setups import MASTER, started

ADDRESS = config.V3.virtual_address
OTHER = "/run/lab/other.conf"


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def preview(node, text, *words):
    node.namespace.write(OTHER, text)
    return ctl(node, "reload", "--dry-run", OTHER, *words)


def test_a_dry_run_of_an_unchanged_configuration_shows_no_changes(node):
    started(node).wait_state("MASTER")
    assert ctl(node, "reload", "--dry-run")[:2] == (0, "nothing changes\n")
    status, output, _ = preview(node, MASTER.replace("\n", "\n\n"), "--json")
    assert status == 0 and json.loads(output)["changes"] == 0


def test_a_dry_run_predicts_a_failover_without_causing_it(node):
    script = 'notify "/bin/true secret"\n interface'
    started(node, MASTER.replace("interface", script)).wait_state("MASTER")
    status, output, _ = preview(node, MASTER.replace("priority 200", "priority 210\n debug 1").replace(
        f"{ADDRESS}/24", f"{ADDRESS}/24\n10.9.0.77/24"))
    assert status == 0
    assert "VI_1  priority 200 -> 210: stays master, nothing is sent\n" in output
    assert "VI_1  10.9.0.77/24 is added and announced\n" in output
    assert "debug 0 -> 1" in output and output.endswith("1 of 1 instances change\n")
    status, output, _ = preview(node, "vrrp_script chk {\n script /bin/true\n}\n")
    assert re.search(rf"VI_1  is removed: resigns and releases {ADDRESS}/24\nVI_1  runs \S*/true\n", output)
    assert "vrrp_script chk is new" in output and "secret" not in output
    assert node.daemon.states() == ["BACKUP", "MASTER"] and node.daemon.logged("Reloading") is None


def test_a_dry_run_predicts_a_takeover_by_a_backup(lab, node, peer):
    peer.start(config.pair(config.V3, 2, 150))
    lab.wait_master("b")
    text = config.pair(config.V3, 1, 100)
    started(node, text)
    lab.watch.until(lambda: "(150)" in ctl(node)[1], 10, "the master is heard")
    assert ": takes over from 10.9.0.2 (150)\n" in preview(node, text.replace("priority 100", "priority 160"))[1]
    assert ": stays backup\n" in preview(node, text.replace("priority 100", "priority 140"))[1]


@pytest.mark.parametrize("change, why", (
    (("priority 200", "priority much"), "the new configuration has 1 error"),
    (("interface eth0", "interface eth9"), "interface eth9 of vrrp_instance VI_1 does not exist"),
    (("vrrp_instance", "net_namespace x\nvrrp_instance"), "net_namespace can only be changed by a restart")))
def test_a_dry_run_refuses_what_a_reload_would_refuse(node, change, why):
    started(node)
    status, output, error = preview(node, MASTER.replace(*change, 1))
    assert (status, output) == (1, "") and why in error


def test_a_dry_run_predicts_each_known_cause_of_a_fault(node):
    objects = (config.block("vrrp_script bad", "script /bin/false", "weight -5"), config.block("track_file one", "file /run/lab/one"),
               config.block("vrrp_track_process gone", "process no-such-name"))
    group = config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"))

    def text(*lines, more=""):
        other = config.instance("advert_int 0.1", config.block("track_script", "bad"), config.block("virtual_ipaddress", "10.9.0.77/24"),
                                name="VI_2", vrid=77)
        return config.whole(*objects, more, config.pair_instance(config.V3, 1, 200, *lines), other)

    node.run("ip", "link", "add", "uplink", "type", "veth", "peer", "name", "far")
    node.namespace.write("/run/lab/one", "1\n")
    started(node, text())
    node.wait_holds(ADDRESS)
    node.daemon.wait_logged(r"VRRP_Script\(bad\) failed")
    uplink = config.block("track_interface", "uplink")
    enters = "VI_1  enters FAULT and releases its VIPs: "
    for changed, expected in (
            (text(uplink), enters + "tracked interface down (uplink)"),
            (text(config.block("track_file", "one weight 0")), enters + "tracked file (one)"),
            (text(config.block("track_process", "gone")), enters + "tracked process (gone)"),
            (text(config.block("track_script", "bad weight 0")), enters + "tracked script failed (bad)"),
            (text(config.block("track_bfd", "b1"), more=config.bfd_session("10.9.0.2")), enters + "the new BFD session b1 is down"),
            (text().replace("interface eth0", "interface uplink", 1), "VI_1  starts in FAULT: interface down (uplink), no source address"),
            (text(config.block("track_script", "new"), more=config.block("vrrp_script new", "script /bin/true")),
             "VI_1  unknown whether it will be in FAULT"),
            (text().replace("/bin/false", "/bin/true"),
             "vrrp_script bad: script changes\nvrrp_script bad: its result is unknown until it has run\n1 setting changes\n")):
        assert expected in preview(node, changed)[1]
    # A member of a sync group ignores the weighted script, so this reload needs --force.
    assert "would lose the check bad of VI_2" in preview(node, text(uplink, more=group))[2]
    assert "fault of VI_1 in sync group G" in preview(node, text(uplink, more=group), "--force")[1]
    for harmless in (text("use_vmac"), text(config.block("track_interface", "uplink weight -5"))):
        status, output, _ = preview(node, harmless)
        assert status == 0 and "FAULT" not in output
    node.reload(text(uplink))
    node.daemon.wait_logged("VI_1.* FAULT")
    assert "VI_1  leaves FAULT" in preview(node, text())[1]


def test_a_dry_run_names_a_missing_file(node):
    started(node)
    status, _, error = ctl(node, "reload", "--dry-run", "/run/lab/none.conf")
    assert status == 1 and "/run/lab/none.conf" in error
    assert ctl(node, "reload", OTHER)[0] == 2


def test_a_dry_run_lists_removed_servers_with_their_connections(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path, binds={CTL: ctl_beside(binaries["ours"])})
    for number in (1, 2, 3):
        balancer.serve(f"127.0.1.{number}")
    balancer.start(service("192.0.2.1 80", tcp(), ONE, TWO))
    balancer.wait(BOTH)
    balancer.kernel.active[ONE] = 799
    status, output, _ = preview(balancer.node, service("192.0.2.1 80", tcp(), TWO, THREE))
    name = "[192.0.2.1]:tcp:80  "
    assert status == 0
    assert f"{name}[127.0.1.1]:tcp:8001 is removed at once, with 799 connections (no drain_timeout)\n" in output
    assert f"{name}[127.0.1.3]:tcp:8001 is added\n" in output and output.endswith("1 of 1 services change\n")
    assert balancer.kernel.servers("tcp 192.0.2.1:80") == BOTH
    balancer.kernel.close()


def test_two_dry_runs_and_a_reload_succeed_concurrently(node):
    started(node)
    text = MASTER.replace("priority 200", "priority 210")
    node.namespace.write("/run/lab/keepalived.conf", text)
    asked = [subprocess.Popen(node.namespace.command(CTL, "reload", *words), stdout=subprocess.PIPE, text=True)
             for words in (["--dry-run"], [], ["--dry-run"])]
    output = [process.communicate(timeout=60)[0] for process in asked]
    assert [process.returncode for process in asked] == [0, 0, 0]
    assert output[1] == "reloaded\n" and all("priority 200 -> 210" in one or one == "nothing changes\n" for one in output[::2])


def test_a_dry_run_needs_a_running_parent_but_no_child(lab, node, binaries):
    assert ctl(node, "reload", "--dry-run")[::2] == (3, "keepalivedctl: keepalived is not running\n")
    daemon = started(node)
    child = daemon.child()
    os.kill(child, signal.SIGSTOP)
    try:
        # The parent answers, whatever the others do.
        assert ctl(node, "reload", "--dry-run")[:2] == (0, "nothing changes\n")
    finally:
        os.kill(child, signal.SIGCONT)
    older = lab.node("b", binaries["keepalived"], binds={CTL: ctl_beside(binaries["ours"])})
    older.start(config.pair(config.V3, 2, 100)).wait_state("BACKUP")
    assert "it is an older one or Debian's" in ctl(older, "reload", "--dry-run")[2]


def test_a_dry_run_applies_init_fail_only_to_an_instance_that_starts(node):
    started(node).wait_state("MASTER")
    tracking = config.block("track_script", "chk")
    added = config.instance(tracking, config.block("virtual_ipaddress", "10.9.0.77/24"), name="VI_2", vrid=77)
    text = config.block("vrrp_script chk", "script /bin/true", "init_fail") + MASTER.replace("interface", tracking + "interface") + added
    faults = json.loads(preview(node, text, "--json")[1])["faults"]
    assert {one["name"]: one["change"] for one in faults} == {"VI_1": "unknown", "VI_2": "enters"}


def test_a_dry_run_foretells_no_fault_from_the_kept_verdict_of_an_edited_script(node):
    def text(*lines):
        tracking = config.block("track_script", "chk")
        return config.block("vrrp_script chk", *lines) + MASTER.replace("interface", tracking + "interface")
    started(node, text("script /bin/false", "weight -10")).wait_logged(r"VRRP_Script\(chk\) failed")
    (fault,) = json.loads(preview(node, text("script /bin/true"), "--json")[1])["faults"]
    assert fault["change"] == "unknown"
    node.reload(text("script /bin/true"))
    node.daemon.wait_logged(r"VRRP_Script\(chk\) succeeded")
    assert not node.daemon.logged("Entering FAULT")
