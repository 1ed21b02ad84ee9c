# Settings for `make check SUITE=streams`: no limit on streams, heads of a size that 100,000 of them fit in, and merging at once.
storage:
  head_max: 256MB
  merge_segments_min: 2
  maintenance_interval: 200ms

limits:
  max_global_streams_per_user: 0
  ingestion_rate_mb: 0
  max_query_series: 200000
