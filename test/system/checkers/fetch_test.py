"""HTTP_GET and SSL_GET run in a confined process, whose failure changes no verdict."""

import errno
import json
import os
import pathlib
import queue
import re
import signal
import socket
import ssl
import subprocess
import threading
import time

import pytest

from lab.balancer import BOTH, CHECKERS, ONE, PRELOADED, THREE, TWO, Balancer, service, tcp
from lab.daemon import BINARY
from lab.namespace import children, status_of
from system.support import strace
from system.support.keepalivedctl import CTL, ctl, ctl_beside

FINE = b"HTTP/1.0 200 OK\r\nContent-Length: 5\r\n\r\nfine\n"
BUSY = b"HTTP/1.0 503 Busy\r\n\r\n"
SERVICE = "192.0.2.1 80"
KEYS = "/run/lab/keys"


def balancer_with(lab, binaries, directory, daemon):
    made = Balancer(lab, daemon, directory, binds={CTL: ctl_beside(binaries["ours"])})
    yield made
    made.kernel.close()


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    yield from balancer_with(lab, binaries, tmp_path, binaries["ours"])


@pytest.fixture
def subverted(lab, binaries, tmp_path):
    """A director whose parser obeys the servers (test/faults/subversion.cpp)."""
    daemon = pathlib.Path(binaries["ours"]).resolve().parents[1] / "test/faults/subverted"
    if not daemon.exists():
        pytest.skip("test/faults/subverted is not built")
    yield from balancer_with(lab, binaries, tmp_path, str(daemon))


def get(kind="HTTP_GET", more=""):
    return f"{kind} {{\n url {{\n path /\n }}\n retry 0\n connect_timeout 30\n {more}\n }}"


def fetch_processes(balancer):
    found = {pid: status_of(pid) for pid in children(balancer.node.daemon.child("Healthcheck"))}
    return [pid for pid, status in found.items() if status.get("Name") == "lvs_fetch" and status.get("State", "Z")[0] != "Z"]


def fetch_process(balancer, other_than=None):
    def ready():
        return [pid for pid in fetch_processes(balancer) if pid != other_than and status_of(pid).get("NoNewPrivs") == "1"]
    balancer.watch.poll(ready, 30, "a fetch process runs", 0.02)
    return ready()[0]


def problems(balancer):
    return {one["kind"]: one for one in json.loads(ctl(balancer.node, "health", "--json")[1])["problems"]}


def serve_without_answer(balancer, address="127.0.1.1"):
    """Returns an event that is set by a request, and one that lets the answer go."""
    asked, released = threading.Event(), threading.Event()

    def answer(connection):
        connection.recv(4096)
        asked.set()
        released.wait(60)
        connection.sendall(FINE)
    balancer.serve(address, answer)
    return asked, released


def assert_only_a_confined_process_has_the_connection(balancer):
    def holders():
        sockets = balancer.node.run("ss", "-Htnp", "state", "established", "dport", "8001")
        return [balancer.node.run("cat", f"/proc/{pid}/status") for pid in re.findall(r"pid=(\d+)", sockets)]
    balancer.watch.poll(lambda: len(holders()) == 1, 10, "one process has the connection")
    status = {name: value.split() for name, _, value in (line.partition(":") for line in holders()[0].splitlines())}
    assert "0" not in (*status["Uid"], *status["Gid"], *status["Groups"])
    assert {int(status[name][0], 16) for name in ("CapInh", "CapPrm", "CapEff", "CapAmb")} == {0}
    assert (status["NoNewPrivs"], status["Seccomp"]) == (["1"], ["2"])
    assert int(status["Seccomp_filters"][0]) == int(status_of(os.getpid())["Seccomp_filters"]) + 1


def test_the_process_that_parses_has_no_root_no_capabilities_and_a_filter(balancer):
    asked, _ = serve_without_answer(balancer)
    daemon = balancer.start(service(SERVICE, get(), ONE))
    balancer.watch.poll(asked.is_set, 20, "a request")
    assert_only_a_confined_process_has_the_connection(balancer)
    process = pathlib.Path(f"/proc/{fetch_process(balancer)}")
    assert (process / "mem").stat().st_uid == 0, "other processes of its user may trace it"
    assert (process / "cmdline").read_bytes() == b"lvs_fetch\0" and b"PATH=" not in (process / "environ").read_bytes()
    assert not daemon.logged("fetch process")


