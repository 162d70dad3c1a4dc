"""Gives the programs of a node a wall clock that a test can set. A time namespace cannot move that clock."""

import os
import pathlib
import subprocess

LIBRARY, OFFSET = "/run/lab/wall_clock.so", "/run/lab/clock"
# A program that is started with this prefix has the node's clock.
PREFIX = ("env", f"LD_PRELOAD={LIBRARY}", f"CLOCK_OFFSET={OFFSET}",
          f"ASAN_OPTIONS={os.environ.get('ASAN_OPTIONS', '')}:verify_asan_link_order=0")


def build(directory):
    """Compiles the library, and returns the binds that a node needs for it."""
    library = pathlib.Path(directory) / "wall_clock.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_suffix(".c")], check=True)
    return {LIBRARY: str(library)}


def set_offset(namespace, seconds):
    """Steps the clock, so that it is ahead of the host's by that much."""
    fresh = namespace.path(OFFSET + ".new")
    fresh.symlink_to(str(seconds))
    fresh.rename(namespace.path(OFFSET))
