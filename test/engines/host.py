"""A node of the laboratory on which a container engine can run without touching this machine.

Its root, /sys, the control groups and all of /proc/sys but net are read-only. It has no default route and no name server,
so nothing can be pulled. Its directory /srv has the manifests, as a clone does, and an image.
"""

import re
import subprocess

from engines import service, supplies
from lab import guide
from lab.laboratory import project_root
from lab.namespace import descendants, status_of

CLONE = "/srv"
LAYERS = ("/etc", "/opt", "/root", "/srv", "/usr")
CONFINE = """
for directory in /var/lib /var/log /var/tmp /var/cache; do mount -t tmpfs -o mode=755 tmpfs $directory; done
mkdir /dev/pts /dev/mqueue
mount -t devpts -o newinstance,ptmxmode=666 devpts /dev/pts
ln -s pts/ptmx /dev/ptmx
ln -s null /dev/kmsg
# crun refuses a host that has both versions of control groups.
! mountpoint -q /sys/fs/cgroup/unified || umount --lazy /sys/fs/cgroup/unified
for directory in / $(findmnt --list --noheadings --output TARGET | grep '^/sys'); do mount -o remount,bind,ro $directory; done
mount --bind -o ro /proc/sys /proc/sys
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,rw /proc/sys/net
mount --make-rshared /
rm -rf /etc/keepalived /etc/containers/registries.conf.d /etc/kubernetes /root/.kube
"""
PODMAN = {
    "containers.conf": '[containers]\ncgroups = "disabled"\nlog_driver = "k8s-file"\n'
                       'default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]\n'
                       '[engine]\nruntime = "crun"\ncgroup_manager = "cgroupfs"\nevents_logger = "file"\n',
    "storage.conf": '[storage]\ndriver = "overlay"\ngraphroot = "/var/lib/containers/storage"\nrunroot = "/run/containers/storage"\n',
    "registries.conf": "unqualified-search-registries = []\n",
}
CLEAN_ENVIRONMENT = ("env", "-i", "HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin")
TWO_CAPABILITIES = 1 << 12 | 1 << 13


def documented(words):
    """Returns the first block of container.md that has these words."""
    return next(block for block in guide.blocks(guide.page("container.md")) if words in block)


class Host:
    """`kind` is the daemon of its image. `binds` are those of Namespace."""

    def __init__(self, lab, name, kind="ours", binds=None):
        self.name, self.address, self._watch = name, f"192.0.2.{len(lab.nodes) + 1}", lab.watch
        binds = {"/run/lab/image.tar": supplies.ARCHIVES[kind], "/run/lab/service.py": service.__file__, **(binds or {})}
        self.node = lab.node(name, addresses=(f"{self.address}/24",), binds=binds, layers=LAYERS)
        self._programs = {}
        self.node.run("sh", "-ec", CONFINE)
        self.write("/etc/resolv.conf", "")
        self.write("/etc/hosts", f"127.0.0.1 localhost {name}\n")
        for file in (project_root() / "contrib/container").iterdir():
            self.write(f"{CLONE}/contrib/container/{file.name}", file.read_text())
        for file, text in PODMAN.items():
            self.write(f"/etc/containers/{file}", text)

    def write(self, path, text, mode=0o644):
        self.node.namespace.write(path, text, mode)

    def read(self, path):
        return self.node.namespace.path(path).read_text(errors="replace")

    def attempt(self, commands, within=120):
        """Returns the exit status and the output of shell commands. The laboratory keeps watching meanwhile."""
        process = self._spawn(commands, "command")
        self._watch.poll(lambda: process.poll() is not None, within, f"{self.name}: the end of {commands}", pause=0.02)
        return process.returncode, self.read("/var/log/command.log").strip()

    def sh(self, commands, within=120):
        status, output = self.attempt(commands, within)
        assert status == 0, f"{self.name}: {commands}: {output}"
        return output

    def succeeds(self, commands):
        return self.attempt(commands)[0] == 0

    def start(self, name, command):
        """Runs a program in the background, with its output in /var/log/NAME.log."""
        self._programs[name] = self._spawn(f"echo $$ > /run/{name}.pid; exec {command}", name)

    def load_image(self):
        self.sh("podman load --quiet --input /run/lab/image.tar", 300)

    def serve(self):
        if not self.node.namespace.path(service.CERTIFICATE).exists():
            self.sh("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test "
                    f"-keyout - -out - > {service.CERTIFICATE}")
        if "service" not in self._programs:
            self.start("service", "/usr/bin/python3 /run/lab/service.py serve")
        self._watch.poll(lambda: f":{service.UDP_PORT} " in self.sh("ss -lun"), 30, f"{self.name}: the service listens")

    def kill_service(self):
        self.sh("kill -9 $(cat /run/service.pid)")
        self._programs.pop("service").wait(timeout=10)

    def daemon(self):
        """Returns the pid of the daemon's parent process as seen from outside, or None."""
        found = ((pid, status_of(pid)) for pid in descendants(self.node.namespace.pid) + self._started())
        return next((pid for pid, status in found if status.get("Name") == "keepalived" and status["State"][0] != "Z"), None)

    def assert_hardened(self):
        pid = self.daemon()
        assert int(status_of(pid)["CapBnd"], 16) == TWO_CAPABILITIES
        with open(f"/proc/{pid}/mounts") as mounts:
            assert re.search(r"(?m)^\S+ / \S+ ro,", mounts.read())

    def _started(self):
        return [pid for program in self._programs.values() for pid in descendants(program.pid)]

    def _spawn(self, commands, log):
        """A file takes the output, because a container would keep a pipe open. It is a new one for the same reason."""
        path = self.node.namespace.path(f"/var/log/{log}.log")
        path.unlink(missing_ok=True)
        with path.open("w") as output:
            return subprocess.Popen(self.node.namespace.command(*CLEAN_ENVIRONMENT, "sh", "-ec", f"cd {CLONE}\n{commands}"),
                                    stdin=subprocess.DEVNULL, stdout=output, stderr=output)
