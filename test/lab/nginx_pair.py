"""Two nginx balancers with keepalived, their web servers and a client.

The files are those of test/data/nginx_pair, or of another directory as its README describes. Each machine has a private
/etc, /usr/sbin and /usr/local, so that nginx, /etc/keepalived and `service keepalived restart` are its own.
This works in a user namespace too.
"""

import ipaddress
import os
import pathlib
import re

from . import rights
from .laboratory import project_root
from .syslog import Syslog

DATA = project_root() / "test/data/nginx_pair"
CONFIG = "/etc/keepalived/keepalived.conf"
PRIORITY_OF_B = 100
LAYERS = ("/usr/sbin",)
# In a user namespace, a layer can neither change the host's files nor lie over a directory that contains mounts.
# So these directories are replaced, and /etc gets copies of what the machines need.
PRIVATE_DIRECTORIES = """
mkdir /run/lab/etc /run/lab/etc/nginx
find -L /etc -maxdepth 1 -type f -perm -o=r -exec cp -t /run/lab/etc {} +
cp -R /etc/alternatives /run/lab/etc
cp /etc/nginx/mime.types /run/lab/etc/nginx
mount --bind /run/lab/etc /etc
for directory in /usr/local /usr/share/nginx /var/lib/nginx /var/log; do mount -t tmpfs -o mode=755 tmpfs $directory; done
mkdir /var/log/nginx
"""
# Where root is the only user, the users to which nginx and the daemon change are other names of root.
USERS = ("root", "nobody", "sempervivum")
GROUPS = ("root", "nogroup", "sempervivum")
INIT_SCRIPT = "/etc/init.d/keepalived"
# A file that is written elsewhere would be the host's.
PRIVATE_PREFIXES = ("/etc/", "/usr/local/", "/var/log/")


def without_comments(text):
    return re.sub(r"(?m)^\s*[#!].*", "", text)


def find(pattern, text, what):
    """Returns the first group of the first match outside of comments."""
    match = re.search(pattern, without_comments(text), re.M)
    if not match:
        raise ValueError(f"the setup does not name {what}")
    return match[1]


def find_path(pattern, text, what):
    path = os.path.normpath(find(pattern, text, what))
    if not path.startswith(PRIVATE_PREFIXES):
        raise ValueError(f"{what} is {path}, but must be in one of {', '.join(PRIVATE_PREFIXES)}")
    return path


class Setup:
    """The files of a directory, and the facts that they state. A missing fact raises ValueError."""

    def __init__(self, directory=DATA):
        self._directory = pathlib.Path(directory)
        config = self.text("keepalived.conf")
        self.interface = find(r"^\s*interface\s+(\S+)", config, "an interface")
        vip = ipaddress.ip_interface(find(r"virtual_ipaddress\s*\{\s*([\d.]+/\d+)", config, "a VIP with a prefix length"))
        self.vip, self.network = str(vip.ip), vip.network
        if int(find(r"^\s*priority\s+(\d+)", config, "a priority")) <= PRIORITY_OF_B:
            raise ValueError(f"the priority of A must be above {PRIORITY_OF_B}")

        self.script_path = find_path(r'^\s*script\s+"?([^"\s]+)', config, "the check script")
        self.script = self.text(os.path.basename(self.script_path))
        self.nginx_config = find_path(r"nginx -c ([\w./-]+)", self.script, "the file of nginx")
        self.script_log = find_path(r"(/[\w./-]+\.log)\b", self.script, "the log of the script")
        texts = re.findall(r'"([A-Za-z][^"$\n]* [^"$\n]*)"', without_comments(self.script))
        if len(texts) != 3:
            raise ValueError(f"the script must have three log texts, but has {texts}")
        self.nginx_missing, self.nginx_failed, self.nginx_started = texts

        servers = re.findall(r"(?m)^\s*server\s+([\d.]+):\d+(?:\s+weight=(\d+))?", self.text("nginx-balancer.conf"))
        if not servers:
            raise ValueError("the setup does not name a web server")
        # The weight of each web server, by its address.
        self.weights = {address: int(weight or 1) for address, weight in servers}
        free = (host for host in map(str, self.network.hosts()) if host != self.vip and host not in self.weights)
        self.addresses = dict(zip(("A", "B", "client"), free))

    def text(self, name):
        return (self._directory / name).read_text(errors="surrogateescape")

    def configuration(self, name):
        """Returns the keepalived.conf of the balancer A or B."""
        text = self.text("keepalived.conf")
        return text if name == "A" else re.sub(r"(?m)^(\s*priority\s+)\d+", rf"\g<1>{PRIORITY_OF_B}", text)


