"""--check and -t on the file of test/data/nginx_pair, as a person at the prompt would use them."""

import json
import os
import re
import subprocess

import pytest

from lab.daemon import BINARY, CONFIG
from lab.terminal import shown_on_a_terminal
from system.conftest import ROOT

NGINX_PAIR = ROOT / "test/data/nginx_pair/keepalived.conf"


@pytest.fixture
def ours(binaries):
    def run(*arguments, **options):
        return subprocess.run([binaries["ours"], *map(str, arguments)], stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=20, check=False, **options)
    run.binary = binaries["ours"]
    return run


def test_check_accepts_the_configuration_of_the_nginx_pair(ours):
    done = ours("--check", "-f", NGINX_PAIR)
    assert done.returncode == 0 and "error" not in done.stdout


def test_a_misspelt_keyword_is_located_and_the_right_one_suggested(ours, tmp_path):
    wrong = tmp_path / "keepalived.conf"
    wrong.write_text(NGINX_PAIR.read_text().replace("virtual_router_id", "virtual_router_idd"))
    line, text = next((number, text) for number, text in enumerate(wrong.read_text().splitlines(), 1)
                      if "virtual_router_idd" in text)
    done = ours("--check", "-f", wrong)
    assert done.returncode == 1
    place = re.search(rf"^{re.escape(str(wrong))}:(\d+):(\d+): error: .*virtual_router_idd", done.stdout, re.M)
    assert place and (int(place[1]), int(place[2])) == (line, text.index("virtual_router_idd") + 1)
    assert text.rstrip() in done.stdout and "^" in done.stdout
    assert re.search(r"\bvirtual_router_id\b(?!d)", done.stdout)


@pytest.mark.parametrize("mark, code", ((0, 5), (1, 0)))
def test_config_test_refuses_the_firewall_mark_0_as_a_service(ours, tmp_path, mark, code):
    file = tmp_path / "keepalived.conf"
    file.write_text(f"virtual_server fwmark {mark} {{\n lb_algo rr\n lb_kind DR\n real_server 192.0.2.8 0 {{\n }}\n}}\n")
    assert ours("-t", "-f", file).returncode == code


def test_check_lists_every_error(ours, tmp_path):
    wrong = tmp_path / "keepalived.conf"
    wrong.write_text("vrrp_instance A {\n  statte BACKUP\n  priority 999\n  interfacee lo\n}\n")
    done = ours("--check", "-f", wrong)
    assert done.returncode == 1
    assert {int(number) for number in re.findall(r":(\d+):\d+: error:", done.stdout)} >= {2, 3, 4}


def test_check_needs_no_root_and_changes_nothing(node):
    node.namespace.write("/tmp/keepalived.conf", NGINX_PAIR.read_text())
    seen = "find /tmp /run -newer /tmp/keepalived.conf"
    before = node.run("sh", "-c", seen)
    node.run("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
             BINARY, "--check", "-f", "/tmp/keepalived.conf")
    assert node.run("sh", "-c", seen) == before


def test_a_missing_file_is_an_error(ours):
    done = ours("--check", "-f", "/nonexistent/keepalived.conf")
    assert done.returncode == 1 and "/nonexistent/keepalived.conf" in done.stdout


@pytest.mark.parametrize("change", (
    (r"^$", ""),
    (r"priority 150", "priorityy 150"),
    (r"notification_email \{\s*\}", "enable_script_security\n script_user root"),
), ids=("unchanged", "misspelt", "secured"))
def test_config_test_exits_as_keepalived_does(lab, binaries, change):
    codes = {}
    for kind, binary in binaries.items():
        node = lab.node(kind, binary, interface="lan0", layers=("/usr",))
        node.namespace.write("/usr/local/bin/watch_nginx.sh", "#!/bin/sh\n", mode=0o755)
        node.namespace.write(CONFIG, re.sub(*change, NGINX_PAIR.read_text()))
        done = subprocess.run(node.namespace.command(BINARY, "-t", "-f", CONFIG), capture_output=True, timeout=20,
                              check=False)
        codes[kind] = done.returncode
    assert codes["ours"] == codes["keepalived"]


NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")


def config_test_status(node, path, *prefix):
    return int(node.run("sh", "-c", '"$@" 2>/dev/null; echo $?', "sh", *prefix, BINARY, "-t", "-f", path))


