"""The status page at / of `keepalivedctl metrics --listen`.

With SCREENSHOTS=DIRECTORY in its environment, the test with Chromium saves what it has seen.
"""

import contextlib
import os
import pathlib
import re
import shutil
import signal

import pytest

from lab.balancer import PRELOADED
from lab.browser import Browser
from lab.config import block, instance, whole
from system.support.keepalivedctl import ctl
from system.support.status_setups import started
from system.support.web_site import URL, Site, director

NAME = "<script>"
BEFORE = ("lb1", "OK", "1 of 2 instances is master", f"{NAME} eth0, VRID 51 10.9.0.100/24 MASTER for", "this node priority 150",
          "chk_nginx OK", "10.9.0.100:80 tcp wrr", "3 up")
AFTER = ("CRITICAL", f"{NAME} is in fault: tracked script failed", f"{NAME} eth0, VRID 51 10.9.0.100/24 FAULT for",
         "chk_nginx FAILS", "1 of 3 servers", "1 down, 2 up")
DURATION = r"[\d.dhms]+"
WHOLE_HISTORY = rf"MASTER {DURATION}, BACKUP {DURATION}, FAULT {DURATION}, unknown 23h5"
# Every path, command, user and password in MARKED has this word.
MARK = "zqx"
MARKED = whole(
    block("vrrp_script exits", f'script "/run/lab/{MARK}/fail --password {MARK}"', "interval 1", "user root"),
    block("vrrp_script absent", f'script "/run/lab/{MARK}/absent"', "interval 1"),
    block("vrrp_script no_user", f'script "/run/lab/{MARK}/fail"', f"user {MARK}"),
    block("vrrp_script no_shell", f'script "/run/lab/{MARK}/no_shell"', "interval 1", "weight -5", "user root"),
    block("track_file number", f"file /run/lab/{MARK}/number"),
    block("vrrp_track_process worker", f"process /usr/bin/{MARK} --token {MARK}"),
    instance("advert_int 0.1", block("track_script", "exits"), block("track_file", "number weight 0"),
             block("track_process", "worker"), block("virtual_ipaddress", "10.9.0.101"), name="faulty", vrid=1),
    instance("advert_int 0.1", block("track_script", "absent", "no_user", "no_shell", f"/run/lab/{MARK}/misplaced"),
             f'notify_master "/run/lab/{MARK}/fail {MARK}" root', f"notify_backup /run/lab/{MARK}/absent", f"{MARK}_keyword {MARK}",
             block("virtual_ipaddress", "10.9.0.102"), name="working", vrid=2),
    instance("version 2", block("authentication", "auth_type PASS", f"auth_pass {MARK}"), block("virtual_ipaddress", "10.9.0.103"),
             block("virtual_routes", "10.20.0.0/16 via 10.30.0.1"), name="with_password", vrid=3),
    instance(block("auth_hmac", f"key 1 file:/run/lab/{MARK}/key", "active_key 1"), block("virtual_ipaddress", "10.9.0.104"),
             name="with_key", vrid=4),
    block("virtual_server 10.9.0.102 80", "delay_loop 1", "protocol TCP", f"virtualhost {MARK}.example",
          f'quorum_down "/run/lab/{MARK}/fail"',
          *(block(f"real_server 127.0.1.{number} 80", f'notify_down "/run/lab/{MARK}/fail"', block(kind, "retry 0", "warmup 0", *lines))
            for number, (kind, *lines) in enumerate((("MISC_CHECK", f'misc_path "/run/lab/{MARK}/fail {MARK}"', "user root"),
                                                     ("MISC_CHECK", f"misc_path /run/lab/{MARK}/absent"),
                                                     ("HTTP_GET", block("url", f"path /{MARK}?key={MARK}"))), 1))),
    globals_=(f"vrrp_notify_fifo /run/lab/{MARK}/absent/fifo", f"notification_email_from {MARK}@example.org"))
needs_chromium = pytest.mark.skipif(not shutil.which("chromium"), reason="Chromium is not installed")


@pytest.fixture
def stack(lab):
    with contextlib.ExitStack() as entered:
        yield entered


@pytest.fixture
def site(stack, lab, binaries):
    return Site(stack, lab, binaries["ours"], NAME)


