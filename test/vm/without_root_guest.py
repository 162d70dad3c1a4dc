"""In the machine of test/vm/without-root: lb1 is the machine, and lb2 is a container in it.

    python3 -m vm.without_root_guest first|second

Both hosts have the package installed. Each boot writes "N passed, N failed" to the file `summary` of the shared directory.
"""

import contextlib
import re
import sys

from lab import guide
from lab.checks import Tally
from lab.laboratory import Laboratory, project_root
from lab.systemd_host import SystemdHost
from vm.systemd_pair import UNCHANGED_ROOT, GuideHost, Machine

PAGE, FIRST_PAIR, DIRECTOR = map(guide.page, ("without-root.md", "getting-started.md", "first-director.md"))
CONFIG = "/etc/keepalived/keepalived.conf"
PACKAGE = "/root/package.deb"
DIRECTORIES = "/run/keepalived /var/lib/keepalived"
VIP, VIRTUAL_MAC = "192.0.2.10", "00:00:5e:00:01:33"
# These are CAP_NET_ADMIN and CAP_NET_RAW.
CAPABILITIES = 1 << 12 | 1 << 13
MAX_EXPOSURE = 3.0
EXPORTER = "keepalived-metrics"
WITHIN = 120
# The emulation needs longer intervals and timeouts than the guides have.
SLOWER = {"-m 1 ": "-m 9 ", "interval 2\n": "interval 10\n", "nopreempt\n": "nopreempt\n    advert_int 2\n"}
OPTIONS = "SEMPERVIVUM_ARGS=--handover=60\n"
ADDED_CHECK = 'vrrp_script added {{\n    script "{}"\n    interval 10\n    user {}\n}}\n'


class Site:
    """`hosts` are those that run the daemon."""

    def __init__(self, lab):
        self.lab = lab
        self.client = lab.node("client", addresses=("192.0.2.50/24",))
        self.lb1, self.lb2 = GuideHost(lab, "lb1", Machine(lab, "lb1", "192.0.2.1/24")), None

    @property
    def hosts(self):
        """The backup comes first."""
        return [host for host in (self.lb2, self.lb1) if host]

    def wait(self, predicate, what):
        self.lab.watch.report = lambda: "\n".join(host.shell("journalctl --unit=keepalived --lines=30") for host in self.hosts)
        self.lab.watch.poll(predicate, WITHIN, what, pause=1)

    def wait_health(self, host, pattern):
        self.wait(lambda: re.search(pattern, host.shell("keepalivedctl health || :")), f"the health of {host.name} matches {pattern}")

    def make_lb1_master(self):
        for host in self.hosts:
            self.wait_health(host, "^OK")
        self.wait(lambda: sum(host.holds(VIP) for host in self.hosts) == 1, "one master")
        if not self.lb1.holds(VIP):
            self.lb2.shell("keepalivedctl failover")
        self.wait(lambda: self.lb1.holds(VIP) and not self.lb2.holds(VIP), "lb1 is master")

    def run_examples(self, text):
        hosts = {**self.lab.nodes, **{host.name: host for host in self.hosts}}
        examples = guide.EXAMPLE.findall(text)
        assert examples
        for name, command, shown in examples:
            guide.run_example(hosts[name], command, shown, WITHIN)

    def count_moves(self):
        self.lab.watch.drain()
        return [sum(change.address == VIP for change in host.addresses.changes) for host in self.hosts]

    @contextlib.contextmanager
    def no_move(self):
        """Ends after more than a master down interval."""
        before = self.count_moves()
        yield
        self.lab.watch.drain()
        self.lab.wait_adverts(5, "lb1", WITHIN)
        assert self.count_moves() == before, "\n".join(host.shell("journalctl --unit=keepalived --lines=40") for host in self.hosts)

    def add_real_servers(self):
        for number in (1, 2):
            guide.follow(guide.plain_host(self.lab, f"web{number}", f"192.0.2.2{number}/24"), guide.section(DIRECTOR, 1))


def slower(config):
    for usual, slow in SLOWER.items():
        config = config.replace(usual, slow)
    return config


def reload(host, config):
    host.namespace.write(CONFIG, config)
    host.shell("systemctl reload keepalived")


def config_of(host):
    return host.namespace.path(CONFIG).read_text()


@contextlib.contextmanager
def added_check(host, command, user):
    config = config_of(host)
    try:
        reload(host, ADDED_CHECK.format(command, user) + config.replace("        web\n", "        web\n        added\n"))
        yield
    finally:
        reload(host, config)


