"""BFD sessions with our daemon and with keepalived, and the instances that track them."""

import signal

import pytest

from lab import config, keepalived
from lab.config import bfd_session as session
from lab.daemon import OPTIONS
from lab.health import assert_health_agrees
from lab.operator_view import Operator


def tracking_instance(*track, lines=(), priority=100):
    return config.instance(f"priority {priority}", "advert_int 0.1", *lines, config.block("track_bfd", *track),
                           config.block("virtual_ipaddress", "10.9.0.100/24"))


def wait_session_up(node, within=10):
    node.daemon.wait_logged(r"\(b1\) Entering Up state", within)


def pair(lab, binaries, other="keepalived"):
    return lab.node("a", binaries["ours"]), lab.node("b", binaries[other])


def child(node, kind):
    """Of a child process, in the namespace of its node."""
    return node.run("cat", f"/run/{kind}.pid").strip()


@pytest.mark.parametrize("other", ("ours", "keepalived"))
@pytest.mark.parametrize("addresses, lines", ((("10.9.0.1", "10.9.0.2"), ()), (("fd00:9::1", "fd00:9::2"), ())),
                         ids=("IPv4", "IPv6"))
def test_a_bfd_session_is_up_until_the_neighbour_is_gone(lab, binaries, other, addresses, lines):
    a, b = pair(lab, binaries, other)
    a.start(config.whole(session(addresses[1], f"source_ip {addresses[0]}", *lines)))
    b.start(config.whole(session(addresses[0], f"source_ip {addresses[1]}", *lines)))
    wait_session_up(a)
    wait_session_up(b)
    b.daemon.kill()
    a.daemon.wait_logged(r"\(b1\) Expired after \d+ ms \(\d+ usec overdue\)")
    a.daemon.wait_logged(r"\(b1\) Entering Down state \(Local diagnostic - Control Detection Time Expired")


@pytest.mark.parametrize("track, before, after", (("b1 weight 20", 100, 120), ("b1 weight -20", 80, 100),
                                                  ("b1 weight 20 reverse", 100, 80), ("b1 weight -20 reverse", 120, 100)))
def test_a_weighted_track_bfd_changes_the_priority_with_the_session_state(lab, binaries, track, before, after):
    a, b = pair(lab, binaries)
    a.start(config.whole(session("10.9.0.2"), tracking_instance(track)))
    last = lambda: lab.capture.adverts()[-1:]
    lab.watch.until(lambda: [advert.priority for advert in last()] == [before], 10, "the first priority")
    b.start(config.whole(session("10.9.0.1")))
    lab.watch.until(lambda: [advert.priority for advert in last()] == [after], 10, "the other priority")


def test_losing_an_unweighted_bfd_session_is_a_fault(lab, binaries):
    a, b = pair(lab, binaries)
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1")))
    a.daemon.wait_state("FAULT")
    b.start(config.whole(session("10.9.0.1")))
    a.daemon.wait_state("MASTER")
    b.daemon.kill()
    a.daemon.wait_logged(r"VRRP_Instance\(VI_1\) Tracked BFD instance b1 is DOWN")
    a.wait_lacks("10.9.0.100")


@pytest.mark.parametrize("kind", ("vrrp", "bfd"))
def test_a_crash_of_a_child_process_is_not_treated_as_a_lost_bfd_session(lab, binaries, kind):
    a, b = pair(lab, binaries, "ours")
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1")))
    b.start(config.whole(session("10.9.0.1")))
    a.wait_holds("10.9.0.100")
    known = len(a.daemon.log)
    a.run("kill", "-KILL", child(a, kind))
    a.daemon.wait_logged("Respawning")
    lab.watch.until(lambda: sum("(b1) Entering Up state" in line for line in a.daemon.log[known:]) or kind == "vrrp", 10, "the session")
    a.wait_holds("10.9.0.100")
    assert not [line for line in a.daemon.log[known:] if "FAULT" in line or "is DOWN" in line]