def test_config_test_fails_on_a_file_that_it_may_not_read(subject):
    subject.run("install", "-m", "600", "/dev/null", "/tmp/private.conf")
    assert config_test_status(subject, "/tmp/private.conf", *NOBODY) == 4


@pytest.mark.parametrize("path", ("/tmp/missing.conf", "/tmp", "/dev/null"))
def test_config_test_fails_without_a_file(node, path):
    assert config_test_status(node, path) == 4


def test_config_test_fails_on_a_directory_that_it_may_not_enter(node):
    node.run("sh", "-ec", "mkdir -m 700 /tmp/private; touch /tmp/private/keepalived.conf")
    assert config_test_status(node, "/tmp/private/keepalived.conf", *NOBODY) == 4


def test_config_test_does_not_count_the_scripts_of_a_group_in_a_file_without_instances(subject):
    subject.namespace.write(CONFIG, "vrrp_sync_group G {\n group {\n A\n B\n }\n notify_master /usr/bin/true\n}\n")
    assert config_test_status(subject, CONFIG) == 5


@pytest.mark.parametrize("server, status", (
    ("<relay>", 5), ("root@mail.example.net", 5), ("mail..example.net", 5), ("[192.0.2.25]", 5), ("%SMTP%", 5),
    ("mail.invalid", 0), ("mail_1.example.net.", 0), ("2001:db8::25", 0), ("fe80::25%eth0", 0)))
def test_config_test_refuses_only_a_mail_server_that_can_never_be_resolved(node, server, status):
    node.namespace.write(CONFIG, f"global_defs {{\n smtp_server {server}\n}}\n")
    assert config_test_status(node, CONFIG) == status
    assert ("[bad-value]" in node.run(BINARY, "--check", "-f", CONFIG, check=False)) == (status != 0)


def test_signal_numbers_are_those_of_keepalived(binaries):
    for word in ("STOP", "RELOAD", "DATA", "STATS", "STATS_CLEAR", "JSON"):
        shown = {subprocess.run([binary, f"--signum={word}"], capture_output=True, text=True, timeout=20,
                                check=False).stdout for binary in binaries.values()}
        assert len(shown) == 1, shown


def test_warnings_fail_the_check_only_in_strict_mode_and_notes_never_do(ours, tmp_path):
    conf = tmp_path / "keepalived.conf"
    conf.write_text("vrrp_script s {\n  script /bin/true\n}\n")
    assert ours("--check", "-f", conf).returncode == 0
    assert ours("--check=strict", "-f", conf).returncode == 1
    conf.write_text("bfd_instance b {\n  neighbor_ip 192.0.2.1\n}\n")
    done = ours("--check=strict", "-f", conf)
    assert done.returncode == 0 and "note:" in done.stdout


def test_an_invalid_option_is_a_usage_error(ours):
    assert ours("--check=nonsense").returncode == 2
    assert ours("--check", "--color=sometimes").returncode == 2


def test_findings_can_be_printed_as_json_and_sarif(ours, tmp_path):
    (tmp_path / "more.conf").write_text("\n  $X BACKUP\n")
    conf = tmp_path / "with blank.conf"
    conf.write_text("$X=statte\nvrrp_instance ä {\n  include more.conf\n}\n")
    found = json.loads(ours("--check=json", "-f", conf).stdout)
    assert found["version"] == 1 and found["summary"]["errors"] > 1
    assert sum(found["summary"].values()) == len(found["findings"])
    first = next(finding for finding in found["findings"] if finding["id"] == "unknown-keyword")
    assert first["severity"] == "error"
    assert (first["file"], first["line"], first["column"], first["length"]) == (str(conf), 1, 4, 6)
    assert first["suggestion"] == "state"
    assert [(step["kind"], step["line"], step.get("name")) for step in first["trace"]] == [
        ("expanded_from", 2, "$X"), ("included_from", 3, None)]

    run = json.loads(ours("--check=sarif", "-f", conf).stdout)["runs"][0]
    rules = {rule["id"]: rule["shortDescription"]["text"] for rule in run["tool"]["driver"]["rules"]}
    assert {result["ruleId"] for result in run["results"]} <= set(rules) and all(rules.values())
    places = [location["physicalLocation"] for result in run["results"] for location in result["locations"]]
    assert {place["artifactLocation"]["uri"] for place in places} == {f"file://{tmp_path}/with%20blank.conf"}
    assert [place["region"] for place in places if place["region"]["startLine"] == 1] == [
        {"startLine": 1, "startColumn": 4, "endColumn": 10}]


