"""Checks of a finished RPM: its format, and what dnf makes of it in a scratch root.

The root has BusyBox as its shell and mocks of systemctl, semodule, groupadd and useradd. keepalived's package is a dummy with
the file names and the service handling of the real one.
"""

import shutil

from lab.checks import put, run

PROGRAMS = ("rpm", "rpmbuild", "dnf", "createrepo_c", "busybox")
# The features of rpm 4.11 that a package may ask for.
OLD_FEATURES = {f"rpmlib({name})" for name in ("CompressedFileNames", "FileDigests", "PayloadFilesHavePrefix", "TildeInVersions")}
SETTINGS = ("etc/keepalived/keepalived.conf", "etc/sysconfig/keepalived")

# /state/running has a copy of the program that the service was started with.
SYSTEMCTL = """#!/bin/sh
case " $* " in *" keepalived.service "*) ;; *) exit 0 ;; esac
[ "$1" != --no-reload ] || shift
case $1 in
  is-enabled) [ -e /state/enabled ] ;;
  is-active) [ -e /state/running ] ;;
  enable) : >/state/enabled ;;
  disable | preset) rm -f /state/enabled ;;
  stop) rm -f /state/running ;;
  restart) cp /usr/sbin/keepalived /state/running ;;
  try-restart) [ ! -e /state/running ] || cp /usr/sbin/keepalived /state/running ;;
  *) exit 1 ;;
esac
"""
SEMODULE = """#!/bin/sh
case $1 in
  -i) cp "$2" /state/ ;;
  -r) rm "/state/$2.pp" ;;
esac
"""
ADD_NAME = '#!/bin/sh\nfor name; do :; done\necho "$name:" >>/etc/{}\n'
HEAD = "Name: {}\nVersion: 2.2.8\nRelease: 1\nSummary: dummy\nLicense: none\nBuildArch: noarch\n{}\n%description\ndummy\n"
KEEPALIVED = HEAD.format("keepalived", "") + """
%install
for file in /usr/sbin/keepalived /usr/bin/genhash /usr/lib/systemd/system/keepalived.service \\
    /etc/keepalived/keepalived.conf /etc/sysconfig/keepalived; do
  mkdir -p %{buildroot}$(dirname $file)
  echo original >%{buildroot}$file
done
%post
[ $1 -ne 1 ] || systemctl preset keepalived.service
%preun
[ $1 -ne 0 ] || { systemctl disable keepalived.service; systemctl stop keepalived.service; }
%files
/usr/sbin/keepalived
/usr/bin/genhash
/usr/lib/systemd/system/keepalived.service
%dir /etc/keepalived
%config(noreplace) /etc/keepalived/keepalived.conf
%config(noreplace) /etc/sysconfig/keepalived
"""


def query(package, tags):
    return run("rpm", "--dbpath", package.parent / "database", "-qp", "--queryformat", tags, package).splitlines()


def requirements(package):
    return set(query(package, "[%{REQUIRENAME}\n]"))


def the_rpm_uses_only_features_of_rhel_7(package):
    assert query(package, "%{PAYLOADCOMPRESSOR}") == ["gzip"]
    assert {name for name in requirements(package) if name.startswith(("rpmlib(", "("))} <= OLD_FEATURES


def make_repository(directory, package):
    """keepalived, and a package that claims to provide the libraries."""
    provides = "\n".join(f"Provides: {name}" for name in requirements(package) if not name.startswith("rpmlib("))
    for name, text in (("keepalived", KEEPALIVED), ("libraries", HEAD.format("libraries", provides) + "%files\n")):
        put(directory / f"{name}.spec", text)
        run("rpmbuild", "-bb", "--define", f"_topdir {directory}", "--define", f"_dbpath {directory}/database", directory / f"{name}.spec")
    run("createrepo_c", directory / "RPMS")
    return directory / "RPMS"


class Host:
    """A scratch root on which keepalived is installed and configured."""

    def __init__(self, root, repository):
        self.root, self.repository = root, repository
        put(root / "bin/systemctl", SYSTEMCTL, 0o755)
        put(root / "bin/semodule", SEMODULE, 0o755)
        put(root / "bin/groupadd", ADD_NAME.format("group"), 0o755)
        put(root / "bin/useradd", ADD_NAME.format("passwd"), 0o755)
        put(root / "dnf.conf", "[main]\n")
        for name in ("etc/selinux/config", "dev/null", "run/utmp", "state/made", "etc/yum.repos.d/none.repo"):
            put(root / name, "")
        shutil.copy(shutil.which("busybox"), root / "bin")
        for name in ("sh", "cp", "rm", "grep"):
            (root / "bin" / name).symlink_to("busybox")
        self.dnf("install", "libraries", "keepalived")
        for name in SETTINGS:
            put(root / name, "edited\n")

    def dnf_command(self):
        """Returns the command that is dnf for this root. It has the dummy packages, and the repositories of the root's /etc."""
        return ["dnf", "-y", "--noplugins", f"--config={self.root}/dnf.conf", "--releasever=9", f"--installroot={self.root}",
                f"--setopt=reposdir={self.root}/etc/yum.repos.d", f"--repofrompath=dummy,{self.repository}", "--setopt=dummy.gpgcheck=0"]

    def dnf(self, *arguments):
        output = run("unshare", "--net", *self.dnf_command(), *arguments)
        assert "scriptlet failed" not in output and "not found" not in output, output

    def start_service(self):
        for action in ("enable", "restart"):
            run("chroot", self.root, "/bin/systemctl", action, "keepalived.service")

    def expect(self, ours, service):
        program = (self.root / "usr/sbin/keepalived").read_bytes()
        assert program.startswith(b"\x7fELF" if ours else b"original")
        assert (self.root / "usr/bin/keepalivedctl").exists() == ours
        assert (self.root / "state/sempervivum.pp").exists() == ours, "the SELinux module comes and goes with the package"
        assert [(self.root / name).read_text() for name in SETTINGS] == ["edited\n"] * 2
        assert [(self.root / "state" / name).exists() for name in ("enabled", "running")] == [service] * 2
        assert not service or (self.root / "state/running").read_bytes() == program
        assert not list(self.root.glob("run/sempervivum*"))
        assert [(self.root / name).read_text() for name in ("etc/passwd", "etc/group")] == ["sempervivum:\n"] * 2


def switching_packages_keeps_a_running_service_and_its_files(host, package):
    host.start_service()
    host.dnf("install", "--allowerasing", package)
    host.expect(ours=True, service=True)
    host.dnf("reinstall", package)
    host.expect(ours=True, service=True)
    host.dnf("install", "--allowerasing", "keepalived")
    host.expect(ours=False, service=True)


def switching_packages_starts_no_stopped_service(host, package):
    host.dnf("install", "--allowerasing", package)
    host.expect(ours=True, service=False)
    host.dnf("install", "--allowerasing", "keepalived")
    host.expect(ours=False, service=False)


def removal_stops_the_service_and_keeps_the_configuration(host, package):
    host.start_service()
    host.dnf("install", "--allowerasing", package)
    host.dnf("remove", "sempervivum")
    assert [path.name for path in (host.root / "state").iterdir()] == ["made"]
    assert [(host.root / name).read_text() for name in SETTINGS] == ["edited\n"] * 2


def check_transactions(tally, package, directory):
    repository = make_repository(directory / "repository", package)
    for check in (switching_packages_keeps_a_running_service_and_its_files, switching_packages_starts_no_stopped_service,
                  removal_stops_the_service_and_keeps_the_configuration):
        tally.check(check, Host(directory / check.__name__, repository), package)
