"""Compares with keepalived how load balancing depends on VRRP state, namespaces and global settings.

The scenes cover lvs_sync_daemon, ha_suspend, net_namespace_ipvs, lvs_flush, lvs_flush_on_stop and lvs_timeouts. Each yields
the name of a moment, and what ipvsadm shows then.
"""

import contextlib
import socket
import subprocess

import pytest

from lab.space import Space
from vm.guest_daemon import GuestDaemon
from vm.readings import lines_of, read_until, table

# A scene continues this block, and closes it.
GLOBALS = "global_defs {\n script_user root\n router_id R\n"
LINK = ("ip link add d0 type dummy", "ip link set d0 multicast on up", "ip addr add 10.0.5.10/24 dev d0")
INSTANCE = """
vrrp_instance VI {
 interface d0
 state BACKUP
 virtual_router_id 9
 priority 100
 advert_int 1
 virtual_ipaddress {
  10.0.5.1/32 dev d0
 }
}
"""
SERVICE = """
virtual_server %s 80 {
 delay_loop 1
 warmup 0
 lb_algo rr
 lb_kind NAT
 protocol TCP
 %s
 real_server 127.0.1.1 8001 {
  TCP_CHECK {
   connect_timeout 5
   retry 0
  }
 }
}
"""


class Director(GuestDaemon):
    """A daemon with the link d0."""

    def start(self, text, *options):
        super().start(GLOBALS + text, *options)

    def run(self, *command):
        return lines_of(self.space, *command)

    def table(self):
        return table(self.space)

    def table_with(self, count):
        return read_until(self.table, lambda lines: len(lines) == count)

    def sync_daemons(self):
        return self.run("ipvsadm", "-L", "--daemon")

    def sync_daemon_as(self, role):
        return read_until(self.sync_daemons, lambda lines: len(lines) == 1 and lines[0].startswith(role))

    def listen(self):
        """Returns the socket of the real server."""
        with self.space.network():
            return socket.create_server(("127.0.1.1", 8001))


def sync_daemon(director):
    director.start(" lvs_sync_daemon d0 inst VI id 33 maxlen 1400 port 8900 ttl 3 group 224.0.0.99\n}\n" + INSTANCE)
    yield "master", director.sync_daemon_as("master")
    director.run("ip", "link", "set", "d0", "down")
    yield "fault", director.sync_daemon_as("backup")
    director.run("ip", "link", "set", "d0", "up")
    yield "master again", director.sync_daemon_as("master")
    director.stop()
    yield "stopped", director.sync_daemons()


def sync_daemon_alone(director):
    """The sync daemon has its defaults, and the instance is not master yet."""
    director.start(" lvs_sync_daemon d0 VI\n vrrp_startup_delay 0\n}\n" + INSTANCE.replace("advert_int 1", "advert_int 20"))
    yield "backup", director.sync_daemon_as("backup")
    director.stop()
    yield "stopped", director.sync_daemons()


def suspension(director):
    with director.listen():
        director.start("}\n" + SERVICE % ("10.0.5.1", "ha_suspend"), "-C")
        yield "address elsewhere", director.table_with(2)
    director.run("ip", "addr", "add", "10.0.5.1/32", "dev", "d0")
    yield "address here, server gone", director.table_with(1)
    director.run("ip", "addr", "del", "10.0.5.1/32", "dev", "d0")
    with director.listen():
        read_until(lambda: director.count_logged("Suspending healthchecker"), lambda count: count > 1, within=60)
        director.run("ip", "addr", "add", "10.0.5.1/32", "dev", "d0")
        yield "both here", director.table_with(2)


@contextlib.contextmanager
def named_space(name):
    """Yields a Space that `ip netns` knows by this name."""
    with contextlib.closing(Space()) as space:
        space.ready()
        subprocess.run(["ip", "netns", "attach", name, str(space.holder.pid)], check=True)
        try:
            yield space
        finally:
            subprocess.run(["ip", "netns", "del", name], check=True)


def other_namespace(director):
    with named_space("away") as away, director.listen():
        director.start("}\nnet_namespace_ipvs away\n" + SERVICE % ("10.0.5.1", ""), "-C")
        yield "there", read_until(lambda: table(away), lambda lines: len(lines) == 2)
        yield "not here", director.table()
        director.stop()


def flush(director):
    foreign = ("ipvsadm", "-A", "-t", "203.0.113.1:80", "-s", "rr")
    director.run(*foreign)
    with director.listen():
        director.start(" lvs_flush\n lvs_flush_on_stop\n lvs_timeouts tcp 100 tcpfin 50 udp 25\n}\n" + SERVICE % ("10.0.5.1", ""), "-C")
        yield "flushed at start", director.table_with(2)
        yield "timeouts", director.run("ipvsadm", "-L", "--timeout")
        director.run(*foreign)
        director.stop()
        yield "flushed at stop", director.table()
        director.run(*foreign)
        director.start(" lvs_flush_on_stop VS\n}\n" + SERVICE % ("10.0.5.1", ""), "-C")
        yield "both", director.table_with(3)
        director.stop()
        yield "only ours gone", director.table()


@pytest.fixture
def play(binaries, tmp_path_factory):
    """Returns a function that plays a scene with one kind of daemon, and returns the lines of each moment."""
    def play_scene(scene, kind):
        with contextlib.closing(Space(commands=LINK)) as space:
            space.ready()
            with contextlib.closing(Director(space, binaries[kind], tmp_path_factory.mktemp(kind))) as director:
                return dict(scene(director))
    return play_scene


@pytest.mark.parametrize("scene", (sync_daemon, sync_daemon_alone, suspension, other_namespace, flush))
def test_each_moment_of_a_scene_is_as_with_keepalived(play, scene):
    assert play(scene, "ours") == play(scene, "keepalived")
