# A cluster over one bucket and one DynamoDB table: start every node with this file, behind any load balancer. Nodes need no persistent
# disk. See docs/reference/cluster.md; every key is in sigyn.yaml.

server:
  listen: "0.0.0.0:3100"
  # Allow only the load balancer to reach this port, and run `sigyn setup-link` to get in (docs/reference/security.md).

storage:
  # Only caches and the remote write queue.
  directory: "data"
  # The bucket must enforce conditional writes, and needs a lifecycle rule (docs/reference/object-storage.md).
  store: "s3://sigyn-logs/production"
  # Queries read the WAL of an unreachable node from the bucket, so small heads keep them fast.
  head_max: 32MiB
  head_age_max: 2m

catalog:
  # `s3` needs no table, but is slower and suits about ten nodes.
  store: "dynamodb://sigyn/production"

cluster:
  listen: "0.0.0.0:3101"

s3:
  region: "eu-west-1"
