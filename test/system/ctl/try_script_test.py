"""keepalivedctl try SCRIPT: the daemon runs a vrrp_script once as it always does, and the run does not count."""

import json

import pytest

from lab import config
from system.support.keepalivedctl import CTL, Command, ctl, ctl_beside

SCRIPT = "/run/lab/check"
# Only the output of a try is a pipe, so an ordinary run ends at this line.
ONLY_IN_A_TRY = "[ -p /proc/self/fd/1 ] || exit 0\n"
CONTEXT = "id; env; pwd; umask; nice; cat /proc/self/limits; grep -E '^(Cap|SigIgn)' /proc/self/status; readlink /proc/self/ns/net"


@pytest.fixture
def node(lab, binaries):
    return lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})


def start(node, body, *lines, others=(), also_tracked=()):
    node.namespace.write(SCRIPT, "#!/bin/sh\n" + body, mode=0o755)
    script = config.block("vrrp_script chk", f"script {SCRIPT}", "interval 60", "user nobody", *lines)
    tracked = config.block("track_script", "chk", *also_tracked)
    node.start(config.whole(script, *others, config.pair_instance(config.V3, 1, 100, tracked)))
    node.daemon.wait_state("MASTER")


def wait_for_file(node, name):
    node.lab.watch.poll(node.namespace.path(name).exists, 5, name)


def test_try_runs_a_script_in_its_usual_context_without_changing_its_state(node):
    """/proc/self/fd/2 is the target of /dev/stderr."""
    start(node, f"context=$({CONTEXT})\n"
                '[ -p /proc/self/fd/1 ] || { echo "$context" >/tmp/ordinary; exit 0; }\n'
                'echo "$context"; echo failed >/proc/self/fd/2; exit 7\n')
    status, text, _ = ctl(node, "try", "chk", "--json")
    run = json.loads(text)
    assert (status, run["ok"], run["result"], run["exit_status"]) == (1, False, "exited", 7)
    assert "(nobody)" in run["output"]
    assert run["output"] == node.namespace.path("/tmp/ordinary").read_text() + "failed\n"
    instance = json.loads(ctl(node, "--json")[1])["instances"][0]
    assert (instance["state"], instance["tracked"][0]["ok"]) == ("MASTER", True)
    assert ctl(node, "try", "chk", user=65534) == (1, "", "keepalivedctl: permission denied: this command requires root\n")


def test_try_truncates_and_escapes_long_output(node):
    start(node, ONLY_IN_A_TRY + r"printf '\033[2Jfirst\n'; yes | head -c 20000000; echo last")
    status, text, _ = ctl(node, "try", "chk")
    assert status == 0 and len(text) < 300_000
    assert "  | \\x1b[2Jfirst\n" in text and "bytes are left out" in text and "  | last\nsucceeds after" in text


def test_a_script_times_out_in_spite_of_endless_output(node):
    start(node, ONLY_IN_A_TRY + "exec yes", "timeout 0.3")
    status, text, _ = ctl(node, "try", "chk", "--json")
    assert (status, json.loads(text)["result"]) == (1, "timed_out")


@pytest.mark.parametrize("ending, status", (("&", 0), ("", 3)), ids=("a service", "the script"))
def test_a_script_started_by_try_can_still_write_after_the_daemon_stops(node, ending, status):
    writer = "touch /tmp/began; until [ -e /tmp/go ]; do sleep 0.02; done; head -c 5000000 /dev/zero && touch /tmp/written"
    start(node, ONLY_IN_A_TRY + f"({writer}) {ending}\n")
    command = Command(node, "try", "chk")
    wait_for_file(node, "/tmp/began")
    if ending:
        command.result()
    node.daemon.stop()
    assert command.result()[0] == status
    node.namespace.write("/tmp/go", "")
    wait_for_file(node, "/tmp/written")


def test_a_running_try_command_survives_a_reload_and_a_second_one_is_refused(node):
    start(node, ONLY_IN_A_TRY + "touch /tmp/began; until [ -e /tmp/go ]; do sleep 0.02; done")
    command = Command(node, "try", "chk")
    wait_for_file(node, "/tmp/began")
    status, _, error = ctl(node, "try", "chk")
    assert status == 3 and "chk is being tried already" in error
    assert ctl(node, "reload")[0] == 0
    node.namespace.write("/tmp/go", "")
    assert command.result()[0] == 0


def test_try_never_overlaps_a_scheduled_run_of_the_script(node):
    start(node, "mkdir /tmp/lock || exit 1; [ -p /proc/self/fd/1 ] || echo >>/tmp/runs; sleep 0.2; rmdir /tmp/lock",
          "interval 0.25", "timeout 10")
    assert [ctl(node, "try", "chk")[0] for _ in range(4)] == [0] * 4
    runs = node.namespace.path("/tmp/runs")
    before = len(runs.read_text())
    node.lab.watch.poll(lambda: len(runs.read_text()) > before + 1, 5, "the ordinary runs go on")
    assert "FAULT" not in node.daemon.states()


def test_a_script_that_searches_the_process_list_does_not_match_the_try_command(node):
    start(node, "! cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\\0' ' ' | grep 'ctl try [c]hk'")
    status, text, _ = ctl(node, "try", "chk")
    assert status == 0, text


def test_try_says_why_a_script_does_not_run(node):
    start(node, "", others=(config.block("vrrp_script gone", "script /no/such/file"),
                            config.block("vrrp_script stranger", "script /bin/true", "user no-such-user"),
                            config.block("vrrp_script assigns", 'script "PASSWORD=sesame true"'),
                            config.block("vrrp_script idle", "script /bin/true")),
          also_tracked=("gone", "stranger", "assigns"))
    for name, expected, words in (("gone", 1, "/no/such/file"), ("stranger", 1, "user or group does not exist"),
                                  ("idle", 1, "no instance tracks it"), ("ckh", 2, "has chk, gone, stranger, assigns, idle")):
        status, _, error = ctl(node, "try", name)
        assert status == expected and words in error, error
    page = ctl(node, "--json")[1]
    assert "PASSWORD=..." in page and "sesame" not in page


def test_show_and_the_log_suggest_the_try_command(node):
    start(node, "no-such-command", "weight -10")
    node.daemon.wait_logged("exit status 127 .*'keepalivedctl try chk'")
    assert "'keepalivedctl try chk'" in ctl(node, "show")[1]
    assert json.loads(ctl(node, "--json")[1])["instances"][0]["tracked"][0]["exit_status"] == 127
    assert "2: no-such-command: " in ctl(node, "try", "chk")[1]
    node.namespace.write(SCRIPT, "#!/bin/sh\n", mode=0o755)
    assert "the ordinary runs have failed so far" in ctl(node, "try", "chk")[1]
    node.namespace.write(SCRIPT, "#!/no/such/shell\n", mode=0o755)
    status, text, _ = ctl(node, "try", "chk")
    assert status == 1 and "cannot be run" in text
    assert "cannot be run" not in ctl(node, "health")[1]
