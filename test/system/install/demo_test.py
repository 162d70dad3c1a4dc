"""contrib/demo, with the rights that people have: those of an ordinary user, and those of a container."""

import itertools
import json
import os
import re
import shutil
import signal
import subprocess
import sys

import pytest

from lab import guide, traces
from lab.checks import put
from system.conftest import ROOT
from system.support.keepalivedctl import ctl_beside

CLONE = "/mnt/clone"
# The user cannot read every clone, so the demo runs in a copy. contrib/prepare is left out of it.
STAGE = f'mount -t tmpfs -o mode=755 tmpfs /mnt; cp -R "$0" {CLONE}; chmod -R a+rX {CLONE}; cd {CLONE}; exec "$@"'
USER = ("setpriv", "--reuid=4242", "--regid=4242", "--clear-groups")
# A stand-in that copies the target from the directory daemon. For keepalivedctl it first waits for an exit status in a FIFO.
NINJA = """#!/bin/sh -e
for target; do :; done
if [ "$target" != daemon/keepalived ]; then read -r status <"$GATE"; echo "the compiler ends with $status"; (exit "$status"); fi
cp --parents "$target" build
"""
DOCKER_OPTIONS = "docker run --cap-add SYS_ADMIN --cap-add NET_ADMIN"


def without(*capabilities):
    """Root without CAP_SETFCAP cannot become root of a user namespace, which Docker does not allow either."""
    return "setpriv", "--inh-caps=-all", "--bounding-set=" + ",".join(f"-{name}" for name in (*capabilities, "setfcap"))


@pytest.fixture
def start(tmp_path, binaries):
    """Returns a function that starts the demo, with a prefix that takes rights away."""
    for name in ("test/lab", "test/data/nginx_pair", "contrib/demo.d", "contrib/sysv", "contrib/tools"):
        shutil.copytree(ROOT / name, tmp_path / name)
    shutil.copy(ROOT / "contrib/demo", tmp_path / "contrib")
    (tmp_path / "contrib/prepare").symlink_to("/bin/true")
    (tmp_path / "daemon/ctl").mkdir(parents=True)
    shutil.copy(binaries["ours"], tmp_path / "daemon/keepalived")
    shutil.copy(ctl_beside(binaries["ours"]), tmp_path / "daemon/ctl")

    def start_demo(prefix, options=("--daemon", "daemon/keepalived"), **environment):
        command = ["unshare", "--mount", "sh", "-ec", STAGE, tmp_path, *prefix, "contrib/demo", *options]
        return subprocess.Popen(command, env=traces.marked({"PATH": "/usr/bin:/bin", **environment}, str(tmp_path)),
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8", start_new_session=True,
                                preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL))
    return start_demo


def output_of(demo, status=0):
    """Waits for the demo, and checks that its output is fit for a file and for 80 columns."""
    output = demo.communicate(timeout=240)[0]
    assert demo.returncode == status and "Traceback" not in output and "\033" not in output, output
    assert [line for line in output.splitlines() if len(line) > 80] == []
    return output


def assert_in_order(output, *texts):
    assert re.search(".*".join(map(re.escape, texts)), output, re.S), output


def events_in_the_readme():
    """Returns the events of each row that README.md quotes from the demo. The demo puts two events into one row only if
    they are close in time, so a run may show them apart, and in either order."""
    (quoted,) = [block for block in guide.blocks((ROOT / "README.md").read_text()) if "what happened" in block]
    return [re.split(r" {3,}", line)[-1].split(", ") for line in quoted.splitlines()]


def test_an_ordinary_user_sees_the_whole_demo(start):
    if subprocess.run([*USER, "unshare", "--map-root-user", "--mount", "true"], check=False).returncode != 0:
        pytest.skip("this machine gives an ordinary user no user namespace")
    output = output_of(start(USER, PYTHONIOENCODING="latin-1"))
    # The only question mark is that of the suggestion. Another one would stand for a character that was lost.
    assert output.isascii() and output.count("?") == 1
    _, check, failure, planned, comparison = re.split(r"(?m)^  \d\. ", output)
    assert all(len(part.splitlines()) <= 24 for part in (check, failure, planned, comparison)), output
    assert_in_order(check, "A# keepalived --check", "did you mean `nopreempt`?", "A# keepalived --check", "The corrected file is accepted")
    assert_in_order(failure, "A has the VIP", "nginx dies on A", "A's script: nginx runs again", "B has the VIP", "answers through B",
                    "B still has the VIP", "Requests go on", "`nopreempt` keeps the VIP on B")
    restarted, kept = (float(re.findall(rf"([\d.]+) s .*{event}", failure)[-1]) for event in ("A is backup", "B still has the VIP"))
    assert kept - restarted > 3 + (256 - 150) / 256, "the demo must outwait A's master down interval"
    for events in itertools.product(*events_in_the_readme()):
        assert_in_order(failure, *events)
    assert_in_order(planned, "keepalivedctl status\nB: OK", "keepalivedctl failover", "192.0.2.1 is master now", " requests, ")
    assert "[vrid-differs]" in comparison and "getting-started.md" in comparison.splitlines()[-2]


