# Loki's own defaults where ours differ.
limits:
  repair_entries: false
  join_lines: false
  keep_duplicate_entries: false
  ingestion_rate_mb: 4
  ingestion_burst_size_mb: 6
  per_stream_rate_limit: 3MB
  per_stream_rate_limit_burst: 15MB
  max_query_length: 30d1h
  max_global_streams_per_user: 5000
