"""nftables_ipvs: the marks that the kernel gives to packets, and the services for them in a stand-in for IPVS."""

import json
import os
import pathlib
import signal
import socket
import subprocess

import pytest

from lab import config, dumps, keepalived
from lab.balancer import BOTH, CHECKERS, ONE, PRELOADED, TWO, Balancer, service, tcp
from lab.daemon import CONFIG
from system.support import strace
from system.support.keepalivedctl import CTL, ctl, ctl_beside

HANDOVER = (*CHECKERS, "--handover=20")
PORTS = (80, 443, 22)
GROUPS = {"web": ("127.0.2.1-3 80", "127.0.2.1 443"), "mail": ("127.0.3.1 80",), "new": ("127.0.4.1 80",)}
DUMP = "/tmp/keepalived_check.data"


class Director(Balancer):
    """A node whose listeners tell which mark a connection came with."""

    def __init__(self, lab, binary, directory):
        old_nftables = directory / "old_nftables.so"
        source = pathlib.Path(__file__).parents[1] / "support/old_nftables.c"
        subprocess.run(["cc", "-shared", "-fPIC", "-o", old_nftables, source, "-ldl"], check=True)
        super().__init__(lab, binary, directory, {CTL: ctl_beside(binary), "/run/old_nftables.so": str(old_nftables)})
        self.node.run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/tcp_fwmark_accept")
        self.servers = [self.serve("127.0.1.1"), self.serve("127.0.1.2")]
        with self.node.namespace.network():
            self.listeners = {port: socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True)
                              for port in PORTS}

    def mark(self, address, port=80):
        with self.node.namespace.network(), socket.create_connection((address, port), 5):
            with self.listeners[port].accept()[0] as accepted:
                return accepted.getsockopt(socket.SOL_SOCKET, socket.SO_MARK)

    def marks(self):
        """The marks of the groups web, mail and new."""
        return [self.mark(f"127.0.{number}.1") for number in (2, 3, 4)]

    def run(self, text, options=CHECKERS, **how):
        daemon = self.start(text, options, **how)
        daemon.wait_logged("Startup complete", 20)
        return daemon

    def tables(self):
        return self.node.run("nft", "list", "tables").splitlines()

    def wait_services(self, *wanted):
        self.watch.until(lambda: set(self.kernel.snapshot()) == set(wanted), 10, f"the services {wanted}")

    def close(self):
        for listener in (*self.servers, *self.listeners.values()):
            listener.close()
        self.kernel.close()


@pytest.fixture
def director(lab, binaries, tmp_path):
    made = Director(lab, binaries["ours"], tmp_path)
    yield made
    made.close()


def group(name, *entries, more=""):
    return config.block(f"virtual_server_group {name}", *entries) + "\n" + service(f"group {name}", tcp(), ONE, TWO, more=more)


def file(*names, more="", settings=("nftables_ipvs",)):
    return config.block("global_defs", *settings) + "\n" + "".join(group(name, *GROUPS[name]) for name in names) + more


def renumbered(director, options=CHECKERS):
    """Leaves a daemon whose marks are not those of a start: mail has 1001, and new has 1002."""
    daemon = director.run(file("web", "mail"), options)
    director.reload(file("new", "mail"))
    director.wait_services("fwmark 1001", "fwmark 1002")
    return daemon


def test_marks_services_and_dump_are_those_of_keepalived(director, binaries):
    director.node.run("ip", "address", "add", "2001:db8::1/128", "dev", "lo", "nodad")
    text = file("mail", "web", settings=("nftables_ipvs_priority 7", "nftables_ipvs own", "nftables_ipvs_start_fwmark 70000"),
                more=group("given", "127.0.5.1 80", "fwmark 9") + service("group web", tcp(), ONE, more=" protocol UDP") +
                group("both", "127.0.4.1 80", "2001:db8::1 443", more=" lb_kind TUN\n persistence_timeout 50"))
    seen = []
    for how in ({"binary": keepalived.IN_NODE}, {}):
        daemon = director.run(text, (*CHECKERS[:-1], "-C"), **how)
        director.wait({"127.0.1.1:0": 1, "127.0.1.2:0": 1}, "fwmark 70003 inet6")
        path = director.node.namespace.path(DUMP)
        path.unlink(missing_ok=True)
        daemon.signal(signal.SIGUSR1)
        director.watch.until(lambda: path.exists() and dumps.is_complete(DUMP, path.read_text()), 20, "the dump")
        chains = json.loads(director.node.run("nft", "-j", "list", "chains"))["nftables"][1:]
        seen.append((director.marks(), director.mark("127.0.2.3"), director.mark("127.0.2.1", 443),
                     director.mark("127.0.2.2", 443), director.mark("127.0.5.1"), director.mark("2001:db8::1", 443),
                     sorted(director.kernel.ipvsadm("-Sn").splitlines()),
                     sorted([one["chain"][key] for key in ("family", "table", "hook", "prio")] for one in chains),
                     [line for line in path.read_text().splitlines() if "Fwmark " in line or "ipvs nftables" in line]))
        daemon.stop()
        assert not director.tables() and not director.kernel.snapshot()
    assert seen[1] == seen[0]
    assert seen[1][:6] == ([70001, 70000, 70003], 70001, 70001, 0, 0, 70003)


