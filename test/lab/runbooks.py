"""Runs the scripts of test/data/runbooks on healthy pairs, with the programs of any release."""

import dataclasses
import re

from lab import config, ssh_site
from lab.balancer import KERNEL, LIBRARY, PRELOADED, service
from lab.config import block
from lab.daemon import SANITIZER
from lab.ipvs_stand_in import IpvsStandIn
from lab.laboratory import project_root

SCRIPTS = project_root() / "test/data/runbooks"
ETC, LOG, PROGRAM = "/etc/keepalived", "/run/lab/log", "/run/lab/script"
VIP, RETIRED_VIP = "10.9.0.100", "10.9.0.101"
SERVERS = ("10.9.0.21:80", "10.9.0.22:80")
# The stand-in for service(8) always restarts. A daemon that is stopping still holds the lock.
SERVICE = f"""#!/bin/sh
[ ! -s /run/keepalived.pid ] || kill "$(cat /run/keepalived.pid)"
flock /run/lab/running true
flock --close /run/lab/running {" ".join(PRELOADED)} keepalived --dont-fork --log-console </dev/null >>{LOG} 2>&1 &
"""
# A script goes on after a failure here, so that a command which an old release lacks does not hide the later steps.
EACH_STEP = """trap 'printf "\\nfailed step: %s\\n" "$BASH_COMMAND"' ERR; eval "$(cat "$0"); :" """


@dataclasses.dataclass(frozen=True)
class Setup:
    priorities: tuple
    weight: int = 0
    lines: tuple = ()
    # Version 2 has a long password, and is slower.
    version: int = 3
    is_tidy: bool = False

    def has_tie(self):
        """A weight that only equals the distance of the priorities is an error when the nodes are compared."""
        return self.weight != 0 and self.priorities[0] + self.weight == self.priorities[1]

    def instance(self, number, vip, **identity):
        password = block("authentication", "auth_type PASS", "auth_pass longer-than-eight")
        return config.instance(f"priority {self.priorities[number - 1]}", password if self.version == 2 else "advert_int 0.5",
                               "" if self.is_tidy else block("track_interface", "eth0"), *self.lines, f"notify_master {PROGRAM}",
                               block("track_script", "web"), block("virtual_ipaddress", f"{vip}/24"), **identity)

    def main_file(self, number, vip=VIP):
        tidy = ("enable_script_security", "script_user root")
        obsolete = ("lvs_id lb", "vrrp_garp_interval 0", "vrrp_gna_interval 0")
        check = block("MISC_CHECK", f"misc_path {PROGRAM}")
        return config.whole(block("vrrp_script web", f"script {PROGRAM}", f"weight {self.weight}"), self.instance(number, vip),
                            service(f"{vip} 80", check, *SERVERS, more="" if self.is_tidy else "nat_mask 255.255.255.0"),
                            "include conf.d/*.conf\n", version=self.version, globals_=tidy if self.is_tidy else obsolete)


SETUPS = {
    "tidy": Setup((150, 100), -60, is_tidy=True),
    "long-password": Setup((100, 50), version=2),
    "101-100-plus-2": Setup((101, 100), 2),
    "100-90-minus-20": Setup((100, 90), -20),
    "100-80-minus-20": Setup((100, 80), -20),
    "150-100-minus-50": Setup((150, 100), -50),
    "100-100-nopreempt": Setup((100, 100), lines=("nopreempt",)),
}


