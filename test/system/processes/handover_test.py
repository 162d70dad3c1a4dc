"""Restarts with --handover: the new daemon continues with the old one's state, unnoticed by the network."""

import dataclasses
import os
import signal
import socket

import pytest

from lab import config
from lab.daemon import OPTIONS
from lab.echo_client import EchoClient
from system.support.handovers import HANDOVER, restart

FAST = dataclasses.replace(config.V3, interval=0.01)
# Adverts every 10 ms need realtime scheduling.
PUNCTUAL = ("vrrp_rt_priority 50", "vrrp_rlimit_rttime 1000000")
ADDRESS = FAST.virtual_address
SCRIPT = config.block("vrrp_script chk", 'script "/usr/bin/true"', "interval 1")
OTHER = config.instance("priority 120", "advert_int 1", config.block("virtual_ipaddress", "10.9.0.101/24"),
                        name="VI_2", vrid=52)


def whole(node, priority, *blocks, lines=("nopreempt",), protocol=config.V3):
    tracked = (*lines, config.block("track_script", "chk"))
    return config.whole(SCRIPT, config.pair_instance(protocol, node.number, priority, *tracked), *blocks,
                        globals_=PUNCTUAL if protocol is FAST else ())


def longest_silence(adverts):
    stamps = [advert.stamp for advert in adverts]
    return max(later - earlier for earlier, later in zip(stamps, stamps[1:]))


def hand_over_many_times(lab, node, peer, count, slack):
    node.start(whole(node, 200, protocol=FAST), options=HANDOVER)
    node.wait_holds(ADDRESS)
    peer.start(whole(peer, 100, protocol=FAST))
    peer.daemon.wait_state("BACKUP")
    client = lab.node("client")
    lab.watch.until(lambda: len(lab.capture.announcements()) >= 5, 5, "the first burst")
    node.addresses.changes.clear()
    lab.capture.clear()
    prober = EchoClient(client.namespace, ADDRESS)
    try:
        for _ in range(count):
            old, new = restart(node, whole(node, 200, protocol=FAST))
            new.wait_logged(r"\(VI_1\) resumed as MASTER")
            old.wait_logged("Handed over to process")
            assert old.wait_exit() == 0
            lab.wait_adverts(5, node.name)
    finally:
        prober.close()
    lab.watch.drain()
    adverts = lab.capture.adverts()
    # The limit comes first, because a silence also makes the peer advertise.
    assert longest_silence([advert for advert in adverts if advert.node == node.name]) < 2.5 * FAST.interval * slack
    assert {advert.node for advert in adverts} == {node.name}
    assert {advert.priority for advert in adverts} == {200}
    assert not node.addresses.changes
    # Exactly one more burst follows five seconds after the takeover, from whichever process runs then. Its last two
    # rounds come later, and end with that process or with the test.
    assert len(lab.capture.announcements()) in (0, 3, 4, 5)
    assert peer.daemon.states() == ["BACKUP"]
    echoes = lab.capture.echoes()
    asked = {echo.sequence for echo in echoes[:-20] if not echo.reply}
    answered = {echo.sequence for echo in echoes if echo.reply}
    assert len(asked) > 10 * count and asked <= answered


@pytest.mark.alone
def test_ten_restarts_under_fast_adverts_are_invisible_to_peers(lab, node, peer, slack):
    hand_over_many_times(lab, node, peer, 10, slack)


@pytest.mark.alone
@pytest.mark.long
def test_a_hundred_restarts_under_fast_adverts_are_invisible_to_peers(lab, node, peer, slack):
    hand_over_many_times(lab, node, peer, 100, slack)


def test_a_backup_and_a_sync_group_keep_their_states_across_a_handover(lab, node, binaries):
    peer = lab.node("b", binaries["ours"])
    group = config.block("vrrp_sync_group G", config.block("group", "VI_1", "VI_2"))
    node.start(whole(node, 200, OTHER, group), options=HANDOVER)
    node.wait_holds("10.9.0.101")
    peer.start(whole(peer, 100, OTHER), options=HANDOVER)
    peer.daemon.wait_states(["BACKUP"])
    for one, state in ((node, "MASTER"), (peer, "BACKUP")):
        old, new = restart(one, whole(one, 200 if one is node else 100, OTHER, *((group,) if one is node else ())))
        new.wait_logged(rf"\(VI_1\) resumed as {state}")
        assert old.wait_exit() == 0
    lab.wait_adverts(10)
    assert node.daemon.states() == peer.daemon.states() == []
    stamps = [advert.stamp for advert in lab.capture.adverts(node=node.name) if advert.vrid == 52]
    assert min(later - earlier for earlier, later in zip(stamps, stamps[1:])) < 0.95, "one out of turn"


# Sends a message of the dialogue, and waits for the end of the connection. It prints the replies and then the addresses.
UNKNOWN_SUCCESSOR = """
import socket, subprocess, sys
with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as successor:
    successor.connect("\\0sempervivum-handover:/run/vrrp.pid")
    successor.send(bytes([int(sys.argv[1])]))
    print([reply[0] for reply in iter(lambda: successor.recv(4096), b"")], flush=True)
subprocess.run(["ip", "address"], check=True)
"""
RELOAD, RELOADED, CLAIM = 1, 2, 8