def test_merged_sarif_is_one_document_for_a_cluster(ours, tmp_path):
    text = "vrrp_instance A {{\n interface eth0\n virtual_router_id {}\n virtual_ipaddress {{\n  10.0.0.1/24\n }}\n}}\n"
    files = [tmp_path / "lb1.conf", tmp_path / "lb2.conf"]
    files[0].write_text(text.format(51) + "a {\n~SEQ(i,3) b {\n")
    files[1].write_text(text.format(52) + "nonsense\n")
    done = ours("--check=sarif-merged", *files)
    [run] = json.loads(done.stdout)["runs"]
    results = {result["ruleId"]: result for result in run["results"]}
    assert done.returncode == 1 and {"missing-close-brace", "unknown-keyword", "vrid-differs"} <= set(results)
    unclosed = results["missing-close-brace"]
    assert unclosed["message"]["text"].endswith("add the missing `}}`") and len(unclosed["relatedLocations"]) == 1
    assert ours("--check=sarif", *files).stdout.count('"$schema"') == 3


def test_an_empty_file_is_a_warning(ours, tmp_path):
    (tmp_path / "empty.conf").write_text("")
    done = ours("--check", tmp_path / "empty.conf")
    assert done.returncode == 0 and "warning: " in done.stdout and "[empty-file]" in done.stdout
    assert ours("-t", "-f", tmp_path / "empty.conf").returncode == 0


def test_colours_are_used_on_terminals_or_on_request(binaries, ours, tmp_path):
    conf = tmp_path / "keepalived.conf"
    conf.write_text("nonsense\n")
    check = [binaries["ours"], "--check", "-f", str(conf)]
    assert "\x1b[" in shown_on_a_terminal(check)
    assert "\x1b[" not in shown_on_a_terminal(check, NO_COLOR="1")
    assert "\x1b[" in shown_on_a_terminal(check, NO_COLOR="")
    assert "\x1b[" not in shown_on_a_terminal([*check, "--color=never"])
    assert "\x1b[" in shown_on_a_terminal([*check, "--color=always"], NO_COLOR="1")
    assert "\x1b[" not in ours("--check", "-f", conf).stdout
    assert "\x1b[" in ours("--check", "--color", "-f", conf).stdout


def reject_duplicate_keys(pairs):
    """An object whose keys are all different."""
    made = dict(pairs)
    assert len(made) == len(pairs), [key for key, _ in pairs]
    return made


def test_every_configuration_dump_is_valid_json_and_can_be_read_back(ours, tmp_path):
    def dumped(style, conf):
        return subprocess.run([ours.binary, style, "-f", conf], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                              timeout=60, check=False).stdout
    for conf in sorted((ROOT / "test/corpus/own").glob("*.conf")):
        json.loads(dumped("--dump-config=json", conf), object_pairs_hook=reject_duplicate_keys)
    # The corpus tests cover reading a dump back; this test checks that the command prints it.
    again = tmp_path / "again.conf"
    again.write_bytes(dumped("--dump-config", NGINX_PAIR))
    assert dumped("--dump-config", again) == again.read_bytes() != b""


@pytest.mark.parametrize("line, server", (("smtp_server 192.0.2.1 2525", {"HOST": "192.0.2.1", "PORT": 2525}), ("", None)))
def test_the_json_dump_has_the_mail_server_under_its_keyword_and_at_the_top(ours, tmp_path, line, server):
    (tmp_path / "mail.conf").write_text(f"global_defs {{\n {line}\n}}\n")
    settings = json.loads(ours("--dump-config=json", "-f", tmp_path / "mail.conf").stdout)
    assert settings.get("smtp_server") == server and (server or {}).items() <= settings.items()


def test_the_schema_is_json_and_describes_each_keyword(ours):
    schema = json.loads(ours("--dump-schema").stdout, object_pairs_hook=reject_duplicate_keys)
    keywords = {(place["path"], row["name"]): row for place in schema["places"] for row in place["keywords"]}
    assert schema["version"] == 1 and len(keywords) > 500
    assert all(row["help"] for row in keywords.values())


