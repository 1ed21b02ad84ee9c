# shellcheck shell=bash disable=SC2154,SC2034
# Part of deploy: the stack and its parameters, each of which is a file below $work.

fail() {
    echo "deploy: $*" >&2
    exit 1
}

get() { # PARAMETER [given|previous]
    local file=$work/${2:-parameters}/$1
    [ ! -e "$file" ] || cat "$file"
}

has() { # PARAMETER [given|previous]
    [ -s "$work/${2:-parameters}/$1" ]
}

# An empty value counts.
is_given() { # PARAMETER
    [ -e "$work/given/$1" ] || [ -e "$work/files/$1" ]
}

put() { # PARAMETER VALUE
    printf %s "$2" >"$work/parameters/$1"
}

# The CLI prints None for a missing value.
is_found() {
    [ -n "$1" ] && [ "$1" != None ]
}

describe() { # QUERY
    aws cloudformation describe-stacks --stack-name "$name" --query "Stacks[0].$1"
}

lookup() { # TABLE KEY
    awk -v key="$2" '$1 == key && $2 != "None" { print $2 }' <<<"$1"
}

load_resources() {
    resources=$(aws cloudformation describe-stack-resources --stack-name "$name" \
        --query 'StackResources[].[LogicalResourceId,PhysicalResourceId]')
}

resource() { # LOGICAL-ID
    lookup "$resources" "$1"
}

has_succeeded() {
    [ "$status" = CREATE_COMPLETE ] || [ "$status" = UPDATE_COMPLETE ]
}

has_rolled_back() {
    [ "$status" = UPDATE_ROLLBACK_COMPLETE ]
}

has_failed_creation() {
    [ "$status" = ROLLBACK_COMPLETE ] || [ "$status" = ROLLBACK_FAILED ]
}

is_deployed() {
    has_succeeded || has_rolled_back
}

# Sets `status`, `kind` and the previous parameters.
load_stack() {
    local key value
    if ! status=$(describe StackStatus 2>"$work/error"); then
        grep -q 'does not exist' "$work/error" || fail "cannot read the stack: $(cat "$work/error")"
        status=NONE kind=${kind:-node}
        return
    fi
    describe 'Parameters[].[ParameterKey,ParameterValue]' | while read -r key value; do
        printf %s "$value" >"$work/previous/$key"
    done
    if ! has ClientCidr previous || ! has RetentionPeriod previous; then
        fail "the stack $name is not Sigyn's: choose another --name"
    fi
    if has_failed_creation; then
        kind=${kind:-node}
    elif ! is_deployed; then
        fail "the stack $name is $status: wait, or resolve that in the CloudFormation console"
    elif has SubnetIds previous; then
        kind=cluster
    elif [ "$kind" = cluster ]; then
        fail "$name is a one-node stack: see docs/how-to/aws-stack.md#move-to-the-cluster"
    else
        kind=node
    fi
}

# Prints the name of each parameter of the template, with one of its attributes.
declared() { # ATTRIBUTE
    sed -n '/^Parameters:/,/^Rules:/p' "$template" | tr -d "\"'" |
        awk -v wanted="$1:" '/^  [A-Z]/ { key = $1; sub(":", "", key) } $1 == wanted { print key, $2 }'
}

load_parameters() {
    local key value file
    template=$root/config/aws/sigyn-node.yaml
    [ "$kind" = node ] || template=$root/config/aws/sigyn-stack.yaml
    declared Default | while read -r key value; do
        put "$key" "$value"
    done
    if is_deployed; then
        for file in "$work"/previous/*; do
            # An older template may lack a parameter.
            if [ "$action" != upgrade ] || grep -q "^  ${file##*/}:" "$template"; then
                cp "$file" "$work/parameters"
            fi
        done
    fi
    for file in "$work"/given/* "$work"/files/*; do
        [ -e "$file" ] || continue
        key=${file##*/}
        is_found "$(lookup "$(declared Type)" "$key")" ||
            fail "unknown parameter $key: expected one of $(declared Type | cut -d' ' -f1 | xargs)"
        put "$key" "$(get "$key" given)"
    done
}

submit_stack() {
    local file value list='' operation=create-stack body=--template-body=file://$template
    # The template is part of the release.
    $has_new_release || body=--use-previous-template
    for file in "$work"/parameters/*; do
        $has_new_release || [ -e "$work/previous/${file##*/}" ] || is_given "${file##*/}" || continue
        value=$(sed 's/["\\]/\\&/g' "$file")
        list+="${list:+,}{\"ParameterKey\": \"${file##*/}\", \"ParameterValue\": \"$value\"}"
    done
    if is_deployed; then
        operation=update-stack
    fi
    if ! aws cloudformation $operation --stack-name "$name" "$body" \
        --capabilities CAPABILITY_IAM --parameters "[$list]" >/dev/null 2>"$work/error"; then
        if grep -q 'No updates are to be performed' "$work/error"; then
            status=UPDATE_COMPLETE
            return
        fi
        # Without a response, the stack may use the release all the same.
        if grep -q 'An error occurred' "$work/error"; then
            has_unused_release=true
        fi
        fail "$(cat "$work/error")"
    fi
    status=SUBMITTED
}

# Unlike the CLI's waiters, this also waits for the end of a rollback.
await_stack() {
    echo "Waiting for CloudFormation."
    [ "$status" != SUBMITTED ] || status=$(describe StackStatus)
    while [[ $status == *_IN_PROGRESS ]]; do
        sleep 10
        status=$(describe StackStatus)
    done
    load_resources
}
