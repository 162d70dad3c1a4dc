"""Which keepalived the tests run beside: Debian 12 has 2.2.7, and Debian 13 has 2.3.3."""

import functools
import re
import subprocess


@functools.cache
def version(binary):
    output = subprocess.run([binary, "--version"], check=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout
    return tuple(map(int, re.search(r"v(\d+)\.(\d+)\.(\d+)", output).groups()))


def is_2_3(binaries):
    """Whether it is 2.3 or later. Where that behaves differently, the tests expect what 2.3.3 does."""
    return version(binaries["keepalived"]) >= (2, 3)
