"""Advice of --check that needs a real shell or a real host. test/data/advice has the other cases."""

import os
import re
import shlex
import socket
import subprocess

import pytest

from lab import config
from lab.daemon import BINARY, CONFIG
from system.support.script_setups import HEALTHY, set_health, tracking


def findings(node, text):
    node.namespace.write(CONFIG, text)
    return node.run(BINARY, "--check", CONFIG, check=False)


@pytest.mark.parametrize("syntax", ("&>/dev/null", ">/dev/null 2>&1", "&& exit 0 || exit 1"))
def test_a_suggested_check_command_succeeds_only_while_the_service_is_up(node, syntax):
    proposed = re.search(r'help: write "(.*)"', findings(node, tracking(command=f'"test -e {HEALTHY} {syntax}"')))[1]
    assert "shell-syntax" not in findings(node, tracking(command=f'"{proposed}"'))
    for up in (True, False):
        set_health(node, up)
        assert (subprocess.run(node.namespace.command(*shlex.split(proposed)), check=False).returncode == 0) == up


def test_a_vip_that_is_the_only_address_is_reported(node):
    node.run("sh", "-c", "ip link add one type veth peer name two && ip address add 192.0.2.1/24 dev one")
    text = config.block("vrrp_instance A", "interface one", "virtual_router_id 5",
                        config.block("virtual_ipaddress", "192.0.2.1/24"))
    assert "[vip-is-only-address]" in findings(node, text)
    node.run("ip", "address", "add", "192.0.2.2/24", "dev", "one")
    assert "[vip-is-only-address]" not in findings(node, text)


