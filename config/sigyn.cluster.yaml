# One of several servers over one bucket and one table: all start with these settings, behind any load balancer. Nothing on their disks has to be
# kept. docs/cluster.md says how to set them up; every key is in sigyn.yaml.

server:
  listen: "0.0.0.0:3100"
  # Loaded by the balancer's address only: see auth.credentials_file before others can reach it.

storage:
  # Caches.
  directory: "data"
  # The bucket must enforce conditional writes, and needs a lifecycle rule (docs/object-storage.md).
  store: "s3://sigyn-logs/production"
  # A server that others cannot ask has its log read from the bucket: the smaller, the quicker.
  head_max: 32MiB
  head_age_max: 2m

catalog:
  # `s3` needs no table: slower, and good for ten servers.
  store: "dynamodb://sigyn/production"

cluster:
  listen: "0.0.0.0:3101"

s3:
  region: "eu-west-1"
