"""Who knows keepalived and not this code finds its places by the names of folders and files alone."""

import pytest
import tree

# What an administrator asks, the file that a name leads to, and what does it there.
QUESTIONS = (
    ("Where is gratuitous ARP sent?", "vrrp/announce/announce.cpp", "transmit()"),
    ("Where is an advert decoded?", "vrrp/protocol/advert.cpp", "decode("),
    ("Where is nopreempt obeyed?", "vrrp/protocol/router_backup.cpp", "config_.nopreempt"),
    ("Where do tracked things change the priority?", "vrrp/protocol/tracking.cpp", "base_priority"),
    ("When does a track script run?", "vrrp/track/script_monitor.cpp", "script_skipped"),
    ("What calls notify scripts?", "daemon/event/notify_scripts.cpp", "run("),
    ("What happens at SIGHUP, the reload?", "daemon/process/supervisor_reload.cpp", "begin_reload("),
    ("Where is a real server's weight decided?", "checkers/real_server_weight.cpp", "real_server_weight("),
    ("How does HTTP_GET judge a page?", "checkers/probes/http_probe.cpp", "digest"),
    ("What sends smtp_alert's mail?", "daemon/notify/smtp_dialog.cpp", "RCPT TO"),
)


@pytest.mark.parametrize("question, path, what", QUESTIONS, ids=[path for _, path, _ in QUESTIONS])
def test_the_answer_is_there(question, path, what):
    assert (tree.ROOT / path).is_file(), question
    assert what in (tree.ROOT / path).read_text(), question
