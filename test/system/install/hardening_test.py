"""Both programs are built with the compiler's and the linker's protections."""

import pathlib
import re
import subprocess

import pytest

from lab.operator_view import Operator


@pytest.mark.parametrize("name", ("keepalived", "keepalivedctl"))
def test_the_program_is_hardened(binaries, tmp_path, name):
    program = binaries["ours"] if name == "keepalived" else Operator(binaries["ours"], tmp_path).program
    facts = subprocess.run(["readelf", "--wide", "--segments", "--dynamic", "--dyn-syms", program], stdout=subprocess.PIPE,
                           text=True, check=True).stdout
    missing = [word for word in ("GNU_RELRO", "BIND_NOW", "__stack_chk_fail") if word not in facts]
    assert missing == []
    # libstdc++ is linked in, so its checks of an index have no dynamic symbol. This is the text of std::vector's.
    assert b"__n < this->size()" in pathlib.Path(program).read_bytes()
    # A build with sanitizers has no FORTIFY.
    assert re.search(r"__asan_init|__\w+_chk@", facts)
