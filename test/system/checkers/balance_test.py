"""Load balancing with a stand-in for the IPVS table: healthy servers stay up, the table matches
the configuration, and a server's state follows its responses."""

import os
import signal
import socket
import struct

import pytest

from lab.balancer import BOTH, CHECKERS, ONE, THREE, TWO, Balancer, service, tcp
from lab.daemon import BINARY
from lab.mail_server import MailServer


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path)
    yield made
    made.kernel.close()


@pytest.fixture
def servers(balancer):
    return [balancer.serve(f"127.0.1.{number}") for number in (1, 2, 3)]


def test_a_reload_that_edits_a_check_or_a_group_keeps_healthy_servers_in_ipvs(balancer, servers):
    def text(timeout, *addresses):
        entries = "".join(f" {address} 80\n" for address in addresses)
        return f"virtual_server_group G {{\n{entries}}}\n" + service("group G", tcp(timeout), ONE, TWO, more=" alpha")
    balancer.start(text(2, "192.0.2.9", "192.0.2.1"))
    balancer.wait(BOTH)
    balancer.reload(text(3, "192.0.2.9", "192.0.2.1"))
    balancer.stays(BOTH)
    balancer.reload(text(3, "192.0.2.1"))
    balancer.stays(BOTH)
    assert balancer.kernel.servers("tcp 192.0.2.9:80") is None
    assert balancer.node.daemon.logged("Lost quorum|no longer exist") is None


@pytest.mark.parametrize("before", ("192.0.2.1 80", "192.0.2.2 80"), ids=("known service", "new service"))
def test_a_server_that_a_reload_adds_gets_its_retries(balancer, before):
    check = "TCP_CHECK {\n warmup 0\n retry 100\n delay_before_retry 0.5\n }"
    balancer.start(service(before, check, ONE))
    balancer.node.daemon.wait_logged("Removing service")
    balancer.reload(service("192.0.2.1 80", check, TWO))
    balancer.stays({TWO: 1})


def test_checks_go_on_when_a_reload_no_longer_suspends_them(balancer, servers):
    plain = service("192.0.2.1 80", tcp(), ONE, TWO, more=" alpha")
    balancer.start(plain.replace(" alpha", " alpha\n ha_suspend"))
    balancer.node.daemon.wait_logged("Suspending healthchecker")
    balancer.stays({}, 1.5)
    balancer.reload(plain)
    balancer.wait(BOTH)


def test_healthy_servers_stay_in_ipvs_when_the_checkers_process_dies(balancer, servers):
    balancer.start(service("192.0.2.1 80", tcp(), ONE, TWO, more=" alpha"))
    balancer.wait(BOTH)
    os.kill(balancer.node.daemon.child("Healthcheck"), signal.SIGKILL)
    balancer.stays(BOTH, 3)
    servers[0].close()
    servers[0].detach()


def test_a_reload_removes_a_service_although_the_checkers_process_dies(balancer, servers):
    kept, removed = (service(f"192.0.2.{number} 80", tcp(), ONE, TWO) for number in (1, 2))
    daemon = balancer.start(kept + removed)
    balancer.wait(BOTH, "tcp 192.0.2.2:80")
    daemon.wait_logged("Activating healthchecker")
    checkers = daemon.child("Healthcheck")
    os.kill(checkers, signal.SIGSTOP)
    balancer.node.reload(kept)
    balancer.watch.until(lambda: sum(line.startswith("Configuration file") for line in daemon.log) == 2, 10,
                         "the parent has read the file")
    os.kill(checkers, signal.SIGKILL)
    balancer.wait(None, "tcp 192.0.2.2:80")
    assert balancer.kernel.servers("tcp 192.0.2.1:80") == BOTH


def test_healthy_servers_stay_in_ipvs_during_a_restart_that_keeps_the_table(balancer, servers):
    text = service("192.0.2.1 80", tcp(), ONE, TWO, more=" alpha")
    daemon = balancer.start(text, (*CHECKERS, "--dont-release-ipvs"))
    balancer.wait(BOTH)
    daemon.stop()
    balancer.start(text)
    balancer.stays(BOTH, 3)


def test_an_externally_deleted_service_is_restored_with_its_next_server(balancer, servers):
    servers[0].shutdown(socket.SHUT_RDWR)
    servers[0].close()
    balancer.start(service("192.0.2.1 80", tcp(), ONE, TWO))
    balancer.wait({TWO: 1})
    balancer.kernel.ipvsadm("-D", "-t", "192.0.2.1:80")
    balancer.serve("127.0.1.1")
    balancer.wait(BOTH)


