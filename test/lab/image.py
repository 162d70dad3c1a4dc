"""Builds the image of contrib/container with buildah. It needs no registry: the base is a Debian from this machine's mirror."""

import re
import shutil
import subprocess

from lab.checks import ROOT, require, run
from lab.systems import LOCAL_AUTHORITIES, debian

CONTAINERFILE = ROOT / "contrib/container/Containerfile"
IMAGE = "localhost/sempervivum"


class Buildah:
    """Keeps its images and containers in `directory`, and its mounts in a namespace of each command."""

    def __init__(self, directory):
        self.directory = directory

    def command(self, *words):
        return ["unshare", "--mount", "buildah", "--root", self.directory / "storage", "--runroot", self.directory / "run",
                "--storage-driver", "vfs", *words]

    def run(self, *words):
        return run(*self.command(*words)).strip()

    def build(self, file, tag, context, *options):
        subprocess.run(self.command("build", "--isolation=chroot", "--pull-never", *options, "--file", file, "--tag", tag, context),
                       stdin=subprocess.DEVNULL, check=True)

    def build_image(self, build=None):
        """Builds IMAGE. `build` is a finished build of Debian 12 with the prefix /usr, which replaces the stage that compiles."""
        self._import_base_images()
        options = [f"--build-arg=SEMPERVIVUM_COMMIT={run(ROOT / 'contrib/tools/commit').strip()}"]
        if build:
            run("meson", "install", "-C", build, "--no-rebuild", "--destdir", self.directory / "stage/image")
            # A build for the Debian package has its units in /lib, and a copy of that would replace the image's link.
            shutil.rmtree(self.directory / "stage/image/lib", ignore_errors=True)
            options.append(f"--build-context=build={self.directory / 'stage'}")
        else:
            require("micromamba")
            options += [f"--volume={shutil.which('micromamba')}:/usr/local/bin/micromamba:ro",
                        f"--volume={LOCAL_AUTHORITIES}:{LOCAL_AUTHORITIES}:ro"]
        self.build(CONTAINERFILE, IMAGE, ROOT, *options)

    def _import_base_images(self):
        """Gives one minimal Debian each name that the Containerfile starts from."""
        for name in re.findall(r"(?m)^FROM (debian:\S+)", CONTAINERFILE.read_text()):
            container = self.run("from", "scratch")
            self.run("add", "--quiet", container, debian(name.partition(":")[2].removesuffix("-slim")), "/")
            self.run("config", "--env", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", container)
            self.run("commit", "--quiet", "--rm", container, name)
