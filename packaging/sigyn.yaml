# `sudo sigyn init` prepares this server for production.
# `sigyn check --template` lists all settings, and `systemctl restart sigyn` applies changes.
# Add settings at the end, in this form or as sections. The last value of a setting applies.

storage.directory: /var/lib/sigyn

# A stack trace that is pushed line by line becomes one entry.
limits.join_lines: true
