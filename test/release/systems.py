"""Minimal Debian systems for the programs of this directory, and their processes."""

import platform

from lab.namespace import children, status_of
from portability.debian_root import bootstrap
from release.checks import require, skip
from vm import machine


def own_suite():
    """The release of Debian on this machine, for which it builds packages."""
    system = platform.freedesktop_os_release()
    if system["ID"] != "debian":
        skip("this system is not Debian")
    return system.get("VERSION_CODENAME", "sid")


def debian(suite, *packages):
    """Returns the root directory, which is bootstrapped once into the cache of test/vm. Skips the program if that fails."""
    require("mmdebstrap")
    path = machine.CACHE / f"system-{suite}-{machine.hash_of(packages):x}"
    try:
        with machine.unavailable_on_error(f"root of Debian {suite}"), machine.cached_directory(path) as directory:
            if directory:
                print(f"bootstrapping Debian {suite}, once", flush=True)
                bootstrap(directory, ("apt", *packages), None, "minbase", suite)
    except machine.Unavailable as why:
        skip(why)
    return path


def processes_named(name, pid):
    """The processes of this name among `pid` and its descendants, each before its children."""
    own = [pid] if status_of(pid).get("Name") == name else []
    return own + [found for child in children(pid) for found in processes_named(name, child)]
