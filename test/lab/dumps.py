"""The dump files of two daemons as bytes that can be compared: only what has to vary is masked."""

import difflib
import re
import signal

DATA, PARENT, BFD, STATS, JSON = (f"/tmp/keepalived{name}" for name in (".data", "_parent.data", "_bfd.data", ".stats", ".json"))
SIGNALS = (signal.SIGUSR1, signal.SIGUSR2, signal.SIGRTMIN + 2)
# keepalived's keepalived.data ends where this section of ours begins.
COUNTERS = "------< VRRP Counters >------\n"
DAY = r"\w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d"
MASKS = tuple((re.compile(pattern), mask) for pattern, mask in (
    # Times, each form with a mask of its own.
    (rf"\d+\.\d{{6}} \({DAY}\.\d{{6}} \d{{4}}\)", "TIME (DAY.FRACTION YEAR)"),
    (rf"\d+\.\d{{6}} \({DAY} \d{{4}}\.\d{{6}}\)", "TIME (DAY YEAR.FRACTION)"),
    (rf"\d+\.\d{{6}} \({DAY}\.\d{{6}}\)", "TIME (DAY.FRACTION)"),
    (r'(?<="last_transition":)\d+\.\d{6}', "TIME"),
    # How many adverts there were depends on the moment, but that there were some does not.
    (r'(Advertisements:\n    Received: |"advert_rcvd":)[1-9]\d*', r"\1SOME"),
    (r'(Advertisements:\n.*\n    Sent: |"advert_sent":)[1-9]\d*', r"\1SOME"),
    # Descriptors, addresses in memory, random numbers, and the version of a library.
    (r"\b(fd_(?:in|out) (?:= )?)-?\d+", r"\1FD"),
    (r"(thread_\w+ (?:= )?0x)\S+", r"\1ADDRESS"),
    (r"(discriminator = 0x)[1-9a-f][0-9a-f]*", r"\1RANDOM"),
    (r"(libnftnl version )[\d.]+", r"\1VERSION"),
    # keepalived 2.2.7 shows passwords.
    (r'(Password = |"auth_data":")[^"\n]+', r"\1SECRET")))


def masked(text):
    text = text.split(COUNTERS)[0]
    for pattern, mask in MASKS:
        text = pattern.sub(mask, text)
    return text


def is_complete(path, text):
    """keepalived writes a dump in place, 4,096 bytes at a time."""
    return text.endswith("\n") and (path == JSON or len(text.encode()) % 4096 != 0)


def difference(theirs, ours):
    """For the message of a failure. The JSON dump is one line, and is split at its commas."""
    lines = [text.replace(',"', ',\n"').splitlines() for text in (theirs, ours)]
    return "\n".join(difflib.unified_diff(*lines, "keepalived", "ours", lineterm="", n=1))
