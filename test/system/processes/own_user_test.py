"""The status process and the BFD process do not run as root, and the parent keeps the BFD process's files."""

import os
import signal

import pytest

from lab import config, dumps
from lab.daemon import OPTIONS
from lab.namespace import children, status_of, threads_of
from system.support.keepalivedctl import CTL, ctl, ctl_beside

CONFIG = config.whole(config.bfd_session("10.9.0.2"))
PID_FILE = "/run/bfd.pid"
OWN, NOBODY = (991, 988), (65534, 65534)
# CAP_NET_BIND_SERVICE, CAP_NET_ADMIN, CAP_IPC_LOCK and CAP_SYS_NICE
BFD_CAPABILITIES = 1 << 10 | 1 << 12 | 1 << 14 | 1 << 23


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def set_users(node, has_own):
    own = f"sempervivum:x:{OWN[0]}:{OWN[1]}::/:/bin/false\n" if has_own else ""
    node.namespace.write("/run/lab/passwd", "root:x:0:0::/root:/bin/sh\n" + own)
    node.run("mount", "--bind", "/run/lab/passwd", "/etc/passwd")


def started(node, text=CONFIG, **options):
    daemon = node.start(text, **options)
    daemon.wait_logged("Startup complete")
    return daemon


def ids_of(status):
    """The one user and the one group that a thread has, whether as real, effective or saved id."""
    (user,), (group,) = set(status["Uid"].split()), set(status["Gid"].split())
    return int(user), int(group)


def is_dumpable(pid):
    return os.stat(f"/proc/{pid}/mem").st_uid != 0


@pytest.mark.parametrize("account", (OWN, NOBODY), ids=("own user", "nobody"))
def test_the_bfd_process_and_the_status_process_are_unprivileged(node, account):
    set_users(node, account == OWN)
    daemon = started(node)
    ctl(node)
    (server,) = [pid for pid in children(daemon.pid) if status_of(pid).get("Name") == "vrrp_status"]
    for pid, capabilities in ((daemon.child("BFD"), BFD_CAPABILITIES), (server, 0)):
        assert int(status_of(pid)["CapEff"], 16) == capabilities
        assert not is_dumpable(pid)
        threads = threads_of(pid)
        assert pid in threads
        for thread in map(status_of, threads):
            assert (ids_of(thread), thread["Groups"].strip(), thread["NoNewPrivs"]) == (account, "", "1")
            assert int(thread["CapPrm"], 16) & ~capabilities == 0


def test_the_bfd_process_is_dumpable_if_core_dumps_are_wanted(node):
    assert is_dumpable(started(node, options=(*OPTIONS, "--core-dump")).child("BFD"))


@pytest.mark.parametrize("lacking", ("setuid", "setgid", "kill"))
def test_the_bfd_process_stops_cleanly_if_it_may_not_change_its_user(node, lacking):
    daemon = started(node, prefix=("setpriv", "--bounding-set", f"-{lacking}", "--inh-caps", "-all"))
    status = status_of(daemon.child("BFD"))
    assert (ids_of(status), int(status["CapPrm"], 16), status["NoNewPrivs"]) == ((0, 0), BFD_CAPABILITIES, "1")
    assert daemon.stop() == 0
    assert not daemon.logged("did not stop")


def test_the_bfd_process_listens_where_its_port_is_privileged(node):
    node.run("sysctl", "-q", "-w", "net.ipv4.ip_unprivileged_port_start=5000")
    started(node)
    assert ":3784 " in node.run("ss", "-H", "-l", "-n", "-u")


def test_a_reload_still_tunes_the_bfd_process(node):
    daemon = started(node)
    node.reload(config.whole(config.bfd_session("10.9.0.2"), globals_=("bfd_priority -5",)))
    daemon.wait_logged("Reload complete")
    assert os.getpriority(os.PRIO_PROCESS, daemon.child("BFD")) == -5


def test_the_bfd_dump_belongs_to_root(node):
    daemon = started(node)
    os.kill(daemon.child("BFD"), signal.SIGUSR1)
    dump = node.namespace.path(dumps.BFD)
    node.lab.watch.until(dump.exists, 5, "the dump")
    assert dump.stat().st_uid == 0 and "Neighbor IP = 10.9.0.2" in dump.read_text()


def test_the_bfd_pid_file_goes_with_its_process(node):
    daemon = started(node)
    pid_file = node.namespace.path(PID_FILE)
    assert pid_file.read_text().strip() == status_of(daemon.child("BFD"))["NSpid"].split()[-1]
    node.reload(config.whole(config.pair_instance(config.V3, 1, 100)))
    node.lab.watch.until(lambda: not pid_file.exists(), 5, "no pid file after the last session is removed")
    node.reload(CONFIG)
    node.lab.watch.until(pid_file.exists, 5, "the pid file of the next process")
    assert daemon.stop() == 0
    assert not pid_file.exists()


def test_a_bfd_process_that_waits_for_a_handover_has_no_pid_file(node):
    """keepalived, which may be the next daemon, would not start beside a pid file of a live process."""
    daemon = started(node, options=(*OPTIONS, "--handover=2"))
    daemon.signal(signal.SIGTERM)
    assert daemon.wait_parent_exit() == 0
    assert not node.namespace.path(PID_FILE).exists()
    daemon.wait_exit()
    assert daemon.logged("No new process took over from the BFD process")


def test_the_bfd_pid_file_is_written_when_its_disk_has_room_again(node):
    node.run("sh", "-c", "mkdir /run/full && mount -t tmpfs -o size=4k full /run/full && echo >/run/full/filler")
    daemon = started(node, options=(*OPTIONS, "--bfd_pid=/run/full/bfd.pid"))
    daemon.wait_logged("No space left on device")
    node.run("rm", "/run/full/filler")
    number = status_of(daemon.child("BFD"))["NSpid"].split()[-1]
    node.lab.watch.until(lambda: node.run("cat", "/run/full/bfd.pid", check=False).strip() == number, 5, "the pid file")
    assert daemon.stop() == 0
    assert not node.namespace.path("/run/full/bfd.pid").exists()
