"""keepalivedctl check and reload exit with 0 only if nothing is lost."""

import json
import signal

import pytest

from lab import config
from lab.balancer import Balancer
from lab.daemon import BINARY, CONFIG, OPTIONS
from lab.namespace import signal_each
from system.support.keepalivedctl import CTL, Command, ctl, ctl_beside
from system.support.status_setups import MASTER, started

SCRIPT = "/run/checks/ok"
NOBODY = 65534
SECURE = config.block("global_defs", "enable_script_security", "script_user root")
CHECKED = (SECURE + config.block("vrrp_script chk", f'script "{SCRIPT} sesame"', "interval 1")
           + config.pair(config.V3, 1, 200, config.block("track_script", "chk")))


def install_script(node):
    node.run("install", "-D", "/bin/true", SCRIPT)


@pytest.fixture
def node(lab, binaries):
    made = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})
    install_script(made)
    return made


def reload_events(node):
    return [event["text"] for event in map(json.loads, ctl(node, "events", "--json")[1].splitlines())
            if event["kind"] == "reload"]


def assert_refused(node, cause):
    """A reload and a dry run print the same findings and reason. Returns the findings."""
    (dry_status, _, dry), (status, _, error) = ctl(node, "reload", "--dry-run"), ctl(node, "reload")
    assert (dry_status, status) == (1, 1)
    findings, reason = dry.split("keepalivedctl: Reload refused: ")
    assert cause in reason and "sesame" not in error
    assert error == findings + reason + "refused: the configuration that ran before still runs\n"
    node.lab.watch.poll(lambda: any(cause in text for text in reload_events(node)), 5, "the event names the cause")
    return findings


@pytest.mark.parametrize("change, kind", (
    ((SCRIPT, SCRIPT + "x"), "script-not-found"), (("script_user root", "script_user nemo"), "unknown-user"),
    (("interface eth0", "interface eth9"), "unknown-interface")))
def test_check_without_a_file_fails_for_what_the_host_lacks(node, change, kind):
    started(node, CHECKED)
    assert ctl(node, "check") == (0, "", "")
    node.namespace.write(CONFIG, CHECKED.replace(*change))
    assert node.run("sh", "-c", f"{BINARY} -t -f {CONFIG} 2>/dev/null || echo fails") == "fails\n"
    for words, user in ((("check",), 0), (("check", "--json"), 0), (("check",), NOBODY)):
        status, output, error = ctl(node, *words, user=user)
        assert status == 1 and kind in output and error.endswith(f"this host lacks what the file needs: {kind}\n")
    assert ctl(node, "check", CONFIG)[0] == 0


def test_check_and_doctor_use_the_environment_of_the_daemon(node):
    started(node, MASTER.replace("eth0", "${_ENV LINK}"), prefix=("env", "LINK=eth0")).wait_state("MASTER")
    assert ctl(node, "check") == (0, "", "")
    assert json.loads(ctl(node, "doctor", "--json")[1])["findings"] == []


def test_check_finds_a_program_that_is_only_in_the_path_of_a_service(node):
    started(node, CHECKED.replace(SCRIPT, "true"))
    node.run("env", "PATH=/nowhere", CTL, "check")


@pytest.mark.parametrize("retire", ("rm", "sed -i s/^/#/"))
def test_a_reload_accepts_an_include_that_was_retired(node, retire):
    node.namespace.write("/run/lab/part.conf", config.block("static_ipaddress", "10.9.0.77/24 dev eth0"))
    started(node, MASTER + "include /run/lab/part.conf\n")
    node.wait_holds("10.9.0.77")
    node.run(*retire.split(), "/run/lab/part.conf")
    assert ctl(node, "check")[0] == ctl(node, "reload")[0] == 0
    node.wait_lacks("10.9.0.77")


@pytest.mark.parametrize("slip, cause", (
    ("chmod +x /run/lab/part.conf", "which is executable"),
    (f"sed -i s/part.conf/prat.conf/ {CONFIG}", "while a new include line matches nothing"),
    (f"""sed -i 's|/run/lab/part.conf|"&"|' {CONFIG}""", "while a new include line matches nothing")))
def test_a_reload_loses_an_included_file_with_statements_only_by_force(node, slip, cause):
    node.namespace.write("/run/lab/part.conf", config.block("static_ipaddress", "10.9.0.77/24 dev eth0"))
    started(node, MASTER + "include /run/lab/part.conf\n")
    node.wait_holds("10.9.0.77")
    node.run("sh", "-c", slip)
    status, _, error = ctl(node, "reload")
    assert status == 1 and f"would lose the statements of /run/lab/part.conf, {cause}" in error
    assert ctl(node, "reload", "--force")[0] == 0
    node.wait_lacks("10.9.0.77")


