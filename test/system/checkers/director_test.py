"""A director over reloads, stops and restarts with --handover, and its sync daemons."""

import json
import os
import signal

import pytest

from lab import config, keepalived
from lab.balancer import BOTH, CHECKERS, ONE, PRELOADED, THREE, TWO, VIP, Balancer, service, tcp
from lab.daemon import OPTIONS
from lab.ipvs_stand_in import DEL_SERVICE
from system.support.doctor_setups import ctl
from system.support.keepalivedctl import CTL, ctl_beside

WHOLE = (*OPTIONS, "--no-syslog")
HANDOVER = (*WHOLE, "--handover=20")
FIFO = "/run/lab/lvs.fifo"
SYNC_ALONE, SYNC_WITH_INSTANCE = "lvs_sync_daemon eth0 id 7", "lvs_sync_daemon eth0 VI_1 id 8"


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path, {CTL: ctl_beside(binaries["ours"])})
    made.serve("127.0.1.1")
    made.serve("127.0.1.2")
    yield made
    if made.node.daemon.exit_code is None:
        # A successor without the option takes over and leaves no process behind.
        restart(made, None, WHOLE).stop()
    made.kernel.close()


def director(*settings, servers=(ONE, TWO), more=""):
    router = config.instance("priority 200", "advert_int 0.1",
                             config.block("virtual_ipaddress", config.V3.virtual_address))
    return config.whole(router, service("192.0.2.1 80", tcp(), *servers, more=more), globals_=settings)


def begin_handover(balancer):
    old = balancer.node.daemon
    old.wait_logged("Startup complete")
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    return old


def restart(balancer, text, options=HANDOVER):
    old = begin_handover(balancer)
    new = balancer.start(text or balancer.node.namespace.path("/run/lab/keepalived.conf").read_text(), options)
    new.wait_logged("Startup complete", 20)
    old.wait_exit(20)
    return new


def wait_daemons(balancer, expected):
    balancer.watch.until(lambda: balancer.kernel.daemons == expected, 10, f"sync daemons {expected}")


@pytest.mark.parametrize("sync, daemons", [(SYNC_ALONE, {"master": 7, "backup": 7}), (SYNC_WITH_INSTANCE, {"master": 8})])
def test_a_handover_changes_nothing_in_the_kernel_and_notifies_nobody(balancer, sync, daemons):
    text = director(sync, "lvs_flush", "rs_init_notifies", f"lvs_notify_fifo {FIFO}", servers=(ONE, TWO, THREE),
                    more=" alpha\n omega")
    balancer.start(text, HANDOVER).wait_logged(r"TCP.*127\.0\.1\.3.*failed")
    balancer.wait(BOTH)
    wait_daemons(balancer, daemons)
    with open(os.open(balancer.node.namespace.path(FIFO), os.O_RDONLY | os.O_NONBLOCK), "rb", buffering=0) as fifo:
        lines = bytearray()

        def has_all_first_lines():
            lines.extend(fifo.read() or b"")
            return lines.count(b"RS [") == 3 and b"VS [192.0.2.1]:tcp:80 UP" in lines
        balancer.watch.until(has_all_first_lines, 10, "the first result of each server")
        balancer.kernel.changes.clear()
        new = restart(balancer, text)
        assert new.logged("Taking over from process .*: 1 virtual servers")
        balancer.stays(BOTH, 1.5)
        assert not balancer.kernel.changes
        assert not fifo.read()
        balancer.serve("127.0.1.3")
        balancer.wait({**BOTH, THREE: 1})
        assert fifo.read() == b"RS [127.0.1.3]:tcp:8001 [192.0.2.1]:tcp:80 UP\n"
    assert not new.logged("lvs_sync_daemon")


@pytest.mark.parametrize("sync", [SYNC_ALONE, SYNC_WITH_INSTANCE])
def test_health_and_doctor_find_nothing_after_a_handover(balancer, sync):
    balancer.start(director(sync, more=" alpha"), HANDOVER)
    balancer.wait(BOTH)
    balancer.node.wait_holds(config.V3.virtual_address)
    restart(balancer, None)
    status, text = ctl(balancer.node, "doctor", "--json", before=PRELOADED)
    assert (status, json.loads(text)["findings"], ctl(balancer.node, "health")[0]) == (0, [], 0), text


def test_the_successors_configuration_is_applied_as_a_reload(balancer):
    drains = " drain_timeout 600"
    balancer.start(director(more=drains) + service("192.0.2.2 80", tcp(), ONE), HANDOVER)
    balancer.wait(BOTH)
    restart(balancer, director(servers=(ONE,), more=drains))
    assert balancer.kernel.servers("tcp 192.0.2.2:80") is None
    balancer.stays({ONE: 1, TWO: 0}, 0.5)


def test_the_ipvs_table_is_flushed_after_vrrp_stops_if_a_handover_has_no_successor(balancer):
    balancer.start(director(SYNC_ALONE), (*WHOLE, "--handover=1"))
    balancer.node.wait_holds(config.V3.virtual_address)
    old = begin_handover(balancer)
    balancer.wait(None)
    old.wait_exit()
    assert not balancer.node.holds(config.V3.virtual_address)
    wait_daemons(balancer, {})


def test_the_ipvs_table_stays_for_a_successor_without_handover_support(balancer, binaries):
    text = service("192.0.2.1 80", tcp(), ONE, TWO)
    balancer.start(text, (*CHECKERS, "--handover=20"))
    balancer.wait(BOTH)
    old = begin_handover(balancer)
    new = balancer.start(text, (*OPTIONS, "--no-syslog", "-C"), binary=keepalived.IN_NODE)
    old.wait_logged("Another process has the IPVS table now")
    old.wait_exit()
    assert balancer.kernel.servers(VIP) == BOTH
    new.stop()


