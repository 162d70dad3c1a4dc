"""What this machine allows the tests to do."""

import functools
import pathlib
import subprocess

PROBE = pathlib.Path(__file__).with_name("probe")


@functools.cache
def obstacle():
    """Returns the reason why the tests cannot make their namespaces, or None if they can."""
    done = subprocess.run([PROBE, "tests"], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0 and not done.stdout:
        raise RuntimeError(f"{PROBE} ended with status {done.returncode}")
    return done.stdout.strip() or None


def has_one_user():
    """Whether this is a user namespace that has no user but root."""
    return pathlib.Path("/proc/self/uid_map").read_text().split()[2:] == ["1"]
