"""One host, with or without a daemon, and its observable state.

Everything here runs within the machine's namespaces (`sandbox`), in one process
with one loop; the machine's cables end in a second network, where `rival` speaks.
"""

import contextlib
import dataclasses
import os
import pathlib
import re
import select
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterable

from lab import dumps, rtnetlink
from lab.config_tree import Instance, instances, parse
from lab.daemon import STARTING_CHILD
from lab.namespace import threads_of
from lab.packet_builders import GROUP4, GROUP6, open_port
from lab.packets import Advert, decode
from lab.truth import CURRENT
from twin.bfd_neighbour import BfdNeighbour
from twin.ipvs import Table
from twin.real_servers import RealServers
from twin.rival import Rival
from twin.sandbox import in_peer_namespace, set_sysctl
from twin.scripts import CALLS, RUN_DIRECTORY, SCRIPTS, sleepers
from twin.traffic import Times, Traffic

FILE, LOG, FIFO = (f"{RUN_DIRECTORY}/{name}" for name in ("keepalived.conf", "log", "fifo"))
PARENT_PID, CHILD_PID, CHECKERS_PID = (f"{RUN_DIRECTORY}/{name}.pid" for name in ("parent", "vrrp", "checkers"))
OPTIONS = ("-n", "-l", "-D", "-G", "-f", FILE, "-p", PARENT_PID, "-r", CHILD_PID, "-c", CHECKERS_PID)
INTERFACES = {"eth0": 9, "eth1": 8}
CUT_OFF, CUT_OFF_OF_TWO_MASTERS = 12.0, 3.0
# A step of the loop waits for 0.1 s at most, so one that takes this long was delayed.
HELD_UP = 0.2
# A failure is known after a delay_loop, two attempts and the time between them.
CHECKED = 1.6
# Notifications that are about other routers or that report no change of state.
REMARK = re.compile("MASTER_RX_LOWER_PRI|SECOND_MASTER|MASTER_PRIORITY|BACKUP_PRIORITY")
# A BFD session that is not up sends once a second, and one that is up ends after 0.8 s of silence.
SESSION = 1.3
# These are removed from keepalived's file.
OWN_KEYWORDS = re.compile(r"^ *fast_takeover\n", re.M)
ROUTE = "route replace 172.20.0.0/16 via 10.9.0.2 dev eth0"


def own_addresses(name: str) -> tuple[str, str]:
    """Of either family."""
    return f"10.{INTERFACES[name]}.0.1/24", f"fd00:{INTERFACES[name]}::1/64"


@dataclasses.dataclass
class Checkpoint:
    """The settled state after `event`. `advertisers` are the sources of adverts, and `rivals` the masters among other
    routers, both by (VRID, family); `lonely` are the routers with packet loss in either direction. `states` are the
    instances' states as the daemon reports them. `called` are the scripts since the event, unordered, because
    keepalived runs them concurrently. `again` describes how a replay differed from the run. `refusal` is the log line
    of a refused reload, `crash` is keepalived's report of its first crash, and `dumps` are by path. `health` describes
    a wrong verdict of keepalivedctl. `sent` are the host's packets since the event."""

    event: str
    lines: dict[str, list[str]]
    advertisers: dict[tuple[int, int], str]
    rivals: set[tuple[int, int]]
    lonely: set[tuple[int, int]]
    configuration: str
    runs: bool
    states: dict[str, str]
    called: list[str]
    refusal: str = ""
    crash: str = ""
    again: str = ""
    dumps: dict[str, str] = dataclasses.field(default_factory=dict)
    health: str = ""
    sent: Times = dataclasses.field(default_factory=dict)


