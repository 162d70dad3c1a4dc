"""SNMP: managers get the same values and traps from us as from keepalived."""

import contextlib
import os
import pathlib
import re
import select
import socket
import subprocess

import pytest

from lab import config, keepalived, oracle
from lab.balancer import ONE, Balancer, service, tcp
from lab.daemon import OPTIONS
from lab.laboratory import Laboratory
from lab.snmp import KEEPALIVED, RFC2787, RFC6527, SOCKET, Snmp
from system.support import strace
from system.support.handovers import HANDOVER, restart
from system.support.snmp_config import EVERYTHING

ENABLE = ("enable_snmp_vrrp", "enable_snmp_rfc", "enable_traps", f"snmp_socket {SOCKET}")
WHOLE = EVERYTHING.replace("router_id lab", "\n    ".join(("router_id lab", *ENABLE)))
ROUTES = config.whole(
    config.instance("priority 100", "advert_int 1", "nopreempt", "no_accept",
                    config.block("virtual_ipaddress", "fe80::100/64", "fd00:9::7/64"),
                    config.block("virtual_routes", "2001:db8::/32 via fd00:9::9 dev eth0 metric 7 mtu 1400 table 7",
                                 "unreachable 2001:db9::/32"),
                    config.block("virtual_rules", "to fd00:9::7 table 9"), name="VI_6", vrid=56),
    config.instance("priority 90", "advert_int 1", "promote_secondaries", 'notify_fault "/usr/bin/true f g"',
                    config.block("virtual_ipaddress", "10.9.0.110/24 brd +", "10.9.0.112/24"),
                    config.block("virtual_routes",
                                 "10.77.0.0/24 nexthop via 10.9.0.9 dev eth0 weight 3 nexthop via 10.9.0.8 dev eth0",
                                 "10.78.0.0/16 via 10.9.0.4 dev eth0 metric 5 src 10.9.0.110 initcwnd 4",
                                 "blackhole 10.6.0.0/16"),
                    config.block("virtual_rules", "from 10.9.0.110 iif eth0 fwmark 4/7 tos 0x10 table 100",
                                 "to 10.7.0.0/16 unreachable", "not from 10.5.0.0/16 goto 32766 priority 90"),
                    name="VI_2", vrid=52, state="MASTER"), globals_=ENABLE)

# What no two runs have in common (hardware addresses, times), who we are, and three
# mistakes of 2.2.7: it tells the address after the first instance's that they are not
# advertised, and the up time of version 2 since boot.
UNLIKE = {KEEPALIVED: r"1\.1\.0$|2\.6\.1\.11\.", RFC2787: r"1\.3\.1\.(2|13)\.",
          RFC6527: r"1\.1\.1\.1\.(5|12)\."}
ROOTS = (KEEPALIVED, RFC2787, RFC6527)
# The objects that 2.3.3 adds to 2.2.7's: v3ChecksumAsV2, globally and of an instance, and a script's path and times.
ADDED_BY_2_3 = r"1\.12\.0$|2\.3\.1\.36\.|2\.9\.1\.1[012]\."
# 2.3.3 does not answer for the table of mail recipients.
RECIPIENTS = {"1.3.5.1.2.1": 'STRING: "a@example.org"', "1.3.5.1.2.2": 'STRING: "b@example.org"'}
# It says "unset" of the second IPv6 route of ROUTES, where 2.2.7 says "set".
ROUTE_IS_SET = {"2.7.1.14.1.2": "INTEGER: 1"}


def observe_run(lab, binary, text, addresses, options):
    """Returns the values while all instances are master, and the traps of a whole run."""
    node = lab.node("a", binary, layers=("/var/lib",))
    node.run("ip", "link", "set", "lo", "up")
    snmp = Snmp(node)
    try:
        node.start(text, options=options)
        for address in addresses:
            node.wait_holds(address, 20)
        masters = len(re.findall(r"^vrrp_instance", text, re.M))
        column = {f"2.3.1.4.{place}": "INTEGER: 2" for place in range(1, masters + 1)}
        lab.watch.until(lambda: column.items() <= snmp.walk(KEEPALIVED).items(), 20, "all are masters")
        seen = {root: {name: value for name, value in snmp.walk(root).items() if not re.match(UNLIKE[root], name)}
                for root in ROOTS}
        node.daemon.stop()
        ends = masters + text.count("vrrp_sync_group ")
        lab.watch.until(lambda: sum("INTEGER: 5" in values.values() for _, values in snmp.traps) >= ends, 10,
                        "traps of the end")
        return seen, sorted((kind, sorted(values.items())) for kind, values in snmp.traps)
    finally:
        snmp.close()