@pytest.mark.parametrize("tool", ("try", "genhash"))
def test_the_tools_parse_without_privileges_too(balancer, tool):
    asked, released = serve_without_answer(balancer)
    balancer.node.namespace.write("/run/lab/tried.conf", service(SERVICE, get(more="fwmark 7"), ONE))
    words = {"try": (CTL, "try", "/run/lab/tried.conf", "192.0.2.1:80", ONE),
             "genhash": (BINARY, "--genhash", "-s", "127.0.1.1", "-p", "8001", "-u", "/", "-m", "7", "-t", "30")}[tool]
    with subprocess.Popen(balancer.node.namespace.command(*words), stdout=subprocess.PIPE, text=True) as process:
        try:
            balancer.watch.poll(asked.is_set, 20, "a request")
            assert_only_a_confined_process_has_the_connection(balancer)
        finally:
            released.set()
        assert re.search(r": up$|^[0-9a-f]{32}$", process.stdout.read()) and process.wait() == 0


def test_a_subverted_process_can_open_connect_and_execute_nothing(subverted):
    reports = queue.Queue()

    def answer(connection):
        connection.recv(4096)
        connection.sendall(b"SUBVERT escape")
        reports.put(connection.recv(4096).decode())
    subverted.serve("127.0.1.1", answer)
    daemon = subverted.start(service(SERVICE, get(), ONE))
    calls = ("open", "socket", "connect", "fastopen", "exec", "fork", "kill", "setuid", "mmap", "setown")
    for _ in range(2):
        assert reports.get(timeout=30).splitlines() == [*(f"{call} {errno.EPERM}" for call in calls), "nonblock 0"]
    assert not daemon.logged("fetch process")


@pytest.mark.lengthy
@pytest.mark.parametrize("command, reason", (("crash", "crashes"), ("forge", "crashes"), ("hang", "hangs")))
def test_a_server_that_breaks_the_process_fails_and_the_others_keep_their_verdicts(subverted, command, reason):
    answers = {ONE: f"SUBVERT {command}".encode(), THREE: FINE}
    slow_requests = []

    def slowly(connection):
        slow_requests.append(connection.recv(4096))
        time.sleep(1.5)
        connection.sendall(FINE)
    for server in answers:
        subverted.serve(server[:-5], lambda connection, key=server: connection.recv(4096) and connection.sendall(answers[key]))
    subverted.serve("127.0.1.2", slowly)
    daemon = subverted.start(service(SERVICE, get(), ONE, TWO, THREE))
    subverted.wait({TWO: 1, THREE: 1}, within=60)
    daemon.wait_logged(f"the answer {reason} the fetch process")
    assert problems(subverted)["fetch_failed"]["level"] == "warning"

    # The process of the other checks starts with their next request.
    slow_requests.clear()
    subverted.watch.poll(lambda: slow_requests, 30, "a further request to the slow server")
    shared = min(fetch_processes(subverted), key=started_at)
    answers[THREE] = BUSY
    subverted.wait({TWO: 1})
    answers[ONE] = FINE
    subverted.wait({ONE: 1, TWO: 1}, within=30)
    assert shared in fetch_processes(subverted), "the known cause has broken the process of the other checks again"
    assert not daemon.logged(r"Removing service \[127.0.1.2\]") and not daemon.logged("forged")


def started_at(pid):
    """In clock ticks; infinite if the process has ended."""
    try:
        return int(pathlib.Path(f"/proc/{pid}/stat").read_text().split()[21])
    except OSError:
        return float("inf")


@pytest.mark.parametrize("number, logged", ((signal.SIGKILL, "was killed by signal 9"), (signal.SIGSTOP, "has stopped answering")),
                         ids=("dies", "hangs"))