@pytest.fixture
def single(stack, lab, binaries):
    """A node whose daemon is not started, and its exporter."""
    return director(stack, lab, binaries["ours"], "lb1")


def bars(answer):
    """The segments of each instance's bar, oldest first."""
    return [re.findall(r'<i class="(\w+)"', bar) for bar in re.findall(r'<div class="bar".*?</div>', answer.body.decode())]


def test_the_page_tells_of_a_failover_and_a_name_stays_text(site):
    first, second = site.pages
    before = first.wait_text(*BEFORE)
    site.break_check()
    site.stop_server()
    after = first.wait_text(*AFTER)
    second.wait_text(f"{NAME} eth0, VRID 51 10.9.0.100/24 MASTER for", "2 MASTER")
    site.lb1.lab.watch.poll(lambda: re.search(WHOLE_HISTORY, first.ask().text()), 10, "the bar's text has all states")
    assert bars(first.ask())[0][-1] == "FAULT"
    for answer in (before, after):
        assert answer.status == 200 and b"<script" not in answer.body and b"&lt;script&gt;" in answer.body
        assert answer.headers["Content-Type"] == "text/html; charset=utf-8"
        assert "default-src 'none'" in answer.headers["Content-Security-Policy"]
        assert answer.headers["X-Content-Type-Options"] == "nosniff"


def test_maintenance_of_a_master_and_of_a_backup_stays_maint_after_it_has_ended(lab, site):
    page = site.pages[0]
    assert ctl(site.lb1, "maintenance", "on")[0] == 0
    during = page.wait_text("WARNING, maintenance", "2 MAINT")
    assert "root" not in during.text()
    assert ctl(site.lb1, "maintenance", "off")[0] == 0
    page.wait_text("10.9.0.100/24 MASTER", "10.9.0.101/24 BACKUP")
    lab.watch.poll(lambda: len(re.findall(f"MAINT {DURATION}, unknown", page.ask().text())) == 2, 10, "both bars have MAINT")
    assert not re.search(f"FAULT {DURATION}, ", page.ask().text())


def test_the_history_before_a_crash_of_the_vrrp_process_is_kept(lab, single):
    node, page = single
    daemon = started(node)
    page.wait_text("MASTER for")
    lab.watch.poll(lambda: "MASTER" in ctl(node, "events")[1], 10, "the parent has the event")
    os.kill(daemon.child(), signal.SIGKILL)
    node.run("ip", "link", "set", "eth0", "down")
    page.wait_text("FAULT for")
    assert re.search(rf"MASTER {DURATION}, BACKUP {DURATION}, FAULT", page.ask().text())


def test_only_get_and_head_are_answered(single):
    node, page = single
    started(node)
    head = page.ask("/?from=wall", "HEAD")
    assert (head.status, head.body) == (200, b"") and "Content-Security-Policy" in head.headers
    for method in ("POST", "PUT", "DELETE"):
        refused = page.ask("/", method)
        assert (refused.status, refused.headers["Allow"]) == (405, "GET, HEAD")
    assert [page.ask(target).status for target in ("/v1/status", "/v1/events", "/index.html")] == [404] * 3


def test_the_page_refreshes_while_the_daemon_is_absent_or_hangs(single):
    node, page = single

    def wait_unavailable(line):
        answer = page.wait_text(line)
        assert answer.status == 503 and b'http-equiv="refresh"' in answer.body and "/run" not in answer.text()

    wait_unavailable("UNKNOWN, keepalived is not running")
    daemon = started(node)
    page.wait_text("MASTER for")
    os.kill(daemon.child(), signal.SIGSTOP)
    wait_unavailable("CRITICAL, the vrrp process")
    daemon.signal_all(signal.SIGSTOP)
    wait_unavailable("UNKNOWN, keepalived does not answer")
    daemon.signal_all(signal.SIGCONT)
    assert page.wait_text("MASTER for").status == 200


