"""A Debian that has only its essential packages, apt and git, in which commands run as on a user's new machine.

Commands use this machine's network, for apt. Each has its own processes and mounts, so nothing that it starts outlives it.
"""

import contextlib
import os
import shutil
import subprocess

from lab import cache
from lab.checks import put, skip
from lab.compilers import conda_gcc, conda_tool
from lab.debian_root import mirror
from lab.systems import LOCAL_AUTHORITIES, debian

# A chroot would not do: it allows no user namespace, and a command that enters a mount namespace would leave it.
# The shell stays as process 1, and reaps the orphans.
ENTER = """root=$1 shared=$2 directory=$3; shift 3
mount --bind "$root" "$root"
mount --rbind /dev "$root/dev"
mount --rbind /sys "$root/sys"
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 run "$root/run"
mkdir -p "$root/run/lock" "$root/run/host" "$root$shared"
mount --bind "$shared" "$root$shared"
cd "$root"
pivot_root . run/host
umount --lazy /run/host
rmdir /run/host
cd "$directory"
"$@"
exit
"""
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


class MinimalRoot:
    """`path` is its directory on this machine. It sees this machine's directory `shared` under the same name."""

    def __init__(self, path, shared):
        self.path, self.shared = path, shared

    def create(self, suite):
        """Replaces what is at its path. Skips the program if Debian cannot be fetched."""
        self._copy(debian(suite, "git"))
        for name in ("etc/resolv.conf", "etc/hosts"):
            (self.path / name).unlink(missing_ok=True)
            shutil.copy(f"/{name}", self.path / name)
        # A user's Debian has this source too. Debian 12 has version 22 of Clang's tools only there.
        with contextlib.suppress(cache.Unavailable):
            put(self.path / "etc/apt/sources.list.d/security.list", f"deb {mirror('-security')} {suite}-security main\n")

    def add_gcc(self):
        """Puts GCC 16 into its PATH. Skips the program if that cannot be fetched."""
        try:
            subprocess.run(["cp", "--archive", conda_gcc(), self.path / "opt/gcc"], check=True)
        except cache.Unavailable as why:
            skip(why)
        put(self.path / "usr/local/bin/c++", f'#!/bin/sh\nexec {conda_tool("/opt/gcc", "x86_64", "g++")} --sysroot=/ "$@"\n', 0o755)

    def add_micromamba(self):
        """Puts this machine's micromamba into its PATH, with the certificates that downloads need."""
        shutil.copy(shutil.which("micromamba"), self.path / "usr/local/bin")
        shutil.copytree(LOCAL_AUTHORITIES, self.path / LOCAL_AUTHORITIES[1:], dirs_exist_ok=True)
        script = "apt-get update && apt-get install --yes --no-install-recommends ca-certificates"
        subprocess.run(self.command("sh", "-c", script), stdout=subprocess.DEVNULL, check=True)

    def copy_of(self, other):
        self._copy(other.path)

    def remove(self):
        shutil.rmtree(self.path, ignore_errors=True)

    def command(self, *words, directory=None):
        """Returns the command line that runs `words` inside, by default in the shared directory."""
        proxies = [f"{name}={value}" for name, value in os.environ.items() if name.lower().endswith("_proxy")]
        return ["unshare", "--mount", "--pid", "--fork", "--kill-child", "env", "-i", "HOME=/root", f"PATH={PATH}", *proxies,
                "sh", "-ec", ENTER, "enter", self.path, self.shared, directory or self.shared, *words]

    def _copy(self, source):
        self.remove()
        self.path.parent.mkdir(parents=True, exist_ok=True)
        subprocess.run(["cp", "--archive", source, self.path], check=True)


def root_for_tests(source):
    """Returns the root that test/release/minimal makes for the clone `source`."""
    return MinimalRoot(source / "build-minimal/root", source)
