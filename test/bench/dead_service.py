"""What a client sees when nginx is killed on the master: keepalived, ours, and ours with --fast-failover.

The configuration is the usual one: `killall -0 nginx` with interval 2, priorities 150 and 100, advert_int 1. The client
requests a page every 10 ms. The master preempts when its nginx is back, so one pair serves for all its events.
"""

from bench import common
from bench.failover_pair import TIMEOUT
from lab import config
from lab.daemon import OPTIONS
from lab.laboratory import Laboratory
from lab.web_client import WebClient, gaps

PROTOCOL = config.PROTOCOLS[0]
VIP = PROTOCOL.virtual_address
INTERVAL, PERIOD = 2, 0.01
WEIGHTS = {"no weight": 0, "weight -60": -60}
FAST = "--fast-failover"
# The kind of binary and the further options of each column.
DAEMONS = {FAST: ("ours", (FAST,)), "ours": ("ours", ()), "keepalived": ("keepalived", ())}
MEDIAN_LIMIT = 0.45
RELOADS = 20
NGINX = ("nginx", "-e", "/run/lab/nginx.log", "-c", "/run/lab/nginx.conf")
TEMP_PATHS = "".join(f"{kind}_temp_path /run/lab; " for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))


class Servers:
    """A master and its backup, each with an nginx that answers with the node's name."""

    def __init__(self, lab, binary, options, weight):
        self.lab = lab
        self.master, self.backup = lab.node("master", binary), lab.node("backup", binary)
        self.client = lab.node("client")
        script = config.block("vrrp_script chk", 'script "/usr/bin/killall -0 nginx"', f"interval {INTERVAL}",
                              f"weight {weight}")
        for node, priority in ((self.master, 150), (self.backup, 100)):
            node.namespace.write(NGINX[-1], "pid /run/lab/nginx.pid; events {} http { access_log off; "
                                            f'{TEMP_PATHS} server {{ listen 80; return 200 "{node.name}"; }} }}')
            node.namespace.launch(*NGINX)
            instance = config.pair_instance(PROTOCOL, node.number, priority, config.block("track_script", "chk"))
            node.start(config.whole(script, instance, version=PROTOCOL.version), options=(*OPTIONS, *options))

    def settle(self, phase=0.0):
        """Waits for the master to have the VIP, then for one to two intervals of the script."""
        self.master.wait_holds(VIP, TIMEOUT)
        self.backup.wait_lacks(VIP, TIMEOUT)
        self.lab.watch.observe(INTERVAL * (1 + phase))

    @staticmethod
    def kill_nginx(node):
        """nginx and its workers are one process group, in the node's own PID namespace."""
        node.run("kill", "-KILL", "--", "-" + node.namespace.path("/run/lab/nginx.pid").read_text().strip())

    def outage(self, phase):
        """Kills the master's nginx, and returns the client's longest time without an answer."""
        self.settle(phase)
        client = WebClient(self.client.namespace, VIP, self.lab.watch, PERIOD)
        try:
            self.lab.watch.until(client.answered, TIMEOUT, "answers of the master")
            self.kill_nginx(self.master)
            self.lab.watch.until(lambda: client.answered()[-1][2] == "backup", TIMEOUT, "answers of the backup")
        finally:
            client.close()
        self.master.namespace.launch(*NGINX)
        return max((end - begin for begin, end, _ in gaps(client.requests, 0)), default=0.0)

    def moves(self, disturb):
        """Returns how often the backup becomes master during `disturb` and the longest failover after it."""
        self.settle()
        before = self.backup.daemon.states().count("MASTER")
        disturb(self)
        self.lab.watch.observe(INTERVAL + PROTOCOL.master_down(100))
        return self.backup.daemon.states().count("MASTER") - before

    def reload_often(self):
        for _ in range(RELOADS):
            self.master.run(*NGINX, "-s", "reload")
            self.lab.watch.observe(0.3)

    def kill_both(self):
        for node in (self.backup, self.master):
            self.kill_nginx(node)


HARMLESS = {f"{RELOADS} reloads of nginx": Servers.reload_often, "nginx killed on both nodes": Servers.kill_both}


def measure(binaries, kills):
    """{setup: {daemon: {"outages": [seconds], "moves": {disturbance: count}}}}"""
    found = {setup: {} for setup in WEIGHTS}
    for setup, weight in WEIGHTS.items():
        for daemon, (kind, options) in DAEMONS.items():
            common.progress(f"dead service, {setup}: {daemon}")
            with Laboratory() as lab:
                servers = Servers(lab, binaries[kind], options, weight)
                found[setup][daemon] = {"outages": [servers.outage(number / kills) for number in range(kills)],
                                        "moves": {name: servers.moves(one) for name, one in HARMLESS.items()}}
    return found


def show(found):
    print(f"\n{'dead service':48}" + "".join(f"{daemon:>20}" for daemon in DAEMONS))
    for setup, by_daemon in found.items():
        rows = {"nginx killed, outage in ms": [common.cell(one["outages"]) for one in by_daemon.values()]}
        rows |= {f"{name}, failovers": [one["moves"][name] for one in by_daemon.values()] for name in HARMLESS}
        for name, cells in rows.items():
            print(f"{setup:11}{name:37}" + "".join(f"{cell:>20}" for cell in cells))


def failures(found):
    for setup, by_daemon in found.items():
        fast = by_daemon[FAST]
        if common.median_ms(fast["outages"]) > MEDIAN_LIMIT * 1000:
            yield f"dead service, {setup}: {common.cell(fast['outages'])} ms, limit {MEDIAN_LIMIT * 1000:.0f}"
        yield from (f"{name}, {setup}: {count} failovers with {FAST}" for name, count in fast["moves"].items() if count)