def test_overlapping_virtual_server_groups_keep_each_others_real_servers(balancer, servers):
    groups = {"A": (1,), "B": (1, 2), "C": (2, 3)}
    text = "".join(f"virtual_server_group {name} {{\n" + "".join(f" 192.0.2.{one} 80\n" for one in addresses) + "}\n" +
                   service(f"group {name}", tcp(), server)
                   for (name, addresses), server in zip(groups.items(), (ONE, TWO, THREE)))
    balancer.start(text)
    shared = "tcp 192.0.2.2:80"
    balancer.wait({TWO: 1, THREE: 1}, shared)
    servers[0].shutdown(socket.SHUT_RDWR)
    servers[0].close()
    balancer.wait({TWO: 1})
    balancer.stays({TWO: 1, THREE: 1}, 1, shared)


PAGE = b"HTTP/1.0 200 OK\r\nContent-Type: text/plain\r\n\r\nfine\n"


def serve_tls_with_reset(context):
    """Answers through TLS and ends with a reset."""
    def answer(connection):
        # What waits for a farewell to what went before would go with the reset.
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            stream.sendall(PAGE)
            stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    return answer


def test_ssl_get_accepts_a_response_that_ends_with_a_tcp_reset(balancer, tmp_path):
    for number in (1, 2):
        balancer.serve(f"127.0.1.{number}", serve_tls_with_reset(balancer.tls_context(tmp_path)))
    check = "SSL_GET {{\n url {{\n path /\n {} }}\n connect_timeout 3\n retry 0\n }}"
    balancer.start(service("192.0.2.1 80", check.format(""), ONE, more=" alpha") +
                   service("192.0.2.2 80", check.format("tls_compliant\n"), TWO, more=" alpha"))
    balancer.wait({ONE: 1})
    balancer.wait({TWO: 1}, "tcp 192.0.2.2:80")


def test_smtp_check_accepts_multiline_replies(balancer):
    def answer(connection):
        connection.sendall(b"220-mail.example waits\r\n")
        connection.sendall(b"220 mail.example ESMTP\r\n")
        while asked := connection.recv(1000):
            connection.sendall(b"250-mail.example\r\n250 well\r\n" if asked.startswith(b"HELO") else b"221 bye\r\n")
    balancer.serve("127.0.1.1", answer)
    balancer.start(service("192.0.2.1 80", "SMTP_CHECK {\n connect_timeout 3\n retry 0\n }", ONE, more=" alpha"))
    balancer.wait({ONE: 1})


@pytest.mark.parametrize("answer", (b"", b"SSH-2.0-x\r\n", b"<html>fine</html>"))
def test_genhash_prints_no_digest_without_a_page(balancer, answer):
    balancer.serve("127.0.1.1", answer)
    output = balancer.node.run("sh", "-c", f"{BINARY} --genhash -s 127.0.1.1 -p 8001 -u /; echo $?").split("\n")
    assert output[0].startswith("no ") and output[1] == "0"


NUMBER = "/run/app/number"
FILE_CHECK = "FILE_CHECK {\n track_file f\n }"


def tracking(path=NUMBER, more=""):
    return f"track_file f {{\n file {path}\n weight 1\n{more}}}\n" + service("192.0.2.1 80", FILE_CHECK, ONE)


def test_a_tracked_file_is_watched_after_its_directory_is_recreated(balancer):
    balancer.node.namespace.write(NUMBER, "4")
    balancer.start(tracking())
    balancer.wait({ONE: 5})
    balancer.node.run("rm", "-r", "/run/app")
    balancer.wait({ONE: 1})
    balancer.node.namespace.write(NUMBER, "7")
    balancer.wait({ONE: 8})


def test_an_out_of_range_value_in_a_tracked_file_does_not_change_the_weight(balancer):
    balancer.node.namespace.write(NUMBER, "4")
    balancer.start(tracking())
    balancer.wait({ONE: 5})
    balancer.node.namespace.write(NUMBER, "99999999999")
    balancer.node.daemon.wait_logged(f"Invalid number 99999999999 read from {NUMBER} - ignoring")
    balancer.stays({ONE: 5}, 0.5)


@pytest.mark.parametrize("path, words", (
    ("/proc/loadavg", "Track file f is not tracked: its file system does not support inotify"),
    ("/run/nowhere/number", "Track file directory for f does not exist - removing")))
def test_an_unwatchable_file_does_not_affect_its_server(balancer, path, words):
    balancer.start(tracking(path).replace("weight 1\n", "weight 0 reverse\n"))
    balancer.node.daemon.wait_logged(words)
    balancer.stays({ONE: 1}, 1)


