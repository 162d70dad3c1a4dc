"""How many compilers contrib/tools/jobs allows on machines of different sizes."""

import subprocess

import pytest

from lab.checks import ROOT, put

GIB = 1 << 30
VERSION_2, VERSION_1 = "memory.max", "memory/memory.limit_in_bytes"


def jobs(directory, cpus, available, limits):
    """Runs a copy that finds /proc and /sys in `directory`."""
    script = (ROOT / "contrib/tools/jobs").read_text().replace(" /proc/", f" {directory}/proc/").replace(" /sys/", f" {directory}/sys/")
    put(directory / "nproc", f"#!/bin/sh\necho {cpus}\n", 0o755)
    put(directory / "proc/meminfo", f"MemTotal:       99000000 kB\nMemAvailable:   {int(available) // 1024} kB\n")
    for name, limit in limits.items():
        put(directory / "sys/fs/cgroup" / name, f"{limit}\n")
    return int(subprocess.check_output(["sh", "-c", script], env={"PATH": f"{directory}:/usr/bin:/bin"}))


@pytest.mark.parametrize("cpus, available, limits, expected", [
    (2, 22 * GIB, {}, 2),
    (2, 3.6 * GIB, {}, 1),
    (16, 7.5 * GIB, {}, 3),
    (4, 1 * GIB, {}, 1),
    (16, 60 * GIB, {VERSION_2: 4 * GIB}, 1),
    (16, 60 * GIB, {VERSION_1: 4 * GIB}, 1),
    (16, 60 * GIB, {VERSION_2: "max"}, 16),
    (16, 60 * GIB, {VERSION_1: (1 << 63) - 4096}, 16),
])
def test_each_job_has_a_cpu_and_its_memory(tmp_path, cpus, available, limits, expected):
    assert jobs(tmp_path, cpus, available, limits) == expected
