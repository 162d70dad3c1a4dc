"""What the unit does when its daemon has gone: it removes what a killed daemon has left, and Debian's ends left programs."""

import contextlib

import pytest

from lab import config, user_manager
from lab.balancer import ONE, PRELOADED, Balancer, service as virtual_server, tcp
from lab.daemon import BINARY, CONFIG, OPTIONS

pytestmark = pytest.mark.skipif(not user_manager.is_available(), reason="needs systemd and a writable cgroup2")

VIP, OTHER_VIP = config.V3.virtual_address, "10.9.0.101"
PLAIN = config.pair(config.V3, 1, 150)
ROUTING = (config.block("virtual_routes", "198.51.100.0/24 dev eth0"), config.block("virtual_rules", "from 198.51.100.0/24 table 7"))
OTHER = config.whole(config.instance("advert_int 0.1", "use_vmac", config.block("virtual_ipaddress", f"{OTHER_VIP}/24"), vrid=52))
OTHER_OPTIONS = ("-p", "/run/other.pid", "-r", "/run/other_vrrp.pid")
STARTED = "Startup complete"


@pytest.fixture
def service(node):
    with contextlib.closing(user_manager.UserManager(node)) as manager:
        yield manager


@pytest.fixture
def debian(node):
    with contextlib.closing(user_manager.UserManager(node, as_in_debian=True)) as manager:
        yield manager


def drop_in(node, *lines):
    node.namespace.write("/run/lab/units/keepalived.service.d/site.conf", "\n".join(("[Service]", *lines, "")))


def kill_all(node, service):
    """No child gets the chance to stop in order."""
    parent = service.show("MainPID")
    children = node.run("pgrep", "-P", parent).split()
    node.run("kill", "-STOP", parent, *children)
    node.run("kill", "-KILL", *children, parent)
    wait_state(node, service, "failed")


def wait_state(node, service, state):
    node.lab.watch.poll(lambda: service.show("ActiveState") == state, 30, f"the unit is {state}")


def has(node, address=VIP, *where):
    return f" {address}/" in node.run("ip", *where, "-o", "address")


def records(node):
    return node.run("sh", "-c", "ls -A /run/keepalived | grep record || :").split()


def host_state(node):
    return node.run("sh", "-c", "ip -br link; ip -br address | sed 's/ fe80[^ ]*//'; ip route; ip rule; nft list ruleset; "
                                "cd /proc/sys/net/ipv4/conf; grep . all/* eth0/*")


@pytest.mark.parametrize("lines", ((), ("use_vmac", "no_accept")), ids=("plain", "VMAC and filter"))
def test_after_sigkill_the_host_is_as_before_the_start(node, service, lines):
    before = host_state(node)
    service.start(config.pair(config.V3, 1, 150, *lines, *ROUTING))
    node.lab.watch.poll(lambda: "lookup 7" in node.run("ip", "rule"), 10, "the rule")
    kill_all(node, service)
    assert host_state(node) == before and not records(node)


def test_an_ipv6_vip_is_removed(node, service):
    service.start(config.whole(config.instance("advert_int 0.1", config.block("virtual_ipaddress", "fe80::99/64", "fd00::99/64"))))
    node.lab.watch.poll(lambda: has(node, "fd00::99"), 15, "the VIP")
    kill_all(node, service)
    assert not has(node, "fd00::99") and not has(node, "fe80::99")


def test_static_addresses_and_routes_stay_because_the_host_may_need_them(node, service):
    static = config.block("static_ipaddress", "192.0.2.7/24 dev eth0") + config.block("static_routes", "203.0.113.0/24 dev eth0")
    service.start(static + PLAIN)
    node.wait_holds(VIP)
    kill_all(node, service)
    assert not has(node) and has(node, "192.0.2.7") and "203.0.113.0/24" in node.run("ip", "route")


def test_the_unit_goes_by_what_ran_and_not_by_a_file(node, service):
    drop_in(node, "ExecStart=", f"ExecStart={BINARY} -n -l -f {CONFIG} -p /run/site.pid -r /run/site_vrrp.pid")
    service.start(PLAIN)
    node.wait_holds(VIP)
    node.namespace.write(CONFIG, PLAIN.replace(VIP, OTHER_VIP))
    service.request("reload")
    node.wait_holds(OTHER_VIP)
    node.lab.watch.poll(lambda: service.count_logged("Reload complete"), 10, "the reload")
    node.run("ip", "address", "add", f"{VIP}/24", "dev", "eth0")
    node.run("rm", CONFIG)
    kill_all(node, service)
    assert has(node) and not has(node, OTHER_VIP)


