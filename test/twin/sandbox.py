"""A function in namespaces of its own, by fork alone: no interpreter is started for it.

The function is the first process of its PID namespace, so with its end the kernel
ends everything that it has started, and with the last of them goes the network.
"""

import contextlib
import ctypes
import os
import pathlib
import pickle
import subprocess
import sys
import traceback
from collections.abc import Callable, Iterator
from typing import Any

from lab.namespace import IPV4_SETTINGS, end_with_parent

NEW_NET, NEW_ALL = 0x40000000, 0x40000000 | 0x00020000 | 0x20000000 | 0x04000000 | 0x08000000
RECURSIVE_PRIVATE, BIND = 1 << 14 | 1 << 18, 1 << 12
LIBC = ctypes.CDLL(None, use_errno=True)
WIRE = "wire"


def check_errno(result: int) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


def mount(source: str, target: str, kind: str, flags: int = 0) -> None:
    check_errno(LIBC.mount(source.encode(), target.encode(), kind.encode(), flags, None))


class Sandbox:
    """`source` is readable when `result()` will not block. The directory `kept` is there even if it lies in /tmp."""

    def __init__(self, work: Callable[[], Any], kept: pathlib.Path | None = None) -> None:
        self.source, sink = os.pipe()
        self._process = os.fork()
        if self._process == 0:
            leave(lambda: enter(work, kept, sink))
        os.close(sink)

    def result(self) -> Any:
        """What the function returned; its exception's text is raised here."""
        with open(self.source, "rb") as source:
            data = source.read()
        os.waitpid(self._process, 0)
        good, value = pickle.loads(data) if data else (False, "ended without a word")
        if not good:
            raise RuntimeError(value)
        return value


def leave(work: Callable[[], None]) -> None:
    """The end of a forked process, which must not run its parent's code."""
    try:
        work()
    except BaseException:  # noqa: B902: there is nobody to take it
        traceback.print_exc()
    finally:
        sys.stdout.flush()
        os._exit(0)


def enter(work: Callable[[], Any], kept: pathlib.Path | None, sink: int) -> None:
    end_with_parent()
    check_errno(LIBC.unshare(NEW_ALL))
    first = os.fork()
    if first == 0:
        end_with_parent()
        leave(lambda: answer(work, kept, sink))
    os.close(sink)
    os.waitpid(first, 0)


def answer(work: Callable[[], Any], kept: pathlib.Path | None, sink: int) -> None:
    try:
        isolate(kept)
        found = (True, work())
    except BaseException:  # noqa: B902: passed on to the caller
        found = (False, traceback.format_exc())
    with open(sink, "wb") as target:
        pickle.dump(found, target)


def mount_empty(directory: str, kept: pathlib.Path | None) -> None:
    """With an empty one, but for `kept`."""
    if kept is None or pathlib.Path(directory) not in kept.parents:
        return mount("tmpfs", directory, "tmpfs")
    held = os.open(kept, os.O_PATH)
    mount("tmpfs", directory, "tmpfs")
    kept.mkdir(parents=True)
    mount(f"/proc/self/fd/{held}", str(kept), "none", BIND)
    os.close(held)


def isolate(kept: pathlib.Path | None) -> None:
    """Files and processes of its own, and a second network: the other end of the cables."""
    mount("none", "/", "none", RECURSIVE_PRIVATE)
    mount("proc", "/proc", "proc")
    # The mounts may hide the sources.
    set_ipv4 = ["sh", "-c", IPV4_SETTINGS.read_text()]
    for directory in filter(os.path.isdir, ("/run", "/tmp", "/var/lib/keepalived")):
        mount_empty(directory, kept)
    subprocess.run(set_ipv4, check=True)
    disable_dad()
    own = os.open("/proc/self/ns/net", os.O_RDONLY)
    check_errno(LIBC.unshare(NEW_NET))
    subprocess.run(set_ipv4, check=True)
    disable_dad()
    path = pathlib.Path("/run/netns", WIRE)
    path.parent.mkdir()
    path.touch()
    mount("/proc/self/ns/net", str(path), "none", BIND)
    check_errno(LIBC.setns(own, NEW_NET))
    os.close(own)


def disable_dad() -> None:
    """Disables duplicate address detection, so that addresses are usable at once."""
    for kind in ("all", "default"):
        for name in ("accept_dad", "accept_ra"):
            set_sysctl(f"ipv6/conf/{kind}/{name}", 0)


def set_sysctl(name: str, value: int) -> None:
    with contextlib.suppress(FileNotFoundError):
        pathlib.Path("/proc/sys/net", name).write_text(str(value))


@contextlib.contextmanager
def in_peer_namespace() -> Iterator[None]:
    """Within this context, new sockets and processes belong to the other end of the cables."""
    with open("/proc/self/ns/net") as own, open(f"/run/netns/{WIRE}") as other:
        check_errno(LIBC.setns(other.fileno(), NEW_NET))
        try:
            yield
        finally:
            check_errno(LIBC.setns(own.fileno(), NEW_NET))
