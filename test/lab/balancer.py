"""A director with a stand-in for the IPVS table, and its real servers."""

import contextlib
import errno
import os
import socket
import ssl
import struct
import threading

from lab.daemon import OPTIONS
from lab.ipvs_stand_in import ERROR, FAMILY, IpvsStandIn, message

LIBRARY, KERNEL = "/run/ipvs.so", "/run/ipvs"
# A sanitizer would want to be the first library.
PRELOADED = ("env", f"LD_PRELOAD={LIBRARY}", f"IPVS_STAND_IN={KERNEL}",
             f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0")
CHECKERS = (*OPTIONS, "--no-syslog", "--checkers-only")
VIP = "tcp 192.0.2.1:80"


class Balancer:
    """A node with a table, real servers and the daemon."""

    def __init__(self, lab, binary, directory, binds=None):
        self.kernel = IpvsStandIn(directory)
        self.node = lab.node("a", binary, binds={**(binds or {}), LIBRARY: self.kernel.environment["LD_PRELOAD"],
                                                 KERNEL: self.kernel.environment["IPVS_STAND_IN"]})
        self.watch = lab.watch

    def serve(self, address, answer=None, port=8001):
        """A server that accepts, and answers with these bytes or as the function does."""
        with self.node.namespace.network():
            listener = socket.create_server((address, port), backlog=64)
        threading.Thread(target=accept, args=(listener, answer), daemon=True).start()
        return listener

    def tls_context(self, directory):
        """A server's context with a new certificate, whose files are put into `directory`."""
        self.node.run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", "/tmp/key", "-out", "/tmp/cert",
                      "-subj", "/CN=a.example", "-days", "2")
        for name in ("key", "cert"):
            (directory / name).write_bytes(self.node.namespace.path(f"/tmp/{name}").read_bytes())
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(directory / "cert", directory / "key")
        return context

    def start(self, text, options=CHECKERS, **how):
        return self.node.start(text, options, prefix=PRELOADED, **how)

    def wait(self, expected, service=VIP, within=20):
        """Waits until the service has exactly these servers and weights."""
        self.watch.until(lambda: self.kernel.servers(service) == expected, within,
                         f"{service} has {expected}, not {self.kernel.servers(service)}")

    def stays(self, expected, seconds=2, service=VIP):
        """Polls often, because a server must not be missing even briefly."""
        for _ in range(int(seconds * 20)):
            self.watch.observe(0.05)
            assert self.kernel.servers(service) == expected

    def reload(self, text):
        before = len([line for line in self.node.daemon.log if "Reload complete" in line])
        self.node.reload(text)
        self.watch.until(lambda: len([line for line in self.node.daemon.log if "Reload complete" in line]) > before, 10,
                         "the reload is complete")


class Shortage:
    """Makes the stand-in refuse commands."""

    def __init__(self, balancer, error=errno.ENOMEM):
        self.watch, self.commands, self.refused, self._error = balancer.watch, set(), 0, error
        self._answer, balancer.kernel._answer = balancer.kernel._answer, self._refuse

    def _refuse(self, kind, flags, sequence, request):
        if kind != FAMILY or request[16] not in self.commands:
            return self._answer(kind, flags, sequence, request)
        self.refused += 1
        return [message(ERROR, 0, sequence, struct.pack("=i", -self._error) + request[:16])]

    def begin(self, commands):
        self.commands, self.refused = commands, 0

    def end_after(self, refusals):
        self.watch.poll(lambda: self.refused >= refusals, 10, "the request is repeated")
        self.commands = set()


def accept(listener, answer):
    with contextlib.suppress(OSError):
        while True:
            threading.Thread(target=serve_one, args=(listener.accept()[0], answer), daemon=True).start()


def serve_one(connection, answer):
    with connection, contextlib.suppress(OSError):
        if callable(answer):
            answer(connection)
        elif answer is not None:
            connection.recv(4096)
            connection.sendall(answer)


def service(name, check, *servers, more=""):
    blocks = "".join(f" real_server {server.replace(':', ' ')} {{\n{check}\n }}\n" for server in servers)
    return f"virtual_server {name} {{\n delay_loop 1\n lb_algo rr\n lb_kind NAT\n protocol TCP\n{more}\n{blocks}}}\n"


def tcp(timeout=2):
    return f"TCP_CHECK {{\n connect_timeout {timeout}\n retry 0\n }}"


ONE, TWO, THREE = (f"127.0.1.{number}:8001" for number in (1, 2, 3))
BOTH = {ONE: 1, TWO: 1}