@pytest.mark.parametrize("text, addresses", ((WHOLE, ("10.9.0.100", "10.9.0.110", "10.9.0.124")),
                                             (ROUTES, ("10.9.0.110",))), ids=("everything", "routes"))
def test_snmp_values_and_traps_match_keepalived(binaries, text, addresses):
    """Names, types and values on the same configuration, and all traps."""
    seen = {}
    # No host has the address of the file's gateway.
    for kind, options in (("keepalived", OPTIONS), ("ours", (*OPTIONS, "--await-link=off"))):
        with Laboratory() as lab:
            seen[kind] = observe_run(lab, binaries[kind], text, addresses, options)
    if keepalived.is_2_3(binaries):
        walks = seen["keepalived"][0]
        walks[KEEPALIVED] = {name: value for name, value in walks[KEEPALIVED].items() if not re.match(ADDED_BY_2_3, name)}
        walks[KEEPALIVED] |= RECIPIENTS if text == WHOLE else ROUTE_IS_SET
    for root in ROOTS:
        assert seen["keepalived"][0][root]
        assert seen["ours"][0][root] == seen["keepalived"][0][root]
    assert seen["ours"][1] == seen["keepalived"][1]


def test_a_master_agent_that_comes_late_is_found(node):
    text = config.whole(config.pair_instance(config.V3, 1, 100), globals_=ENABLE)
    node.start(text)
    node.wait_holds(config.V3.virtual_address)
    snmp = Snmp(node)
    try:
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
    finally:
        snmp.close()


def test_a_missing_master_agent_is_logged_without_mib_messages(node):
    node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=ENABLE))
    node.daemon.wait_logged("Failed to connect to the agentx master agent")
    assert not [line for line in node.daemon.log if "MIB" in line]


def test_options_enable_snmp_where_the_configuration_does_not(lab, binaries):
    node = lab.node("a", binaries["ours"], layers=("/var/lib",))
    snmp = Snmp(node)
    try:
        node.start(config.pair(config.V3, 1, 100), options=("-n", "-l", "-D", "-x", "-A", SOCKET))
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
        assert snmp.walk(RFC6527)["1.1.1.1.6.2.51.1"] == "INTEGER: 3"
        assert snmp.traps == []
    finally:
        snmp.close()


@pytest.mark.parametrize("kept", ("vrrp", "checkers"))
def test_the_global_objects_outlast_the_process_that_a_reload_ends(lab, binaries, tmp_path, kept):
    parts = {"vrrp": config.pair_instance(config.V3, 1, 100), "checkers": service("192.0.2.1 80", tcp(), ONE)}
    enable = ("enable_snmp_vrrp", "enable_snmp_checker", f"snmp_socket {SOCKET}")
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    with contextlib.closing(balancer.kernel), contextlib.closing(Snmp(balancer.node)) as snmp:
        daemon = balancer.start(config.whole(*parts.values(), globals_=enable), OPTIONS)
        lab.watch.until(lambda: sum("subagent connected" in line for line in daemon.log) == 2, 20, "both agents")
        balancer.reload(config.whole(parts[kept], globals_=enable))
        lab.watch.poll(lambda: len(daemon.processes()) == 2, 20, "one child")
        snmp.wait_for("1.2.0", 'STRING: "lab"')
        assert not daemon.logged("registering pdu failed")
        daemon.stop()


def test_a_reload_can_disable_snmp_but_not_change_it(node):
    text = config.whole(config.pair_instance(config.V3, 1, 100), globals_=("enable_snmp_vrrp", f"snmp_socket {SOCKET}"))
    snmp = Snmp(node)
    try:
        node.start(text)
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
        assert snmp.walk(RFC6527) == {}
        node.reload(text.replace("enable_snmp_vrrp", "enable_snmp_rfc").replace("priority 100", "priority 101"))
        node.daemon.wait_logged("SNMP: the enabled MIBs and the socket can only be changed by a restart")
        snmp.wait_for("2.3.1.7.1", "INTEGER: 101")
        node.reload(text.replace("enable_snmp_vrrp", ""))
        node.lab.watch.until(lambda: snmp.walk(KEEPALIVED) == {}, 20, "SNMP is silent")
    finally:
        snmp.close()


