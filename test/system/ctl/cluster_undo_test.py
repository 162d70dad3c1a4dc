"""The trial of `keepalivedctl -H ... reload`, its undo, and what becomes of it if the command or a node dies."""

import contextlib
import json
import signal
import socket

import pytest

from lab import balancer, config, ssh_site
from lab.daemon import BINARY, CONFIG
from lab.ipvs_stand_in import IpvsStandIn
from lab.laboratory import project_root
from lab.namespace import only_child, signal_each
from lab.operator_view import ctl_beside
from system.support.reload_site import OTHER_VIP, PORT, PREVIOUS, TRACK, VIP, Site, add_filter, check, files, password, states
from system.support.ssh_cluster import CTL

pytestmark = [pytest.mark.extra_tools, pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle()))]
FAILING = files(TRACK, before=check("/bin/false"))
STORED = project_root() / "test/data/stored"
SWAPPED = files(step=-50)
# Makes a node wait before or after the first request that has this action, until the test lets it go on.
PAUSE = """request=$(cat)
pause() {{ case $request in *'"{action}"'*) ! mkdir /run/lab/paused 2>/dev/null || cat /run/lab/go ;; esac; }}
{before}; reply=$(printf %s "$request" | $real "$@"); status=$?; {after}; printf '%s\\n' "$reply"; exit $status"""


def paused_reload(site, node, action, *, is_done=True):
    """Begins a reload, and returns when the node has got a request with this action, or has executed it."""
    node.run("mkfifo", "/run/lab/go")
    site.wrap_ctl(node, PAUSE.format(action=action, before=":" if is_done else "pause", after="pause" if is_done else ":"))
    command = site.begin(site.hosts, "reload")
    node.lab.watch.poll(node.namespace.path("/run/lab/paused").exists, 60, f"{node.name} gets '{action}'")
    return command


def resume(node):
    node.namespace.path("/run/lab/go").write_text("")


def restart(node):
    """Returns the daemon, which has read the files that are there."""
    return node.start(node.namespace.path(CONFIG).read_text())


def wait_running(site, expected):
    site.origin.lab.watch.poll(lambda: site.running() == expected, 40, f"the nodes run {expected}", pause=0.5)


def test_a_move_behind_a_filter_is_undone_and_the_service_counts_no_connection(lab, binaries):
    site = Site(lab, binaries, files())
    add_filter(site.nodes[1], f"tcp dport {PORT} drop")
    site.edit(SWAPPED)
    with site.listen(site.nodes[0]) as first, site.listen(site.nodes[1]):
        report = site.report()
        assert (report["result"], states(report), report["still_wrong"]) == ("port_closed", ["unchanged", "undone"], []), report
        assert report["ports"] == [{"address": VIP, "port": PORT}] and site.moves()[1] == ("lb1", True)
        site.nodes[1].run("nft", "flush ruleset")
        assert site.report()["result"] == "done" and site.nodes[1].holds(VIP)
        first.setblocking(False)
        with pytest.raises(BlockingIOError):
            first.accept()
    assert site.running() == ["file"] * 2 and site.copies() == []


def test_a_port_that_the_new_holder_lacks_counts_if_it_has_clients_unless_the_edit_is_forced(lab, binaries):
    site = Site(lab, binaries, files())
    site.edit(SWAPPED)
    with site.listen(site.origin), site.connect(site.nodes[1]):
        status, text = site.reload()
    assert status == 1 and f"nothing listens at TCP port {PORT} of {VIP} on lb2" in text, text
    assert site.reload("--force")[0] == 0 and site.nodes[1].holds(VIP)


@pytest.mark.parametrize(("edit", "result"), [(SWAPPED, "port_closed"), (files(vips=(OTHER_VIP,)), "has_clients")], ids=["move", "typo"])
def test_a_client_counts_although_it_is_never_connected_for_long(lab, binaries, edit, result):
    site = Site(lab, binaries, files())
    site.edit(edit)
    client = lab.node("client")
    # The listener completes no handshake of this client, so the kernel lists no connection.
    add_filter(site.origin, f"ip saddr 10.9.0.3 tcp dport {PORT} reject with tcp reset")
    client.namespace.launch("bash", "-c", f"while :; do : <>/dev/tcp/{VIP}/{PORT}; sleep 0.1; done &")
    with site.listen(site.origin):
        assert site.report()["result"] == result


