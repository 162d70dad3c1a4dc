"""`keepalivedctl -H ... reload` over OpenSSH: its order and its refusals."""

import signal

import pytest

from lab import balancer, config, ssh_site
from lab.ipvs_stand_in import IpvsStandIn
from lab.namespace import only_child, signal_each
from system.support.reload_site import OTHER_VIP, TRACK, VIP, Site, check, files, password, states
from system.support.ssh_cluster import CTL, Cluster

pytestmark = [pytest.mark.extra_tools, pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle()))]


@pytest.mark.parametrize("count", [2, 3])
def test_a_new_vip_reaches_the_backups_first(lab, binaries, count):
    site = Site(lab, binaries, files(), count)
    site.edit(files(vips=(VIP, OTHER_VIP)))
    order = ", then ".join(node.name for node in reversed(site.nodes))
    status, text = site.reload("--dry-run")
    assert status == 0 and f"order: {order}\n" in text and f"lb1: VI_1  {OTHER_VIP}/24 is added" in text, text
    assert site.reloaded() == []
    status, text = site.reload()
    assert status == 0 and text.endswith(f"lb2: reloaded\nlb1: reloaded\nThe new file runs on {site.hosts.replace(',', ', ')}.\n"), text
    site.origin.wait_holds(OTHER_VIP)
    assert site.moves() == [] and site.copies() == []


@pytest.mark.parametrize("count", [2, 3])
def test_a_new_check_that_fails_stops_at_the_first_backup_also_in_a_second_run(lab, binaries, count):
    site = Site(lab, binaries, files(), count)
    site.edit(files(TRACK, before=check("/bin/false")))
    status, text = site.reload()
    last = site.nodes[-1].name
    assert status == 1 and f"{last} is CRITICAL: VI_1" in text and f"-H {site.hosts} reload --force" in text, text
    assert site.report()["result"] == "node_critical"
    assert site.reloaded() == [last] and site.moves() == []
    site.edit(files(TRACK, before=check("/bin/true", "rise 2")))
    assert site.report()["result"] == "done" and site.moves() == []


@pytest.mark.parametrize("count", [2, 3])
def test_a_new_password_reaches_all_nodes_together_although_a_login_is_slow(lab, binaries, count):
    site = Site(lab, binaries, files(password("old")), count)
    site.nodes[1].namespace.write(f"{ssh_site.HOME}/.bashrc", "echo Welcome; sleep 6\n")
    site.edit(files(password("new")))
    report = site.report()
    assert (report["result"], report["mode"], states(report)) == ("done", "together", ["reloaded"] * count), report
    assert site.moves() == []


def test_an_edited_check_gets_the_time_to_reach_its_verdict_and_an_interrupt_undoes_it(lab, binaries):
    site = Site(lab, binaries, files(TRACK, before=check("/bin/true", "interval 3", "fall 3")))
    site.edit(files(TRACK, before=check("/bin/false", "interval 3", "fall 3")))
    command = site.begin(site.hosts, "reload")
    command.wait_output("waiting for the checks of lb2")
    signal_each([only_child(command.pid)], signal.SIGINT)
    status, text = command.result()
    assert status == 1 and "interrupted.\nThe edit is undone. The last good copy runs on lb1, lb2," in text, text
    report = site.report()
    assert (report["result"], report["nodes"][1]["checks"][0]["state"]) == ("check_fails", "failed"), report
    assert site.reloaded() == ["lb2"] and site.moves() == []


def test_maintenance_of_the_backup_does_not_hide_a_check_that_fails(lab, binaries):
    site = Site(lab, binaries, files())
    site.nodes[1].run(CTL, "maintenance", "on")
    site.edit(files(TRACK, before=check("/bin/false")))
    assert site.report()["result"] == "node_critical" and site.reloaded() == ["lb2"]


def test_a_check_that_fails_only_on_a_master_without_a_backup_is_undone(lab, binaries):
    site = Site(lab, binaries, files())
    site.nodes[1].run(CTL, "maintenance", "on")
    site.edit(files(TRACK, before=check("/bin/false")), site.nodes[:1])
    status, text = site.reload()
    assert status == 1 and "is broken: lb1 is CRITICAL: VI_1 is in fault" in text and "Still wrong" not in text, text
    assert site.moves() == [("lb1", False), ("lb1", True)]