def test_a_lost_process_is_replaced_and_its_probes_are_repeated(balancer, number, logged):
    asked, released = serve_without_answer(balancer)
    second = balancer.serve("127.0.1.2", FINE)
    daemon = balancer.start(service(SERVICE, get(), ONE, TWO))
    balancer.watch.poll(asked.is_set, 20, "a request")
    assert "fetch_failed" not in problems(balancer)
    lost = fetch_process(balancer)
    os.kill(lost, number)
    released.set()
    balancer.watch.poll(lambda: "fetch_failed" in problems(balancer), 10, "health warns")
    daemon.wait_logged(rf"The fetch process\(\d+\) {logged}", 20)
    balancer.stays(BOTH)
    assert not daemon.logged("Removing service") and ctl(balancer.node, "health")[0] == 1
    second.shutdown(2)
    balancer.wait({ONE: 1})
    balancer.watch.poll(lambda: len(fetch_processes(balancer)) == 1 and not status_of(lost), 10, "one process remains")


def test_a_server_that_gives_up_on_a_stalled_process_is_asked_again(balancer):
    stalled = threading.Event()

    def impatiently(connection):
        connection.settimeout(1 if stalled.is_set() else 30)
        connection.recv(4096)
        connection.sendall(FINE)
    balancer.serve("127.0.1.1", impatiently)
    daemon = balancer.start(service(SERVICE, get(), ONE, more=" alpha"))
    balancer.wait({ONE: 1})
    process = fetch_process(balancer)
    os.kill(process, signal.SIGSTOP)
    stalled.set()
    balancer.watch.poll(lambda: "fetch_failed" in problems(balancer), 10, "health warns")
    stalled.clear()
    os.kill(process, signal.SIGCONT)
    balancer.stays({ONE: 1})
    assert not daemon.logged("Removing service")


def test_the_process_runs_only_while_the_file_has_web_checks(balancer):
    balancer.serve("127.0.1.1", FINE)
    daemon = balancer.start(service(SERVICE, tcp(), ONE, more=" alpha"))
    balancer.wait({ONE: 1})
    assert not children(daemon.child("Healthcheck"))
    balancer.reload(service(SERVICE, get(), ONE))
    process = fetch_process(balancer)
    for number in (signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2):
        os.kill(process, number)
    balancer.reload(service(SERVICE, get(), ONE, more=" delay_loop 2"))
    assert fetch_processes(balancer) == [process]
    balancer.reload(service(SERVICE, tcp(), ONE))
    balancer.watch.poll(lambda: not children(daemon.child("Healthcheck")), 10, "the process has ended")
    assert not daemon.logged("fetch process")


def test_even_a_stopped_process_ends_with_the_checker(balancer):
    balancer.serve("127.0.1.1", FINE)
    daemon = balancer.start(service(SERVICE, get(), ONE, more=" alpha"))
    balancer.wait({ONE: 1})
    process = fetch_process(balancer)
    os.kill(process, signal.SIGSTOP)
    os.kill(daemon.child("Healthcheck"), signal.SIGKILL)
    balancer.watch.poll(lambda: status_of(process).get("State", "Z")[0] == "Z", 10, "the process has ended")


def test_rules_by_user_and_mark_and_a_low_port_still_apply(balancer):
    ports = queue.Queue()

    def answer(connection):
        ports.put(connection.getpeername()[1])
        connection.recv(4096)
        connection.sendall(FINE)
    balancer.serve("127.0.1.1", answer)
    balancer.node.run("ip", "rule", "add", "priority", "10", "lookup", "local")
    balancer.node.run("ip", "rule", "add", "priority", "5", "not", "uidrange", "0-0", "prohibit")
    balancer.node.run("ip", "rule", "add", "priority", "6", "to", "127.0.1.1", "dport", "8001", "fwmark", "0/0xff", "prohibit")
    balancer.node.run("ip", "rule", "delete", "priority", "0")
    balancer.start(service(SERVICE, get(more="fwmark 7\n bindto 127.0.0.9\n bind_port 700"), ONE, more=" alpha"))
    balancer.wait({ONE: 1})
    assert ports.get() == 700


