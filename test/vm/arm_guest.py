"""In the machine of test/vm/arm: VRRP beside Debian's keepalived, and web checks under the seccomp filter with real IPVS.

The machine is emulated, so adverts are a second apart, the deadlines are long, and no case measures time.
"""

import dataclasses
import functools
import hashlib
import json
import socket
import subprocess
import time

import pytest

from lab import config
from lab.balancer import BOTH, ONE, TWO, service, tcp
from lab.daemon import OPTIONS
from lab.laboratory import Laboratory, project_root
from lab.namespace import children, status_of
from system.checkers import fetch_test
from system.support.handovers import restart
from system.support.keepalivedctl import CTL, ctl, ctl_beside, output_of_ctl
from system.support.pairs import HIGH, LOW, Pair
from system.vrrp.interop_test import TRACKERS
from vm.kernel_director import Director

BINARIES = {"ours": project_root() / "build/daemon/keepalived", "keepalived": "/usr/sbin/keepalived"}
PROTOCOLS = {one.name: dataclasses.replace(one, interval=1) for one in config.PROTOCOLS}
OURS_FIRST = ("ours", "keepalived")
SLACK, TIMEOUT = 5, 60
# A page of this size arrives in several reads and several TLS records.
PAGE = b"filler\n" * 10_000 + b"serial 4711\n"
GOOD_ANSWER = b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(PAGE), PAGE)


@pytest.fixture(scope="session", autouse=True)
def modules():
    """Loading a module stalls its first user for longer than an advert interval."""
    subprocess.run(["modprobe", "-a", "bridge", "veth", "macvlan", "nf_tables", "ip_vs_rr"], check=True)


@pytest.fixture
def lab():
    with Laboratory({CTL: ctl_beside(BINARIES["ours"])}) as laboratory:
        yield laboratory


@pytest.fixture
def pair(lab):
    """Our daemon is `high`, and keepalived is `low`."""
    return Pair(lab, BINARIES, PROTOCOLS["v3-ipv4"], OURS_FIRST, SLACK)


@pytest.fixture
def balancer(lab):
    return Director(lab.node("a", BINARIES["ours"]))


def wait_health(node, verdict):
    """The first query starts the status process, which may take longer here than keepalivedctl waits. That process ends
    after a minute without a query."""
    node.lab.watch.poll(lambda: ctl(node, "health")[1].startswith(verdict), TIMEOUT, f"health is {verdict}")


def status_process(daemon):
    (pid,) = (pid for pid in children(daemon.pid) if status_of(pid).get("Name") == "vrrp_status")
    return pid


def assert_unprivileged(pid):
    status = status_of(pid)
    assert "0" not in status["Uid"].split() and int(status["CapPrm"], 16) == 0 and status["NoNewPrivs"] == "1", status


def assert_undisturbed(pair):
    """The VIP has never moved, and the backup stays quiet for longer than its master down interval."""
    pair.lab.wait_adverts(5, "high", TIMEOUT)
    assert pair.masters() == ["high"] and pair.low.daemon.states() == ["BACKUP"]
    assert [change.added for change in pair.high.addresses.changes if change.address == pair.protocol.virtual_address] == [True]


@pytest.mark.parametrize("kinds", (OURS_FIRST, OURS_FIRST[::-1]), ids="-over-".join)
@pytest.mark.parametrize("protocol", ("v2-ah", "v3-ipv4", "v3-ipv6"))
def test_the_higher_priority_is_elected_and_the_backup_replaces_a_lost_master(lab, protocol, kinds):
    pair = Pair(lab, BINARIES, PROTOCOLS[protocol], kinds, SLACK)
    pair.converge()
    assert_undisturbed(pair)
    pair.high.cut()
    pair.settle(pair.low, pair.high)
    assert {frame.node for frame in lab.capture.announcements(pair.protocol.virtual_address)} == {"high", "low"}


def test_a_check_script_moves_the_vip_and_back(pair):
    script, tracked, set_verdict = TRACKERS["script"]
    set_verdict(pair.high, True)
    pair.high.start(script + config.pair(pair.protocol, 1, HIGH, tracked)).wait_state("MASTER", TIMEOUT)
    pair.start(pair.low).wait_state("BACKUP", TIMEOUT)
    set_verdict(pair.high, False)
    pair.settle(pair.low, pair.high)
    set_verdict(pair.high, True)
    pair.settle(pair.high, pair.low)


def test_a_reload_adds_an_address_and_changes_the_priority(pair):
    pair.converge()
    pair.high.reload(config.pair(pair.protocol, 1, HIGH, config.block("virtual_ipaddress_excluded", "10.9.0.101/24")))
    pair.high.wait_holds("10.9.0.101", TIMEOUT)
    assert_undisturbed(pair)
    pair.high.reload(config.pair(pair.protocol, 1, LOW - 50))
    pair.settle(pair.low, pair.high)


def test_the_peer_does_not_notice_a_handover(pair):
    text, options = config.pair(pair.protocol, 1, HIGH), (*OPTIONS, "--handover=15")
    pair.high.start(text, options).wait_state("MASTER", TIMEOUT)
    pair.start(pair.low).wait_state("BACKUP", TIMEOUT)
    old, new = restart(pair.high, text, options)
    new.wait_logged("resumed as MASTER", TIMEOUT)
    assert old.wait_exit(TIMEOUT) == 0
    assert_undisturbed(pair)


