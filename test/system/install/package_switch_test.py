"""Debian's packages: over Debian's keepalived, back, and the rest of either purged, the service stays enabled.

Works on a copy of this machine's root, in which Debian's keepalived is installed anew. What debhelper makes of
contrib/debian is installed with files that do nothing: the maintainer scripts are what is asked about.
"""

import pathlib
import shutil
import subprocess

import pytest

from lab import keepalived
from lab.namespace import IPV4_SETTINGS

ROOT = pathlib.Path(__file__).resolve().parents[3]
# Each worker that gets one of these tests has to make the packages.
pytestmark = pytest.mark.xdist_group("packages")

# Runs in namespaces of its own, with a tmpfs over which a copy of the root is laid. What the packages'
# scripts do to processes, devices or the network reaches nothing of this machine.
APART = ("unshare", "--mount", "--pid", "--net", "--ipc", "--uts", "--fork", "--kill-child", IPV4_SETTINGS)
STAGE = r'''
set -e
mount --make-rprivate /
mount -t tmpfs layer "$1"
mkdir "$1/upper" "$1/work" "$1/root"
mount -t overlay overlay -o "lowerdir=/,upperdir=$1/upper,workdir=$1/work" "$1/root"
mount -t tmpfs dev "$1/root/dev"
for name in null zero full random urandom; do
  touch "$1/root/dev/$name"
  mount --bind "/dev/$name" "$1/root/dev/$name"
done
mount -t proc proc "$1/root/proc"
cp "$2"/*.deb "$2/steps" "$1/root/tmp"
exec chroot "$1/root" sh -e /tmp/steps
'''
BEGIN = r'''
export DEBIAN_FRONTEND=noninteractive
exec </dev/null
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d
# Otherwise dpkg has man-db index all manual pages of this machine, which takes ten times as long as the rest.
rm -f /var/lib/man-db/auto-update
dpkg --force-depends --purge sempervivum keepalived
dpkg --force-depends -i /tmp/keepalived.deb
mkdir -p /etc/keepalived; echo 'global_defs { }' >/etc/keepalived/keepalived.conf
look() {
  systemd=no; [ -L /etc/systemd/system/multi-user.target.wants/keepalived.service ] && systemd=yes
  sysv=no; ls /etc/rc2.d | grep -q '^S..keepalived$' && [ -x /etc/init.d/keepalived ] && sysv=yes
  echo "LOOK $1 systemd=$systemd sysv=$sysv"
}
ours() { dpkg --auto-deconfigure --force-depends -i /tmp/sempervivum.deb; }
debians() { dpkg -r sempervivum; dpkg --force-depends -i /tmp/keepalived.deb; }
'''


def run(*command, **options):
    done = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, check=False, timeout=300, **options)
    assert done.returncode == 0, f"{command}: {done.stdout}"
    return done.stdout


