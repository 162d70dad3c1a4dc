"""A denied call is reported as denied, with its object. File modes stand in for the policy of test/vm/selinux."""

import re
import subprocess

import pytest

from lab import config
from lab.balancer import ONE, service
from lab.daemon import BINARY, CONFIG
from lab.snmp import SOCKET, Snmp
from system.support.doctor_setups import ctl, with_ctl

# Root without these capabilities may not open what has the mode 0.
CONFINED = ("setpriv", "--bounding-set=-dac_override,-dac_read_search")
VIP = config.V3.virtual_address
NAMES = "/run/lab/names"


def text(*lines, blocks=(), globals_=()):
    return config.whole(*blocks, config.pair_instance(config.V3, 1, 100, *lines), globals_=globals_)


def deny(node, path):
    """Covers a file with one that may not be opened, for this node only."""
    node.namespace.write("/run/lab/denied", "", mode=0)
    node.run("mount", "--bind", "/run/lab/denied", path)


def check(node, configuration):
    node.namespace.write(CONFIG, configuration)
    return node.run(*CONFINED, BINARY, "--check", "-f", CONFIG, check=False)


def library_path(name):
    listed = subprocess.run(["ldconfig", "-p"], capture_output=True, text=True, check=True).stdout
    return re.search(rf"\t{re.escape(name)} .* => (.*)", listed)[1]


@pytest.mark.parametrize("file, denied", (
    ("rt_tables", "rt_tables"), ("rt_tables.d/site.conf", "rt_tables.d/site.conf"), ("rt_tables.d/site.conf", "rt_tables.d")))
def test_a_denied_file_of_iproute2_is_named_and_the_other_routes_are_added(node, file, denied):
    node.namespace.write(f"{NAMES}/{file}", "77 site\n")
    node.namespace.path(f"{NAMES}/{denied}").chmod(0)
    routes = config.block("virtual_routes", "10.24.0.0/16 dev eth0 table site", "10.25.0.0/16 dev eth0 table 78",
                          "10.26.0.0/16 dev eth0 scope mistyped")
    configuration = text(routes, globals_=(f"iproute_etc_dir {NAMES}",))
    cause = f"cannot read {NAMES}/{denied}: Permission denied"
    findings = check(node, configuration)
    assert f"the routing table `site` is unknown: {cause}" in findings and "there is no scope `mistyped`" in findings
    node.start(configuration, prefix=CONFINED).wait_logged(f"the routing table site is unknown: {cause}; left out")
    node.lab.watch.poll(lambda: "10.25.0.0/16" in node.run("ip", "route", "show", "table", "all"), 10, "the route is added")


def test_a_denied_file_of_iproute2_that_no_line_needs_is_not_reported(node):
    node.namespace.write(f"{NAMES}/rt_tables", "77 site\n", mode=0)
    routes = config.block("virtual_routes", "10.25.0.0/16 dev eth0 table main")
    daemon = node.start(text(routes, globals_=(f"iproute_etc_dir {NAMES}",)), prefix=CONFINED)
    daemon.wait_state("MASTER")
    assert not daemon.logged("Permission denied")


@pytest.mark.parametrize("pattern, denied", (("*.conf", "conf.d/second.conf"), ("*.conf", "conf.d"), ("second.conf", "conf.d")))
def test_reload_refuses_to_lose_a_denied_include_unless_it_is_forced(lab, binaries, pattern, denied):
    node, second_vip = with_ctl(lab, binaries, "a"), "10.9.0.101"
    node.namespace.write("/run/lab/conf.d/second.conf", config.block("virtual_ipaddress_excluded", second_vip))
    node.start(text(f"include conf.d/{pattern}"), prefix=CONFINED)
    node.wait_holds(second_vip)
    node.namespace.path(f"/run/lab/{denied}").chmod(0)
    status, answer = ctl(node, "reload")
    assert status == 1 and "Permission denied" in answer and "conf.d/second.conf, which cannot be read" in answer, answer
    assert second_vip in node.run("ip", "address")
    assert ctl(node, "reload", "--force")[0] == 0
    node.wait_lacks(second_vip)
    # Nothing is lost any more.
    assert ctl(node, "reload")[0] == 0


