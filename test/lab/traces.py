"""What tests leave behind outside the namespaces that they make.

Other programs change the host's network and mounts at any time. So a command is run in a network and with mounts of its
own, where every change is the command's: `traces.py COMMAND...` runs it there, prints the changes, and fails if there
are any.
"""

import os
import pathlib
import signal
import subprocess
import sys

MARK = "LABORATORY"
IPV4_SETTINGS = str(pathlib.Path(__file__).with_name("ipv4_settings.sh"))
SETTINGS = pathlib.Path("/proc/sys/net")
# The kernel counts or regenerates these values.
MOVING = ("nf_conntrack_count", "stable_secret", "ipv4/tcp_fastopen_key", "ipv4/route/flush", "ipv6/route/flush")
# The settings of the whole machine that the daemon, the laboratory or a kubelet might change.
MACHINE = ("kernel/core_pattern", "kernel/hostname", "kernel/domainname", "kernel/panic", "kernel/panic_on_oops",
           "kernel/keys/root_maxkeys", "kernel/keys/root_maxbytes", "vm/overcommit_memory", "vm/panic_on_oom")


def isolated(*command):
    """Returns the command line that runs `command` in a network of its own and checks that it leaves no trace there."""
    return ["unshare", "--net", "--mount", "--uts", IPV4_SETTINGS, sys.executable, "-I", "-B", __file__, *command]


def links():
    """Links and addresses, without the fallback tunnels that a kernel module adds to every namespace when it is loaded."""
    listed = subprocess.run(["ip", "-brief", "address"], check=True, stdout=subprocess.PIPE, text=True).stdout
    return {line for line in listed.splitlines() if "@NONE " not in line}


def mounts():
    return {line.split()[1] for line in pathlib.Path("/proc/self/mounts").read_text().splitlines()}


def settings():
    """Returns {name: value}. The settings that belong to the host are read-only here, and are left out."""
    found = {name: path.read_text().strip() for name in MACHINE if (path := SETTINGS.parent / name).exists()}
    for path in SETTINGS.rglob("*"):
        name = str(path.relative_to(SETTINGS))
        if path.is_file() and path.stat().st_mode & 0o600 == 0o600 and not name.endswith(MOVING):
            try:
                found[name] = path.read_text().strip()
            except OSError:
                continue
    return found


def run_and_compare(command):
    """Returns the command's exit status, and a line for each change.

    Mounts disappear when the host removes their mount points, and settings appear with kernel modules. Neither counts."""
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    old_links, old_mounts, old_settings = links(), mounts(), settings()
    status = subprocess.run(command, check=False).returncode
    changes = [f"link: {line}" for line in sorted(links() ^ old_links)]
    changes += [f"mount: {path}" for path in sorted(mounts() - old_mounts)]
    changes += [f"setting: {name}={value}" for name, value in settings().items() if old_settings.get(name, value) != value]
    return status, changes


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


def main():
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    status, changes = run_and_compare(sys.argv[1:])
    for change in changes:
        print(f"changed outside the tests' namespaces: {change}")
    return status or int(bool(changes))


if __name__ == "__main__":
    sys.exit(main())
