"""Where `prepare` puts what the engines need, so that the tests themselves run without a network."""

from lab import cache
from lab.laboratory import project_root

IMAGES = project_root() / "build/engines"
# The archives by the kind of daemon. Each holds an image named localhost/sempervivum.
ARCHIVES = {"ours": IMAGES / "ours.tar", "keepalived": IMAGES / "keepalived.tar"}
# The image that holds the namespaces of a pod.
SANDBOX, SANDBOX_ARCHIVE = "localhost/pause", IMAGES / "pause.tar"

KUBERNETES_VERSION = "1.34"
KUBERNETES = cache.CACHE / f"kubernetes-{KUBERNETES_VERSION}"
KUBERNETES_PROGRAMS = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubectl", "kubelet")
