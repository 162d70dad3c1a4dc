# A VIP for a service that listens on the nodes, such as an ingress controller. All nodes get the same file.
# Replace eth0, the VIP and the check. See contrib/docs/container.md.
apiVersion: v1
kind: ConfigMap
metadata:
  name: keepalived
  namespace: kube-system
data:
  keepalived.conf: |
    # enable_script_security would drop the check, because the directory of a ConfigMap has mode 0777.
    global_defs {
        script_user root
    }

    vrrp_script web {
        script /etc/keepalived/check
        interval 2
        fall 2
    }

    vrrp_instance site {
        interface eth0
        virtual_router_id 52
        priority 100
        nopreempt
        virtual_ipaddress {
            192.0.2.20/24
        }
        track_script {
            web
        }
    }
  check: |
    #!/bin/sh
    # Any HTTP reply counts, because an ingress controller answers an unknown host name with 404.
    exec curl --silent --max-time 1 http://127.0.0.1/
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: keepalived
  namespace: kube-system
spec:
  selector:
    matchLabels: {app: keepalived}
  template:
    metadata:
      labels: {app: keepalived}
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      automountServiceAccountToken: false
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
          # A rollout goes on to the next node only when this one could take the VIP.
          readinessProbe:
            exec: {command: [keepalivedctl, health, ready]}
            timeoutSeconds: 5
            periodSeconds: 5
          volumeMounts:
            - {name: config, mountPath: /etc/keepalived}
            - {name: state, mountPath: /var/lib/keepalived}
            - {name: run, mountPath: /run}
            - {name: tmp, mountPath: /tmp}
        - name: metrics
          image: localhost/sempervivum
          imagePullPolicy: IfNotPresent
          command: [keepalivedctl, metrics, "--listen=:9165"]
          ports:
            - {name: metrics, containerPort: 9165}
          securityContext:
            runAsUser: 65534
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
          volumeMounts:
            - {name: run, mountPath: /run}
        - name: reloader
          image: localhost/sempervivum
          imagePullPolicy: IfNotPresent
          # The kubelet points ..data to each new version of the ConfigMap. Status 1 means that the daemon has refused
          # the file. After any other failure the reload is tried again.
          command:
            - sh
            - -c
            - |
              trap 'exit 0' TERM
              while sleep 2 & wait $!; do
                version=$(readlink /etc/keepalived/..data)
                [ "$version" != "$loaded" ] || continue
                keepalivedctl reload || [ $? = 1 ] && loaded=$version
              done
          securityContext:
            capabilities: {drop: [ALL]}
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
          volumeMounts:
            - {name: config, mountPath: /etc/keepalived}
            - {name: run, mountPath: /run}
      volumes:
        - name: config
          configMap:
            name: keepalived
            # Each item needs a mode: a script must be executable, and keepalived.conf must not be.
            items:
              - {key: keepalived.conf, path: keepalived.conf, mode: 0400}
              - {key: check, path: check, mode: 0500}
        # This keeps `maintenance on` when the pod is replaced.
        - {name: state, hostPath: {path: /var/lib/keepalived, type: DirectoryOrCreate}}
        - {name: run, emptyDir: {medium: Memory}}
        - {name: tmp, emptyDir: {medium: Memory}}
