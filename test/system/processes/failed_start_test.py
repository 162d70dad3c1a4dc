"""A start that leaves no daemon says why, and has the same status with and without --dont-fork."""

import dataclasses
import signal
import subprocess

import pytest

from lab import config
from lab.balancer import ONE, service, tcp
from lab.daemon import BINARY
from lab.namespace import children, signal_each
from lab.shell import CONFIG, DIRECTORY, Result
from lab.terminal import shown_on_a_terminal

GOOD = config.pair(config.V3, 1, 100)
WRONG_INTERFACE = GOOD.replace("eth0", "ens33")
WITHOUT_VRID = GOOD.replace("virtual_router_id 51", "")
ADVICE = f"keepalived: To see the place and a fix, run: {BINARY} --check {DIRECTORY}/{CONFIG}\n"
START = f"$DAEMON -f {CONFIG}"


def with_script(keyword, text=GOOD):
    return text.replace("router_id lab", f"script_user root\n{keyword} /run/lab/script\n{keyword}_timeout 60")


@dataclasses.dataclass
class Cause:
    status: int
    words: str
    line: str = START
    text: str = GOOD
    advises_check: bool = False


CAUSES = {
    "missing file": Cause(6, f"Config files missing '{DIRECTORY}/other.conf'", "$DAEMON -f other.conf"),
    "directory": Cause(6, "is a directory", "$DAEMON -f ."),
    "executable file": Cause(6, f"chmod a-x {DIRECTORY}/{CONFIG}", f"chmod +x {CONFIG}; {START}"),
    "missing include": Cause(6, "gone.conf", text=GOOD + "includem gone.conf\n", advises_check=True),
    "no VRID": Cause(2, "virtual_router_id", text=WITHOUT_VRID, advises_check=True),
    "wrong interface": Cause(2, "interface ens33 of vrrp_instance VI_1 does not exist", text=WRONG_INTERFACE, advises_check=True),
    "wrong interface after a script": Cause(2, "interface ens33", text=with_script("startup_script", WRONG_INTERFACE),
                                            advises_check=True),
    "no capabilities": Cause(4, "run as root", f"setpriv --bounding-set=-net_admin,-net_raw {START}"),
    "unknown namespace": Cause(1, "nowhere", f"{START} -s nowhere"),
    "read-only pid file": Cause(1, "Read-only file system", f"mkdir ro; mount -t tmpfs -o ro tmpfs ro; {START} -p ro/k.pid"),
    "configuration as pid file": Cause(1, "-f names the configuration", f"{START} -r {CONFIG}"),
    "device as pid file": Cause(1, "/dev/null, which is not a regular file", f"{START} -p /dev/null"),
    "no working directory": Cause(1, "working directory", f"mkdir gone; cd gone; rmdir ../gone; {START}"),
    "ambiguous option": Cause(1, "it may mean --dont-release-vrrp or --dont-release-ipvs", f"{START} --dont-rel"),
    "stop": Cause(1, "systemctl stop keepalived", f"{START} stop"),
}


@pytest.fixture(params=("", "-n"), ids=("background", "foreground"))
def mode(request):
    return request.param


@pytest.mark.parametrize("cause", CAUSES.values(), ids=CAUSES)
def test_a_start_that_fails_says_why(shell, cause, mode):
    shell.write("/run/lab/script", "#!/bin/sh\n", 0o755)
    shell.write(CONFIG, cause.text)
    result = shell.run(f"{cause.line} {mode}")
    assert result.status == cause.status, result
    assert sum(cause.words in line for line in result.errors.splitlines()) == 1, result
    assert result.errors.endswith(ADVICE) == cause.advises_check, result
    shell.node.lab.watch.poll(lambda: not shell.has_daemon(), 5, "no daemon")
    assert shell.path(CONFIG).read_text() == cause.text and shell.path("/dev/null").is_char_device()