def test_without_the_capabilities_to_change_its_user_it_keeps_only_the_filter(balancer):
    balancer.serve("127.0.1.1", FINE)
    container = ("setpriv", "--bounding-set", "-all,+net_admin,+net_raw", "--inh-caps", "-all")
    daemon = balancer.node.start(service(SERVICE, get(), ONE, more=" alpha"), CHECKERS, prefix=(*container, *PRELOADED))
    balancer.wait({ONE: 1})
    status = status_of(fetch_process(balancer))
    assert (status["Uid"].split()[0], int(status["CapPrm"], 16), status["Seccomp"].strip()) == ("0", 0, "2")
    daemon.wait_logged("so it runs as root")


def start_with_failing_call(balancer, call, error, *selection):
    injection = ("strace", "-Dfqq", "-o", "/dev/null", "-e", f"trace={call}", "-e", f"inject={call}:error={error}", *selection)
    balancer.serve("127.0.1.1", FINE)
    daemon = balancer.node.start(service(SERVICE, get(), ONE, more=" alpha"), CHECKERS, prefix=(*injection, *PRELOADED))
    balancer.wait({ONE: 1}, within=60)
    return daemon


def test_checks_run_where_the_exec_is_forbidden(balancer):
    daemon = start_with_failing_call(balancer, "execve", "EACCES", "-P", "/proc/self/exe")
    daemon.wait_logged("cannot execute /proc/self/exe")


def test_checks_run_when_a_library_can_no_longer_be_loaded(balancer):
    balancer.serve("127.0.1.1", FINE)
    text = service(SERVICE, tcp(), ONE)
    daemon = balancer.start(text)
    balancer.wait({ONE: 1})
    library = re.search(r"/\S*/libmnl\.so\S*", pathlib.Path(f"/proc/{daemon.pid}/maps").read_text())[0]
    balancer.node.run("mount", "--bind", "/dev/null", library)
    balancer.reload(text + service("192.0.2.1 81", get(), ONE, more=" alpha"))
    balancer.wait({ONE: 1}, "tcp 192.0.2.1:81")
    assert daemon.logged("has exited with status 127") and daemon.logged("cannot execute /proc/self/exe")
    balancer.node.run("umount", library)
    assert problems(balancer)["fetch_failed"]["text"] == "the fetch process could not start within the last minute"


def get_with_costly_pattern():
    return get().replace("path /", 'path /\n regex "status.*(error|fail)"\n regex_no_match')


def page_for_costly_pattern(words):
    """The time of the search grows with the square of `words`."""
    return b"HTTP/1.0 200 OK\r\n\r\n" + b"status ok, " * words


def test_a_costly_pattern_gives_its_verdict(balancer):
    balancer.serve("127.0.1.1", page_for_costly_pattern(3000))
    balancer.start(service(SERVICE, get_with_costly_pattern(), ONE, more=" alpha"))
    balancer.wait({ONE: 1}, within=120)


@pytest.mark.lengthy
def test_a_long_search_is_no_hang_but_a_stopped_process_is(balancer):
    balancer.serve("127.0.1.1", page_for_costly_pattern(40_000))
    daemon = balancer.start(service(SERVICE, get_with_costly_pattern(), ONE))
    process = fetch_process(balancer)
    balancer.watch.poll(lambda: "fetch_failed" in problems(balancer), 20, "health warns")
    balancer.stays({ONE: 1}, 6)
    assert not daemon.logged("fetch process")
    os.kill(process, signal.SIGSTOP)
    daemon.wait_logged("has stopped answering", 20)


@pytest.mark.lengthy
def test_a_hang_is_no_verdict_on_a_server_whose_check_has_a_pattern(subverted):
    subverted.serve("127.0.1.1", b"SUBVERT hang")
    daemon = subverted.start(service(SERVICE, get_with_costly_pattern(), ONE))
    daemon.wait_logged("the search for `regex`, hangs the fetch process", 60)
    subverted.stays({ONE: 1})


def test_a_call_that_the_filter_forbids_is_no_verdict(balancer):
    balancer.serve("127.0.1.1", FINE)
    daemon = balancer.start(service(SERVICE, get(), ONE, more=" alpha"))
    balancer.wait({ONE: 1})
    with strace.attached(fetch_process(balancer), "-o", "/dev/null", "-e", "inject=recvfrom:error=EPERM"):
        daemon.wait_logged("a system call is forbidden", 30)
        balancer.stays({ONE: 1})


