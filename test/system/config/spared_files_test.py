"""No file that the daemon writes or removes destroys a configuration, whatever its name is."""

import signal

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG

ADDRESS = config.V3.virtual_address
# The text of this file does not show that it belongs to a configuration.
INCLUDED, INCLUDED_TEXT = "/run/lab/priority", "priority 150\n"
# The daemon does not read this one.
OTHER, OTHER_TEXT = "/run/lab/lb.cfg", "# The other daemon.\n\n" + config.pair(config.V3, 2, 100)


@pytest.fixture(params=[INCLUDED, OTHER])
def file(node, request):
    """The path of a file that has to keep its text."""
    texts = {INCLUDED: INCLUDED_TEXT, OTHER: OTHER_TEXT}
    for path, text in texts.items():
        node.namespace.write(path, text)
    yield request.param
    assert {path: node.namespace.path(path).read_text() for path in texts} == texts


def text_with(*blocks, globals_=()):
    return config.whole(*blocks, config.pair_instance(config.V3, 1, 100, f"include {INCLUDED}"), globals_=globals_)


@pytest.mark.parametrize("keyword", ["reload_check_config", "reload_file"])
def test_a_reload_spares_it(node, file, keyword):
    text = text_with(globals_=(f"{keyword} {file}",))
    node.start(text)
    node.wait_holds(ADDRESS)
    node.namespace.write(CONFIG, text + config.block("static_ipaddress", "198.51.100.1 dev lo"))
    node.daemon.signal(signal.SIGHUP)
    node.lab.watch.poll(lambda: "198.51.100.1" in node.run("ip", "address", "show", "lo"), 20, "the reload")


@pytest.mark.parametrize("keyword, number", [("state_dump_file", signal.SIGUSR1), ("stats_dump_file", signal.SIGUSR2)])
def test_a_dump_spares_it(node, file, keyword, number):
    node.start(text_with(globals_=(f"{keyword} {file}",)))
    node.wait_holds(ADDRESS)
    node.daemon.signal(number)
    node.daemon.wait_logged("which is a configuration file")


def test_init_file_spares_it(node, file):
    node.start(text_with(config.block("track_file flag", f"file {file}", "init_file 0 overwrite")).replace(
        f"include {INCLUDED}", f"include {INCLUDED}\n" + config.block("track_file", "flag")))
    node.wait_holds(ADDRESS)


def test_the_log_file_spares_it(node, file):
    node.start(text_with(), options=("-n", "-l", f"--log-file={file}"))
    node.wait_holds(ADDRESS)


def test_the_log_of_a_test_spares_it(node, file):
    node.namespace.write(CONFIG, text_with("nonsense"))
    output = node.run("sh", "-c", f"{BINARY} --config-test={file} -f {CONFIG} 2>&1; echo $?")
    assert output.split()[-1] == "1" and "is not a log file" in output