class Machine:
    """A node with its nginx, which has the file `nginx_file` of the setup."""

    def __init__(self, lab, setup, name, address, nginx_file, binds=None):
        self.setup, self.name, self.address = setup, name, address
        self.node = lab.node(name, addresses=(f"{address}/{setup.network.prefixlen}",), interface=setup.interface,
                             binds=binds, layers=LAYERS)
        self.namespace = self.node.namespace
        self.namespace.run("sh", "-ec", PRIVATE_DIRECTORIES)
        if rights.has_one_user():
            self.namespace.write("/etc/passwd", "".join(f"{user}:x:0:0::/:/bin/sh\n" for user in USERS))
            self.namespace.write("/etc/group", "".join(f"{group}:x:0:\n" for group in GROUPS))
        self.namespace.write(setup.nginx_config, setup.text(nginx_file))
        # Debian's nginx looks for a relative include beside its file, and for a relative root in /usr/share/nginx.
        self.namespace.write(f"{os.path.dirname(setup.nginx_config)}/mime.types", self.namespace.path("/etc/nginx/mime.types").read_text())
        self.namespace.write("/usr/share/nginx/html/index.html", address + "\n")

    def start_nginx(self):
        self.namespace.launch("nginx", "-c", self.setup.nginx_config)

    def stop_nginx(self):
        self.namespace.run("nginx", "-c", self.setup.nginx_config, "-s", "stop")


class Balancer(Machine):
    """`daemon` is the outer path of the keepalived it runs, `init_script` of its service's."""

    def __init__(self, lab, setup, name, daemon, init_script):
        super().__init__(lab, setup, name, setup.addresses[name], "nginx-balancer.conf", binds={"/usr/sbin/keepalived": daemon})
        self.syslog = Syslog(self.namespace, lab.watch)
        self.namespace.write(CONFIG, setup.configuration(name))
        self.namespace.write(setup.script_path, setup.script, mode=0o755)
        self.namespace.write("/etc/default/keepalived", "")
        self.namespace.write(INIT_SCRIPT, init_script.read_text(), mode=0o755)

    def words(self):
        """Returns the daemon's log so far."""
        return [text for _, text in self.syslog.lines]

    def service(self, action):
        self.namespace.launch("service", "keepalived", action)

    def script_log(self):
        """Returns the lines that the check script has logged, without their date and time."""
        path = self.namespace.path(self.setup.script_log)
        return [line.lstrip("0123456789-: ") for line in path.read_text().splitlines()] if path.exists() else []

    def close(self):
        self.syslog.close()


class NginxPair:
    """All machines of a setup. nginx runs on the web servers and the balancers, and keepalived does not yet."""

    def __init__(self, lab, setup, daemon, init_script):
        self.setup = setup
        self.webs = [Machine(lab, setup, f"web{number}", address, "nginx-web.conf") for number, address in enumerate(setup.weights, 1)]
        self.a = Balancer(lab, setup, "A", daemon, init_script)
        self.b = Balancer(lab, setup, "B", daemon, init_script)
        for machine in (*self.webs, self.a, self.b):
            machine.start_nginx()
        self.client = lab.node("client", addresses=(f"{setup.addresses['client']}/{setup.network.prefixlen}",), interface=setup.interface)

    def start(self):
        for balancer in (self.a, self.b):
            balancer.service("start")

    def request(self):
        """One request to the VIP: the address of the web server that answered, or ""."""
        return self.client.run("curl", "-s", "-m", "2", f"http://{self.setup.vip}/", check=False).strip()

    def close(self):
        for balancer in (self.a, self.b):
            balancer.close()
