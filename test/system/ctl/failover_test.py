"""Planned moves: `keepalivedctl failover` and `maintenance`, beside our daemon and keepalived."""

import dataclasses
import json
import os
import re
import signal

import pytest

from lab import config
from lab.echo_client import EchoClient, outage
from system.support.keepalivedctl import CTL, Command, ctl_beside

PLAIN = dataclasses.replace(config.PROTOCOLS[0], authentication="")
FAST = config.V3
ADDRESS = PLAIN.virtual_address
MAINTENANCE, HELD = "/var/lib/keepalived/maintenance", "/run/keepalived/held"
# The longest permitted outage while the VIP moves.
MAX_OUTAGE = 0.05
# An interval and a second, and what a command needs.
BACK = 2.5
FEW_CAPABILITIES = ("setpriv", "--bounding-set=-all,+net_admin,+net_raw")


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/var/lib",))


@pytest.fixture(params=("ours", "keepalived"))
def successor(request, lab, node, binaries):
    return lab.node("b", binaries[request.param])


@pytest.fixture
def partner(lab, node, binaries):
    return lab.node("b", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])}, layers=("/var/lib",))


def ctl(node, *words):
    return Command(node, *words).result()


def start_pair(lab, node, successor, protocol=FAST, *lines):
    """The node is master, the other one its backup."""
    node.start(config.pair(protocol, node.number, 200, *lines))
    node.wait_holds(protocol.virtual_address)
    successor.start(config.pair(protocol, successor.number, 100, *lines))
    successor.daemon.wait_state("BACKUP")
    lab.wait_adverts(3, node.name)


def page(node):
    return json.loads(ctl(node, "--json")[1])


def move_under_probes(lab, node, successor, *words):
    """Returns the longest outage while this command moves the VIP, and the command's output."""
    prober = EchoClient(lab.node("client").namespace, ADDRESS)
    try:
        lab.watch.until(lambda: len(lab.capture.echoes()) > 100, 10, "answers before the move")
        begun = lab.capture.echoes()[-1].stamp
        output = ctl(node, *words)
        successor.wait_holds(ADDRESS)
        node.wait_lacks(ADDRESS)
        lab.watch.observe(0.3)
    finally:
        prober.close()
    assert [advert.priority for advert in lab.capture.adverts(node=node.name, since=begun)].count(0) == 2
    return outage(lab.capture.echoes(), begun), output


def test_a_manual_failover_causes_no_outage_and_failback_works(lab, node, successor, slack):
    start_pair(lab, node, successor, PLAIN)
    waited, (status, text) = move_under_probes(lab, node, successor, "failover")
    assert waited < MAX_OUTAGE * slack < PLAIN.skew(100)
    assert status == 0 and re.match(r"VI_1: 10\.9\.0\.2 is master now \(100\), after \d\.\d\d s\n$", text)
    # The node has the higher priority, but is held as backup now.
    lab.wait_adverts(4, successor.name)
    assert "held as backup" in ctl(node)[1]
    assert ctl(node, "failover", "--back") == (0, "VI_1: this node is master\n")
    successor.wait_lacks(ADDRESS)


def test_a_manual_failover_moves_a_vmac_without_an_outage(lab, node, peer, slack):
    start_pair(lab, node, peer, PLAIN, "use_vmac")
    assert move_under_probes(lab, node, peer, "maintenance", "on")[0] < MAX_OUTAGE * slack


def test_the_master_keeps_the_vip_if_no_peer_takes_over(lab, node, peer, slack):
    start_pair(lab, node, peer, PLAIN)
    peer.daemon.kill()
    before, resigned = len(node.addresses.changes), lab.capture.adverts()[-1].stamp
    status, text = ctl(node, "failover", "VI_1")
    assert status == 1 and re.search(r"nobody took over within 2\.\d s: this node is still master", text)
    lab.wait_master(node.name)
    assert lab.capture.adverts()[-1].stamp - resigned < (BACK + PLAIN.interval) * slack
    assert len(node.addresses.changes) == before


