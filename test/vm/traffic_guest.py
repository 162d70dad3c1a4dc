"""In the machine: a director, three real servers and a client in network namespaces, and
requests through IPVS while servers come and go; see traffic.

    python3 -m vm.traffic_guest DAEMON servers|group|handover|all
"""

import asyncio
import contextlib
import itertools
import pathlib
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time

from vm.space import Space

MODULES = ("ip_vs", "ip_vs_rr", "ipip", "bridge")
SERVERS = ("10.1.0.11", "10.1.0.12", "10.1.0.13")
# By forwarding method: the service's address, and the client's.
METHODS = {"NAT": ("10.2.0.100", "10.2.0.2"), "DR": ("10.1.0.100", "10.1.0.2"), "TUN": ("10.1.0.101", "10.1.0.2")}
# The address that a pair of directors shares, and the client's.
PAIR = {"DR": ("10.1.0.102", "10.1.0.2")}
# The address of a group with nftables_ipvs, and the client's.
GROUP = {"NAT": METHODS["NAT"]}
BODY = "x" * 20000
TIMEOUT = 120
REQUEST = b"GET /%s HTTP/1.0\r\n\r\n"
DRAIN = 40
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
                for method in METHODS for _ in range(count)]

    def failed(self, since):
        return [request for request in self.requests if request[0] >= since and request[3] is None]

    def served(self, since):
        return {(method, server) for begin, _, method, server in self.requests if begin >= since}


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


def pair_configuration(priority):
    address = PAIR["DR"][0]
    servers = "".join(f" real_server {server} 80 {{\n TCP_CHECK {{\n  connect_timeout 20\n }}\n }}\n" for server in SERVERS)
    return ("global_defs {\n lvs_sync_daemon eth0 VI\n lvs_flush\n}\n"
            f"vrrp_instance VI {{\n interface eth0\n virtual_router_id 9\n priority {priority}\n advert_int 4\n"
            f" virtual_ipaddress {{\n  {address}/24\n }}\n}}\n"
            f"virtual_server {address} 80 {{\n delay_loop 3\n lb_algo rr\n lb_kind DR\n protocol TCP\n alpha\n{servers}}}\n")


def configuration(servers, weights=None):
    text = "global_defs {\n script_user root\n}\n"
    for method, (address, _) in METHODS.items():
        text += (f"virtual_server {address} 80 {{\n delay_loop 1\n lb_algo rr\n lb_kind {method}\n protocol TCP\n"
                 f" drain_timeout {DRAIN}\n")
        for server in servers:
            text += (f" real_server {server} 80 {{\n weight {(weights or {}).get(server, 1)}\n TCP_CHECK {{\n"
                     "  connect_timeout 10\n  retry 0\n }\n }\n")
        text += "}\n"
    return text


class Director:
    """Our daemon, and the kernel's table."""

    def __init__(self, space, binary, directory, options=("-C",)):
        self.space, self.binary, self.options = space, binary, options
        self.config, self.log = directory / "conf", directory / "log"
        self.process = None

    def start(self, text):
        self.config.write_text(text)
        with self.space.network(), self.log.open("a") as log:
            self.process = subprocess.Popen([self.binary, "-n", "-l", "-D", "-G", *self.options,
                                             f"--pid={self.config}.pid", f"--vrrp_pid={self.config}.vpid",
                                             f"--checkers_pid={self.config}.cpid", "-f", str(self.config)],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=subprocess.STDOUT)

    def reload(self, text):
        count_before = self.log.read_text().count("Reload complete")
        self.config.write_text(text)
        self.process.send_signal(signal.SIGHUP)
        wait(lambda: self.log.read_text().count("Reload complete") > count_before, "the reload")

    def server_command(self, state, server):
        """`keepalivedctl server` for that server of every service: the exit statuses."""
        command = [pathlib.Path(self.binary).parent / "ctl/keepalivedctl", "-s", f"{self.config}.sock", "server", state]
        return [subprocess.run([*command, f"{address}:80", f"{server}:80"], stdout=subprocess.DEVNULL, check=False).returncode
                for address, _ in METHODS.values()]

    def logged(self, words):
        return self.log.read_text().count(words)

    def activations(self):
        return self.logged("Activating healthchecker")

    def restart(self):
        """With --handover: returns when both processes have handed over."""
        before = self.logged("Handed over to process")
        self.stop()
        self.start(self.config.read_text())
        wait(lambda: self.logged("Handed over to process") == before + 2 and self.logged("Startup complete") == before // 2 + 2,
             "handover")

    def weights(self):
        """{server: [weight, connections] of each service}"""
        with self.space.network():
            lines = pathlib.Path("/proc/thread-self/net/ip_vs").read_text().splitlines()[3:]
        found = {}
        for words in map(str.split, lines):
            if words[0] == "->":
                number = int(words[1][:8], 16)
                address = ".".join(str(number >> shift & 255) for shift in (24, 16, 8, 0))
                found.setdefault(address, []).append((int(words[3]), int(words[4])))
        return found

    def wait_servers(self, *wanted):
        wait(lambda: set(self.weights()) == set(wanted), f"a table with {wanted}")

    def stop(self):
        self.process.terminate()
        self.process.wait(60)


