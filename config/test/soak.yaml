# What `make soak` runs with: a small bound on memory, and limits that add up to less, so that all of them are reached.
server:
  push_body_max: 8MB
  push_decoded_max: 32MB
  push_in_flight_max: 64MB
  connections_max: 2000

storage:
  head_max: 32MB
  push_queue_max: 24MB
  directory_cache: 32MB
  block_cache: 32MB
  disk_reserve: 64MB

query:
  concurrent_max: 8
  bytes_in_flight_max: 512MB
  queue_max: 20
  memory_max: 192MB

memory:
  max: 1GB

limits:
  ingestion_rate_mb: 1.5
  ingestion_burst_size_mb: 3
  max_query_memory: 64MB
  max_query_series: 10000
  max_entries_limit_per_query: 100000
  query_timeout: 20s