def test_port_0_is_every_port_that_has_no_service_of_its_own(director):
    director.run(file("web", more=group("all", "127.0.2.1") + service("127.0.2.1 22", tcp(), ONE)))
    assert [director.mark("127.0.2.1", port) for port in PORTS] == [1000, 1000, 0]
    director.reload(file(more=group("all", "127.0.2.1")))
    assert [director.mark("127.0.2.1", port) for port in PORTS] == [1001, 1001, 1001]


def test_a_large_range_is_one_service_and_keeps_its_mark_through_a_crash(director):
    daemon = director.run(file("web"))
    director.reload(file(more=group("wide", "127.8.0.0/16 80")))
    daemon.wait_logged(r"Gained quorum .* \[wide\]", 60)
    os.kill(daemon.child("Healthcheck"), signal.SIGKILL)
    director.watch.until(lambda: sum("Gained quorum" in line for line in daemon.log) == 3, 60, "a new checker process")
    assert director.mark("127.8.255.254") == 1001
    director.wait_services("fwmark 1001")


def test_a_range_of_any_size_takes_few_elements_which_nft_can_save(director):
    director.node.run("ip", "address", "add", "2001:db8::5:0:1/128", "dev", "lo", "nodad")
    wide = group("wide", "127.8.0.0/13 80", "127.32.0.0/16", "2001:db8::/64 80", more=" lb_kind TUN")
    director.run(file(more=group("part", "127.9.0.15-48 80") + wide + service("127.32.7.7 22", tcp(), ONE)))
    assert "65,536" not in ctl(director.node, "check")[1]
    expected = {("127.7.255.255", 80): 0, ("127.8.0.0", 80): 1001, ("127.15.255.255", 80): 1001, ("127.16.0.0", 80): 0,
                ("127.9.0.14", 80): 1001, ("127.9.0.15", 80): 1000, ("127.9.0.33", 80): 1000, ("127.9.0.48", 80): 1000,
                ("127.9.0.49", 80): 1001, ("127.10.0.1", 443): 0, ("127.32.7.7", 443): 1001, ("127.32.7.7", 22): 0,
                ("2001:db8::5:0:1", 80): 1001, ("2001:db8::5:0:1", 443): 0}
    assert {key: director.mark(*key) for key in expected} == expected
    rules = director.node.run("nft", "list", "ruleset")
    assert rules.count(" : 0x") < 100
    director.node.namespace.write("/run/lab/saved.nft", f"flush ruleset\n{rules}\n")
    director.node.run("nft", "-f", "/run/lab/saved.nft")
    assert {key: director.mark(*key) for key in expected} == expected


def test_a_restart_that_keeps_the_table_keeps_the_marks(director):
    options = (*CHECKERS, "--dont-release-ipvs")
    director.run(file("web", more=group("wide", "127.8.0.0/16 80")), options).stop()
    director.run(file("new", more=group("wide", "127.8.9.0/24 80")), options)
    director.wait_services("fwmark 1001", "fwmark 1002")
    assert director.mark("127.8.9.9") == 1001 and director.marks() == [0, 0, 1002]


def test_a_reload_keeps_the_marks_of_the_groups_that_stay(director):
    director.run(file("web", "mail"))
    director.reload(file("new", "mail", "web"))
    assert director.marks() == [1000, 1001, 1002]
    director.kernel.changes.clear()
    director.reload(file("mail", "new", more=group("web", "127.0.2.9 22")))
    assert director.marks() == [0, 1001, 1002] and director.mark("127.0.2.9", 22) == 1000
    assert not director.kernel.changes
    director.reload(file("mail", settings=("nftables_ipvs other",)))
    assert director.marks() == [0, 1001, 0] and director.tables() == ["table ip other"]
    director.wait_services("fwmark 1001")
    director.reload(file("mail", settings=()))
    director.wait_services("tcp 127.0.3.1:80")
    assert not director.tables()


@pytest.mark.parametrize("before, after, is_replaced", (
    ((), ("nftables_ipvs",), True), (("nftables_ipvs",), (), True), (("nftables_ipvs",), ("nftables_ipvs other",), False)))
