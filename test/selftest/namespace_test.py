"""How the lab finds the threads and the children of a process. No daemon runs here."""

import os
import subprocess

from lab import namespace


def ended_process():
    with subprocess.Popen(["true"]) as process:
        return process.pid


def test_a_process_that_has_ended_has_no_threads_and_no_children():
    pid = ended_process()
    assert (namespace.threads_of(pid), namespace.children(pid)) == ([], [])


def test_a_thread_that_ends_after_it_was_listed_hides_no_child(monkeypatch):
    listed = [ended_process(), *namespace.threads_of(os.getpid())]
    monkeypatch.setattr(namespace, "threads_of", lambda pid: listed)
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as child:
        assert child.pid in namespace.children(os.getpid())
