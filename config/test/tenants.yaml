# Settings for `make tenants`.
auth_enabled: true

limits:
  reject_old_samples: false