class Host:
    def __init__(self, binary: str | None, timeout: float, own_options: tuple[str, ...] = ()) -> None:
        self.binary, self.timeout = binary, timeout
        self.is_ours = binary is not None and (pathlib.Path(binary).parent / "ctl/keepalivedctl").exists()
        self.options = [*OPTIONS, *(own_options if self.is_ours else ())]
        self.neighbour: BfdNeighbour | None = None
        # The running configuration; `file` is what the daemon would read now.
        self.configuration = self.file = ""
        self.instances: list[Instance] = []
        self._before_reload: tuple[str, int] | None = None
        self.rivals: list[Rival] = []
        self.table: Table | None = None
        self.servers: RealServers | None = None
        self.pid: int | None = None
        self.ended: list[str] = []
        self.last: dict[tuple[int, int], tuple[float, Advert, str]] = {}
        self.notifications: dict[str, list[str]] = {FIFO: [], CALLS: []}
        self._seen_calls = 0
        self._exit_codes: dict[int, int] = {}
        self._touched = self._rested_at = time.monotonic()
        self._snapshot: dict[str, list[str]] = {}
        self._ports: dict[str, socket.socket] = {}
        self._traffic = Traffic()
        self._netlink, self._monitor = rtnetlink.open_socket(), rtnetlink.open_monitor()
        self._poll = select.epoll()
        self._readers: dict[int, Callable[[], None]] = {}
        self._create_links()

    # The machine.

    def _create_links(self) -> None:
        pathlib.Path(RUN_DIRECTORY).mkdir()
        for name, script in SCRIPTS.items():
            self.write(name, *script.for_daemon(self.is_ours))
        self.write("tracked/file", "0\n")
        for path in (FIFO, CALLS):
            os.mkfifo(path)
            pipe = os.open(path, os.O_RDWR | os.O_NONBLOCK)
            self._read_with(pipe, lambda path=path, pipe=pipe: self._on_lines(path, pipe))
        self._read_with(self._monitor.fileno(), self._on_netlink)
        self.ip("link set lo up")
        for name in INTERFACES:
            self.plug(name)

    def write(self, name: str, text: str, mode: int = 0o644) -> None:
        path = pathlib.Path(RUN_DIRECTORY, name)
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        path.chmod(mode)

    def remove(self, name: str) -> None:
        pathlib.Path(RUN_DIRECTORY, name).unlink(missing_ok=True)

    def move(self, name: str, target: str) -> None:
        source = pathlib.Path(RUN_DIRECTORY, name)
        if source.exists():
            shutil.rmtree(pathlib.Path(RUN_DIRECTORY, target), ignore_errors=True)
            source.rename(pathlib.Path(RUN_DIRECTORY, target))

    def plug(self, name: str) -> None:
        """A cable and, at this end, the interface as the machine's own configuration has it."""
        number = INTERFACES[name]
        port = f"p{number}"
        self.ip(f"link add {name} address 02:00:00:00:01:0{number} type veth peer name {port} netns wire")
        with in_peer_namespace():
            self.ip(f"addr add 10.{number}.0.2/24 dev {port}", f"addr add fd00:{number}::2/64 dev {port} nodad",
                    f"link set {port} up")
            self._ports[port] = open_port(port)
        self._traffic.watch(self._ports[port])
        self._read_with(self._ports[port].fileno(), lambda: self._on_frames(port))
        self.ip(*self.own_settings(name))

    @staticmethod
    def own_settings(name: str) -> list[str]:
        first, second = own_addresses(name)
        return [f"link set {name} up", f"addr replace {first} dev {name}",
                f"addr replace {second} dev {name} nodad", *([ROUTE] if name == "eth0" else [])]

    def unplug(self, name: str) -> None:
        port = self._ports.pop(f"p{INTERFACES[name]}", None)
        if port:
            self._readers.pop(port.fileno())
            port.close()
        self.ip(f"link del {name}")

    @staticmethod
    def ip(*lines: str) -> None:
        """Ignores failures, because the daemon may have made the change already or removed what it needs."""
        subprocess.run(["ip", "-force", "-batch", "-"], input="\n".join(lines), text=True, check=False,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def at_the_far_end(self, *lines: str) -> None:
        with in_peer_namespace():
            self.ip(*lines)

    @staticmethod
    def setting(name: str, value: int) -> None:
        set_sysctl(name, value)

    # The daemon.

    def configure(self, text: str) -> None:
        self.file = text
        self.write("keepalived.conf", text if self.is_ours else OWN_KEYWORDS.sub("", text))
        if (has_virtual_servers(text) or "lvs_sync_daemon" in text) and not self.table:
            self.table = Table(RUN_DIRECTORY)
        if has_virtual_servers(text) and not self.servers:
            self.servers = RealServers(self._read_with, self._forget)
        if "bfd_instance" in text and not self.neighbour:
            self.neighbour = BfdNeighbour()
            self._read_with(self.neighbour.listener.fileno(), self._on_bfd)
        if self.pid is None:
            self._update_rivals(text)

    def _update_rivals(self, text: str) -> None:
        """Other routers follow an edit, unless it moves the instance."""
        self.configuration, self.instances = text, instances(parse(text))
        now = {one.vrid: one for one in self.instances}
        self.rivals = [rival for rival in self.rivals if rival.follow(now.get(rival.instance.vrid))]

    def reload(self) -> None:
        self._before_reload = self.configuration, len(read(LOG))
        self._update_rivals(self.file)
        self.signal(signal.SIGHUP)

    def _record_refusal(self) -> str:
        """A daemon may refuse a reload if the file has errors. Returns its log line about that."""
        before, self._before_reload = self._before_reload, None
        refusal = before and re.search("Reload refused.*", read(LOG)[before[1]:])
        if not before or not refusal:
            return ""
        self._update_rivals(before[0])
        return refusal[0]

    def dumps(self) -> dict[str, str]:
        """Asks for the dumps, and returns them with what has to vary masked."""
        paths = [dumps.PARENT, dumps.DATA, dumps.STATS, dumps.JSON]
        for path in paths:
            pathlib.Path(path).unlink(missing_ok=True)
        for number in dumps.SIGNALS:
            self.signal(number)
        self.until(lambda: all(dumps.is_complete(path, read(path)) for path in paths), 3 * self.timeout)
        return {path: dumps.masked(read(path)) for path in paths}

    def test(self) -> None:
        """The exit status of -t becomes a line of the next checkpoint."""
        if self.binary:
            done = subprocess.run([self.binary, "-t", "-f", FILE], check=False, stdout=subprocess.DEVNULL,
                                  stderr=subprocess.DEVNULL)
            self.ended.append(f"-t ends with {done.returncode}")

    def start(self) -> None:
        if self.binary is None or self.pid is not None:
            return
        self._update_rivals(self.file)
        output = [(os.POSIX_SPAWN_OPEN, 1, LOG, os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644), (os.POSIX_SPAWN_DUP2, 1, 2)]
        environment = {"PATH": os.environ["PATH"], **(self.table.environment if self.table else {})}
        options = [self.binary, *self.options, *([] if self.servers else ["-P"])]
        self.pid = os.posix_spawn(self.binary, options, environment, file_actions=output)
        self.wait_notified(3)

    def wait_notified(self, within: float) -> None:
        """Whether a new process has reported all instances."""
        before = len(self.notifications[FIFO])
        self.until(lambda: self.pid is None or len(self.notifications[FIFO]) >= before + len(self.instances), within * self.timeout)

    def signal(self, number: int, to: str = PARENT_PID) -> None:
        """Signals the process of that pid file."""
        if self.pid is None:
            return
        try:
            os.kill(int(pathlib.Path(to).read_text()), number)
        except (OSError, ValueError):
            self.ended.append("no process to signal")

    def stop(self, has_successor: bool = False) -> None:
        """With --handover the VRRP process waits for a successor for a while."""
        child = read(CHILD_PID).strip() if self.pid is not None and not has_successor else ""
        self.signal(signal.SIGTERM)
        self.until(lambda: self.pid is None and not (child and pathlib.Path("/proc", child).exists()), CUT_OFF)
        if self.pid is not None:
            self.ended.append("does not end")
            self.crash()

    def crash(self) -> None:
        """Kills all processes at once, as a reset would, so that none cleans up."""
        doomed = [int(path.name) for path in pathlib.Path("/proc").glob("[0-9]*")
                  if path.name != "1" and read(f"{path}/cmdline").startswith("/")]
        for number in (signal.SIGSTOP, signal.SIGKILL):
            for pid in doomed:
                with contextlib.suppress(ProcessLookupError):  # a script that has just ended
                    os.kill(pid, number)
        # keepalived refuses to start while the pid of its old child exists, even as a zombie.
        self.until(lambda: self.pid is None and not any(pathlib.Path(f"/proc/{pid}").exists() for pid in doomed), CUT_OFF)

    # Waiting.

    def until(self, predicate: Callable[[], bool], within: float) -> None:
        end = time.monotonic() + within
        while not predicate() and time.monotonic() < end:
            self._step(end)

    def run(self, *command: str) -> subprocess.CompletedProcess[str]:
        """Runs a command while the other routers and the BFD neighbour go on sending."""
        paths = {number: f"{RUN_DIRECTORY}/output{number}" for number in (1, 2)}
        output = [(os.POSIX_SPAWN_OPEN, number, path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644) for number, path in paths.items()]
        pid = os.posix_spawn(command[0], command, os.environ, file_actions=output)
        self.until(lambda: pid in self._exit_codes, CUT_OFF * self.timeout)
        if pid not in self._exit_codes:
            return subprocess.CompletedProcess(command, 1, "", f"{command[0]} does not end")
        return subprocess.CompletedProcess(command, self._exit_codes.pop(pid), read(paths[1]), read(paths[2]))

    def wait_idle(self, quiet: float) -> None:
        """Waits until nothing has happened for `quiet` seconds, and takes a snapshot of the kernel for a checkpoint.

        On a busy machine the daemon may still be waiting for the CPU, and this process may have kept the other routers
        from sending. The wait begins anew after such a delay."""
        never = any(not (one.receives and one.is_heard) for one in self.rivals)
        limit = (max(CUT_OFF_OF_TWO_MASTERS, 2 * quiet) if never else CUT_OFF) * self.timeout
        begin = delayed = now = self._touched = time.monotonic()
        rests_at = lambda: min(delayed + limit, max(self._touched, delayed) + quiet * self.timeout)
        while True:
            before, now = now, time.monotonic()
            silent_since = self._master_silent_since(now)
            self._touched = max(self._touched, silent_since)
            if now < begin + CUT_OFF and (now - before > HELD_UP or ((silent_since or now >= rests_at()) and has_work())):
                delayed = now
            if now >= rests_at():
                self._rested_at, self._snapshot = now, self.snapshot()
                self._read(0)
                if now >= rests_at():
                    return
            self._step(rests_at())

    def _notified_state(self, key: tuple[int, int]) -> str | None:
        """Returns the state that the daemon has reported for the instance with that VRID and family."""
        notified = states(last_notifications(self.notifications[FIFO]))
        return next((notified.get(one.name) for one in self.instances if (one.vrid, one.family) == key), None)

    def _master_silent_since(self, now: float) -> float:
        """Returns when a master last stopped counting as sending, or 0. A busy machine may have stalled it."""
        ends = {key: stamp + CURRENT * advert.interval * self.timeout for key, (stamp, advert, _) in self.last.items()}
        return max((end for key, end in ends.items() if end <= now and self._notified_state(key) == "MASTER"), default=0.0)

    def settle_time(self) -> float:
        """Slightly longer than the longest master down interval, and than an advert counts as current."""
        held_back = 1.0 if "vrrp_startup_delay" in self.configuration else 0.0
        # Weights may have lowered the priority, which lengthens the skew time.
        lowered = [dataclasses.replace(one, priority=1) for one in self.instances]
        longest = max((max(one.down_interval, CURRENT * one.interval) for one in lowered), default=0.1)
        return max(longest + held_back + 0.15, CHECKED if self.servers else 0, SESSION if self.neighbour else 0)

    def _step(self, end: float) -> None:
        """Reads first: after a command that blocked, no peer may time out on packets that are still queued."""
        self._read(0)
        now = time.monotonic()
        for rival in self.rivals:
            self._run_rivals(rival, now)
        if self.neighbour:
            self.neighbour.send(now)
        next_time = min([end, now + 0.1, *(rival.deadline for rival in self.rivals)])
        self._read(max(0.001, next_time - now))
        self._reap()

    def _read(self, timeout: float) -> None:
        for descriptor, _ in self._poll.poll(timeout):
            if descriptor in self._readers:
                self._readers[descriptor]()

    def _run_rivals(self, rival: Rival, now: float) -> None:
        before, frame = rival.master, rival.due(now)
        port = self._ports.get(f"p{INTERFACES.get(rival.instance.interface, 9)}")
        if frame and port:
            try:
                port.send(frame)
            except OSError:
                return
        if rival.master != before:
            self._touched = now

    def _reap(self) -> None:
        try:
            while (found := os.waitpid(-1, os.WNOHANG))[0]:
                self._exit_codes[found[0]] = os.waitstatus_to_exitcode(found[1])
                if found[0] == self.pid:
                    self.pid, self._touched = None, time.monotonic()
                    self.ended.append(f"ends with {self._exit_codes[found[0]]}")
        except ChildProcessError:
            return

    # Input.

    def _read_with(self, descriptor: int, reader: Callable[[], None]) -> None:
        self._poll.register(descriptor, select.EPOLLIN)
        self._readers[descriptor] = reader

    def _forget(self, descriptor: int) -> None:
        self._poll.unregister(descriptor)
        self._readers.pop(descriptor)

    def _on_netlink(self) -> None:
        try:
            while self._monitor.recv(1 << 16):
                self._touched = time.monotonic()
        except BlockingIOError:
            return
        except OSError:  # overrun: something has changed, and that is all we ask
            self._touched = time.monotonic()

    def _on_bfd(self) -> None:
        if self.neighbour and self.neighbour.receive(time.monotonic()):
            self._touched = time.monotonic()

    def _on_lines(self, path: str, pipe: int) -> None:
        self.notifications[path] += os.read(pipe, 1 << 16).decode(errors="replace").splitlines()
        self._touched = time.monotonic()

    def _on_frames(self, port: str) -> None:
        try:
            while True:
                frame = self._traffic.receive(self._ports[port])
                advert = decode(frame, time.monotonic(), port)
                if isinstance(advert, Advert):
                    self._on_advert(advert, frame[6:12].hex(":"))
        except OSError:  # none left, or the cable is out
            return

    def _on_advert(self, advert: Advert, sender: str) -> None:
        key = advert.vrid, 6 if ":" in advert.source else 4
        before = self.last.get(key)
        self.last[key] = advert.stamp, advert, sender
        if before is None or dataclasses.replace(before[1], stamp=advert.stamp) != advert or before[2] != sender:
            self._touched = advert.stamp
        # The loser of a split brain sends one more advert if the winner announces nothing, and a Rival never does.
        if self._notified_state(key) not in ("MASTER", None):
            self._touched = advert.stamp
        for rival in self.rivals:
            if rival.instance.family == key[1]:
                rival.receive(advert, advert.stamp)

    # The checkpoint.

    def snapshot(self) -> rtnetlink.Snapshot:
        return rtnetlink.snapshot(self._netlink)

    def senders(self) -> set[tuple[int, int]]:
        """Returns the VRID and the family of each advert that is being sent now."""
        self._read(0)
        return set(self._current_adverts(time.monotonic()))

    def advertisers(self) -> dict[tuple[int, int], tuple[Advert, str]]:
        """Returns the senders of adverts at the end of the last wait_idle()."""
        return self._current_adverts(self._rested_at)

    def _current_adverts(self, at: float) -> dict[tuple[int, int], tuple[Advert, str]]:
        return {key: (advert, sender) for key, (stamp, advert, sender) in self.last.items()
                if advert.priority and at - stamp < CURRENT * advert.interval * self.timeout}

    def checkpoint(self, event: str) -> Checkpoint:
        """Must follow a wait_idle()."""
        refusal = self._record_refusal()
        advertisers = self.advertisers()
        lines = dict(self._snapshot)
        lines["table"] = self.table.lines() if self.table else []
        lines["adverts"] = sorted(advert_line(advert, sender) for advert, sender in advertisers.values())
        lines["told"] = last_notifications(self.notifications[FIFO])
        lines["scripts"] = last_notifications(self.notifications[CALLS])
        lines["process"] = self.ended
        lines["left running"] = sleepers() if self.pid is None else []
        called, self._seen_calls = self.notifications[CALLS][self._seen_calls:], len(self.notifications[CALLS])
        self.ended = []
        who = lambda rivals: {(one.instance.vrid, one.instance.family) for one in rivals}
        return Checkpoint(event, lines, {key: advert.source for key, (advert, _) in advertisers.items()},
                          who(one for one in self.rivals if one.master),
                          who(one for one in self.rivals if not (one.receives and one.is_heard)), self.configuration,
                          self.pid is not None, states(lines["told"]), called, refusal, first_crash(read(LOG)),
                          sent=self._traffic.take(self.configuration))

    def add_rival(self, number: int, priority: int, receives: bool, is_heard: bool) -> None:
        """Another router for the instance of that number; one at a time for each."""
        one = self.instances[number % len(self.instances)]
        self.remove_rival(number)
        subnet = INTERFACES.get(one.interface, 9)
        source = f"10.{subnet}.0.2" if one.family == 4 else "fe80::2"
        group = GROUP4 if one.family == 4 else GROUP6
        own = f"10.{subnet}.0.1" if one.family == 4 else f"fd00:{subnet}::1"
        target = (one.source or own) if one.peers else group
        rival = Rival(one, priority, one.peers[0] if one.peers else source, target, receives, is_heard)
        rival.begin(time.monotonic())
        self.rivals.append(rival)

    def remove_rival(self, number: int) -> None:
        vrid = self.instances[number % len(self.instances)].vrid
        self.rivals = [rival for rival in self.rivals if rival.instance.vrid != vrid]


def read(path: str) -> str:
    try:
        with open(path, errors="replace") as text:
            return text.read()
    except (FileNotFoundError, ProcessLookupError):
        return ""


def has_work() -> bool:
    """Whether a thread of another process of this host runs, waits for the CPU or the kernel, or is stopped."""
    for process in filter(str.isdigit, os.listdir("/proc")):
        threads = threads_of(process) if process != "1" else []
        if any(read(f"/proc/{process}/task/{one}/stat").rpartition(") ")[2].startswith(("R", "D", "T")) for one in threads):
            return True
    return False


def first_crash(log: str) -> str:
    """Describes the first segmentation fault in keepalived's log with the child's last line, or returns ""."""
    before, found, _ = log.partition(" exited due to segmentation fault")
    # The parent may log the start of a child after all lines of that child.
    lines = [line for line in before.splitlines() if not STARTING_CHILD.search(line)]
    return f"crashes after '{lines[-2].partition(': ')[2]}'" if found else ""


def has_virtual_servers(text: str) -> bool:
    return "virtual_server " in text


def advert_line(advert: Advert, sender: str) -> str:
    return (f"VRID {advert.vrid} v{advert.version} priority {advert.priority} every {advert.interval} s from {advert.source} "
            f"({sender}) to {advert.destination} on {advert.node}: {' '.join(advert.addresses)}")


def states(notified: list[str]) -> dict[str, str]:
    return {words[1].strip('"'): words[2] for words in map(str.split, notified) if words[0] == "INSTANCE"}


def head(line: str) -> str:
    """Returns the object that a notification is about."""
    found = re.match(r'(?:\S+ )?(?:(?:INSTANCE|GROUP) "?[^" ]+"?|VS \S+|RS \S+ \S+)', line)
    return found[0] if found else line


def last_notifications(lines: Iterable[str]) -> list[str]:
    """Returns the last state that each script reported for each instance or group."""
    found: dict[str, str] = {}
    for line in lines:
        if REMARK.search(line):
            continue
        found[head(line)] = line
    return sorted(found.values())
