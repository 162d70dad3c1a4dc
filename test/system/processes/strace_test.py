"""The helper with which other tests make system calls fail."""

import subprocess
import sys

from system.support import strace

# It prints each error once, until its input ends.
OPENS_ALL_THE_TIME = """
import errno, os, select
seen = set()
print("ready", flush=True)
while not select.select([0], [], [], 0)[0]:
    try:
        os.close(os.open(os.devnull, os.O_RDONLY))
    except OSError as error:
        if error.errno not in seen:
            seen.add(error.errno)
            print(errno.errorcode[error.errno], flush=True)
"""
# If strace ends at a random moment, about every third round has a call that fails with ENOSYS.
ROUNDS = 20


def test_no_call_fails_with_another_error_when_strace_detaches():
    for _ in range(ROUNDS):
        with subprocess.Popen([sys.executable, "-S", "-c", OPENS_ALL_THE_TIME], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              text=True) as process:
            assert process.stdout.readline() == "ready\n"
            with strace.attached(process.pid, "-o", "/dev/null", "-e", "inject=openat:error=ENOMEM"):
                assert process.stdout.readline() == "ENOMEM\n"
            process.stdin.close()
            assert process.stdout.read() == ""