@pytest.mark.parametrize("deploy", (
    f"cp -r r1 r2; sed -i s/77/78/ r2/parts/one.conf; sed -i s/r1/r2/ {CONFIG}",
    f"cat r1/parts/one.conf >> {CONFIG}; sed -i s/parts/empty/ {CONFIG}",
    f"sed -i /parts/d {CONFIG}; rm r1/more/two.conf",
    "chmod +x r1/more/two.conf"), ids=("next release", "inlined", "two deletions", "executable comment"))
def test_a_reload_accepts_other_changes_after_which_an_include_reads_nothing(node, deploy):
    node.namespace.write("/run/lab/r1/parts/one.conf", config.block("static_ipaddress", "10.9.0.77/24 dev eth0"))
    node.namespace.write("/run/lab/r1/more/two.conf", "# nothing yet\n")
    started(node, MASTER + "".join(f"include /run/lab/r1/{name}/*.conf\n" for name in ("parts", "more", "local")))
    node.run("sh", "-ec", f"cd /run/lab; {deploy}")
    status, _, error = ctl(node, "reload")
    assert status == 0, error


def test_a_reload_accepts_an_include_line_that_was_deleted(node):
    node.namespace.write("/run/lab/part.conf", config.block("static_ipaddress", "10.9.0.77/24 dev eth0"))
    unmatched = "include /run/lab/conf.d/*.conf\n"
    started(node, MASTER + unmatched + "include /run/lab/part.conf\n")
    node.namespace.write(CONFIG, MASTER + unmatched)
    assert ctl(node, "reload")[0] == 0


def test_check_does_not_fail_for_a_script_that_only_its_caller_cannot_see(node):
    node.run("chmod", "700", "/run/checks")
    started(node, CHECKED)
    status, output, _ = ctl(node, "check", user=NOBODY)
    assert status == 0 and "[hidden-script]" in output


@pytest.mark.parametrize(("mode", "status"), (("700", 0), ("600", 1)))
def test_check_does_not_fail_for_a_script_that_only_its_caller_cannot_run(node, mode, status):
    started(node, CHECKED.replace(SECURE, ""))
    node.run("chmod", mode, SCRIPT)
    assert ctl(node, "check", user=NOBODY)[0] == status


def test_check_does_not_fail_for_an_interface_that_the_daemon_will_create(node):
    started(node, MASTER)
    for line, name, status in ("use_vmac", "vrrp.51", 0), ("use_vmac web", "web", 0), ("use_vmac web", "vrrp.51", 1):
        node.namespace.write(CONFIG, config.pair(config.V3, 1, 200, line, config.block("virtual_routes", f"10.8.0.0/16 dev {name}")))
        assert ctl(node, "check")[0] == status


def test_check_looks_for_interfaces_in_the_namespace_of_the_daemons_option(node):
    node.namespace.add_named_network("inner")
    node.run("ip", "-n", "inner", "link", "add", "inner0", "type", "veth", "peer", "name", "inner1")
    started(node, MASTER.replace("eth0", "inner0"), options=(*OPTIONS, "--namespace", "inner"))
    assert ctl(node, "check")[0] == ctl(node, "check", user=NOBODY)[0] == 0
    node.namespace.write(CONFIG, MASTER)
    assert ctl(node, "check")[0] == 1


@pytest.mark.parametrize("feature, keyword, options", (("snmp", "enable_snmp_vrrp", ()), ("snmp", "", ("--snmp",)),
                                                       ("dbus", "enable_dbus", ())))
def test_check_fails_exactly_if_the_build_lacks_a_configured_feature(node, feature, keyword, options):
    lacks = f"--enable-{feature}" not in node.run("sh", "-c", f"{BINARY} --version 2>&1")
    started(node, config.block("global_defs", keyword) + MASTER, options=(*OPTIONS, *options))
    status, output, _ = ctl(node, "check")
    assert (status, "[feature-missing]" in output) == (int(lacks), lacks)


@pytest.mark.parametrize("spoil, kind", (
    (f"sed -i s,{SCRIPT},{SCRIPT}x, {CONFIG}", "script-not-found"), (f"chmod -x {SCRIPT}", "script-not-executable"),
    (f"sed -i 's/script_user root/script_user nemo/' {CONFIG}", "unknown-user"), (f"chmod o+w {SCRIPT}", "script-unsafe"),
    (f"rm {SCRIPT}; echo '#!/nowhere' >{SCRIPT}; chmod 755 {SCRIPT}", "interpreter-not-found")))
