"""No message between the daemon's processes is lost, and none waits for a process that is stalled."""

import os
import re
import signal
import subprocess

import pytest

from lab import config
from lab.config import bfd_session as session
from lab.daemon import BINARY, CONFIG
from lab.namespace import children
from system.support.keepalivedctl import ctl_beside

ADDRESS = config.V3.virtual_address
ALONE = config.pair(config.V3, 1, 150)
PER_LINK = 250


def signal_child(node, kind, name):
    node.run("sh", "-c", f"kill -{name} $(cat /run/{kind}.pid)")


def count_logged(node, pattern):
    return sum(map(bool, map(re.compile(pattern).search, node.daemon.log)))


class ManySessions:
    """BFD sessions between two nodes. On the first, an instance with one VIP tracks each."""

    def __init__(self, lab, binaries, count):
        self.lab, self.count = lab, count
        self.a, self.b = lab.node("a", binaries["ours"]), lab.node("b", binaries["ours"])
        near = [f"10.{20 + number // 200}.{number % 200}.1" for number in range(count)]
        far = [one[:-1] + "2" for one in near]
        self.vips = [f"10.8.{number // 200}.{number % 200 + 1}" for number in range(count)]
        self._connect(self.a, near, self.b, far)
        self._connect(self.b, far, self.a, near)
        for link in range(count // PER_LINK + 1):
            self._batch(self.a, [f"link add lan{link} type veth peer name end{link}", f"link set end{link} up",
                                 f"link set lan{link} up", f"address add 10.7.{link}.1/24 dev lan{link}"])
        self.b.start(config.whole(*self._sessions(far, near)))
        self.a.start(config.whole(*self._sessions(near, far), *map(self._instance, range(count))))

    @staticmethod
    def _batch(node, lines):
        node.namespace.write("/run/lab/batch", "\n".join(lines) + "\n")
        node.run("ip", "-batch", "/run/lab/batch")

    def _connect(self, node, own, other_node, other):
        """The neighbour entries are permanent, because the kernel limits the number of learned ones."""
        mac = other_node.run("ip", "-br", "link", "show", "eth0").split()[2]
        self._batch(node, [line for here, there in zip(own, other)
                           for line in (f"address add {here}/24 dev eth0", f"neighbour add {there} lladdr {mac} dev eth0")])

    @staticmethod
    def _sessions(own, other):
        return [session(there, f"source_ip {here}", name=f"s{number}", interval=500)
                for number, (here, there) in enumerate(zip(own, other))]

    def _instance(self, number):
        text = config.instance("priority 100", "advert_int 1", config.block("track_bfd", f"s{number}"),
                               config.block("virtual_ipaddress", self.vips[number]), name=f"VI_{number}",
                               vrid=number % PER_LINK + 1)
        return text.replace("interface eth0", f"interface lan{number // PER_LINK}")

    def wait_held(self, count, within):
        self.lab.watch.poll(lambda: self.a.run("ip", "-o", "-4", "address").count(" 10.8.") == count, within,
                            f"{count} VIPs", 0.5)


@pytest.mark.parametrize("count", (500, pytest.param(2000, marks=pytest.mark.long)))
def test_every_state_change_of_many_bfd_sessions_is_delivered(lab, binaries, slack, count):
    many = ManySessions(lab, binaries, count)
    a, timeout = many.a, 60 * slack
    many.wait_held(count, timeout)
    a.daemon.wait_logged("Startup complete")
    a.reload()
    a.daemon.wait_logged("Reload complete", 20 * slack)
    many.wait_held(count, timeout)
    lost_before = count_logged(a, "Entering Down state")
    signal_child(a, "vrrp", "STOP")
    try:
        many.b.cut()
        lab.watch.poll(lambda: count_logged(a, "Entering Down state") >= lost_before + count, timeout, "all sessions down", 2)
    finally:
        signal_child(a, "vrrp", "CONT")
    many.wait_held(0, timeout)
    many.b.reconnect()
    many.wait_held(count, timeout)


def test_a_bfd_state_change_is_delivered_while_the_parent_is_stalled(lab, node, peer):
    node.start(config.whole(session("10.9.0.2"), config.pair_instance(config.V3, 1, 150, config.block("track_bfd", "b1"))))
    peer.start(config.whole(session("10.9.0.1")))
    node.wait_holds(ADDRESS)
    node.daemon.signal(signal.SIGSTOP)
    try:
        peer.daemon.kill()
        node.wait_lacks(ADDRESS)
    finally:
        node.daemon.thaw()


def test_the_parent_stops_although_nobody_reads_its_log(node):
    reader, writer = os.pipe()
    node.namespace.write(CONFIG, ALONE)
    command = node.namespace.command(BINARY, "-f", CONFIG, "--dont-fork", "--log-console")
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=writer, stderr=writer) as daemon:
        try:
            node.wait_holds(ADDRESS)
            fill(writer)
            os.kill(children(daemon.pid)[0], signal.SIGTERM)
            assert daemon.wait(timeout=20) == 0
        finally:
            os.close(reader)
            os.close(writer)
    assert ADDRESS not in node.run("ip", "-o", "address")


def fill(pipe):
    """Uses a descriptor of its own, so that the daemon's stays blocking."""
    own = os.open(f"/proc/self/fd/{pipe}", os.O_WRONLY | os.O_NONBLOCK)
    with pytest.raises(BlockingIOError):
        while True:
            os.write(own, b"\n")
    os.close(own)


def test_a_stalled_status_process_is_replaced(lab, binaries):
    ctl = ctl_beside(binaries["ours"])
    node = lab.node("a", binaries["ours"], binds={"/run/lab/keepalivedctl": str(ctl)})

    def is_live():
        return subprocess.run(node.namespace.command("/run/lab/keepalivedctl", "health", "live"), capture_output=True,
                              check=False).returncode == 0
    node.start(ALONE)
    node.wait_holds(ADDRESS)
    lab.watch.poll(is_live, 20, "an answer", 0.2)
    node.run("pkill", "-STOP", "-x", "vrrp_status")
    lab.watch.poll(is_live, 20, "an answer of another status process", 0.2)
    node.daemon.wait_logged(r"The status process\(\d+\) does not answer")


def test_a_reload_is_complete_only_when_it_is_applied(node):
    def added(number):
        return config.instance("priority 100", "advert_int 0.1", "use_vmac", config.block("virtual_ipaddress", f"10.9.0.{100 + number}/24"),
                               name=f"VI_{number}", vrid=100 + number)
    node.start(ALONE)
    node.wait_holds(ADDRESS)
    node.reload(ALONE + "".join(map(added, range(2, 82))))
    node.daemon.wait_logged("Reload complete", 30)
    assert node.run("ip", "-o", "link", "show", "up").count("vrrp.") == 80
    assert node.daemon.stop(30) == 0
    assert " 10.9.0.1" not in node.run("ip", "-o", "address").replace(" 10.9.0.1/24", "")


def test_sigio_from_a_file_lease_kills_no_process(node):
    node.start(ALONE)
    node.wait_holds(ADDRESS)
    processes = node.daemon.processes()
    for process in processes:
        os.kill(process, signal.SIGIO)
    node.reload()
    node.daemon.wait_logged("Reload complete")
    assert node.daemon.processes() == processes