def test_checks_run_where_the_kernel_has_no_filter(balancer):
    daemon = start_with_failing_call(balancer, "prctl", "EINVAL")
    daemon.wait_logged("runs without a seccomp filter")
    os.kill(*children(daemon.child("Healthcheck")), signal.SIGKILL)
    daemon.wait_logged("replacing it")
    balancer.stays({ONE: 1})
    assert len([line for line in daemon.log if "seccomp" in line]) == 1


def make_client_key(balancer, name):
    """Only root can read the key, which is encrypted too. Returns the certificate."""
    balancer.node.run("mkdir", "-p", "-m", "700", KEYS)
    balancer.node.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-passout", "pass:sesame",
                      "-keyout", f"{KEYS}/{name}.key", "-out", f"{KEYS}/{name}.crt", "-subj", f"/CN={name}", "-days", "2")
    return balancer.node.run("cat", f"{KEYS}/{name}.crt")


def test_a_client_key_that_only_root_can_read_is_used_and_reloaded(balancer, tmp_path):
    context, clients = balancer.tls_context(tmp_path), []
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(cadata=make_client_key(balancer, "old") + make_client_key(balancer, "new"))

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            clients.append(stream.getpeercert()["subject"][0][0][1])
            stream.sendall(FINE)

    def install(name):
        balancer.node.run("sh", "-c", f"cd {KEYS} && cp {name}.key key && cp {name}.crt crt")

    def wait_for_two_requests_of(name):
        clients.clear()
        balancer.watch.poll(lambda: clients[-2:] == [name] * 2, 30, f"two requests with the {name} key")
    balancer.serve("127.0.1.1", answer)
    text = f"SSL {{\n password sesame\n ca {KEYS}/crt\n certificate {KEYS}/crt\n key {KEYS}/key\n}}\n"
    text += service(SERVICE, get("SSL_GET"), ONE, more=" alpha")
    install("old")
    daemon = balancer.start(text)
    wait_for_two_requests_of("old")
    first = fetch_process(balancer)
    install("new")
    balancer.reload(text)
    wait_for_two_requests_of("new")
    assert first not in fetch_processes(balancer), "a process that may be subverted has got the new key"

    balancer.node.run("rm", f"{KEYS}/key")
    balancer.reload(text)
    daemon.wait_logged(f"SSL: cannot load key {KEYS}/key: No such file")
    os.kill(fetch_process(balancer), signal.SIGKILL)
    wait_for_two_requests_of("new")
    assert not daemon.logged("Removing service")


def test_a_reload_may_remove_the_last_tls_check_while_it_runs(balancer):
    balancer.serve("127.0.1.1", FINE)
    asked, released = serve_without_answer(balancer, "127.0.1.2")
    plain = service(SERVICE, get(), ONE)
    daemon = balancer.start(plain + service("192.0.2.1 443", get("SSL_GET"), TWO))
    balancer.watch.poll(asked.is_set, 20, "a handshake")
    balancer.reload(plain + service("192.0.2.1 81", get(), ONE, more=" alpha"))
    balancer.wait({ONE: 1}, "tcp 192.0.2.1:81")
    released.set()
    assert not daemon.logged("fetch process") and not problems(balancer)


def test_tls_gets_new_random_numbers_without_getrandom(balancer, tmp_path):
    """OpenSSL reseeds when its process id changes, as it does after an hour."""
    context, requests = balancer.tls_context(tmp_path), []

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            requests.append(stream.recv(4096))
            stream.sendall(FINE)
    balancer.serve("127.0.1.1", answer)
    prefix = ("setarch", "--uname-2.6", *PRELOADED)
    daemon = balancer.node.start(service(SERVICE, get("SSL_GET"), ONE), CHECKERS, prefix=prefix)
    daemon.wait_logged("Startup complete", 20)
    first = fetch_process(balancer)
    old_kernel = ("-f", "-o", "/dev/null", "-e", "inject=getrandom:error=ENOSYS")
    with strace.attached(daemon.child("Healthcheck"), *old_kernel):
        os.kill(first, signal.SIGKILL)
        second = fetch_process(balancer, other_than=first)
        balancer.watch.poll(lambda: int(status_of(second)["Seccomp_filters"]) > int(status_of(os.getpid())["Seccomp_filters"]),
                            20, "the filter is set")
    with strace.attached(second, *old_kernel, "-e", "inject=getpid:retval=99999"):
        requests.clear()
        balancer.watch.poll(lambda: len(requests) >= 2 or daemon.logged("SSL handshake"), 30, "two checks")
    assert not daemon.logged("SSL handshake")