def test_a_reload_loses_a_running_script_only_by_force(node, spoil, kind):
    started(node, CHECKED).wait_state("MASTER")
    node.run("sh", "-c", spoil)
    findings = assert_refused(node, "would lose the check chk of VI_1")
    assert f"[{kind}]" in findings and "^~" in findings and "help: " in findings
    assert ctl(node, "reload", "--dry-run", "--force")[0] == ctl(node, "reload", "--force")[0] == 0
    assert ctl(node, "reload")[0] == 0


def test_a_reload_accepts_a_check_that_was_deleted(node):
    started(node, CHECKED)
    node.namespace.write(CONFIG, MASTER)
    assert ctl(node, "reload") == (0, "reloaded\n", "")


def test_a_reload_keeps_a_running_misc_check(lab, binaries, tmp_path):
    balancer = Balancer(lab, binaries["ours"], tmp_path, {CTL: ctl_beside(binaries["ours"])})
    install_script(balancer.node)
    server = config.block("real_server 127.0.0.2 80", config.block("MISC_CHECK", f"misc_path {SCRIPT}"))
    text = SECURE + config.block("virtual_server 192.0.2.1 80", "lb_algo rr", "lb_kind NAT", "protocol TCP", server)
    balancer.start(text).wait_logged("Startup complete")
    balancer.node.namespace.write(CONFIG, text.replace(SCRIPT, SCRIPT + "x"))
    assert ctl(balancer.node, "check")[0] == 1
    assert_refused(balancer.node, "would lose a MISC_CHECK of real_server 127.0.0.2 80")


@pytest.mark.parametrize("emptied, text", ((CONFIG, ""), (CONFIG, "# nothing\n\n"), ("/run/lab/part.conf", "")))
def test_an_empty_file_is_applied_only_by_force_or_a_signal(lab, node, emptied, text):
    node.namespace.write("/run/lab/part.conf", MASTER)
    started(node, SECURE + "include /run/lab/part.conf\n").wait_state("MASTER")
    node.namespace.write(emptied, text)
    assert_refused(node, "the new configuration is empty")
    assert node.daemon.states() == ["BACKUP", "MASTER"]
    assert ctl(node, "reload", "--dry-run", "--force")[0] == 0
    node.daemon.signal(signal.SIGHUP)
    node.daemon.wait_logged("Reload complete")
    assert ctl(node, "reload")[0] == 0


def test_the_event_of_a_refusal_names_the_cause_and_quotes_no_value(lab, node):
    started(node)
    node.namespace.write(CONFIG, MASTER.replace("priority 200", "priority much"))
    assert "^~~~" in assert_refused(node, "the new configuration has 1 error")
    line = MASTER[:MASTER.index("priority")].count("\n") + 1
    assert reload_events(node) == [f"refused: the new configuration has 1 error (bad-number in line {line})"]
    node.namespace.write(CONFIG, MASTER.replace("eth0", "eth9"))
    status, _, error = ctl(node, "reload")
    assert status == 1 and "[unknown-interface]" in error and error.count("refused") == 1
    lab.watch.poll(lambda: "refused: interface eth9 of" in reload_events(node)[-1], 5, "the event names the interface")


@pytest.mark.parametrize("block", (config.block("virtual_routes", "10.24.0.0/16 dev eth0 table nonsense"),
                                   config.block("virtual_ipaddress_excluded", "10.9.0.101/24 dev eth0:1")))
def test_a_reload_applies_an_error_of_this_host_only_by_force(node, block):
    started(node).wait_state("MASTER")
    node.namespace.write(CONFIG, config.pair(config.V3, 1, 200, block))
    assert "error: " in assert_refused(node, "the new configuration has 1 error")
    assert ctl(node, "reload", "--force")[0] == 0
    assert ctl(node, "reload")[0] == 0, "the error is no longer new"


def test_a_reload_that_a_stop_cancels_does_not_say_that_the_old_configuration_runs(node):
    node.start(CHECKED)
    node.daemon.wait_state("MASTER")
    signal_each((node.daemon.child(),), signal.SIGSTOP)
    # Without --force, a child that hangs prevents the reload.
    command = Command(node, "reload", "--force")
    node.daemon.wait_logged("Reloading", 30)
    node.daemon.signal(signal.SIGTERM)
    status, text = command.result()
    assert status == 1 and text.endswith("The reload is cancelled, because the daemon stops\n"), text
