{{/* Converts a size of Sigyn or a quantity of Kubernetes, rounding up. */}}
{{- define "sigyn.mebibytes" -}}
{{- $text := ternary (int64 . | toString) (toString .) (kindIs "float64" .) | lower | replace "," "" | nospace -}}
{{- $unit := regexFind "[kmgtpe]i?" $text -}}
{{- $bytes := regexFind "^[0-9.]+" $text | float64 -}}
{{- range until (get (dict "k" 1 "m" 2 "g" 3 "t" 4 "p" 5 "e" 6) (trimSuffix "i" $unit) | default 0) -}}
  {{- $bytes = mulf $bytes (hasSuffix "i" $unit | ternary 1024 1000) -}}
{{- end -}}
{{- divf $bytes 1048576 | ceil | int64 -}}
{{- end -}}

{{/* Returns the pod's volume that holds a path; empty if none does. Takes a list of the root context and the path. */}}
{{- define "sigyn.volumeOf" -}}
{{- $path := printf "%s/" (clean (last .)) -}}
{{- $name := "" -}}
{{- $deepest := "" -}}
{{- range include "sigyn.serverMounts" (first .) | fromYamlArray -}}
  {{- $prefix := printf "%s/" (trimSuffix "/" .mountPath) -}}
  {{- if and (hasPrefix $prefix $path) (ge (len $prefix) (len $deepest)) -}}
    {{- $name = .name -}}
    {{- $deepest = $prefix -}}
  {{- end -}}
{{- end -}}
{{- range include "sigyn.serverVolumes" (first .) | fromYamlArray -}}
  {{- if eq .name $name -}}{{ toYaml . }}{{- end -}}
{{- end -}}
{{- end -}}

{{/* Rejects a data directory that is deleted with the pod, unless the bucket has everything. */}}
{{- define "sigyn.checkDataVolume" -}}
{{- $directory := include "sigyn.setting" (list . "storage" "directory") | default "/var/lib/sigyn" -}}
{{- $volume := include "sigyn.volumeOf" (list . $directory) | fromYaml -}}
{{- if or (not $volume) (hasKey $volume "emptyDir") (hasKey $volume "ephemeral") -}}
  {{- if not (include "sigyn.isCluster" .) -}}
    {{- fail (printf "storage.directory %s is not on a persistent volume, so a deleted pod loses its logs: remove that setting" $directory) -}}
  {{- else if eq (include "sigyn.setting" (list . "wal" "ack")) "disk" -}}
    {{- fail "wal.ack: disk needs a persistent volume, or a deleted pod loses acknowledged logs: remove wal.ack, so that the cluster's WAL is in the bucket" -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The resources of a cluster's pod. Without a request for its cache, it is the first to be evicted when its node's disk fills. */}}
{{- define "sigyn.clusterResources" -}}
{{- $resources := deepCopy (.Values.server.resources | default dict) -}}
{{- $cache := include "sigyn.setting" (list . "s3" "cache_size") | default "10GiB" | include "sigyn.mebibytes" | int64 -}}
{{- $directory := include "sigyn.setting" (list . "s3" "cache_directory") | default (include "sigyn.setting" (list . "storage" "directory")) -}}
{{- $volume := include "sigyn.volumeOf" (list . $directory) | fromYaml -}}
{{- if and $volume (or (not (hasKey $volume "emptyDir")) ($volume.emptyDir | default dict).medium) -}}
  {{- $cache = 0 -}}
{{- end -}}
{{- with get ($resources.limits | default dict) "ephemeral-storage" -}}
  {{- /* The server sees the node's whole disk, and not this limit. Kubernetes uses the limit as the default request. */ -}}
  {{- if le (include "sigyn.mebibytes" . | int64) $cache -}}
    {{- fail "the pod would be evicted when its cache fills: lower s3.cache_size, or raise server.resources.limits.ephemeral-storage" -}}
  {{- end -}}
{{- else -}}
  {{- $_ := set $resources "requests" (merge ($resources.requests | default dict) (dict "ephemeral-storage" (printf "%dMi" (add $cache 1024)))) -}}
{{- end -}}
{{- toYaml $resources -}}
{{- end -}}

{{/* The next two are shared by the server and the Job that moves it. */}}
{{- define "sigyn.serverMounts" -}}
- {name: config, mountPath: /etc/sigyn/config}
- {name: data, mountPath: /var/lib/sigyn}
{{- if include "sigyn.hasBackupClaim" . }}
- {name: backups, mountPath: /var/backups/sigyn}
{{- end }}
- {name: tmp, mountPath: /tmp}
{{- if .Values.auth.enabled }}
- {name: auth, mountPath: /etc/sigyn/auth}
{{- end }}
{{- if .Values.tls.secretName }}
- {name: tls, mountPath: /etc/sigyn/tls}
{{- end }}
{{- with .Values.server.volumeMounts }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end -}}

{{- define "sigyn.serverVolumes" -}}
{{- $server := .Values.server -}}
- {name: config, configMap: {name: {{ include "sigyn.name" . }}}}
{{- if and (include "sigyn.isCluster" .) (not $server.move) }}
- {name: data, emptyDir: {}}
{{- else }}
- {name: data, persistentVolumeClaim: {claimName: {{ $server.volume.existingClaim | default (include "sigyn.name" .) | quote }}}}
{{- end }}
{{- if include "sigyn.hasBackupClaim" . }}
- {name: backups, persistentVolumeClaim: {claimName: {{ include "sigyn.name" . }}-backups}}
{{- end }}
- {name: tmp, emptyDir: {}}
{{- if .Values.auth.enabled }}
- name: auth
  secret:
    secretName: {{ include "sigyn.secretName" . | quote }}
    items: [{key: credentials.yaml, path: credentials.yaml}]
{{- end }}
{{- with .Values.tls.secretName }}
- {name: tls, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- with $server.volumes }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end -}}