def test_losing_the_bfd_session_to_the_master_speeds_up_the_takeover(lab, binaries):
    a, b = pair(lab, binaries)
    instance = lambda priority, *lines: config.instance(f"priority {priority}", "advert_int 1", *lines,
                                                        config.block("virtual_ipaddress", "10.9.0.100/24"))
    a.start(config.whole(session("10.9.0.2", interval=20), instance(254 - 1, "fast_takeover"), version=2))
    b.start(config.whole(session("10.9.0.1", interval=20), instance(254), version=2))
    b.wait_holds("10.9.0.100")
    wait_session_up(a)
    a.daemon.wait_state("BACKUP")
    lab.wait_adverts(2, "b")
    b.cut()
    a.daemon.wait_logged("BFD session to master 10.9.0.2 is down")
    a.wait_holds("10.9.0.100", within=1)


@pytest.mark.extra_tools
def test_a_bfd_port_in_use_is_not_fatal(lab, binaries, tmp_path):
    a, _ = pair(lab, binaries)
    holder = a.run("sh", "-c", "python3 -c 'import signal,socket; s=socket.socket(socket.AF_INET, socket.SOCK_DGRAM); "
                   "s.bind((\"\", 3784)); print(1, flush=True); signal.pause()' >/dev/null 2>&1 & echo $!")
    lab.watch.until(lambda: ":3784" in a.run("ss", "-lun"), 10, "somebody at the port")
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1")))
    a.daemon.wait_logged("BFD cannot listen on port 3784")
    a.wait_holds("10.9.0.100")
    operator = Operator(binaries["ours"], tmp_path)
    problem = assert_health_agrees(operator, a, "shortage", tmp_path)
    assert problem["text"] == "BFD cannot listen on port 3784: Address already in use; its sessions count as up"
    a.run("kill", holder.strip())
    a.daemon.wait_logged("BFD is now listening on port 3784", 15)
    lab.watch.poll(lambda: "cannot listen" not in operator.ask(a, "health")[1], 10, "the end of the warning")


def test_tracked_sessions_count_as_up_when_bfd_is_disabled(lab, binaries):
    a, _ = pair(lab, binaries)
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1")), options=(*OPTIONS, "--no_bfd"))
    a.daemon.wait_logged("BFD is switched off")
    a.wait_holds("10.9.0.100")


def test_bfd_sessions_appear_in_the_dumps(lab, binaries):
    a, b = pair(lab, binaries)
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1 weight 20")))
    b.start(config.whole(session("10.9.0.1")))
    a.daemon.wait_logged("Tracked BFD instance b1 is UP")
    a.daemon.signal(signal.SIGUSR1)
    a.daemon.wait_logged("Printing BFD data for process")
    read = lambda name: a.run("cat", f"/tmp/{name}", check=False)
    lab.watch.until(lambda: "local state = Up" in read("keepalived_bfd.data"), 5, "the dump")
    assert "   Neighbor IP = 10.9.0.2" in read("keepalived_bfd.data")
    lab.watch.until(lambda: "   Bfd is up" in read("keepalived.data"), 5, "the other dump")
    assert "     b1: weight 20" in read("keepalived.data")


def tracking_pair(lab, binaries):
    """Node a is master as long as its session with node b is up."""
    a, b = pair(lab, binaries, "ours")
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1")))
    b.start(config.whole(session("10.9.0.1")))
    a.wait_holds("10.9.0.100")
    a.daemon.wait_state("MASTER")
    return a, b, a.daemon.states()


def times_up(node):
    return sum("(b1) Entering Up state" in line for line in node.daemon.log)


