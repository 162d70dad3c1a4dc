# A VIP for the API server. This file goes into /etc/kubernetes/manifests of each control plane node, and
# control-plane.conf becomes its /etc/keepalived/keepalived.conf. See contrib/docs/container.md.
apiVersion: v1
kind: Pod
metadata:
  name: keepalived
  namespace: kube-system
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: keepalived
      image: localhost/sempervivum
      imagePullPolicy: IfNotPresent
      securityContext:
        capabilities: {drop: [ALL], add: [NET_ADMIN, NET_RAW]}
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
      livenessProbe:
        exec: {command: [keepalivedctl, health, live]}
        timeoutSeconds: 5
      volumeMounts:
        - {name: config, mountPath: /etc/keepalived, readOnly: true}
        - {name: state, mountPath: /var/lib/keepalived}
        - {name: run, mountPath: /run}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: config, hostPath: {path: /etc/keepalived, type: Directory}}
    # This keeps `maintenance on` when the pod is replaced.
    - {name: state, hostPath: {path: /var/lib/keepalived, type: DirectoryOrCreate}}
    - {name: run, emptyDir: {medium: Memory}}
    - {name: tmp, emptyDir: {medium: Memory}}