def wait(condition, what):
    end = time.monotonic() + TIMEOUT
    while not condition():
        if time.monotonic() > end:
            raise RuntimeError(f"no {what}")
        time.sleep(0.05)


class Results:
    """Counts and prints what was shown."""

    def __init__(self):
        self.passed = self.failed = 0

    def __call__(self, what, good, detail=""):
        self.passed += bool(good)
        self.failed += not good
        print(f"{'passed' if good else 'FAILED'}  {what}{': ' if detail else ''}{detail}", flush=True)


def wait_all_servers_used(results, client, since, servers, what):
    """Waits until every method has used every server since then; none may have failed."""
    wanted = {(method, server) for method in client.methods for server in servers}
    wait(lambda: wanted <= client.served(since), f"requests to {servers}")
    failed = client.failed(since)
    count = sum(request[0] >= since for request in client.requests)
    results(what, not failed, f"{count} requests, {len(failed)} failed")


def downloads(client, director):
    """Starts slow downloads and waits until all are in progress."""
    slow = client.slow_ones(3)
    wait(lambda: sum(active for pairs in director.weights().values() for _, active in pairs) >= len(slow), "downloads")
    return slow


def check_undisturbed(results, client, since):
    late = [f"{method} {begin - since:.2f} s later" for begin, _, method, server in client.requests
            if server == SERVERS[0] and begin > since]
    results("it gets no new connection", not late, ", ".join(late))


def check_overrides(results, client, director):
    """Checks the overrides of `keepalivedctl server` on a server with downloads in progress."""
    director.reload(configuration(SERVERS))
    director.wait_servers(*SERVERS)
    commanded_at = time.monotonic()
    slow = downloads(client, director)
    drained = director.server_command("drain", SERVERS[0])
    drained_at = time.monotonic()
    results("a command drains a server", drained == [0, 0, 0] and {weight for weight, _ in director.weights()[SERVERS[0]]} == {0})
    ended = [one.result(TIMEOUT) for one in slow]
    results("downloads from it are finished", None not in ended and SERVERS[0] in ended,
            f"{ended.count(SERVERS[0])} of {len(ended)} from it")
    check_undisturbed(results, client, drained_at)
    switched_off = director.server_command("off", SERVERS[0])
    results("a command takes it out of the table", switched_off == [0, 0, 0] and set(director.weights()) == set(SERVERS[1:]))
    given = [director.server_command(state, server)
             for state, server in (("drain", SERVERS[1]), ("drain", SERVERS[2]), ("off", SERVERS[2]))]
    results("the last server cannot be drained nor taken out", given == [[0, 0, 0], [1, 1, 1], [1, 1, 1]], str(given))
    results("it keeps its weight", {weight for weight, _ in director.weights()[SERVERS[2]]} == {1})
    ready = [director.server_command("ready", server) for server in SERVERS[:2]]
    results("a command brings them back", ready == [[0, 0, 0]] * 2 and set(director.weights()) == set(SERVERS))
    wait_all_servers_used(results, client, time.monotonic(), SERVERS, "all servers answer again")
    results("nothing has failed because of the commands", not client.failed(commanded_at))


