"""container.md's commands for a static pod and a DaemonSet, in a cluster of two nodes."""

import contextlib
import os
import signal
import time

import pytest

from engines.cluster import Cluster
from engines.host import CLONE, documented
from engines.site import PLANNED_LOSS, Site
from lab.laboratory import Laboratory

STATIC_VIP, DAEMON_SET_VIP, ADDED = "192.0.2.10", "192.0.2.20", "192.0.2.21"
CONFIG, STATIC_POD = "/etc/keepalived/keepalived.conf", "/etc/kubernetes/manifests/keepalived.yaml"
DAEMON_SET = f"{CLONE}/contrib/container/daemonset.yaml"
APPLY = documented("kubectl apply")
# A container that ignores SIGTERM is killed after 30 s.
GRACE_PERIOD = 30


@pytest.fixture(scope="class")
def cluster(request):
    with Laboratory() as lab:
        yield Cluster(lab, request.cls.kind)


@contextlib.contextmanager
def site_in(cluster, vip, losses):
    """Afterwards the cluster is as before, without a pod, a VIP or maintenance."""
    manifest = cluster.control.read(DAEMON_SET)
    for node in cluster.nodes:
        node.serve()
    with contextlib.closing(Site(cluster.lab, cluster.nodes, cluster.control, vip, losses)) as site:
        yield site
    cluster.control.write(DAEMON_SET, manifest)
    cluster.kubectl(f"delete --ignore-not-found -f {DAEMON_SET}")
    for node in cluster.nodes:
        node.sh(f"rm -f {STATIC_POD}")
    cluster.lab.watch.poll(lambda: not cluster.pods() and not any(node.daemon() for node in cluster.nodes), 120, "the pods end", pause=1)
    assert not site.holders()
    for node in cluster.nodes:
        node.sh("rm -rf /var/lib/keepalived/*")


@pytest.fixture
def static_pod(request, cluster, losses):
    with site_in(cluster, STATIC_VIP, losses[request.cls.kind]) as site:
        for node in cluster.nodes:
            node.sh(documented("static-pod.yaml"))
        for node in cluster.nodes:
            wait_ready(cluster, node)
        yield site


@pytest.fixture
def daemon_set(request, cluster, losses):
    with site_in(cluster, DAEMON_SET_VIP, losses[request.cls.kind]) as site:
        cluster.control.sh(APPLY)
        for node in cluster.nodes:
            wait_ready(cluster, node)
        yield site


def is_ready(pod):
    return bool(pod) and any(one["type"] == "Ready" and one["status"] == "True" for one in pod["status"].get("conditions", ()))


def wait_ready(cluster, node):
    cluster.lab.watch.poll(lambda: is_ready(cluster.pod_on(node)), 120, f"the pod on {node.name} is ready", pause=1)


def log_of(cluster, node, container="keepalived"):
    return cluster.kubectl(f"logs {cluster.pod_on(node)['metadata']['name']} -c {container}")


def update_config_map(cluster, old, new):
    manifest = cluster.control.read(DAEMON_SET)
    assert old in manifest
    cluster.control.write(DAEMON_SET, manifest.replace(old, new))
    cluster.control.sh(APPLY)


def kill_daemon_and_recover(cluster, site):
    master, _ = site.elect()
    crashed = master.daemon()
    os.kill(crashed, signal.SIGKILL)
    cluster.lab.watch.poll(lambda: master.daemon() not in (None, crashed) and cluster.ctl(master, "health ready")[0] == 0, 120,
                           "a new daemon is ready", pause=1)
    site.elect()


class PlannedMoves:
    """What both daemons are measured in."""

    kind, limit = "ours", PLANNED_LOSS

    def test_a_deleted_static_pod_moves_the_vip(self, static_pod):
        master, backup = static_pod.elect()
        with static_pod.measure("static pod: deleted", self.limit):
            master.sh(f"rm {STATIC_POD}")
            static_pod.wait_master(backup)

    def test_a_deleted_pod_of_the_daemon_set_moves_the_vip_and_ends_at_once(self, cluster, daemon_set):
        master, backup = daemon_set.elect()
        with daemon_set.measure("DaemonSet: pod deleted", self.limit):
            began = time.monotonic()
            cluster.kubectl(f"delete pod {cluster.pod_on(master)['metadata']['name']}")
            assert time.monotonic() - began < GRACE_PERIOD
            daemon_set.wait_master(backup)

    def test_a_rollout_replaces_both_daemons(self, cluster, daemon_set):
        daemon_set.elect()
        before = {node.daemon() for node in cluster.nodes}
        with daemon_set.measure("DaemonSet: rollout", self.limit):
            cluster.control.sh(documented("rollout restart"), 240)
            daemon_set.elect()
        assert not before & {node.daemon() for node in cluster.nodes}


