"""The directory in which the tests keep what they download or build once: Debian's packages, roots and kernels."""

import contextlib
import fcntl
import os
import pathlib
import shutil
import subprocess
import tempfile
import zlib

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME", pathlib.Path.home() / ".cache")) / "sempervivum-vm"


class Unavailable(Exception):
    """This machine lacks something that a test needs, and cannot get it."""


def output_of(*command, **options):
    return subprocess.run(command, check=True, capture_output=True, text=True, **options).stdout


@contextlib.contextmanager
def unavailable_on_error(what):
    """A failure in this context raises Unavailable, with a one-line reason."""
    try:
        yield
    except (subprocess.CalledProcessError, OSError, StopIteration) as error:
        details = getattr(error, "stderr", None) or str(error)
        details = details.decode(errors="replace") if isinstance(details, bytes) else details
        raise Unavailable(f"no {what}: {' '.join(details.split()[-30:])}") from error


def fetch(directory, *packages, apt_options=()):
    """Downloads packages; refreshes the lists if they are missing or old. Raises Unavailable."""
    apt = ["apt-get", "-qq", "-o", "APT::Sandbox::User=root", "-o", "Acquire::http::Timeout=20", *apt_options]
    command = [*apt, "download", *packages]
    if subprocess.run(command, cwd=directory, capture_output=True, check=False).returncode == 0:
        return
    with unavailable_on_error(" ".join(packages)):
        subprocess.run([*apt, "update"], check=True, capture_output=True)
        subprocess.run(command, cwd=directory, check=True, capture_output=True)


@contextlib.contextmanager
def cached_directory(path):
    """Yields a directory to fill, or None when `path` is there; moves it into place when complete."""
    # Another step may hold the lock for minutes, at idle priority.
    if path.exists():
        yield None
        return
    CACHE.mkdir(parents=True, exist_ok=True)
    with (CACHE / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if path.exists():
            yield None
            return
        fresh = pathlib.Path(tempfile.mkdtemp(dir=CACHE))
        try:
            yield fresh
            fresh.chmod(0o755)
            fresh.rename(path)
        finally:
            shutil.rmtree(fresh, ignore_errors=True)


def hash_of(words):
    return zlib.crc32(" ".join(words).encode())


def package(name):
    """Debian's package of that name, as a file."""
    path = CACHE / f"package-{name}"
    with unavailable_on_error(name), cached_directory(path) as directory:
        if directory:
            fetch(directory, name)
    return next(path.glob("*.deb"))
