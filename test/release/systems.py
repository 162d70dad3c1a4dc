"""Minimal Debian systems for the programs of this directory. Each is bootstrapped once, into the cache of test/vm."""

from checks import require, skip
from portability.debian_root import bootstrap, machine


def debian(suite, *packages):
    """Returns the root directory. Skips the program if the system cannot be made."""
    require("mmdebstrap")
    path = machine.CACHE / f"system-{suite}-{machine.hash_of(packages):x}"
    try:
        with machine.unavailable_on_error(f"root of Debian {suite}"), machine.cached_directory(path) as directory:
            if directory:
                print(f"bootstrapping Debian {suite}, once", flush=True)
                bootstrap(directory, packages, None, "minbase", suite)
    except machine.Unavailable as why:
        skip(why)
    return path