def test_a_tracked_file_is_initialised_at_start(balancer):
    balancer.node.run("mkdir", "/run/app")
    balancer.start(tracking(more=" init_file 7\n"))
    balancer.wait({ONE: 8})
    assert balancer.node.namespace.path(NUMBER).read_text() == "7\n"


def test_a_reload_that_removes_lvs_timeouts_restores_the_previous_values(balancer, servers):
    def has_timeouts(*seconds):
        balancer.watch.until(lambda: tuple(balancer.kernel.timeouts.values()) == seconds, 10, f"timeouts {seconds}")
    plain = service("192.0.2.1 80", tcp(), ONE)
    balancer.start("global_defs {\n lvs_timeouts tcp 60 udp 10\n}\n" + plain)
    has_timeouts(60, 120, 10)
    balancer.reload(plain)
    has_timeouts(900, 120, 300)


@pytest.mark.parametrize("options", ((), ("--dont-release-ipvs",)), ids=("plain", "table kept"))
def test_a_stop_restores_the_ipvs_timeouts(balancer, servers, options):
    before = dict(balancer.kernel.timeouts)
    text = "global_defs {\n lvs_timeouts tcp 60 udp 10\n}\n" + service("192.0.2.1 80", tcp(), ONE)
    daemon = balancer.start(text, (*CHECKERS, *options))
    balancer.watch.until(lambda: balancer.kernel.timeouts != before, 10, "the configured timeouts")
    daemon.stop()
    assert balancer.kernel.timeouts == before


SCRIPT_USER = 'global_defs {\n script_user root\n}\n'
QUORUM = ' quorum_up "/usr/bin/touch /run/lab/up"\n quorum_down "/usr/bin/touch /run/lab/down"'


def test_a_stop_that_keeps_the_table_runs_no_omega_script(balancer, servers):
    daemon = balancer.start(SCRIPT_USER + service("192.0.2.1 80", tcp(), ONE, more=" omega\n" + QUORUM), (*CHECKERS, "--dont-release-ipvs"))
    balancer.watch.until(balancer.node.namespace.path("/run/lab/up").exists, 10, "quorum_up")
    daemon.stop()
    balancer.stays({ONE: 1}, 0.5)
    assert not balancer.node.namespace.path("/run/lab/down").exists()


def test_a_server_whose_file_check_fails_at_startup_is_not_added_and_gives_no_quorum(balancer):
    balancer.node.namespace.write("/run/lab/number", "1\n")
    check = "FILE_CHECK {\n track_file number\n weight 0\n }"
    daemon = balancer.start("track_file number {\n file /run/lab/number\n}\n" + service("192.0.2.1 80", check, ONE))
    daemon.wait_logged("Activating healthchecker")
    balancer.stays({}, 0.5)
    assert not daemon.logged("Gained quorum")
    balancer.node.namespace.write("/run/lab/number", "0\n")
    balancer.wait({ONE: 1})


def test_a_bfd_state_that_arrives_before_the_checks_start_is_not_lost(balancer):
    many = [f"127.0.{2 + number // 250}.{1 + number % 250}:80" for number in range(500)]
    text = "bfd_instance dead {\n neighbor_ip 10.9.0.77\n}\n" + service("192.0.2.1 80", "BFD_CHECK {\n name dead\n }", *many)
    balancer.start(text, tuple(option for option in CHECKERS if option != "--checkers-only"))
    balancer.node.daemon.wait_logged("Activating healthchecker")
    balancer.wait({})


def test_a_udp_check_notices_a_host_that_is_off(balancer):
    """Address resolution fails after three seconds."""
    check = "UDP_CHECK {\n connect_timeout 5\n retry 0\n }"
    balancer.start(service("192.0.2.1 80", check, "10.9.0.77:53"))
    balancer.wait({"10.9.0.77:53": 1})
    balancer.wait({})


def test_mails_of_checks_reach_a_mail_server_that_is_given_by_name(balancer):
    post = MailServer(balancer.node.namespace, balancer.watch)
    try:
        mail = "smtp_server mail.lab 2525\n smtp_alert\n notification_email {\n one@example.org\n }"
        balancer.node.namespace.write("/run/lab/hosts", "127.0.0.1 mail.lab\n")
        balancer.node.run("mount", "--bind", "/run/lab/hosts", "/etc/hosts")
        balancer.start(f"global_defs {{\n {mail}\n}}\n" + service("192.0.2.1 80", tcp(), ONE))
        post.wait_mails(1)
    finally:
        post.close()
