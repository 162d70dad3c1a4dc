"""The configuration of a node in the continuity matrix, and the harmless edits that an event can make to it.

The instance `web` and the virtual server SERVICE are observed. Whatever an edit adds is not.
"""

import dataclasses
import enum
import re

from faults.scenarios import FILES, NOTIFIED, SERVICE, TRACKED, real_server, virtual_server
from lab import config
from lab.config import block

VIP, SECOND_VIP, IPV6_VIP, STATIC_ADDRESS = "10.9.0.100", "10.9.0.101", "fd00:9::100", "10.9.0.102"
VRIDS = (1, 2)
SERVER, SECOND_SERVER, SORRY_SERVER = (f"10.9.0.{number}:80" for number in (11, 12, 13))
# It is a symbolic link, as in a ConfigMap.
BIN = f"{FILES}/bin"
# The seconds of a slow check, which exceed the master down interval.
SLOW = 3
SCRIPTS = {
    # Fails if the file $1 exists, and takes $2 seconds for that.
    "check": f'test ! -e {FILES}/$1\nstatus=$?\n[ $2 = 0 ] || sleep $2\nexit $status',
    "weigh": f"read status < {FILES}/status\nexit $status",
    "notify": f'echo "$1 $2 $3" >> {NOTIFIED}\nwhile [ $3 = FAULT -a -e {FILES}/busy ]; do sleep 0.2; done',
    "read": f'exec sed -u "s/^/FIFO-/" "$1" >> {NOTIFIED}',
}
NOTIFY = f"notify {BIN}/notify"
# A renamed object gets this suffix.
RENAMED = "_renamed"


class Edit(enum.Flag):
    NONE = 0
    OTHER_LINES = enum.auto()
    ORDER = enum.auto()
    NEW_INSTANCE = enum.auto()
    NEW_SERVICE = enum.auto()
    NEW_CHECKS = enum.auto()
    NEW_MEMBER = enum.auto()
    CHECK = enum.auto()
    CHECK_NAME = enum.auto()
    NAMES = enum.auto()


def script(*lines, name="chk", flag="broken", seconds=0):
    return block(f"vrrp_script {name}", f'script "{BIN}/check {flag} {seconds}"', f"interval {seconds + 1}", "timeout 20", *lines)


def misc_check(*lines, command="check broken 0"):
    return block("MISC_CHECK", f'misc_path "{BIN}/{command}"', "misc_timeout 20", *lines)


def tracked_file(*lines):
    return block("track_file flag", f"file {TRACKED}", "weight 0", *lines)


FILE_CHECK = block("FILE_CHECK", "track_file flag")
NEW_SCRIPTS = (script("init_fail", name="strict", flag="never", seconds=SLOW),
               script("weight -10", name="weighted", flag="never", seconds=SLOW))


@dataclasses.dataclass(frozen=True)
class File:
    # Without a priority there is no instance.
    priority: int = 150
    globals_: tuple = ()
    blocks: tuple = ()
    # The lines of `web` that only this node has, and those that its peer has too.
    lines: tuple = ()
    common_lines: tuple = ()
    state: str = "BACKUP"
    vips: tuple = (f"{VIP}/24",)
    version: int = 3
    has_group: bool = False
    # The lines of the virtual server and of SERVER. Without the latter there is no virtual server.
    service_lines: tuple = ()
    server_lines: tuple = ()

    @property
    def peer(self):
        return File(100, common_lines=self.common_lines, vips=self.vips, version=self.version, has_group=self.has_group)

    def text(self, edits=Edit.NONE):
        def ordered(items):
            return items[::-1] if Edit.ORDER in edits else items

        members = ["web", "second", *["member"] * (Edit.NEW_MEMBER in edits)]
        group = block("vrrp_sync_group both", block("group", *ordered(members)), NOTIFY) * self.has_group
        new_scripts = NEW_SCRIPTS if edits & (Edit.NEW_CHECKS | Edit.NEW_MEMBER) else ()
        trackers = [text for text in self.blocks if not text.startswith("vrrp_instance")]
        instances = [*self._instances(edits), *(text for text in self.blocks if text not in trackers)]
        text = config.whole(*ordered([*trackers, *new_scripts]), group, *ordered([*instances, *self._services(edits, ordered)]),
                            version=self.version, globals_=("script_user root", *self.globals_))
        if Edit.CHECK in edits:
            text = re.sub(r'(/(check|weigh)\b.*)"', r'\1 verbose"', text).replace("quorum_max 8", "quorum_max 9")
        for edit, names in ((Edit.CHECK_NAME, "chk|flag"), (Edit.NAMES, "web|both")):
            if edit in edits:
                text = re.sub(rf"\b({names})\b", rf"\1{RENAMED}", text)
        return text

    def _instance(self, name, vrid, vips, *lines):
        return config.instance(f"priority {self.priority or 100}", f"advert_int {0.5 if self.version == 3 else 1}",
                               block("virtual_ipaddress", *vips), *lines, name=name, vrid=vrid, state=self.state)

    def _instances(self, edits):
        if Edit.NEW_INSTANCE in edits:
            yield self._instance("added", 10, ["10.9.0.210/32"], "use_vmac")
        if Edit.NEW_MEMBER in edits:
            yield self._instance("member", 11, ["10.9.0.211/32"], "use_vmac", block("track_script", "strict"), *self.common_lines)
        if self.priority:
            scripts = ["chk"] * ("vrrp_script chk" in "".join(self.blocks)) + ["strict", "weighted"] * (Edit.NEW_CHECKS in edits)
            yield self._instance("web", VRIDS[0], self.vips, NOTIFY, *self.lines, *self.common_lines, block("track_script", *scripts),
                                 "garp_master_repeat 2" * (Edit.OTHER_LINES in edits))
        if self.has_group:
            yield self._instance("second", VRIDS[1], [f"{SECOND_VIP}/24"], NOTIFY, *self.common_lines)

    def _services(self, edits, ordered):
        def notifying(keyword, subject):
            return [f'{keyword}_{change} "{BIN}/notify {subject} {change}"' for change in ("up", "down")]

        def server(name, *lines):
            return real_server(name, "\n".join(["weight 10", *notifying("notify", f"SERVER {name}"), *lines]))

        if Edit.NEW_SERVICE in edits:
            check = FILE_CHECK if "track_file flag" in "".join(self.blocks) else "weight 1"
            yield virtual_server("10.9.0.210:80", real_server("10.9.0.21:80", check))
        if self.server_lines:
            new_check = misc_check(command="check never 0") * (Edit.NEW_CHECKS in edits)
            servers = [server(SERVER, *self.server_lines, new_check), server(SECOND_SERVER)]
            yield virtual_server(SERVICE, *self.service_lines, "connect_timeout 4" * (Edit.OTHER_LINES in edits),
                                 *notifying("quorum", "SERVICE quorum"), *ordered(servers))
