# What `make tenants` runs with.
auth_enabled: true

limits:
  reject_old_samples: false
