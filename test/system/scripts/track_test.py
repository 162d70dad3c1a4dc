"""Tracked files, processes and flapping links: what they do to priority and state."""

import os
import signal

import pytest

from lab import config, keepalived
from lab.daemon import OPTIONS
from system.support.handovers import HANDOVER, restart

NUMBER = "/run/lab/number"
ADDRESS = config.V3.virtual_address


def tracking_file(*lines, track="tf", priority=100):
    own = config.pair_instance(config.V3, 1, priority, config.block("track_file", track))
    return config.whole(config.block("track_file tf", f"file {NUMBER}", *lines), own)


def write(node, text):
    """Writes in place, as most programs do."""
    node.namespace.path(NUMBER).write_text(text)


def wait_priority(node, priority, within=8):
    def seen():
        adverts = node.lab.capture.adverts(node=node.name)
        return bool(adverts) and adverts[-1].priority == priority
    node.lab.watch.until(seen, within, f"adverts of priority {priority}")


@pytest.mark.parametrize("lines, track, text, priority", (
    (("weight 1",), "tf", "5", 105),
    (("weight 2",), "tf", " 7 and words\n", 114),
    (("weight 2",), "tf weight -3", "10", 70),
    (("weight 1 reverse",), "tf", "10", 90),
    (("weight 1",), "tf", "0x10", 116),
    (("weight 1",), "tf", "-20", 80),
    (("weight 1",), "tf", "300", 254),
    (("weight 1",), "tf", "-200", 1),
    (("weight 1",), "tf", "no number", 100),
    ((), "tf", "4", 104),
))
def test_a_tracked_files_value_times_its_weight_is_added_to_the_priority(subject, lines, track, text, priority):
    subject.start(tracking_file(*lines, track=track))
    wait_priority(subject, 100)
    write(subject, text)
    wait_priority(subject, priority)
    subject.lab.wait_adverts(2)
    assert subject.lab.capture.adverts()[-1].priority == priority


def test_a_tracked_file_may_be_replaced_or_removed_by_a_rename(subject):
    subject.start(tracking_file("weight 1"))
    wait_priority(subject, 100)
    subject.namespace.write(NUMBER, "6")
    wait_priority(subject, 106)
    subject.run("mv", NUMBER, NUMBER + ".away")
    wait_priority(subject, 100)
    subject.run("mv", NUMBER + ".away", NUMBER)
    wait_priority(subject, 106)
    subject.run("rm", NUMBER)
    wait_priority(subject, 100)


def test_a_tracked_file_may_be_a_symbolic_link(subject):
    subject.run("sh", "-c", f"mkdir /run/state; echo 0 > /run/state/value; ln -s /run/state/value {NUMBER}")
    subject.start(tracking_file("weight 1"))
    wait_priority(subject, 100)
    subject.namespace.path("/run/state/value").write_text("6")
    wait_priority(subject, 106)


def test_an_out_of_range_value_in_a_tracked_file_changes_nothing(subject):
    subject.start(tracking_file("weight 1"))
    write(subject, "4")
    wait_priority(subject, 104)
    write(subject, "99999999999")
    subject.daemon.wait_logged(f"Invalid number 99999999999 read from {NUMBER} - ignoring")
    subject.lab.wait_adverts(2)
    wait_priority(subject, 104)


@pytest.mark.parametrize("lines, track, bad, good", (
    (("weight 0",), "tf", "1", "0"),
    (("weight 0",), "tf weight 0 reverse", "0", "1"),
    (("weight 1",), "tf", "-254", "0"),
))
def test_a_tracked_file_with_a_fault_value_causes_a_fault_until_it_changes(subject, lines, track, bad, good):
    write(subject, good)
    subject.start(tracking_file(*lines, track=track))
    subject.wait_holds(ADDRESS)
    write(subject, bad)
    subject.daemon.wait_state("FAULT")
    subject.wait_lacks(ADDRESS)
    write(subject, good)
    subject.wait_holds(ADDRESS)


@pytest.mark.parametrize("before, init, after", (
    (None, "init_file 7", "7"),
    (None, "init_file", "0"),
    ("3", "init_file 7", "3"),
    ("3", "init_file 7 overwrite", "7"),
))
def test_a_tracked_file_is_initialised_at_start(subject, before, init, after):
    if before is not None:
        write(subject, before)
    subject.start(tracking_file("weight 1", init))
    wait_priority(subject, 100 + int(after))
    assert subject.namespace.path(NUMBER).read_text().strip() == after