def test_a_backup_probes_the_new_virtual_mac_although_it_misses_the_announcements(lab, binaries):
    def with_vrid(vrid):
        return lambda number: files("use_vmac", vrid=vrid)(number) + config.instance(
            f"priority {150 - number}", "use_vmac", config.block("virtual_ipaddress", "fd00:9::100/64"), name="six", vrid=vrid)

    site = Site(lab, binaries, with_vrid(51))
    site.origin.wait_holds("fd00:9::100")
    site.edit(with_vrid(52))
    report = site.report()
    assert (report["result"], len(report["ports"])) == ("done", 2), report


@pytest.mark.parametrize("line", ["no_accept", "strict_mode"])
def test_no_accept_is_meant_and_strict_mode_is_undone_at_the_backup(lab, binaries, line):
    site = Site(lab, binaries, files())
    site.edit(files(line))
    status, text = site.reload()
    if line == "no_accept":
        assert status == 0 and f"not verified: {VIP}: it has no_accept on lb1" in text, text
    else:
        assert status == 1 and "strict mode drops" in text and site.reloaded() == ["lb2"], text


@pytest.mark.parametrize("command", ["/bin/false", "/run/lab/missing"])
def test_a_new_check_with_a_weight_has_to_pass_somewhere(lab, binaries, command):
    site = Site(lab, binaries, files())
    site.edit(files(TRACK, before=check(command, "weight -60")))
    assert site.report()["result"] == "check_fails" and site.running() == ["copy"] * 2


def test_a_start_runs_the_copy_until_the_files_change_or_are_reloaded(lab, binaries):
    site = Site(lab, binaries, files())
    master, backup = site.nodes
    site.edit(FAILING)
    assert site.report()["undone"] and master.namespace.path(PREVIOUS).stat().st_mode & 0o777 == 0o600
    assert master.namespace.path(CONFIG).read_text() == FAILING(1)
    master.daemon.stop()
    assert "was undone, so the last good copy runs" in master.run(BINARY, "-f", CONFIG)
    master.wait_holds(VIP)
    assert [one["kind"] for one in json.loads(master.run(CTL, "show", "--json"))["problems"]] == ["edit_undone"]
    master.run(CTL, "reload")
    master.wait_lacks(VIP)
    backup.daemon.stop()
    backup.start(FAILING(2) + "# another content\n").wait_state("FAULT")
    assert site.running() == ["file"] * 2 and site.copies() == []


@pytest.mark.parametrize("rest", [balancer.service(f"{VIP} 80", "", "10.9.0.21:80"), ""], ids=["one server", "no service"])
def test_what_an_undo_brings_back_stays_out_of_service(lab, binaries, tmp_path, rest):
    table = IpvsStandIn(tmp_path)
    node = lab.node("lb1", binaries["ours"], layers=("/var/lib",), binds={
        CTL: ctl_beside(binaries["ours"]), balancer.LIBRARY: table.environment["LD_PRELOAD"],
        balancer.KERNEL: table.environment["IPVS_STAND_IN"]})
    second = config.instance(config.block("virtual_ipaddress", OTHER_VIP), name="VI_2", vrid=52)
    whole = files(before=second + balancer.service(f"{VIP} 80", "", "10.9.0.21:80", "10.9.0.22:80"))(1)

    def overrides_after(text):
        node.namespace.write(CONFIG, text)
        node.run(CTL, "-H", "localhost", "reload", check=False)
        page = json.loads(node.run(CTL, "show", "--json"))
        servers = [one["state"] for service in page["services"] for one in service["servers"]]
        return [one["name"] for one in page["instances"] if one["maintenance"]] + servers

    with contextlib.closing(table):
        node.start(whole, prefix=balancer.PRELOADED)
        node.wait_holds(VIP)
        node.run(CTL, "maintenance", "on", "--force", "VI_2")
        node.run(CTL, "server", "off", f"{VIP}:80", "10.9.0.22:80")
        assert overrides_after(files(TRACK, before=check("/bin/false", "weight -9") + rest)(1)) == ["VI_2", "up", "off"]
        assert overrides_after(files(before=rest)(1)) == ["up"] * bool(rest)
        assert overrides_after(whole) == ["up", "up"]


def test_a_copy_of_version_1_runs_in_place_of_its_files(lab, binaries):
    node = lab.node("lb1", binaries["ours"], layers=("/var/lib",))
    node.namespace.write(PREVIOUS, "", 0o600)
    node.namespace.path(PREVIOUS).write_bytes((STORED / "version-1.previous").read_bytes())
    node.namespace.write("/run/lab/key", "old" * 12, 0o600)
    node.start((STORED / "version-1.previous-edit").read_text()).wait_logged("so the last good copy runs")
    node.wait_holds(VIP)
    assert not node.holds(OTHER_VIP)


