"""The demo on a machine that allows no namespaces: --check and simulate on the files of test/data/article.

contrib/demo runs it as `demo_forecast.py DAEMON`.
"""

import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "test"))

from demo_screen import Screen  # noqa: E402
from lab import article  # noqa: E402
from lab.operator_view import ctl_beside  # noqa: E402


def show_command(screen: Screen, program: pathlib.Path, command: str, weighted: bool = False) -> int:
    """Runs a command on the files of both nodes, shows it with its output, and returns its exit status."""
    files = {f"{name}.conf": article.configuration(name) for name in article.PRIORITIES}
    with tempfile.TemporaryDirectory() as directory:
        for name, text in files.items():
            pathlib.Path(directory, name).write_text(text.replace("#weight", "weight") if weighted else text, encoding="utf-8")
        done = subprocess.run([program, command, *files], cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              encoding="utf-8", errors="replace", check=False)
    screen.command(f"$ {program.name} {command} {' '.join(files)}", done.stdout)
    return done.returncode


def main(daemon: pathlib.Path) -> int:
    screen, ctl = Screen(), ctl_beside(daemon)
    # keepalived would take --check for an abbreviation of another option, and start.
    if not ctl.is_file():
        print(f"contrib/demo: --check and simulate need a build of Sempervivum, but {ctl} is missing", file=sys.stderr)
        return 1
    screen.title("Sempervivum: what the files of two nodes tell before anything runs")
    screen.diagram()
    screen.title("1. The files are checked, each alone and against each other")
    valid = show_command(screen, daemon, "--check") == 0
    screen.verdict(valid, "the files have no error")
    screen.title("2. The same files with a common mistake: the check script gets `weight 10`")
    found = show_command(screen, daemon, "--check", weighted=True) > 0
    screen.verdict(found, "the mistake is found before it causes an outage")
    screen.title("3. What each failure would do to the unchanged pair")
    simulated = show_command(screen, ctl, "simulate") == 0
    if not (valid and found and simulated):
        return 1
    screen.next_steps(ctl)
    return 0


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1])))
