"""The compilers of the tests: the project's GCC, Clang with that GCC's library, and conda-forge's GCC for other roots."""

import os
import pathlib
import shlex
import shutil
import subprocess

from lab import cache
from lab.checks import ROOT

LLVM = 22
# conda-forge's newest compiler that runs on x86-64, for each target.
CONDA_PACKAGES = {"x86_64": "gxx_impl_linux-64=16", "aarch64": "gxx_impl_linux-aarch64=15"}


def with_gcc():
    """Returns the environment variable with which Meson configures a build for the project's GCC."""
    return {"CXX": subprocess.run([ROOT / "contrib/tools/compiler"], stdout=subprocess.PIPE, text=True, check=True).stdout.strip()}


def gcc_library_option():
    """Returns the option that gives Clang's tools the libstdc++ of the project's GCC. The system's is too old."""
    command = [*shlex.split(with_gcc()["CXX"]), "-print-libgcc-file-name"]
    libgcc = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()
    return f"--gcc-install-dir={pathlib.Path(libgcc).resolve().parent}"


def with_clang():
    """Returns the environment variable with which Meson configures a build for Clang."""
    return {"CXX": shlex.join([f"clang++-{LLVM}", gcc_library_option()])}


def conda_gcc(machine="x86_64"):
    """Returns the directory of conda-forge's GCC, which is fetched once into the tests' cache. Raises cache.Unavailable."""
    if os.uname().machine != "x86_64" or not shutil.which("micromamba"):
        raise cache.Unavailable("a compiler for another root needs micromamba, on x86-64")
    path = cache.CACHE / CONDA_PACKAGES[machine].replace("=", "-")
    with cache.unavailable_on_error("GCC from conda-forge"), cache.cached_directory(path) as directory:
        if directory:
            cache.output_of(ROOT / "contrib/tools/conda-environment", directory / "gcc", CONDA_PACKAGES[machine])
    return path / "gcc"


def conda_tool(directory, machine, name):
    """Returns the path of g++, ar or strip in a directory that has the contents of conda_gcc()."""
    return f"{directory}/bin/{machine}-conda-linux-gnu-{name}"
