"""keepalivedctl try: one check of a real server, once, with what was asked and answered."""

import json
import socket

import pytest

from lab.balancer import Balancer, service
from system.support.keepalivedctl import CTL, ctl, ctl_beside

SERVICE, SERVER = "192.0.2.1:80", "127.0.1.1:8001"
FILE = "/run/lab/try.conf"
PAGE = b"HTTP/1.0 503 Sorry\r\nSet-Cookie: id=sesame\r\nX-Reason: tired\r\n\r\nlater\n"


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path, binds={CTL: ctl_beside(binaries["ours"])})
    yield made
    made.kernel.close()


def try_check(balancer, check, *words, before="", wanted=SERVICE):
    """No daemon runs."""
    balancer.node.namespace.write(FILE, before + service("192.0.2.1 80", check, SERVER))
    return ctl(balancer.node, "try", FILE, wanted, SERVER, *words)


def mail_server(connection):
    connection.sendall(b"220 mail.example\r\n")
    while asked := connection.recv(1000):
        connection.sendall(b"250 well\r\n" if asked.startswith(b"HELO") else b"221 bye\r\n")


def test_try_shows_the_http_request_and_response_without_secrets(balancer):
    balancer.serve("127.0.1.1", PAGE)
    status, output, _ = try_check(balancer, "HTTP_GET {\n url {\n path /health?token=sesame\n status_code 200\n }\n retry 2\n }")
    assert status == 1
    assert "  > GET /health?... HTTP/1.0\n" in output and "  < HTTP/1.0 503 Sorry\n" in output and "  < later\n" in output
    assert "fails after 0." in output and "503" in output and "3 in a row take the server down" in output
    assert output.endswith("[127.0.1.1]:tcp:8001 of [192.0.2.1]:tcp:80: down\n") and "sesame" not in output


def test_try_fetches_every_url(balancer):
    def answer(connection):
        connection.sendall(PAGE if b"/c" in connection.recv(4096) else b"HTTP/1.0 200 OK\r\n\r\n")
    balancer.serve("127.0.1.1", answer)
    status, output, _ = try_check(balancer, "HTTP_GET {\n" + "".join(f" url {{\n path /{name}\n }}\n" for name in "abc") + " }")
    assert output.index("> GET /a ") < output.index("> GET /b ") < output.index("> GET /c ")
    assert status == 1 and "503 (url /c)" in output


def test_try_shows_the_smtp_dialogue(balancer):
    balancer.serve("127.0.1.1", mail_server)
    status, output, _ = try_check(balancer, "SMTP_CHECK {\n helo_name me.example\n }")
    assert status == 0
    assert output.index("  < 220 mail.example\n") < output.index("  > HELO me.example\n") < output.index("  < 250 well\n")
    assert "succeeds after" in output


def test_try_reports_the_result_of_a_tcp_check(balancer):
    status, output, _ = try_check(balancer, "TCP_CHECK {\n connect_timeout 2\n }")
    assert status == 1 and "connects to 127.0.1.1:8001, 2 s for each step\n" in output and "Connection refused" in output
    balancer.serve("127.0.1.1")
    status, output, _ = try_check(balancer, "TCP_CHECK {\n connect_timeout 2\n }", "--json")
    result = json.loads(output)
    assert status == 0 and result["up"] and [check["ok"] for check in result["checks"]] == [True]


def test_try_shows_the_size_of_datagrams_but_not_their_content(balancer):
    with balancer.node.namespace.network():
        server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("127.0.1.1", 8001))
    with server:
        status, output, _ = try_check(balancer, "UDP_CHECK {\n payload 736573616d65\n connect_timeout 1\n }")
    assert status == 0 and "  > 6 bytes\n" in output and "sesame" not in output
    status, output, _ = try_check(balancer, "DNS_CHECK {\n type SOA\n name example.org\n connect_timeout 1\n }")
    assert status == 1 and "asks for example.org at 127.0.1.1:8001" in output and "fails after" in output


@pytest.mark.parametrize("check, before, status, words", (
    ('MISC_CHECK {\n misc_path "/bin/false sesame"\n }', "", 1,
     ("bin/false as user 0 with 1 argument\n", "exited with status 1")),
    ("MISC_CHECK {\n misc_path /bin/true\n }", "", 0, ("bin/true as user 0\n", "succeeds after")),
    ("PING_CHECK {\n connect_timeout 2\n }", "", 0, ("sends an echo request to 127.0.1.1", "succeeds after")),
    ("FILE_CHECK {\n track_file f\n }", "track_file f {\n file /etc/hostname\n weight 1\n}\n", 0,
     ("reads /etc/hostname\n",)),
    ("BFD_CHECK {\n name b\n }", "bfd_instance b {\n neighbor_ip 192.0.2.9\n source_ip 192.0.2.8\n}\n", 3,
     ("follows the BFD session b\n", "cannot be tried: only the daemon runs the BFD session", "nothing could be tried\n"))))
def test_try_reports_the_result_of_every_other_check_type(balancer, check, before, status, words):
    done = try_check(balancer, check, before=before)
    assert done[0] == status and all(word in done[1] for word in words) and "sesame" not in done[1]


@pytest.mark.parametrize("path, weight, status", (("/run/lab/absent", "0", 0), ("/run/lab/absent", "0 reverse", 1),
                                                  ("/dev/zero", "0", 0), ("/run/lab/fifo", "0", 0)))
def test_try_reads_a_tracked_file_without_a_number_as_0(balancer, path, weight, status):
    balancer.node.run("mkfifo", "/run/lab/fifo")
    before = f"track_file f {{\n file {path}\n weight {weight}\n}}\n"
    assert try_check(balancer, "FILE_CHECK {\n track_file f\n }", before=before)[0] == status


def test_try_has_no_result_for_a_script_that_the_user_cannot_start(balancer):
    check = "MISC_CHECK {\n misc_path /bin/false\n user root\n }"
    balancer.node.namespace.write(FILE, service("192.0.2.1 80", check, SERVER))
    status, output, _ = ctl(balancer.node, "try", FILE, SERVICE, SERVER, user=1000)
    assert status == 3 and "cannot be tried: the script cannot be run" in output


def test_a_servers_control_characters_do_not_reach_the_terminal(balancer):
    balancer.serve("127.0.1.1", "HTTP/1.0 200 OK\r\n\r\nred\x9b31m\n".encode())
    output = try_check(balancer, "HTTP_GET {\n url {\n path /\n regex red\n }\n }")[1]
    assert "  < red" in output and "31m\n" in output and "\x9b" not in output


def test_try_reports_a_server_without_a_check_as_up(balancer):
    assert "has no check: it is always up" in try_check(balancer, "weight 2")[1]


def test_try_reports_an_unknown_server(balancer):
    status, _, error = try_check(balancer, "TCP_CHECK {\n }", wanted="192.0.2.1:81")
    assert (status, error) == (2, "keepalivedctl: no virtual server matches 192.0.2.1:81: did you mean 192.0.2.1:80?\n")
    assert ctl(balancer.node, "try", "/none.conf", SERVICE, SERVER)[0] == 1
    assert ctl(balancer.node, "try", FILE)[0] == 2
