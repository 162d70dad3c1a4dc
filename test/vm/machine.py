"""Commands in a small virtual machine with Debian's kernel: for what the host's kernel
lacks (IPVS, a systemd of our own).

Everything needed is fetched from Debian once (`apt-get download`, nothing is installed)
into the tests' cache. The guest sees its root read-only under an overlay in memory, so that whatever
a command changes is gone afterwards, but for the shared directory. There is no network
device but lo. KVM is used where it can boot this kernel, else emulation: slow, and timers
run late, so compare within one run and wait for events. An ARM64 machine is always emulated,
and needs a root with programs of its own.
"""

import contextlib
import dataclasses
import os
import pathlib
import shlex
import shutil
import subprocess
import sys
import tempfile
import zlib

from lab.cache import CACHE, Unavailable, cached_directory, fetch, hash_of, output_of, unavailable_on_error

HERE = pathlib.Path(__file__).resolve().parent
KVM = ("-accel", "kvm", "-cpu", "host")
EMULATION = ("-accel", "tcg,thread=multi,tb-size=512")
MACHINE = ("-nodefaults", "-no-user-config", "-display", "none", "-nic", "none", "-no-reboot", "-device", "virtio-rng-pci")
KERNEL_LINE = ("panic=-1", "oops=panic", "mitigations=off", "nokaslr", "no_timer_check",
               "random.trust_cpu=on", "rcupdate.rcu_expedited=1", "loglevel=5")
# On the way from the initramfs to the root.
FIRST_MODULES = ("virtio_pci", "virtio_console", "virtio_rng", "9pnet_virtio", "9p", "overlay")
# Of the kernel's modules: what tests of a network daemon can ask for.
MODULE_DIRECTORIES = ("net", "lib", "crypto", "arch", "fs/9p", "fs/netfs", "fs/fscache", "fs/overlayfs", "fs/nls",
                      "drivers/net", "drivers/virtio", "drivers/char", "drivers/block", "drivers/vhost")
ROOT_PACKAGES = ("systemd", "systemd-sysv", "init-system-helpers", "dbus", "iproute2", "procps", "kmod", "curl",
                 "nginx-light", "psmisc", "netbase", "libstdc++6", "python3-minimal")
SUITE = "bookworm"
PROBE_LIMIT = 15
XZ_MAGIC = b"\xfd7zXZ\x00"
EXIT_TIMEOUT, EXIT_BROKEN = 124, 125


@dataclasses.dataclass(frozen=True)
class Architecture:
    """`name` and `qemu_package` are Debian's. `hardware` tells qemu what to emulate."""

    name: str
    qemu: str
    qemu_package: str
    hardware: tuple
    console: str
    cache_suffix: str


AMD64 = Architecture("amd64", "qemu-system-x86_64", "qemu-system-x86", ("-cpu", "max,la57=off"), "ttyS0", "")
# This is the CPU of a Raspberry Pi 4. It runs 32-bit programs too.
ARM64 = Architecture("arm64", "qemu-system-aarch64", "qemu-system-arm", ("-machine", "virt", "-cpu", "cortex-a72"), "ttyAMA0", "-arm64")


class Broken(Exception):
    """The machine could not be created or crashed; the message is its last output."""


@contextlib.contextmanager
def package_lists(architecture):
    """Yields the options with which apt finds packages of this architecture. The host's own lists get no foreign ones."""
    if architecture.name == output_of("dpkg", "--print-architecture").strip():
        yield ()
        return
    with tempfile.TemporaryDirectory() as lists:
        settings = (f"Dir::State::Lists={lists}", f"Dir::Cache={lists}", "Dir::State::status=/dev/null", "Acquire::Languages=none",
                    f"APT::Architecture={architecture.name}", f"APT::Architectures={architecture.name}")
        yield [f"--option={setting}" for setting in settings]


def kernel(architecture):
    """A directory with vmlinux, lib/modules and a static busybox."""
    path = CACHE / f"kernel{architecture.cache_suffix}"
    with unavailable_on_error("kernel"), cached_directory(path) as directory:
        if directory:
            make_kernel(directory, architecture)
    return path


