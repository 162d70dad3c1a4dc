"""What keepalivedctl prints, word for word: a pair, a router with many instances, a director,
several nodes in one view. Times are masked."""

import json
import signal

import pytest

from lab import config, keepalived
from lab.balancer import Balancer, service, tcp
from lab.daemon import OPTIONS
from lab.operator_view import Operator, masked

FAST = "advert_int 0.1"
CHECK = config.block("vrrp_script chk_haproxy", "script /bin/false", "interval 1", "weight -20")
OK, WARNING, CRITICAL = range(3)


@pytest.fixture
def operator(binaries, tmp_path):
    return Operator(binaries["ours"], tmp_path)


def instance(number, priority, *lines, name="VI_1", address="10.9.0.100/24", interface="eth0"):
    return config.block(f"vrrp_instance {name}", "state BACKUP", f"interface {interface}", f"virtual_router_id {number}",
                        f"priority {priority}", *lines, config.block("virtual_ipaddress", address))


def wait_shown(lab, query, text):
    """Waits for this output; on a timeout, reports the actual output."""
    seen = [""]

    def shown():
        seen[0] = masked(query()[1])
        return seen[0] == text
    try:
        lab.watch.poll(shown, 15, "the expected text")
    except AssertionError:
        raise AssertionError(f"shown:\n{seen[0]}\nexpected:\n{text}") from None


def test_the_status_shows_the_master_and_the_backup_of_a_pair(lab, binaries, operator):
    one, other = (lab.node(name, binaries["ours"]) for name in ("lb1", "lb2"))
    one.start(config.whole(instance(51, 100, FAST))).wait_state("MASTER")
    other.start(config.whole(CHECK, instance(51, 90, FAST, config.block("track_script", "chk_haproxy"))))
    wait_shown(lab, lambda: operator.ask(one), """\
lb1: OK, 1 of 1 instances is master
NAME  INTERFACE  VRID  STATE  PRIORITY  SINCE  MASTER  ADDRESSES
VI_1  eth0  51  MASTER  100  T  this node  10.9.0.100/24
""")
    wait_shown(lab, lambda: operator.ask(other), """\
lb2: WARNING, chk_haproxy fails
NAME  INTERFACE  VRID  STATE  PRIORITY  SINCE  MASTER  ADDRESSES
VI_1  eth0  51  BACKUP  70 (90-20)  T  10.9.0.1 (100)  10.9.0.100/24
      chk_haproxy fails for T: exit status 1
""")
    wait_shown(lab, lambda: operator.ask(other, "show", "VI_1"), """\
lb2: WARNING, chk_haproxy fails
NAME  INTERFACE  VRID  STATE  PRIORITY  SINCE  MASTER  ADDRESSES  SOURCE  HEARD
VI_1  eth0  51  BACKUP  70 (90-20)  T  10.9.0.1 (100)  10.9.0.100/24  10.9.0.2  10.9.0.1 T ago
      chk_haproxy fails for T: exit status 1
""")


def test_a_kernel_error_is_shown_with_its_text(lab, binaries, operator):
    node = lab.node("lb1", binaries["ours"])
    routes = config.block("virtual_routes", "192.0.2.0/24 via 198.51.100.1 dev eth0")
    node.start(config.whole(instance(51, 100, FAST, routes)))
    wait_shown(lab, lambda: operator.ask(node, "-a"), """\
lb1: WARNING, VI_1: route 192.0.2.0/24 via 198.51.100.1 dev eth0: Network is unreachable
NAME  INTERFACE  VRID  STATE  PRIORITY  SINCE  MASTER  ADDRESSES  SOURCE  HEARD
VI_1  eth0  51  MASTER  100  T  this node  10.9.0.100/24  10.9.0.1  -
      route 192.0.2.0/24 via 198.51.100.1 dev eth0: Network is unreachable
""")


def test_the_status_of_forty_instances_summarizes_the_healthy_masters(lab, binaries, operator):
    gateway, other = (lab.node(name, binaries["ours"]) for name in ("gw1", "gw2"))
    gateway.run("ip", "link", "add", "eth1", "type", "veth", "peer", "name", "far")
    texts = [instance(number, 150, FAST, name=f"vlan{number}", address=f"10.1.{number}.1/24") for number in range(1, 39)]
    texts.append(instance(117, 150, FAST, name="vlan117", address="10.1.117.1/24", interface="eth1"))
    texts.append(instance(203, 150, FAST, name="vlan203", address="10.1.203.1/24"))
    other.start(config.whole(instance(203, 200, FAST, address="10.1.203.1/24"))).wait_state("MASTER")
    gateway.start(config.whole(*texts))
    wait_shown(lab, lambda: operator.ask(gateway), """\
gw1: CRITICAL, vlan117 is in fault: interface down (eth1)
NAME  INTERFACE  VRID  STATE  PRIORITY  SINCE  MASTER  ADDRESSES
vlan117  eth1  117  FAULT  150  T  -  10.1.117.1/24
      interface down (eth1)
      no source address (eth1)
vlan203  eth0  203  BACKUP  150  T  10.9.0.2 (200)  10.1.203.1/24
38 more are MASTER, for T or longer (-a lists them)
""")
    assert len(operator.ask(gateway, "-a")[1].splitlines()) == 44


