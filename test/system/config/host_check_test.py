"""When a check judges a file by the local host, and the lines that contrib/docs/check.md has for other tools."""

import re
import subprocess

import pytest

from lab import guide

PAGE = guide.page("check.md")
OWN_FILE = "/etc/keepalived/keepalived.conf"
NO_START = "the daemon would not start on this host with this file"
FILE = """vrrp_instance site {
    interface eth0
    virtual_router_id 51
    nopreempt
    virtual_ipaddress {
        192.0.2.10/24
    }
}
"""


@pytest.fixture
def host(lab, binaries):
    return guide.installed_host(lab, "lb1", "192.0.2.1/24", binaries["ours"])


def run(host, command, mode=0o644, **files):
    """Returns the exit status and the output of a command in a directory that has each file as NAME.conf."""
    for name, text in files.items():
        host.namespace.write(f"/tmp/{name}.conf", text, mode)
    done = subprocess.run(host.namespace.command("sh", "-c", f"cd /tmp; {command} 2>&1"), capture_output=True, text=True, timeout=60)
    return done.returncode, done.stdout


def shown(key):
    return re.search(rf"^ +{key}: (.*)", PAGE, re.MULTILINE)[1].strip('"')


@pytest.mark.parametrize("line, finding, status", [
    ("interface eth9", "unknown-interface", 1),
    ("notify /missing", "notify-not-found", 1),
    ("unicast_src_ip 192.0.2.2\nunicast_peer {\n192.0.2.3\n}", "foreign-source", 1),
    ("priorty 5", "unknown-keyword", 1),
    ("notify /bin/true", "script-security-off", 0)])
def test_the_line_for_ansible_fails_for_what_the_host_lacks_and_passes_other_warnings(host, line, finding, status):
    got, text = run(host, shown("validate") % "new.conf", int(shown("mode"), 8), new=FILE.replace("nopreempt", line))
    assert got == status and f"[{finding}]" in text, text


WITHOUT_VIP = re.sub(r"virtual_ipaddress \{.*?\}", "#", FILE, flags=re.DOTALL)


@pytest.mark.parametrize("text, status", [
    ("", 1),
    ("global_defs {\nrouter_id lb1\n}\n", 1),
    (FILE.replace("192.0.2.10/24", ""), 1),
    (FILE.replace("192.0.2.10/24", "").replace("nopreempt", "notify /bin/true"), 1),
    (WITHOUT_VIP, 1),
    (WITHOUT_VIP.replace("#", "no_virtual_ipaddress"), 0),
    (WITHOUT_VIP.replace("#", "notify_master /bin/true"), 0),
    ("global_defs {\nenable_dbus\n}\n" + WITHOUT_VIP, 0),
    (WITHOUT_VIP.replace("#", "virtual_routes {\n10.1.0.0/16 dev eth0\n}"), 0),
    (FILE.replace("virtual_ipaddress", "virtual_ipaddress_excluded"), 0),
    ("static_ipaddress {\n192.0.2.9/24 dev eth0\n}\n", 0),
    ("bfd_instance peer {\nneighbor_ip 192.0.2.2\n}\n", 0),
    ("virtual_server 192.0.2.1 80 {\nreal_server 192.0.2.8 80 {\n}\n}\n", 0),
    ("include conf.d/*.conf\n", 0),
    ("include missing.conf\n", 1),
    ("include conf.d/*.conf\ninclude missing.conf\n", 1),
    (FILE + "include missing.conf\n", 0)],
    ids=["empty", "globals", "empty-list", "empty-list-and-notify", "no-list", "intended", "cloud", "dbus", "routes",
         "excluded", "static", "bfd", "director", "wildcard", "include", "both", "spare-include"])
def test_the_line_for_ansible_fails_for_a_file_that_serves_nothing(host, text, status):
    got, output = run(host, shown("validate") % "new.conf", new=text)
    assert got == status and ("has no VIP and no virtual server" in output) == bool(status), output
    assert run(host, "keepalived --check new.conf")[0] == 0


