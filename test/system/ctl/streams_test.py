"""The tools with standard input, devices, FIFOs and a full disk."""

import pytest

from lab import config
from lab.shell import CONFIG
from system.support.keepalivedctl import CTL

TEXT = config.pair(config.V3, 1, 200)


@pytest.fixture
def running(shell):
    shell.run("ln -s /proc/self/fd/0 /dev/stdin; ln -s /proc/self/fd/1 /dev/stdout; mkfifo fifo")
    shell.start(TEXT)
    shell.node.wait_holds(config.V3.virtual_address)
    return shell


@pytest.mark.parametrize("line", (f"{CTL} report /dev/stdout", f"{CTL} report /dev/stdout > file; cat file",
                                  f"{CTL} report /dev/fd/3 3> file >&2; cat file", f"cat fifo & {CTL} report fifo >&2; wait"))
def test_a_report_is_written_into_a_stream(running, line):
    lines = running.run(line).output.splitlines()
    assert lines[0].startswith('{"report":') and all(line.startswith("{") for line in lines)
    assert running.path("/dev/stdout").is_symlink() and running.path("fifo").is_fifo()


@pytest.mark.parametrize("command, status", (
    (f"{CTL} metrics", 1), (f"{CTL} show --json", 1), (f"{CTL} simulate {CONFIG}", 1), (f"{CTL} check --json", 1),
    (f"$DAEMON --dump-config {CONFIG}", 1), ("$DAEMON --signum=JSON", 1), (f"{CTL} --help", 1), (f"{CTL} --version", 1),
    (f"{CTL} reload --dry-run", 1), (f"{CTL} reload --json", 1), (f"{CTL} maintenance", 1), (f"{CTL} health", 0),
    (f"{CTL} health --json", 0), (f"{CTL} master --json VI_1", 0), (f"{CTL} reload", 0)))
def test_output_that_is_lost_fails_a_command_whose_result_it_is(running, command, status):
    result = running.run(f"{command} > /dev/full")
    assert result.status == status and "write to standard output" in result.errors, result
    assert running.run(f"{command} >&-").status == 0


@pytest.mark.parametrize("option", ("--help", "--version"))
def test_the_daemon_fails_if_its_help_or_version_is_lost(shell, option):
    assert [shell.run(f"$DAEMON {option} {redirection}").status for redirection in ("2> /dev/full", "2>&-")] == [1, 0]


@pytest.mark.parametrize("command", (f"{CTL} check -", "$DAEMON --check -", "$DAEMON --dump-config -"))
def test_a_dash_is_standard_input(shell, command):
    shell.write(CONFIG, TEXT)
    assert shell.run(f"{command} < {CONFIG}").status == 0
    wrong = shell.run(f"sed s/priority/prority/ {CONFIG} | {command}")
    assert wrong.status == 1 and "prority" in wrong.output + wrong.errors


@pytest.mark.parametrize("name", ("-", "/dev/stdin", "fifo"))
def test_a_dry_run_says_that_it_needs_a_file(running, name):
    result = running.run(f"{CTL} reload --dry-run {name} < {CONFIG}")
    assert result.status == 2 and "save the text in a file" in result.errors


def test_a_misspelt_command_gets_a_suggestion(shell):
    assert "did you mean 'health'?" in shell.run(f"{CTL} helth").errors
    assert "did you mean" not in shell.run(f"{CTL} frobnicate").errors
