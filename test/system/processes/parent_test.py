"""The parent under bad timing: signals during startup, child deaths during a reload, unresponsive name servers."""

import contextlib
import os
import signal
import subprocess

import pytest

from lab import config
from lab.balancer import Balancer
from lab.daemon import OPTIONS
from lab.mail_server import MailServer
from lab.namespace import children, signal_each, status_of

ADDRESS = config.V3.virtual_address
CONFIG = config.whole(config.pair_instance(config.V3, 1, config.OWNER))
FILL_DISK = "mount -o remount,size=1m /run && ! cat /dev/zero > /run/full"
USE_UP_INODES = "mount -o remount,nr_inodes=64 /run && mkdir /run/full && ! touch $(seq -f /run/full/%g 64)"

# Executes the daemon with a pending signal, as if it had arrived right after the start.
SIGNAL_AT_START = """
import os, signal, sys
number = int(sys.argv[1])
signal.pthread_sigmask(signal.SIG_BLOCK, {number})
os.kill(os.getpid(), number)
os.execv(sys.argv[2], sys.argv[2:])
"""
MAIL_SETTINGS = ("smtp_server mail.lab 2525", "smtp_alert", "notification_email_from lab@example.org",
                 config.block("notification_email", "one@example.org"))


def signal_at_start(number):
    return "/usr/bin/python3", "-c", SIGNAL_AT_START, str(int(number))


def with_address(last, *lines, globals_=()):
    one = config.instance("priority 255", "advert_int 0.2", *lines, config.block("virtual_ipaddress", f"10.9.0.{last}/24"),
                          state="MASTER")
    return config.whole(one, globals_=globals_)


@pytest.mark.parametrize("number", (signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2))
def test_a_signal_right_after_the_start_does_not_end_the_daemon(node, number):
    daemon = node.start(CONFIG, prefix=signal_at_start(number))
    node.wait_holds(ADDRESS)
    assert daemon.stop() == 0


def test_a_daemon_stopped_right_after_the_start_exits_cleanly(node):
    daemon = node.start(CONFIG, prefix=signal_at_start(signal.SIGTERM))
    assert daemon.wait_exit() == 0
    assert daemon.logged("^Stopped Keepalived")
    assert not node.holds(ADDRESS)


def test_a_startup_script_does_not_block_a_stop(node):
    daemon = node.start(config.whole(globals_=("script_user root", 'startup_script "/usr/bin/sleep 9"')))
    node.lab.watch.until(lambda: "sleep" in node.run("ps", "-e", "-o", "comm="), 5, "the script")
    assert daemon.stop(within=3) == 0


def test_a_child_that_dies_in_a_reload_comes_back_with_the_new_configuration(node):
    node.start(with_address(101))
    node.wait_holds("10.9.0.101")
    for last, delay in enumerate((0, 0.002, 0.005), 102):
        victim = node.daemon.child()
        node.reload(with_address(last))
        node.lab.watch.observe(delay)
        os.kill(victim, signal.SIGKILL)
        node.wait_holds(f"10.9.0.{last}")


def test_the_latest_configuration_applies_when_children_die_during_repeated_reloads(node):
    daemon = node.start(with_address(101))
    node.wait_holds("10.9.0.101")
    for last in range(102, 112):
        node.reload(with_address(last))
        signal_each(children(daemon.pid)[last % 2:], signal.SIGKILL)
    node.reload()
    node.wait_holds("10.9.0.111", within=20)
    assert daemon.stop() == 0
    assert not node.holds("10.9.0.111")


def test_a_child_that_is_needed_again_while_it_is_stopping_is_restarted(node):
    daemon = node.start(CONFIG)
    node.wait_holds(ADDRESS)
    child = node.daemon.child()
    os.kill(child, signal.SIGSTOP)
    node.reload(config.whole())
    daemon.wait_logged("no configuration to run")
    node.reload(CONFIG)
    os.kill(child, signal.SIGCONT)
    node.lab.watch.until(lambda: daemon.processes()[1:] not in ([], [child]), 10, "another child")
    node.wait_holds(ADDRESS)