def test_the_status_shows_virtual_and_real_servers(lab, binaries, operator, tmp_path):
    director = Balancer(lab, binaries["ours"], tmp_path)
    try:
        director.serve("127.0.1.1")
        director.serve("127.0.1.2")
        director.serve("127.0.1.3", b"HTTP/1.0 503 No\r\n\r\n")
        page = config.block("HTTP_GET", "retry 0", config.block("url", "path /health", "status_code 200"))
        text = service("192.0.2.1 80", tcp(), "127.0.1.1:8001", "127.0.1.2:8001", "127.0.1.4:8001")
        text = text.replace("real_server 127.0.1.2 8001 {", "real_server 127.0.1.2 8001 {\n weight 0\n")
        director.start(text + service("192.0.2.1 443", page, "127.0.1.3:8001"))
        wait_shown(lab, lambda: operator.ask(director.node, "servers"), """\
a: CRITICAL, [192.0.2.1]:tcp:443 has lost its quorum, and 1 more
SERVICE / SERVER  STATE  WEIGHT  ACTIVE  SINCE  WHY
192.0.2.1:80 tcp rr  up  1  0  quorum 1
  127.0.1.1:8001  up  1  0  T
  127.0.1.2:8001  drain  0  0  T
  127.0.1.4:8001  down  1  0  T  TCP_CHECK: Connection refused
192.0.2.1:443 tcp rr  down  0  0  quorum 1 is lost
  127.0.1.3:8001  down  1  0  T  HTTP_CHECK: HTTP status code 503 (url /health)
""")
    finally:
        director.kernel.close()


def test_the_keepalived_json_format_matches_the_signal_dump(lab, binaries, operator):
    node = lab.node("lb1", binaries["ours"])
    script = config.block("vrrp_script chk", "script /bin/true", "interval 1")
    # Its first and only advert is out when it is master.
    owner = instance(51, 255, "advert_int 40", "notify /bin/true", config.block("track_script", "chk")).replace("BACKUP", "MASTER")
    daemon = node.start(config.whole(script, owner), OPTIONS)
    daemon.wait_state("MASTER")
    path = node.namespace.path("/tmp/keepalived.json")
    daemon.signal(signal.SIGRTMIN + 2)

    def written():
        try:
            return json.loads(path.read_text())
        except (FileNotFoundError, json.JSONDecodeError):
            return None
    lab.watch.poll(written, 10, "the dump")
    status, output = operator.ask(node, "show", "--json=keepalived")
    assert (status, json.loads(output)) == (0, written())


def test_the_status_of_several_nodes_is_merged_into_one_view(lab, binaries, operator):
    ours = [lab.node(name, binaries["ours"], binds={"/run/lab/bin/keepalivedctl": operator.program}) for name in ("lb1", "lb2")]
    old = lab.node("old", binaries["keepalived"])
    # Debian 13's keepalived finds its build options only if it is called by its path.
    old.run("mkdir", "/run/lab/bin")
    old.namespace.write("/run/lab/bin/keepalived", f'#!/bin/sh\nexec {keepalived.IN_NODE} "$@"\n', 0o755)

    def text(priority, password):
        secret = config.block("authentication", "auth_type PASS", f"auth_pass {password}")
        return config.whole(instance(51, priority), instance(52, priority, secret, name="VI_2", address="10.9.0.101/24"), version=2)
    ours[0].start(text(200, "one"))
    ours[1].start(text(100, "two"))
    old.start(config.whole(instance(51, 50), version=2)).wait_state("BACKUP")
    ours[0].daemon.wait_logged("Startup complete")
    version = json.loads(operator.ask_all(ours, "--json")[1])["nodes"][0]["version"]
    wait_shown(lab, lambda: operator.ask_all([*ours, old], also=["away"]), f"""\
ADDRESS  VRID  lb1  lb2  old  away
10.9.0.100/24  51  MASTER 200  BACKUP 100  BACKUP 50  ?  WARNING: away does not answer
10.9.0.101/24  52  MASTER 200  MASTER 100  -  ?  CRITICAL: two masters for T, lb1 drops lb2's adverts: wrong password, \
lb2 drops lb1's adverts: wrong password
away does not answer: ssh: connect to host away port 22: No route to host
versions: lb1 {version}, lb2 {version}, old keepalived
""")
    status, output = operator.ask_all(ours, "health")
    assert status == CRITICAL and output.startswith("CRITICAL, 10.9.0.101/24: two masters")
    status, output = operator.ask_all([*ours, old], "show", "10.9.0.100", "--json")
    (address,) = json.loads(output)["addresses"]
    assert [node["state"] for node in address["nodes"]] == ["MASTER", "BACKUP", "BACKUP"]
    assert operator.ask_all([], also=["away"])[0] == 3