@pytest.mark.parametrize("status, ending", ((0, "keepalivedctl check /etc/keepalived/keepalived.conf"), (1, "the compiler ends with 1")),
                         ids=("built", "not built"))
def test_the_first_failover_is_shown_while_keepalivedctl_is_built(start, tmp_path, lab, status, ending):
    (tmp_path / "build").mkdir()
    (tmp_path / "build/build.ninja").touch()
    put(tmp_path / "stand-ins/ninja", NINJA, 0o755)
    os.mkfifo(tmp_path / "gate")
    demo = start((), (), PATH=f"{tmp_path}/stand-ins:/usr/bin:/bin", GATE=str(tmp_path / "gate"))
    assert any("`nopreempt` keeps the VIP on B" in line for line in demo.stdout)
    (tmp_path / "gate").write_text(f"{status}\n")
    output = output_of(demo, status)
    assert output.endswith(f"{ending}\n") and ("The VIP moved back to A" in output) == (status == 0), output
    lab.watch.poll(lambda: not list(traces.left(str(tmp_path))), 20, "the end of the demo's processes")


@pytest.mark.parametrize("lacking", [("sys_admin", "net_admin"), ("sys_admin",), ("net_admin",)], ids="+".join)
def test_without_namespaces_the_demo_names_the_docker_options_and_shows_check_and_simulate(start, lacking):
    first, *rest = output_of(start(without(*lacking))).splitlines()
    assert first.endswith(DOCKER_OPTIONS) and "getting-started.md" in rest[-2]
    assert_in_order("\n".join(rest), "$ keepalived --check", "did you mean `nopreempt`", "The corrected file is accepted",
                    "keepalivedctl check A.conf B.conf", "[vrid-differs]", "keepalivedctl simulate A.conf B.conf", "A dies")


def test_the_demo_does_not_run_a_daemon_that_has_no_keepalivedctl(start):
    """keepalived would take --check for -C, and start."""
    output = start((), ("--daemon", "/bin/false")).communicate(timeout=60)[0]
    assert "needs a build of Sempervivum" in output and "--check" not in output


def test_ctrl_c_ends_the_demo_with_one_line_and_leaves_no_process(start, tmp_path, lab):
    demo = start(())
    assert any("a client gets answers" in line for line in demo.stdout)
    os.killpg(demo.pid, signal.SIGINT)
    assert output_of(demo, 130).splitlines()[-1] == "contrib/demo: interrupted"
    lab.watch.poll(lambda: not list(traces.left(str(tmp_path))), 20, "the end of the demo's processes")


@pytest.mark.parametrize("options, message", [(("--colour",), "unknown option --colour"), (("--daemon",), "--daemon needs a path"),
                                              (("--daemon=missing",), "missing is not a program"), ((), "cannot write to")])
def test_the_demo_refuses_bad_input_before_it_builds(start, options, message):
    (line,) = output_of(start(USER, options), 2).splitlines()
    assert message in line


@pytest.mark.parametrize("requests, good, ending", [
    ([(1, 2, "page"), (2, 3, "page")], True, "2 requests, 0 lost."),
    ([(1, 2, "page"), (2, 3, None)], True, "VRRP cannot move a connection."),
    ([(2, 3, None), (3, 4, None)], False, "2 requests, 2 lost."),
])
def test_a_planned_failover_may_lose_only_the_connection_that_is_open_during_the_move(requests, good, ending):
    code = f"import demo_live, json; print(json.dumps(demo_live.evaluate_requests({requests}, moved=2.5)))"
    verdict, text = json.loads(subprocess.check_output([sys.executable, "-B", "-c", code], cwd=ROOT / "contrib/demo.d"))
    assert verdict == good and text.endswith(ending)
