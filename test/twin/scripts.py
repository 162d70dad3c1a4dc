"""The scripts that a case may name, in their ordinary and in their odd forms."""

import dataclasses
import pathlib

RUN_DIRECTORY = "/run/t"
CALLS = f"{RUN_DIRECTORY}/calls"
SHEBANG = "#!/bin/sh\n"
CHECK = f"[ -e {RUN_DIRECTORY}/hang ] && exec sleep 60\n[ ! -e {RUN_DIRECTORY}/bad ]\n"
NOTIFY = f'echo "$*" >{CALLS}\n'
# The arguments of `sleep` by which the processes of notify scripts are recognised.
SLEEPERS = {"7001": "a long-running notify script", "7002": "the service of a notify script"}


@dataclasses.dataclass(frozen=True)
class Script:
    """Debian's keepalived counts a script that the kernel cannot execute as successful. It gets `equivalent` instead,
    which does what later versions do with the script, or a file that it does not use."""

    text: str
    equivalent: str | None = None
    usable: bool = True

    def for_daemon(self, is_ours: bool) -> tuple[str, int]:
        """Returns the content and the mode of the file."""
        if is_ours:
            return self.text, 0o755
        return self.equivalent or self.text, 0o755 if self.usable else 0o644


def forms_of(name: str, body: str) -> dict[str, Script]:
    ordinary = SHEBANG + body
    return {name: Script(ordinary),
            f"{name}-without-shebang": Script(body, ordinary),
            f"{name}-behind-a-mark": Script("\ufeff" + ordinary, ordinary),
            f"{name}-with-crlf": Script(ordinary.replace("\n", "\r\n"), usable=body == CHECK),
            f"{name}-without-interpreter": Script("#!/opt/missing\n" + body),
            f"{name}-noisy": Script(f"{SHEBANG}cat\nhead -c 1M /dev/zero\nsleep 1 &\nexec <&- 2>&-\n{body}")}


CHECKS, NOTIFY_SCRIPTS = forms_of("check", CHECK), forms_of("tell", NOTIFY)
SCRIPTS = {**CHECKS, **NOTIFY_SCRIPTS,
           "lasting": Script(f"{SHEBANG}exec sleep 7001\n"),
           "starter": Script(f"{SHEBANG}sleep 7002 &\n")}


def sleepers() -> list[str]:
    """Names the kinds of processes of notify scripts that run in this PID namespace."""
    found = set()
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        try:
            words = path.read_text(errors="replace").split("\0")
        except OSError:
            continue
        if words[0] == "sleep" and words[1] in SLEEPERS:
            found.add(SLEEPERS[words[1]])
    return sorted(found)