def test_a_dry_run_says_when_the_keyword_ends_the_connections_of_a_group(director, before, after, is_replaced):
    director.run(file("web", settings=before))
    director.node.namespace.write(CONFIG, file("web", settings=after))
    status, output, _ = ctl(director.node, "reload", "--dry-run")
    assert status == 0 and ("is replaced in IPVS, which ends all its connections" in output) == is_replaced, output


def test_a_reload_without_a_change_leaves_the_counters(director):
    text = file("web", settings=("nftables_ipvs", "nftables_counters"))
    director.run(text)
    assert director.marks() == [1000, 0, 0]
    director.reload(text)
    rules = director.node.run("nft", "list", "ruleset")
    assert "127.0.2.1 . 443 : 0x000003e8" in rules and "counter packets" in rules and "packets 0" not in rules


def test_dont_release_ipvs_leaves_the_marks(director):
    director.run(file("web"), (*CHECKERS, "--dont-release-ipvs")).stop()
    assert director.marks() == [1000, 0, 0] and director.kernel.servers("fwmark 1000") == BOTH


def test_the_marks_of_a_dead_checker_process_are_removed_at_the_stop(director):
    daemon = renumbered(director, (*CHECKERS, "--dont-respawn"))
    os.kill(daemon.child("Healthcheck"), signal.SIGKILL)
    daemon.wait_exit()
    assert director.marks() == [0, 0, 0] and not director.kernel.snapshot()


def test_a_new_checker_process_keeps_the_marks(director):
    daemon = renumbered(director)
    # The kill would lose the lines that the process has not written yet.
    director.watch.until(lambda: sum("Gained quorum" in line for line in daemon.log) == 3, 20, "the log of the reload")
    os.kill(daemon.child("Healthcheck"), signal.SIGKILL)
    director.watch.until(lambda: sum("Gained quorum" in line for line in daemon.log) == 5, 20, "a new checker process")
    director.stays(BOTH, 0.5, "fwmark 1002")
    assert director.marks() == [0, 1001, 1002]


@pytest.mark.parametrize("how", [{}, {"binary": keepalived.IN_NODE}], ids=["ours", "keepalived"])
@pytest.mark.parametrize("settings, marks, name", [(("nftables_ipvs",), [0, 1001, 0], "fwmark 1001"),
                                                   ((), [0, 0, 0], "tcp 127.0.3.1:80")])
def test_a_start_removes_what_a_killed_daemon_has_left(director, how, settings, marks, name):
    killed = director.run(file("web", "mail"), (*CHECKERS[:-1], "-C"), **how)
    director.wait(BOTH, "fwmark 1001")
    killed.kill()
    director.run(file("mail", settings=settings))
    director.wait_services(name)
    assert director.marks() == marks


def test_the_table_of_another_daemon_is_left_alone(director):
    director.run(file("web"), (*CHECKERS, "--dont-release-ipvs")).stop()
    director.run(file("mail", settings=())).stop()
    assert director.marks() == [1000, 0, 0] and director.kernel.servers("fwmark 1000") == BOTH


def test_keepalived_can_start_over_our_table(director):
    director.run(file("web", "mail")).kill()
    daemon = director.run(file("mail", "web"), (*CHECKERS[:-1], "-C"), binary=keepalived.IN_NODE)
    director.watch.until(lambda: director.marks() == [1001, 1000, 0], 10, "keepalived's marks")
    daemon.stop()


def test_a_start_replaces_a_service_for_each_entry(director):
    director.run(file("web", settings=())).kill()
    director.run(file("web"))
    director.wait_services("fwmark 1000")


def test_a_handover_keeps_the_marks_and_changes_no_service(director):
    old = renumbered(director, HANDOVER)
    old.signal(signal.SIGTERM)
    old.wait_parent_exit()
    director.kernel.changes.clear()
    new = director.run(file("new", "mail"))
    old.wait_exit()
    new.wait_logged("Taking over")
    assert director.marks() == [0, 1001, 1002]
    assert not director.kernel.changes
    new.stop()
    assert not director.tables()


def test_a_flushed_ruleset_is_restored(director):
    daemon = director.run(file("web"))
    for _ in range(2):
        director.node.run("nft", "flush", "ruleset")
        director.watch.until(lambda: director.marks() == [1000, 0, 0], 10, "the marks")
    daemon.wait_logged("Another program has removed or changed the nftables table keepalived_ipvs")


