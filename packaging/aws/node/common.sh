# shellcheck shell=bash
# The stack's values and the server's settings, for every script of the instance.
set -euo pipefail
shopt -s inherit_errexit
set -a
# shellcheck source=/dev/null
source /etc/sigyn-stack
if [ -e /etc/sigyn/environment ]; then
    # shellcheck source=/dev/null
    source /etc/sigyn/environment
fi
PATH=/opt/sigyn/node:$PATH
LOCAL_URL=${URL%%:*}://127.0.0.1:3100
set +a

fail() {
    echo "$*" >&2
    exit 1
}

retry() { # SECONDS COMMAND...
    local deadline=$((SECONDS + $1))
    until "${@:2}"; do
        [ $SECONDS -lt $deadline ] || fail "timed out after $1 seconds: ${*:2}"
        sleep 3
    done
}

# The certificate is not for the loopback address.
request() { # PATH [OPTION...]
    curl --silent --show-error --insecure --max-time 20 "$LOCAL_URL$1" "${@:2}"
}

notify() { # SUBJECT TEXT...
    aws sns publish --topic-arn "$TOPIC" --subject "$1" --message "${*:2}" >/dev/null ||
        echo "cannot notify $TOPIC: $1" >&2
}

has_sources() {
    [ -n "$QUEUE$LOG_GROUPS$METRICS" ]
}
