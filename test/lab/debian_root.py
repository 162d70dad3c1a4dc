"""A minimal Debian 13 with our libraries and conda-forge's compiler, for x86-64 or for arm64.

A root is bootstrapped once, from the mirror that this machine's apt uses, into the tests' cache. Nothing is
installed on the machine itself and no architecture is added to it. Commands run in namespaces of their own and
see the sources, read-only, as /source, the compiler as /compiler, and a build directory as /build.
"""

import os
import platform
import shutil
import subprocess

from lab import cache
from lab.checks import ROOT
from lab.compilers import conda_gcc, conda_tool

SUITE = "trixie"
TOOLS = ("base-files", "dash", "coreutils", "util-linux", "sed", "meson", "ninja-build")
LIBRARIES = ("pkgconf", "libc6-dev", "libboost-dev", "libmnl-dev", "libssl-dev", "libpcre2-dev", "libsystemd-dev", "libsnmp-dev",
             "libcatch2-dev")
# Debian's name of an architecture, and that of the compiler and of Meson.
MACHINES = {"amd64": "x86_64", "arm64": "aarch64"}
# The cross compiler does not know Debian's directories for an architecture.
MACHINE_FILE = """[binaries]
cpp = ['{cpp}', '--sysroot=/', '-idirafter', '/usr/include/{machine}-linux-gnu', '-B/usr/lib/{machine}-linux-gnu']
ar = '{ar}'
strip = '{strip}'
pkg-config = '{machine}-linux-gnu-pkg-config'
[host_machine]
system = 'linux'
cpu_family = '{machine}'
cpu = '{machine}'
endian = 'little'
"""
NAMESPACES = ("unshare", "--mount", "--net", "--pid", "--ipc", "--fork", "--kill-child")
ENTER = """root=$1 source=$2 build=$3 compiler=$4; shift 4
mount --bind -o ro "$compiler" "$root/compiler"
mount --bind -o ro "$source" "$root/source"
mount --bind "$build" "$root/build"
mount --rbind /dev "$root/dev"
mount -t proc proc "$root/proc"
mount -t tmpfs tmp "$root/tmp"
mount -t tmpfs run "$root/run"
ip link set lo up
exec chroot "$root" env -C /build PATH=/usr/sbin:/usr/bin HOME=/tmp TMPDIR=/tmp LC_ALL=C.UTF-8 "$@"
"""


def mirror(suffix=""):
    """Where this machine's apt fetches its own release of Debian, or with the suffix "-security" its security updates."""
    system = platform.freedesktop_os_release()
    if system["ID"] != "debian":
        raise cache.Unavailable("this system is not Debian, so its apt knows no mirror of Debian")
    listed = cache.output_of("apt-get", "indextargets", "--no-release-info", "--format", "$(RELEASE) $(COMPONENT) $(REPO_URI)")
    releases = (system.get("VERSION_CODENAME"), "stable", "oldstable", "testing", "sid", "unstable")
    for release in releases:
        for line in listed.splitlines():
            if line.startswith(f"{release}{suffix} main "):
                return line.split()[-1]
    raise cache.Unavailable(f"apt's sources name no mirror of Debian{suffix}")


def require_bootstrap():
    if os.geteuid() != 0 or not shutil.which("mmdebstrap"):
        raise cache.Unavailable("a Debian 13 root needs root and mmdebstrap (contrib/prepare portability)")


def bootstrap(directory, packages, architecture, variant, suite=SUITE, native=None):
    """`native` is the root's own architecture, by default this machine's, and `architecture` a second one or None."""
    native = native or cache.output_of("dpkg", "--print-architecture").strip()
    # mmdebstrap does not read this machine's configuration of apt.
    proxies = [f"--aptopt={line}" for line in cache.output_of("apt-config", "dump").splitlines()
               if line.lower().startswith("acquire::") and "proxy" in line.lower()]
    cache.output_of("mmdebstrap", "--quiet", "--mode=root", f"--variant={variant}", *proxies,
                    f"--architectures={','.join(dict.fromkeys((native, architecture or native)))}",
                    "--dpkgopt=force-unsafe-io", f"--include={','.join(packages)}",
                    suite, directory, f"deb {mirror()} {suite} main")
    for name in ("source", "compiler", "build", "dev", "proc", "tmp", "run"):
        (directory / name).mkdir(exist_ok=True)


class Root:
    """Raises cache.Unavailable. Packages are only unpacked, which is enough for a compiler and takes a fraction
    of the time, unless `programs` names further ones to run in it."""

    def __init__(self, build, architecture="amd64", programs=()):
        require_bootstrap()
        self.build, self.machine = build, MACHINES[architecture]
        self.compiler = conda_gcc(self.machine)
        packages = [*TOOLS, *(f"{name}:{architecture}" for name in LIBRARIES), *programs]
        self.path = cache.CACHE / f"root-{SUITE}-{cache.hash_of(packages):x}"
        with cache.unavailable_on_error("Debian 13 root"), cache.cached_directory(self.path) as directory:
            if directory:
                print("bootstrapping a Debian 13 root, once", flush=True)
                bootstrap(directory, packages, architecture, "minbase" if programs else "extract")

    def run(self, *command, **options):
        """Returns the finished process; all that it printed is in its stdout, unless `options` say otherwise."""
        return subprocess.run([*NAMESPACES, "sh", "-ec", ENTER, "enter", self.path, ROOT, self.build, self.compiler, *command],
                              stdin=subprocess.DEVNULL, text=True, errors="replace", check=False,
                              **{"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, **options})

    def configure(self, *options):
        """Whether Meson has configured the build directory; its words are printed if it has not."""
        self.build.mkdir(parents=True, exist_ok=True)
        tools = {key: conda_tool("/compiler", self.machine, name) for key, name in (("cpp", "g++"), ("ar", "ar"), ("strip", "strip"))}
        (self.build / "machine.ini").write_text(MACHINE_FILE.format(machine=self.machine, **tools))
        kind = "native" if self.machine == "x86_64" else "cross"
        done = self.run("meson", "setup", "--reconfigure", "/build", "/source", f"--{kind}-file=/build/machine.ini", "-Dwerror=true",
                        *options)
        if done.returncode != 0:
            print(done.stdout)
        return done.returncode == 0
