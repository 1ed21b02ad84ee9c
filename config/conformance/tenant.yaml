# As main.yaml, with tenants, and queries over several of them.
auth_enabled: true

query:
  multi_tenant_queries_enabled: true

limits:
  repair_entries: false
  join_lines: false
  keep_duplicate_entries: false
  reject_old_samples: false
  creation_grace_period: 87600h
  ingestion_rate_mb: 1024
  ingestion_burst_size_mb: 1024
  per_stream_rate_limit: 1GB
  per_stream_rate_limit_burst: 1GB
  max_global_streams_per_user: 0
  max_entries_limit_per_query: 100000
  max_query_length: 0
  max_query_series: 100000
  discover_service_name: []
  discover_log_levels: false