def make_kernel(directory, architecture):
    print("fetching Debian's kernel, once (70 MB)", flush=True)
    with package_lists(architecture) as options:
        fetch(directory, f"linux-image-{architecture.name}", "busybox-static", apt_options=options)
        fetch(directory, output_of("dpkg-deb", "-f", next(directory.glob("linux-*.deb")), "Depends").split()[0], apt_options=options)
    for archive in directory.glob("*.deb"):
        subprocess.run(["dpkg-deb", "-x", archive, directory / "all"], check=True)
        archive.unlink()
    version = next((directory / "all/lib/modules").iterdir()).name
    modules = directory / "lib/modules" / version
    modules.mkdir(parents=True)
    for name in ("modules.builtin", "modules.builtin.modinfo", "modules.order"):
        shutil.copy(directory / "all/lib/modules" / version / name, modules)
    for name in MODULE_DIRECTORIES:
        source = directory / "all/lib/modules" / version / "kernel" / name
        if source.is_dir():
            shutil.copytree(source, modules / "kernel" / name, ignore=shutil.ignore_patterns("wireless", "ethernet"))
    subprocess.run(["depmod", "-b", directory, version], check=True, capture_output=True)
    shutil.copy(directory / "all/bin/busybox", directory / "busybox")
    (directory / "vmlinux").write_bytes(unpacked(next((directory / "all/boot").glob("vmlinuz*"))))
    shutil.rmtree(directory / "all")


def unpacked(image):
    """A kernel that need not unpack itself boots three seconds sooner when it is emulated."""
    packed = image.read_bytes()
    at = packed.find(XZ_MAGIC)
    if at < 0:
        return packed
    # xz complains of what follows the compressed part.
    plain = subprocess.run(["xz", "-dqc"], input=packed[at:], capture_output=True, check=False).stdout
    return plain if plain.startswith(b"\x7fELF") else packed


def initramfs(architecture):
    """busybox, guest_init and the first modules in the order they load."""
    source = kernel(architecture)
    # The busybox that packs the archive has to run on the host.
    packer = kernel(AMD64) / "busybox"
    path = CACHE / f"initramfs{architecture.cache_suffix}-{zlib.crc32((HERE / 'guest_init').read_bytes()):x}"
    with unavailable_on_error("initramfs"), cached_directory(path) as directory:
        if directory:
            make_initramfs(source, directory, packer)
    return path / "image"


def make_initramfs(source, directory, packer):
    root = directory / "root"
    (root / "bin").mkdir(parents=True)
    (root / "modules").mkdir()
    shutil.copy(source / "busybox", root / "bin/busybox")
    shutil.copy(HERE / "guest_init", root / "init")
    (root / "init").chmod(0o755)
    version = next((source / "lib/modules").iterdir()).name
    order = []
    for module in FIRST_MODULES:
        for line in output_of("modprobe", "-d", source, "-S", version, "--show-depends", module).splitlines():
            kind, *path = line.split()
            if kind == "insmod" and path[0] not in order:
                order.append(path[0])
                shutil.copy(path[0], root / "modules")
    (root / "modules/order").write_text("".join(f"{pathlib.Path(path).name}\n" for path in order))
    names = output_of("find", ".", cwd=root)
    archive = subprocess.run([packer, "cpio", "-o", "-H", "newc"], input=names.encode(), cwd=root,
                             capture_output=True, check=True).stdout
    (directory / "image").write_bytes(archive)
    shutil.rmtree(root)


def debian_root(extra=()):
    """A minimal Debian with systemd and these packages besides; one for each set."""
    packages = sorted({*ROOT_PACKAGES, *extra})
    path = CACHE / f"root-{SUITE}-{hash_of(packages):x}"
    with unavailable_on_error("Debian root"), cached_directory(path) as directory:
        if directory:
            print("building a Debian root, once (75 MB)", flush=True)
            make_root(directory, packages)
    return path


def make_root(directory, packages):
    tool = pathlib.Path(tempfile.mkdtemp(dir=CACHE))
    try:
        fetch(tool, "mmdebstrap")
        subprocess.run(["dpkg-deb", "-x", next(tool.glob("*.deb")), tool], check=True)
        exclude = [f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("man", "locale", "doc")]
        subprocess.run(
            ["mmdebstrap", "--quiet", "--mode=root", "--variant=minbase", f"--include={','.join(packages)}", *exclude,
             "--customize-hook=echo 11111111111111111111111111111111 >$1/etc/machine-id; echo vm >$1/etc/hostname",
             SUITE, directory],
            check=True, capture_output=True, env={**os.environ, "PATH": f"{tool}/usr/bin:{os.environ['PATH']}"})
    finally:
        shutil.rmtree(tool)