def test_two_concurrent_failover_commands_get_the_same_result(lab, node, successor):
    start_pair(lab, node, successor)
    both = [Command(node, "failover") for _ in range(2)]
    assert all(status == 0 and "10.9.0.2 is master" in text for status, text in (one.result() for one in both))
    successor.daemon.wait_state("MASTER")
    assert successor.daemon.states().count("MASTER") == 1


def test_a_killed_client_and_a_reload_do_not_disturb_a_master_that_waits_to_fail_over(node):
    node.start(config.pair(FAST, node.number, 200))
    node.wait_holds(ADDRESS)
    command = Command(node, "failover")
    node.daemon.wait_logged("keeping the VIPs until a peer takes over")
    command.kill()
    other = Command(node, "failover")
    node.reload(config.pair(FAST, node.number, 210))
    assert other.result()[0] == 1
    node.daemon.wait_logged("Reload complete")
    assert node.holds(ADDRESS) and node.daemon.states() == ["BACKUP", "MASTER"]


def test_a_manual_failover_persists_across_a_crash_until_a_reload_removes_the_instance(lab, node, peer):
    start_pair(lab, node, peer)
    assert ctl(node, "failover")[0] == 0
    os.kill(node.daemon.child(), signal.SIGKILL)
    node.daemon.wait_logged("Respawning")
    lab.watch.until(lambda: len(node.daemon.states()) == 4, 10, "it has begun again")
    lab.wait_adverts(10, peer.name)
    assert node.daemon.states()[2:] == ["BACKUP", "BACKUP"] and "held as backup" in ctl(node)[1]
    node.reload(config.pair(FAST, node.number, 200).replace("VI_1", "VI_2").replace("router_id 51", "router_id 52"))
    node.daemon.wait_logged(r"\(VI_2\) Entering MASTER")
    assert not node.namespace.path(HELD).exists()


def test_a_forced_failover_releases_the_vip_although_no_peer_takes_over(lab, node):
    node.start(config.pair(FAST, node.number, 200))
    node.wait_holds(ADDRESS)
    assert ctl(node, "failover", "--force") == (
        0, "VI_1: nobody has taken over: the VIPs are released, and no node is known to have them\n")
    assert not node.holds(ADDRESS)
    lab.watch.observe(2 * FAST.master_down(200))
    assert not node.holds(ADDRESS)
    assert ctl(node, "failover", "--back")[0] == 0
    node.wait_holds(ADDRESS)


def test_invalid_commands_are_refused_and_change_nothing(node):
    assert ctl(node, "failover") == (3, "keepalivedctl: keepalived is not running\n")
    node.start(config.pair(FAST, node.number, config.OWNER)).wait_state("MASTER")
    status, text = ctl(node, "failover")
    assert status == 1 and "cannot be held as backup" in text
    assert ctl(node, "failover", "VI_1", "VI_9") == (
        2, "keepalivedctl: no such instance or sync group: VI_9\n")
    # An empty name, as from an unset variable in a script.
    assert ctl(node, "failover", "")[0] == ctl(node, "maintenance", "on", "")[0] == 2
    assert ctl(node, "maintenance", "of")[0] == ctl(node, "maintenance", "on", "--for=2x")[0] == 2
    assert node.holds(ADDRESS)


