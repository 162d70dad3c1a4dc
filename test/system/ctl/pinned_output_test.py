"""keepalivedctl prints the recorded output for recorded answers of two daemons (test/data/status)."""

import http.server
import json
import os
import pathlib
import re
import socketserver
import subprocess
import threading

import pytest

from lab.operator_view import Operator

DATA = pathlib.Path(__file__).parents[2] / "data/status"
PAGES = {"/v1/status": "lb1.json", "/v1/events": "lb1.events"}
# Stands in for ssh. Its last arguments are the host and the command.
SSH = f"""#!/bin/sh
while [ $# -gt 2 ]; do shift; done
[ -e {DATA}/$1.json ] && exec cat {DATA}/$1.json
echo "No route to host" >&2
exit 255
"""
# A line "$ ARGUMENTS -> EXIT STATUS", followed by the output.
CASES = re.findall(r"^\$ (.*) -> (\d)\n((?:[^$].*\n)*)", (DATA / "commands.expected").read_text(), re.MULTILINE)


class RecordedDaemon(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = (DATA / PAGES[self.path]).read_bytes()
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(body), body))


@pytest.fixture
def run(binaries, tmp_path):
    (tmp_path / "ssh").write_text(SSH)
    (tmp_path / "ssh").chmod(0o755)
    command = [Operator(binaries["ours"], tmp_path).program, "-s", "status.sock"]
    environment = {**os.environ, "TZ": "UTC", "PATH": f"{tmp_path}:{os.environ['PATH']}"}
    with socketserver.UnixStreamServer(str(tmp_path / "status.sock"), RecordedDaemon) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield lambda arguments: subprocess.run([*command, *arguments.split()], cwd=tmp_path, env=environment,
                                               capture_output=True, text=True, timeout=60, check=False)
        server.shutdown()


def comparable(arguments, output):
    """JSON is compared by keys, their order and values. Events have a date line on every day but today."""
    if "--json" not in arguments:
        return re.sub(r"^\d{4}-\d\d-\d\d\n", "", output, flags=re.MULTILINE)
    return [json.loads(line, object_pairs_hook=list, parse_float=lambda text: round(float(text), 5))
            for line in output.splitlines()]


def test_every_command_prints_the_recorded_output(run):
    assert CASES
    for arguments, status, output in CASES:
        done = run(arguments)
        assert comparable(arguments, done.stdout) == comparable(arguments, output), arguments
        assert done.returncode == int(status), arguments
