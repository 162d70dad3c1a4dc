"""contrib/demo, with the rights that people have: those of an ordinary user, and those of a container."""

import os
import re
import shutil
import signal
import subprocess
import sys

import pytest
from conftest import ROOT
from keepalivedctl import ctl_beside

from lab import traces

sys.path.append(str(ROOT / "contrib/demo.d"))

from demo_live import evaluate_requests  # noqa: E402

pytestmark = pytest.mark.ours

CLONE = "/mnt/clone"
# The user cannot read every clone, so the demo runs in a copy. contrib/prepare is left out of it.
STAGE = f'mount -t tmpfs -o mode=755 tmpfs /mnt; cp -R "$0" {CLONE}; chmod -R a+rX {CLONE}; cd {CLONE}; exec "$@"'
USER = ("setpriv", "--reuid=4242", "--regid=4242", "--clear-groups")
DOCKER_OPTIONS = "docker run --cap-add SYS_ADMIN --cap-add NET_ADMIN"


def without(*capabilities):
    """Root without CAP_SETFCAP cannot become root of a user namespace, which Docker does not allow either."""
    return "setpriv", "--inh-caps=-all", "--bounding-set=" + ",".join(f"-{name}" for name in (*capabilities, "setfcap"))


@pytest.fixture
def start(tmp_path, binaries):
    """Returns a function that starts the demo, with a prefix that takes rights away."""
    for name in ("test/lab", "test/data/article", "contrib/demo.d", "contrib/sysv", "contrib/samples"):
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


@pytest.mark.lengthy
def test_an_ordinary_user_sees_the_whole_demo(start):
    if subprocess.run([*USER, "unshare", "--map-root-user", "--mount", "true"], check=False).returncode != 0:
        pytest.skip("this machine gives an ordinary user no user namespace")
    output = output_of(start(USER, PYTHONIOENCODING="latin-1"))
    assert output.isascii() and "?" not in output
    _, check, forecast, failure, doctor, planned, fast = re.split(r"(?m)^  \d\. ", output)
    assert all(len(part.splitlines()) <= 24 for part in (check, forecast, failure, planned)), output
    assert "[check-without-failover]" in check and "web fails on A" in forecast and "A# keepalivedctl doctor" in doctor
    for timeline in (failure, fast):
        last, first = map(float, re.findall(r"([\d.]+) s .* the (?:last|first) answer", timeline))
        outage = int(re.search(r"outage +([\d,]+) ms", timeline)[1].replace(",", ""))
        assert outage / 1000 == pytest.approx(first - last, abs=0.011), timeline
    assert [len(re.findall(r"(?m)^  outage +[\d,]+ ms", part)) for part in (failure, planned, fast)] == [1, 0, 1]
    assert re.findall(r"outage +([\d,]+ ms)", failure) == re.findall(r"outage was ([\d,]+ ms)", fast)
    assert re.search(r"keepalivedctl status\nB: OK.*keepalivedctl failover\n.*192.168.11.10 is master now.* requests, ", planned, re.S)
    assert "getting-started.md" in fast.splitlines()[-2]


@pytest.mark.parametrize("lacking", [("sys_admin", "net_admin"), ("sys_admin",), ("net_admin",)], ids="+".join)
def test_without_namespaces_the_demo_names_the_docker_options_and_shows_check_and_simulate(start, lacking):
    first, *rest = output_of(start(without(*lacking))).splitlines()
    assert first.endswith(DOCKER_OPTIONS) and "getting-started.md" in rest[-2]
    for shown in ("keepalivedctl check A.conf B.conf", "[check-without-failover]", "keepalivedctl simulate A.conf B.conf", "A dies"):
        assert any(shown in line for line in rest)


def test_ctrl_c_ends_the_demo_with_one_line_and_leaves_no_process(start, tmp_path, lab):
    demo = start(())
    assert any("a client sends requests" in line for line in demo.stdout)
    os.killpg(demo.pid, signal.SIGINT)
    assert output_of(demo, 130).splitlines()[-1] == "contrib/demo: interrupted"
    lab.watch.poll(lambda: not list(traces.left(str(tmp_path))), 20, "the end of the demo's processes")


@pytest.mark.parametrize("options, message", [(("--colour",), "unknown option --colour"), (("--daemon",), "--daemon needs a path"),
                                              (("--daemon=missing",), "missing is not a program"), ((), "cannot write to")])
def test_the_demo_refuses_bad_input_before_it_builds(start, options, message):
    (line,) = output_of(start(USER, options), 2).splitlines()
    assert message in line


@pytest.mark.parametrize("requests, good, ending", [
    ([(1, 2, "page"), (2, 3, "page")], True, "2 requests, 0 lost"),
    ([(1, 2, "page"), (2, 3, None)], True, "VRRP cannot move a connection"),
    ([(2, 3, None), (3, 4, None)], False, "2 requests, 2 lost"),
])
def test_a_planned_failover_may_lose_only_the_connection_that_is_open_during_the_move(requests, good, ending):
    verdict, text = evaluate_requests(requests, moved=2.5)
    assert verdict == good and text.endswith(ending)
