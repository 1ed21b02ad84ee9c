# Segments in a bucket; the catalog, the write-ahead log and a cache of what was read stay in the data directory, which must be kept.
# Every key is in sigyn.yaml; docs/object-storage.md has the IAM policy and the bucket's lifecycle rule.
# Credentials are found as AWS' own tools find them: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile, the machine's role.

storage:
  directory: "data"
  # Each server needs a bucket or a prefix of its own.
  store: "s3://sigyn-logs/production"
  # Three heads, 192MiB of lines, are held while the bucket cannot be reached; pushes get 503 beyond it.
  head_max: 64MiB
  heads_waiting_max: 2

s3:
  region: "eu-west-1"
  # For another server than AWS:
  # endpoint: "http://127.0.0.1:8333"
  # ca_file: "/etc/ssl/our-ca.pem"
  cache_size: 10GiB
