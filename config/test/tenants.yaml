# Settings for `make check SUITE=tenants`.
auth_enabled: true

limits:
  reject_old_samples: false
