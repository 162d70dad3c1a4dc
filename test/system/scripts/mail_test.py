"""Mails about state changes match keepalived's and never block the daemon."""

import re

import pytest

from lab import config, keepalived, oracle
from lab.mail_server import MailServer

ADDRESS = config.V3.virtual_address
MAIL_SETTINGS = ("script_user root", "smtp_server 127.0.0.1 2525", "notification_email_from lab@example.org",
                 "smtp_helo_name a.example.org", config.block("notification_email", "one@example.org", "two@example.org"))
DATE = re.compile(r"Date: \w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d [+-]\d{4}")
OWNS, OWNS_NOT = ("=> VRRP Instance is %s owning VRRP VIPs <=" % word for word in ("now", "no longer"))


def with_mail(*lines, globals_=(), priority=100):
    return config.whole(config.pair_instance(config.V3, 1, priority, *lines), globals_=(*MAIL_SETTINGS, *globals_))


def prepare_network(node):
    node.run("ip", "link", "set", "lo", "up")


@pytest.fixture
def server(lab, request):
    """Makes mail servers, and closes them in time."""
    made = []

    def make(node, **how):
        prepare_network(node)
        made.append(MailServer(node.namespace, lab.watch, **how))
        return made[-1]
    yield make
    for one in made:
        one.close()


def test_mails_are_what_keepalived_sends(request, subject, server, binaries):
    recipients = ["To: one@example.org, two@example.org"]
    if request.node.callspec.params["subject"] == "keepalived" and keepalived.is_2_3(binaries):
        # It folds the header after each address.
        recipients = ["To: one@example.org,", " two@example.org"]
    mail_server = server(subject)
    subject.start(with_mail("smtp_alert"))
    mail_server.wait_mails(2)
    subject.cut()
    mail_server.wait_mails(3)
    assert mail_server.mails[0].envelope == ["HELO a.example.org", "MAIL FROM:<lab@example.org>",
                                             "RCPT TO:<one@example.org>", "RCPT TO:<two@example.org>"]
    for mail, (state, body) in zip(mail_server.mails, (("BACKUP", OWNS_NOT), ("MASTER", OWNS), ("FAULT", OWNS_NOT))):
        assert DATE.fullmatch(mail.lines[0])
        assert mail.lines[1:] == ["From: lab@example.org", f"Subject: [lab] VRRP Instance VI_1 - Entering {state} state",
                                  "X-Mailer: Keepalived", *recipients, "", body, ""]


@pytest.mark.parametrize("lines, globals_, count", (
    ((), ("smtp_alert",), 2),
    ((), ("smtp_alert_vrrp",), 2),
    (("smtp_alert",), ("smtp_alert off",), 2),
    (("smtp_alert off",), ("smtp_alert",), 0),
    ((), ("smtp_alert", "smtp_alert_vrrp off"), 0),
    ((), (), 0),
))
def test_the_most_specific_setting_decides_whether_mail_is_sent(subject, server, lines, globals_, count):
    mail_server = server(subject)
    subject.start(with_mail(*lines, globals_=globals_))
    subject.wait_holds(ADDRESS)
    mail_server.wait_mails(count)
    subject.lab.watch.observe(0.3)
    assert len(mail_server.mails) == count


def test_no_email_faults_suppresses_mails_about_faults(subject, server):
    mail_server = server(subject)
    subject.start(with_mail("smtp_alert", globals_=("no_email_faults",)))
    mail_server.wait_mails(2)
    subject.cut()
    subject.daemon.wait_state("FAULT")
    subject.reconnect()
    mail_server.wait_mails(4)
    assert not any("FAULT" in subject_ for subject_ in mail_server.subjects())


def test_a_refused_recipient_does_not_keep_the_others_from_their_mail(node, server):
    mail_server = server(node, refused=("one@",))
    node.start(with_mail("smtp_alert"))
    mail_server.wait_mails(2)
    node.daemon.wait_logged(r"has refused the recipient one@example.org: 5\d\d")


def test_mails_arrive_in_the_order_of_events(node, server):
    mail_server = server(node)
    node.start(with_mail("smtp_alert", priority=config.OWNER))
    mail_server.wait_mails(1)
    for _ in range(5):
        node.cut()
        node.daemon.wait_state("FAULT")
        node.reconnect()
        node.daemon.wait_state("MASTER")
    mail_server.wait_mails(16)
    states = [subject_.split()[-2] for subject_ in mail_server.subjects()]
    assert states == ["MASTER", *["FAULT", "BACKUP", "MASTER"] * 5]


def test_no_mail_is_lost_when_many_instances_change_together(node, server):
    mail_server = server(node)
    instances = [config.instance("advert_int 1", config.block("virtual_ipaddress", f"198.51.100.{vrid}"), name=f"VI_{vrid}", vrid=vrid)
                 for vrid in range(1, 151)]
    node.start(config.whole(*instances, globals_=(*MAIL_SETTINGS, "smtp_alert")))
    node.lab.watch.until(lambda: len(mail_server.mails) == 2 * len(instances), 60, "the mails of BACKUP and MASTER")


@pytest.mark.alone
def test_a_mail_server_that_hangs_delays_no_advert(node, server, slack):
    mail_server = server(node, mute=True)
    node.start(with_mail("smtp_alert", globals_=("smtp_connect_timeout 1",), priority=150))
    node.wait_holds(ADDRESS)
    node.lab.watch.until(lambda: mail_server.connections >= 2, 10, "a second connection")
    assert oracle.worst_lateness(node.lab.capture.adverts(), 0.1) < 0.005 * slack
    node.daemon.wait_logged(r"Cannot send mail through \[127.0.0.1\]:2525: timeout \(smtp_connect_timeout\)")


def test_a_stop_opens_no_smtp_connection(node, server):
    mail_server = server(node)
    node.start(with_mail("smtp_alert"))
    mail_server.wait_mails(2)
    node.daemon.stop()
    node.lab.watch.drain()
    assert mail_server.connections == 2


def test_an_unreachable_mail_server_is_reported(node):
    prepare_network(node)
    node.start(with_mail("smtp_alert"))
    node.daemon.wait_logged(r"Cannot send mail through \[127.0.0.1\]:2525: Connection refused")
    node.wait_holds(ADDRESS)
