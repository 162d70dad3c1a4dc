"""What Tab offers in bash and zsh follows the command, and has the names that the daemon knows."""

import os
import pathlib
import pty
import re
import shlex
import subprocess

import pytest

from lab import config
from system.support.keepalivedctl import CTL, ctl_beside
from system.support.status_setups import CHECK, started

BASH = r"""source /run/lab/completions/$1
COMP_WORDS=("$@") COMP_CWORD=$(($# - 1))
"_$1" 2>/dev/null
printf '%s\n' "${COMPREPLY[@]}"
"""
# The replacement of compadd prints each word that matches.
ZSHRC = r"""PROMPT='ready>'
fpath=(/run/lab/completions $fpath)
autoload -U compinit && compinit -u -D
compadd() {
  if (( ${@[(I)-[OAD]]} )); then builtin compadd "$@"; return; fi
  local -a found
  builtin compadd -O found "$@"
  printf '<<%s>>' $found
  builtin compadd "$@"
}
offer() { zle complete-word; print '<end>'; zle kill-whole-line; }
zle -N offer
bindkey '^I' offer
"""
# A line, the words that must be offered, and words that must not be.
CASES = (("keepalivedctl ", "show maintenance doctor", "on VI_1 --svg"),
         ("keepalivedctl maintenance ", "on off", "show VI_1"),
         ("keepalivedctl -s /run/keepalived/status.sock maintenance --for 2h on ", "VI_1", "on off show"),
         ("keepalivedctl failover --", "--back --force", "--svg --listen"),
         ("keepalivedctl failover VI_1 V", "VI_1", "chk"),
         ("keepalivedctl try ", "chk keepalived", "check VI_1"),
         ("keepalivedctl health ", "live ready", "VI_1"),
         ("keepalivedctl help fail", "failover", "show"),
         ("keepalivedctl server ", "drain off ready", "on"),
         ("keepalivedctl simulate --await-link=", "nopreempt always off", "--svg"),
         ("keepalived --hand", "--handover", "--check"))


@pytest.fixture
def host(lab, binaries):
    node = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})
    for name in ("keepalived", "keepalivedctl", "_keepalived", "_keepalivedctl"):
        text = (pathlib.Path(binaries["ours"]).resolve().parents[1] / "contrib/completions" / name).read_text()
        node.namespace.write(f"/run/lab/completions/{name}", text)
    started(node, config.whole(CHECK, config.pair_instance(config.V3, 1, 200, config.block("track_script", "chk"))))
    return node


def with_path(*words):
    """The shells offer the files of the working directory too, so that is one with known files."""
    return "env", "--chdir=/run/lab/completions", f"PATH={os.path.dirname(CTL)}:/usr/bin:/bin", *words


def mistakes(offered):
    """`offered` returns the words that a shell offers for a line."""
    found = ((line, offered(line), set(wanted.split()), set(unwanted.split())) for line, wanted, unwanted in CASES)
    return [(line, words) for line, words, wanted, unwanted in found if not wanted <= words or unwanted & words]


def test_bash_offers_what_the_command_takes(host):
    def offered(line):
        words = shlex.split(line.replace("=", " =")) + [""] * line.endswith(" ")
        return set(host.run(*with_path("bash", "-c", BASH, "bash", *words)).split())
    assert mistakes(offered) == []


@pytest.mark.extra_tools
def test_zsh_offers_what_the_command_takes(lab, host):
    host.namespace.write("/run/lab/.zshrc", ZSHRC)
    terminal, other_end = pty.openpty()
    shown = bytearray()
    command = host.namespace.command(*with_path("ZDOTDIR=/run/lab", "TERM=vt100", "setsid", "--ctty", "--wait", "zsh", "-d", "-i"))
    zsh = subprocess.Popen(command, stdin=other_end, stdout=other_end, stderr=other_end)
    lab.watch.add(terminal, lambda: shown.extend(os.read(terminal, 65536)) or True)

    def offered(line):
        shown.clear()
        os.write(terminal, f"{line}\t".encode())
        lab.watch.until(lambda: b"<end>" in shown, 30, f"the completion of {line}")
        return set(re.findall(r"<<([^>]+)>>", shown.decode()))
    try:
        lab.watch.until(lambda: b"ready>" in shown, 30, "the prompt")
        assert mistakes(offered) == []
    finally:
        lab.watch.remove(terminal)
        os.close(terminal)
        os.close(other_end)
        zsh.wait(timeout=30)