def scenes(results, client, director, servers):
    begin = time.monotonic()
    wait_all_servers_used(results, client, begin, SERVERS, "all servers answer through NAT, DR and TUN")

    killed_at = time.monotonic()
    servers[0].kill()
    director.wait_servers(*SERVERS[1:])
    removed_at = time.monotonic()
    wait_all_servers_used(results, client, removed_at, SERVERS[1:], "after a killed server has left the table nothing fails")
    lost = [request for request in client.failed(killed_at - 20)]
    outside = [request for request in lost if not (request[1] >= killed_at and request[0] <= removed_at)]
    results("what failed was sent to it before it left", not outside, f"{len(lost)} failed in {removed_at - killed_at:.1f} s")

    returned_at = time.monotonic()
    servers[0].start()
    director.wait_servers(*SERVERS)
    wait_all_servers_used(results, client, returned_at, SERVERS, "nothing fails when it returns")

    reloaded_at = time.monotonic()
    slow = downloads(client, director)
    before = director.activations()
    director.reload(configuration(SERVERS))
    director.reload(configuration(SERVERS, {SERVERS[1]: 2}))
    results("a reload activates new checks only", director.activations() == before > 0)
    ended = [one.result(TIMEOUT) for one in slow]
    results("downloads survive reloads", None not in ended, f"{len(ended)} downloads")
    wait_all_servers_used(results, client, reloaded_at, SERVERS, "nothing fails through reloads")

    drained_at = time.monotonic()
    slow = downloads(client, director)
    director.reload(configuration(SERVERS[1:]))
    wait(lambda: {weight for weight, _ in director.weights()[SERVERS[0]]} == {0}, "weight 0")
    gone_at = time.monotonic()
    ended = [one.result(TIMEOUT) for one in slow]
    results("downloads from a server that a reload removed are finished", None not in ended and SERVERS[0] in ended,
            f"{ended.count(SERVERS[0])} of {len(ended)} from it")
    wait_all_servers_used(results, client, drained_at, SERVERS[1:], "nothing fails while it drains")
    check_undisturbed(results, client, gone_at)
    director.wait_servers(*SERVERS[1:])
    results("it leaves the table when its time is over", time.monotonic() - gone_at > DRAIN / 2)
    wait_all_servers_used(results, client, drained_at, SERVERS[1:], "nothing fails afterwards")
    check_overrides(results, client, director)


def sync_threads():
    """The kernel's threads of all sync daemons, by their process numbers."""
    found = {}
    for path in pathlib.Path("/proc").glob("[0-9]*/comm"):
        with contextlib.suppress(OSError):
            if (name := path.read_text()).startswith(("ipvs-m", "ipvs-b")):
                found[path.parent.name] = name[:6]
    return found


def handovers(results, client, directors):
    begin = time.monotonic()
    wait_all_servers_used(results, client, begin, SERVERS, "all servers answer through a pair of directors")
    threads = sync_threads()
    counts = [(one.logged("Gained quorum"), one.logged("Entering")) for one in directors]
    connections = BusyConnections(client.space, PAIR["DR"][0], 6)
    connections.start()
    for director in (*directors, directors[0]):
        director.restart()
        wait_all_servers_used(results, client, time.monotonic(), SERVERS,
                              f"all servers answer after the handover of {director.log.parent.name}")
    whole = connections.finish()
    results("no connection is broken by handovers", whole == 6, f"{6 - whole} of 6 broken")
    wait_all_servers_used(results, client, begin, SERVERS, "no new connection is refused")
    results("the sync daemons are the same", sync_threads() == threads and sorted(threads.values()) == ["ipvs-b", "ipvs-m"],
            str(threads))
    results("no quorum is gained again, and the master stays",
            [(one.logged("Gained quorum"), one.logged("Entering")) for one in directors] == counts)


@contextlib.contextmanager
def running(results, client, directors):
    """Ends the client and the daemons afterwards, and shows their logs if something has failed."""
    try:
        yield
    except RuntimeError as why:
        results(str(why), False)
    finally:
        client.ending = True
        if client.is_alive():
            client.join(60)
        for director in directors:
            director.stop()
            if results.failed:
                print(director.log.read_text())


def one_director(results, director, space, servers):
    client = Client(space, METHODS)
    director.start(configuration(SERVERS))
    with running(results, client, [director]):
        director.wait_servers(*SERVERS)
        client.start()
        scenes(results, client, director, servers)


