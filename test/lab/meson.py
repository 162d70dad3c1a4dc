"""Reads what Meson has recorded about a configured build directory."""

import json


def introspect(build, what):
    """Returns the list that `meson introspect` prints for `what`, such as "targets" or "tests"."""
    return json.loads((build / f"meson-info/intro-{what}.json").read_text())
