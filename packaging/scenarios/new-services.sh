# shellcheck shell=bash
# The checks of a new installation of both services, by the Debian packages or by `install`.

check_running_services() {
    local service
    for service in sigyn logship; do
        await "$service runs" runs_installed_program $service
        check "it starts at boot" systemctl is-enabled $service
        check "its user and its directories are its own" \
            prints "$service:750"$'\n'"$service:750" stat -c %G:%a {/etc,/var/lib}/$service
        check "it has a man page" compgen -G "/usr/share/man/man1/$service.1*"
        check "it has its libraries' licenses" grep -q libre2 "/usr/share/doc/$service/copyright"
    done
    check "the manual is there" test -s /usr/share/doc/sigyn/docs/start/production.md \
        -a -s /usr/share/doc/sigyn/CHANGELOG.md -a -s /usr/share/bash-completion/completions/logq
    await "the server starts closed" is_closed
    await "and says how to get in" mentions 'sudo sigyn init' journalctl -u sigyn
    check "the server's sandbox is tight" systemd-analyze security --threshold=25 sigyn
    check "the agent's sandbox is tight" systemd-analyze security --threshold=30 logship
}

check_logs() {
    local -x token
    token=$(logq tokens add mine 2>/dev/null | grep -o 'sigyn_token_[0-9a-f]*')
    check "the server takes a push with a token" push mine one
    check "logq finds the line" prints one pushed
    check "the server joins a stack trace" prints 1 entries_of_a_trace new
    # The machine's libsystemd decompresses it with a bundled library.
    printf 'long-%05000d\n' 0 | systemd-cat
    await "the agent reads a compressed journal entry" prints 1 count_in_journal '^long-0+$'
    check "logq reads the machine's time zones" \
        logq query '{service="mine"}' --since 1h -z Asia/Tokyo
}

check_init() {
    echo before-init | systemd-cat
    check "init" sigyn init --yes
    echo after-init | systemd-cat
    check "limits the new store" grep -q '^retention.size_max' /etc/sigyn/sigyn.yaml
    check "keeps the server closed" is_closed
    await "and the agent loses no line" prints 2 count_in_journal '^(before|after)-init'
    check_logs
    await "the service writes a backup" compgen -G '/var/backups/sigyn/states/*/catalog.sqlite'
    check "also in another directory" sigyn init --yes --backup /srv/backups
    await "which its sandbox allows" compgen -G '/srv/backups/states/*/catalog.sqlite'
    install -d -o sigyn -g sigyn /mnt/backup/sigyn
    check "a backup by hand" sigyn backup /mnt/backup/sigyn --config /etc/sigyn/sigyn.yaml
    await "is kept current from the sandbox" test -e /mnt/backup/sigyn/access.json
    check "the packaged rules load" logq rules load /usr/share/sigyn/rules/*.yaml
    await "doctor finds nothing wrong" sigyn doctor
}

# The clients resolve a name, and verify a second server with the machine's CA certificates.
check_https() { # CA-BUNDLE
    local server query=(logq labels --addr https://localhost:3443)
    openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -subj /CN=localhost \
        -addext subjectAltName=DNS:localhost -keyout key.pem -out tls.pem 2>/dev/null
    SIGYN_TLS_CERTIFICATE_FILE=tls.pem SIGYN_TLS_KEY_FILE=key.pem \
        sigyn serve --listen 127.0.0.1:3443 --data tls-data 2>tls.log &
    server=$!
    await "logq rejects an unknown authority" fails_with certificate "${query[@]}"
    cat tls.pem >>"$1"
    check "logship trusts $1" logship once --target https://localhost:3443 --label service=tls \
        - <<<encrypted
    check "logq does too" mentions service "${query[@]}"
    kill $server
    wait $server
}

check_purged() {
    check "the backups are kept" rm -r /var/backups/sigyn /srv/backups /mnt/backup
    grep -qx /var/backups before || rmdir /var/backups
    check "nothing else is left" diff before <(files)
}
