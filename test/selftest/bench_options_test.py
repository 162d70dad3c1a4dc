"""A bench measures only an optimised daemon."""

import json
import subprocess

import pytest

from bench import common
from lint import tree

BENCHES = sorted(path.name for path in tree.scripts(".py", "python3") if path.parent.name == "bench" and not path.suffix)


def daemon_in(build, **options):
    """Returns the daemon of a build directory with these Meson options; without any, an installed daemon."""
    (build / "daemon").mkdir()
    (build / "daemon/keepalived").touch(0o755)
    if options:
        (build / "meson-info").mkdir()
        rows = [{"name": name, "value": value} for name, value in options.items()]
        (build / "meson-info/intro-buildoptions.json").write_text(json.dumps(rows))
    return str(build / "daemon/keepalived")


def refusal(bench, daemon):
    done = subprocess.run([tree.ROOT / "test/bench" / bench, "--daemon", daemon], capture_output=True, text=True, check=False)
    assert done.returncode == 2, done.stdout + done.stderr
    return done.stderr


def test_each_bench_refuses_the_build_of_the_demo(tmp_path):
    daemon = daemon_in(tmp_path, optimization="g", b_sanitize="none")
    assert BENCHES and [bench for bench in BENCHES if "is not an optimised build" not in refusal(bench, daemon)] == []


def test_a_bench_refuses_a_build_with_sanitizers(tmp_path):
    assert "is not an optimised build" in refusal("start", daemon_in(tmp_path, optimization="2", b_sanitize="address"))


def test_a_bench_says_how_to_build_a_missing_daemon(tmp_path):
    assert "build it with: CXX=$(contrib/tools/compiler) meson setup build-optimized" in refusal("start", tmp_path / "daemon/keepalived")


@pytest.mark.parametrize("options", [{"optimization": "s", "b_sanitize": "none"}, {}], ids=["optimised", "installed"])
def test_a_bench_accepts_a_daemon_that_is_built_for_use(tmp_path, options):
    daemon = daemon_in(tmp_path, **options)
    assert common.optimized_daemon(daemon) == daemon