def test_check_recognizes_an_owner_and_a_peer_by_the_local_addresses(node):
    conf = ("vrrp_instance A {\n interface eth0\n virtual_router_id 5\n priority 255\n unicast_peer {\n  198.51.100.7\n"
            " }\n virtual_ipaddress {\n  198.51.100.9/24\n }\n}\n")
    node.namespace.write("/tmp/own.conf", conf)
    check = (BINARY, "--check", "-f", "/tmp/own.conf")
    assert "[owner-priority]" in node.run(*check) and "[own-address-as-peer]" not in node.run(*check)
    for address in ("198.51.100.7/24", "198.51.100.9/24"):
        node.run("ip", "address", "add", address, "dev", "lo")
    assert "[owner-priority]" not in node.run(*check) and "[own-address-as-peer]" in node.run(*check)


def test_interfaces_are_checked_in_the_configured_network_namespace(node):
    """This matches -t of 2.2.7. A user who may not enter the namespace gets a message."""
    conf = ("vrrp_instance A {\n interface inner0\n virtual_router_id 5\n virtual_ipaddress {\n  198.51.100.9/24\n"
            " }\n}\n")
    node.namespace.add_named_network("inner")
    node.run("ip", "-n", "inner", "link", "add", "inner0", "type", "veth", "peer", "name", "inner1")
    node.namespace.write("/tmp/plain.conf", conf)
    node.namespace.write("/tmp/inner.conf", "net_namespace inner\n" + conf)
    unknown, hidden = "[unknown-interface]", "[hidden-namespace]"
    for words, found in (((), unknown), (("-s", "inner"), None)):
        output = node.run(BINARY, "--check", "-f", "/tmp/plain.conf", *words, check=False)
        assert (unknown in output) == (found == unknown) and hidden not in output
    output = node.run(BINARY, "--check", "-f", "/tmp/inner.conf")
    assert unknown not in output and hidden not in output
    output = node.run("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
                      BINARY, "--check", "-f", "/tmp/inner.conf")
    assert unknown not in output and hidden in output


def test_names_of_routing_tables_come_from_the_configured_directories(ours, tmp_path):
    conf = tmp_path / "keepalived.conf"
    conf.write_text(f"global_defs {{\n iproute_usr_dir {tmp_path}/usr\n iproute_etc_dir {tmp_path}/etc\n}}\n"
                    "static_rules {\n from 192.0.2.0/24 table ours preference 5\n"
                    " from 192.0.2.0/24 table theirs preference 6\n}\n")
    assert re.findall(r"no routing table `(\w+)`", ours("--check", "-f", conf).stdout) == ["ours", "theirs"]
    for directory, line in (("usr", "77 theirs"), ("etc", "78 ours")):
        (tmp_path / directory).mkdir()
        (tmp_path / directory / "rt_tables").write_text(line + "\n")
    assert "no routing table" not in ours("--check", "-f", conf).stdout


def test_a_name_of_the_ds_field_may_look_like_a_large_hexadecimal_number(ours, tmp_path):
    conf = tmp_path / "keepalived.conf"
    (tmp_path / "rt_dsfield").write_text("0x28 AF11\n")
    rules = "".join(f" from 192.0.2.0/24 tos {tos} table 7 preference {at}\n" for at, tos in enumerate(("AF11", "AF99", "0x100"), 1))
    conf.write_text(f"global_defs {{\n iproute_etc_dir {tmp_path}\n}}\nstatic_rules {{\n{rules}}}\n")
    assert re.findall(r"no type of service `(\w+)`", ours("--check", "-f", conf).stdout) == ["AF99", "0x100"]


def test_hostile_includes_are_reported_and_skipped(ours, tmp_path):
    os.mkfifo(tmp_path / "fifo")
    (tmp_path / "directory").mkdir()
    conf = tmp_path / "keepalived.conf"
    conf.write_text("include fifo\ninclude directory\ninclude /dev/zero\ninclude keepalived.conf\nnonsense\n")
    done = ours("--check", "-f", conf)
    assert done.returncode == 1
    assert re.findall(r"\[([\w-]+)\]$", done.stdout, re.M) == ["include-skipped"] * 3 + ["include-too-deep",
                                                                                         "unknown-keyword"]


@pytest.mark.known_problem("strict")
def test_check_reports_a_vip_that_would_not_answer(ours, tmp_path):
    strict = tmp_path / "keepalived.conf"
    strict.write_text(NGINX_PAIR.read_text().replace("global_defs {", "global_defs {\n vrrp_strict", 1))
    done = ours("--check", "-f", strict)
    assert "192.0.2.10 will not answer: strict mode drops packets to virtual addresses" in done.stdout
    assert "help: remove vrrp_strict" in done.stdout


