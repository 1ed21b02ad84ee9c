# Settings for `make check SUITE=soak`: a low memory limit, to which the other defaults are scaled.
memory:
  max: 256MB

storage:
  disk_reserve: 64MB

query:
  queue_max: 20

limits:
  ingestion_rate_mb: 3
  ingestion_burst_size_mb: 6
  max_query_series: 10000
  max_entries_limit_per_query: 100000
  query_timeout: 20s
