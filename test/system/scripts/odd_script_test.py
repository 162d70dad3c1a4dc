"""Scripts that are odd but work under keepalived, and scripts that cannot be executed."""

import pathlib
import subprocess

import pytest

from lab import config
from lab.balancer import BOTH, ONE, TWO, Balancer, service
from lab.operator_view import Operator
from system.support.script_setups import ADDRESS, HEALTHY, script as script_block, set_health, tracking, wait_priority

CHECK, RUNS = "/run/lab/check", "/run/lab/runs"
CHECK_BODY = f"echo >> {RUNS}\ntest -e {HEALTHY}\n"
ROOT = ("script_user root",)
ONCE = "mkdir /run/lab/once &&"

ODD = {
    "leaves a child behind": "#!/bin/sh\nsleep 20 &\n",
    "leaves a child in a new session": "#!/bin/sh\nsetsid sleep 20 &\n",
    "closes its standard streams": "#!/bin/sh\nexec <&- >&- 2>&-\n",
    "writes 20 MB": "#!/bin/sh\nhead -c 10M /dev/zero && head -c 10M /dev/zero >&2 || exit\n",
    "reads standard input": "#!/bin/sh\ncat || exit\n",
    "relies on SIGPIPE": "#!/bin/sh\nwhile :; do echo; done | head -1\n",
    "signals its own process group": "#!/bin/sh\ntrap '' TERM\nkill 0\n",
    "stops itself for a moment": "#!/bin/sh\n(while kill -CONT $$; do sleep 0.1; done) &\nkill -STOP $$\n",
    "sends SIGUSR1 and SIGUSR2 to its parent": "#!/bin/sh\nkill -USR1 $PPID\nkill -USR2 $PPID\n",
    "sends meaningless signals to the daemon":
        "#!/bin/sh\nfor s in PIPE CHLD CONT QUIT ALRM 40; do kill -$s $PPID $(cat /run/keepalived.pid); done\n",
    "sends SIGHUP to its parent": f"#!/bin/sh\n{ONCE} kill -HUP $PPID\n",
    "reloads the daemon": f"#!/bin/sh\n{ONCE} kill -HUP $(cat /run/keepalived.pid)\n",
    "sends SIGHUP to all of the daemon's processes": f"#!/bin/sh\n{ONCE} pkill -HUP -x keepalived\n",
    "replaces itself": '#!/bin/sh\ncp -p "$0" "$0.new" && mv "$0.new" "$0" || exit\n',
    "ignores the SIGTERM of its timeout": "#!/bin/sh\ntrap '' TERM\nsleep 1.6\n",
    "has a blank and an option in its first line": "#! /bin/sh -e\n",
    "finds its interpreter through env": "#!/usr/bin/env bash\n",
    "has a script as its interpreter": "#!/run/lab/interpreter\n",
    "has a relative interpreter": "#!bin/sh\n",
}
WITHOUT_SHEBANG = {"none": "", "mistyped": "#/bin/bash\n", "behind a comment": "# checks nginx\n#!/bin/sh\n",
                   "behind a byte order mark": "\ufeff#!/bin/sh\n", "empty": "#!\n", "a comment with CR LF": "# checks nginx\r\n"}
WITHOUT_INTERPRETER = {
    "CR LF": ("#!/bin/sh\r\nexit 1\r\n", "it has CR LF line ends, so its interpreter /bin/sh is not found"),
    "CR LF behind env": ("#!/usr/bin/env bash\r\n", "it has CR LF line ends, so its interpreter bash is not found"),
    "CR LF without #!": ("exit 0\r\n", "it has no #! line, and CR LF line ends"),
    "missing": ("#!/opt/python2\n", "its interpreter /opt/python2 does not exist"),
    "missing behind env": ("#!/usr/bin/env python1\n", "its interpreter python1 is not in PATH"),
    "UTF-16": ("\udcff\udcfe#\0!\0", "it is saved as UTF-16"),
}


def start(node, script, *lines):
    node.namespace.write(CHECK, script, mode=0o755)
    node.start(tracking(*lines, command=CHECK, globals_=ROOT))


def wait_runs(node, count):
    path = node.namespace.path(RUNS)
    wanted = (path.stat().st_size if path.exists() else 0) + count
    node.lab.watch.poll(lambda: path.exists() and path.stat().st_size >= wanted, 15, f"{count} more runs")


