"""A Kubernetes cluster in the laboratory: two nodes with containerd and a kubelet, and a control plane on a third host."""

import json
import os

from engines import supplies
from engines.host import Host, documented

API_PORT = 6443
KUBECONFIG = "/root/.kube/config"
BINDS = {"/run/lab/pause.tar": supplies.SANDBOX_ARCHIVE,
         **{f"/usr/local/bin/{name}": supplies.KUBERNETES / "programs/bin" / name for name in supplies.KUBERNETES_PROGRAMS}}
CONTAINERD = f"""version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{supplies.SANDBOX}:latest"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {{BinaryName = "/usr/local/bin/crun-without-cgroups"}}
"""
KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock", "staticPodPath": "/etc/kubernetes/manifests",
    "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}}, "authorization": {"mode": "AlwaysAllow"},
    # A kubelet looks for a changed ConfigMap only once a minute otherwise.
    "syncFrequency": "5s", "fileCheckFrequency": "2s",
    "cgroupsPerQOS": False, "enforceNodeAllocatable": [], "failSwapOn": False, "failCgroupV1": False, "oomScoreAdj": 0,
    "localStorageCapacityIsolation": False, "evictionHard": {"memory.available": "1Mi"}, "imageGCHighThresholdPercent": 100,
    "makeIPTablesUtilChains": False, "resolvConf": ""}
# A kubelet demands these values for the whole machine, so it is shown files that have them.
MACHINE_SETTINGS = {"vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
                    "kernel/keys/root_maxkeys": 1000000, "kernel/keys/root_maxbytes": 25000000}


class Cluster:
    """`kind` is the daemon of the image. kubectl works on `control` and on the `nodes`."""

    def __init__(self, lab, kind):
        self.lab = lab
        self.nodes = [Host(lab, name, kind, BINDS) for name in ("a", "b")]
        self.control = Host(lab, "control", kind, BINDS)
        lab.watch.report = self._report
        self._start_control_plane()
        for node in self.nodes:
            self._start_node(node)
        lab.watch.poll(lambda: self.control.attempt("kubectl get nodes")[1].count(" Ready ") == len(self.nodes), 180,
                       "the nodes are ready", pause=1)

    def kubectl(self, words):
        return self.control.sh(f"kubectl -n kube-system {words}", 240)

    def pods(self):
        return json.loads(self.kubectl("get pods -o json"))["items"]

    def pod_on(self, node):
        """Returns the node's pod, or None."""
        return next((pod for pod in self.pods() if pod["spec"].get("nodeName") == node.name), None)

    def ctl(self, node, words):
        """Returns the exit status and the output of keepalivedctl in the node's pod."""
        name = self.pod_on(node)["metadata"]["name"]
        return self.control.attempt(f"kubectl -n kube-system exec {name} -c keepalived -- keepalivedctl {words}")

    def _start_control_plane(self):
        control, token = self.control, os.urandom(16).hex()
        for host in (control, *self.nodes):
            host.write(KUBECONFIG, json.dumps({
                "apiVersion": "v1", "kind": "Config", "current-context": "lab", "users": [{"name": "lab", "user": {"token": token}}],
                "clusters": [{"name": "lab", "cluster": {"server": f"https://{control.address}:{API_PORT}",
                                                         "insecure-skip-tls-verify": True}}],
                "contexts": [{"name": "lab", "context": {"cluster": "lab", "user": "lab"}}]}))
        control.write("/run/tokens", f"{token},admin,1,system:masters\n")
        control.sh("openssl genrsa -out /run/accounts.key 2048")
        control.start("etcd", "etcd --data-dir /var/lib/etcd")
        control.start("api-server", f"kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address={control.address} "
                      "--cert-dir=/run/certificates --token-auth-file=/run/tokens --service-account-issuer=lab "
                      "--service-account-key-file=/run/accounts.key --service-account-signing-key-file=/run/accounts.key "
                      "--service-cluster-ip-range=10.96.0.0/24 --disable-admission-plugins=ServiceAccount "
                      "--kubelet-preferred-address-types=InternalIP")
        self.lab.watch.poll(lambda: control.succeeds("kubectl get --raw /readyz"), 180, "the API server is ready", pause=1)
        common = f"--kubeconfig={KUBECONFIG} --leader-elect=false --secure-port=0"
        control.start("scheduler", f"kube-scheduler {common}")
        control.start("controllers", f"kube-controller-manager {common} --controllers=daemonset,garbagecollector,nodelifecycle")

    def _start_node(self, node):
        node.write("/usr/local/bin/crun-without-cgroups", '#!/bin/sh\nexec crun --cgroup-manager=disabled "$@"\n', 0o755)
        node.write("/etc/containerd/config.toml", CONTAINERD)
        node.write("/etc/cni/net.d/loopback.conf", '{"cniVersion": "0.3.1", "name": "lo", "type": "loopback"}')
        node.start("containerd", "containerd")
        self.lab.watch.poll(lambda: node.succeeds("ctr version"), 60, f"{node.name}: containerd answers")
        node.load_image()
        node.sh(documented("podman save") + documented("images import") + "ctr -n k8s.io images import /run/lab/pause.tar", 300)
        for name, value in MACHINE_SETTINGS.items():
            node.write(f"/run/settings/{name}", f"{value}\n")
            node.sh(f"mount --bind /run/settings/{name} /proc/sys/{name}")
        node.write("/run/kubelet.json", json.dumps(KUBELET))
        node.sh(f"mkdir -p {KUBELET['staticPodPath']}")
        node.start("kubelet", f"kubelet --config /run/kubelet.json --node-ip {node.address} --kubeconfig={KUBECONFIG}")

    def _report(self):
        logs = "tail -n 15 /var/log/*.log /var/log/pods/*/*/*.log"
        return "\n".join(f"{host.name}:\n{host.node.run('sh', '-c', logs, check=False)}" for host in (self.control, *self.nodes))