def test_snmp_access_is_read_only(node):
    snmp = Snmp(node)
    try:
        node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=("enable_snmp_vrrp", f"snmp_socket {SOCKET}")))
        snmp.wait_for("2.3.1.7.1", "INTEGER: 100")
        assert "notWritable" in snmp.set(f"{KEEPALIVED}.2.3.1.7.1", "i", "150")
        snmp.wait_for("2.3.1.7.1", "INTEGER: 100")
    finally:
        snmp.close()


def test_a_master_agent_that_never_answers_delays_neither_adverts_nor_the_stop(node):
    """The stuck thread is abandoned inside the library, so the library's clean-up must not run."""
    with socket.socket(socket.AF_UNIX) as silent:
        silent.bind(str(node.namespace.path("/run/agentx")))
        silent.listen(8)
        text = config.whole(config.pair_instance(config.V3, 1, 100), globals_=("enable_snmp_vrrp", f"snmp_socket {SOCKET}"))
        node.start(text)
        node.wait_holds(config.V3.virtual_address)
        node.lab.watch.until(lambda: select.select([silent], [], [], 0)[0], 20, "the library has called")
        node.lab.wait_adverts(3)
        assert node.daemon.stop() == 0
    assert oracle.worst_lateness(node.lab.capture.adverts(), config.V3.interval) < 0.5


def test_the_up_time_of_version_2_is_the_time_at_which_the_instance_came_up(node):
    def ticks(root, column):
        (value,) = (value for name, value in snmp.walk(root).items() if name.startswith(column))
        return int(re.match(r"Timeticks: \((\d+)\)", value)[1])

    snmp = Snmp(node)
    try:
        node.run("ip", "link", "set", "eth0", "down")
        node.start(config.whole(config.pair_instance(config.PROTOCOLS[0], 1, 100), version=2, globals_=ENABLE))
        snmp.wait_for("2.3.1.4.1", "INTEGER: 3")
        assert ticks(RFC2787, "1.3.1.13.") == 0
        before = ticks(RFC6527, "1.1.1.1.12.")
        node.run("ip", "link", "set", "eth0", "up")
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
        # The election has taken more than three seconds.
        assert before <= ticks(RFC2787, "1.3.1.13.") < ticks(RFC6527, "1.1.1.1.12.") - 300
    finally:
        snmp.close()


def test_the_mib_of_version_3_has_the_name_of_the_rfc(binaries, tmp_path):
    # Debian lacks the IETF's modules.
    (tmp_path / "smi.txt").write_text("SNMPv2-SMI DEFINITIONS ::= BEGIN mib-2 OBJECT IDENTIFIER ::= { iso 3 6 1 2 1 } END\n")
    built = pathlib.Path(binaries["ours"]).parents[1] / "contrib"
    for name in ("vrrpv3MIB", "vrrpv3OperationsStatus"):
        done = subprocess.run(["snmptranslate", "-M", f"{tmp_path}:{built}", f"VRRPV3-MIB::{name}"], capture_output=True, text=True,
                              env={**os.environ, "SNMP_PERSISTENT_DIR": os.devnull})
        assert done.stdout == f"VRRPV3-MIB::{name}\n", done.stderr


def test_the_agent_answers_after_a_handover_from_a_process_that_exits_slowly(node):
    text = config.whole(config.pair_instance(config.V3, 1, 100), globals_=ENABLE)
    snmp = Snmp(node)
    try:
        node.start(text, HANDOVER)
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
        with strace.attached(node.daemon.child(), "-e", "trace=sendmsg", "-e", "inject=sendmsg:delay_exit=300000"):
            old, new = restart(node, text, OPTIONS)
            old.wait_exit()
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
        assert not new.logged("registering pdu failed")
    finally:
        snmp.close()


def test_a_handover_sends_no_trap(node):
    """Traps arrive in their order, so one of the handover would precede that of the stop."""
    text = config.whole(config.pair_instance(config.V3, 1, 100), globals_=ENABLE)
    snmp = Snmp(node)
    try:
        node.start(text, HANDOVER)
        node.lab.watch.until(lambda: any(kind.startswith(RFC6527) for kind, _ in snmp.traps), 20, "the trap of a new master")
        before = len(snmp.traps)
        old, new = restart(node, text, OPTIONS)
        old.wait_exit()
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
        new.stop()
        node.lab.watch.until(lambda: "INTEGER: 5" in snmp.traps[-1][1].values(), 10, "the trap of the stop")
        assert snmp.traps[before:-1] == []
    finally:
        snmp.close()
