# For the benchmarks: rate limits and the stream limit are off, and old samples are accepted. Durability and discovery have their defaults.
wal:
  sync: always

query:
  # The result cache is disabled.
  parts_cache: 0

storage:
  # Merge immediately, so that the ingest figures include all merges.
  maintenance_interval: 1s

limits:
  reject_old_samples: false
  creation_grace_period: 87600h
  ingestion_rate_mb: 0
  per_stream_rate_limit: 0
  max_global_streams_per_user: 0
  max_entries_limit_per_query: 100000
  max_query_length: 0
  max_query_series: 100000
  query_timeout: 10m
