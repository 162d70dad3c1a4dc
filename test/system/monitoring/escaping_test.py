"""Whatever bytes a name, a comment, a URL or a server's reply has, each output remains valid text of its kind."""

import json
import random
import re
import subprocess
import xml.dom.minidom

import pytest

from lab import config
from lab.balancer import Balancer, service
from lab.daemon import OPTIONS
from lab.operator_view import SOCKET, Operator

PIECES = (b"\xfc", b"\xe5\x8c", b"\xed\xa0\x80", b"\x9b", b"\xc2\x9b", b"\x1b[2J", b"\x07", b"\x08", b"\x7f", b"\xe2\x80\xae",
          "北京".encode(), b"]]>", b"<b>", b"&amp;", b"'", b",", b"%s", b"x")
CONTROL = re.compile("[\x00-\x08\x0b-\x1f\x7f-\x9f]")


def random_text(chance):
    return b"a" + b"".join(chance.sample(PIECES, 6)) + b"z"


def output(*command):
    """Returns standard output and standard error, which must both be UTF-8 without control characters."""
    done = subprocess.run(command, capture_output=True, timeout=60, check=False)
    out, error = done.stdout.decode(), done.stderr.decode()
    assert not CONTROL.search(out + error), command
    return out, error


@pytest.mark.parametrize("seed", range(4))
@pytest.mark.extra_tools
def test_special_characters_are_escaped_in_every_output_format(lab, binaries, tmp_path, seed):
    chance = random.Random(seed)
    check = "HTTP_GET {\n url {\n path /URL\n status_code 200\n }\n retry 0\n warmup 0\n }"
    text = config.whole(config.instance("advert_int 0.1", "no_such_keyword # COMMENT", config.block("virtual_ipaddress", "10.9.0.100"),
                                        name="NAME"), service("192.0.2.1 80", check, "127.0.1.1:8001")).encode()
    text = re.sub(b"NAME|COMMENT|URL", lambda _: random_text(chance), text)
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    try:
        node, program = balancer.node, Operator(binaries["ours"], tmp_path).program
        balancer.serve("127.0.1.1", b"HTTP/1.0 500 %s\r\nX: %s\r\n\r\n%s" % (random_text(chance), random_text(chance), random_text(chance)))
        file = tmp_path / "lb1.conf"
        file.write_bytes(text)
        balancer.start(text.decode(errors="surrogateescape"), OPTIONS)
        node.daemon.wait_logged(r"z\) Entering MASTER STATE")
        node.daemon.wait_logged("Removing service")
        ask = (program, "-s", node.namespace.path(SOCKET))
        for words in (("show", "-a"), ("show", "--csv"), ("health",), ("servers",), ("events",), ("reload", "--dry-run")):
            assert "".join(output(*ask, *words))
        for words in (("show",), ("health",), ("servers",), ("events",), ("reload", "--dry-run")):
            assert [json.loads(line) for line in output(*ask, "--json", *words)[0].splitlines()]
        subprocess.run(["promtool", "check", "metrics"], input=output(*ask, "metrics")[0], text=True, check=True)
        output(*ask, "report", tmp_path / "report")
        assert [json.loads(line) for line in (tmp_path / "report").read_bytes().decode().splitlines()]
        with node.namespace.network():
            assert "500" in output(program, "try", file, "192.0.2.1:80", "127.0.1.1:8001")[0]
        assert not CONTROL.search("".join(node.daemon.log))
    finally:
        balancer.kernel.close()
    assert "no_such_keyword" in output(binaries["ours"], "--check", file)[0]
    for command in ((binaries["ours"], "--check=json"), (binaries["ours"], "--check=sarif"), (program, "simulate", "--json")):
        assert json.loads(output(*command, file)[0])
    assert output(program, "simulate", file)[0]
    output(program, "simulate", f"--svg={tmp_path}/picture.svg", file)
    xml.dom.minidom.parse(str(tmp_path / "picture.svg"))