def test_a_record_has_no_secret_and_only_root_can_read_it(node, service):
    node.namespace.write("/run/lab/check", "#!/bin/sh\n", 0o755)
    check = config.block("vrrp_script chk", 'script "/run/lab/check --password=hunter2"')
    secret = config.block("authentication", "auth_type PASS", "auth_pass hunter2")
    instance = config.instance(secret, config.block("virtual_ipaddress", f"{VIP}/24"), config.block("track_script", "chk"))
    service.start(config.whole(check, instance, version=2))
    node.wait_holds(VIP, 15)
    (record,) = (node.namespace.path(f"/run/keepalived/{name}") for name in records(node))
    assert b"hunter2" not in record.read_bytes() and record.stat().st_mode & 0o077 == 0
    kill_all(node, service)
    assert not has(node)


def test_a_record_of_another_user_is_ignored(node, service):
    service.start(PLAIN)
    node.wait_holds(VIP)
    node.run("chown", "65534", *(f"/run/keepalived/{name}" for name in records(node)))
    kill_all(node, service)
    assert has(node) and service.count_logged("is not a record of this service")


def test_another_daemon_keeps_its_vip_and_does_not_prevent_the_removal(node, service):
    node.start(OTHER, options=(*OPTIONS, *OTHER_OPTIONS))
    node.lab.watch.poll(lambda: has(node, OTHER_VIP), 10, "the VIP of the other daemon")
    service.start(config.pair(config.V3, 1, 150, "use_vmac", "no_accept", *ROUTING))
    node.lab.watch.poll(lambda: "lookup 7" in node.run("ip", "rule"), 10, "the rule")
    kill_all(node, service)
    assert VIP not in node.run("nft", "list", "ruleset")
    assert not has(node) and "vrrp.51" not in node.run("ip", "link") and "lookup 7" not in node.run("ip", "rule")
    assert has(node, OTHER_VIP) and node.run("cat", "/proc/sys/net/ipv4/conf/eth0/arp_ignore").strip() == "1"


@pytest.mark.parametrize("by_keyword", (True, False), ids=("net_namespace", "ip netns exec"))
def test_the_vip_is_removed_in_the_namespace_of_the_daemon(node, service, by_keyword):
    node.run("sh", "-ec", "ip netns add blue; ip -n blue link add eth0 type veth peer name end; ip -n blue link set end up\n"
                          f"ip -n blue link set eth0 up; ip -n blue address add 10.9.0.1/24 dev eth0; ip address add {VIP}/24 dev eth0")
    if not by_keyword:
        drop_in(node, "ExecStart=", f"ExecStart=ip netns exec blue {BINARY} -n -l -f {CONFIG}")
    service.start("net_namespace blue\ninstance one\n" * by_keyword + PLAIN)
    node.lab.watch.poll(lambda: has(node, VIP, "-n", "blue"), 15, "the VIP")
    kill_all(node, service)
    assert not has(node, VIP, "-n", "blue") and has(node)


def test_with_dont_release_vrrp_the_vip_stays(node, service):
    service.start(PLAIN, "-V")
    node.wait_holds(VIP)
    kill_all(node, service)
    assert has(node)


def test_a_daemon_that_has_taken_over_is_cleaned_up_after_too(node, service):
    service.start(PLAIN, "--handover")
    node.wait_holds(VIP)
    service.request("restart")
    node.lab.watch.poll(lambda: service.count_logged("Handed over to"), 10, "the handover")
    assert all(change.added for change in node.addresses.changes) and len(records(node)) == 1
    kill_all(node, service)
    assert not has(node)


@pytest.mark.parametrize("options, left", (("", None), ("-I", {ONE: 1})))
def test_the_ipvs_services_are_removed_as_at_a_stop(lab, binaries, tmp_path, options, left):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    balancer.serve(ONE.split(":")[0])
    with contextlib.closing(balancer.kernel), contextlib.closing(user_manager.UserManager(balancer.node)) as manager:
        drop_in(balancer.node, "Environment=" + " ".join(PRELOADED[1:]))
        manager.start(virtual_server("192.0.2.1 80", tcp(), ONE), options)
        balancer.wait({ONE: 1})
        kill_all(balancer.node, manager)
        balancer.wait(left)


