"""However an ordinary pair loses its VIP or its service, `health` says so, and `doctor` names the cause or its limits."""

import concurrent.futures
import json
import subprocess

import pytest

from lab import ssh_site
from lab.daemon import CONFIG
from system.support.outages import CTL, OUTAGES, SECOND_VIP, VERSION_2, VIP, Pair, password

# These findings name a symptom whose cause is elsewhere.
UNSEEN = {"not-heard-there", "address-in-use", "vip-unanswered", "no-master"}


@pytest.fixture
def pair(lab, binaries):
    made = Pair(lab, binaries["ours"])
    yield made
    made.close()
    for node in made.nodes:
        if node.daemons and node.daemon.exit_code is None:
            node.daemon.thaw()


def ctl(node, *words):
    done = subprocess.run(node.namespace.command(CTL, *words), capture_output=True, text=True, timeout=60, check=False)
    return done.returncode, done.stdout + done.stderr


def doctors(pair):
    """Returns the exit status and the report of each node. A daemon that answers tells doctor which file to read."""
    def examine(node):
        runs = node.daemons and node.daemon.exit_code is None
        status, text = ctl(node, "doctor", "--json", *(() if runs else (CONFIG,)))
        assert text.startswith("{"), text
        return status, json.loads(text)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        return list(pool.map(examine, pair.nodes))


@pytest.mark.parametrize("name", OUTAGES)
def test_health_and_doctor_explain_the_outage(pair, name):
    outage, watch = OUTAGES[name], pair.lab.watch
    outage.arrange(pair)
    watch.poll(pair.is_split if outage.splits else lambda: not pair.answers(), 15, "the harm")
    if outage.is_known:
        watch.poll(lambda: any(ctl(node, "health")[0] != 0 for node in pair.nodes), 15, "health is not OK on a node")
    results = doctors(pair)
    reports = [report for _, report in results]
    shown = json.dumps(reports, indent=1)
    assert [[one["name"] for one in report["findings"]] for report in reports] == [outage.on_a, outage.on_b], shown
    assert outage.expected_text in shown.replace('\\"', '"')
    for status, report in results:
        assert (status == 1) == any(one["level"] == "error" for one in report["findings"])
        assert all("cannot be seen from this host" in one["help"] for one in report["findings"] if one["name"] in UNSEEN)
    assert pair.is_split() if outage.splits else not pair.answers()


@pytest.mark.skipif(bool(ssh_site.obstacle()), reason=str(ssh_site.obstacle()))
@pytest.mark.parametrize("name", OUTAGES)
@pytest.mark.extra_tools
def test_doctor_on_both_nodes_names_the_cause_between_them_and_no_other(pair, name):
    """The operator types on node `b`, which has no sshd."""
    outage, watch = OUTAGES[name], pair.lab.watch
    site = ssh_site.SshSite(pair.b, [pair.a])
    outage.arrange(pair)
    watch.poll(pair.is_split if outage.splits else lambda: not pair.answers(), 15, "the harm")
    if outage.is_known:
        watch.poll(lambda: any(ctl(node, "health")[0] != 0 for node in pair.nodes), 15, "health is not OK on a node")
    for node in pair.nodes:
        if not node.daemons or node.daemon.exit_code is not None:
            node.namespace.write("/etc/keepalived/keepalived.conf", pair.files[node])
    status, text, errors = site.ctl("a,b", "doctor", "--json")
    report = json.loads(text)
    shown = json.dumps(report, indent=1)
    assert not errors and all(node["report"] for node in report["nodes"]), shown

    def names(node):
        return sorted(one["finding"]["name"] for one in report["findings"] if one["node"] == node)
    assert names("") == sorted(outage.between), shown
    for node, own in (("a", outage.on_a + outage.probed), ("b", outage.on_b)):
        assert [one for one in names(node) if one not in UNSEEN] == sorted(one for one in own if one not in UNSEEN), shown
    assert "cannot be seen from this host: run" not in json.dumps(report["findings"]), shown
    assert status == any(one["finding"]["level"] == "error" for one in report["findings"])


def test_at_least_six_causes_lie_between_the_nodes():
    assert len({name for outage in OUTAGES.values() for name in outage.between} - {"no-master"}) >= 6


def test_doctor_does_not_say_that_nothing_is_wrong_after_its_note_on_a_dead_service(pair):
    OUTAGES["service_dies_without_a_check"].arrange(pair)
    pair.a.wait_holds(VIP)
    status, text = ctl(pair.a, "doctor")
    assert status == 0 and "note: no service listens" in text and "nothing wrong" not in text, text


def test_health_is_expected_to_detect_at_least_thirty_of_the_outage_scenarios():
    assert sum(outage.is_known for outage in OUTAGES.values()) >= 30


def test_health_and_doctor_find_nothing_on_the_pair_without_a_fault(pair):
    pair.start()
    pair.lab.watch.poll(lambda: pair.answers() and ctl(pair.b, "health", "ready")[0] == 0, 15, "the pair serves")
    assert [ctl(node, "health")[0] for node in pair.nodes] == [0, 0]
    assert [(status, report["findings"], report["file"]) for status, report in doctors(pair)] == [(0, [], CONFIG)] * 2
    text = ctl(pair.a, "doctor")[1]
    assert text.startswith("this host is master") and "nothing wrong was seen" in text and "\nnot examined:\n" in text
    assert ctl(pair.b, "health")[1] == "OK, VI_1 is backup and ready to take over\n"
    pair.a.namespace.write(CONFIG, pair.files[pair.a] + "no_such_keyword\n")
    status, text = ctl(pair.a, "check")
    assert status == 1 and text.startswith(CONFIG) and "no_such_keyword" in text


def test_another_cluster_with_our_vrid_and_its_own_password_is_no_second_master(pair):
    pair.edit(None, *VERSION_2)
    pair.edit(pair.b, VIP, SECOND_VIP)
    for node in pair.nodes:
        pair.add(node, password(node.name))
    pair.start(None, None)
    for node in pair.nodes:
        node.daemon.wait_state("MASTER")
    pair.a.daemon.wait_logged("dropped an advert from 10.9.0.2: wrong password")
    pair.lab.wait_adverts(2, "b")
    assert ctl(pair.a, "health")[0] == 0 and not pair.a.daemon.logged("split brain")