def test_an_error_already_in_the_running_configuration_does_not_block_a_reload(node):
    mistake = "virtual_router_ip 7"
    daemon = node.start(with_address(101, mistake))
    node.wait_holds("10.9.0.101")
    node.reload(with_address(102, mistake))
    node.wait_holds("10.9.0.102")
    node.reload(with_address(103, mistake).replace("advert_int", "advert_itn"))
    daemon.wait_logged("Reload refused: the new configuration has 1 error;")
    assert node.holds("10.9.0.102")


def test_the_namespace_of_ipvs_is_not_changed_by_a_reload(node):
    daemon = node.start(CONFIG)
    node.wait_holds(ADDRESS)
    node.reload("net_namespace_ipvs elsewhere\n" + CONFIG)
    daemon.wait_logged("Reload refused: net_namespace_ipvs can only be changed by a restart")


def test_a_new_daemon_kills_the_hung_child_of_a_killed_parent(node):
    daemon = node.start(CONFIG)
    node.wait_holds(ADDRESS)
    child = node.daemon.child()
    os.kill(child, signal.SIGSTOP)
    os.kill(daemon.pid, signal.SIGKILL)
    daemon.wait_parent_exit()
    node.start(CONFIG).wait_state("MASTER", within=20)
    # The node's first process reaps the orphan when it gets the CPU.
    assert status_of(child).get("State", "gone").split()[0] in ("gone", "Z", "X")
    assert node.daemon.logged(r"^Process \d+ has outlived its daemon, and still holds /run/vrrp.pid: killed")


def test_a_hung_child_that_is_no_longer_needed_is_killed_however_many_reloads_follow(node):
    plain = "child_wait_time 3\n" + CONFIG
    daemon = node.start(plain + config.bfd_session("10.9.0.2"))
    daemon.wait_logged("Startup complete")
    os.kill(daemon.child("BFD"), signal.SIGSTOP)
    for count in (1, 2):
        node.reload(plain)
        node.lab.watch.until(lambda count=count: daemon.log.count("Reload complete") == count, 10, "the reload")
    daemon.wait_logged(r"BFD child process\(\d+\) did not stop within 3 s: killed")


def test_a_reload_that_needs_a_hung_child_again_ends_when_its_successor_has_started(node):
    plain = "child_wait_time 3\n" + CONFIG
    with_bfd = plain + config.bfd_session("10.9.0.2")
    daemon = node.start(with_bfd)
    daemon.wait_logged("Startup complete")
    hung = daemon.child("BFD")
    os.kill(hung, signal.SIGSTOP)
    for count, text in enumerate((plain, plain, with_bfd), 1):
        node.reload(text)
        node.lab.watch.until(lambda count=count: daemon.log.count("Reload complete") == count, 15, "the reload")
    assert daemon.child("BFD") != hung and not daemon.logged("died: Respawning")


@pytest.fixture
def balancer(lab, binaries, tmp_path):
    made = Balancer(lab, binaries["ours"], tmp_path)
    yield made
    made.kernel.close()


def test_a_late_answer_to_a_reload_does_not_delay_the_stop_of_the_checkers(balancer):
    node, daemon = balancer.node, balancer.start(CONFIG, options=(*OPTIONS, "--all"))
    daemon.wait_logged("Startup complete")
    vrrp, checkers = daemon.child(), daemon.child("Healthcheck")
    os.kill(checkers, signal.SIGSTOP)
    node.reload()
    daemon.wait_logged("^Reloading$")
    os.kill(vrrp, signal.SIGSTOP)
    daemon.signal(signal.SIGTERM)
    daemon.wait_logged("^Stopping")
    os.kill(checkers, signal.SIGCONT)
    assert daemon.wait_exit() == 0
    assert not daemon.logged("Healthcheck child process.* did not stop")


def test_a_crashed_child_is_restarted_although_the_disk_is_full(node):
    daemon = node.start(CONFIG)
    # The VIP comes before the log line, which the kill would lose.
    daemon.wait_state("MASTER")
    node.run("sh", "-c", FILL_DISK)
    os.kill(node.daemon.child(), signal.SIGKILL)
    daemon.wait_states(["MASTER"] * 2)
    node.run("rm", "/run/full")


