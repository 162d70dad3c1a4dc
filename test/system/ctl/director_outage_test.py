"""However a director loses its service, `doctor` names the cause, and it finds nothing on a healthy one.

On a kernel without IPVS only the cases that need no traffic exist. test/vm/cases runs all of them.
"""

import json
import socket

import pytest

from lab import keepalived
from system.support.director_outages import BESIDE, HAS_IPVS, OUTAGES, SILENT_ARP, VIP, VIP6, Site, is_connected, sh

HEALTHY = {
    "nat": lambda site: site.nat(),
    "nat6": lambda site: site.nat(VIP6),
    "dr": lambda site: site.direct(),
    "tun": lambda site: site.tunnel(),
    "mark": lambda site: site.direct().by_mark(),
    "group": lambda site: site.nat().by_group(),
    "no-vrrp": lambda site: site.direct().without_vrrp(),
}


@pytest.fixture
def site(lab, binaries, tmp_path, slack):
    made = Site(lab, binaries, tmp_path, slack)
    yield made
    made.close()


def names(entries):
    return [one["name"] for one in entries if "name" in one]


@pytest.mark.parametrize("name", OUTAGES)
def test_doctor_names_why_the_director_does_not_serve(site, name):
    outage = OUTAGES[name]
    outage.arrange(site)
    site.wait_health(2 if outage.is_known else 0)
    with site.visited() as clients:
        assert not site.answers()
        status, report = site.doctor()
        assert not any(map(is_connected, clients))
    shown = json.dumps(report, indent=1)
    assert (names(report["findings"]), sorted(names(report["notes"]))) == (outage.findings, outage.notes), shown
    assert outage.expected_text in shown and status == bool(outage.findings)
    assert all(note["may_explain"] for note in report["notes"] if "name" in note)


@pytest.mark.parametrize("kind", HEALTHY)
def test_health_and_doctor_find_nothing_on_a_healthy_director(site, kind):
    HEALTHY[kind](site).start()
    if HAS_IPVS:
        site.lab.watch.poll(site.answers, site.patience, "the service answers")
    site.wait_health(0)
    with site.visited():
        status, text = site.examine()
    assert status == 0 and "nothing wrong was seen" in text and "the IPVS table of 1 virtual server\n" in text, text
    assert "note:" not in text and ("their TCP connections" in text) == HAS_IPVS, text


@pytest.mark.parametrize("method", ["nat", "direct"])
def test_a_syn_scan_of_an_idle_director_is_no_finding(site, method):
    getattr(site, method)().start()
    # The scanner's sockets are gone before the answers come, so its kernel resets the connections.
    site.client.run("nft", "add table ip site; add chain ip site input { type filter hook input priority 0; }; "
                           "add rule ip site input tcp sport 80 reject with tcp reset")
    for _ in range(30):
        site.connect().close()
    assert not HAS_IPVS or site.ipvsadm("-Lnc").count("SYN_RECV") > 20
    status, report = site.doctor()
    assert (status, report["findings"]) == (0, []), report


def test_udp_without_replies_needs_no_forwarding(site):
    sh(site.nat().director, "sysctl -qw net.ipv4.ip_forward=0")
    site.protocol = "UDP"
    site.start()
    for _ in range(10):
        with site.client.namespace.network(), socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.sendto(b"a line of a log", (VIP, 80))
    status, report = site.doctor()
    assert (status, report["findings"], names(report["notes"])) == (0, [], ["forwarding-off"]), report


def test_a_backup_without_forwarding_gets_only_a_note(site, binaries):
    sh(site.nat().director, "sysctl -qw net.ipv4.ip_forward=0")
    master = site.lab.node("master", binaries["ours"])
    text = site.text().replace("advert_int 0.3", "advert_int 1")
    master.start(text.partition("virtual_server")[0].replace("priority 150", "priority 200"))
    master.wait_holds(VIP, site.patience)
    site.director.start(text.replace("MASTER", "BACKUP"), prefix=site.prefix)
    site.director.daemon.wait_logged("Startup complete", site.patience)
    status, report = site.doctor()
    assert (status, report["findings"], names(report["notes"])) == (0, [], ["forwarding-off"]), report
    assert "once it has the VIP" in report["notes"][0]["text"]


def test_a_real_server_that_answers_arp_for_the_vip_is_named(site):
    sh(site.direct().server, SILENT_ARP.replace("=1", "=0"))
    site.start()
    site.director.run("bash", "-c", f"exec 3</dev/tcp/{BESIDE}/80")
    (finding,) = site.doctor()[1]["findings"]
    assert finding["name"] == "address-in-use" and finding["text"].endswith(f"that is the real server {BESIDE}")
    assert "arp_ignore=1" in finding["help"]


def test_a_real_server_on_the_director_may_listen_at_its_own_address(site):
    site.real = "10.9.0.1"
    with site.director.namespace.network():
        listener = socket.create_server((site.real, 80), backlog=64)
    with listener:
        site.start()
        status, report = site.doctor()
    assert (status, report["findings"], report["notes"]) == (0, [], []), report


def test_doctor_compares_the_table_of_keepalived_with_its_file(site):
    site.direct().without_vrrp().start(binary=keepalived.IN_NODE)
    assert site.doctor()[1]["findings"] == []
    site.ipvsadm("-e", "-t", f"{VIP}:80", "-r", BESIDE, "-g", "-w", "0")
    assert names(site.doctor()[1]["findings"]) == ["no-real-server"]
    site.ipvsadm("-C")
    assert names(site.doctor()[1]["findings"]) == ["service-missing"]


def test_doctor_names_the_option_that_keeps_the_virtual_servers_from_running(site):
    site.direct().start("-P")
    text = site.examine()[1]
    assert "it was started with -P" in text and "nothing wrong" not in text


def test_a_table_that_the_user_may_not_read_is_not_examined(site):
    site.direct().without_vrrp().start()
    site.prefix = ("setpriv", "--bounding-set=-net_admin")
    status, text = site.examine()
    assert status == 3 and "the IPVS table of 1 virtual server: " in text.partition("not examined:")[2], text
