"""The daemons check the same servers, one after the other, row by row. It runs in the virtual machine, or on this one
with a stand-in for the IPVS table.

    python3 -m bench.checkers_guest JOB OUTPUT      JOB is the JSON object that test/bench/checkers makes
"""

import contextlib
import itertools
import json
import os
import pathlib
import select
import signal
import statistics
import subprocess
import sys
import tempfile
import time

from lab.ipvs_stand_in import IpvsStandIn
from lab.namespace import children, cpu_time
from lab.space import Space

PORT = 8001
PER_SERVICE = 100
TIMEOUT = 300
CHANGED = 7
CHECKS = {"TCP_CHECK": "TCP_CHECK {\n }",
          **{kind: kind + " {\n url {\n path /x\n status_code 200\n }\n }" for kind in ("HTTP_GET", "SSL_GET")}}
# The CPU time varies from process to process, by more than a comparison of two builds may tolerate.
ROUNDS_WITH_STAND_IN = 5
ROUNDS_WITH_KERNEL = 3


def address(number):
    return f"127.1.{number // 250}.{number % 250 + 1}"


def service_address(number):
    service = number // PER_SERVICE
    return f"192.0.{service // 250}.{service % 250 + 1}"


def configuration(kind, size, delay_loop, changed=False):
    lines = ["global_defs {\n script_user root\n}\n"]
    for number in range(size):
        if number % PER_SERVICE == 0:
            lines.append(f"virtual_server {service_address(number)} 80 {{\n delay_loop {delay_loop}\n lb_algo rr\n"
                         " lb_kind NAT\n protocol TCP\n connect_timeout 20\n")
        weight = CHANGED if changed and number == size - 1 else 1
        lines.append(f" real_server {address(number)} {PORT} {{\n weight {weight}\n {CHECKS[kind]}\n }}\n")
        if number % PER_SERVICE == PER_SERVICE - 1 or number == size - 1:
            lines.append("}\n")
    return "".join(lines)


class KernelTable:
    environment = {}
    # In an emulator, keepalived makes about 500 web checks a second. With more, the time of a reload is a matter of chance.
    delay_loop = 30

    def __init__(self, space):
        self._space = space

    def servers(self):
        # The heading has an arrow as well.
        return self._text().count("->") - 1

    def weight(self, number):
        parts = map(int, address(number).split("."))
        line = self._text().partition("".join(f"{part:02X}" for part in parts) + f":{PORT:04X}")[2]
        return int(line.split(None, 2)[1])

    def close(self):
        """The table ends with its namespace."""

    def _text(self):
        with self._space.network():
            return pathlib.Path("/proc/thread-self/net/ip_vs").read_text()


class StandInTable:
    delay_loop = 1

    def __init__(self, directory):
        self._table = IpvsStandIn(directory)
        self.environment, self.close = self._table.environment, self._table.close

    def servers(self):
        return sum(len(servers) for _, servers in self._table.snapshot().values())

    def weight(self, number):
        return self._table.servers(f"tcp {service_address(number)}:80")[f"{address(number)}:{PORT}"]