@pytest.mark.parametrize("protocol, mac", (("v3-ipv4", "00:00:5e:00:01:33"), ("v3-ipv6", "00:00:5e:00:02:33")))
def test_a_client_reaches_the_vip_at_the_vmac(lab, protocol, mac):
    pair = Pair(lab, BINARIES, PROTOCOLS[protocol], OURS_FIRST, SLACK)
    client, address = lab.node("client"), pair.protocol.virtual_address
    # Otherwise the kernel's own ARP request for the client would give the VIP the MAC of eth0.
    pair.high.run("sysctl", "net.ipv4.conf.eth0.arp_announce=2")
    pair.converge("use_vmac")
    assert_undisturbed(pair)
    with client.namespace.network(), pytest.raises(ConnectionRefusedError):
        socket.create_connection((address, 80), TIMEOUT)
    assert mac in client.run("ip", "neighbour", "show", address)
    assert pair.high.daemon.stop(TIMEOUT) == 0
    pair.settle(pair.low, pair.high)
    assert mac not in pair.high.run("ip", "link")


def test_keepalivedctl_shows_reports_and_fails_over(pair):
    began, node = time.time(), pair.high
    pair.converge()
    wait_health(node, "OK")
    process = status_process(node.daemon)
    assert_unprivileged(process)
    assert "MASTER" in output_of_ctl(node, "show")
    output_of_ctl(node, "failover")
    pair.settle(pair.low, node)
    events = [json.loads(line) for line in output_of_ctl(node, "events", "--json").splitlines()]
    assert events and all(began < event["at"] < time.time() for event in events), events
    output_of_ctl(node, "report", "/run/lab/report")
    assert "MASTER -> BACKUP" in output_of_ctl(node, "simulate", "--replay=/run/lab/report")
    assert status_process(node.daemon) == process


def test_a_time_span_does_not_wrap_at_32_bits(lab):
    status, _, errors = ctl(lab.node("a"), "maintenance", "on", "--for=49711d")
    assert status == 2 and "--for takes a time" in errors


def test_ipvs_forwards_to_the_servers_that_pass_a_tcp_check(lab, balancer):
    client, servers = lab.node("client"), ("10.9.0.1:8001", "10.9.0.1:8002")
    listeners = [balancer.serve("10.9.0.1", b"%d" % port, port) for port in (8001, 8002)]

    def answer():
        with client.namespace.network(), socket.create_connection(("10.9.0.1", 80), TIMEOUT) as connection:
            connection.sendall(b"?")
            return int(connection.recv(16))
    daemon = balancer.start(service("10.9.0.1 80", tcp(TIMEOUT), *servers, more=" alpha"))
    balancer.wait(dict.fromkeys(servers, 1), "tcp 10.9.0.1:80", TIMEOUT)
    assert {answer(), answer()} == {8001, 8002}
    listeners[0].shutdown(socket.SHUT_RDWR)
    balancer.wait({servers[1]: 1}, "tcp 10.9.0.1:80", TIMEOUT)
    assert {answer(), answer()} == {8002}
    assert daemon.stop(TIMEOUT) == 0 and balancer.node.run("ipvsadm", "-Sn") == ""


def serve_pages(balancer, context):
    """Returns the answer of each server, which the caller may change. With None, a server waits until its client gives up."""
    answers = dict.fromkeys(BOTH, GOOD_ANSWER)

    def answer(connection, server):
        with context.wrap_socket(connection, server_side=True) if context else connection as stream:
            stream.recv(4096)
            stream.sendall(answers[server] or stream.recv(1))
    for server in answers:
        balancer.serve(server.partition(":")[0], functools.partial(answer, server=server))
    return answers


@pytest.mark.parametrize("wanted", (f"digest {hashlib.md5(PAGE).hexdigest()}", 'regex "serial [0-9]{4}"'), ids=("digest", "regex"))
@pytest.mark.parametrize("kind", ("HTTP_GET", "SSL_GET"))
def test_one_filtered_process_takes_a_server_down_and_up(balancer, tmp_path, kind, wanted):
    answers = serve_pages(balancer, balancer.tls_context(tmp_path) if kind == "SSL_GET" else None)
    check = config.block(kind, config.block("url", "path /", "status_code 200", wanted), "retry 0", "connect_timeout 8")
    daemon = balancer.start(service(fetch_test.SERVICE, check, ONE, TWO, more=" alpha"))
    balancer.wait(BOTH, within=TIMEOUT)
    wait_health(balancer.node, "OK")
    fetch, status = fetch_test.fetch_process(balancer), status_process(daemon)
    assert_unprivileged(fetch)
    assert (status_of(daemon.pid)["Seccomp"], status_of(fetch)["Seccomp"]) == ("0", "2")
    for bad_answer in (fetch_test.BUSY, GOOD_ANSWER.replace(b"4711", b"none"), None):
        answers[ONE] = bad_answer
        balancer.wait({TWO: 1}, within=TIMEOUT)
        wait_health(balancer.node, "WARNING")
        answers[ONE] = GOOD_ANSWER
        balancer.wait(BOTH, within=TIMEOUT)
    assert "fetch_failed" not in fetch_test.problems(balancer)
    assert (fetch_test.fetch_processes(balancer), status_process(daemon)) == ([fetch], status)
    assert not daemon.logged(r"(fetch|status) process|forbidden|Removing service \[127.0.1.2\]"), daemon.log


# These system tests reach further rules of the filter. The last one asks for the stand-in, which the loader ignores as missing.
test_the_tools_parse_without_privileges_too = fetch_test.test_the_tools_parse_without_privileges_too
test_a_client_key_is_used_and_reloaded = fetch_test.test_a_client_key_that_only_root_can_read_is_used_and_reloaded
test_tls_gets_new_random_numbers_without_getrandom = fetch_test.test_tls_gets_new_random_numbers_without_getrandom
