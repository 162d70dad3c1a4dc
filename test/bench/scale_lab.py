"""One machine with many virtual routers, the other end of its wires, and what both cost.

The machine's interfaces v0, v1, … (250 virtual routers each) are veth pairs to
w0, w1, … of the other end, where the program `adverts` sends, captures or is silent.

The machine has a CPU of its own. On a shared one, the capture would delay the adverts that it timestamps, and the log
reader the addresses that it waits for.
"""

import array
import dataclasses
import itertools
import pathlib
import subprocess
import time

from bench import common
from lab.daemon import Daemon
from lab.namespace import Namespace, children
from lab.syslog import Syslog
from lab.watch import Watch

PER_INTERFACE = 250
MAX_INTERFACES = 16
OWN_HOST, OTHER_HOST = 1, 2
TIMEOUT = 90
START = 20
OPTIONS = ("--dont-fork",)
CONFIG = "/run/lab/keepalived.conf"
BINARIES = "/run/lab/"


def split(count):
    """(interface, router) of each of `count` virtual routers."""
    return [divmod(number, PER_INTERFACE) for number in range(count)]


def text(count, interval, priority):
    """A configuration with one address for each virtual router; announced in one burst."""
    parts = ["global_defs {\n    router_id scale\n    vrrp_version 3\n"
             f"    vrrp_cpu_affinity {common.DAEMON_CPU}\n    vrrp_garp_master_delay 0\n}}\n"]
    for number, (interface, router) in enumerate(split(count)):
        parts.append(f"vrrp_instance VI_{number} {{\n    state BACKUP\n    interface v{interface}\n"
                     f"    virtual_router_id {router + 1}\n    priority {priority}\n    advert_int {interval}\n"
                     f"    virtual_ipaddress {{\n        10.77.{interface}.{router + 1}/32\n    }}\n}}\n")
    return "".join(parts)


def tree(pid):
    return [pid, *itertools.chain.from_iterable(map(tree, children(pid)))]


def memory(pids, field="Pss"):
    """Bytes of the processes together. "Pss" counts a shared page in parts; "Pss_Anon" leaves out the pages of files."""
    rows = (row for pid in pids for row in pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text().splitlines())
    return sum(int(row.split()[1]) * 1024 for row in rows if row.startswith(field + ":"))


@dataclasses.dataclass(frozen=True)
class Frame:
    """`router` is (interface index, VRID or last octet); `stamp` in seconds since 1970."""

    stamp: float
    router: tuple
    priority: int
    announcement: bool
    own: bool


class Capture:
    """Every advert and gratuitous ARP at the other end, stamped by the kernel."""

    def __init__(self, machine):
        self._process = machine.launch_outside("capture", stdin=subprocess.PIPE)
        assert self._process.stdout.readline() == b"capturing\n"

    def frames(self):
        """Ends the capture."""
        data, _ = self._process.communicate(timeout=TIMEOUT)
        stamps, words = array.array("q", data), array.array("I", data)
        for at in range(len(stamps) // 2):
            interface, rest = words[at * 4 + 2], words[at * 4 + 3]
            yield Frame(stamps[at * 2] / 1e9, (interface, rest & 255), rest >> 8 & 255,
                        bool(rest >> 16 & 255), bool(rest >> 24))


class Machine:
    def __init__(self, binaries, adverts):
        common.pin_to_cpu(common.OBSERVER_CPU)
        self._adverts = adverts
        self.watch = Watch()
        self.inside = Namespace("machine", {BINARIES + kind: path for kind, path in binaries.items()})
        self.outside = Namespace("outside")
        self.syslog = Syslog(self.inside, self.watch)
        self._daemon = None
        self._programs = []
        self._join()

    def _join(self):
        inside, outside = [], []
        for number in range(MAX_INTERFACES):
            outside += [f"link add w{number} type veth peer name v{number} netns {self.inside.pid}",
                        f"addr add 10.200.{number}.{OTHER_HOST}/24 dev w{number}", f"link set w{number} up"]
            inside += [f"addr add 10.200.{number}.{OWN_HOST}/24 dev v{number}", f"link set v{number} up"]
        for namespace, lines in ((self.outside, outside), (self.inside, inside)):
            namespace.switch_off_ipv6()
            subprocess.run(namespace.command_from_outside("ip", "-batch", "-"), input="\n".join(lines), text=True,
                           check=True)

    # The daemon.

    def start(self, kind, configuration, options=OPTIONS):
        self.syslog.lines.clear()
        self.inside.write(CONFIG, configuration)
        self._daemon = Daemon(self.inside, self.watch, options, binary=BINARIES + kind)

    def reload(self):
        self._daemon.reload()

    def stop(self):
        if self._daemon is not None:
            self._daemon.stop(TIMEOUT)
        self._daemon = None

    def settle(self, duration):
        """Waits, and returns the processes that have lived all that time. A child that writes the events file has not."""
        before = tree(self._daemon.pid)
        self.watch.observe(duration)
        return [pid for pid in tree(self._daemon.pid) if pid in before]

    # The program, in the machine's place or at the other end.

    def launch_inside(self, *words, **options):
        return self._launch(self.inside, ("taskset", "-c", common.DAEMON_CPU), words, options)

    def launch_outside(self, *words, **options):
        return self._launch(self.outside, (), words, options)

    def _launch(self, namespace, prefix, words, options):
        command = namespace.command_from_outside(*prefix, self._adverts, *words)
        process = subprocess.Popen(command, stdout=subprocess.PIPE, **options)
        self._programs.append(process)
        return process

    def send_inside(self, *command):
        return self._sending(self.launch_inside, OWN_HOST, "v", *command)

    def send_outside(self, *command):
        return self._sending(self.launch_outside, OTHER_HOST, "w", *command)

    @staticmethod
    def _sending(launch, host, letter, interval, count, how, priority, rounds=0):
        interfaces = [f"{letter}{number}" for number in range(-(-count // PER_INTERFACE))]
        process = launch("send", round(interval * 1000), count, how, priority, host, rounds, *interfaces)
        assert process.stdout.readline() == b"sending\n"
        return process

    @staticmethod
    def end(process):
        process.kill()
        process.communicate(timeout=TIMEOUT)

    # Observations.

    def packets(self, direction):
        """Sent or received by all interfaces of the machine: "tx" or "rx"."""
        column = {"rx": 1, "tx": 9}[direction]
        rows = pathlib.Path(f"/proc/{self.inside.pid}/net/dev").read_text().splitlines()
        return sum(int(row.split(":")[1].split()[column]) for row in rows if row.strip().startswith("v"))

    def wait_sending(self, count, interval):
        """Waits until all virtual routers send, or until a timeout, because the daemon may be overloaded."""
        deadline = time.monotonic() + START
        while time.monotonic() < deadline:
            before = self.packets("tx")
            self.watch.observe(interval)
            if 0.9 * count <= self.packets("tx") - before <= 1.1 * count:
                return

    def wait_backup(self, count):
        """Until the virtual router that starts last listens."""
        self.watch.until(lambda: self.syslog.logged(rf"^\(VI_{count - 1}\) Entering BACKUP"), TIMEOUT, "all are backup")

    def close(self):
        try:
            self.stop()
        finally:
            for program in self._programs:
                if program.poll() is None:
                    self.end(program)
            self.syslog.close()
            self.inside.close()
            self.outside.close()
            self.watch.close()
