"""Minimal Debian systems for the test programs, and their processes."""

import platform

from lab import cache
from lab.checks import require, skip
from lab.debian_root import bootstrap
from lab.namespace import children, status_of

# The compiler of the distribution, with which the earlier releases were built.
SYSTEM_COMPILER = "/usr/bin/g++"
# The certificates that this machine trusts besides Debian's. A root needs them too if a proxy stands before conda-forge.
LOCAL_AUTHORITIES = "/usr/local/share/ca-certificates"


def own_suite():
    """The release of Debian on this machine, for which it builds packages."""
    system = platform.freedesktop_os_release()
    if system["ID"] != "debian":
        skip("this system is not Debian")
    return system.get("VERSION_CODENAME", "sid")


def debian(suite, *packages):
    """Returns the root directory, which is bootstrapped once into the tests' cache. Skips the program if that fails."""
    require("mmdebstrap")
    path = cache.CACHE / f"system-{suite}-{cache.hash_of(packages):x}"
    try:
        with cache.unavailable_on_error(f"root of Debian {suite}"), cache.cached_directory(path) as directory:
            if directory:
                print(f"bootstrapping Debian {suite}, once", flush=True)
                bootstrap(directory, ("apt", *packages), None, "minbase", suite)
    except cache.Unavailable as why:
        skip(why)
    return path


def processes_named(name, pid):
    """The processes of this name among `pid` and its descendants, each before its children."""
    own = [pid] if status_of(pid).get("Name") == name else []
    return own + [found for child in children(pid) for found in processes_named(name, child)]
