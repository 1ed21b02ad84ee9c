# docs/how-to/kubernetes.md explains the usual setups.

image:
  # Required: the image that you have built from the Dockerfile and pushed.
  repository: ""
  # The default is the chart's appVersion.
  tag: ""
  pullSecrets: []

# For every object and pod.
commonLabels: {}
# For every object.
commonAnnotations: {}

auth:
  # false lets every pod read and delete all logs.
  enabled: true
  # Replaces the generated Secret. It needs the keys credentials.yaml, push-token and metrics-token.
  existingSecret: ""
  # Further entries of credentials.yaml (docs/reference/security.md). They hold hashes, not secrets.
  extraCredentials: []
  # The roles of single sign-on (docs/reference/single-sign-on.md), which server.config.oidc enables. A change needs no restart.
  roles: []

tls:
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it, for the name SERVICE.NAMESPACE.svc. Empty: plain HTTP.
  secretName: ""

server:
  # false installs only logship, which then needs logship.target.url and auth.existingSecret.
  enabled: true
  # sigyn.yaml (docs/reference/configuration.md). With catalog.store the server is a cluster, and otherwise one node on a volume.
  config:
    # Adds the port otlp-grpc, 4317, to the Service.
    # server: {otlp_grpc: true}
    # Turns off the image's recommended rules. The web UI then offers a copy that you can edit.
    # ruler: {directory: ""}
    retention:
      period: 30d
      # With segments on the volume, size_max defaults to 80% of volume.size.
  # The overrides file (docs/reference/multi-tenancy.md): its `overrides`, by tenant, and its `defaults`. A change needs no restart.
  overrides: {}
  overrideDefaults: {}
  # true replaces the single node with a Job that runs `sigyn move` to the bucket or cluster in `config`.
  move: false
  # Only for a cluster; the default is 3.
  replicas: null
  # Only for a single node. The claim survives `helm uninstall`, and pruning and deletion by Argo CD.
  volume:
    # In Gi or Ti.
    size: 50Gi
    # Empty uses the default class.
    storageClass: ""
    # Replaces the chart's claim. It needs an explicit config.retention.size_max.
    existingClaim: ""
    annotations: {}
  # Daily backups, unless config.backup.location names another place. A single node gets a second claim, which is kept like the first.
  # A cluster backs up next to its store, to the same prefix with "-backup" appended.
  backup:
    enabled: true
    # Empty: as in server.volume, also with an existingClaim.
    size: ""
    storageClass: ""
  # The IAM role of the service account on EKS (IRSA). EKS Pod Identity needs none here.
  roleArn: ""
  serviceAccountAnnotations: {}
  serviceAnnotations: {}
  # ClusterIP, NodePort or LoadBalancer.
  serviceType: ClusterIP
  # A host creates an Ingress.
  ingress: {host: "", className: "", tlsSecretName: "", annotations: {}}
  resources:
    # In a cluster, ephemeral-storage defaults to s3.cache_size plus 1Gi.
    requests: {cpu: 500m, memory: 2Gi}
    # The server sizes its caches and queues to this limit.
    limits: {memory: 2Gi}
  # As in a pod's specification. null removes a default, such as runAsUser and fsGroup on OpenShift.
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 310
    fsGroup: 310
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL]}
  env: []
  volumes: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  # Empty spreads a cluster over zones and nodes where possible.
  topologySpreadConstraints: []
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

logship:
  enabled: true
  # These three override keys of logship.yaml (docs/reference/logship-configuration.md): at its top level, in its target, and in its source.
  config: {}
  target: {}
  source:
    # Detects timestamps, levels, stack traces and trace IDs before any stages, instead of after them.
    detect: true
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app, __meta_kubernetes_pod_label_app_kubernetes_io_name]
        regex: ";*([^;]+).*"
        target_label: app
  # On the node, for read positions and unsent lines. Two releases on one node need different directories.
  stateDirectory: /var/lib/logship
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 512Mi}
  podSecurityContext:
    seccompProfile: {type: RuntimeDefault}
  # Only root can read the node's logs.
  securityContext:
    runAsUser: 0
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL], add: [DAC_READ_SEARCH]}
  serviceAccountAnnotations: {}
  env: []
  volumes: []
  volumeMounts: []
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  nodeSelector: {}
  tolerations:
    - {operator: Exists}
  priorityClassName: ""

# PodMonitors for both programs, if the cluster has the Prometheus Operator.
podMonitor:
  enabled: true
  # Those that your Prometheus selects, such as `release: kube-prometheus-stack`.
  labels: {}