def processes_of(host):
    """Returns the name, the uids and the permitted capabilities of each process of the service, also of its scripts."""
    group = host.show("ControlGroup")
    output = host.shell(f"for pid in $(cat /sys/fs/cgroup{group}/cgroup.procs); do cat /proc/$pid/status 2>/dev/null || :; done")
    found = re.findall(r"^Name:\t(.*?)$.*?^Uid:\t(.*?)$.*?^CapPrm:\t(\w+)", output, re.MULTILINE | re.DOTALL)
    return [(name, set(uids.split()), int(capabilities, 16)) for name, uids, capabilities in found]


def exposure_of(host, unit):
    score = re.search(r"Overall exposure level for .*: ([\d.]+)", host.shell(f"systemd-analyze security {unit}"))[1]
    print(f"systemd-analyze security {unit}: {score}")
    return float(score)


def the_package_runs_the_first_pair_as_root(site):
    for host in reversed(site.hosts):
        host.namespace.write("/etc/default/sempervivum", OPTIONS)
        host.namespace.write(CONFIG, slower(guide.first_file()))
        host.shell("systemctl start keepalived")
        assert host.shell("getent passwd keepalived || :") == "" and host.show("DropInPaths") == ""
        assert {"0"} in [uids for _, uids, _ in processes_of(host)]
    site.make_lb1_master()


def both_hosts_switch(site):
    for host in site.hosts:
        guide.follow(host, guide.section(PAGE, 1))
        site.wait_health(host, "^OK")
    site.make_lb1_master()
    site.run_examples(guide.section(PAGE, 1))


def no_process_has_uid_0_or_a_third_capability(site):
    for host in site.hosts:
        processes, uid = processes_of(host), host.shell("id -u keepalived")
        print(f"{host.name}: uid {uid}: {' '.join(name for name, _, _ in processes)}")
        assert uid != "0" and len(processes) >= 2, processes
        assert all(uids == {uid} and capabilities & ~CAPABILITIES == 0 for _, uids, capabilities in processes), processes


def the_exposure_is_low(site):
    assert site.lb1.shell("systemd-analyze verify --man=no keepalived.service") == ""
    assert exposure_of(site.lb1, "keepalived") <= MAX_EXPOSURE


def the_exporter_serves_in_its_sandbox(site):
    site.lb1.shell(f"systemctl start {EXPORTER}")
    site.wait(lambda: "\nkeepalived_up 1\n" in site.lb1.shell("curl -s http://127.0.0.1:9165/metrics || :"), "the metrics")
    assert "site" in site.lb1.shell("curl -fsS http://127.0.0.1:9165/")
    assert exposure_of(site.lb1, EXPORTER) <= MAX_EXPOSURE


def the_check_of_the_first_pair_moves_the_vip(site):
    site.run_examples(guide.section(FIRST_PAIR, 6))
    site.make_lb1_master()


def a_check_that_restarts_the_daemon_moves_no_vip(site):
    lb1, script, log = site.lb1, "/usr/local/bin/restart", "/run/keepalived/restarts"
    lb1.namespace.write(script, f"#!/bin/sh\nsystemctl restart keepalived 2>>{log}\nexit 0\n", 0o755)
    pid = lb1.show("MainPID")
    with site.no_move(), added_check(lb1, script, "keepalived"):
        site.wait(lambda: "Failed to restart" in lb1.shell(f"cat {log} || :"), "systemd denies the restart")
        site.wait_health(lb1, "^OK")
    assert lb1.show("MainPID") == pid


def check_and_health_name_a_script_of_another_user(site):
    with site.no_move(), added_check(site.lb1, "/usr/bin/false", "nobody"):
        site.wait_health(site.lb1, "^WARNING.*/usr/bin/false")
        output = site.lb1.shell("keepalivedctl check || :")
        assert "/usr/bin/false" in output, output


def a_reload_adds_a_vmac(site):
    for host in site.hosts:
        reload(host, config_of(host).replace("nopreempt\n", "nopreempt\n    use_vmac\n"))
    site.make_lb1_master()
    assert f" {VIP}/" in site.lb1.shell("ip -o address show dev vrrp.51")
    assert site.lb1.shell("sysctl -n net.ipv4.conf.eth0.arp_ignore net.ipv4.conf.eth0.arp_filter").split() == ["1", "1"]
    site.client.run("curl", "-fsS", f"http://{VIP}/")
    site.lab.watch.drain()
    assert site.lab.capture.adverts(node="lb1")[-1].mac == VIRTUAL_MAC


