{{/* Returns a setting of the server from its variables or its file. Takes a list of the root context, the section and the key. */}}
{{- define "sigyn.setting" -}}
{{- $server := (first .).Values.server -}}
{{- $value := get (get $server.config (index . 1) | default dict) (last .) -}}
{{- $variable := printf "SIGYN_%s_%s" (index . 1) (last .) | upper -}}
{{- range $server.env -}}
  {{- if and (eq .name $variable) .value -}}{{- $value = .value -}}{{- end -}}
{{- end -}}
{{- if kindIs "float64" $value -}}{{ int64 $value }}{{- else if not (kindIs "invalid" $value) -}}{{ $value }}{{- end -}}
{{- end -}}

{{/* Empty unless the setting has a value, possibly from a Secret or ConfigMap. Takes the same list. */}}
{{- define "sigyn.hasSetting" -}}
{{- $variable := printf "SIGYN_%s_%s" (index . 1) (last .) | upper -}}
{{- if include "sigyn.setting" . -}}true{{- end -}}
{{- range (first .).Values.server.env -}}
  {{- if and (eq .name $variable) .valueFrom -}}true{{- end -}}
{{- end -}}
{{- end -}}

{{- define "sigyn.serverConfig" -}}
{{- $server := .Values.server -}}
{{- $config := dict "storage" (dict "directory" "/var/lib/sigyn") -}}
{{- if .Values.auth.enabled -}}
  {{- $_ := set $config "auth" (dict "credentials_file" "/etc/sigyn/auth/credentials.yaml") -}}
{{- else -}}
  {{- $_ := set $config "auth" (dict "required" false) -}}
{{- end -}}
{{- /* With tenants, each needs a subdirectory. */ -}}
{{- if not $server.config.auth_enabled -}}
  {{- $_ := set $config "ruler" (dict "directory" "/usr/share/sigyn/rules") -}}
{{- end -}}
{{- if .Values.auth.roles -}}
  {{- $_ := set $config "oidc" (dict "roles_file" "/etc/sigyn/config/roles.yaml") -}}
{{- end -}}
{{- if or $server.overrides $server.overrideDefaults -}}
  {{- if include "sigyn.setting" (list . "limits" "per_tenant_override_config") -}}
    {{- fail "server.overrides and server.overrideDefaults have no effect with limits.per_tenant_override_config: remove one" -}}
  {{- end -}}
  {{- $_ := set $config "limits" (dict "per_tenant_override_config" "/etc/sigyn/config/overrides.yaml") -}}
{{- end -}}
{{- with include "sigyn.backupLocation" . -}}
  {{- $_ := set $config "backup" (dict "location" .) -}}
{{- end -}}
{{- if .Values.tls.secretName -}}
  {{- $_ := set $config "tls" (dict "certificate_file" "/etc/sigyn/tls/tls.crt" "key_file" "/etc/sigyn/tls/tls.key") -}}
{{- end -}}
{{- if include "sigyn.isCluster" . -}}
  {{- /* As in config/sigyn.cluster.yaml. */ -}}
  {{- $_ := merge $config.storage (dict "head_max" "32MiB" "head_age_max" "2m") -}}
{{- else if not (or (include "sigyn.hasSetting" (list . "storage" "store")) (hasKey ($server.config.retention | default dict) "size_max")) -}}
  {{- if $server.volume.existingClaim -}}
    {{- fail "server.volume.existingClaim needs server.config.retention.size_max: about 80% of that volume, or 0B for no limit" -}}
  {{- end -}}
  {{- $mebibytes := include "sigyn.mebibytes" $server.volume.size | int64 -}}
  {{- /* Kubernetes rejects a smaller claim, but Helm would still apply the lower limit, which deletes logs. */ -}}
  {{- with lookup "v1" "PersistentVolumeClaim" .Release.Namespace (include "sigyn.name" .) -}}
    {{- if gt (include "sigyn.mebibytes" .spec.resources.requests.storage | int64) $mebibytes -}}
      {{- fail (printf "a volume cannot shrink: set server.volume.size to at least %s" .spec.resources.requests.storage) -}}
    {{- end -}}
  {{- end -}}
  {{- $_ := set $config "retention" (dict "size_max" (printf "%dMiB" (div (mul $mebibytes 4) 5))) -}}
{{- end -}}
{{- mergeOverwrite $config (deepCopy $server.config) | toYaml -}}
{{- end -}}

{{- define "sigyn.logshipConfig" -}}
{{- $logship := .Values.logship -}}
{{- if not (or .Values.server.enabled $logship.target.url) -}}
  {{- fail "server.enabled: false needs logship.target.url" -}}
{{- end -}}
{{- $target := dict "name" "main" "url" (include "sigyn.url" .) -}}
{{- if .Values.auth.enabled -}}
  {{- $_ := set $target "bearer_token_file" "/etc/logship/auth/push-token" -}}
{{- end -}}
{{- if .Values.tls.secretName -}}
  {{- $_ := set $target "tls" (dict "ca_file" "/etc/logship/tls/ca.crt") -}}
{{- end -}}
{{- $source := dict "name" "pods" "type" "kubernetes" "pods_dir" "/var/log/pods" -}}
{{- $config := dict "state_dir" "/var/lib/logship" "labels" (dict "node" "${NODE_NAME}") "server" (dict "listen" "[${POD_IP}]:9080") -}}
{{- $_ := set $config "targets" (list (mergeOverwrite $target (deepCopy $logship.target))) -}}
{{- $_ := set $config "sources" (list (mergeOverwrite $source (deepCopy $logship.source))) -}}
{{- mergeOverwrite $config (deepCopy $logship.config) | toYaml -}}
{{- end -}}
