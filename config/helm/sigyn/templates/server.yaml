{{- if .Values.server.enabled }}
{{- $server := .Values.server }}
{{- $program := list . "sigyn" }}
{{- $name := include "sigyn.name" . }}
{{- $isCluster := include "sigyn.isCluster" . }}
{{- $config := include "sigyn.serverConfig" . }}
{{- $listeners := $server.config.server | default dict }}
{{- $grpcPort := and $listeners.otlp_grpc ($listeners.otlp_grpc_port | default 4317 | int) }}
{{- $replicas := kindIs "invalid" $server.replicas | ternary (empty $isCluster | ternary 1 3) $server.replicas | int }}
{{- if and (not $isCluster) (gt $replicas 1) }}
{{- fail "server.replicas above 1 needs a cluster: set server.config.storage.store and server.config.catalog.store" }}
{{- end }}
{{- $otherKind := or (empty $isCluster) (not (empty $server.move)) | ternary "Deployment" "StatefulSet" }}
{{- if lookup "apps/v1" $otherKind .Release.Namespace $name }}
{{- fail (printf "cannot switch between one node and a cluster while the %s %s exists: move its logs first (docs/how-to/kubernetes.md)" $otherKind $name) }}
{{- end }}
{{- include "sigyn.checkDataVolume" . }}
{{- if $isCluster }}
{{- $job := lookup "batch/v1" "Job" .Release.Namespace (printf "%s-move" $name) }}
{{- if and $job (not $server.move) (not (dig "status" "succeeded" 0 $job)) }}
{{- fail (printf "cannot start the cluster before the Job %s-move has succeeded: wait for it, or return to the single node's values" $name) }}
{{- end }}
{{- end }}
{{- $role := empty $server.roleArn | ternary dict (dict "eks.amazonaws.com/role-arn" $server.roleArn) }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "sigyn.metadata" (list . "sigyn" $role $server.serviceAccountAnnotations) | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "sigyn.metadata" $program | nindent 2 }}
data:
  sigyn.yaml: | {{- $config | nindent 4 }}
  {{- with .Values.auth.roles }}
  roles.yaml: | {{- dict "roles" . | toYaml | nindent 4 }}
  {{- end }}
  {{- if or $server.overrides $server.overrideDefaults }}
  overrides.yaml: | {{- dict "overrides" ($server.overrides | default dict) "defaults" ($server.overrideDefaults | default dict) | toYaml | nindent 4 }}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata: {{- include "sigyn.metadata" (list . "sigyn" $server.serviceAnnotations) | nindent 2 }}
spec:
  {{- if ne ($server.serviceType | default "ClusterIP") "ClusterIP" }}
  type: {{ $server.serviceType }}
  {{- end }}
  selector: {{- include "sigyn.selector" $program | nindent 4 }}
  ports:
    - {name: http, port: 3100, targetPort: http}
    {{- with $grpcPort }}
    - {name: otlp-grpc, port: {{ . }}, targetPort: otlp-grpc}
    {{- end }}
---
# A single node may be evicted too: otherwise it would block every drain of its Kubernetes node.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "sigyn.metadata" $program | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "sigyn.selector" $program | nindent 6 }}
{{- $options := get (merge dict ($server.volume.annotations | default dict) (.Values.commonAnnotations | default dict)) "argocd.argoproj.io/sync-options" }}
{{- $options = without (splitList "," (nospace $options)) "" "Prune=true" "Delete=true" | concat (list "Prune=false" "Delete=false") | uniq | join "," }}
{{- $keep := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" $options }}
{{- if and (or (not $isCluster) $server.move) (not $server.volume.existingClaim) }}
---
# Not a claim template, which an upgrade could not resize.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "sigyn.metadata" (list . "sigyn" $keep $server.volume.annotations) | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $server.volume.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ $server.volume.size }}}
{{- end }}
{{- if include "sigyn.hasBackupClaim" . }}
{{- $backup := $server.backup | default dict }}
{{- $metadata := include "sigyn.metadata" (list . "sigyn" $keep $server.volume.annotations) | fromYaml }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- set $metadata "name" (printf "%s-backups" $name) | toYaml | nindent 2 }}
spec:
  accessModes: [ReadWriteOnce]
  {{- with $backup.storageClass | default $server.volume.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ $backup.size | default $server.volume.size }}}
{{- end }}
{{- if not $server.move }}
---
apiVersion: apps/v1
kind: {{ if $isCluster }}Deployment{{ else }}StatefulSet{{ end }}
metadata: {{- include "sigyn.metadata" $program | nindent 2 }}
spec:
  replicas: {{ $replicas }}
  {{- if $isCluster }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  {{- else }}
  serviceName: {{ $name }}
  {{- end }}
  selector:
    matchLabels: {{- include "sigyn.selector" $program | nindent 6 }}
  template:
    metadata: {{- include "sigyn.podMetadata" (list . "sigyn" $server (dict "checksum/config" (sha256sum $config))) | nindent 6 }}
    spec:
      {{- include "sigyn.podSettings" (list . $server) | nindent 6 }}
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: 30
      {{- if $server.topologySpreadConstraints }}
      topologySpreadConstraints: {{- toYaml $server.topologySpreadConstraints | nindent 8 }}
      {{- else if $isCluster }}
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "sigyn.selector" $program | nindent 14 }}
        {{- end }}
      {{- end }}
      containers:
        - name: sigyn
          image: {{ include "sigyn.image" . }}
          command: [sigyn, serve, --config, /etc/sigyn/config/sigyn.yaml]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            {{- if $isCluster }}
            # Peers get this address too. The brackets suit IPv4 and IPv6.
            - {name: SIGYN_CLUSTER_LISTEN, value: "[$(POD_IP)]:3101"}
            {{- end }}
            {{- with $server.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: http, containerPort: 3100}
            {{- with $grpcPort }}
            - {name: otlp-grpc, containerPort: {{ . }}}
            {{- end }}
            {{- if $isCluster }}
            - {name: peers, containerPort: 3101}
            {{- end }}
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: {{ if .Values.tls.secretName }}HTTPS{{ else }}HTTP{{ end }}}
            periodSeconds: 5
            timeoutSeconds: 5
          # Not /ready: a restart helps neither a WAL replay nor a bucket outage.
          livenessProbe:
            tcpSocket: {port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          {{- if $isCluster }}
          # Keeps serving until the Service no longer routes to this pod.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          {{- end }}
          {{- if $isCluster }}
          resources: {{- include "sigyn.clusterResources" . | nindent 12 }}
          {{- else }}
          resources: {{- toYaml $server.resources | nindent 12 }}
          {{- end }}
          securityContext: {{- toYaml $server.securityContext | nindent 12 }}
          volumeMounts: {{- include "sigyn.serverMounts" . | nindent 12 }}
      volumes: {{- include "sigyn.serverVolumes" . | nindent 8 }}
{{- end }}
{{- end }}
