// The rows of page.c's table for the manual: docs/, without its pages about the design.
{"README.md", (const unsigned char[]){
#embed "../../../docs/README.md" suffix(, 0)
}},
{"compatibility.md", (const unsigned char[]){
#embed "../../../docs/compatibility.md" suffix(, 0)
}},
{"how-to/agents.md", (const unsigned char[]){
#embed "../../../docs/how-to/agents.md" suffix(, 0)
}},
{"how-to/alerting.md", (const unsigned char[]){
#embed "../../../docs/how-to/alerting.md" suffix(, 0)
}},
{"how-to/audit-log.md", (const unsigned char[]){
#embed "../../../docs/how-to/audit-log.md" suffix(, 0)
}},
{"how-to/aws-stack.md", (const unsigned char[]){
#embed "../../../docs/how-to/aws-stack.md" suffix(, 0)
}},
{"how-to/aws.md", (const unsigned char[]){
#embed "../../../docs/how-to/aws.md" suffix(, 0)
}},
{"how-to/backup.md", (const unsigned char[]){
#embed "../../../docs/how-to/backup.md" suffix(, 0)
}},
{"how-to/capacity.md", (const unsigned char[]){
#embed "../../../docs/how-to/capacity.md" suffix(, 0)
}},
{"how-to/coding-agents.md", (const unsigned char[]){
#embed "../../../docs/how-to/coding-agents.md" suffix(, 0)
}},
{"how-to/connect-grafana.md", (const unsigned char[]){
#embed "../../../docs/how-to/connect-grafana.md" suffix(, 0)
}},
{"how-to/containers.md", (const unsigned char[]){
#embed "../../../docs/how-to/containers.md" suffix(, 0)
}},
{"how-to/contractor-access.md", (const unsigned char[]){
#embed "../../../docs/how-to/contractor-access.md" suffix(, 0)
}},
{"how-to/ecs.md", (const unsigned char[]){
#embed "../../../docs/how-to/ecs.md" suffix(, 0)
}},
{"how-to/elasticsearch.md", (const unsigned char[]){
#embed "../../../docs/how-to/elasticsearch.md" suffix(, 0)
}},
{"how-to/erase-a-customer.md", (const unsigned char[]){
#embed "../../../docs/how-to/erase-a-customer.md" suffix(, 0)
}},
{"how-to/errors.md", (const unsigned char[]){
#embed "../../../docs/how-to/errors.md" suffix(, 0)
}},
{"how-to/failing-sources.md", (const unsigned char[]){
#embed "../../../docs/how-to/failing-sources.md" suffix(, 0)
}},
{"how-to/kubernetes.md", (const unsigned char[]){
#embed "../../../docs/how-to/kubernetes.md" suffix(, 0)
}},
{"how-to/labels.md", (const unsigned char[]){
#embed "../../../docs/how-to/labels.md" suffix(, 0)
}},
{"how-to/late-lines.md", (const unsigned char[]){
#embed "../../../docs/how-to/late-lines.md" suffix(, 0)
}},
{"how-to/local-file.md", (const unsigned char[]){
#embed "../../../docs/how-to/local-file.md" suffix(, 0)
}},
{"how-to/mask-card-numbers.md", (const unsigned char[]){
#embed "../../../docs/how-to/mask-card-numbers.md" suffix(, 0)
}},
{"how-to/metrics.md", (const unsigned char[]){
#embed "../../../docs/how-to/metrics.md" suffix(, 0)
}},
{"how-to/monitor-sigyn.md", (const unsigned char[]){
#embed "../../../docs/how-to/monitor-sigyn.md" suffix(, 0)
}},
{"how-to/move-to-s3.md", (const unsigned char[]){
#embed "../../../docs/how-to/move-to-s3.md" suffix(, 0)
}},
{"how-to/on-call.md", (const unsigned char[]){
#embed "../../../docs/how-to/on-call.md" suffix(, 0)
}},
{"how-to/otlp-grpc.md", (const unsigned char[]){
#embed "../../../docs/how-to/otlp-grpc.md" suffix(, 0)
}},
{"how-to/process-lines.md", (const unsigned char[]){
#embed "../../../docs/how-to/process-lines.md" suffix(, 0)
}},
{"how-to/query-cookbook.md", (const unsigned char[]){
#embed "../../../docs/how-to/query-cookbook.md" suffix(, 0)
}},
{"how-to/query-tuning.md", (const unsigned char[]){
#embed "../../../docs/how-to/query-tuning.md" suffix(, 0)
}},
{"how-to/recovery.md", (const unsigned char[]){
#embed "../../../docs/how-to/recovery.md" suffix(, 0)
}},
{"how-to/reduce-volume.md", (const unsigned char[]){
#embed "../../../docs/how-to/reduce-volume.md" suffix(, 0)
}},
{"how-to/rejected-pushes.md", (const unsigned char[]){
#embed "../../../docs/how-to/rejected-pushes.md" suffix(, 0)
}},
{"how-to/secret-in-the-logs.md", (const unsigned char[]){
#embed "../../../docs/how-to/secret-in-the-logs.md" suffix(, 0)
}},
{"how-to/send-logs.md", (const unsigned char[]){
#embed "../../../docs/how-to/send-logs.md" suffix(, 0)
}},
{"how-to/shipping.md", (const unsigned char[]){
#embed "../../../docs/how-to/shipping.md" suffix(, 0)
}},
{"how-to/single-sign-on.md", (const unsigned char[]){
#embed "../../../docs/how-to/single-sign-on.md" suffix(, 0)
}},
{"how-to/troubleshooting.md", (const unsigned char[]){
#embed "../../../docs/how-to/troubleshooting.md" suffix(, 0)
}},
{"how-to/upgrade.md", (const unsigned char[]){
#embed "../../../docs/how-to/upgrade.md" suffix(, 0)
}},
{"how-to/what-changed.md", (const unsigned char[]){
#embed "../../../docs/how-to/what-changed.md" suffix(, 0)
}},
{"performance.md", (const unsigned char[]){
#embed "../../../docs/performance.md" suffix(, 0)
}},
{"reference/alerting.md", (const unsigned char[]){
#embed "../../../docs/reference/alerting.md" suffix(, 0)
}},
{"reference/alerts-page.md", (const unsigned char[]){
#embed "../../../docs/reference/alerts-page.md" suffix(, 0)
}},
{"reference/aws.md", (const unsigned char[]){
#embed "../../../docs/reference/aws.md" suffix(, 0)
}},
{"reference/cluster.md", (const unsigned char[]){
#embed "../../../docs/reference/cluster.md" suffix(, 0)
}},
{"reference/commands.md", (const unsigned char[]){
#embed "../../../docs/reference/commands.md" suffix(, 0)
}},
{"reference/configuration.md", (const unsigned char[]){
#embed "../../../docs/reference/configuration.md" suffix(, 0)
}},
{"reference/dashboards.md", (const unsigned char[]){
#embed "../../../docs/reference/dashboards.md" suffix(, 0)
}},
{"reference/fingerprints.md", (const unsigned char[]){
#embed "../../../docs/reference/fingerprints.md" suffix(, 0)
}},
{"reference/http-api.md", (const unsigned char[]){
#embed "../../../docs/reference/http-api.md" suffix(, 0)
}},
{"reference/ingest-rules.md", (const unsigned char[]){
#embed "../../../docs/reference/ingest-rules.md" suffix(, 0)
}},
{"reference/levels.md", (const unsigned char[]){
#embed "../../../docs/reference/levels.md" suffix(, 0)
}},
{"reference/limits.md", (const unsigned char[]){
#embed "../../../docs/reference/limits.md" suffix(, 0)
}},
{"reference/logq.md", (const unsigned char[]){
#embed "../../../docs/reference/logq.md" suffix(, 0)
}},
{"reference/logql.md", (const unsigned char[]){
#embed "../../../docs/reference/logql.md" suffix(, 0)
}},
{"reference/logship-configuration.md", (const unsigned char[]){
#embed "../../../docs/reference/logship-configuration.md" suffix(, 0)
}},
{"reference/logship.md", (const unsigned char[]){
#embed "../../../docs/reference/logship.md" suffix(, 0)
}},
{"reference/metrics.md", (const unsigned char[]){
#embed "../../../docs/reference/metrics.md" suffix(, 0)
}},
{"reference/monitoring.md", (const unsigned char[]){
#embed "../../../docs/reference/monitoring.md" suffix(, 0)
}},
{"reference/multi-tenancy.md", (const unsigned char[]){
#embed "../../../docs/reference/multi-tenancy.md" suffix(, 0)
}},
{"reference/object-storage.md", (const unsigned char[]){
#embed "../../../docs/reference/object-storage.md" suffix(, 0)
}},
{"reference/operating.md", (const unsigned char[]){
#embed "../../../docs/reference/operating.md" suffix(, 0)
}},
{"reference/plain-search.md", (const unsigned char[]){
#embed "../../../docs/reference/plain-search.md" suffix(, 0)
}},
{"reference/protocols.md", (const unsigned char[]){
#embed "../../../docs/reference/protocols.md" suffix(, 0)
}},
{"reference/receivers.md", (const unsigned char[]){
#embed "../../../docs/reference/receivers.md" suffix(, 0)
}},
{"reference/retention.md", (const unsigned char[]){
#embed "../../../docs/reference/retention.md" suffix(, 0)
}},
{"reference/saved-searches.md", (const unsigned char[]){
#embed "../../../docs/reference/saved-searches.md" suffix(, 0)
}},
{"reference/security.md", (const unsigned char[]){
#embed "../../../docs/reference/security.md" suffix(, 0)
}},
{"reference/series.md", (const unsigned char[]){
#embed "../../../docs/reference/series.md" suffix(, 0)
}},
{"reference/single-sign-on.md", (const unsigned char[]){
#embed "../../../docs/reference/single-sign-on.md" suffix(, 0)
}},
{"reference/sources.md", (const unsigned char[]){
#embed "../../../docs/reference/sources.md" suffix(, 0)
}},
{"reference/stats.md", (const unsigned char[]){
#embed "../../../docs/reference/stats.md" suffix(, 0)
}},
{"reference/usage.md", (const unsigned char[]){
#embed "../../../docs/reference/usage.md" suffix(, 0)
}},
{"reference/web-ui.md", (const unsigned char[]){
#embed "../../../docs/reference/web-ui.md" suffix(, 0)
}},
{"start/concepts.md", (const unsigned char[]){
#embed "../../../docs/start/concepts.md" suffix(, 0)
}},
{"start/faq.md", (const unsigned char[]){
#embed "../../../docs/start/faq.md" suffix(, 0)
}},
{"start/from-loki.md", (const unsigned char[]){
#embed "../../../docs/start/from-loki.md" suffix(, 0)
}},
{"start/installing.md", (const unsigned char[]){
#embed "../../../docs/start/installing.md" suffix(, 0)
}},
{"start/production.md", (const unsigned char[]){
#embed "../../../docs/start/production.md" suffix(, 0)
}},