@pytest.mark.parametrize("remaining", (session("10.9.0.77"), ""), ids=("changed", "the last one removed"))
def test_a_bfd_session_removed_by_a_reload_causes_no_fault_on_the_neighbour(lab, binaries, remaining):
    a, b, states = tracking_pair(lab, binaries)
    b.reload(config.whole(remaining))
    a.daemon.wait_logged(r"\(b1\) Entering Down state .*Administratively Down")
    lab.wait_adverts(40)
    b.reload(config.whole(session("10.9.0.1")))
    lab.watch.until(lambda: times_up(a) == 2, 10, "the session is up again")
    assert a.daemon.states() == states


@pytest.mark.parametrize("tracker", ("ours", "keepalived"))
@pytest.mark.parametrize("options", ((), ("--handover=1",)), ids=("plain", "no successor"))
def test_the_bfd_neighbour_treats_a_stopped_daemon_as_a_failure(lab, binaries, tracker, options):
    a, b = lab.node("a", binaries[tracker]), lab.node("b", binaries["ours"])
    a.start(config.whole(session("10.9.0.2"), tracking_instance("b1")))
    b.start(config.whole(session("10.9.0.1")), options=(*OPTIONS, *options))
    a.wait_holds("10.9.0.100")
    b.daemon.stop()
    a.wait_lacks("10.9.0.100")
    assert not a.daemon.logged("Administratively Down")


def begin_handover(node):
    node.daemon.signal(signal.SIGTERM)
    node.daemon.wait_parent_exit()
    return node.daemon


@pytest.mark.parametrize("routers", ("", tracking_instance("b1", priority=50)), ids=("BFD alone", "with VRRP"))
def test_neither_bfd_end_treats_a_handover_as_a_failure(lab, binaries, routers):
    a, b = pair(lab, binaries, "ours")
    text = config.whole(session("10.9.0.1", interval=200), routers)
    a.start(config.whole(session("10.9.0.2", interval=200), tracking_instance("b1")))
    b.start(text, options=(*OPTIONS, "--handover=20"))
    a.daemon.wait_state("MASTER")
    wait_session_up(b)
    states = a.daemon.states()
    old = begin_handover(b)
    lab.wait_adverts(15, "a")
    b.start(text)
    old.wait_exit()
    lab.watch.until(lambda: times_up(a) == 2, 10, "the session is up again")
    lab.wait_adverts(40, "a")
    assert a.daemon.logged("Administratively Down") and a.daemon.states() == states
    assert "FAULT" not in b.daemon.states()


def test_a_handover_logs_no_change_of_priority_for_a_session_that_is_up(lab, binaries):
    a, b = pair(lab, binaries, "ours")
    text = config.whole(session("10.9.0.1"), tracking_instance("b1 weight 10"))
    a.start(config.whole(session("10.9.0.2")))
    b.start(text, options=(*OPTIONS, "--handover=20")).wait_logged("Startup complete")
    lab.watch.until(lambda: any(advert.priority == 110 for advert in lab.capture.adverts()), 10, "the session's weight")
    old = begin_handover(b)
    b.start(text).wait_logged("after a handover")
    old.wait_exit()
    assert not b.daemon.logged("Changing effective priority from 0")


def test_keepalived_can_start_while_the_bfd_process_waits_for_a_successor(lab, binaries):
    a, b = pair(lab, binaries, "ours")
    a.start(config.whole(session("10.9.0.2")))
    b.start(config.whole(session("10.9.0.1")), options=(*OPTIONS, "--handover=20"))
    wait_session_up(b)
    old = begin_handover(b)
    b.start(config.whole(session("10.9.0.1")), binary=keepalived.IN_NODE)
    old.wait_exit()
    wait_session_up(b)
    assert b.daemon.exit_code is None


def test_a_session_keeps_its_state_when_a_reload_changes_its_source(lab, binaries):
    a, _, states = tracking_pair(lab, binaries)
    a.reload(config.whole(session("10.9.0.2", "source_ip 10.9.0.1"), tracking_instance("b1")))
    lab.watch.until(lambda: times_up(a) == 2, 10, "the new session is up")
    lab.wait_adverts(3)
    assert a.daemon.states() == states


