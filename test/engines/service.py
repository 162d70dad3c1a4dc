"""The service behind a VIP, and a client that counts its lost requests.

`serve` answers HTTP at port 80 and HTTPS at the API server's port, for the checks, and names its host to each datagram.
`ask ADDRESS` sends a datagram every 10 ms, and prints a line for each request and each reply. It does not wait for a reply,
so a stall of a process loses no request.
"""

import bisect
import contextlib
import http.server
import os
import socket
import socketserver
import ssl
import subprocess
import sys
import threading
import time

UDP_PORT, API_PORT = 7000, 6443
CERTIFICATE = "/run/lab/service.pem"
PERIOD = 0.01


class Client:
    """Asks `address` from a node until it is closed."""

    def __init__(self, node, address):
        self._watch = node.lab.watch
        self._process = subprocess.Popen(node.namespace.command_from_outside(sys.executable, __file__, "ask", address),
                                         stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        self._sent, self._answers, self._rest = [], {}, b""
        self._watch.add(self._process.stdout, self._read)

    def wait_served(self, host, within=30):
        """Waits until `host` has answered a request that is sent from now on."""
        since = time.monotonic()
        self._watch.until(lambda: any(self._answers.get(sent) == host.name for sent in self._since(since)), within,
                          f"{host.name} answers the client")

    def loss(self, since):
        """Returns the seconds for which requests were lost, from `since` to the last one that was answered."""
        sent = self._since(since)
        last = max(one for one in sent if one in self._answers)
        return sum(after - one for one, after in zip(sent, sent[1:]) if one < last and one not in self._answers)

    def close(self):
        self._process.terminate()
        self._watch.remove(self._process.stdout)
        self._process.communicate()

    def _since(self, since):
        return self._sent[bisect.bisect_left(self._sent, since):]

    def _read(self):
        data = os.read(self._process.stdout.fileno(), 1 << 20)
        *lines, self._rest = (self._rest + data).split(b"\n")
        for stamp, *host in map(str.split, map(bytes.decode, lines)):
            if host:
                self._answers[float(stamp)] = host[0]
            else:
                self._sent.append(float(stamp))
        return bool(data)


class Healthy(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_):
        pass


class WebServer(socketserver.ThreadingTCPServer):
    """Unlike http.server's own, it does not look up the host's name."""

    allow_reuse_address = daemon_threads = True


def serve():
    plain, secure = (WebServer(("", port), Healthy) for port in (80, API_PORT))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(CERTIFICATE)
    secure.socket = context.wrap_socket(secure.socket, server_side=True)
    for server in (plain, secure):
        threading.Thread(target=server.serve_forever, daemon=True).start()
    endpoint = socket.socket(type=socket.SOCK_DGRAM)
    endpoint.bind(("", UDP_PORT))
    while True:
        request, client = endpoint.recvfrom(64)
        endpoint.sendto(request + b" " + socket.gethostname().encode(), client)


def ask(address):
    endpoint = socket.socket(type=socket.SOCK_DGRAM)
    endpoint.bind(("", 0))

    def print_replies():
        while True:
            os.write(1, endpoint.recv(64) + b"\n")

    threading.Thread(target=print_replies, daemon=True).start()
    while True:
        stamp = f"{time.monotonic():.4f}".encode()
        os.write(1, stamp + b"\n")
        with contextlib.suppress(OSError):
            endpoint.sendto(stamp, socket.MSG_DONTWAIT, (address, UDP_PORT))
        time.sleep(PERIOD)


if __name__ == "__main__":
    {"serve": serve, "ask": ask}[sys.argv[1]](*sys.argv[2:])
