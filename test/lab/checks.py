"""What the test programs share: running commands, skipping, and counting results."""

import pathlib
import shutil
import subprocess
import sys
import traceback

from lab import cache, counts

ROOT = pathlib.Path(__file__).resolve().parents[2]


def run(*command, **options):
    """Returns the output of a command that has to succeed."""
    done = subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False, **options)
    assert done.returncode == 0, f"{' '.join(map(str, command))} exited with {done.returncode}:\n{done.stdout}"
    return done.stdout


def put(path, text, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


def skip(reason):
    print(reason)
    sys.exit(counts.EXIT_SKIPPED)


def require(*programs):
    missing = [program for program in programs if not shutil.which(program)]
    if missing:
        skip(f"not installed: {', '.join(missing)}")
    if subprocess.run(["unshare", "--net", "--mount", "true"], stderr=subprocess.DEVNULL, check=False).returncode != 0:
        skip("namespaces cannot be made: root and CAP_SYS_ADMIN are needed")


class Tally:
    """A check is a function that raises if it fails; its name says what it shows."""

    def __init__(self):
        self.passed = self.failed = 0

    def check(self, function, *arguments, label=""):
        name = label + function.__name__
        try:
            function(*arguments)
        except Exception:
            self.failed += 1
            print(f"FAILED: {name}\n{traceback.format_exc()}", flush=True)
            return False
        self.passed += 1
        print(f"ok: {name}", flush=True)
        return True

    def finish(self):
        print(f"{self.passed} passed, {self.failed} failed")
        sys.exit(1 if self.failed else 0)


def run_and_report(check):
    """Calls `check`, prints its Count or why it cannot run here, and returns the exit status."""
    try:
        count = check()
    except cache.Unavailable as why:
        print(f"skipped: {why}")
        return counts.EXIT_SKIPPED
    print(*count.reasons(), count, sep="\n")
    return 1 if count.failed else 0