def test_a_session_begins_when_a_reload_removes_passive(lab, binaries):
    a, b = pair(lab, binaries, "ours")
    a.start(config.whole(session("10.9.0.2", "passive")))
    b.start(config.whole(session("10.9.0.1", "passive")))
    a.daemon.wait_logged("Startup complete")
    a.reload(config.whole(session("10.9.0.2")))
    wait_session_up(a)


def test_a_link_local_session_follows_a_recreated_interface(lab, binaries):
    """Both ends of the link are in one namespace, so the two sessions are each other's neighbours."""
    a, _ = pair(lab, binaries)

    def make_link():
        a.run("sh", "-ec", "ip link add one type veth peer name two; ip link set one up; ip link set two up;"
              "ip address add fe80::1/64 dev one nodad; ip address add fe80::2/64 dev two nodad")
    make_link()
    a.start(config.whole(session("fe80::2%one", "source_ip fe80::1"),
                         session("fe80::1%two", "source_ip fe80::2", name="b2")))
    wait_session_up(a)
    a.run("ip", "link", "delete", "one")
    a.daemon.wait_logged(r"\(b1\) Entering Down state")
    make_link()
    lab.watch.until(lambda: times_up(a) == 2, 10, "the session is up again")


def test_more_sessions_than_the_soft_limit_of_open_files_come_up(lab, binaries):
    a, b = pair(lab, binaries)
    silent = (session(f"10.9.0.{number}", name=f"silent{number}") for number in range(100, 200))
    a.start(config.whole(*silent, session("10.9.0.2")), prefix=("prlimit", "--nofile=64:1024"))
    b.start(config.whole(session("10.9.0.1")))
    wait_session_up(a)


def test_losing_the_bfd_session_of_one_member_speeds_up_the_takeover_of_its_sync_group(lab, binaries):
    a, b = pair(lab, binaries)
    a.run("ip", "address", "add", "10.9.1.1/24", "dev", "eth0")
    b.run("ip", "address", "add", "10.9.1.2/24", "dev", "eth0")

    def group(number, priority, *lines):
        members = (config.instance(f"priority {priority}", "advert_int 2", f"mcast_src_ip 10.9.{net}.{number}", *lines,
                                   config.block("virtual_ipaddress", f"10.9.{net}.100/24"), name=f"VI_{net + 1}", vrid=51 + net)
                   for net in (0, 1))
        return config.whole(session(f"10.9.0.{3 - number}", interval=50), *members,
                            config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2")), version=2)
    b.start(group(2, 254))
    b.wait_holds("10.9.1.100", within=15)
    a.start(group(1, 253, "fast_takeover"))
    wait_session_up(a)
    lab.wait_adverts(4, "b")
    b.cut()
    a.wait_holds("10.9.1.100", within=2)


def test_the_neighbour_does_not_notice_a_restart_of_the_bfd_process(lab, binaries):
    a, b = pair(lab, binaries, "ours")
    a.start(config.whole(session("10.9.0.2", multiplier=20), tracking_instance("b1")))
    b.start(config.whole(session("10.9.0.1", multiplier=20), tracking_instance("b1", priority=50)))
    a.wait_holds("10.9.0.100")
    b.daemon.wait_logged("Tracked BFD instance b1 is UP")
    b.run("kill", "-KILL", child(b, "bfd"))
    lab.watch.until(lambda: times_up(b) == 2, 10, "the session is resumed")
    lab.wait_adverts(3, "a")
    assert not a.daemon.logged("Entering Down")


def test_the_bfd_neighbour_treats_a_killed_parent_process_as_a_failure(lab, binaries):
    a, b, _ = tracking_pair(lab, binaries)
    wait_session_up(b)
    b.run("kill", "-KILL", child(b, "keepalived"))
    a.daemon.wait_logged(r"\(b1\) Expired after")
    a.wait_lacks("10.9.0.100")
