"""Checks the syntax of the files of a configured build, with the build's own commands."""

import concurrent.futures
import json
import os
import re

from counts import Count

OUTPUT = re.compile(r" -MD -MQ \S+ -MF \S+ -o \S+ -c ")
# Only a build makes this file.
GENERATED = "daemon/commit.cpp"
# A precompiled header would hide a missing include.
PRECOMPILED = re.compile(r" -include \w+_(headers|stamp)\.hpp")


def check_build(build, run):
    """Counts each file as a test. `run` executes a shell command in `build`, and returns its CompletedProcess."""
    def compile_one(entry):
        return run(OUTPUT.sub(" -fsyntax-only -fdiagnostics-color=never ", PRECOMPILED.sub("", entry["command"])))
    entries = [entry for entry in json.loads((build / "compile_commands.json").read_text())
               if entry["file"] != GENERATED and "_headers.a.p/" not in entry["output"]]
    count = Count()
    with concurrent.futures.ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        for number, (entry, done) in enumerate(zip(entries, pool.map(compile_one, entries)), 1):
            print(f"[{number}/{len(entries)}] {entry['file']}\n{done.stdout}", end="", flush=True)
            count += Count(0, 1) if done.returncode else Count(1, 0)
    return count