def test_files_of_a_clusters_nodes_are_compared(ours, tmp_path):
    conf = tmp_path / "keepalived.conf"
    conf.write_text("vrrp_script chk {\n script /nowhere/chk\n weight 2\n}\nvrrp_instance A {\n interface nowhere0\n"
                    " virtual_router_id 5\n @lb1 priority 200\n @lb2 priority 100\n track_script {\n  chk\n }\n"
                    " virtual_ipaddress {\n  192.0.2.9/24\n }\n}\n")
    done = ours("--check", f"{conf}@lb1", f"{conf}@lb2")
    assert done.returncode == 1 and re.findall(r"\[([\w-]+)\]$", done.stdout, re.M) == ["check-without-failover"]
    assert "when chk fails on lb1" in done.stdout and f"{conf}:9:16: note: priority 100 on lb2" in done.stdout
    results = json.loads("[" + re.sub(r"^}\n{", "},{", ours("--check=json", f"{conf}@lb1", f"{conf}@lb2").stdout,
                                      flags=re.M) + "]")
    assert [len(result["findings"]) for result in results] == [0, 0, 1]


@pytest.mark.parametrize("vrid, guesses", ((6, []), (5, ["possible-pair"])))
def test_files_on_different_networks_get_a_warning_if_the_rest_agrees(ours, tmp_path, vrid, guesses):
    kinds = ["not-compared", *guesses]
    for number, own_vrid in ((1, 5), (2, vrid)):
        (tmp_path / f"{number}.conf").write_text(
            f"vrrp_instance A {{\n interface nowhere0\n virtual_router_id {own_vrid}\n priority {number}\n"
            f" virtual_ipaddress {{\n  192.0.{number}.9/24\n }}\n}}\n")
    done = ours("--check", tmp_path / "1.conf", tmp_path / "2.conf")
    assert done.returncode == 0
    assert [kind for kind in re.findall(r"\[([\w-]+)\]$", done.stdout, re.M) if kind != "nothing-tracked"] == kinds
    assert re.search(r"192\.0\.1\.9.*192\.0\.2\.9", done.stdout)


def test_simulate_names_a_local_file_and_a_pipe_and_says_how_to_forecast_a_pair(ours, tmp_path):
    control = os.path.join(os.path.dirname(os.path.abspath(ours.binary)), "ctl/keepalivedctl")
    first, second = ((ROOT / "contrib/docs/simulate" / name).read_text() for name in ("lb1.conf", "lb2.conf"))
    (tmp_path / "keepalived.conf").write_text(first)

    def simulate(*files):
        done = subprocess.run([control, "simulate", "--json", *files], input=second, cwd=tmp_path, capture_output=True,
                              text=True, timeout=60, check=True)
        return json.loads(done.stdout)["clusters"][0]["succession"], done.stderr
    host = os.uname().nodename.split(".")[0]
    assert simulate("keepalived.conf", "/dev/stdin") == ([host, "peer"], "")
    assert "keepalived.conf@lb1 keepalived.conf@lb2" in simulate("keepalived.conf")[1]
    assert sorted(simulate("keepalived.conf@lb1", "keepalived.conf@lb2")[0]) == ["lb1", "lb2"]


def test_keepalivedctl_checks_files_and_pipes_like_the_daemon(ours):
    control = os.path.join(os.path.dirname(ours.binary), "ctl/keepalivedctl")
    first, second = (ROOT / "contrib/docs/simulate" / name for name in ("lb1.conf", "lb2.conf"))
    for files, text, finding in (([first, "/dev/stdin"], second.read_text(), "check-without-failover"),
                                 (["/dev/stdin"], "nonsense\n", "unknown-keyword"),
                                 (["/dev/stdin"], "", "file-unreadable")):
        expected = ours("--check", *files, input=text)
        done = subprocess.run([control, "check", *files], input=text, capture_output=True, text=True, timeout=20, check=False)
        assert (done.returncode, done.stdout) == (1, expected.stdout) and finding in done.stdout


def test_the_help_fits_80_columns_and_can_show_one_command(ours):
    control = os.path.join(os.path.dirname(ours.binary), "ctl/keepalivedctl")
    general, one = (subprocess.check_output([control, *words], text=True) for words in (["help"], ["failover", "--help"]))
    assert "--back" in one and "--svg" not in one and "--svg" in general
    assert max(map(len, (general + one + ours("--help").stdout).splitlines())) <= 80