def test_maintenance_can_be_set_while_the_daemon_is_stopped_and_survives_a_restart(lab, node):
    assert ctl(node, "maintenance", "on") == (0, "keepalived is not running: it will be in maintenance when it starts\n")
    for _ in range(2):
        node.start(config.pair(FAST, node.number, 200)).wait_state("FAULT")
        assert "VI_1: in maintenance for " in ctl(node, "maintenance")[1]
        assert node.daemon.logged(r"\(VI_1\) fault: maintenance, set by root")
        status, text = ctl(node, "health")
        assert status == 1 and re.match(r"WARNING, maintenance since \d{4}-\d\d-\d\d \d\d:\d\d, set by root\n", text)
        assert (ctl(node, "health", "live")[0], ctl(node, "health", "ready")[0]) == (0, 1)
        assert 'keepalived_vrrp_maintenance{iname="VI_1",intf="eth0",vrid="51"} 1' in ctl(node, "metrics")[1]
        assert page(node)["instances"][0]["maintenance"]["by"] == "root"
        node.daemon.stop()
    node.start(config.pair(FAST, node.number, 200)).wait_state("FAULT")
    assert ctl(node, "maintenance", "off") == (0, "VI_1: back in service\n")
    node.daemon.wait_logged("Maintenance off asked for by user 0")
    node.wait_holds(ADDRESS)
    assert not node.namespace.path(MAINTENANCE).exists()


def test_timed_maintenance_moves_the_vip_first_and_expires(lab, node, successor):
    start_pair(lab, node, successor)
    status, text = ctl(node, "maintenance", "on", "--for=5s")
    assert status == 0 and "10.9.0.2 is master now (100)" in text
    node.daemon.wait_state("FAULT")
    assert node.daemon.states().count("BACKUP") == 1
    assert "maintenance ends in" in ctl(node)[1]
    node.wait_holds(ADDRESS)
    assert not node.namespace.path(MAINTENANCE).exists()


def test_maintenance_does_not_begin_if_no_peer_takes_over(node):
    node.start(config.pair(FAST, node.number, 200))
    node.wait_holds(ADDRESS)
    assert ctl(node, "maintenance", "on")[0] == 1
    assert node.holds(ADDRESS) and not node.namespace.path(MAINTENANCE).exists()
    assert ctl(node, "maintenance", "on", "--force")[0] == 0
    node.wait_lacks(ADDRESS)


def test_maintenance_refuses_a_successor_whose_check_fails(lab, node, successor):
    def text(one, priority, command):
        script = config.block("vrrp_script chk", f'script "/usr/bin/{command}"', "interval 1", "weight -60")
        tracked = config.block("track_script", "chk")
        return config.whole(script, config.pair_instance(FAST, one.number, priority, "down_timer_adverts 10", tracked))
    node.start(text(node, 150, "true"))
    node.wait_holds(ADDRESS)
    successor.start(text(successor, 100, "false")).wait_logged("priority from 100 to 40")
    status, output = ctl(node, "maintenance", "on")
    assert status == 1 and "the checks of 10.9.0.2 seem to fail (priority 40)" in output and "--force" in output
    successor.daemon.wait_states(["BACKUP", "MASTER", "BACKUP"])
    lab.wait_adverts(5, node.name)
    taken_over = next(advert.stamp for advert in lab.capture.adverts() if advert.node == successor.name)
    lab.watch.until(lambda: len(lab.capture.announcements(ADDRESS, taken_over, node.name)) >= 5, 2, "a whole burst after the return")
    assert node.daemon.states() == ["BACKUP", "MASTER"] * 2 and ctl(node, "health")[0] == 0
    assert ctl(node, "maintenance", "on", "--force")[0] == 0
    successor.wait_holds(ADDRESS)


def with_vips(priority, *addresses, name="VI_1", vrid=51):
    return config.instance(f"priority {priority}", "advert_int 0.1", "down_timer_adverts 10", "nopreempt",
                           config.block("virtual_ipaddress", *addresses), name=name, vrid=vrid)


def refuse_a_lacking_successor(master, backup, theirs, words):
    """Returns the output of the command."""
    master.start(config.whole(with_vips(100, "10.9.0.100/24", "10.9.0.101/24")))
    master.wait_holds("10.9.0.101")
    backup.start(config.whole(with_vips(theirs, "10.9.0.100/24"))).wait_logged("follows")
    status, output = ctl(master, *words.split())
    assert status == 1 and f"10.9.0.{backup.number} does not advertise the VIP 10.9.0.101" in output and "--force" in output
    return output


