# shellcheck shell=sh
# Runs in a task of the cluster stack: pushes a line to the URL in $1, and finds it.
PATH=$PATH:/opt/sigyn
cd "$SIGYN_STORAGE_DIRECTORY" || exit
export XDG_STATE_HOME="$PWD"
line="deployment $(date +%s%N) has started"
cat >test-push.yaml <<END
targets: [{url: "$1", tenant: fake, bearer_token: "$PUSH_TOKEN", tls: {insecure_skip_verify: true}}]
sources: [{type: stdin, labels: {job: sigyn-deploy}}]
END
echo "$line" | timeout 300 logship run --config test-push.yaml
LOKI_BEARER_TOKEN=$READ_TOKEN logq query '{job="sigyn-deploy"}' --since 1h --addr "$1" \
    --org-id fake --tls-skip-verify | grep "$line"
