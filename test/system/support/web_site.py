"""A pair of directors with their status pages. Run as a program, it makes README's picture in about three minutes:

    PYTHONPATH=test /usr/bin/python3 -m system.support.web_site build/daemon/keepalived contrib/docs/status-page.png
"""

import contextlib
import pathlib
import socket
import sys
import tempfile
import threading

from lab.balancer import KERNEL, LIBRARY, PRELOADED, accept
from lab.browser import Browser
from lab.config import block, instance, whole
from lab.exporter import PORT, Exporter
from lab.ipvs_stand_in import IpvsStandIn
from lab.laboratory import Laboratory
from system.support.keepalivedctl import CTL, ctl, ctl_beside

URL = f"http://127.0.0.1:{PORT}/"
BROKEN = "/run/lab/broken"
SERVERS = ("10.9.0.11", "10.9.0.12", "10.9.0.13")


def director(stack, lab, binary, name):
    """Returns a node with a stand-in for the IPVS table, and its exporter."""
    kernel = IpvsStandIn(stack.enter_context(tempfile.TemporaryDirectory()))
    stack.callback(kernel.close)
    node = lab.node(name, binary, binds={CTL: ctl_beside(binary), LIBRARY: kernel.environment["LD_PRELOAD"],
                                         KERNEL: kernel.environment["IPVS_STAND_IN"]})
    return node, stack.enter_context(Exporter(node.namespace, lab.watch, CTL))


def site_config(name, priority):
    """The instance `name` tracks a script. The other node is master of the instance "mail"."""
    check = block("TCP_CHECK", "connect_timeout 2", "retry 0", "warmup 0")
    return whole(
        block("vrrp_script chk_nginx", f'script "/usr/bin/test ! -e {BROKEN}"', "interval 1", "timeout 10", "user root"),
        instance(f"priority {priority}", "advert_int 0.5", block("track_script", "chk_nginx"),
                 block("virtual_ipaddress", "10.9.0.100/24"), name=name),
        instance(f"priority {250 - priority}", "advert_int 0.5", block("virtual_ipaddress", "10.9.0.101/24"), name="mail", vrid=52),
        block("virtual_server 10.9.0.100 80", "delay_loop 1", "lb_algo wrr", "lb_kind DR", "protocol TCP",
              *(block(f"real_server {server} 80", "weight 10", check) for server in SERVERS)))


class Site:
    """lb1 is master of the instance `name`. `pages` has the exporters of lb1 and lb2."""

    def __init__(self, stack, lab, binary, name):
        (self.lb1, first), (self.lb2, second) = (director(stack, lab, binary, node) for node in ("lb1", "lb2"))
        self.pages = (first, second)
        with lab.node("servers", addresses=[f"{server}/24" for server in SERVERS]).namespace.network():
            self._listeners = [stack.enter_context(socket.create_server((server, 80))) for server in SERVERS]
        for listener in self._listeners:
            threading.Thread(target=accept, args=(listener, None), daemon=True).start()
        for node, priority in ((self.lb1, 150), (self.lb2, 100)):
            node.start(site_config(name, priority), prefix=PRELOADED)
        first.wait_text("10.9.0.100/24 MASTER", "10.9.0.101/24 BACKUP", "10.9.0.2 priority 150")
        second.wait_text("10.9.0.100/24 BACKUP", "10.9.0.101/24 MASTER", "10.9.0.1 priority 150")

    def break_check(self):
        self.lb1.namespace.write(BROKEN, "")

    def mend_check(self):
        self.lb1.namespace.path(BROKEN).unlink()

    def stop_server(self):
        self._listeners[-1].shutdown(socket.SHUT_RDWR)


def take_picture(binary):
    """Shows lb1 after a maintenance, a failure of its check and the loss of a real server."""
    with Laboratory() as lab, contextlib.ExitStack() as stack:
        site = Site(stack, lab, binary, "site")
        lab.watch.observe(70)
        for order, seconds in (("on", 25), ("off", 30)):
            assert ctl(site.lb1, "maintenance", order)[0] == 0
            lab.watch.observe(seconds)
        for step, seconds in ((site.break_check, 15), (site.mend_check, 15), (site.stop_server, 10)):
            step()
            lab.watch.observe(seconds)
        with Browser(site.lb1) as browser:
            browser.set_screen(1140)
            browser.open(URL)
            browser.hold()
            return browser.screenshot()


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    pathlib.Path(sys.argv[2]).write_bytes(take_picture(sys.argv[1]))