@pytest.mark.parametrize("theirs", (90, 100), ids=("lower", "equal with a lower address"))
@pytest.mark.parametrize("words", ("failover", "maintenance on"))
def test_a_successor_without_one_of_the_vips_is_refused(lab, node, partner, words, theirs):
    assert "this node is master again" in refuse_a_lacking_successor(partner, node, theirs, words)
    node.daemon.wait_states(["BACKUP", "MASTER", "BACKUP"])
    lab.wait_adverts(15, partner.name)
    assert partner.daemon.states() == ["BACKUP", "MASTER"] * 2 and partner.holds("10.9.0.101") and not node.holds("10.9.0.100")
    assert partner.daemon.logged("takes the VIPs back: 10.9.0.1 does not advertise") and ctl(partner, "health")[0] == 0
    assert ctl(partner, *words.split(), "--force")[0] == 0
    partner.wait_lacks("10.9.0.101")


@pytest.mark.parametrize(("words", "theirs"), (("maintenance on", 150), ("failover", 100)), ids=("higher", "equal with a higher address"))
def test_a_refused_successor_that_outranks_this_node_stays_master(lab, node, partner, words, theirs):
    assert "that peer is master, and this node is not" in refuse_a_lacking_successor(node, partner, theirs, words)
    lab.wait_adverts(15, partner.name)
    assert node.daemon.states() == ["BACKUP", "MASTER", "BACKUP"] and partner.daemon.states() == ["BACKUP", "MASTER"]
    assert {advert.priority for advert in lab.capture.adverts(node=node.name)} == {100, 0}
    assert page(node)["instances"][0]["held"] is None and not node.namespace.path(MAINTENANCE).exists()


@pytest.mark.parametrize("words", ("maintenance on", "failover"))
@pytest.mark.parametrize("lacking", (51, 52))
def test_a_sync_group_returns_if_the_successor_lacks_a_vip_of_one_member(lab, node, partner, lacking, words):
    def text(priority, more):
        members = (with_vips(priority, f"10.9.0.{vrid}/24", *(more if vrid == lacking else ()), name=f"VI_{vrid}", vrid=vrid)
                   for vrid in (51, 52))
        return config.whole(*members, config.block("vrrp_sync_group G", config.block("group", "VI_51", "VI_52")))
    node.start(text(100, ["10.9.0.101/24"]))
    node.wait_holds("10.9.0.101")
    partner.start(text(90, []))
    for vrid in (51, 52):
        partner.daemon.wait_logged(rf"\(VI_{vrid}\) follows")
    status, output = ctl(node, *words.split())
    assert status == 1 and output.count("does not advertise the VIP 10.9.0.101") == 2
    lab.wait_adverts(30, node.name)
    assert [(one["state"], one["held"]) for one in page(node)["instances"]] == [("MASTER", None)] * 2
    assert not partner.holds("10.9.0.51") and not partner.holds("10.9.0.52")


def test_the_vips_are_taken_back_from_any_successor_that_lacks_one(lab, node, successor):
    # keepalived drops adverts with other VIPs, unless it knows their sender and has this option.
    def text(priority, *more):
        return config.whole(with_vips(priority, "10.9.0.100/24", *more), globals_=("vrrp_skip_check_adv_addr",))
    node.start(text(100))
    node.wait_holds("10.9.0.100")
    successor.start(text(90)).wait_state("BACKUP")
    lab.wait_adverts(5, node.name)
    node.reload(text(100, "10.9.0.101/24"))
    node.wait_holds("10.9.0.101")
    status, output = ctl(node, "maintenance", "on")
    assert status == 1 and "does not advertise the VIP 10.9.0.101" in output
    successor.daemon.wait_states(["BACKUP", "MASTER", "BACKUP"])
    node.daemon.wait_states(["BACKUP", "MASTER"] * 2)


