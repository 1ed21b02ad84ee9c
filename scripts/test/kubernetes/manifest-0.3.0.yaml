# The manifest of release 0.3.0, from which helm_chart.py migrates. Do not deploy it: it has no authentication.
apiVersion: v1
kind: Namespace
metadata:
  name: sigyn
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: logship
  namespace: sigyn
data:
  logship.yaml: |
    state_dir: /var/lib/logship
    labels:
      node: ${NODE_NAME}
    targets:
      - name: main
        url: http://sigyn.sigyn.svc:3100
    sources:
      - name: pods
        type: kubernetes
        relabel_configs:
          - {source_labels: [__meta_kubernetes_pod_label_app], target_label: app}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: logship
  namespace: sigyn
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: logship
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: logship
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: logship}
subjects:
  - {kind: ServiceAccount, name: logship, namespace: sigyn}
---
apiVersion: v1
kind: Service
metadata:
  name: sigyn
  namespace: sigyn
spec:
  selector: {app: sigyn}
  ports:
    - {name: http, port: 3100}
---
# One server: its data directory belongs to it alone.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: sigyn
  namespace: sigyn
spec:
  serviceName: sigyn
  replicas: 1
  selector:
    matchLabels: {app: sigyn}
  template:
    metadata:
      labels: {app: sigyn}
    spec:
      securityContext: {runAsNonRoot: true, runAsUser: 310, fsGroup: 310}
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      containers:
        - name: sigyn
          image: sigyn
          env:
            - {name: SIGYN_RETENTION_PERIOD, value: 30d}
            # Below the size of the volume.
            - {name: SIGYN_RETENTION_SIZE_MAX, value: 40GiB}
          ports:
            - {name: http, containerPort: 3100}
          readinessProbe:
            httpGet: {path: /ready, port: http}
          resources:
            requests: {cpu: 250m, memory: 2Gi}
            # The server sizes itself to this.
            limits: {memory: 2Gi}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /var/lib/sigyn}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: logship
  namespace: sigyn
spec:
  selector:
    matchLabels: {app: logship}
  template:
    metadata:
      labels: {app: logship}
    spec:
      serviceAccountName: logship
      enableServiceLinks: false
      tolerations:
        - {operator: Exists}
      containers:
        - name: logship
          image: sigyn
          command: [logship, run, --config, /etc/logship/logship.yaml]
          env:
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
          # The node's logs are readable by root only.
          securityContext: {runAsUser: 0, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false}
          volumeMounts:
            - {name: configuration, mountPath: /etc/logship}
            - {name: logs, mountPath: /var/log/pods, readOnly: true}
            # On nodes that run Docker, the pods' logs are links into it.
            - {name: docker-logs, mountPath: /var/lib/docker/containers, readOnly: true}
            - {name: state, mountPath: /var/lib/logship}
      volumes:
        - {name: configuration, configMap: {name: logship}}
        - {name: logs, hostPath: {path: /var/log/pods}}
        - {name: docker-logs, hostPath: {path: /var/lib/docker/containers}}
        - {name: state, hostPath: {path: /var/lib/logship, type: DirectoryOrCreate}}