class TestOurs(PlannedMoves):
    def test_the_static_pod_is_hardened_and_leaves_a_dead_api_server_once(self, cluster, static_pod):
        master, backup = static_pod.elect()
        for node in cluster.nodes:
            node.assert_hardened()
            assert cluster.ctl(node, "health")[0] == 0
        with static_pod.measure("static pod: the service dies"):
            master.kill_service()
            static_pod.wait_master(backup)
        master.serve()
        cluster.lab.watch.poll(lambda: cluster.ctl(master, "health")[0] == 0, 30, "the check passes again")
        assert static_pod.elect() == (backup, master)

    def test_the_static_pod_reloads_a_replaced_file(self, static_pod):
        master, _ = static_pod.elect()
        master.write(CONFIG, master.read(CONFIG).replace(f"{STATIC_VIP}/24", f"{STATIC_VIP}/24\n{ADDED}/24"))
        master.sh(documented("keepalived-$(hostname)"))
        master.node.wait_holds(ADDED)

    def test_the_static_pod_recovers_from_kill_9(self, cluster, static_pod):
        kill_daemon_and_recover(cluster, static_pod)

    def test_maintenance_outlasts_the_static_pod(self, cluster, static_pod):
        master, backup = static_pod.elect()
        assert cluster.ctl(master, "maintenance on")[0] == 0
        static_pod.wait_master(backup)
        master.sh(f"rm {STATIC_POD}")
        cluster.lab.watch.poll(lambda: not cluster.pod_on(master) and not master.daemon(), 60, "the pod ends", pause=1)
        master.sh(documented("static-pod.yaml"))
        wait_ready(cluster, master)
        assert static_pod.elect() == (backup, master)
        assert "MAINT" in cluster.ctl(master, "show")[1]

    def test_the_daemon_set_is_hardened_and_exports_metrics(self, cluster, daemon_set):
        master, backup = daemon_set.elect()
        for node, status in ((master, "200"), (backup, "503")):
            node.assert_hardened()
            assert cluster.ctl(node, "health")[0] == 0
            assert "keepalived_up 1" in cluster.control.sh(f"curl -sS http://{node.address}:9165/metrics")
            assert cluster.control.sh(f"curl -sS -o /dev/null -w '%{{http_code}}' http://{node.address}:9165/master/site") == status

    def test_an_updated_config_map_is_reloaded_and_keeps_its_check(self, cluster, daemon_set):
        master, backup = daemon_set.elect()
        with daemon_set.measure("DaemonSet: ConfigMap updated", PLANNED_LOSS):
            update_config_map(cluster, f"{DAEMON_SET_VIP}/24", f"{DAEMON_SET_VIP}/24\n            {ADDED}/24")
            master.node.wait_holds(ADDED, 120)
            assert daemon_set.elect() == (master, backup)
        with daemon_set.measure("DaemonSet: the service dies"):
            master.kill_service()
            daemon_set.wait_master(backup)
        cluster.lab.watch.poll(lambda: not is_ready(cluster.pod_on(master)), 60, "the faulty pod is not ready", pause=1)
        assert [one["restartCount"] for one in cluster.pod_on(master)["status"]["containerStatuses"]] == [0, 0, 0]

    def test_a_refused_config_map_keeps_the_old_file_and_its_check(self, cluster, daemon_set):
        master, backup = daemon_set.elect()
        update_config_map(cluster, "priority 100", "priorty 100")
        cluster.lab.watch.poll(lambda: "priorty" in log_of(cluster, master, "reloader"), 120, "the reloader names the error", pause=1)
        master.kill_service()
        daemon_set.wait_master(backup)

    def test_the_daemon_set_recovers_from_kill_9(self, cluster, daemon_set):
        kill_daemon_and_recover(cluster, daemon_set)

    def test_maintenance_outlasts_the_pod_of_the_daemon_set(self, cluster, daemon_set):
        master, backup = daemon_set.elect()
        with daemon_set.measure("DaemonSet: maintenance on", PLANNED_LOSS):
            cluster.control.sh(f"NODE={master.name}\n{documented('maintenance on')}")
            daemon_set.wait_master(backup)
        cluster.kubectl(f"delete pod {cluster.pod_on(master)['metadata']['name']}")
        assert daemon_set.elect() == (backup, master)
        cluster.lab.watch.poll(lambda: "MAINT" in cluster.ctl(master, "show")[1], 30, "the new pod is in maintenance", pause=1)


class TestKeepalived(PlannedMoves):
    kind, limit = "keepalived", None
