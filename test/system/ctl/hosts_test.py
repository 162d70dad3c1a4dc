"""`keepalivedctl -H` with check, events and doctor, over OpenSSH. The operator types on lb1, which has no sshd."""

import csv
import json
import re
import shutil

import pytest

from lab import config, keepalived, ssh_site
from lab.daemon import BINARY, CONFIG, OPTIONS
from lab.terminal import shown_on_a_terminal
from system.support import old_keepalived, ssh_cluster
from system.support.doctor_setups import MODES
from system.support.ssh_cluster import CTL

pytestmark = [pytest.mark.extra_tools, pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle()))]
VIP = "10.9.0.100"
FILE = """global_defs {
    vrrp_version 3
}
vrrp_instance VI_1 {
    state BACKUP
    interface eth0
    virtual_router_id 51
    advert_int 0.3
    @lb1 priority 150
    @^lb1 priority 100
    virtual_ipaddress {
        10.9.0.100/24
    }
}
"""


class Cluster(ssh_cluster.Cluster):
    def start(self, *texts):
        super().start(*(texts or [FILE] * len(self.nodes)))


@pytest.fixture
def pair(lab, binaries):
    return Cluster(lab, binaries, "ours", "ours")


def test_check_passes_one_file_that_each_node_reads_with_its_own_id(pair):
    pair.start()
    status, text, remarks = pair.ctl("lb1,lb2", "check")
    assert (status, re.findall(r"\[[a-z-]+\]", text), remarks) == (0, ["[nothing-tracked]"], "")


def test_check_compares_nested_includes_under_the_names_of_the_hosts(pair):
    for node, vrid in zip(pair.nodes, (52, 53)):
        node.namespace.write("/run/lab/conf.d/a b.conf", "include ../more/{x,y}.inc\n")
        node.namespace.write("/run/lab/more/y.inc", config.instance("advert_int 0.3", config.block("virtual_ipaddress", "10.9.0.101"),
                                                                    name="VI_2", vrid=vrid))
    pair.start(*[FILE + "include conf.d/*.conf\n"] * 2)
    status, text, _ = pair.ctl("lb1,root@lb2", "check")
    assert status == 1 and re.search(r"^lb2:/run/lab/conf.d/../more/y.inc:\d+:\d+: error: ", text, re.MULTILINE), text
    assert "virtual_router_id 53, but 52 on lb1" in text, text
    status, text, _ = pair.ctl("lb1,lb2", "check", "--json")
    assert status == 1 and json.loads(text)["summary"]["errors"] == 1 and "lb1:/run/lab/conf.d/../more/y.inc" in text


def test_check_fails_for_a_script_that_only_the_other_host_lacks(pair):
    pair.start()
    pair.origin.namespace.write("/run/lab/check", "#!/bin/sh\n", 0o755)
    text = FILE.replace("vrrp_version 3", "vrrp_version 3\nscript_user root\nenable_script_security")
    text = config.block("vrrp_script web", "script /run/lab/check") + text.replace("state BACKUP", "track_script {\nweb\n}")
    for node in pair.nodes:
        node.namespace.write(CONFIG, text)
    status, text, remarks = pair.ctl("lb1,lb2", "check")
    assert status == 1 and "on lb2, the check fails" in remarks and "on lb1" not in remarks, remarks
    assert re.findall(r"(?m)^(lb\d):\S+ warning: .*/run/lab/check.*\n.*script /run/lab/check\n +\^~+\n", text) == ["lb2"], text


def test_check_shows_a_warning_that_only_the_host_can_give(pair):
    pair.start()
    for node in pair.nodes:
        node.namespace.write(CONFIG, FILE.replace(VIP, "10.9.0.2"))
    findings = json.loads(pair.ctl("lb1,lb2", "check", "--json")[1])["findings"]
    assert [(one["file"], one["line"]) for one in findings if one["id"] == "vip-is-only-address"] == [(f"lb2:{CONFIG}", 12)], findings


