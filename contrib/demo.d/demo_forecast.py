"""The parts of the demo that only read files, which are those of test/data/nginx_pair.

On a machine that allows no namespaces, contrib/demo runs only this, as `demo_forecast.py DAEMON`.
"""

import pathlib
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test"))

from demo_screen import Screen  # noqa: E402
from lab.nginx_pair import Setup  # noqa: E402
from lab.operator_view import ctl_beside  # noqa: E402

SETUP = Setup()
FILES = {f"{name}.conf": SETUP.configuration(name) for name in "AB"}
Result = subprocess.CompletedProcess[str]
# A warning with its indented lines, and the line that counts the findings.
WARNING = re.compile(r"^\S+: warning: .*\[([\w-]+)\]\n(?: .*\n)*", re.M)
TOTAL = re.compile(r"^\d+ (?:error|warning).*\n", re.M)


def run(command: list[str], directory: str | None = None) -> Result:
    return subprocess.run(command, cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8",
                          errors="replace", timeout=60, check=False)


def run_on_files(program: pathlib.Path, words: str, files: dict[str, str]) -> Result:
    """Runs a program in a directory that has these files."""
    with tempfile.TemporaryDirectory() as directory:
        for name, text in files.items():
            pathlib.Path(directory, name).write_text(text)
        return run([str(program), *words.split()], directory)


def require_ctl(daemon: pathlib.Path) -> pathlib.Path:
    """Returns the path of keepalivedctl. A daemon without one may be keepalived, which `--check` would start."""
    ctl = ctl_beside(daemon)
    if not ctl.is_file():
        sys.exit(f"contrib/demo: the demo needs a build of Sempervivum, but {ctl} is missing")
    return ctl


def show_errors(screen: Screen, typed: str, done: Result) -> None:
    """Shows a check with its errors in full. The demo's file has warnings on purpose, and they are only named."""
    screen.command(typed, TOTAL.sub("", WARNING.sub("", done.stdout)))
    if warnings := dict.fromkeys(WARNING.findall(done.stdout)):
        screen.remark(f"(warnings left out here: {', '.join(warnings)})")


def show_misspelt_keyword(screen: Screen, typed: str, check: Callable[[str], Result]) -> None:
    """`check` runs the command `typed` on a text of keepalived.conf."""
    correct = FILES["A.conf"]
    screen.part("A keyword is misspelt in keepalived.conf")
    done = check(correct.replace("  nopreempt\n", "  nopremept\n"))
    show_errors(screen, typed, done)
    screen.conclude(done.returncode == 1 and "did you mean `nopreempt`" in done.stdout, "The mistake is found before anything runs.")
    screen.line()
    done = check(correct)
    show_errors(screen, f"{typed}    # after the correction", done)
    screen.conclude(done.returncode == 0, "The corrected file is accepted.")


def show_comparison(screen: Screen, ctl: pathlib.Path) -> None:
    screen.part("Beyond keepalived: find a mistake between the files of two nodes")
    files = {**FILES, "B.conf": FILES["B.conf"].replace("virtual_router_id 42", "virtual_router_id 24")}
    done = run_on_files(ctl, "check A.conf B.conf", files)
    show_errors(screen, "$ keepalivedctl check A.conf B.conf", done)
    screen.conclude(done.returncode == 1 and "[vrid-differs]" in done.stdout, "The split brain is found before it happens.")


def show_forecast(screen: Screen, ctl: pathlib.Path) -> None:
    screen.part("Beyond keepalived: forecast what each failure will do")
    done = run_on_files(ctl, "simulate A.conf B.conf", FILES)
    first, more, _ = done.stdout.partition("\nB dies")
    screen.command("$ keepalivedctl simulate A.conf B.conf", first)
    if more:
        screen.remark("(the same events on B are left out here)")
    screen.conclude(done.returncode == 0 and bool(re.search(r"^A dies +B ", first, re.M)), "B will take over if A dies.")


def main(daemon: pathlib.Path) -> None:
    screen, ctl = Screen(), require_ctl(daemon)
    screen.title("Sempervivum reads an unchanged keepalived.conf")
    screen.diagram()
    words = "--check keepalived.conf"
    show_misspelt_keyword(screen, f"$ keepalived {words}", lambda text: run_on_files(daemon, words, {"keepalived.conf": text}))
    show_comparison(screen, ctl)
    show_forecast(screen, ctl)
    screen.next_steps(ctl)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]))
