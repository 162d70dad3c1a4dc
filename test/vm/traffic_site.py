"""A director's network with three real servers (nginx), and clients that send requests through IPVS."""

import asyncio
import contextlib
import ipaddress
import itertools
import socket
import subprocess
import threading
import time

from lab.space import Space
from vm.guest_daemon import GuestDaemon
from vm.readings import TIMEOUT, quick_table, wait

SERVERS = ("10.1.0.11", "10.1.0.12", "10.1.0.13")
# By forwarding method: the service's address, and the client's.
METHODS = {"NAT": ("10.2.0.100", "10.2.0.2"), "DR": ("10.1.0.100", "10.1.0.2"), "TUN": ("10.1.0.101", "10.1.0.2")}
BODY = "x" * 20000
REQUEST = b"GET /%s HTTP/1.0\r\n\r\n"
# So many bytes a second of a slow page, which then takes some eight seconds.
SLOW = 2500

DIRECTOR = ("ip link add br0 type bridge", "ip link set br0 up", "ip addr add 10.1.0.1/24 dev br0",
            "ip addr add 10.2.0.100/32 dev lo", "ip addr add 10.1.0.100/32 dev lo", "ip addr add 10.1.0.101/32 dev lo",
            "echo 1 >/proc/sys/net/ipv4/ip_forward", "echo 0 >/proc/sys/net/ipv4/conf/all/send_redirects",
            "echo 0 >/proc/sys/net/ipv4/conf/br0/send_redirects")
SERVER = ("ip addr add 10.1.0.100/32 dev lo", "ip addr add 10.1.0.101/32 dev lo",
          "ip addr add 10.1.0.102/32 dev lo",
          "echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore", "echo 2 >/proc/sys/net/ipv4/conf/all/arp_announce",
          "ip link set tunl0 up", "echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter",
          "echo 0 >/proc/sys/net/ipv4/conf/tunl0/rp_filter")
NGINX = """
daemon off; master_process off; pid {0}/pid; error_log {0}/error;
events {{ worker_connections 512; }}
http {{
  access_log off; client_header_timeout 600; large_client_header_buffers 8 32k;
  client_body_temp_path {0}/body; proxy_temp_path {0}/proxy; fastcgi_temp_path {0}/fast;
  uwsgi_temp_path {0}/uwsgi; scgi_temp_path {0}/scgi; default_type text/plain;
  server {{ listen 80; listen 443; root {0}; add_header Server-Name {1}; location /slow {{ limit_rate {2}; }} }}
}}
"""


class Server:
    """One nginx in a namespace of its own."""

    def __init__(self, address, directory):
        self.address, self.directory = address, directory
        directory.mkdir()
        for name in ("page", "slow"):
            (directory / name).write_text(BODY)
        (directory / "conf").write_text(NGINX.format(directory, address, SLOW))
        self.space = Space(commands=SERVER)
        self.process = None

    def start(self):
        with self.space.network():
            self.process = subprocess.Popen(["nginx", "-c", str(self.directory / "conf")], stdin=subprocess.DEVNULL)

    def kill(self):
        self.process.kill()
        self.process.wait()


class Wires:
    """Joins namespaces: a cable between two, or to the director's bridge."""

    def __init__(self, director):
        self.director, self.count = director, 0

    def to_bridge(self, space, address):
        self.count += 1
        name = f"port{self.count}"
        run(self.director, f"ip link add {name} type veth peer name eth0 netns {space.holder.pid}; "
                           f"ip link set {name} master br0 up")
        run(space, f"ip addr add {address}/24 dev eth0; ip link set eth0 up; ip route add default via 10.1.0.1")

    def to_client(self, space):
        run(self.director, f"ip link add front type veth peer name eth1 netns {space.holder.pid}; "
                           "ip addr add 10.2.0.1/24 dev front; ip link set front up")
        run(space, "ip addr add 10.2.0.2/24 dev eth1; ip link set eth1 up")


def run(space, text):
    with space.network():
        subprocess.run(["sh", "-ec", text], check=True)