@pytest.mark.parametrize("file, damage", [("key", "rm key"), ("key", "cp other.key key"), ("ca", "rm ca")])
def test_without_an_ssl_file_only_the_connect_can_fail(balancer, tmp_path, file, damage):
    context, requests = balancer.tls_context(tmp_path), []
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations(cadata=make_client_key(balancer, "own"))
    make_client_key(balancer, "other")

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            requests.append(stream.recv(4096))
            stream.sendall(BUSY)
    balancer.serve("127.0.1.1", answer)
    install = f"cd {KEYS} && cp own.key key && cp own.crt ca"
    balancer.node.run("sh", "-c", f"{install} && {damage}")
    text = f"SSL {{\n password sesame\n ca {KEYS}/ca\n certificate {KEYS}/own.crt\n key {KEYS}/key\n}}\n"
    text += service(SERVICE, get("SSL_GET"), ONE, TWO)
    daemon = balancer.start(text)
    if file == "ca":
        # No server is verified, so the check does not need that file.
        balancer.watch.poll(lambda: requests, 20, "a request")
        balancer.wait({})
    else:
        daemon.wait_logged("a file of the SSL block is not loaded", 20)
        balancer.wait({ONE: 1})
    assert bool(requests) == (file == "ca"), "a good key is used without the CA file"
    balancer.watch.poll(lambda: "ssl_file" in problems(balancer), 20, "health warns")
    results = {command: ctl(balancer.node, command) for command in ("check", "health", "doctor")}
    assert all(f"{KEYS}/{file}" in output + errors for _, output, errors in results.values()), results
    assert results["check"][0] == 0 and (results["health"][0] == 1 or file == "ca")
    balancer.node.namespace.write("/run/lab/copy.conf", text)
    balancer.node.run(BINARY, "-t", "-f", "/run/lab/copy.conf")
    status, output, _ = ctl(balancer.node, "check", "/run/lab/copy.conf")
    assert status == 0 and (f"{KEYS}/{file} does not exist" in output) == damage.startswith("rm")

    balancer.node.run("sh", "-c", install)
    balancer.wait({})
    balancer.watch.poll(lambda: "ssl_file" not in problems(balancer), 20, "the warning ends")


def test_with_the_earlier_contents_of_a_lost_ssl_file_a_wrong_answer_fails(balancer, tmp_path):
    context, answers = balancer.tls_context(tmp_path), [FINE]
    make_client_key(balancer, "own")

    def answer(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            stream.sendall(answers[-1])
    balancer.serve("127.0.1.1", answer)
    text = f"SSL {{\n ca {KEYS}/own.crt\n}}\n" + service(SERVICE, get("SSL_GET"), ONE)
    balancer.start(text)
    balancer.wait({ONE: 1})
    balancer.node.run("rm", f"{KEYS}/own.crt")
    balancer.reload(text)
    balancer.watch.poll(lambda: "ssl_file" in problems(balancer), 20, "health warns")
    answers.append(BUSY)
    balancer.wait({})


def test_the_client_hello_fits_into_one_segment(balancer):
    sizes = []

    def answer(connection):
        sizes.append(int.from_bytes(connection.recv(5, socket.MSG_WAITALL)[3:], "big"))
    balancer.serve("127.0.1.1", answer)
    balancer.start(service(SERVICE, get("SSL_GET"), ONE))
    balancer.watch.poll(lambda: sizes, 20, "a ClientHello")
    assert 0 < sizes[0] < 1000


def test_an_ssl_file_that_no_check_needs_is_no_problem(balancer):
    balancer.serve("127.0.1.1", FINE)
    balancer.start(f"SSL {{\n key {KEYS}/key\n}}\n" + service(SERVICE, get(), ONE)).wait_logged("Startup complete", 20)
    assert "ssl_file" not in problems(balancer) and KEYS not in ctl(balancer.node, "check")[1]