def test_a_director_on_a_kernel_without_ipvs_says_so(shell, mode):
    shell.write(CONFIG, GOOD + service("192.0.2.1 80", tcp(), ONE))
    result = shell.run(f"timeout 10 {START} {mode}")
    if shell.path("/proc/1/net/ip_vs").exists():
        pytest.skip("this kernel has IPVS")
    assert result.status == 1 and "ip_vs" in result.errors, result


@pytest.mark.parametrize("text, words", ((WRONG_INTERFACE, "ens33"), (WITHOUT_VRID, "virtual.router.[iI][dD]")), ids=("child", "parent"))
def test_a_reason_is_not_repeated_beside_the_log(shell, mode, text, words):
    shell.write(CONFIG, text)
    assert shell.run(f"{START} -l {mode} 2>&1 | grep -c '{words}'").output == "1\n"
    in_journal = shell.run(f"JOURNAL_STREAM=$(stat -Lc %d:%i /proc/$$/fd/2) {START} {mode}")
    assert (in_journal.status, in_journal.errors) == (2, ADVICE)
    shell.syslog.wait_logged(words, count=2)


def test_the_advised_check_finds_the_mistake(shell):
    shell.write(CONFIG, GOOD.replace("interface eth0", "@left interface ens33\n@^left interface eth0"))
    advised = shell.run(f"{START} -i left").errors.rpartition("run: ")[2]
    assert "interface ens33" in shell.run(advised).output


def test_a_second_daemon_is_refused_aloud_only_on_a_terminal(shell):
    shell.start(GOOD)
    assert shell.run(START) == Result(0, "", "")
    assert shown_on_a_terminal(shell.command(START)) == "keepalived: daemon is already running\r\n"


def test_a_stale_pid_file_may_name_the_start_command(shell):
    shell.write(CONFIG, GOOD)
    assert shell.run(f"echo $$ > /run/keepalived.pid; exec {START}") == Result(0, "", "")
    shell.node.wait_holds(config.V3.virtual_address)


def test_a_log_file_that_is_refused_is_named_and_the_daemon_runs(shell):
    shell.write(CONFIG, GOOD)
    result = shell.run(f"ln -s /proc/self/fd/1 /dev/stdout; {START} --log-file=/dev/stdout")
    assert result.status == 0 and result.errors.count("--log-console") == 1, result
    shell.node.wait_holds(config.V3.virtual_address)


def test_the_start_command_does_not_wait_for_a_slow_startup_script(shell):
    shell.write("/run/lab/script", "#!/bin/sh\nuntil [ -e /run/lab/go ]; do sleep 0.05; done\n", 0o755)
    shell.start(with_script("startup_script"))
    assert not shell.syslog.logged("Startup complete")
    shell.write("/run/lab/go", "")
    shell.node.wait_holds(config.V3.virtual_address)


def test_a_stop_during_the_startup_script_starts_no_child(shell):
    shell.write("/run/lab/script", "#!/bin/sh\nuntil [ -e /run/lab/go ]; do sleep 0.05; done\n", 0o755)
    shell.start(with_script("startup_script"))
    shell.stop()
    shell.syslog.wait_logged("Stopped Keepalived")
    assert not shell.syslog.logged("Starting VRRP child")


@pytest.mark.parametrize("number", (signal.SIGINT, signal.SIGTERM))
def test_a_signal_to_the_start_command_cancels_a_start_that_waits(shell, number):
    shell.write("/run/lab/script", "#!/bin/sh\nuntil [ -e /run/lab/go ]; do sleep 0.05; done\n", 0o755)
    shell.start(with_script("shutdown_script"))
    shell.run("kill $(cat /run/keepalived.pid)")
    with subprocess.Popen(shell.command(f"exec {START}")) as start:
        shell.syslog.wait_logged("Waiting for the previous daemon")
        signal_each(children(start.pid), number)
        assert start.wait(timeout=10) in (-number, 128 + number)
    shell.write("/run/lab/go", "")
    shell.node.lab.watch.poll(lambda: not shell.has_daemon(), 10, "no daemon")
    assert not shell.syslog.logged("Startup complete", count=2)