def assert_result_counts(node):
    """The script has a weight of -20."""
    wait_runs(node, 2)
    wait_priority(node, 100)
    assert not node.daemon.logged(r"VRRP_Script\(chk\) (failed|timed_out)")
    # keepalived may log BACKUP again at a reload, and its log may lag behind its adverts.
    assert node.daemon.states().count("MASTER") <= 1
    set_health(node, False)
    wait_priority(node, 80)


def check(node, option):
    done = subprocess.run(node.namespace.command("/run/lab/keepalived", option, "-f", "/run/lab/keepalived.conf"),
                          capture_output=True, text=True, timeout=30, check=False)
    return done.returncode, done.stdout + done.stderr


def foreign_binary():
    """Returns a program for a machine that does not exist."""
    program = bytearray(pathlib.Path("/bin/false").read_bytes())
    program[18:20] = b"\xfe\xca"
    return program.decode(errors="surrogateescape")


@pytest.fixture
def health(node, binaries, tmp_path):
    return lambda: Operator(binaries["ours"], tmp_path).ask(node, "health")[1]


@pytest.mark.parametrize("name", ODD)
def test_the_exit_status_of_a_misbehaving_script_counts(subject, name):
    set_health(subject, True)
    subject.namespace.write("/run/lab/interpreter", '#!/bin/sh\nexec /bin/sh "$1"\n', mode=0o755)
    start(subject, ODD[name] + CHECK_BODY, "weight -20")
    assert_result_counts(subject)


@pytest.mark.parametrize("name", WITHOUT_SHEBANG)
def test_a_script_without_a_shebang_is_run_by_the_shell(node, name):
    set_health(node, True)
    start(node, WITHOUT_SHEBANG[name] + CHECK_BODY, "weight -20")
    assert_result_counts(node)
    assert node.daemon.logged(f"Please add a #! shebang to script {CHECK}")
    assert "script-without-shebang" in check(node, "--check")[1]


def test_a_notify_script_without_a_shebang_gets_its_name_and_arguments(node):
    node.namespace.write(CHECK, f'echo "$0|$1|$4" >> {RUNS}\n', mode=0o755)
    node.start(config.whole(config.pair_instance(config.V3, 1, 100, f"notify \"{CHECK} 'a b'\""), globals_=ROOT))
    path = node.namespace.path(RUNS)
    node.lab.watch.poll(lambda: path.exists() and f"{CHECK}|a b|MASTER" in path.read_text(), 10, "the notification")


@pytest.mark.parametrize("name", WITHOUT_INTERPRETER)
def test_a_script_without_its_interpreter_has_no_result_until_it_can_be_run(node, health, name):
    script, cause = WITHOUT_INTERPRETER[name]
    node.namespace.write(CHECK, script, mode=0o755)
    node.start(tracking(command=CHECK, globals_=(*ROOT, "enable_script_security")))
    node.wait_holds(ADDRESS)
    assert node.daemon.logged(f"Script {CHECK} cannot be run: {cause}")
    assert f"track script chk does not start, and has no result until it does: {cause}" in health()
    assert f"script {CHECK} cannot be run, and so has no result: {cause}" in check(node, "--check")[1]
    assert check(node, "-t")[0] == 0
    node.namespace.write(CHECK, "#!/bin/sh\nexit 1\n", mode=0o755)
    node.daemon.wait_state("FAULT")
    node.lab.watch.poll(lambda: "has no result" not in health(), 10, "the end of the warning")


def test_a_notify_script_runs_once_its_interpreter_has_appeared(subject):
    set_health(subject, True)
    subject.namespace.write(CHECK, f"#!/run/lab/late\necho >> {RUNS}\n", mode=0o755)
    own = config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk"), f"notify_fault {CHECK}")
    subject.start(config.whole(script_block(), own, globals_=ROOT))
    subject.wait_holds(ADDRESS)
    subject.namespace.path("/run/lab/late").symlink_to("/bin/sh")
    set_health(subject, False)
    subject.lab.watch.poll(subject.namespace.path(RUNS).exists, 10, "the notification")