class Client(threading.Thread):
    """Requests one after the other through every method, until told to end."""

    def __init__(self, space, methods):
        super().__init__()
        self.space, self.methods, self.ending = space, methods, False
        self.loop = asyncio.new_event_loop()
        # No port is used twice, because IPVS treats a recently used port as the same connection.
        self.ports = itertools.count(10000)
        # (begin, end, method, server or None)
        self.requests = []

    def run(self):
        with self.space.network():
            self.loop.run_until_complete(self.all())

    async def all(self):
        await asyncio.gather(*(self.one_by_one(method) for method in self.methods for _ in range(2)))

    async def one_by_one(self, method):
        while not self.ending:
            await self.request(method, b"page", 20)
            await asyncio.sleep(0.1)

    async def request(self, method, page, within):
        begin, server = time.monotonic(), None
        with contextlib.suppress(OSError, asyncio.TimeoutError, ValueError):
            server = await asyncio.wait_for(self.fetch(method, page), within)
        self.requests.append((begin, time.monotonic(), method, server))
        return server

    async def fetch(self, method, page):
        address, own = self.methods[method]
        reader, writer = await asyncio.open_connection(address, 80, local_addr=(own, next(self.ports)))
        try:
            writer.write(REQUEST % page)
            answer = await reader.read(-1)
        finally:
            writer.close()
        head, _, body = answer.partition(b"\r\n\r\n")
        if len(body) != len(BODY):
            raise ValueError("not the whole page")
        return head.split(b"Server-Name: ")[1].split(b"\r\n")[0].decode()

    def slow_ones(self, count):
        """Begins slow downloads of every method; their futures end with the server's name or None."""
        return [asyncio.run_coroutine_threadsafe(self.request(method, b"slow", 60), self.loop)
                for method in self.methods for _ in range(count)]

    def failed(self, since):
        return [request for request in self.requests if request[0] >= since and request[3] is None]

    def served(self, since):
        return {(method, server) for begin, _, method, server in self.requests if begin >= since}

    def failed_until_all_answer(self, since, servers):
        """Waits until every method has reached every server since then. Returns the requests that have failed since then."""
        wanted = {(method, server) for method in self.methods for server in servers}
        wait(lambda: wanted <= self.served(since), f"requests to {servers}")
        return self.failed(since)

    def close(self):
        self.ending = True
        if self.is_alive():
            self.join(60)


class BusyConnections(threading.Thread):
    """Connections that send header lines all the time, so that a gap in the table would reset them."""

    def __init__(self, space, address, count):
        super().__init__(daemon=True)
        self.ending = threading.Event()
        with space.network():
            self.connections = [socket.create_connection((address, 80), TIMEOUT) for _ in range(count)]
        self.send(b"GET /page HTTP/1.0\r\n")

    def send(self, data):
        for connection in list(self.connections):
            try:
                connection.sendall(data)
            except OSError:
                self.connections.remove(connection)

    def run(self):
        while not self.ending.wait(0.2):
            self.send(b"Still: here\r\n")

    def finish(self):
        """Completes the requests; returns how many get their whole page."""
        self.ending.set()
        self.join()
        self.send(b"\r\n")
        whole = 0
        for connection in self.connections:
            with contextlib.suppress(OSError), connection, connection.makefile("rb") as answer:
                whole += answer.read().endswith(BODY.encode())
        return whole


class Director(GuestDaemon):
    """Our daemon, and the kernel's table."""

    def reload(self, text):
        before = self.count_logged("Reload complete")
        self.begin_reload(text)
        wait(lambda: self.count_logged("Reload complete") > before, "the reload")

    def rows(self):
        """Returns the address, the weight and the active connections of each server of each service."""
        return [(str(ipaddress.ip_address(int(words[1][:8], 16))), int(words[3]), int(words[4]))
                for words in map(str.split, quick_table(self.space)) if words[0] == "->"]

    def servers(self):
        return {address for address, _, _ in self.rows()}

    def weights_of(self, server):
        return {weight for address, weight, _ in self.rows() if address == server}

    def wait_servers(self, *wanted):
        wait(lambda: self.servers() == set(wanted), f"a table with {wanted}")


class Site:
    """The Space `front` is for a director. It has the bridge, and a cable to the Space of the `clients`."""

    def __init__(self, directory):
        self.front, self.clients = Space(commands=DIRECTOR), Space()
        self.servers = [Server(address, directory / address) for address in SERVERS]
        self._spaces = [self.front, self.clients, *(server.space for server in self.servers)]
        for space in self._spaces:
            space.ready()
        self._wires = Wires(self.front)
        for server in self.servers:
            self._wires.to_bridge(server.space, server.address)
            server.start()
        self._wires.to_bridge(self.clients, "10.1.0.2")
        self._wires.to_client(self.clients)

    def add_host(self, address):
        """Returns a new Space on the bridge."""
        space = Space()
        space.ready()
        self._spaces.append(space)
        self._wires.to_bridge(space, address)
        return space

    def close(self):
        for server in self.servers:
            server.kill()
        for space in self._spaces:
            space.close()