def put(path, text, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


def make_ours(directory):
    tree = directory / "tree"
    put(tree / "usr/sbin/keepalived", "#!/bin/sh\n", 0o755)
    put(tree / "etc/init.d/keepalived", (ROOT / "contrib/sysv/keepalived").read_text(), 0o755)
    put(tree / "etc/keepalived/keepalived.conf.sample", "\n")
    put(tree / "usr/share/zsh/site-functions/_keepalivedctl", "#compdef keepalivedctl\n")
    for name in ("keepalived", "sempervivum"):
        put(tree / "etc/default" / name, (ROOT / "contrib/default" / name).read_text())
    for unit in (ROOT / "contrib/systemd").glob("*.in"):
        put(tree / "usr/lib/systemd/system" / unit.stem, unit.read_text().replace("@sysconfdir@", "/etc").replace("@sbindir@", "/usr/sbin"))
    run(ROOT / "contrib/debian/build", "--tree", tree, run("dpkg", "--print-architecture").strip(), directory)
    next(directory.glob("sempervivum_*.deb")).rename(directory / "sempervivum.deb")


def make_dummy(package, name, file, is_conffile):
    """An earlier version of the package `name`, which has only this file."""
    tree = package.with_suffix("")
    put(tree / "DEBIAN/control", f"Package: {name}\nVersion: 0.1.0\nArchitecture: all\nMaintainer: nobody\nDescription: none\n")
    put(tree / file[1:], "# earlier\n")
    if is_conffile:
        put(tree / "DEBIAN/conffiles", file + "\n")
    run("dpkg-deb", "--root-owner-group", "--build", tree, package)


@pytest.fixture(scope="module")
def packages(tmp_path_factory):
    directory = tmp_path_factory.mktemp("packages")
    make_ours(directory)
    make_dummy(directory / "earlier.deb", "sempervivum", "/etc/default/sempervivum", is_conffile=True)
    make_dummy(directory / "debian13.deb", "keepalived", "/usr/lib/systemd/system/keepalived.service", is_conffile=False)
    shutil.copy(keepalived.package(), directory / "keepalived.deb")
    return directory


def after(packages, tmp_path, steps):
    """Returns the result of each inspection."""
    put(packages / "steps", BEGIN + steps)
    output = run(*APART, "sh", "-c", STAGE, "stage", tmp_path, packages)
    return [line.split(" ", 1)[1] for line in output.splitlines() if line.startswith("LOOK ")]


BOTH = "systemd=yes sysv=yes"


@pytest.mark.parametrize("steps, looks", [
    ("ours; look there; dpkg --purge keepalived; look tidied", ["there", "tidied"]),
    ("ours; debians; look back; dpkg --purge sempervivum; look tidied", ["back", "tidied"]),
    ("ours; dpkg --purge keepalived; debians; look back; dpkg --purge sempervivum; look tidied", ["back", "tidied"]),
    ("dpkg --purge keepalived; ours; look fresh", ["fresh"]),
    ("ours; debians; ours; look again; dpkg --purge keepalived; look tidied; ours; look upgraded",
     ["again", "tidied", "upgraded"]),
])
def test_the_service_stays_enabled_through_every_sequence_of_package_switches(packages, tmp_path, steps, looks):
    assert after(packages, tmp_path, steps) == [f"{name} {BOTH}" for name in looks]


def test_a_disabled_service_stays_disabled_and_a_purge_leaves_nothing(packages, tmp_path):
    wants = "/etc/systemd/system/multi-user.target.wants/keepalived.service"
    steps = f"""ours; rm {wants}; update-rc.d keepalived disable; dpkg --purge keepalived; look tidied; ours; look upgraded
    dpkg --purge sempervivum; look gone; ls /var/lib/systemd/deb-systemd-helper-enabled | grep keepalived && look left || true"""
    none = "systemd=no sysv=no"
    assert after(packages, tmp_path, steps) == [f"tidied {none}", f"upgraded {none}", f"gone {none}"]


def test_a_purge_after_a_rollback_ends_the_maintenance(packages, tmp_path):
    steps = """ours; mkdir -p /var/lib/keepalived; touch /var/lib/keepalived/maintenance
    debians; dpkg --purge sempervivum; [ -e /var/lib/keepalived ] || look ended"""
    assert after(packages, tmp_path, steps) == [f"ended {BOTH}"]


def test_an_edited_etc_default_file_is_kept_without_a_dpkg_prompt(packages, tmp_path):
    steps = """sed -i 's/ARGS=""/ARGS="-D"/' /etc/default/keepalived
    ours; grep -q '^DAEMON_ARGS="-D"' /etc/default/keepalived && look kept"""
    assert after(packages, tmp_path, steps) == [f"kept {BOTH}"]


@pytest.mark.parametrize("change, kept", [
    ("echo SEMPERVIVUM_ARGS=--handover >$file", "grep -qx SEMPERVIVUM_ARGS=--handover $file"),
    ("rm $file", "[ ! -e $file ]"),
])
def test_an_upgrade_asks_nothing_about_a_file_that_was_a_conffile(packages, tmp_path, change, kept):
    steps = f"""file=/etc/default/sempervivum; dpkg --purge keepalived; dpkg -i /tmp/earlier.deb; {change}
    ours; {kept} && look kept"""
    assert after(packages, tmp_path, steps) == [f"kept {BOTH}"]


def test_dpkg_keeps_the_unit_when_it_removes_the_one_of_debian_13(packages, tmp_path):
    steps = """dpkg --purge keepalived; dpkg -i /tmp/debian13.deb
    ours; grep -q Sempervivum /lib/systemd/system/keepalived.service && look kept"""
    assert after(packages, tmp_path, steps) == [f"kept {BOTH}"]


def test_the_unit_of_the_package_waits_for_a_configuration(packages, tmp_path):
    steps = """ours; cmp /lib/systemd/system/keepalived.service /usr/share/sempervivum/keepalived.service
    sed '/^.Service.$/q' /lib/systemd/system/keepalived.service | grep -q ^ConditionFileNotEmpty= && look conditional"""
    assert after(packages, tmp_path, steps) == [f"conditional {BOTH}"]


def test_the_package_creates_the_user_and_the_file_for_its_options(packages, tmp_path):
    steps = """sed -i /^sempervivum:/d /etc/passwd /etc/shadow /etc/group /etc/gshadow
    ours; grep -q '^sempervivum:.*:/nonexistent:/usr/sbin/nologin$' /etc/passwd && look user
    grep -q ^SEMPERVIVUM_ARGS= /etc/default/sempervivum && look file"""
    assert after(packages, tmp_path, steps) == [f"user {BOTH}", f"file {BOTH}"]


@pytest.mark.parametrize("directory", ("/usr/local/sbin", "/usr/local/bin"))
def test_the_installation_warns_of_a_keepalived_that_comes_first_in_the_path(packages, tmp_path, directory):
    steps = f"""PATH=/usr/sbin:/usr/bin:/sbin:/bin; rm -f /usr/local/*bin/keepalived; ln -s /usr/sbin/keepalived {directory}
    ours 2>/tmp/errors; grep -q Warning /tmp/errors || look silent
    rm {directory}/keepalived; cp /bin/true {directory}/keepalived
    ours 2>/tmp/errors; grep -q '^Warning: {directory}/keepalived comes before' /tmp/errors && look warned"""
    assert after(packages, tmp_path, steps) == [f"silent {BOTH}", f"warned {BOTH}"]


def test_the_package_has_the_completions_where_the_zsh_of_debian_looks(packages):
    assert "./usr/share/zsh/vendor-completions/_keepalivedctl\n" in run("dpkg-deb", "--contents", packages / "sempervivum.deb")


def test_the_installation_succeeds_if_the_user_cannot_be_created(packages, tmp_path):
    steps = """sed -i /^sempervivum:/d /etc/passwd; ln -sf /bin/false /usr/sbin/useradd
    ours 2>/tmp/errors; grep -q 'The user sempervivum was not created' /tmp/errors && look installed"""
    assert after(packages, tmp_path, steps) == [f"installed {BOTH}"]