def require_qemu(architecture=AMD64):
    if not shutil.which(architecture.qemu):
        raise Unavailable(f"{architecture.qemu} is not installed (Debian: {architecture.qemu_package})")


def accelerator():
    """KVM may be there and still not boot a stock kernel: tried once per boot of the host."""
    boot = pathlib.Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    CACHE.mkdir(parents=True, exist_ok=True)
    known = CACHE / f"accelerator.{boot}"
    if not known.exists():
        known.write_text("kvm" if os.access("/dev/kvm", os.W_OK) and boots_under_kvm() else "tcg")
    return known.read_text()


def boots_under_kvm():
    command = [AMD64.qemu, *KVM, *MACHINE, "-m", "512", "-serial", "stdio", "-kernel", kernel(AMD64) / "vmlinux",
               "-initrd", initramfs(AMD64), "-append", "console=ttyS0 panic=-1 vm.probe"]
    with contextlib.suppress(subprocess.TimeoutExpired):
        details = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, timeout=PROBE_LIMIT, check=False)
        return b"vm-probe-ok" in details.stdout
    return False


def shared(tag, path, *, writable):
    path = str(path).replace(",", ",,")
    mode = "" if writable else ",readonly=on"
    return ("-virtfs", f"local,security_model=passthrough,multidevs=remap,mount_tag={tag},path={path}{mode}")


def boot(root, command, *, share=None, systemd=False, memory=1024, limit=300, kernel_options=(), architecture=AMD64):
    """Runs a shell command line as root in a new machine and passes its output on;
    returns its exit status, EXIT_TIMEOUT, or raises Broken or Unavailable. `kernel_options` are added to KERNEL_LINE."""
    require_qemu(architecture)
    with tempfile.TemporaryDirectory() as job:
        job = pathlib.Path(job)
        guest = job / "guest"
        guest.mkdir()
        (guest / "command").write_text(command + "\n")
        (guest / "share").write_text(str(share or ""))
        shutil.copy(HERE / "guest_runner", guest / "runner")
        shutil.copy(HERE / "guest_keep", guest / "keep")
        return run_machine(job, machine_command(job, root, share, systemd, memory, kernel_options, architecture), limit)


def machine_command(job, root, share, systemd, memory, kernel_options, architecture):
    is_emulated = architecture != AMD64 or accelerator() == "tcg"
    hardware = (*EMULATION, *architecture.hardware) if is_emulated else KVM
    line = [f"console={architecture.console}", *KERNEL_LINE, *kernel_options]
    if systemd:
        line += ["vm.systemd", "systemd.getty_auto=no", "systemd.wants=vm-command.service"]
    if is_emulated and architecture == AMD64:
        line.append("pci=noacpi")
    shares = [shared("root", root, writable=False), shared("modules", kernel(architecture) / "lib/modules", writable=False),
              shared("job", job / "guest", writable=True)]
    if share:
        shares.append(shared("share", share, writable=True))
    return [architecture.qemu, *hardware, *MACHINE, "-m", str(memory), "-smp", "2", "-kernel", kernel(architecture) / "vmlinux",
            "-initrd", initramfs(architecture), "-append", " ".join(line), "-serial", f"file:{job}/kernel.log",
            "-device", "virtio-serial", "-chardev", "stdio,id=out,signal=off", "-device", "virtserialport,chardev=out,nr=1",
            *(word for one in shares for word in one)]


def run_machine(job, command, limit):
    with (job / "qemu.log").open("w") as errors:
        # An end of its input would close the guest's way out as well.
        qemu = subprocess.Popen(list(map(str, command)), stdin=subprocess.PIPE, stderr=errors)
    try:
        qemu.wait(limit)
    except subprocess.TimeoutExpired:
        print(log_tail(job), file=sys.stderr)
        return EXIT_TIMEOUT
    finally:
        qemu.kill()
        qemu.wait()
    status = job / "guest/status"
    if not status.is_file():
        raise Broken(log_tail(job))
    return int(status.read_text())


def log_tail(job):
    kernel_log = (job / "kernel.log").read_text(errors="replace").splitlines()
    return "\n".join([*kernel_log[-60:], (job / "qemu.log").read_text()])


def command_line(words, directory):
    return f"cd {shlex.quote(str(directory))} && exec {shlex.join(words)}"