def start_after(node, command, *options):
    return node.start(CONFIG, options=options, prefix=("sh", "-c", f'{command} && exec "$@"', "sh"))


def test_a_daemon_starts_on_a_full_disk_and_writes_its_pid_later(node):
    start_after(node, FILL_DISK, *OPTIONS)
    node.wait_holds(ADDRESS)
    node.run("rm", "/run/full")
    node.lab.watch.poll(lambda: node.run("cat", "/run/keepalived.pid").strip().isdigit(), 10, "the pid is written", 0.1)


def test_a_start_waits_until_it_can_create_its_pid_file(node):
    start_after(node, USE_UP_INODES, *OPTIONS).wait_logged("The start is delayed.*No space left on device")
    node.run("rm", "-r", "/run/full")
    node.wait_holds(ADDRESS)


@pytest.mark.parametrize("number", (signal.SIGTERM, signal.SIGINT))
def test_a_signal_ends_a_delayed_start(node, number):
    daemon = start_after(node, USE_UP_INODES, *OPTIONS)
    daemon.wait_logged("The start is delayed")
    daemon.signal(number)
    assert daemon.wait_exit() == 0


@pytest.mark.lengthy
def test_a_daemonizing_start_gives_up_if_it_cannot_create_its_pid_file(node):
    daemon = start_after(node, USE_UP_INODES, "--log-console")
    assert daemon.wait_exit(60) == 1
    assert daemon.logged("Cannot open /run/keepalived.pid pidfile.*No space left on device")


def test_a_temporarily_missing_interface_blocks_nothing_else(node):
    node.run("ip", "link", "add", "eth1", "type", "veth", "peer", "other")
    second = config.instance(config.block("virtual_ipaddress", "10.7.0.100/24"), name="VI_2", vrid=52).replace("eth0", "eth1")
    daemon = node.start(with_address(101) + second)
    node.wait_holds("10.9.0.101")
    node.run("ip", "link", "del", "eth1")
    node.reload(with_address(102) + second)
    node.wait_holds("10.9.0.102")
    daemon.wait_logged("Reload complete")
    os.kill(node.daemon.child(), signal.SIGKILL)
    daemon.wait_states(["MASTER"] * 2)
    node.wait_holds("10.9.0.102")
    assert daemon.exit_code is None


@pytest.mark.parametrize("name", ("eth0:1", "uplink"))
def test_an_alias_or_altname_is_not_accepted_as_an_interface(node, name):
    node.run("ip", "link", "property", "add", "dev", "eth0", "altname", "uplink")
    daemon = node.start(CONFIG.replace("interface eth0", f"interface {name}"))
    assert daemon.wait_exit() == 2
    assert daemon.logged(f"interface {name} of vrrp_instance VI_1 does not exist")


@pytest.fixture
def dns_node(lab, binaries):
    """A node whose name servers can be changed; whatever it sends to them gets lost."""
    node = lab.node("a", binaries["ours"], layers=("/etc",))
    node.run("ip", "link", "set", "lo", "up")
    node.run("ip", "neighbour", "add", "10.9.0.53", "lladdr", "02:00:00:00:00:53", "dev", "eth0", "nud", "permanent")
    node.namespace.write("/etc/resolv.conf", "search lab\nnameserver 10.9.0.53\n")
    node.namespace.write("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n")
    return node


def test_neither_start_nor_reload_nor_stop_waits_for_name_servers(dns_node):
    dns_node.namespace.write("/etc/hosts", "127.0.0.1 localhost\n")
    daemon = dns_node.start(with_address(101, globals_=MAIL_SETTINGS))
    dns_node.wait_holds("10.9.0.101", within=3)
    dns_node.reload(with_address(102, globals_=MAIL_SETTINGS))
    dns_node.wait_holds("10.9.0.102", within=3)
    assert daemon.stop(within=3) == 0