def a_reload_adds_a_director_and_the_kernel_loads_its_modules(site):
    site.add_real_servers()
    assert "ip_vs" not in site.lb1.shell("lsmod")
    with site.no_move():
        for host in reversed(site.hosts):
            reload(host, config_of(host) + re.search(r"(?s)virtual_server.*", guide.blocks(guide.section(DIRECTOR, 2))[0])[0])
    the_director_balances(site)


def the_director_balances(site):
    site.run_examples(guide.section(DIRECTOR, 3))


def replace_the_daemons(site, command):
    with site.no_move():
        for host in site.hosts:
            pid = host.show("MainPID")
            host.shell(command)
            assert host.show("MainPID") not in (pid, "0")
    the_director_balances(site)


def a_handover_moves_no_vip(site):
    replace_the_daemons(site, "systemctl restart keepalived")


def an_upgrade_moves_no_vip(site):
    """dpkg treats the same version as an upgrade. No earlier release has the drop-in."""
    replace_the_daemons(site, f"dpkg --install {PACKAGE}")


def a_stop_moves_the_vip_and_leaves_nothing(site):
    assert f" {VIP}/" not in site.lb1.shell("systemctl stop keepalived; ip -o address")
    site.wait(lambda: site.lb2.holds(VIP), "lb2 is master")
    assert "vrrp.51" not in site.lb1.shell("ip link") and "->" not in site.lb1.shell("tail -n +4 /proc/net/ip_vs")
    assert site.lb1.shell("sysctl -n net.ipv4.conf.eth0.arp_ignore net.ipv4.conf.eth0.arp_filter").split() == ["0", "0"]


def the_way_back_leads_to_root_and_ends_a_maintenance(site, host):
    host.shell("keepalivedctl maintenance on --force")
    guide.follow(host, guide.section(PAGE, 2))
    site.wait(lambda: host.holds(VIP), f"{host.name} is master")
    site.wait_health(host, "^OK")
    assert {"0"} in [uids for _, uids, _ in processes_of(host)]
    assert "use_pid_dir" not in config_of(host) and "script_user nobody" in config_of(host)
    assert host.shell(f"find {DIRECTORIES} -nouser 2>/dev/null || :") == ""


def the_stopped_daemon_is_put_into_maintenance(site):
    site.lb1.shell("systemctl stop keepalived; keepalivedctl maintenance on; sh /run/vm/keep")


def the_maintenance_outlasts_the_boot(site):
    site.add_real_servers()
    site.wait_health(site.lb1, "maintenance")
    # A node without a peer would become master within this time.
    site.lab.watch.observe(10)
    assert not site.lb1.holds(VIP) and not site.lab.capture.adverts()


def the_director_serves_after_the_maintenance(site):
    site.lb1.shell("keepalivedctl maintenance off")
    the_director_balances(site)


def first_boot(tally, site):
    with contextlib.closing(SystemdHost(site.lab, "lb2", UNCHANGED_ROOT, addresses=("192.0.2.2/24",))) as container:
        container.wait_booted()
        container.run("hostname lb2")
        site.lb2 = GuideHost(site.lab, "lb2", container)
        if not (tally.check(the_package_runs_the_first_pair_as_root, site) and tally.check(both_hosts_switch, site)):
            return
        for check in (no_process_has_uid_0_or_a_third_capability, the_exposure_is_low, the_exporter_serves_in_its_sandbox,
                      the_check_of_the_first_pair_moves_the_vip, a_check_that_restarts_the_daemon_moves_no_vip,
                      check_and_health_name_a_script_of_another_user, a_reload_adds_a_vmac,
                      a_reload_adds_a_director_and_the_kernel_loads_its_modules, a_handover_moves_no_vip, an_upgrade_moves_no_vip):
            tally.check(check, site)
        tally.check(no_process_has_uid_0_or_a_third_capability, site, label="after the upgrade: ")
        tally.check(a_stop_moves_the_vip_and_leaves_nothing, site)
        tally.check(the_way_back_leads_to_root_and_ends_a_maintenance, site, site.lb2, label="lb2: ")
    tally.check(the_stopped_daemon_is_put_into_maintenance, site)


def second_boot(tally, site):
    for check in (the_maintenance_outlasts_the_boot, the_director_serves_after_the_maintenance, no_process_has_uid_0_or_a_third_capability):
        tally.check(check, site, label="after the boot: ")
    tally.check(the_way_back_leads_to_root_and_ends_a_maintenance, site, site.lb1, label="lb1: ")


def main():
    tally = Tally()
    with Laboratory() as lab:
        {"first": first_boot, "second": second_boot}[sys.argv[1]](tally, Site(lab))
    (project_root() / "summary").write_text(f"{tally.passed} passed, {tally.failed} failed\n")


if __name__ == "__main__":
    main()