def test_the_copy_has_the_keys_of_auth_hmac(lab, binaries):
    site = Site(lab, binaries, files())
    signed = config.block("auth_hmac", "key 1 file:/run/lab/key", "active_key 1")
    site.edit(files(signed))
    for node in site.nodes:
        node.namespace.write("/run/lab/key", "old" * 12, 0o600)
    assert site.report()["result"] == "done"
    for node in site.nodes:
        node.namespace.write("/run/lab/key", "new" * 12, 0o600)
    command = paused_reload(site, site.nodes[1], "load")
    signal_each([only_child(command.pid)], signal.SIGTERM)
    resume(site.nodes[1])
    assert command.result(60)[0] == 1 and site.running() == ["copy"] * 2
    site.nodes[1].daemon.stop()
    restart(site.nodes[1]).wait_logged("follows")
    assert site.moves() == []


@pytest.mark.parametrize("harm", ["damaged", "foreign", "interface"])
def test_the_files_run_if_the_copy_cannot(lab, binaries, harm):
    site = Site(lab, binaries, files())
    backup = site.nodes[1]
    backup.run("ip", "link", "add", "old0", "type", "veth")
    extra = config.instance("priority 9", config.block("virtual_ipaddress", OTHER_VIP), name="VI_2", vrid=52).replace("eth0", "old0")
    backup.reload(files(before=extra)(2))
    backup.daemon.wait_logged("Reload complete")
    site.edit(FAILING)
    assert site.report()["undone"]
    backup.daemon.stop()
    backup.run(*{"damaged": ("truncate", "-s", "100", PREVIOUS), "foreign": ("chmod", "666", PREVIOUS),
                 "interface": ("ip", "link", "del", "old0")}[harm])
    restart(backup).wait_logged("The last good copy is not used")
    backup.daemon.wait_state("FAULT")


def test_a_node_that_cannot_store_its_copy_says_so_before_anything_changes(lab, binaries):
    site = Site(lab, binaries, files())
    site.nodes[1].run("sh", "-ec", "mkdir -p /var/lib/keepalived; mount -t tmpfs -o ro tmpfs /var/lib/keepalived")
    site.edit(files(vips=(VIP, OTHER_VIP)))
    status, text = site.reload()
    assert status == 1 and "lb2 cannot store" in text and "Read-only file system" in text and "No node was reloaded" in text, text
    assert site.reloaded() == [] and site.copies() == [] and site.running() == ["older"] * 2


def test_a_second_command_is_refused_and_a_reload_by_another_program_is_no_failure(lab, binaries):
    site = Site(lab, binaries, files())
    site.edit(files(vips=(VIP, OTHER_VIP)))
    command = paused_reload(site, site.nodes[1], "load")
    status, text = site.reload()
    assert status == 1 and "the trial of another command is under way" in text, text
    site.origin.reload()
    site.origin.wait_holds(OTHER_VIP)
    resume(site.nodes[1])
    assert command.result()[0] == 0 and site.running() == ["file"] * 2 and site.copies() == []


def test_the_master_announces_a_vip_that_had_two_holders(lab, binaries):
    quiet = ("garp_master_delay 0", "garp_lower_prio_repeat 0")
    site = Site(lab, binaries, files(password("one"), *quiet))
    site.nodes[1].reload(files(password("two"), *quiet)(2))
    site.nodes[1].wait_holds(VIP)
    client = lab.node("client")
    client.run("ip", "neighbour", "replace", VIP, "dev", "eth0", "lladdr", "02:00:00:00:00:99", "nud", "stale")
    site.edit(files(password("one"), *quiet))
    assert site.report()["result"] == "done"
    own = site.origin.run("ip", "-brief", "link", "show", "eth0").split()[2]
    lab.watch.poll(lambda: own in client.run("ip", "neighbour", "show", VIP), 5, "the client knows the master")


@pytest.mark.lengthy
@pytest.mark.parametrize(("action", "end"), [("store", "copy"), ("load", "copy"), ("renew", "copy"),
                                             ("confirm", "file"), ("finish", "file")])
def test_the_adverts_agree_if_the_command_is_killed(lab, binaries, action, end):
    site = Site(lab, binaries, files(password("old")))
    site.edit(files(password("new")))
    if action == "renew":
        command = site.begin(site.hosts, "reload")
        command.wait_output("waiting for a second master")
    else:
        command = paused_reload(site, site.nodes[1], action)
    command.kill()
    wait_running(site, [end] * 2)
    lab.watch.poll(lambda: site.copies() == (["lb1", "lb2"] if end == "copy" else []), 30, "the lease ends")
    lab.watch.observe(4)
    assert site.running() == [end] * 2 and site.moves() == []