@pytest.mark.parametrize("command", ["keepalived --check", "keepalived --check=json", "keepalivedctl check"])
@pytest.mark.parametrize("text, status", [(FILE, 0), (FILE.replace("eth0", "eth9"), 1), ("include missing.conf\n", 1)],
                         ids=["right", "interface", "include"])
def test_without_a_file_the_check_asks_whether_this_host_runs_its_own(host, command, text, status):
    host.namespace.write(OWN_FILE, text)
    assert run(host, command)[0] == status
    assert run(host, f"keepalived --check -f {OWN_FILE}")[0] == 0


@pytest.mark.parametrize("command, mode", [("keepalived -t -f a.conf", 0o755), ("cat a.conf | keepalived -t -f /proc/self/fd/0", 0o644)],
                         ids=["executable", "pipe"])
@pytest.mark.parametrize("change, status", [
    (("nopreempt", "nopremept"), 0), (("nopreempt", "garp_master_repeat 5;"), 0),
    (("51", "999"), 5), (("eth0", "eth9"), 5), (("nopreempt", "state"), 2)],
    ids=["typo", "lenient", "vrid", "interface", "value"])
def test_config_test_reads_a_copy_and_fails_only_if_the_daemon_would_not_start(host, command, mode, change, status):
    got, output = run(host, command, mode, a=FILE.replace(*change))
    assert got == status and "Line " in output, output


def test_config_test_fails_for_an_executable_file_in_the_default_place(host):
    host.namespace.write(OWN_FILE, FILE, 0o755)
    assert [run(host, command)[0] for command in ("keepalived -t", f"keepalived -t -f {OWN_FILE}")] == [4, 4]


def test_a_second_value_fails_only_the_strict_check(host):
    text = FILE.replace("nopreempt", "priority 150\npriority 50")
    assert run(host, "keepalived -t -f a.conf", a=text) == (0, "")
    assert run(host, "keepalived --check=host a.conf")[0] == 0
    status, output = run(host, "keepalived --check=strict a.conf")
    assert status == 1 and "[superseded-setting]" in output


def test_the_line_for_pre_commit_compares_the_files_and_ignores_the_host(host):
    foreign = FILE.replace("eth0", "eth9")
    assert run(host, shown("entry"), lb1=foreign, lb2=foreign)[0] == 0
    status, text = run(host, shown("entry"), lb2=foreign.replace("51", "52"))
    assert status == 1 and "[vrid-differs]" in text


@pytest.mark.parametrize("text, status, starts", [
    (FILE.replace("eth0", "eth9"), 0, False),
    (FILE.replace("virtual_router_id 51", ""), 1, False),
    (FILE.replace("nopreempt", "track_interface {\neth9\n}"), 0, True),
    (FILE + "interface_up_down_delays {\neth9 1\n}\n", 1, True),
    (FILE + "global_defs {\ndefault_interface eth9\n}\nstatic_ipaddress {\n192.0.2.9\n}\n", 1, True)],
    ids=["own", "vrid", "tracked", "delayed", "static"])
def test_the_last_line_of_a_plain_check_says_if_the_daemon_would_not_start(host, text, status, starts):
    got, output = run(host, "keepalived --check a.conf", a=text)
    assert got == status and (output.splitlines()[-1] != NO_START) == starts, output
    daemon = host.start(text, binary="/usr/sbin/keepalived")
    if starts:
        daemon.wait_logged("Entering")
    else:
        daemon.wait_exit()


@pytest.mark.parametrize("files", ["a.conf a.conf", "a.conf copy.conf", "a.conf other.conf"])
def test_several_files_are_judged_by_this_host_only_on_request(host, files):
    text = FILE.replace("eth0", "eth9")
    other = text.replace("site", "shop").replace("51", "52").replace("192.0.2", "198.51.100")
    assert run(host, f"keepalived --check=strict {files}", a=text, copy=text, other=other)[0] == 0
    status, output = run(host, f"keepalived --check=host {files}")
    assert status == 1 and "[unknown-interface]" in output
