"""The pair of test/data/nginx_pair with the x86-64 release, in the root of an old system.

The daemon and keepalivedctl run in that root. The check script needs bash, pgrep and nginx, so the root's
/bin/bash is a few lines for BusyBox that start the real one in the machine's own root.
"""

import contextlib
import hashlib
import re
import shutil
import socket
import ssl
import threading

from lab.checks import put, run
from lab.laboratory import Laboratory
from lab.nginx_pair import CONFIG, NginxPair, Setup

PROGRAMS = ("busybox", "nginx", "curl", "tcpdump", "openssl")
INSIDE = "/tmp/root"
SHARED = ("/proc", "/run", "/dev", "/etc/keepalived", "/usr/local")
SETUP = Setup()
BASH = '#!/bin/busybox sh\nexec /bin/busybox chroot /proc/1/root /bin/bash "$@"\n'
INIT_SCRIPT = f"""#!/bin/sh
[ "$1" = start ] || start-stop-daemon --stop --pidfile /run/keepalived.pid --retry 10
[ "$1" = stop ] || exec chroot {INSIDE} /usr/sbin/keepalived
"""
AH_ADDRESS = "192.0.2.11"
AH_INSTANCE = f"""
vrrp_instance VI_AH {{
    interface {SETUP.interface}
    virtual_router_id 101
    priority PRIORITY
    authentication {{
        auth_type AH
        auth_pass secret
    }}
    virtual_ipaddress {{
        {AH_ADDRESS}/24
    }}
}}
"""
PAGE = b"serial 4711\n"
DIGEST = hashlib.md5(PAGE).hexdigest()
SERVICE = """virtual_server 198.51.100.1 443 {{
    real_server 127.0.0.1 {port} {{
        SSL_GET {{
            url {{
                path /
                {wanted}
            }}
        }}
    }}
}}
"""


def copy_libraries(work, machine, root):
    """glibc from the toolchain's sysroot, and Debian's libmnl, which itself needs no later glibc."""
    shutil.copytree(work / f"toolchain-{machine}/{machine}-conda-linux-gnu/sysroot/lib64", root / "lib64", symlinks=True,
                    ignore=lambda _, names: [name for name in names if not re.match(r"ld-|lib(c|m|dl|rt|pthread|nss_files)[-.]", name)])
    shutil.copy(work / machine / "libraries/libmnl.so.0", root / "lib64")
    (root / "lib").symlink_to("lib64")


def populate_root(root):
    put(root / "etc/passwd", "root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n")
    put(root / "etc/group", "root:x:0:\nnobody:x:65534:\n")
    put(root / "etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n")
    put(root / "bin/bash", BASH, 0o755)
    shutil.copy(shutil.which("busybox"), root / "bin")
    for name in (*SHARED, "/tmp", "/var/lib"):
        (root / name[1:]).mkdir(parents=True, exist_ok=True)


def serve(listener, context):
    """Answers every request with PAGE, until the listener is shut down."""
    while True:
        try:
            connection, _ = listener.accept()
        except OSError:
            return
        with contextlib.suppress(OSError), context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            stream.sendall(b"HTTP/1.0 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(PAGE), PAGE))
            stream.unwrap()


@contextlib.contextmanager
def tls_server(namespace, directory):
    """Yields the port of a server on the namespace's loopback."""
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=test",
        "-keyout", "key", "-out", "certificate", cwd=directory)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "certificate", directory / "key")
    with namespace.network():
        listener = socket.create_server(("127.0.0.1", 0))
    with listener:
        threading.Thread(target=serve, args=(listener, context), daemon=True).start()
        try:
            yield listener.getsockname()[1]
        finally:
            listener.shutdown(socket.SHUT_RDWR)


def ctl(balancer, *words, check=True):
    return balancer.namespace.run("chroot", INSIDE, "/usr/bin/keepalivedctl", *words, check=check)


def wait_moved(address, source, target):
    target.node.wait_holds(address, 20)
    source.node.wait_lacks(address, 20)