def start_with_program(node, service, options="", program="sleep 500"):
    """notify_master starts the program once."""
    node.namespace.write("/run/lab/program", f"#!/bin/sh\n{program}\n", 0o755)
    node.namespace.write("/run/lab/up", "#!/bin/sh\nmkdir /run/lab/once && setsid -f /run/lab/program >/dev/null 2>&1\n", 0o755)
    text = config.whole(config.pair_instance(config.V3, 1, 150, "notify_master /run/lab/up"), globals_=("script_user root",))
    service.start(text, options)
    node.lab.watch.poll(lambda: runs_program(node), 10, "the program")


def runs_program(node):
    return bool(node.run("pgrep", "--runstates", "R,S,T", "-x", "program|sleep", check=False))


@pytest.mark.parametrize("options", ("", "--handover"))
def test_in_debian_a_restart_spares_a_left_program_and_a_stop_ends_it(node, debian, options):
    start_with_program(node, debian, options)
    debian.request("restart")
    assert runs_program(node)
    assert not options or all(change.added for change in node.addresses.changes)
    debian.request("stop")
    assert not runs_program(node) and debian.show("Result") == "success"


@pytest.mark.parametrize("signal, state", (("TERM", "inactive"), ("KILL", "failed")))
def test_in_debian_a_signal_that_leaves_the_service_down_ends_the_program(node, debian, signal, state):
    start_with_program(node, debian)
    node.run("kill", f"-{signal}", debian.show("MainPID"))
    wait_state(node, debian, state)
    assert not runs_program(node) and not has(node)


@pytest.mark.parametrize("signal, restart", (("ABRT", "no"), ("TERM", "always"), ("KILL", "on-failure")))
def test_in_debian_a_restart_by_systemd_spares_the_program(node, debian, signal, restart):
    drop_in(node, f"Restart={restart}")
    start_with_program(node, debian)
    node.run("kill", f"-{signal}", debian.show("MainPID"))
    node.lab.watch.poll(lambda: debian.count_logged(STARTED) == 2, 20, "a second start")
    assert runs_program(node)
    debian.request("stop")
    assert not runs_program(node)


def test_in_debian_a_restart_that_fails_ends_the_program(node, debian):
    start_with_program(node, debian)
    node.namespace.write(CONFIG, "includem /run/lab/missing.conf\n")
    debian.request("restart", check=False)
    wait_state(node, debian, "failed")
    assert not runs_program(node)


def test_in_debian_a_program_gets_time_to_end(node, debian):
    start_with_program(node, debian, program="trap 'sleep 1; touch /run/lab/saved; exit' TERM; sleep 500 & wait")
    node.lab.watch.poll(lambda: node.run("pgrep", "-x", "sleep", check=False), 10, "the trap is set")
    debian.request("stop")
    assert node.namespace.path("/run/lab/saved").exists()


def test_in_debian_a_program_that_ignores_sigterm_is_killed_at_the_timeout(node, debian):
    drop_in(node, "TimeoutStopSec=3")
    start_with_program(node, debian, program="trap '' TERM; exec sleep 500")
    node.lab.watch.poll(lambda: node.run("pgrep", "-x", "sleep", check=False), 10, "the trap is set")
    debian.request("stop")
    node.lab.watch.poll(lambda: not runs_program(node), 5, "the end of the program")


def test_in_debian_a_drop_in_with_kill_mode_keeps_the_program(node, debian):
    drop_in(node, "KillMode=process")
    start_with_program(node, debian)
    debian.request("stop")
    assert runs_program(node)


def test_a_stop_script_is_not_cut_off_by_a_short_timeout_of_systemd(node, service):
    drop_in(node, "TimeoutStopSec=2")
    node.namespace.write("/run/lab/save", "#!/bin/sh\nsleep 4; touch /run/lab/saved\n", 0o755)
    service.start(config.whole(config.pair_instance(config.V3, 1, 150, "notify_stop /run/lab/save"), globals_=("script_user root",)))
    node.wait_holds(VIP)
    service.request("stop")
    assert node.namespace.path("/run/lab/saved").exists() and service.show("Result") == "success"