def test_a_foretold_fault_of_a_master_without_a_backup_changes_nothing(lab, binaries):
    site = Site(lab, binaries, files())
    site.nodes[1].run(CTL, "maintenance", "on")
    site.origin.run("ip", "link", "add", "down0", "type", "veth")
    site.edit(files(config.block("track_interface", "down0")), site.nodes[:1])
    status, text = site.reload()
    assert status == 1 and "None of these nodes can take over from lb1, where VI_1 would be in FAULT" in text, text
    assert site.reloaded() == [] and site.moves() == []


def test_a_warning_or_an_older_fault_stops_nothing(lab, binaries):
    broken = config.instance("priority 10", config.block("track_interface", "down0"), config.block("virtual_ipaddress", OTHER_VIP),
                             name="VI_2", vrid=52)
    dynamic = config.block("global_defs", "dynamic_interfaces") + broken
    site = Site(lab, binaries, files(TRACK, before=check("/bin/false", "weight -60") + dynamic))
    site.edit(files(TRACK, before=check("/bin/false again", "weight -60") + dynamic))
    status, text = site.reload()
    assert status == 0 and "lb2: warning: the check chk fails" in text and site.moves() == [], text
    assert "lb1: warning: it is still CRITICAL: VI_2 is in fault" in text and "Next: The cluster is still not healthy" in text, text


def test_an_edit_of_both_kinds_needs_force(lab, binaries):
    site = Site(lab, binaries, files(password("old")))
    site.edit(files(password("new"), TRACK, before=check("/bin/true")))
    status, text = site.reload()
    assert status == 1 and "No node was reloaded.\nNext: Make two edits" in text and site.reloaded() == [], text
    assert site.report("--force")["result"] == "done" and site.moves() == []


@pytest.mark.lengthy
def test_a_forced_edit_that_has_lost_the_vip_can_be_taken_back_without_force(lab, binaries):
    old = files(password("old"), TRACK, before=check("/bin/true"))
    site = Site(lab, binaries, old)
    site.edit(files(password("new"), TRACK, before=check("/bin/false")))
    assert site.report("--force")["result"] == "no_master"
    site.edit(old)
    assert site.report()["result"] == "done"
    site.origin.wait_holds(VIP)


def test_nothing_changes_unless_every_node_can_take_part(lab, binaries):
    site = Site(lab, binaries, files(password("longer_than_eight")))
    site.edit(files(password("another_long_one")), site.nodes[:1])
    report = site.report("--force")
    assert (report["result"], states(report)) == ("files_conflict", ["not_reloaded", "unchanged"]), report
    site.edit(files(password("new")))
    assert site.report(hosts="lb1,lb2,away")["result"] == "no_answer"
    assert site.report(hosts="lb2")["result"] == "unnamed_node"
    site.edit(files(password("new"), "priorty 7"), site.nodes[1:])
    status, text = site.reload("--force")
    assert status == 1 and "did you mean `priority`" in text and "lb2 would refuse its file" in text, text
    site.edit(files(password("new")))
    site.rewrite_answers(site.nodes[1], r's/,"checks":\{[^}]*\}//')
    assert site.report("--force")["result"] == "unsupported_node"
    assert site.reloaded() == []


def test_a_node_that_cannot_undo_is_refused_by_name_unless_the_edit_is_forced(lab, binaries):
    site = Site(lab, binaries, files())
    site.edit(files(vips=(VIP, OTHER_VIP)))
    site.wrap_ctl(site.nodes[1], """[ "$1" != /internal/node ] || exit 2\n$real "$@" | sed 's/,"can_undo":true//'""")
    status, text = site.reload()
    assert status == 1 and "lb2 runs a release" in text and "cannot undo" in text and site.reloaded() == [], text
    assert site.report("--force")["result"] == "done" and site.running() == ["file", "file"]


