"""What check and simulate tell about the demo's pair, which has the file of getting-started.md.

On a machine that allows no namespaces, contrib/demo runs only this, as `demo_forecast.py DAEMON`.
"""

import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "test"))

from demo_screen import Screen  # noqa: E402
from lab.article import INTERFACE, VIRTUAL_ADDRESS  # noqa: E402
from lab.operator_view import ctl_beside  # noqa: E402

FILES = ("A.conf", "B.conf")


def configuration() -> str:
    """Returns the file of both nodes, with the recommended `fall 1`."""
    sample = (ROOT / "contrib/samples/web-server.conf").read_text(encoding="utf-8")
    return sample.replace("eth0", INTERFACE).replace("192.0.2.10", VIRTUAL_ADDRESS).replace("fall 2", "fall 1")


def show_command(screen: Screen, ctl: pathlib.Path, command: str, text: str) -> int:
    """Runs a command on the files of both nodes, shows it with its output, and returns its exit status."""
    with tempfile.TemporaryDirectory() as directory:
        for name in FILES:
            pathlib.Path(directory, name).write_text(text, encoding="utf-8")
        done = subprocess.run([ctl, command, *FILES], cwd=directory, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              encoding="utf-8", errors="replace", check=False)
    # The forecast goes on with the same events for B.
    first, more, _ = done.stdout.partition("\nB dies")
    screen.command(f"$ {ctl.name} {command} {' '.join(FILES)}", f"{first}\n..." if more else first)
    return done.returncode


def show_forecasts(screen: Screen, ctl: pathlib.Path) -> bool:
    """Returns whether both commands have worked."""
    screen.part("Before anything runs: a common mistake, `weight -60` with `nopreempt`")
    found = show_command(screen, ctl, "check", configuration().replace("fall 1", "fall 1\n    weight -60")) == 1
    screen.verdict(found, "the mistake is found before it causes an outage")
    screen.part("Without the mistake: what each failure will do")
    return show_command(screen, ctl, "simulate", configuration()) == 0 and found


def main(daemon: pathlib.Path) -> int:
    screen, ctl = Screen(), ctl_beside(daemon)
    if not ctl.is_file():
        print(f"contrib/demo: check and simulate need a build of Sempervivum, but {ctl} is missing", file=sys.stderr)
        return 1
    screen.title("Sempervivum: what the files of two nodes tell")
    screen.diagram()
    if not show_forecasts(screen, ctl):
        return 1
    screen.next_steps(ctl)
    return 0


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1])))