def test_show_has_the_version_of_each_node_and_the_health_of_all(pair):
    pair.start()
    pair.rewrite_answers(pair.nodes[1], r's/"daemon":\{"version":"[^"]*"/"daemon":{"version":"0.0.9"/')
    assert re.search(r"\nversions: lb1 [\d.]+, lb2 0.0.9\n$", pair.ctl("lb1,lb2,away", "show")[1])
    page = json.loads(pair.ctl("lb1,lb2,away", "show", "--json")[1])
    assert ([node["version"] for node in page["nodes"][1:]], page["health"]) == (["0.0.9", None], "warning")


@pytest.mark.parametrize("shell", ["fish", "tcsh"])
def test_the_login_shell_need_not_be_a_posix_shell(pair, shell):
    if not shutil.which(shell):
        pytest.skip(f"{shell} is not installed")
    pair.start()
    pair.nodes[1].namespace.write("/etc/passwd", f"root:x:0:0::/:{shutil.which(shell)}\nsshd:x:99:99::/run/sshd:/bin/false\n")
    results = [pair.ctl("lb1,lb2", command) for command in ("health", "events", "check", "doctor", "reload")]
    assert [(status, remarks) for status, _, remarks in results] == [(0, "")] * 5, results


@pytest.mark.parametrize("command", ["health", "reload"])
@pytest.mark.parametrize(("redirection", "limit"), [("", "64 MiB on standard output"), (">&2", "1 MiB on standard error")])
def test_a_node_that_prints_without_end_is_named_with_the_limit(pair, command, redirection, limit):
    pair.start(FILE)
    pair.origin.namespace.write(f"{ssh_site.BIN}/ssh", f"#!/bin/sh\nexec yes {redirection}\n", 0o755)
    status, text, _ = pair.ctl("lb1,lb2", command)
    assert status == 1 and f"it has printed more than {limit}" in text, text


@pytest.mark.parametrize("redirection", ["2>/dev/null", "2>&1"])
def test_a_login_may_redirect_standard_error(pair, redirection):
    pair.start()
    pair.nodes[1].namespace.write(f"{ssh_site.HOME}/.bashrc", f"exec {redirection}\n")
    assert [pair.ctl("lb1,lb2", command)[0] for command in ("health", "check")] == [0, 0]


def test_a_key_with_a_forced_command_suffices_for_health(pair):
    pair.start()
    allowed = pair.nodes[1].namespace.path(f"{ssh_site.HOME}/key.pub")
    allowed.write_text('command="keepalivedctl show --json" ' + allowed.read_text())
    assert pair.ctl("lb1,lb2", "health") == (0, "OK, 1 address has one master\n", "")


def test_check_reads_the_default_file_of_a_node_whose_daemon_is_stopped(pair):
    pair.start(FILE)
    pair.nodes[1].namespace.write("/etc/keepalived/keepalived.conf", FILE.replace("id 51", "id 52"))
    status, text, remarks = pair.ctl("lb1,lb2", "check")
    assert status == 1 and "lb2:/etc/keepalived/keepalived.conf" in text and "keepalived is not running" in remarks


def test_events_are_merged_by_time(pair):
    pair.start()
    pair.origin.run(CTL, "failover")
    status, text, remarks = pair.ctl("lb1,lb2", "events")
    assert (status, remarks) == (0, "")
    moves = re.findall(r"^[\d:.]+  (lb\d)  VI_1 +(BACKUP -> MASTER|MASTER -> BACKUP)", text, re.MULTILINE)
    assert moves == [("lb1", "BACKUP -> MASTER"), ("lb2", "BACKUP -> MASTER"), ("lb1", "MASTER -> BACKUP")], text
    events = [json.loads(line) for line in pair.ctl("lb1,lb2", "events", "--json")[1].splitlines()]
    assert {event["node"] for event in events} == {"lb1", "lb2"} and list(events[0])[:2] == ["id", "at"]
    rows = list(csv.reader(pair.ctl("lb1,lb2", "events", "--csv", "-n", "2")[1].splitlines()))
    assert [(row[5], row[6]) for row in rows] == [(event["text"], event["node"]) for event in events[-2:]]


