"""The dump files and --dump-conf: what monitoring reads is keepalived's, byte for byte."""

import json
import pathlib
import re
import signal
import stat

import pytest

from lab import config, dumps, keepalived
from lab.balancer import CHECKERS, Balancer, service, tcp
from lab.daemon import OPTIONS
from lab.laboratory import Laboratory
from lab.namespace import children
from lab.operator_view import Operator
from system.support.dump_cases import ADDRESS, CASES, EVERYTHING

JSON_SIGNAL, CLEAR_SIGNAL = signal.SIGRTMIN + 2, signal.SIGRTMAX - 1
FILES = (dumps.PARENT, dumps.DATA, dumps.STATS, dumps.JSON)
# The form is that of 2.2.7, to which later versions add lines.
OTHER_FORM = "the keepalived on this machine is not 2.2.7"


def dumped(node, files=FILES):
    """The texts of the files, once they are complete."""
    for number in dumps.SIGNALS:
        node.daemon.signal(number)
    return [wait_file(node, path) for path in files]


def wait_file(node, path):
    file = node.namespace.path(path)
    node.lab.watch.poll(lambda: file.exists() and dumps.is_complete(path, file.read_text()), 10, f"{path} written", 0.02)
    return file.read_text()


def derived_address(node):
    """The link-local address that the kernel derives from the random hardware address."""
    return re.search(r"fe80::\S*ff:fe\S+", node.run("ip", "addr", "show", "eth0"))


def start_case(lab, binary, case, options=OPTIONS):
    """With addresses that are the same in every run."""
    node = lab.node("a", binary)
    node.run("sh", "-c", "ip link set lo up && ip link set eth0 address 02:00:00:00:00:01")
    lab.watch.poll(lambda: derived_address(node), 10, "the kernel's own link-local address", 0.02)
    node.run("ip", "addr", "del", derived_address(node)[0], "dev", "eth0")
    if case.peer:
        lab.node("b", binary).start(case.peer)
        lab.wait_master("b")
    node.start(case.text, options=options)
    for address in case.addresses:
        node.wait_holds(address, 20)
    return node


def dumps_of(binary, case):
    files = (*FILES, dumps.BFD) if "bfd_instance" in case.text else FILES
    with Laboratory() as lab:
        node = start_case(lab, binary, case)
        # The first announcements follow the addresses, and the dump shows when they were sent.
        lab.wait_adverts(2 * len(case.addresses), "a")
        return dict(zip(files, map(dumps.masked, dumped(node, files))))


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_the_dumps_match_keepalived_byte_for_byte(binaries, case):
    if keepalived.is_2_3(binaries):
        pytest.skip(OTHER_FORM)
    theirs, ours = dumps_of(binaries["keepalived"], case), dumps_of(binaries["ours"], case)
    differences = [f"{path}\n{dumps.difference(theirs[path], ours[path])}" for path in theirs if theirs[path] != ours[path]]
    assert not differences, "\n".join(differences)


@pytest.mark.parametrize("static, shown", (("10.30.0.1/24", "lo"), ("10.30.0.1/24 dev lo", "eth0")))
def test_the_dump_names_the_default_interface_only_if_an_address_uses_it(subject, static, shown):
    subject.start(config.whole(config.block("static_ipaddress", static), config.pair_instance(config.V3, 1, 100),
                               globals_=("default_interface lo",))).wait_state("MASTER")
    assert f" Default interface = {shown}\n" in dumped(subject, (dumps.DATA,))[0]


def dump_with_script(node, command):
    node.run("sh", "-ec", "mkdir /run/lab/real; cp /usr/bin/true /run/lab/real/check; ln -s real /run/lab/link;"
             "ln -s real/check /run/lab/alias")
    script = config.block("vrrp_script chk", f'script "{command} word"')
    instance = config.pair_instance(config.V3, 1, 100, config.block("track_script", "chk"))
    node.start(config.whole(script, instance, globals_=("script_user root",))).wait_state("MASTER")
    return dumped(node, (dumps.DATA,))[0]


@pytest.mark.parametrize("command, shown", (("true", "/usr/bin/true"), ("/run/lab/link/check", "/run/lab/real/check")))
def test_the_dump_has_the_resolved_path_of_a_script(node, command, shown):
    assert f"   Command = '{shown}' 'word'\n" in dump_with_script(node, command)


def test_the_dump_has_the_configured_name_of_a_script_that_is_a_link(node):
    assert "   Command = '/run/lab/alias' 'word'\n" in dump_with_script(node, "/run/lab/alias")


def logged_dump(binary, case):
    """keepalived logs before its instances run, so the lines about states are omitted."""
    with Laboratory() as lab:
        log = start_case(lab, binary, case, (*OPTIONS, "--dump-conf")).daemon.log
        lab.watch.until(lambda: any("weight" in line for line in log[-200:]) and " Name = eth0" in log, 10, "the dump in the log")
        lab.wait_adverts(2, "a")
        lines = [line for line in log if re.match(" {1,5}\\S|-+<", line) and not re.search("Sync Group|Num member", line)]
        return dumps.masked("\n".join(lines))


def test_dump_conf_logs_what_keepalived_logs(binaries):
    if keepalived.is_2_3(binaries):
        pytest.skip(OTHER_FORM)
    theirs, ours = (logged_dump(binaries[kind], CASES["everything"]) for kind in ("keepalived", "ours"))
    assert theirs == ours, dumps.difference(theirs, ours)