def group_configuration(*names):
    """The group web has the ports 80 and 443. The others only take marks."""
    servers = "".join(f" real_server {server} {{\n }}\n" for server in SERVERS)
    text = "global_defs {\n nftables_ipvs\n}\n"
    for name in names:
        ports = (80, 443) if name == "web" else (8000 + len(name),)
        text += (f"virtual_server_group {name} {{\n" + "".join(f" {GROUP['NAT'][0]} {port}\n" for port in ports) + "}\n"
                 f"virtual_server group {name} {{\n lb_algo rr\n lb_kind NAT\n protocol TCP\n persistence_timeout 600\n"
                 f"{servers}}}\n")
    return text


def servers_of(space, clients, port):
    """Returns the server that each client address reaches at this port of the group."""
    found = {}
    for client in clients:
        with space.network(), socket.create_connection((GROUP["NAT"][0], port), TIMEOUT, (client, 0)) as connection:
            connection.sendall(REQUEST % b"page")
            with connection.makefile("rb") as answer:
                found[client] = answer.read().split(b"Server-Name: ")[1].split(b"\r\n")[0].decode()
    return found


def marked_group(results, front, back, directory):
    directory.mkdir()
    clients = [f"10.2.0.{number}" for number in range(10, 16)]
    run(back, "; ".join(f"ip addr add {client}/24 dev eth1" for client in clients))
    director, client = Director(front, sys.argv[1], directory, ("-C", f"--handover={TIMEOUT}")), Client(back, GROUP)
    director.start(group_configuration("first", "web"))
    with running(results, client, [director]):
        wait(lambda: director.logged("Startup complete"), "start")
        chosen = servers_of(back, clients, 80)
        results("the clients of a group reach one server on both ports",
                servers_of(back, clients[::-1], 443) == chosen and set(chosen.values()) == set(SERVERS), str(chosen))
        connections = BusyConnections(back, GROUP["NAT"][0], 4)
        connections.start()
        client.start()
        for names in (("web", "first"), ("second", "web"), ("web",)) * 3:
            director.reload(group_configuration(*names))
        # The successor has no --handover, so that its stop removes the group.
        director.stop()
        director.options = ("-C",)
        director.start(director.config.read_text())
        wait(lambda: director.logged("Handed over to process") and director.logged("Startup complete") == 2, "handover")
        results("they stay there through reloads and a handover", servers_of(back, clients[::-1], 443) == chosen)
        results("no connection to the group is broken", connections.finish() == 4)
        results("no request to the group has failed", client.requests and not client.failed(0),
                f"{len(client.requests)} requests, {len(client.failed(0))} failed")


def two_directors(results, wires, space, directory):
    directors = []
    for name, address in (("master", "10.1.0.3"), ("backup", "10.1.0.4")):
        (directory / name).mkdir()
        directors.append(Director(Space(), sys.argv[1], directory / name, (f"--handover={TIMEOUT}",)))
        directors[-1].space.ready()
        wires.to_bridge(directors[-1].space, address)
    for director, priority in zip(directors, (200, 50)):
        director.start(pair_configuration(priority))
    client = Client(space, PAIR)
    with running(results, client, directors):
        for director in directors:
            director.wait_servers(*SERVERS)
        wait(lambda: directors[0].logged("setting VIPs") and "ipvs-m" in sync_threads().values(), "master")
        client.start()
        handovers(results, client, directors)


def main():
    subprocess.run(["modprobe", "-a", *MODULES], check=False)
    results = Results()
    with tempfile.TemporaryDirectory() as directory:
        directory = pathlib.Path(directory)
        front, back = Space(commands=DIRECTOR), Space()
        servers = [Server(address, directory / address) for address in SERVERS]
        for space in (front, back, *(server.space for server in servers)):
            space.ready()
        wires = Wires(front)
        for server in servers:
            wires.to_bridge(server.space, server.address)
            server.start()
        wires.to_bridge(back, "10.1.0.2")
        wires.to_client(back)
        try:
            if sys.argv[2] in ("servers", "all"):
                one_director(results, Director(front, sys.argv[1], directory), back, servers)
            if sys.argv[2] in ("group", "all"):
                marked_group(results, front, back, directory / "group")
            if sys.argv[2] in ("handover", "all"):
                two_directors(results, wires, back, directory)
        finally:
            for server in servers:
                server.kill()
    print(f"{results.passed} passed, {results.failed} failed")
    sys.exit(1 if results.failed else 0)


if __name__ == "__main__":
    main()
