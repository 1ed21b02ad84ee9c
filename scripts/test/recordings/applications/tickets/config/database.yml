production:
  adapter: postgresql
  host: 127.0.0.1
  database: tickets
  username: tickets
  password: tickets
  pool: 5
  variables:
    lock_timeout: 2s