@pytest.mark.parametrize("words", ("failover", "maintenance on"))
def test_after_a_refusal_the_master_is_the_last_that_is_notified(lab, node, partner, words):
    def start(one, priority, *more):
        one.namespace.write("/run/lab/promoted", "")
        one.namespace.write("/run/lab/promote", "#!/bin/sh\ndate +%s.%N >>/run/lab/promoted\n", 0o755)
        text = with_vips(priority, "10.9.0.100/24", *more).replace("advert_int 0.1", "advert_int 0.3\nnotify_master /run/lab/promote")
        return one.start(config.whole(text, globals_=("script_user root",)))

    def promotions(one):
        return [float(line) for line in one.namespace.path("/run/lab/promoted").read_text().split()]
    start(node, 100, "10.9.0.101/24").wait_state("MASTER")
    start(partner, 90).wait_logged("follows 10.9.0.1")
    assert ctl(node, *words.split())[0] == 1
    lab.watch.poll(lambda: len(promotions(node)) == 2 and promotions(partner), 10, "the scripts of both moves")
    assert promotions(node)[-1] > promotions(partner)[-1]
    node.wait_holds("10.9.0.101")


def test_a_successor_with_more_vips_is_accepted(node, partner):
    node.start(config.whole(with_vips(100, "10.9.0.100/24")))
    node.wait_holds("10.9.0.100")
    partner.start(config.whole(with_vips(90, "10.9.0.101/24", "10.9.0.100/24"))).wait_logged("follows 10.9.0.1")
    assert ctl(node, "maintenance", "on")[0] == 0


def test_failover_on_a_backup_reports_the_hold(lab, node, peer):
    start_pair(lab, peer, node)
    status, output = ctl(node, "failover")
    assert status == 0 and "10.9.0.2 is master already (200); this node is now held as backup" in output
    lab.watch.until(lambda: "now held as backup" in ctl(node, "events")[1], 10, "the hold is an event")


def test_a_hold_passes_to_the_instance_that_replaces_the_held_one(lab, node, peer):
    start_pair(lab, node, peer)
    assert ctl(node, "failover")[0] == 0
    node.reload(config.pair(FAST, node.number, 200, "use_vmac"))
    node.daemon.wait_logged("Reload complete")
    lab.wait_adverts(30)
    assert node.daemon.states().count("MASTER") == 1
    assert ctl(node, "failover", "--back")[0] == 0
    node.wait_holds(FAST.virtual_address)


def test_an_address_owner_that_replaces_a_held_instance_is_not_held(lab, node, peer):
    start_pair(lab, node, peer)
    assert ctl(node, "failover")[0] == 0
    node.reload(config.pair(FAST, node.number, 255, "use_vmac"))
    node.wait_holds(FAST.virtual_address)
    assert "held" not in ctl(node, "show")[1]


def test_a_node_in_maintenance_shows_its_master_while_there_is_one(lab, node, peer):
    start_pair(lab, node, peer)
    assert ctl(node, "maintenance", "on")[0] == 0
    lab.watch.until(lambda: re.search(r" MAINT .* 10\.9\.0\.2 \(100\) ", ctl(node)[1]), 10, "the master is shown")
    assert (page(node)["instances"][0]["state"], page(node)["instances"][0]["master"]) == ("FAULT", None)
    peer.daemon.stop()
    lab.watch.until(lambda: "10.9.0.2" not in ctl(node)[1], 10, "the master is gone")


