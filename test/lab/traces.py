"""What tests could leave behind on the machine they run on, outside their namespaces."""

import os
import pathlib
import subprocess

MARK = "LABORATORY"
SETTINGS = pathlib.Path("/proc/sys/net")
# The kernel counts or regenerates these values.
MOVING = ("nf_conntrack_count", "stable_secret", "ipv4/tcp_fastopen_key", "ipv4/route/flush", "ipv6/route/flush")
KERNEL = ("core_pattern", "hostname", "domainname")


def snapshot():
    """{what: values} of the machine's network, mounts and named namespaces."""
    named = pathlib.Path("/run/netns")
    return {
        "links": links(),
        "settings": set(settings()),
        "mounts": {line.split()[1] for line in pathlib.Path("/proc/self/mounts").read_text().splitlines()},
        "namespaces": {path.name for path in named.iterdir()} if named.is_dir() else set(),
    }


def links():
    """Links and addresses, without lifetimes and counters."""
    return set(subprocess.run(["ip", "-brief", "address"], check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines())


def settings():
    yield from (f"kernel/{name}={pathlib.Path('/proc/sys/kernel', name).read_text().strip()}" for name in KERNEL)
    for path in SETTINGS.rglob("*"):
        name = str(path.relative_to(SETTINGS))
        if path.is_file() and path.stat().st_mode & 0o400 and not name.endswith(MOVING):
            try:
                yield f"{name}={path.read_text().strip()}"
            except OSError:
                continue


def marked(environment, mark):
    """Returns an environment with a marker, by which `left` finds its processes and their descendants."""
    return {**environment, MARK: mark}


def left(mark):
    """The marked processes that still run, but for this one."""
    wanted = f"{MARK}={mark}".encode()
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        try:
            if int(process.name) != os.getpid() and wanted in (process / "environ").read_bytes().split(b"\0"):
                yield f"{process.name}: {(process / 'cmdline').read_text(errors='replace').replace(chr(0), ' ')}"
        except OSError:
            continue


def difference(before, after):
    """Readable lines; none if nothing has changed."""
    return [f"{what}: {sign} {value}" for what in before
            for sign, values in (("gone", before[what] - after[what]), ("new", after[what] - before[what]))
            for value in sorted(values)]
