"""The reload of the unit and the init script, and what any reload does for removed sockets."""

import signal

import pytest

from lab import config
from lab.daemon import CONFIG
from system.support.keepalivedctl import CTL, ctl_beside, wait_health

VIP, OTHER_VIP = config.V3.virtual_address, "10.9.0.101"
PART = "/run/lab/part.conf"
FIRST = config.pair(config.V3, 1, 150)
SECOND = config.instance("advert_int 0.1", config.block("virtual_ipaddress", f"{OTHER_VIP}/24"), name="VI_2", vrid=52)
WHOLE = f"{FIRST}include {PART}\n"
LOSSES = {"emptied file": f": >{CONFIG}", "mistyped include": f"sed -i s/part.conf/prat.conf/ {CONFIG}",
          "executable include": f"chmod +x {PART}"}


@pytest.fixture
def node(lab, binaries):
    made = lab.node("a", binaries["ours"], binds={CTL: ctl_beside(binaries["ours"])})
    made.namespace.write(PART, SECOND)
    made.start(WHOLE)
    for address in (VIP, OTHER_VIP):
        made.wait_holds(address)
    return made


def reload_service(node):
    """Returns the output of the command of the unit, and then its exit status."""
    return node.run("sh", "-c", f"MAINPID=$(cat /run/keepalived.pid) {CTL} reload --force 2>&1; echo $?").strip()


@pytest.mark.parametrize("loss", LOSSES)
@pytest.mark.parametrize("insist", ("kill -HUP $(cat /run/keepalived.pid)", f"{CTL} reload --force"), ids=("SIGHUP", "force"))
def test_the_service_refuses_a_loss_that_other_reloads_apply(node, loss, insist):
    node.run("sh", "-c", LOSSES[loss])
    output = reload_service(node)
    assert "'keepalivedctl reload --force' applies it" in output and output.endswith("\n1")
    assert node.holds(VIP) and node.holds(OTHER_VIP)
    node.run("sh", "-c", insist)
    node.wait_lacks(OTHER_VIP)


@pytest.mark.parametrize("change", (f"rm {PART}", f": >{PART}", f"sed -i /^include/d {CONFIG}"))
def test_the_service_retires_an_included_file(node, change):
    node.run("sh", "-c", change)
    assert reload_service(node).endswith("reloaded\n0")
    node.wait_lacks(OTHER_VIP)


def test_the_service_skips_a_wrong_line(node):
    node.namespace.write(CONFIG, WHOLE.replace(VIP, "10.9.0.102") + "no_such_keyword 1\n")
    assert reload_service(node).endswith("reloaded\n0")
    node.wait_holds("10.9.0.102")


def test_the_service_applies_a_file_that_precedes_its_script(node):
    for path in ("/bin/true", "/run/lab/comes-later"):
        check = config.block("vrrp_script chk", f"script {path}")
        node.namespace.write(CONFIG, check + config.pair(config.V3, 1, 150, config.block("track_script", "chk")))
        assert reload_service(node).endswith("reloaded\n0")


@pytest.mark.parametrize("removed", ("", "status.sock", "control.sock"), ids=("directory", "status", "control"))
def test_a_reload_opens_removed_sockets_again(node, removed):
    wait_health(node, "OK", 10)
    node.run("rm", "-r", f"/run/keepalived/{removed}")
    node.daemon.signal(signal.SIGHUP)
    node.daemon.wait_logged("Reload complete")
    wait_health(node, "OK", 10)
    assert node.run(CTL, "reload") == "reloaded\n"
    assert node.daemon.stop() == 0
    assert not list(node.namespace.path("/run/keepalived").glob("*.sock"))