def the_pair_serves_its_address(pair):
    pair.a.service("start")
    pair.a.node.wait_holds(SETUP.vip, 30)
    pair.b.service("start")
    pair.b.syslog.wait_logged("Entering BACKUP STATE", 30)
    assert pair.request() in SETUP.weights
    assert not pair.b.node.holds(SETUP.vip)


def the_daemon_has_loaded_the_old_glibc(pair, glibc):
    pid = pair.a.namespace.path("/run/vrrp.pid").read_text().strip()
    loaded = set(re.findall(r"/\S+\.so\S*", pair.a.namespace.run("cat", f"/proc/{pid}/maps")))
    assert any(name.endswith(f"/libc-{glibc}.so") for name in loaded) and all(name.startswith(INSIDE) for name in loaded), loaded


def a_reload_adds_an_instance_with_ah(pair):
    for balancer, priority in ((pair.a, "200"), (pair.b, "100")):
        balancer.namespace.write(CONFIG, balancer.namespace.path(CONFIG).read_text() + AH_INSTANCE.replace("PRIORITY", priority))
        ctl(balancer, "reload")
        pair.a.node.wait_holds(AH_ADDRESS, 20)
    assert not any(change.address == SETUP.vip and not change.added for change in pair.a.node.addresses.changes)


def failover_moves_both_addresses(pair):
    """The command succeeds only if it hears the next master, so the adverts with AH are accepted as well."""
    output = ctl(pair.a, "failover")
    assert output.count(f"{pair.b.address} is master now") == 2, output
    for address in (SETUP.vip, AH_ADDRESS):
        wait_moved(address, pair.a, pair.b)
    assert pair.request() in SETUP.weights


def the_check_script_restarts_the_daemon_when_nginx_stops(pair):
    pair.b.stop_nginx()
    wait_moved(SETUP.vip, pair.b, pair.a)
    pair.b.syslog.wait_logged("^Starting Keepalived", 30, count=2)
    assert SETUP.nginx_started in pair.b.script_log()


def ssl_get_checks_a_page_by_digest_and_regex(pair, directory):
    with tls_server(pair.a.namespace, directory) as port:
        for wanted, verdict in ((f"digest {DIGEST}", "up"), ('regex "serial [0-9]{4}"', "up"), ('regex "serial [a-z]+"', "down")):
            pair.a.namespace.write("/run/try.conf", SERVICE.format(port=port, wanted=wanted))
            output = ctl(pair.a, "try", "/run/try.conf", "198.51.100.1:443", f"127.0.0.1:{port}", check=False)
            assert "through TLS" in output and "200 OK" in output and output.endswith(f": {verdict}\n"), output


def mount_root(namespace, root, system):
    """Gives a node its own copy of `root`, as a layer over `system` if there is one."""
    shutil.copytree(root, namespace.path("/tmp/files"), symlinks=True)
    namespace.run("mkdir", INSIDE, "/tmp/work")
    if system:
        namespace.run("mount", "-t", "overlay", "-o", f"lowerdir={system},upperdir=/tmp/files,workdir=/tmp/work", "overlay", INSIDE)
    else:
        namespace.run("mount", "--bind", "/tmp/files", INSIDE)
    for name in SHARED:
        namespace.run("mount", "--rbind", name, INSIDE + name)


def check_pair(tally, root, directory, glibc, system=None):
    """`root` has the programs. The libraries, with this version of glibc, are in `root` too or in the directory `system`."""
    populate_root(root)
    put(directory / "init", INIT_SCRIPT)
    with Laboratory() as lab, contextlib.closing(NginxPair(lab, SETUP, "/bin/false", directory / "init")) as pair:
        lab.watch.report = lambda: "\n".join(f"{one.name}: {line}" for one in (pair.a, pair.b) for line in one.words())
        for balancer in (pair.a, pair.b):
            mount_root(balancer.namespace, root, system)
        tally.check(the_pair_serves_its_address, pair)
        tally.check(the_daemon_has_loaded_the_old_glibc, pair, glibc)
        for check in (a_reload_adds_an_instance_with_ah, failover_moves_both_addresses,
                      the_check_script_restarts_the_daemon_when_nginx_stops):
            tally.check(check, pair)
        tally.check(ssl_get_checks_a_page_by_digest_and_regex, pair, directory)
