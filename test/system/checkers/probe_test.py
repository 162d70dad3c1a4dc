"""A healthy server stays in the table: with several urls, when it is slow, and when this host is at fault."""

import itertools
import queue
import ssl
import time

import pytest

from lab.balancer import BOTH, CHECKERS, ONE, PRELOADED, TWO, Balancer, service, tcp

FINE = b"HTTP/1.0 200 OK\r\nContent-Length: 5\r\n\r\nfine\n"
BUSY = b"HTTP/1.0 503 Busy\r\n\r\n"
SERVICE = "192.0.2.1 80"


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path)
    yield made
    made.kernel.close()


def get(*paths, kind="HTTP_GET", more="retry 0"):
    return f"{kind} {{\n" + "".join(f" url {{\n path {path}\n }}\n" for path in paths) + f" {more}\n }}"


def serve_pages(balancer, failing=()):
    """Returns the growing list of requests, as (path, time). Those whose number is in `failing` get an error."""
    requests = []

    def answer(connection):
        requests.append((connection.recv(4096).split()[1].decode(), time.monotonic()))
        connection.sendall(BUSY if len(requests) in failing else FINE)
    balancer.serve("127.0.1.1", answer)
    return requests


def test_urls_are_fetched_one_for_each_delay_with_their_own_retries(balancer):
    requests = serve_pages(balancer, failing=(3, 5))
    daemon = balancer.start(service(SERVICE, get("/a", "/b", more="retry 1\n delay_before_retry 1"), ONE))
    balancer.watch.until(lambda: len(requests) >= 7, 20, "seven requests have arrived")
    assert [path for path, _ in requests[:7]] == ["/a", "/b", "/a", "/a", "/b", "/b", "/a"]
    assert min(later - earlier for (_, earlier), (_, later) in itertools.pairwise(requests)) > 0.3
    assert balancer.kernel.servers("tcp 192.0.2.1:80") == {ONE: 1} and daemon.logged("Removing service") is None


def test_fast_recovery_brings_a_server_up_without_pauses(balancer):
    requests = serve_pages(balancer)
    check = get("/a", "/b", "/c", more="fast_recovery\n delay_loop 600\n warmup 0")
    balancer.start(service(SERVICE, check, ONE, more=" alpha"))
    balancer.wait({ONE: 1})
    assert [path for path, _ in requests] == ["/a", "/b", "/c"]


def test_a_slow_page_passes_if_no_step_is_late(balancer):
    def answer(connection):
        connection.recv(4096)
        connection.sendall(b"HTTP/1.0 200 OK\r\n\r\n")
        for _ in range(16):
            time.sleep(0.25)
            connection.sendall(b"x")
    balancer.serve("127.0.1.1", answer)
    balancer.start(service(SERVICE, get("/", more="connect_timeout 1"), ONE, more=" alpha"))
    balancer.wait({ONE: 1})


def test_servers_stay_while_this_host_forbids_the_connect(balancer):
    balancer.node.run("ip", "route", "add", "prohibit", "198.51.100.1")
    daemon = balancer.start(service(SERVICE, tcp().replace("retry", "connect_ip 198.51.100.1\n retry"), ONE, TWO))
    daemon.wait_logged("Permission denied.*SELinux")
    balancer.stays(BOTH)


@pytest.mark.parametrize("page", (FINE, BUSY.replace(b"\r\n", b"\r\nContent-Length: 0\r\n", 1), b""),
                         ids=("good", "bad", "late"))
def test_tls_compliant_ends_the_connection_with_close_notify(balancer, tmp_path, page):
    context, ends = balancer.tls_context(tmp_path), queue.Queue()
    context.options &= ~ssl.OP_IGNORE_UNEXPECTED_EOF

    def answer(connection):
        with context.wrap_socket(connection, server_side=True, suppress_ragged_eofs=False) as stream:
            stream.recv(4096)
            stream.sendall(page)
            try:
                ends.put(stream.recv(1))
            except OSError as error:
                ends.put(error)
    balancer.serve("127.0.1.1", answer)
    balancer.start(service(SERVICE, get("/", kind="SSL_GET", more="tls_compliant\n connect_timeout 2"), ONE))
    assert ends.get(timeout=20) == b""


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
@pytest.mark.parametrize("version", (ssl.TLSVersion.TLSv1, ssl.TLSVersion.TLSv1_1))
def test_a_server_with_old_tls_passes(balancer, tmp_path, version):
    context = balancer.tls_context(tmp_path)
    context.set_ciphers("DEFAULT@SECLEVEL=0")
    context.minimum_version = context.maximum_version = version

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            stream.sendall(FINE)
    balancer.serve("127.0.1.1", answer)
    balancer.start(service(SERVICE, get("/", kind="SSL_GET"), ONE, more=" alpha"))
    balancer.wait({ONE: 1})


POLICY = "openssl_conf = all\n[all]\nssl_conf = ssl\n[ssl]\nsystem_default = policy\n[policy]\nGroups = P-384\n"


def test_the_hosts_openssl_configuration_does_not_apply_to_checks(balancer, tmp_path):
    context = balancer.tls_context(tmp_path)
    context.set_ecdh_curve("prime256v1")

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            stream.sendall(FINE)
    balancer.serve("127.0.1.1", answer)
    balancer.node.namespace.write("/run/lab/openssl.cnf", POLICY)
    balancer.node.start(service(SERVICE, get("/", kind="SSL_GET"), ONE, more=" alpha"), CHECKERS,
                        prefix=(*PRELOADED, "OPENSSL_CONF=/run/lab/openssl.cnf"))
    balancer.wait({ONE: 1})