def test_dump_conf_logs_again_at_a_reload(node):
    node.start(config.pair(config.V3, 1, 100), options=(*OPTIONS, "-d"))
    node.daemon.wait_logged("^   Priority = 100$")
    node.reload(config.pair(config.V3, 1, 120))
    node.daemon.wait_logged("^   Priority = 120$")


def test_dump_conf_logs_the_virtual_servers(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path)
    try:
        daemon = balancer.start(service("192.0.2.1 80", tcp(), "127.0.1.1:8001"), (*CHECKERS, "-d"))
        daemon.wait_logged("^------< LVS Topology >------$")
        daemon.wait_logged("Keepalive method = TCP_CHECK")
    finally:
        balancer.kernel.close()


def test_the_dump_lists_fault_reasons_after_the_lines_that_keepalived_writes(node):
    node.start(config.pair(config.V3, 1, 100, "unicast_fault_no_peer"))
    node.daemon.wait_state("FAULT")
    (data,) = dumped(node, [dumps.DATA])
    assert data.split(dumps.COUNTERS)[1].startswith(" Counters of VI_1\n   Fault reasons = ")


def test_the_version_line_can_be_parsed_as_the_ansible_role_parses_it(subject):
    """The Ansible role for keepalived reads it so."""
    line = subject.run("sh", "-c", "/run/lab/keepalived -v 2>&1").splitlines()[0]
    assert re.fullmatch(r"\d+\.\d+\.\d+", re.sub(r"^Keepalived v(.*) .*$", r"\1", line))


def test_asking_for_the_status_adds_no_process_called_keepalived(node, binaries, tmp_path):
    node.start(config.pair(config.V3, 1, 100))
    node.wait_holds(ADDRESS)
    assert "VI_1" in Operator(binaries["ours"], tmp_path).ask(node)[1]
    # A side process, such as the one that compares the configuration with its files, may not have ended yet.
    node.lab.watch.poll(lambda: len(children(node.daemon.pid)) == 2, 5, "only the permanent processes are left")
    names = [pathlib.Path(f"/proc/{pid}/comm").read_text().strip() for pid in children(node.daemon.pid)]
    assert sorted(names) == ["keepalived", "vrrp_status"]


def test_the_json_dump_is_one_line_without_blanks(subject):
    subject.start(config.pair(config.V3, 1, 100))
    subject.wait_holds(ADDRESS)
    subject.daemon.signal(JSON_SIGNAL)
    (line,) = wait_file(subject, FILES[3]).splitlines()
    assert line.startswith('[{"data":{"iname":"VI_1","dont_track_primary":0,') and ',"state":2,' in line


def test_passwords_are_masked(node):
    node.start(EVERYTHING)
    node.wait_holds("10.9.0.102", 20)
    assert not any("s3cr" in text for text in dumped(node))


def test_statistics_count_and_can_be_cleared(subject):
    subject.start(config.pair(config.V3, 1, 100))
    subject.wait_holds(ADDRESS)
    # The VIP comes before the counter rises.
    subject.lab.wait_adverts(3, subject.name)
    subject.daemon.signal(CLEAR_SIGNAL)
    assert re.search(r"Became master: 1\n", wait_file(subject, FILES[2]))
    subject.namespace.path(FILES[2]).unlink()
    subject.daemon.signal(signal.SIGUSR2)
    assert re.search(r"Became master: 0\n", wait_file(subject, FILES[2]))


def test_dumps_are_readable_only_by_root_and_follow_no_symlink(node):
    node.namespace.write("/run/lab/precious", "precious")
    for path in FILES:
        node.run("ln", "-s", "/run/lab/precious", path)
    node.start(config.pair(config.V3, 1, 100))
    node.wait_holds(ADDRESS)
    for number in (signal.SIGUSR1, signal.SIGUSR2, JSON_SIGNAL):
        node.daemon.signal(number)
    for path in FILES:
        file = node.namespace.path(path)
        node.lab.watch.until(lambda file=file: not file.is_symlink() and file.exists(), 5, f"{path} written")
        assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert node.namespace.path("/run/lab/precious").read_text() == "precious"


def test_dumps_are_written_to_the_configured_paths(node):
    node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=(
        "state_dump_file /run/lab/state.txt", "stats_dump_file /run/lab/stats", "json_dump_file /run/lab/all.json")))
    node.wait_holds(ADDRESS)
    for number in (signal.SIGUSR1, signal.SIGUSR2, JSON_SIGNAL):
        node.daemon.signal(number)
    for path in ("/run/lab/state.txt", "/run/lab/state_parent.txt", "/run/lab/stats", "/run/lab/all.json"):
        wait_file(node, path)


def test_json_version_2_includes_tracked_processes(node):
    text = EVERYTHING.replace("router_id lab", "router_id lab\n    json_version 2")
    node.start(text)
    node.wait_holds(ADDRESS)
    node.daemon.signal(JSON_SIGNAL)
    shown = json.loads(wait_file(node, FILES[3]))
    assert [one["data"]["iname"] for one in shown["vrrp"]] == ["VI_0", "VI_2", "VI_3", "VI_4"]
    assert shown["track_process"][0]["process"] == "sleep"