def test_the_detailed_log_names_the_interfaces_own_address_and_no_vip(balancer):
    daemon = balancer.start(director(), WHOLE)
    balancer.node.wait_holds(config.V3.virtual_address)
    daemon.stop()
    assert daemon.logged(r"Assigned address 10\.9\.0\.1 for interface eth0")
    assert not daemon.logged(f"ssigned address {config.V3.virtual_address}")


def test_a_backup_stops_the_master_sync_daemon_of_a_killed_process(balancer):
    balancer.kernel.daemons["master"] = 8
    in_fault = config.instance("unicast_fault_no_peer", config.block("virtual_ipaddress", config.V3.virtual_address))
    balancer.start(config.whole(in_fault, globals_=(SYNC_WITH_INSTANCE,)), WHOLE)
    wait_daemons(balancer, {"backup": 8})


def test_a_reload_moves_the_sync_daemons_between_the_two_forms(balancer):
    balancer.start(director("lvs_sync_daemon eth0"), WHOLE)
    wait_daemons(balancer, {"master": 0, "backup": 0})
    for setting, daemons in ((SYNC_WITH_INSTANCE, {"master": 8}), (SYNC_ALONE, {"master": 7, "backup": 7})):
        balancer.reload(director(setting))
        wait_daemons(balancer, daemons)
    balancer.node.daemon.stop()
    assert not balancer.kernel.daemons


def test_the_sync_daemons_of_the_legacy_keyword_have_id_0(balancer):
    balancer.start(director().replace("priority 200", "priority 200\n lvs_sync_daemon_interface eth0"), WHOLE)
    wait_daemons(balancer, {"master": 0})
    balancer.node.daemon.stop()


def test_ipvs_timeouts_survive_a_handover_and_are_restored_at_the_stop(balancer):
    before = dict(balancer.kernel.timeouts)
    balancer.start(director("lvs_timeouts udp 45"), HANDOVER)
    balancer.wait(BOTH)
    new = restart(balancer, None, WHOLE)
    assert 45 in balancer.kernel.timeouts.values()
    new.stop()
    assert balancer.kernel.timeouts == before


def start_with_full_table(balancer, *options):
    daemon = balancer.start(director(SYNC_ALONE, "child_wait_time 2"), (*WHOLE, *options))
    daemon.wait_logged("Startup complete")
    balancer.wait(BOTH)
    wait_daemons(balancer, {"master": 7, "backup": 7})
    return daemon


@pytest.mark.parametrize("options, left", [((), None), (("--handover=4",), None), (("--dont-release-ipvs",), BOTH)])
def test_a_stop_removes_the_services_of_a_checker_process_that_hangs(balancer, options, left):
    daemon = start_with_full_table(balancer, *options)
    os.kill(daemon.child("Healthcheck"), signal.SIGSTOP)
    daemon.stop(20)
    assert balancer.kernel.servers(VIP) == left
    assert left or not balancer.kernel.daemons


def test_a_handover_keeps_the_services_of_a_checker_process_that_hangs(balancer):
    daemon = start_with_full_table(balancer, "--handover=20")
    os.kill(daemon.child("Healthcheck"), signal.SIGSTOP)
    restart(balancer, None)
    assert balancer.kernel.servers(VIP) == BOTH and DEL_SERVICE not in balancer.kernel.changes


def test_an_edited_check_runs_at_once(balancer):
    def checked_by(program):
        check = config.block("MISC_CHECK", f"misc_path {program}", "delay_loop 3600", "warmup 3600")
        return config.whole(service("192.0.2.1 80", check, ONE, TWO), globals_=("script_user root",))
    balancer.start(checked_by("/bin/true")).wait_logged("Startup complete")
    balancer.wait(BOTH)
    balancer.reload(checked_by("/bin/false"))
    balancer.wait({})


def test_a_reload_that_starts_the_checker_process_writes_a_new_init_file(balancer):
    routing = config.pair(config.V3, 1, 200)
    balancer.start(routing, WHOLE).wait_logged("Startup complete")
    tracked = config.block("track_file extra", "file /run/lab/extra", "weight 1", "init_file 4")
    balancer.reload(routing + tracked + service("192.0.2.1 80", config.block("FILE_CHECK", "track_file extra"), ONE))
    balancer.wait({ONE: 5})


def test_a_reload_that_adds_the_first_instance_writes_an_init_file_that_no_check_has_used(balancer):
    unused = config.block("track_file hold", "file /run/lab/hold", "weight 0", "init_file 1") + service("192.0.2.1 80", tcp(), ONE)
    balancer.start(unused, WHOLE).wait_logged("Startup complete")
    balancer.reload(unused + config.pair(config.V3, 1, 200, config.block("track_file", "hold")))
    balancer.node.daemon.wait_state("FAULT")
    assert balancer.node.namespace.path("/run/lab/hold").read_text() == "1\n"


def test_the_checks_go_on_after_a_handover_that_is_refused_for_a_missing_interface(balancer):
    balancer.start(director(), HANDOVER)
    balancer.node.wait_holds(config.V3.virtual_address)
    balancer.wait(BOTH)
    begin_handover(balancer)
    assert balancer.start(director().replace("eth0", "eht0"), HANDOVER).wait_exit() == 2
    balancer.stays(BOTH, 0.5)
    successor = balancer.start(director(), HANDOVER)
    successor.wait_logged("virtual servers keep their state")
    successor.wait_logged("instances keep their state")
