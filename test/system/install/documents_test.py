"""The examples in the documents work: their options are accepted, and those that need no daemon print what is shown."""

import os
import re
import shlex
import shutil
import subprocess

import pytest

from lab import guide
from lab.laboratory import project_root
from lab.operator_view import Operator

ROOT = project_root()
DOCUMENTS = [ROOT / "README.md", *sorted((ROOT / "contrib/docs").glob("*.md"))]
# A prompt with a command, and the lines that follow it.
EXAMPLE = re.compile(r"^(?:lb\d)?[$#] (keepalived.*)\n((?:(?!(?:lb\d)?[$#] ).*\n)*)", re.MULTILINE)


def examples():
    for document in DOCUMENTS:
        for block in guide.blocks(document.read_text()):
            for command, printed in EXAMPLE.findall(block):
                yield shlex.split(re.split(r" [|&>#]", command)[0]), printed


@pytest.fixture
def run(binaries, tmp_path):
    """Runs a command in a directory with the two sample files. keepalivedctl gets a socket at which nothing listens."""
    for file in (ROOT / "contrib/docs/simulate").glob("*.conf"):
        shutil.copy(file, tmp_path)
    (tmp_path / "ssh").symlink_to("/bin/false")
    programs = {"keepalived": [binaries["ours"]],
                "keepalivedctl": [Operator(binaries["ours"], tmp_path).program, "-s", tmp_path / "x.sock"]}
    return lambda words: subprocess.run([*programs[words[0]], *words[1:]], cwd=tmp_path, capture_output=True, text=True, timeout=60,
                                        check=False, env={**os.environ, "PATH": f"{tmp_path}:{os.environ['PATH']}"})


def test_the_examples_with_the_sample_files_print_what_is_shown(run):
    shown = [(words, printed) for words, printed in examples() if words[-2:] == ["lb1.conf", "lb2.conf"]]
    assert len(shown) >= 3
    for words, printed in shown:
        done = run(words)
        # A page may break a long line at a blank, and indents the rest by four.
        assert done.returncode in (0, 1) and re.sub(r"\n {4}(?=\S)", " ", printed) in done.stdout, (words, done.stdout)


def test_keepalivedctl_accepts_the_options_of_every_example(run):
    commands = [words for words, _ in examples() if words[0] == "keepalivedctl"]
    assert len(commands) >= 10
    for words in commands:
        # Options are read in order, so this one is reported only if all others are right. It prevents any action.
        assert "there is no option --stop-here" in run([*words, "--stop-here"]).stderr, words


@pytest.mark.parametrize("row, edits, options", [
    ("no `weight`", {}, []),
    ("`weight -60`", {"nopreempt": "", "interval 2": "interval 2\nweight -60", "priority 100": "@lb1 priority 150\n@lb2 priority 100"}, []),
    ("`--fast-failover`", {}, ["--fast-failover"])])
def test_the_recommended_settings_have_the_outage_that_simulate_forecasts(run, tmp_path, row, edits, options):
    def outage(fall):
        configuration = guide.first_file().replace("fall 2", f"fall {fall}")
        for old, new in edits.items():
            configuration = configuration.replace(old, new)
        (tmp_path / "pair.conf").write_text(configuration)
        forecast = run(["keepalivedctl", "simulate", *options, "pair.conf@lb1", "pair.conf@lb2"]).stdout
        return re.search(r"^web fails on lb1 +lb2 +\S+ s +(\S+)-(\S+) s", forecast, re.MULTILINE).groups()

    page = guide.page("operations.md")
    (advice,) = [line for line in page.splitlines() if line.startswith(f"| {row}")]
    shortest, longest = outage(fall=1)
    assert f" {shortest}-{longest} s" in advice or f" about {float(longest):.1f} s" in advice
    assert "`fall 2` adds 2 s" in page and float(outage(fall=2)[1]) == pytest.approx(float(longest) + 2, abs=0.1)