class Run:
    """One daemon that checks a given number of servers."""

    def __init__(self, space, directory, binary, responder, table):
        self.space, self.directory, self.binary, self.responder, self.table = space, directory, binary, responder, table
        self.process = self.child = None

    def wait(self, good):
        begin = time.monotonic()
        while not good():
            if time.monotonic() - begin > TIMEOUT:
                raise RuntimeError(f"{self.binary} does not get there: {self.table.servers()} servers")
            time.sleep(0.01)
        return time.monotonic() - begin

    def start(self, kind, size):
        config = self.directory / "conf"
        config.write_text(configuration(kind, size, self.table.delay_loop))
        pid = self.directory / "checkers.pid"
        pid.unlink(missing_ok=True)
        with self.space.network():
            self.process = subprocess.Popen([self.binary, "-n", "-l", "-C", f"--pid={self.directory}/pid", f"--checkers_pid={pid}",
                                             "-f", str(config)], env={**os.environ, **self.table.environment},
                                            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        taken = self.wait(lambda: self.table.servers() == size)
        self.child = int(pid.read_text())
        return taken

    def processes(self):
        """The checking process and its fetch process."""
        return self.child, *children(self.child)

    def cpu(self):
        """Seconds that they have run."""
        return sum(map(cpu_time, self.processes()))

    def memory(self):
        """Returns the private dirty memory in KiB. Unlike program text, the kernel cannot drop it."""
        fields = "".join(pathlib.Path(f"/proc/{pid}/smaps_rollup").read_text() for pid in self.processes()).splitlines()
        return sum(int(line.split()[1]) for line in fields if line.startswith("Private_Dirty"))

    def command_responder(self, word):
        self.responder.stdin.write(word + "\n")
        self.responder.stdin.flush()

    def await_round(self, size):
        """Until every server has been checked."""
        self.command_responder(f"await {size}")
        if not select.select([self.responder.stdout], [], [], TIMEOUT)[0]:
            raise RuntimeError(f"{self.binary} does not check {size} servers")
        self.responder.stdout.readline()

    def measure(self, seconds):
        self.command_responder("begin")
        before, begin = self.cpu(), time.monotonic()
        time.sleep(seconds)  # a measurement over time, nothing is waited for
        used, taken = self.cpu() - before, time.monotonic() - begin
        self.command_responder("end")
        counted = json.loads(self.responder.stdout.readline())
        if counted["p99"] < 0:
            # No server was checked twice, so this is a lower bound of the delay.
            counted["p99"] = taken * 1000
        return {**counted, "seconds": taken, "cpu_us": used * 1e6 / max(1, counted["checks"]), "share": used / taken,
                "memory_kib": self.memory()}

    def reload(self, kind, size):
        (self.directory / "conf").write_text(configuration(kind, size, self.table.delay_loop, changed=True))
        self.process.send_signal(signal.SIGHUP)
        return self.wait(lambda: self.table.weight(size - 1) == CHANGED)

    def stop(self):
        begin = time.monotonic()
        self.process.terminate()
        self.process.wait(TIMEOUT)
        return time.monotonic() - begin


@contextlib.contextmanager
def running(binary, responder_command, stand_in):
    """Prepares a daemon and its servers in a fresh network namespace. In a used one, the kernel walks all removed
    servers for each one that is added."""
    with tempfile.TemporaryDirectory() as directory:
        space = Space(commands=["echo 8192 >/proc/sys/net/core/somaxconn"])
        space.ready()
        with space.network():
            responder = subprocess.Popen(responder_command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        with contextlib.closing(StandInTable(directory) if stand_in else KernelTable(space)) as table:
            yield Run(space, pathlib.Path(directory), binary, responder, table)
        responder.stdin.close()
        responder.wait(60)
        space.close()


def measure_all(run, kind, size, job):
    figures = {"start_s": run.start(kind, size)}
    if job["stand_in"]:
        run.await_round(size)
        figures |= run.measure(job["seconds"])
    return {**figures, "reload_s": run.reload(kind, size), "stop_s": run.stop()}


def row(job, kind, size, turns):
    """Each figure is the median of its runs. The order of the daemons changes with each of `turns`."""
    responder = [job["responder"], str(PORT), *[job["key"]] * (kind == "SSL_GET")]
    runs = {who: [] for who in job["binaries"]}
    for _ in range(ROUNDS_WITH_STAND_IN if job["stand_in"] else ROUNDS_WITH_KERNEL):
        for who in list(runs)[::next(turns)]:
            with running(job["binaries"][who], responder, job["stand_in"]) as run:
                runs[who].append(measure_all(run, kind, size, job))
    medians = {who: {name: statistics.median(one[name] for one in some) for name in some[-1]} for who, some in runs.items()}
    return {"kind": kind, "size": size, **medians, "runs": runs}


def main():
    job, output = json.loads(sys.argv[1]), pathlib.Path(sys.argv[2])
    if not job["stand_in"]:
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_rr"], check=False)
    # The text of a program that has just been linked counts as dirty memory until it is on the disk.
    os.sync()
    rows, turns = [], itertools.cycle((1, -1))
    for kind, size in job["rows"]:
        rows.append(row(job, kind, size, turns))
        print(json.dumps(rows[-1]), flush=True)
        output.write_text(json.dumps(rows))


if __name__ == "__main__":
    main()
