"""Runs a command on a pseudo-terminal."""

import os
import pty
import subprocess


def shown_on_a_terminal(command, **environment):
    """What a command writes when its output is a terminal."""
    master, slave = pty.openpty()
    try:
        done = subprocess.Popen(command, stdout=slave, stderr=slave, stdin=subprocess.DEVNULL,
                                env={"PATH": os.environ["PATH"], **environment})
        os.close(slave)
        shown = b""
        while True:
            try:
                piece = os.read(master, 65536)
            except OSError:  # the other end is closed
                piece = b""
            if not piece:
                break
            shown += piece
        done.wait(timeout=20)
        return shown.decode()
    finally:
        os.close(master)