def test_a_new_error_between_the_files_is_refused_and_an_old_one_is_not(lab, binaries):
    weak = check("/bin/true", "weight -10")
    site = Site(lab, binaries, files(TRACK, before=weak))
    site.edit(files(TRACK, before=weak, vips=(VIP, OTHER_VIP)), site.nodes[:1])
    report = site.report()
    assert report["result"] == "new_error" and OTHER_VIP in report["reasons"][0] and site.reloaded() == [], report
    site.edit(files(TRACK, before=weak, vips=(VIP, OTHER_VIP), step=40))
    assert site.report()["result"] == "done"


def test_only_the_new_warnings_of_a_file_are_printed(lab, binaries):
    old = "include /nowhere/old.conf\n"
    site = Site(lab, binaries, files("nopreempt", "nopreempt", before=old))
    site.edit(files("nopreempt", "nopreempt", "garp_master_delay 3", "garp_master_delay 4", before=old + "include /nowhere/new.conf\n"))
    status, text = site.reload("--dry-run")
    warnings = [line for line in text.splitlines() if line.startswith("lb2: ") and ": warning: " in line]
    assert status == 0 and len(warnings) == 2 and "new.conf" in warnings[0] and "garp_master_delay" in warnings[1], text


def test_the_dry_run_tells_the_time_of_an_election(lab, binaries):
    site = Site(lab, binaries, files())
    site.edit(files(vrid=52))
    assert "The edit costs an election: its VIPs do not answer for about 3.4 s.\n" in site.reload("--dry-run")[1]
    assert "after an election of 3.4 s" in site.origin.run(CTL, "reload", "--dry-run")
    assert site.report()["result"] == "done" and site.moves() == [("lb1", False), ("lb1", True)]


def test_a_vip_is_not_removed_from_its_clients_nor_taken_from_another_host(lab, binaries):
    site = Site(lab, binaries, files(vips=(VIP, OTHER_VIP)))
    site.edit(files(vips=(VIP, OTHER_VIP, "10.9.0.3")))
    printer = lab.node("printer")
    assert site.report()["result"] == "address_in_use"
    site.edit(files())
    with site.listen(site.origin), site.connect(printer, OTHER_VIP):
        assert site.report()["result"] == "has_clients" and site.reloaded() == []
    status, text = site.reload()
    assert status == 0 and f"not verified: {OTHER_VIP}: all files drop it" in text, text


def test_nothing_changes_beside_keepalived(lab, binaries):
    cluster = Cluster(lab, binaries, "ours", "keepalived")
    cluster.start(files()(1), files()(2))
    status, text, _ = cluster.ctl("lb1,lb2", "reload")
    assert status == 1 and "lb2 runs keepalived\nNo node was reloaded.\n" in text, text


def test_key_files_that_differ_change_nothing(lab, binaries):
    site = Site(lab, binaries, files())
    site.edit(files(config.block("auth_hmac", "key 1 file:/run/lab/key", "active_key 1")))
    for node in site.nodes:
        node.namespace.write("/run/lab/key", node.name * 12, 0o600)
    report = site.report()
    assert report["result"] == "files_conflict" and "auth_hmac" in report["reasons"][0], report
    site.nodes[1].namespace.write("/run/lab/key", "lb1" * 12, 0o600)
    assert site.report()["result"] == "done" and site.moves() == []


@pytest.mark.lengthy
def test_a_backup_that_was_not_named_undoes_the_edit_when_it_becomes_a_second_master(lab, binaries):
    site = Site(lab, binaries, files(password("old")), 3)
    site.edit(files(password("new")))
    status, text = site.reload(hosts="lb1,lb2")
    assert status == 1 and "lb1 is CRITICAL" in text and "10.9.0.3" in text and "The edit is undone" in text, text
    site.nodes[2].wait_lacks(VIP)
    report = site.report()
    assert (report["result"], report["next"]) == ("done", ""), report