def test_the_page_shows_no_command_path_user_or_secret(lab, single):
    node, page = single
    node.namespace.write(f"/run/lab/{MARK}/fail", f"#!/bin/sh\necho {MARK}\nexit 1\n", 0o755)
    node.namespace.write(f"/run/lab/{MARK}/no_shell", f"#!/run/lab/{MARK}/shell\n", 0o755)
    node.namespace.write(f"/run/lab/{MARK}/number", "1\n")
    started(node, MARKED, prefix=PRELOADED)
    answers = [page.wait_text("faulty is in fault: tracked script failed, tracked file", "10.9.0.102/32 MASTER",
                              "10.9.0.103/32 MASTER", "no usable auth_hmac key", "2 down")]
    assert MARK in ctl(node, "health")[1] + ctl(node, "--json")[1] and MARK in ctl(node, "servers")[1]
    probes = [page.ask(target).body.decode() for target in ("/livez", "/readyz")]
    assert all(text.startswith("CRITICAL, ") and MARK not in text for text in probes), probes
    assert ctl(node, "server", "drain", "--force", "10.9.0.102:80", "127.0.1.2:80")[0] == 0
    answers.append(page.wait_text("1 drain"))
    assert ctl(node, "maintenance", "on", "--force")[0] == 0
    answers.append(page.wait_text("4 MAINT"))
    for answer in answers:
        assert MARK.encode() not in answer.body
        assert not re.search(r"root|keepalivedctl|/[a-z]", answer.text())


def look(browser, moment, parts):
    """Checks the open page on a telephone and on a monitor. It does not reload itself afterwards."""
    browser.hold()
    for width in (390, 1280):
        for variant, screen in (("light", {}), ("dark", {"scheme": "dark"}), ("grey", {"colours": False})):
            browser.set_screen(width, **screen)
            text = browser.text()
            assert [part for part in parts if part not in text] == [], text
            assert browser.evaluate("[innerWidth, document.documentElement.scrollWidth, document.scripts.length]") == [width, width, 0]
            assert browser.evaluate("[...document.querySelectorAll('.bar i')].every(one => one.getBoundingClientRect().width >= 3)")
            shot = browser.screenshot()
            if directory := os.environ.get("SCREENSHOTS"):
                pathlib.Path(directory, f"{moment}-{width}-{variant}.png").write_bytes(shot)


@pytest.mark.long
@needs_chromium
def test_chromium_shows_the_page_before_and_after_a_failover(site):
    first = site.pages[0]
    first.wait_text(*BEFORE)
    with Browser(site.lb1) as browser:
        browser.open(URL)
        look(browser, "before", BEFORE)
        browser.open(URL)
        site.break_check()
        site.stop_server()
        first.wait_text(*AFTER)
        site.pages[1].wait_text("2 MASTER")
        browser.wait_reload()
        look(browser, "after", AFTER)
        assert re.search(WHOLE_HISTORY, browser.text())
        assert browser.reported("Log.entryAdded") == []
        # Chromium loads its own filter for the grey screen from a data URL.
        requested = {sent["request"]["url"] for sent in browser.reported("Network.requestWillBeSent")}
        assert {url for url in requested if "feColorMatrix" not in url} == {URL}
        add_script = "document.body.append(Object.assign(document.createElement('script'), {text: 'window.ran = true'}))"
        assert browser.evaluate(f"{add_script}; 'ran' in window") is False

        site.lb1.daemon.stop()
        browser.open(URL)
        browser.wait_reload()
        look(browser, "stopped", ["UNKNOWN, keepalived is not running"])


@pytest.mark.long
@needs_chromium
def test_long_names_and_addresses_fit_a_telephone(single):
    node, page = single
    name, address = "a_very_long_name_" * 4, "fd00:1234:5678:9abc:def0:1234:5678:9abc"
    started(node, whole(
        block(f"vrrp_script {name}", "script /usr/bin/false", "weight -5", "user root"),
        instance("advert_int 0.1", block("track_script", name), block("virtual_ipaddress", "fe80::100/64", f"{address}/64"), name=name),
        block(f"virtual_server {address} 44300", "protocol TCP", block(f"real_server {address[:-1]}d 44300", "weight 65535"))),
        prefix=PRELOADED)
    parts = (f"{name} FAILS", f"{address}/64 MASTER", "65535")
    page.wait_text(*parts)
    with Browser(node) as browser:
        browser.open(URL)
        look(browser, "long-names", parts)
