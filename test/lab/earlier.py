"""The Debian packages of earlier releases. Each is built once from git's history, into the tests' cache."""

import pathlib
import shutil
import subprocess
import tempfile

from lab import cache
from lab.checks import ROOT, put, run, skip
from lab.debian_package import make_package
from lab.systems import SYSTEM_COMPILER, own_suite

# An upgrade from the previous release moves no VIP. Meeting the older one may cost a restart, but never gives two masters.
RELEASES = OLDER, PREVIOUS = "5225c69d", "8b6ba59a"
# The libraries that only these releases need: their names for pkg-config, Debian's packages and the compiler's flags.
HEADER_LIBRARIES = (("fmt", "libfmt-dev", "-DFMT_HEADER_ONLY"), ("tl-expected", "libexpected-dev", ""))


def unpack_header_libraries(directory):
    """Installs nothing: `directory` gets the headers, and the files by which pkg-config finds them."""
    for name, package, flags in HEADER_LIBRARIES:
        run("dpkg-deb", "--extract", cache.package(package), directory)
        put(directory / f"{name}.pc", f"Name: {name}\nDescription: {package}\nVersion: 0\nCflags: -I{directory}/usr/include {flags}\n")


def build_earlier_package(commit, sources):
    """Leaves the package in `sources`, made by the commit's own scripts."""
    if subprocess.run(["git", "-C", ROOT, "archive", "-o", sources / "sources.tar", commit], capture_output=True, check=False).returncode:
        skip(f"git's history lacks the release {commit}")
    print(f"building the package of {commit}, once", flush=True)
    run("tar", "-xf", "sources.tar", cwd=sources)
    # The earlier script would install packages on this machine.
    put(sources / "contrib/prepare", "#!/bin/sh\n", 0o755)
    unpack_header_libraries(sources / "libraries")
    # An earlier release may not build with a newer compiler. That compiler's libstdc++ may also come first in the library
    # path, and dpkg then finds no package for it.
    make_package(sources / "build", sources, "-Doptimization=0", "-Dcpp_link_args=-static-libstdc++ -static-libgcc",
                 f"-Dpkg_config_path={sources}/libraries", sources=sources, compiler=SYSTEM_COMPILER)


def earlier_package(commit):
    """The cache is not locked during the build, because other tests would wait for minutes."""
    path = cache.CACHE / f"package-{own_suite()}-{commit}"
    if not path.exists():
        with tempfile.TemporaryDirectory() as name:
            build_earlier_package(commit, pathlib.Path(name))
            with cache.cached_directory(path) as directory:
                if directory:
                    shutil.copy(next(pathlib.Path(name).glob("*.deb")), directory)
    return next(path.glob("*.deb"))


def earlier_daemon(commit, directory):
    """Unpacks the release into `directory`, and returns the path of its daemon."""
    try:
        run("dpkg-deb", "--extract", earlier_package(commit), directory)
    except cache.Unavailable as why:
        skip(why)
    return directory / "usr/sbin/keepalived"