def test_a_refused_maintenance_of_a_dual_stack_group_is_no_split_brain(lab, node, successor):
    def text(priority, command):
        script = config.block("vrrp_script chk", f'script "/usr/bin/{command}"', "interval 1", "weight -60")
        members = (config.instance(f"priority {priority}", "advert_int 0.1", "down_timer_adverts 10",
                                   config.block("virtual_ipaddress", address), name=f"VI_{vrid}", vrid=vrid)
                   for vrid, address in ((51, "10.9.0.100/24"), (52, "fd00:9::100/64")))
        group = config.block("vrrp_sync_group G", config.block("group", "VI_51", "VI_52"), "sync_group_tracking_weight",
                             config.block("track_script", "chk"))
        return config.whole(script, *members, group)
    node.start(text(150, "true"))
    node.wait_holds("10.9.0.100")
    successor.start(text(100, "false")).wait_logged("priority from 100 to 40")
    for _ in range(3):
        assert ctl(node, "maintenance", "on")[0] == 1
        lab.wait_adverts(10, node.name)
    assert not node.daemon.logged("split brain")


@pytest.mark.parametrize("exists", (False, True), ids=("created", "repaired"))
def test_maintenance_is_stored_without_cap_dac_override(node, exists):
    if exists:
        node.run("install", "-d", "-m", "600", os.path.dirname(MAINTENANCE))
    node.start(config.pair(FAST, node.number, 200), prefix=FEW_CAPABILITIES).wait_state("MASTER")
    assert "forgotten" not in ctl(node, "maintenance", "on", "--force")[1]
    node.daemon.stop()
    node.run("chmod", "600", os.path.dirname(MAINTENANCE))
    node.start(config.pair(FAST, node.number, 200), prefix=FEW_CAPABILITIES).wait_state("FAULT")


def test_maintenance_of_a_stopped_daemon_is_stored_without_cap_dac_override(node):
    command = ("sh", "-c", 'umask 177 && exec "$@"', "sh", *FEW_CAPABILITIES, CTL, "maintenance")
    node.run(*command, "on")
    assert node.namespace.path(MAINTENANCE).exists()
    node.run("chmod", "600", os.path.dirname(MAINTENANCE))
    node.run(*command, "off")
    assert not node.namespace.path(MAINTENANCE).exists()


def test_a_damaged_maintenance_file_and_a_full_disk_are_reported(node):
    node.namespace.write(MAINTENANCE, "{")
    node.start(config.pair(FAST, node.number, 200)).wait_state("MASTER")
    assert node.daemon.logged(f"{MAINTENANCE} is damaged")
    node.run("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", "/var/lib/keepalived")
    node.run("sh", "-c", "head -c 8192 /dev/zero > /var/lib/keepalived/full || true")
    status, text = ctl(node, "maintenance", "on", "--force")
    assert status == 0 and "this will be forgotten at a restart" in text
    node.daemon.wait_logged("will be forgotten at a restart: .*No space left")


def test_a_sync_group_moves_as_a_whole(lab, node, successor):
    addresses = ("10.9.0.100", "10.9.0.101")
    members = [config.instance("priority {0}", "advert_int 0.2", config.block("virtual_ipaddress", f"{address}/24"),
                               name=f"VI_{vrid}", vrid=vrid) for vrid, address in zip((51, 52), addresses)]
    text = config.whole(*members, config.block("vrrp_sync_group G", config.block("group", "VI_51", "VI_52")))
    node.start(text.replace("{0}", "200"))
    for address in addresses:
        node.wait_holds(address)
    successor.start(text.replace("{0}", "100"))
    lab.watch.until(lambda: successor.daemon.states("VI_52") == ["BACKUP"], 10, "the other group is backup")
    lab.wait_adverts(6, node.name)
    status, output = ctl(node, "failover", "VI_52")
    assert status == 0 and [line[:32] for line in output.splitlines()] == [
        f"VI_{vrid}: 10.9.0.2 is master now (1" for vrid in (51, 52)]
    for address in addresses:
        successor.wait_holds(address)
        node.wait_lacks(address)
    node.daemon.wait_logged(r"VRRP_Group\(G\) Syncing instances to BACKUP state")
