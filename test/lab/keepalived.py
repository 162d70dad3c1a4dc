"""The keepalived that the tests run beside: Debian 12 has 2.2.7, and Debian 13 has 2.3.3.

Its package is unpacked into the tests' cache, because installing it would replace an installed Sempervivum.
"""

import argparse
import functools
import re
import subprocess

from lab import cache
from lab.cache import Unavailable
from lab.namespace import BUILD_OPTIONS

FILES = cache.CACHE / "keepalived"
BINARY = FILES / "usr/sbin/keepalived"
# Where every node of a system test has that program.
IN_NODE = "/run/lab/reference/keepalived"


def package():
    """Returns the path of Debian's package, which is downloaded once. Raises Unavailable."""
    return cache.package("keepalived")


def unpack():
    """Provides FILES. Raises Unavailable."""
    if FILES.exists():
        return
    archive = package()
    with cache.unavailable_on_error("keepalived"), cache.cached_directory(FILES) as directory:
        if directory:
            cache.output_of("dpkg-deb", "--extract", archive, directory)
            for options in directory.glob(f"etc/keepalived/*{BUILD_OPTIONS}"):
                options.rename(directory / "usr/sbin" / options.name)


def add_option(parser):
    """Adds --keepalived to an ArgumentParser. The default is unpacked only if it is used."""
    def provided(path):
        try:
            if path == str(BINARY):
                unpack()
        except Unavailable as why:
            raise argparse.ArgumentTypeError(str(why)) from why
        return path
    parser.add_argument("--keepalived", type=provided, default=str(BINARY), help="the keepalived to compare with; by default Debian's")


@functools.cache
def version(binary):
    output = subprocess.run([binary, "--version"], check=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    return tuple(map(int, re.search(r"v(\d+)\.(\d+)\.(\d+)", output).groups()))


def is_2_3(binaries):
    """Whether it is 2.3 or later. Where that behaves differently, the tests expect what 2.3.3 does."""
    return version(binaries["keepalived"]) >= (2, 3)