@pytest.mark.parametrize("first", ("flush ruleset", ""), ids=("instead", "in addition"))
def test_the_marks_of_a_saved_ruleset_are_replaced(director, first):
    director.run(file("web"))
    director.node.namespace.write("/run/lab/saved.nft", f"{first}\n{director.node.run('nft', 'list', 'ruleset')}")
    director.reload(file("mail"))
    director.node.run("nft", "-f", "/run/lab/saved.nft")
    director.watch.poll(lambda: director.marks() == [0, 1001, 0], 10, "the marks")


def test_the_hosts_table_of_the_configured_name_stays(director):
    director.node.run("nft", "add table ip filter; add chain ip filter in { type filter hook input priority 0; }; "
                             "add rule ip filter in tcp dport 23 drop")
    before, settings = director.node.run("nft", "list", "ruleset"), ("nftables_ipvs filter",)
    director.run(file("web", "mail", settings=settings)).kill()
    daemon = director.run(file("mail", settings=settings))
    assert director.marks() == [0, 1001, 0] and "table ip filter_sempervivum" in director.tables()
    daemon.stop()
    assert director.node.run("nft", "list", "ruleset") == before


def test_a_shortage_is_reported_and_the_rules_follow(director, tmp_path):
    daemon = director.run(file("web"))
    with strace.attached(daemon.child("Healthcheck"), "-o", tmp_path / "trace", "-e", "inject=sendto:error=ENOMEM"):
        director.node.run("nft", "flush", "ruleset")
        director.node.reload(file("web", "mail"))
        daemon.wait_logged("Cannot set the nftables rules of nftables_ipvs: .*Cannot allocate memory")
        director.watch.until(lambda: "rules of nftables_ipvs" in ctl(director.node, "health")[1], 20, "a warning")
    director.watch.until(lambda: director.marks() == [1000, 1001, 0], 10, "the marks")
    director.watch.until(lambda: ctl(director.node, "health")[0] == 0, 20, "good health")
    assert sum("Cannot set the nftables rules" in line for line in daemon.log) == 1


def test_without_nftables_each_entry_is_a_service(director):
    prefix = (*PRELOADED, f"{PRELOADED[1]} /run/old_nftables.so", "NFTABLES_LACKS=lookup")
    daemon = director.node.start(file("web"), CHECKERS, prefix=prefix)
    director.wait(BOTH, "tcp 127.0.2.3:80")
    daemon.wait_logged("Cannot set the nftables rules of nftables_ipvs.*separate IPVS service")
    director.watch.until(lambda: "separate IPVS service" in ctl(director.node, "health")[1], 20, "a warning")
    assert daemon.stop() == 0 and not director.tables()


def test_a_server_is_drained_by_the_name_or_an_address_of_its_group(director):
    director.run(file("web"))
    assert ctl(director.node, "server", "drain", "127.0.2.1:443", ONE)[0] == 0
    assert ctl(director.node, "server", "drain", "127.0.2.2:80", ONE)[0] == 0
    assert ctl(director.node, "server", "drain", "127.0.2.2:443", ONE)[0] != 0
    assert director.kernel.servers("fwmark 1000") == {ONE: 0, TWO: 1}
    director.kernel.active[TWO] = 17
    assert '"active":17' in ctl(director.node, "--json", "servers")[1].replace(" ", "")
    assert ctl(director.node, "server", "ready", "web", ONE)[0] == 0
    assert director.kernel.servers("fwmark 1000") == BOTH


def test_ha_suspend_follows_the_addresses_of_the_group(director):
    daemon = director.run(file(more=group("far", "192.0.2.0/24 80", more=" ha_suspend")))
    daemon.wait_logged("Suspending healthchecker")
    director.servers[0].shutdown(socket.SHUT_RDWR)
    director.node.run("ip", "address", "add", "192.0.2.1/32", "dev", "eth0")
    director.wait({TWO: 1}, "fwmark 1000")


def test_services_with_one_name_do_not_wait_for_each_others_scripts(director):
    director.node.namespace.write("/run/lab/slow", 'touch /run/lab/began-$1\nexec sleep 60\n')
    twins = (("group web", "protocol TCP"), ("group web", "protocol UDP"),
             ("fwmark 7", "ip_family inet"), ("fwmark 7", "ip_family inet6"))
    text = config.block("virtual_server_group web", *GROUPS["web"]) + "\n"
    for number, (name, line) in enumerate(twins):
        text += service(name, tcp(), ONE, more=f' lb_kind TUN\n {line}\n quorum_up "/bin/sh /run/lab/slow {number}"')
    daemon = director.run(file(more=text, settings=("script_user root",)), (*CHECKERS, "--notify-wait=60"))
    began = [director.node.namespace.path(f"/run/lab/began-{number}") for number in range(len(twins))]
    director.watch.poll(lambda: all(path.exists() for path in began), 10, "all scripts run")
    daemon.kill()
