# shellcheck shell=bash
# Functions of the scenarios, which packaging/test runs as root in a booted tree.
set -u
cd /packages || exit 1
export DEBIAN_FRONTEND=noninteractive LOKI_ADDR=http://127.0.0.1:3100 XDG_CONFIG_HOME=/tmp/config

attempt() { # COUNT TEXT COMMAND...
    local count=$1 text=$2
    shift 2
    until "$@" >check.log 2>&1; do
        count=$((count - 1))
        if [ $count = 0 ]; then
            echo "FAILED  $text: $*"
            cat check.log
            journalctl --no-pager -n 20 -u sigyn -u logship
            exit 1
        fi
        sleep 0.3
    done
    echo "ok      $text"
}

check() { # TEXT COMMAND...
    attempt 1 "$@"
}

# Tries for at least 30 seconds.
await() { # TEXT COMMAND...
    attempt 100 "$@"
}

prints() { # TEXT COMMAND...
    local output
    output=$("${@:2}")
    echo "$output"
    [ "$output" = "$1" ]
}

mentions() { # PATTERN COMMAND...
    local output
    output=$("${@:2}" 2>&1)
    echo "$output"
    grep -qE -- "$1" <<<"$output"
}

fails_with() { # PATTERN COMMAND...
    ! "${@:2}" >failure.log 2>&1 && mentions "$1" cat failure.log
}

# Sends $token, if it is set.
push_status() { # SERVICE LINE...
    local line values='' time body
    time=$(date +%s%N)
    for line in "${@:2}"; do
        values+="${values:+,}[\"$((++time))\",\"$line\"]"
    done
    body="{\"streams\":[{\"stream\":{\"service\":\"$1\"},\"values\":[$values]}]}"
    exec 3<>/dev/tcp/127.0.0.1/3100 || return
    printf '%s\r\n' 'POST /loki/api/v1/push HTTP/1.1' 'Host: localhost' 'Connection: close' \
        ${token:+"Authorization: Bearer $token"} \
        'Content-Type: application/json' "Content-Length: ${#body}" '' >&3
    printf %s "$body" >&3
    head -n 1 <&3 | cut -d' ' -f2
}

push() { # SERVICE LINE...
    prints 204 push_status "$@"
}

is_closed() {
    fails_with '401|credential|token' env XDG_STATE_HOME=/nonexistent logq labels
}

pushed() {
    logq query '{service="mine"}' --since 1h | sort | paste -sd' '
}

count_in_journal() { # REGEX
    logq query "{job=\"journal\"} |~ \"$1\"" --since 1h | wc -l
}

# Prints 1 if the server joins lines, and otherwise 3.
entries_of_a_trace() { # SERVICE
    push "$1" 'java.lang.IllegalStateException: closed' '\tat shop.Cart.add(Cart.java:7)' \
        '\tat shop.Main.main(Main.java:3)' >/dev/null || return
    logq query "{service=\"$1\"}" --since 1h -o jsonl | wc -l
}

runs_installed_program() { # SERVICE
    [ "/proc/$(systemctl show -P MainPID "$1")/exe" -ef "/usr/bin/$1" ]
}

has_no_process() {
    ! stat -c %N /proc/[0-9]*/exe 2>/dev/null | grep -E 'sigyn|logship'
}

settings() {
    sha256sum /etc/sigyn/* /etc/logship/*
}

# What a purge must leave as it was: all files except Debian's own records.
files() {
    find / -xdev -regextype posix-extended \
        -regex '/(packages|tmp|root/.local|var/(log|cache|tmp|lib/(apt|dpkg|systemd)))' -prune -o -print |
        grep -vE '^/(etc|var)(/.*)?/(passwd|group|shadow|gshadow|subuid|subgid)-?$' | sort
    cut -d: -f1 /etc/passwd /etc/group
}

check "the tree has no network but loopback" \
    prints lo sed -n 's/^ *\([^ :]*\):.*/\1/p' /proc/net/dev