def test_a_denied_process_is_named_once_and_the_others_are_tracked(node):
    def start_sleep():
        return node.run("sh", "-c", "sleep 600 >/dev/null 2>&1 & echo $!").strip()

    denied = [start_sleep(), start_sleep()]
    for process in denied:
        deny(node, f"/proc/{process}/stat")
    tracker = config.block("vrrp_track_process service", "process sleep")
    daemon = node.start(text(config.block("track_process", "service"), blocks=(tracker,)), prefix=CONFINED)
    daemon.wait_state("FAULT")
    start_sleep()
    daemon.wait_state("MASTER")
    (line,) = (line for line in daemon.log if "may not be examined" in line)
    assert re.search(r"cannot read /proc/(\d+)/stat: Permission denied", line)[1] in denied


def test_a_denied_library_is_not_just_called_missing(node):
    library = "libnetsnmpagent.so.40"
    deny(node, library_path(library))
    daemon = node.start(text(globals_=("enable_snmp_vrrp",)), prefix=CONFINED)
    daemon.wait_logged(f"SNMP: cannot load {library}.*: .* access to it is denied")
    node.wait_holds(VIP)


@pytest.mark.parametrize("feature, library, keyword", (("SNMP", "libnetsnmpagent.so.40", "enable_snmp_vrrp"),
                                                       ("D-Bus", "libsystemd.so.0", "enable_dbus")))
def test_health_warns_of_a_feature_whose_library_cannot_be_loaded(lab, binaries, feature, library, keyword):
    node = with_ctl(lab, binaries, "a")
    deny(node, library_path(library))
    node.start(text(globals_=(keyword,)), prefix=CONFINED).wait_state("MASTER")
    warning = f"WARNING, the library for {feature} cannot be loaded"
    node.lab.watch.poll(lambda: warning in ctl(node, "health")[1], 20, warning)


def test_snmp_loads_the_library_under_the_name_of_net_snmp_5_9_5(node):
    library = library_path("libnetsnmpagent.so.40")
    node.run("install", "-D", library, "/run/lab/lib/libnetsnmpagent.so.45")
    snmp = Snmp(node)
    try:
        deny(node, library)
        node.start(text(globals_=("enable_snmp_vrrp", f"snmp_socket {SOCKET}")), prefix=(*CONFINED, "env", "LD_LIBRARY_PATH=/run/lab/lib"))
        snmp.wait_for("2.3.1.4.1", "INTEGER: 2")
    finally:
        snmp.close()


@pytest.mark.parametrize("denied", ("/run/lab/modprobe", "/proc/sys/kernel/modprobe"))
def test_a_denied_modprobe_is_not_taken_for_a_kernel_without_ipvs(node, denied):
    if "IP Virtual Server version" in node.run("ipvsadm", "-Ln", check=False):
        pytest.skip("this kernel has IPVS, so the daemon runs no modprobe")
    node.namespace.hide("/proc/sys/kernel")
    node.namespace.write("/proc/sys/kernel/modprobe", "/run/lab/modprobe\n")
    node.namespace.write("/run/lab/modprobe", "#!/bin/sh\n", mode=0o755)
    node.namespace.path(denied).chmod(0)
    daemon = node.start(service("192.0.2.1 80", "", ONE), prefix=CONFINED)
    daemon.wait_logged(f"{denied}.*: Permission denied")


def test_a_denied_namespace_is_not_called_missing(node):
    configuration = "net_namespace inner\n" + text()
    assert "[hidden-namespace]" not in check(node, configuration)
    node.run("sh", "-ec", "ip netns add inner; chmod 0 /run/netns")
    assert "[hidden-namespace]" in check(node, configuration)


def test_a_denied_default_file_is_named(lab, binaries):
    program, file = "/run/prefix/sbin/keepalived", "/run/prefix/etc/keepalived/keepalived.conf"
    node = lab.node("a", binds={program: binaries["ours"]})
    node.namespace.hide("/etc/keepalived")
    node.namespace.write(file, text())
    node.namespace.path(file).parent.chmod(0)
    assert re.search(f"{file}.*Permission denied", node.run(*CONFINED, program, "--check", check=False))
