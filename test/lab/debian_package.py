"""Makes the Debian package from a build directory."""

import os
import subprocess

from lab import cache
from lab.checks import ROOT
from lab.compilers import with_gcc

# Nothing is compiled for these.
PLACES = ("--prefix=/usr", "-Dsystemdsystemunitdir=/lib/systemd/system")


def make_package(build, output, *options, sources=ROOT, compiler=None):
    """Leaves the package in `output`. The prefix of `build` becomes /usr; `options` go to Meson.
    `compiler` counts only for a new build."""
    prepared = subprocess.run([ROOT / "contrib/prepare", "package"], capture_output=True, check=False)
    if prepared.returncode != 0:
        raise cache.Unavailable("what makes a package cannot be installed (contrib/prepare package)")
    # The sources may be those of a release whose default is to compile file by file.
    setup = ["setup", build, sources, "--unity=on", "-Dtests=disabled"]
    configure = ["configure", build] if (build / "build.ninja").is_file() else setup
    environment = os.environ | ({"CXX": compiler} if compiler else with_gcc())
    for command in (["meson", *configure, *PLACES, *options], ["ninja", "-C", build],
                    [sources / "contrib/debian/build", "--from", build, output]):
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL, env=environment)