def test_events_include_those_of_a_node_whose_daemon_is_down(pair):
    pair.start()
    pair.nodes[1].daemon.stop()
    status, text, remarks = pair.ctl("lb1,lb2", "events")
    assert (status, remarks) == (3, "lb2 does not answer: keepalived is not running\n")
    assert "lb1  VI_1" in text and re.search("lb2  keepalived +process +stops", text), text


def test_events_warn_of_clocks_that_differ(pair):
    pair.start()
    pair.rewrite_answers(pair.nodes[1], r's/"time":[0-9.]+/"time":1000/')
    status, text, remarks = pair.ctl("lb1,lb2", "events")
    assert status == 0 and "lb2" in text and re.fullmatch(r"warning: the clock of lb1 is \w+ ahead of that of lb2, .*\n", remarks)


@pytest.mark.parametrize("command", ["check", "events", "doctor"])
def test_nodes_that_are_away_or_run_another_program_are_named_and_the_others_shown(lab, binaries, command):
    cluster = Cluster(lab, binaries, "ours", "ours", "keepalived")
    cluster.start(FILE, FILE, FILE.replace("priority 100", "priority 50\nnopremept"))
    cluster.rewrite_answers(cluster.nodes[1], r's/"daemon":\{"version":"[^"]*"/"daemon":{"version":"0.0.9"/')
    status, text, remarks = cluster.ctl("lb1,lb2,lb3,away", command)
    both = text + remarks
    assert "lb2 runs an older release (0.0.9)" in both and "lb3 runs keepalived" in both, both
    assert "away cannot be reached: ssh: connect to host" in both and "nothing wrong" not in both, both
    shown = {"check": f"lb3:{CONFIG}", "events": "lb1  VI_1", "doctor": "lb1: the daemon's health"}[command]
    assert status == (1 if command == "check" else 3) and all(word in text for word in shown.split(": ")), both


@pytest.mark.parametrize("mode", MODES)
def test_doctor_finds_nothing_between_three_healthy_nodes(lab, binaries, mode):
    protocol, lines = MODES[mode]
    count = 2 if protocol.unicast else 3
    cluster = Cluster(lab, binaries, *["ours"] * count)
    cluster.start(*(config.pair(protocol, node.number, 200 - 50 * node.number, *lines) for node in cluster.nodes))
    for node in cluster.nodes[1:]:
        node.daemon.wait_logged("follows")
    hosts = ",".join(node.name for node in cluster.nodes)
    status, text, _ = cluster.ctl(hosts, "doctor", "--json")
    assert (status, json.loads(text)["findings"]) == (0, []), text
    assert cluster.ctl(hosts, "health")[0] == 0


def test_check_finds_the_release_and_the_file_of_an_old_keepalived_without_running_it(lab, binaries):
    cluster = Cluster(lab, binaries, "ours", "keepalived")
    old, text = cluster.nodes[1], FILE.replace("state BACKUP", 'notify_stop "/bin/true && /bin/true"')
    cluster.start(text)
    old.namespace.write("/run/old/etc/keepalived/keepalived.conf", old_keepalived.SAMPLE)
    old.namespace.write("/etc/keepalived/keepalived.conf", text)
    old_keepalived.start(old, "1.3.5", program="/run/old/sbin/keepalived")
    status, output, _ = cluster.ctl("lb1,lb2", "check")
    assert status == 1 and re.findall(r"(?m)^(\S+):\d+:\d+: error: keepalived 1.3.5", output) == ["lb2:/etc/keepalived/keepalived.conf"]
    assert not old.namespace.path(old_keepalived.WAS_RUN).exists()


def test_doctor_joins_a_node_that_runs_keepalived_and_has_keepalivedctl(lab, binaries):
    cluster = Cluster(lab, binaries, "ours", "ours")
    other = cluster.nodes[1]
    cluster.start(FILE)
    lab.network.namespace.run("nft", "add table bridge site; add chain bridge site c { type filter hook forward priority 0; }; "
                                     "add rule bridge site c ip protocol 112 drop")
    other.start(FILE, OPTIONS, binary=keepalived.IN_NODE).wait_state("MASTER")
    status, text, _ = cluster.ctl("lb1,lb2", "doctor")
    assert status == 1 and "lb2 runs keepalived\n" in text, text
    assert "VI_1: error: lb1 sends adverts, and none reaches lb2's eth0: the network between them drops them" in text
    assert "address-in-use" not in text and "run keepalivedctl doctor" not in text