SCRIPT, KEY_FILE = "/run/lab/advised.sh", "/run/lab/advised.key"
SOUND_SCRIPT = "#!/bin/sh\nexit 0\n"
AS_NOBODY = ("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
WITH_KEY_FILE = config.pair(config.V3, 1, 100, config.block("auth_hmac", f"key 1 file:{KEY_FILE}", "active_key 1"))


def advice(messages, kind):
    found = re.search(rf"\[{kind}\]\n(?:    .*\n)*  help: (.*)", messages)
    assert found, messages
    return found[1]


def assert_sound(node, text):
    messages = findings(node, text)
    assert not re.search("error|warning", messages), messages


def running(command, role="script"):
    """Returns a configuration that runs the command as a tracked script or as a notify script."""
    secure = ("enable_script_security", "script_user root")
    if role == "script":
        return tracking(command=command, globals_=secure)
    return config.whole(config.pair_instance(config.V3, 1, 100, f"notify {command}"), globals_=secure)


def test_the_suggested_fix_for_a_script_file_makes_the_script_run(node):
    # Each row has the finding, the script's role, a command that causes it, the advice, and a command that follows it.
    for kind, role, spoil, words, fix in (
        ("script-not-executable", "script", "chmod 644", "chmod +x", "chmod +x"),
        ("script-unsafe", "script", "chown 65534", "owned by root", "chown root"),
        ("script-unsafe", "script", "chmod o+w", "not writable by others", "chmod go-w"),
        ("notify-unsafe", "notify", "chmod o+w", "not writable by others", "chmod go-w"),
        ("script-without-shebang", "script", "sed -i 1d", "make `#!/bin/sh`", "sed -i '1i #!/bin/sh'"),
        ("interpreter-not-found", "script", "sed -i s,/bin,/no,", "correct the script's first", "sed -i s,/no,/bin,"),
        # The tests do not require dos2unix, so sed removes the carriage returns.
        ("interpreter-not-found", "script", r"sed -i 's/$/\r/'", f"dos2unix {SCRIPT}", r"sed -i 's/\r$//'"),
    ):
        node.namespace.write(SCRIPT, SOUND_SCRIPT, 0o755)
        node.run(*shlex.split(spoil), SCRIPT)
        assert words in advice(findings(node, running(SCRIPT, role)), kind)
        node.run(*shlex.split(fix), SCRIPT)
        assert_sound(node, running(SCRIPT, role))
        node.run(SCRIPT)


def test_a_suggested_command_can_be_pasted_whatever_the_name_of_the_file(node):
    odd = "/run/lab/a;b&(c)"
    for text, content, pattern in (("include /run/lab/a*)\n", "", "chmod a-x .*"),
                                   (WITH_KEY_FILE.replace(KEY_FILE, odd), "hex:" + "ab" * 32, "chmod 600 .*"),
                                   (running(f'"{odd}"'), "#!/bin/sh\r\n", "dos2unix [^`]*")):
        node.namespace.write(odd, content, 0o755)
        command = re.search(pattern, findings(node, text))[0]
        assert node.run("sh", "-c", f"printf '%s\\n' {command}").splitlines()[-1] == odd


def test_script_security_is_not_advised_without_a_warning_while_it_would_drop_a_script(node):
    text = tracking(command=SCRIPT, globals_=("script_user root",))
    for mode, beginning in ((0o777, "make the unsafe scripts safe first"), (0o755, "add `enable_script_security`")):
        node.namespace.write(SCRIPT, SOUND_SCRIPT, mode)
        assert advice(findings(node, text), "script-security-off").startswith(beginning)


def test_the_advised_script_user_is_the_one_that_runs_the_scripts(node):
    text = tracking(command="/bin/true", globals_=())
    assert "`script_user root`" in advice(findings(node, text), "script-security-off")
    node.run("sh", "-c", "{ cat /etc/passwd; echo keepalived_script:x:990:990::/:/bin/false; } >/run/lab/passwd")
    messages = node.run("unshare", "--mount", "sh", "-c", f"mount --bind /run/lab/passwd /etc/passwd && {BINARY} --check {CONFIG}")
    assert "`script_user keepalived_script`" in advice(messages, "script-security-off")


def test_the_suggested_fix_for_a_script_name_makes_the_daemon_find_it(node):
    node.namespace.write(SCRIPT, SOUND_SCRIPT, 0o755)
    for kind, role, written, words, advised in (
        ("script-not-found", "script", "advised.sh", "use the full path", SCRIPT),
        ("script-not-found", "script", f'"{SCRIPT}x up"', "correct the path", f'"{SCRIPT} up"'),
        ("notify-not-found", "notify", "advised.sh", "use the full path", SCRIPT),
        ("notify-not-found", "notify", f"{SCRIPT} up", "arguments in quotes", f'"{SCRIPT} up"'),
        ("script-not-found", "script", f'"A=1 {SCRIPT}"', "/usr/bin/env before", f'"/usr/bin/env A=1 {SCRIPT}"'),
        ("notify-not-found", "notify", f'"\'{SCRIPT} up\'"', "remove them", f'"{SCRIPT} up"'),
        ("unknown-user", "script", f"{SCRIPT}\nuser nemo", "name an existing", f"{SCRIPT}\nuser root"),
    ):
        assert words in advice(findings(node, running(written, role)), kind)
        assert_sound(node, running(advised, role))


def test_the_suggested_path_is_one_that_keepalived_runs(node):
    words = advice(findings(node, running('"test -d /"\nuser nobody')), "script-disabled-by-keepalived")
    path = re.match(r"write (\S+) in place of test", words)[1]
    assert_sound(node, running(f'"{path} -d /"\nuser nobody'))
    node.run(*AS_NOBODY, path, "-d", "/")


@pytest.mark.parametrize("blank", ("", " "))
def test_the_suggested_redirection_connects(node, blank):
    if "bash" in os.path.realpath("/bin/sh"):
        pytest.skip("/bin/sh is bash")
    messages = findings(node, running(f'"<{blank}/dev/tcp/127.0.0.1/80"'))
    assert "no shell runs this" not in messages
    assert ("never has a result" in messages) == bool(blank)
    proposed = re.fullmatch(r'write "(.*)"', advice(messages, "redirection-needs-bash"))[1]
    assert_sound(node, running(f'"{proposed}"'))
    with node.namespace.network(), socket.create_server(("127.0.0.1", 80)):
        node.run(*shlex.split(proposed))


def test_the_suggested_command_protects_a_key_file(node):
    node.namespace.write(KEY_FILE, "k" * 32, 0o644)
    node.run(*shlex.split(advice(findings(node, WITH_KEY_FILE), "hmac-key-exposed")))
    assert_sound(node, WITH_KEY_FILE)


def test_check_advises_running_as_root_for_a_key_script_or_namespace_that_it_cannot_read(node):
    node.namespace.write(KEY_FILE, "k" * 32, 0o600)
    node.namespace.add_named_network("inner")
    node.run("install", "-D", "/bin/true", "/run/closed/check")
    node.run("chmod", "700", "/run/closed")
    for kind, text in (("hmac-key-unread", WITH_KEY_FILE), ("hidden-namespace", "net_namespace inner\n"),
                       ("hidden-script", running("/run/closed/check"))):
        assert kind not in findings(node, text)
        assert advice(node.run(*AS_NOBODY, BINARY, "--check", CONFIG, check=False), kind).endswith("as root")
        assert_sound(node, text)