@pytest.mark.parametrize(("message", "replies"), ((CLAIM, []), (RELOAD, [RELOADED])), ids=("claim", "configuration"))
def test_a_successor_that_is_not_understood_gets_no_state_and_is_kept_waiting_until_the_vip_is_gone(node, message, replies):
    old = node.start(whole(node, 200), options=(*OPTIONS, "--handover=60"))
    node.wait_holds(ADDRESS)
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    received, addresses = node.run("/usr/bin/python3", "-c", UNKNOWN_SUCCESSOR, str(message)).split("\n", 1)
    assert received == str(replies) and ADDRESS not in addresses
    old.wait_exit()
    assert old.logged("sent 0 priority") and not old.logged("Handed over")


def test_a_handover_applies_a_changed_configuration_like_a_reload(node):
    node.start(whole(node, 200, OTHER), options=HANDOVER)
    node.wait_holds("10.9.0.101")
    node.wait_holds(ADDRESS)
    old, new = restart(node, whole(node, 150).replace(ADDRESS, "10.9.0.77"))
    new.wait_logged(r"\(VI_1\) resumed as MASTER")
    old.wait_exit()
    node.wait_lacks("10.9.0.101")
    node.wait_lacks(ADDRESS)
    node.wait_holds("10.9.0.77")
    assert new.stop_without_successor() == 0
    node.wait_lacks("10.9.0.77")


def test_without_a_successor_the_daemon_stops_normally(lab, node, peer):
    node.start(whole(node, 200), options=(*OPTIONS, "--handover=1"))
    node.wait_holds(ADDRESS)
    peer.start(whole(peer, 100))
    peer.daemon.wait_state("BACKUP")
    node.daemon.signal(15)
    node.daemon.wait_logged("No new process took over")
    node.wait_lacks(ADDRESS)
    lab.wait_master(peer.name)
    assert lab.capture.adverts(node=node.name)[-1].priority == 0
    assert node.daemon.wait_exit() == 0


@pytest.mark.parametrize("options", (HANDOVER, OPTIONS), ids=("handover", "plain"))
def test_a_successor_that_comes_too_late_waits_for_the_stop_of_the_old_process(node, options):
    text = whole(node, 200, lines=("use_vmac", "no_accept", 'notify_stop "/usr/bin/sleep 2"'))
    old = node.start(text, options=(*OPTIONS, "--handover=1"))
    node.wait_holds(ADDRESS)
    stopping = old.child()
    old.signal(signal.SIGTERM)
    old.wait_logged("No new process took over")
    os.kill(stopping, signal.SIGSTOP)
    try:
        new = node.start(text, options=options)
        new.wait_logged("Starting VRRP child process")
        node.lab.watch.observe(1)
    finally:
        os.kill(stopping, signal.SIGCONT)
    old.wait_exit()
    new.wait_state("MASTER")
    node.wait_holds(ADDRESS)
    assert "keepalived" in node.run("nft", "list", "tables")
    assert node.run("cat", "/proc/sys/net/ipv4/conf/eth0/arp_ignore").strip() == "1"
    new.stop_without_successor()


def test_a_handover_waits_for_a_slow_successor(lab, node):
    """A process that has locked the pid file stands for a successor that has yet to connect."""
    old = node.start(whole(node, 200), options=(*OPTIONS, "--handover=60"))
    node.wait_holds(ADDRESS)
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    node.run("sh", "-c", "cp /usr/bin/flock /tmp/keepalived && echo $$ > /run/vrrp.pid && exec /tmp/keepalived /run/vrrp.pid sleep 3")
    node.start(whole(node, 200), options=HANDOVER).wait_logged("resumed as MASTER")
    assert not old.logged("No new process took over")
    node.daemon.stop_without_successor()


def test_stopping_the_systemd_service_ends_the_wait_for_a_successor(lab, node):
    """systemd keeps our socket across a restart and closes it at a stop."""
    manager = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    manager.bind(str(node.namespace.path("/run/lab/notify")))
    manager.settimeout(10)
    node.start(whole(node, 200), options=(*OPTIONS, "--handover=60"), prefix=("env", "NOTIFY_SOCKET=/run/lab/notify"))
    line = stored_line(manager)
    node.wait_holds(ADDRESS)
    node.daemon.signal(15)
    node.daemon.wait_parent_exit()
    lab.wait_adverts(20, node.name)
    os.close(line)
    node.daemon.wait_logged("No new process took over")
    node.wait_lacks(ADDRESS)
    assert node.daemon.wait_exit() == 0
    manager.close()


def stored_line(manager):
    while True:
        text, files, _, _ = socket.recv_fds(manager, 4096, 1)
        if text.startswith(b"FDSTORE=1"):
            return files[0]


def test_kernel_settings_are_restored_by_the_last_daemon(node):
    setting = "/proc/sys/net/ipv4/conf/eth0/promote_secondaries"
    before = node.run("cat", setting).strip()
    node.run("sh", "-c", f"echo 0 > {setting}")
    text = whole(node, 200, lines=("nopreempt", "promote_secondaries"))
    node.start(text, options=HANDOVER)
    node.wait_holds(ADDRESS)
    assert node.run("cat", setting).strip() == "1", before
    old, new = restart(node, text)
    new.wait_logged("resumed as MASTER")
    old.wait_exit()
    assert node.run("cat", setting).strip() == "1"
    assert new.stop_without_successor() == 0
    assert node.run("cat", setting).strip() == "0"
