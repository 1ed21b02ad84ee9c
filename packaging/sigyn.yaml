# `sudo sigyn init` prepares this server for production.
# `sigyn check --template` lists all settings, and `systemctl restart sigyn` applies changes.
# Add settings at the end, in this form or as sections. The last value of a setting applies.

storage.directory: /var/lib/sigyn
# With `false`, a server without users is open to everybody who reaches its port.
auth.required: true