@pytest.mark.parametrize(("action", "is_done", "state", "running"), [
    ("store", True, "undone", ["copy", "copy"]), ("load", True, "undone", ["copy", "copy"]), ("confirm", False, "undone", ["copy", "copy"]),
    ("confirm", True, "reloaded", ["file", "file"]), ("finish", True, "reloaded", ["file", "file"])])
def test_the_adverts_agree_if_a_daemon_is_killed_and_started_again(lab, binaries, action, is_done, state, running):
    site = Site(lab, binaries, files(password("old")))
    backup = site.nodes[1]
    site.edit(files(password("new")))
    command = paused_reload(site, backup, action, is_done=is_done)
    backup.daemon.kill()
    restart(backup).wait_logged("Startup complete")
    resume(backup)
    status, text = command.result(60)
    assert (status, "The last good copy runs on lb1, lb2," in text) == ((1, True) if state == "undone" else (0, False)), text
    backup.daemon.wait_logged("follows")
    assert site.running() == running and site.origin.holds(VIP) and not backup.holds(VIP)


@pytest.mark.lengthy
@pytest.mark.parametrize(("action", "last_words"), [("load", "returns on lb2 within 15 s"), ("confirm", "unknown which file runs on lb2")])
def test_the_others_return_together_with_a_node_that_is_cut_off(lab, binaries, action, last_words):
    site = Site(lab, binaries, files(password("old")))
    backup = site.nodes[1]
    site.edit(files(password("new")))
    command = paused_reload(site, backup, action, is_done=action == "load")
    backup.run("ip", "link", "set", "admin", "down")
    status, text = command.result(90)
    assert status == 1 and "The last good copy runs on lb1," in text and last_words in text, text
    assert site.running() == ["copy"] * 2 and site.moves() == []


def test_doctor_names_a_filtered_port_and_a_service_without_ipv6(lab, binaries):
    six = config.block("virtual_ipaddress_excluded", "fd00:9::100/128")
    site = Site(lab, binaries, files(six))

    def findings():
        return [(one["node"], one["finding"]["name"]) for one in json.loads(site.ctl(site.hosts, "doctor", "--json")[1])["findings"]]

    with site.listen(site.nodes[0]), site.listen(site.nodes[1]), site.connect(site.nodes[1]):
        assert findings() == [("lb1", "no-ipv6-listener")]
        with site.listen(site.origin, socket.AF_INET6):
            add_filter(site.origin, f"meta nfproto ipv4 tcp dport {PORT} ct state new drop")
            assert findings() == [("lb1", "port-filtered")]
            add_filter(site.nodes[1], f"tcp dport {PORT} ct state new drop")
            assert findings() == []


@pytest.mark.long
@pytest.mark.parametrize("is_done", [False, True], ids=["before", "after"])
@pytest.mark.parametrize("action", ["store", "load", "renew", "confirm", "undo", "finish"])
@pytest.mark.parametrize("victim", ["command", "master", "backup"])
def test_a_kill_at_any_step_leaves_one_master_whose_adverts_the_backup_accepts(lab, binaries, victim, action, is_done):
    """The backup's keepalivedctl waits at the step, which the master has taken. A daemon comes back after the command."""
    site = Site(lab, binaries, files(password("old")))
    backup = site.nodes[1]
    if action == "undo":
        add_filter(backup, "iifname eth0 tcp dport { 9, 22 } drop")
    site.edit(files(password("new"), step=-50 if action == "undo" else 50))
    command = paused_reload(site, backup, action, is_done=is_done)
    if victim == "command":
        command.kill()
        said = ""
    else:
        node = site.origin if victim == "master" else backup
        node.daemon.kill()
        resume(backup)
        said = command.result(90)[1]
        restart(node).wait_logged("Startup complete")
    lab.watch.observe(20)
    running, holders = site.running(), [node.name for node in site.nodes if node.holds(VIP)]
    print(f"{victim}, {'after' if is_done else 'before'} {action}: {running}, held by {holders}")
    if running.count("file") != 1:
        assert len(holders) == 1
    else:
        # The copy or the confirmation has reached only one node, and a message has to say so.
        assert action in ("store", "confirm") and not is_done
        assert "It is unknown which file runs on" in said or "was undone" in backup.run(CTL, "health", check=False), said