def test_a_script_that_hangs_is_run_at_every_interval(node):
    start(node, f"#!/bin/sh\ndate +%s.%N >> {RUNS}\nexec sleep 20\n")
    path = node.namespace.path(RUNS)
    node.lab.watch.poll(lambda: path.exists() and path.read_text().count("\n") >= 4, 15, "four runs")
    starts = [float(line) for line in path.read_text().split()]
    assert 2.5 < starts[3] - starts[0] < 4.5


def test_health_warns_of_an_unusable_notify_script_until_a_reload_finds_it_repaired(node, health):
    node.namespace.write(CHECK, "#!/bin/sh\r\n", mode=0o755)
    node.start(config.whole(config.pair_instance(config.V3, 1, 100, f"notify {CHECK}"), globals_=ROOT))
    node.wait_holds(ADDRESS)
    assert f"script {CHECK} is not used: it has CR LF line ends" in health()
    node.namespace.write(CHECK, "#!/bin/sh\n", mode=0o755)
    node.reload()
    node.lab.watch.poll(lambda: "is not used" not in health(), 10, "the end of the warning")


def test_a_binary_of_another_format_causes_no_fault(subject):
    start(subject, foreign_binary())
    subject.wait_holds(ADDRESS)
    assert "FAULT" not in subject.daemon.states()


def test_a_command_that_the_shell_does_not_find_causes_no_fault_without_a_shebang(subject):
    start(subject, "no-such-command nginx\n")
    subject.wait_holds(ADDRESS)
    assert "FAULT" not in subject.daemon.states()


BREAKAGES = {
    "removed": (lambda file: file.unlink(), "the file does not exist"),
    "saved with CR LF": (lambda file: file.write_text("#!/bin/sh\r\n"), "the interpreter that its first line names"),
    "no longer executable": (lambda file: file.chmod(0o644), "Permission denied"),
    "open for writing": (lambda file: open(file, "a"), "Text file busy"),
}


@pytest.mark.parametrize("name", BREAKAGES)
def test_a_script_that_breaks_while_the_daemon_runs_causes_no_fault(subject, name):
    start(subject, "#!/bin/sh\n")
    subject.wait_holds(ADDRESS)
    kept_open = BREAKAGES[name][0](subject.namespace.path(CHECK))
    subject.lab.watch.observe(2.5)
    assert subject.daemon.states() == ["BACKUP", "MASTER"]
    del kept_open


@pytest.mark.parametrize("name", BREAKAGES)
def test_health_warns_of_a_broken_script_until_it_runs_again(node, health, binaries, tmp_path, name):
    breakage, cause = BREAKAGES[name]
    start(node, "#!/bin/sh\n")
    node.wait_holds(ADDRESS)
    kept_open = breakage(node.namespace.path(CHECK))
    node.daemon.wait_logged(f"Script {CHECK} cannot be run: .*{cause}")
    node.lab.watch.poll(lambda: cause in health(), 10, "the warning")
    assert "chk cannot be run" in Operator(binaries["ours"], tmp_path).ask(node, "show", "VI_1")[1]
    del kept_open
    node.namespace.write(CHECK, "#!/bin/sh\n", mode=0o755)
    node.lab.watch.poll(lambda: "cannot be run" not in health(), 10, "the end of the warning")


def test_a_misc_check_runs_without_a_shebang_and_keeps_its_servers_when_it_breaks(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    balancer.node.namespace.write(CHECK, CHECK_BODY, mode=0o755)
    set_health(balancer.node, True)
    balancer.start(service("192.0.2.1 80", f"MISC_CHECK {{\n misc_path {CHECK}\n }}", ONE, TWO, more=" alpha"))
    balancer.wait(BOTH)
    set_health(balancer.node, False)
    balancer.wait({})
    set_health(balancer.node, True)
    balancer.wait(BOTH)
    balancer.node.namespace.write(CHECK, "#!/bin/sh\r\n", mode=0o755)
    balancer.node.daemon.wait_logged(f"Script {CHECK} cannot be run")
    balancer.stays(BOTH)
    servers = lambda: Operator(binaries["ours"], tmp_path).ask(balancer.node, "servers")[1]
    lab.watch.poll(lambda: servers().count("  not checked  ") == 2, 10, "both servers are shown as not checked")
    balancer.node.namespace.write(CHECK, CHECK_BODY, mode=0o755)
    lab.watch.poll(lambda: "not checked" not in servers(), 10, "the script runs again")
