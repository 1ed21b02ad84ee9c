{{/* Empty unless the chart chooses the backup location. */}}
{{- define "sigyn.choosesBackup" -}}
{{- if and (dig "enabled" true (.Values.server.backup | default dict)) (not (include "sigyn.hasSetting" (list . "backup" "location"))) -}}true{{- end -}}
{{- end -}}

{{/* Empty unless the backups are on a claim of the chart. */}}
{{- define "sigyn.hasBackupClaim" -}}
{{- if and (include "sigyn.choosesBackup" .) (not (include "sigyn.isCluster" .)) -}}true{{- end -}}
{{- end -}}

{{/* Returns the chart's value of backup.location; empty if it chooses none. */}}
{{- define "sigyn.backupLocation" -}}
{{- if include "sigyn.hasBackupClaim" . -}}
/var/backups/sigyn
{{- else if include "sigyn.choosesBackup" . -}}
  {{- $store := include "sigyn.setting" (list . "storage" "store") | trimSuffix "/" -}}
  {{- if not (regexMatch "^s3://[^/]+/." $store) -}}
    {{- fail "cannot choose a backup location next to storage.store: set server.config.backup.location, or server.backup.enabled: false" -}}
  {{- end -}}
  {{- printf "%s-backup" $store -}}
{{- end -}}
{{- end -}}