@pytest.mark.parametrize("before, priority", ((None, 107), ("3", 103)), ids=("missing", "present"))
def test_a_reload_writes_a_new_init_file_only_if_it_is_missing(node, before, priority):
    if before is not None:
        write(node, before)
    node.start(config.pair(config.V3, 1, 90)).wait_state("MASTER")
    node.reload(tracking_file("weight 1", "init_file 7 overwrite"))
    wait_priority(node, priority)


def test_a_reload_does_not_write_a_tracked_file_that_was_deleted(node):
    node.start(tracking_file("weight 1", "init_file 7"))
    wait_priority(node, 107)
    node.namespace.path(NUMBER).unlink()
    node.reload(tracking_file("weight 1", "init_file 7", priority=90))
    wait_priority(node, 90)
    assert not node.namespace.path(NUMBER).exists()


def test_a_handover_writes_the_init_file_that_it_adds(node):
    node.start(config.pair(config.V3, 1, 100), HANDOVER).wait_state("MASTER")
    _, new = restart(node, tracking_file("weight 1", "init_file 7"), OPTIONS)
    new.wait_logged("resumed as MASTER with priority 107")


@pytest.mark.parametrize("hands_over", (False, True))
def test_a_backup_whose_priority_is_raised_waits_for_its_new_check(node, peer, hands_over):
    peer.start(config.pair(config.V3, 2, 90)).wait_state("MASTER")
    node.start(config.pair(config.V3, 1, 80), HANDOVER).wait_logged("follows 10.9.0.2")
    check = config.block("vrrp_script chk", "script \"/bin/sh -c 'sleep 3; exit 1'\"", "interval 10")
    text = config.whole(check, config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk")))
    if hands_over:
        restart(node, text, OPTIONS)
    else:
        node.reload(text)
    node.daemon.wait_state("FAULT")
    assert not node.lab.capture.adverts(node=node.name)


def test_a_new_vrrp_process_does_not_overwrite_an_init_file(node):
    daemon = node.start(tracking_file("weight 1", "init_file 7 overwrite"))
    daemon.wait_state("MASTER")
    assert node.namespace.path(NUMBER).read_text() == "7\n"
    node.namespace.write(NUMBER, "9\n")
    os.kill(daemon.child(), signal.SIGKILL)
    daemon.wait_states(["BACKUP", "MASTER"] * 2, 20)
    assert node.namespace.path(NUMBER).read_text() == "9\n"


def test_without_its_directory_a_file_is_not_tracked(request, subject, binaries):
    own = config.pair_instance(config.V3, 1, 100, config.block("track_file", "tf"))
    subject.start(config.whole(config.block("track_file tf", "file /run/nowhere/number", "weight 0"), own))
    subject.wait_holds(ADDRESS)
    if request.node.callspec.params["subject"] == "keepalived" and keepalived.is_2_3(binaries):
        assert subject.daemon.logged(r"realpath\(\) error 2 .* for tf") and subject.daemon.logged("track file tf not found, ignoring")
    else:
        assert subject.daemon.logged("Track file directory for tf does not exist - removing")


def test_a_file_system_without_inotify_is_refused(node):
    own = config.pair_instance(config.V3, 1, 100, config.block("track_file", "tf"))
    node.start(config.whole(config.block("track_file tf", "file /proc/loadavg", "weight 0"), own))
    node.wait_holds(ADDRESS)
    assert node.daemon.logged("Track file tf is not tracked: its file system does not support inotify")


def test_a_reload_changes_what_is_tracked(node):
    write(node, "5")
    node.start(tracking_file("weight 1"))
    wait_priority(node, 105)
    node.reload(tracking_file("weight 3"))
    wait_priority(node, 115)
    node.namespace.write(NUMBER + "2", "8")
    node.reload(tracking_file("weight 1").replace(NUMBER, NUMBER + "2"))
    wait_priority(node, 108)
    write(node, "9")
    node.reload(tracking_file("weight 1"))
    wait_priority(node, 109)


def tracking_process(*lines, track="tp", priority=100):
    own = config.pair_instance(config.V3, 1, priority, config.block("track_process", track))
    return config.whole(config.block("vrrp_track_process tp", *lines), own)


def sleeper(node, seconds):
    """Starts a process that can be ended, and returns its pid in the namespace."""
    return node.run("sh", "-c", f"sleep {seconds} >/dev/null 2>&1 & echo $!").strip()


def test_processes_are_counted_without_process_events(node):
    """A node is a container and receives no process events, so the daemon polls /proc."""
    node.start(tracking_process("process sleep 4711", "weight 10", "quorum 2"))
    wait_priority(node, 100)
    assert node.daemon.logged("looking at all processes every 1 s")
    pids = [sleeper(node, 4711) for _ in range(2)]
    sleeper(node, 4712)
    wait_priority(node, 110)
    node.run("kill", pids[0])
    wait_priority(node, 100)


def test_a_missing_tracked_process_is_a_fault(node):
    pid = sleeper(node, 4711)
    node.start(tracking_process("process sleep", "full_command"))
    node.wait_holds(ADDRESS)
    node.run("kill", pid)
    node.daemon.wait_state("FAULT")
    assert node.daemon.logged(r"fault: tracked process \(tp\)")


def test_a_terminated_tracked_process_counts_only_after_terminate_delay(node):
    pid = sleeper(node, 4711)
    node.start(tracking_process("process sleep 4711", "weight 10", "terminate_delay 2"))
    wait_priority(node, 110)
    node.run("kill", pid)
    node.lab.watch.observe(1.5)
    again = sleeper(node, 4711)
    node.lab.watch.observe(2.5)
    assert node.lab.capture.adverts()[-1].priority == 110
    node.run("kill", again)
    wait_priority(node, 100)


def delayed(line, *lines):
    own = config.pair_instance(config.V3, 1, 100, *lines)
    return config.whole(config.block("interface_up_down_delays", line), own)


def flapping(node):
    node.run("ip", "link", "add", "track0", "type", "veth", "peer", "name", "track1")
    for link in ("track0", "track1"):
        node.run("ip", "link", "set", link, "up")


TRACK = config.block("track_interface", "track0 weight -30")


def test_a_vmac_uses_the_up_down_delays_of_its_base_interface(subject):
    subject.start(delayed("eth0 2 0", "use_vmac"))
    subject.wait_holds(ADDRESS)
    subject.daemon.wait_state("MASTER")
    states = subject.daemon.states()
    subject.cut()
    subject.lab.watch.until(lambda: "NO-CARRIER" in subject.run("ip", "link", "show", "vrrp.51"), 5, "the carrier is lost")
    subject.reconnect()
    subject.lab.wait_adverts(2)
    assert subject.daemon.states() == states
    subject.cut()
    subject.daemon.wait_state("FAULT")


def test_a_tracked_interface_that_does_not_exist_is_a_fault_until_it_appears(node):
    node.start(config.pair(config.V3, 1, 100, config.block("track_interface", "d0")))
    node.daemon.wait_state("FAULT")
    node.run("sh", "-ec", "ip link add d0 type veth peer name d1; ip link set d0 up; ip link set d1 up")
    node.wait_holds(ADDRESS)


def test_a_unicast_node_that_leaves_fault_announces_its_own_address(subject):
    """Its peer may have lost its ARP entry, and would not be heard before the master down timer expires."""
    subject.start(config.pair(config.PROTOCOLS[4], 1, 100))
    subject.wait_holds(ADDRESS)
    subject.cut()
    subject.daemon.wait_state("FAULT")
    subject.lab.capture.clear()
    subject.reconnect()
    subject.lab.watch.until(lambda: subject.lab.capture.announcements("10.9.0.1"), 5, "the own address is announced")


def test_a_link_outage_shorter_than_the_down_delay_is_ignored(subject):
    flapping(subject)
    subject.start(delayed("track0 2 0.5", TRACK))
    subject.wait_holds(ADDRESS)
    subject.run("ip", "link", "set", "track1", "down")
    subject.lab.watch.observe(0.6)
    subject.run("ip", "link", "set", "track1", "up")
    subject.lab.watch.observe(2.2)
    assert {advert.priority for advert in subject.lab.capture.adverts()} == {100}
    subject.run("ip", "link", "set", "track1", "down")
    wait_priority(subject, 70)
    subject.run("ip", "link", "set", "track1", "up")
    wait_priority(subject, 100)


def test_a_check_that_is_a_link_runs_under_the_name_of_the_link(node):
    """As with Debian's pidof, the link and the program are in different directories."""
    node.run("ln", "-s", config.SHELL, "/run/lab/other-name")
    node.namespace.write("/run/lab/body", "grep -q ^/run/lab/other-name /proc/$$/cmdline\n")
    script = config.block("vrrp_script chk", 'script "/run/lab/other-name /run/lab/body"', "weight 20")
    node.start(config.whole(script, config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk")),
                            globals_=("script_user root",)))
    wait_priority(node, 120)