class Site:
    """Two directors and the operator's desk. `failures` has the script's output for each step that did not exit with 0."""

    def __init__(self, lab, setup, daemon, keepalivedctl, directory):
        self.lab, self.setup, self.failures, self.tables = lab, setup, {}, []
        self._programs = {f"{ssh_site.BIN}/keepalived": daemon, f"{ssh_site.BIN}/keepalivedctl": keepalivedctl}
        self.nodes = [self._start_director(directory / name) for name in ("lb1", "lb2")]

    def _start_director(self, directory):
        directory.mkdir()
        table = IpvsStandIn(directory)
        self.tables.append(table)
        binds = {**self._programs, LIBRARY: table.environment["LD_PRELOAD"], KERNEL: table.environment["IPVS_STAND_IN"]}
        node = self.lab.node(directory.name, binds=binds, layers=("/etc", "/var/lib"))
        node.run("sh", "-ec", f"mkdir -p {ETC}; mount -t tmpfs -o mode=755 tmpfs {ETC}")
        node.namespace.write(PROGRAM, "#!/bin/sh\n", 0o755)
        node.namespace.write(f"{ssh_site.BIN}/service", SERVICE, 0o755)
        node.namespace.write(f"{ETC}/keepalived.conf", self.setup.main_file(node.number))
        node.namespace.write(f"{ETC}/conf.d/mail.conf", self.setup.instance(node.number, RETIRED_VIP, name="mail", vrid=52))
        self._call(node, "service", "keepalived", "start")
        return node

    def _call(self, node, *words):
        return node.run("env", f"PATH={ssh_site.PATH}", *words, check=False)

    def _run(self, occasion, node, script, *arguments):
        path = f"/run/lab/{script}.sh"
        node.namespace.write(path, (SCRIPTS / f"{script}.sh").read_text())
        output = self._call(node, "bash", "-c", EACH_STEP, path, *arguments)
        for step in re.findall("^failed step: (.*)", output, re.MULTILINE):
            self.failures[f"{occasion}: {script}.sh on {node.name}: {step}"] = output

    def _settle(self):
        """Waits until both nodes are ready and the VIPs are where they will stay. Returns the master and the backup."""
        def is_settled():
            holders = [node for node in self.nodes if node.holds(VIP)]
            will_move = "nopreempt" not in self.setup.lines and any(map(self.nodes[1].holds, (VIP, RETIRED_VIP)))
            is_final = len(holders) == 1 and not will_move
            ask = "keepalivedctl health ready >/dev/null 2>&1 && echo ready"
            return is_final and all(self._call(node, "sh", "-c", ask) == "ready\n" for node in self.nodes)
        self.lab.watch.drain()
        self.lab.watch.poll(is_settled, 60, f"the pair is settled\n{self.report()}")
        return sorted(self.nodes, key=lambda node: not node.holds(VIP))

    def _monitor(self, occasion):
        for node in self._settle():
            self._run(occasion, node, "nagios")

    def _validate(self):
        node = self.nodes[0]
        files = {"lb1": self.setup.main_file(1), "lb2": self.setup.main_file(2), "staging": self.setup.main_file(1, "192.0.2.10")}
        for name, text in files.items():
            node.namespace.write(f"/tmp/{name}.conf", text)
        self._run("one file", node, "ci", "/tmp/lb1.conf")
        self._run("two sites", node, "ci", "/tmp/lb1.conf", "/tmp/staging.conf")
        if not self.setup.has_tie():
            self._run("the pair", node, "ci", "/tmp/lb1.conf", "/tmp/lb2.conf")
        if self.setup.is_tidy:
            self._run("one file", node, "ci-strict", f"{ETC}/keepalived.conf")

    def _deploy(self):
        """Changes a setting, and retires the only included file."""
        for node in reversed(self._settle()):
            node.namespace.write("/tmp/new/keepalived.conf", self.setup.main_file(node.number).replace("lb_algo rr", "lb_algo wrr"))
            self._run("a retired include", node, "deploy", "/tmp/new")
        self._monitor("after the deploy")

    def _patch(self):
        for node in reversed(self._settle()):
            self._run("patch night", node, "patch-night")
            self._settle()
        self._run("patch night", self._settle()[0], "failover-drill")
        self._monitor("after the patch night")

    def run_all(self):
        self._validate()
        self._monitor("after the start")
        self._run("an update", self.nodes[0], "drain", f"{VIP}:80", SERVERS[0])
        if not ssh_site.obstacle():
            desk = self.lab.node("desk", binds=self._programs)
            ssh_site.SshSite(desk, self.nodes)
            self._run("patch night", desk, "preflight", "lb1,lb2")
            if not self.setup.has_tie():
                self._run("the pair", desk, "audit", "lb1,lb2")
        self._patch()
        # The deploy is last, because a refused one would make later steps fail too.
        self._deploy()
        for node in self.nodes:
            log = node.namespace.path(LOG).read_text()
            assert not SANITIZER.search(log), log

    def report(self, excused=()):
        return "\n".join(f"{step}\n{output}" for step, output in self.failures.items() if step not in excused)

    def close(self):
        for table in self.tables:
            table.close()