def test_doctor_says_that_a_third_host_with_the_vip_is_none_of_the_nodes(lab, pair):
    pair.start()
    lab.node("printer").run("ip", "address", "add", f"{VIP}/24", "dev", "eth0")
    status, text, _ = pair.ctl("lb1,lb2", "doctor")
    assert status == 1 and re.search(r"lb1: VI_1: error: .*\[address-in-use\]\n  help: it is none of these nodes", text), text


@pytest.mark.parametrize("name", ["lb1", "root@lb1", "localhost", "10.9.0.1"])
def test_this_host_needs_no_ssh(pair, name):
    pair.start()
    status, text, _ = pair.ctl(f"{name},lb2", "health")
    assert (status, text) == (0, "OK, 1 address has one master\n")


def test_a_node_with_two_names_is_no_second_master(pair):
    pair.start()
    assert pair.ctl("lb1,lb2,10.9.0.1", "health") == (0, "OK, 1 address has one master\n",
                                                      "10.9.0.1 is the same node as lb1, and is left out\n")


@pytest.mark.parametrize("command", ["health", "check", "events", "doctor"])
def test_a_login_script_may_print_text(pair, command):
    pair.start()
    for name in (".bashrc", ".zshenv"):
        pair.nodes[1].namespace.write(f"{ssh_site.HOME}/{name}", "echo Welcome; printf again\n")
    status, _, remarks = pair.ctl("lb1,lb2", command)
    assert (status, remarks) == (0, "")


def test_doctor_fails_if_no_daemon_runs_on_any_node(pair):
    for node in pair.nodes:
        node.namespace.write("/etc/keepalived/keepalived.conf", FILE)
    status, text, _ = pair.ctl("lb1,lb2", "doctor")
    assert status == 1 and "VI_1: error: no node is master: lb1 is not master, lb2 is not master" in text, text


def test_check_claims_success_only_if_every_node_has_passed(pair):
    pair.start(*[FILE.replace("state BACKUP", "track_interface {\nlo\n}")] * 2)

    def shown(hosts):
        return shown_on_a_terminal(pair.origin.namespace.command("env", f"PATH={ssh_site.PATH}", CTL, "-H", hosts, "check"))
    assert shown("lb1,lb2") == "lb1, lb2: no problems found in or between the files\r\n"
    assert "no problems" not in shown("lb1,away") + shown("away")


def test_a_stopped_daemon_is_named_in_spite_of_a_greeting_and_its_old_pid_gets_no_signal(pair):
    pair.start(FILE)
    other = pair.nodes[1]
    for name in (".bashrc", ".zshenv"):
        other.namespace.write(f"{ssh_site.HOME}/{name}", "echo Welcome; echo Beware >&2\n")
    other.namespace.write("/etc/keepalived/keepalived.conf", FILE.replace("interface", "@lb2 interface"))
    other.run("ln", "-s", BINARY, ssh_site.BIN)
    other.run("ln", "-s", "/bin/sleep", "/run/lab/keepalived-exporter")
    other.namespace.launch("sh", "-c", "/run/lab/keepalived-exporter 100 & echo $! >/run/keepalived.pid")
    assert "keepalived is not running" in pair.ctl("lb1,lb2", "health")[1]
    assert pair.ctl("lb1,lb2", "check")[0] == 0
    other.run("sh", "-c", "grep exporter /proc/$(cat /run/keepalived.pid)/cmdline")


def test_doctor_needs_no_keepalivedctl_in_the_search_path_of_sudo(pair):
    pair.start()
    pair.nodes[1].namespace.write(f"{ssh_site.BIN}/id", "#!/bin/sh\necho 1000\n", 0o755)
    pair.nodes[1].namespace.write(f"{ssh_site.BIN}/sudo", '#!/bin/sh\nshift\nPATH=/nowhere\nexec "$@"\n', 0o755)
    status, text, _ = pair.ctl("lb1,lb2", "doctor")
    assert status == 0, text