def test_a_mail_server_keeps_its_last_address_when_name_servers_stop_answering(dns_node):
    dns_node.namespace.write("/etc/hosts", "127.0.0.1 localhost mail.lab\n")
    post = MailServer(dns_node.namespace, dns_node.lab.watch)
    try:
        daemon = dns_node.start(with_address(101, globals_=MAIL_SETTINGS))
        post.wait_mails(1)
        dns_node.namespace.write("/etc/hosts", "127.0.0.1 localhost\n")
        dns_node.reload(with_address(102, globals_=MAIL_SETTINGS))
        daemon.wait_logged("Reload complete")
        for _ in range(2):
            known = len(post.mails)
            os.kill(dns_node.daemon.child(), signal.SIGKILL)
            post.wait_mails(known + 1)
    finally:
        post.close()


def first_mail(node, within=10):
    """Returns the lines of the first mail that have the host's name, for a file that sets none of them."""
    post = MailServer(node.namespace, node.lab.watch)
    try:
        settings = ("smtp_server 127.0.0.1 2525", "smtp_alert", config.block("notification_email", "one@example.org"))
        node.start(with_address(101, globals_=settings).replace("router_id lab", ""))
        post.wait_mails(1, within)
        return [*post.mails[0].envelope[:2], post.subjects()[0].split()[0]]
    finally:
        post.close()


def give_full_name(node):
    name = node.run("uname", "-n").strip()
    node.namespace.write("/etc/hosts", f"127.0.0.1 localhost\n10.9.0.1 lb1.example.net {name}\n")


def test_the_first_mail_has_the_full_host_name(dns_node):
    give_full_name(dns_node)
    assert first_mail(dns_node) == ["HELO lb1.example.net", "MAIL FROM:<root@lb1.example.net>", "[lb1.example.net]"]


@pytest.mark.parametrize("sources, within", (("files", 5), ("files dns", 15)), ids=("unknown", "no answer"))
def test_mails_have_the_short_host_name_if_the_full_one_is_not_found(dns_node, sources, within):
    dns_node.namespace.write("/etc/hosts", "127.0.0.1 localhost\n")
    dns_node.namespace.write("/etc/nsswitch.conf", f"passwd: files\ngroup: files\nhosts: {sources}\n")
    dns_node.namespace.write("/etc/resolv.conf", "nameserver 10.9.0.53\noptions timeout:30\n")
    name = dns_node.run("uname", "-n").strip()
    assert first_mail(dns_node, within) == [f"HELO {name}", f"MAIL FROM:<root@{name}>", f"[{name}]"]


def test_router_id_defaults_to_the_full_host_name(dns_node):
    give_full_name(dns_node)
    daemon = dns_node.start(CONFIG.replace("router_id lab", ""))
    daemon.wait_logged("Startup complete")

    def dumps_full_name():
        daemon.signal(signal.SIGUSR1)
        return " Router ID = lb1.example.net\n" in dns_node.run("cat", "/tmp/keepalived.data", check=False)
    dns_node.lab.watch.poll(dumps_full_name, 10, "the full name in the dump")


def test_dbus_clients_that_cache_properties_are_notified_of_changes(node):
    address = "unix:path=/run/lab/bus"
    node.namespace.write("/run/lab/bus.conf", f"""<busconfig><type>session</type><listen>{address}</listen>
<auth>EXTERNAL</auth><policy context="default"><allow send_destination="*"/><allow own="*"/>
<allow eavesdrop="true"/></policy></busconfig>""")
    command = node.namespace.command("dbus-daemon", "--config-file=/run/lab/bus.conf", "--nofork", "--nopidfile",
                                     "--print-address=1")
    with running(command) as bus:
        bus.stdout.readline()
        command = node.namespace.command("dbus-monitor", "--address", address, "member='PropertiesChanged'")
        with running(command) as monitor:
            monitor.stdout.readline()
            node.start(config.whole(config.pair_instance(config.V3, 1, 100), globals_=("enable_dbus",)),
                       prefix=("env", f"DBUS_SYSTEM_BUS_ADDRESS={address}"))
            heard = []
            node.lab.watch.add(monitor.stdout, lambda: heard.append(monitor.stdout.read1(65536)) or True)
            node.lab.watch.until(lambda: b'string "Master"' in b"".join(heard), 10, "the property's new value")
            node.lab.watch.remove(monitor.stdout)


@contextlib.contextmanager
def running(command):
    """It ends with the block, however that ends."""
    with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE) as process:
        try:
            yield process
        finally:
            process.terminate()