def test_a_check_that_stops_keepalived_does_not_reach_the_master(lab, binaries):
    site = Site(lab, binaries, files())
    for node in site.nodes:
        node.namespace.write("/run/lab/stop", "#!/bin/sh\nkill $(cat /run/keepalived.pid)\n", 0o755)
    site.edit(files(TRACK, before=check("/run/lab/stop", "user root")))
    status, text = site.reload()
    assert status == 1 and "The last good copy runs on lb1," in text and "returns on lb2" in text, text
    assert "lb1" not in site.reloaded() and site.moves() == []


def test_a_daemon_that_stops_before_its_reload_has_ended_is_lost_and_has_refused_nothing(lab, binaries):
    site = Site(lab, binaries, files())
    backup = site.nodes[1]
    # The suspended child keeps the reload open. Without --force, it would prevent the reload.
    site.wrap_ctl(backup, '[ "$*" = "reload --json" ] || exec $real "$@"\nkill -STOP $(cat /run/vrrp.pid)\nexec $real "$@" --force')
    site.edit(files(vips=(VIP, OTHER_VIP)))
    command = site.begin(site.hosts, "reload", "--force")
    backup.daemon.wait_logged("Reloading", 60)
    backup.daemon.signal(signal.SIGTERM)
    status, text = command.result()
    assert status == 1 and "lb2 has stopped during its reload.\n" in text and "refused" not in text, text
    assert "It is unknown which file runs on lb2.\n" in text and site.reloaded() == [], text


@pytest.mark.parametrize("options", [(), ("--force",)], ids=["trial", "forced"])
def test_a_connection_that_breaks_at_the_reload_is_opened_again(lab, binaries, options):
    site = Site(lab, binaries, files(password("old")))
    site.wrap_ctl(site.nodes[1], """request=$(cat)
case "$* $request" in "reload --json "|*'"load"'*) ! mkdir /run/lab/once || kill -KILL 0 ;; esac
printf %s "$request" | $real "$@" """)
    site.edit(files(password("new")))
    assert site.report(*options)["result"] == "done" and site.nodes[1].namespace.path("/run/lab/once").exists()


@pytest.mark.parametrize("rule", ["true", '[ "${1##*/}" = keepalivedctl ]'], ids=["all", "only-keepalivedctl"])
def test_another_user_reloads_through_sudo(lab, binaries, rule):
    site = Site(lab, binaries, files())
    other = site.nodes[1]
    other.namespace.write(f"{ssh_site.BIN}/id", "#!/bin/sh\necho 1000\n", 0o755)
    other.namespace.write(f"{ssh_site.BIN}/sudo", f'#!/bin/sh\nshift\n{rule} || exit 1\nPATH=/usr/bin:/bin\nexec "$@"\n', 0o755)
    site.edit(files(vips=(VIP, OTHER_VIP)))
    assert site.report()["result"] == "done"


def test_directors_stop_at_a_check_that_empties_the_service_and_go_on_if_one_server_is_down(lab, binaries, tmp_path):
    kernels = {}

    def with_table(number):
        (tmp_path / str(number)).mkdir()
        kernel = kernels[number] = IpvsStandIn(tmp_path / str(number))
        return {balancer.LIBRARY: kernel.environment["LD_PRELOAD"], balancer.KERNEL: kernel.environment["IPVS_STAND_IN"]}

    def director(port, *servers):
        probe = f"TCP_CHECK {{\n connect_port {port}\n retry 2\n delay_before_retry 1\n }}"
        return files(before=balancer.service(f"{VIP} 80", probe, *servers))

    # The nodes' sshd stands in for the real server.
    site = Site(lab, binaries, lambda number: director(22, "172.31.2.2:80")(number), binds=with_table, prefix=balancer.PRELOADED)
    site.edit(director(23, "172.31.2.2:80"))
    status, text = site.reload()
    assert status == 1 and "lb2 is CRITICAL" in text and "lost its quorum" in text and f"not verified: {VIP}" in text, text
    assert site.reloaded() == ["lb2"] and kernels[1].servers(f"tcp {VIP}:80") == {"172.31.2.2:80": 1}
    site.edit(director(22, "172.31.2.2:80", "127.0.1.2:80"))
    status, text = site.reload()
    assert status == 0 and "lb2: warning: the check of [127.0.1.2]:tcp:80" in text and site.moves() == [], text
