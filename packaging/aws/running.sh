# shellcheck shell=bash disable=SC2154,SC2034
# Part of deploy: what the running node does before the stack is updated.

find_instance() {
    aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$(resource Node)" \
        --query "AutoScalingGroups[0].Instances[?LifecycleState=='InService'].InstanceId"
}

# These parameters are in the launch template.
replaces_instance() {
    local key
    $has_new_release && return
    for key in SubnetId InstanceType ImageId CodeBucket PackagePrefix DomainName MoveToTable; do
        [ "$(get $key)" = "$(get $key previous)" ] || return 0
    done
    return 1
}

# Systems Manager keeps the command and its output, so neither has a secret's value.
# Status 1 means that the script has failed; with a higher one, the result is unknown.
on_node() { # SCRIPT [ARGUMENT...]
    local id result deadline=$((SECONDS + 1800))
    id=$(aws ssm send-command --instance-ids "$instance" --document-name AWS-RunShellScript \
        --timeout-seconds 120 --query Command.CommandId --parameters \
        "{\"commands\": [\"/opt/sigyn/node/$* 2>&1\"], \"executionTimeout\": [\"1500\"]}") || return
    while [ $SECONDS -lt $deadline ]; do
        sleep 3
        if ! result=$(aws ssm get-command-invocation --command-id "$id" --instance-id "$instance" \
            --query '[Status,StandardOutputContent]' 2>"$work/error"); then
            grep -q InvocationDoesNotExist "$work/error" || break
        elif ! [[ $result =~ ^(Pending|InProgress|Delayed) ]]; then
            echo "${result#*$'\t'}"
            case $result in
                Success*) return 0 ;;
                Failed*) return 1 ;;
            esac
            break
        fi
    done
    echo "deploy: the node has not reported a result. $(cat "$work/error")" >&2
    return 2
}

# Prints the permissions that the sources of a set of parameters give the node, one on each line.
source_permissions() { # parameters|previous
    if has LogGroups "$1" || [ "$(get ReadsCloudWatch "$1")" = true ]; then
        echo logs
    fi
    if has CloudWatchMetrics "$1" || [ "$(get ReadsCloudWatch "$1")" = true ]; then
        echo metrics
    fi
    printf '%s\n' "$(get SourceBucketArns "$1")" | tr , '\n' | grep . || true
}

# A source that started before its permission would be denied, and raise an alert. So this update
# only adds permissions, and the next one removes those that no source needs.
permit_new_sources() {
    local missing file key value list=''
    missing=$(comm -13 <(source_permissions previous | sort) <(source_permissions parameters | sort))
    [ -n "$missing" ] || return 0
    on_node apply --check "$(get Configuration)" || fail "$rejected"
    for file in "$work"/previous/*; do
        key=${file##*/} value='"UsePreviousValue": true'
        if [ "$key" = ReadsCloudWatch ] && grep -qxE 'logs|metrics' <<<"$missing"; then
            value='"ParameterValue": "true"'
        elif [ "$key" = SourceBucketArns ]; then
            value=$({ source_permissions previous && echo "$missing"; } | sed -n '/^arn:/p' | paste -sd, -)
            value="\"ParameterValue\": \"$value\""
        fi
        list+="${list:+,}{\"ParameterKey\": \"$key\", $value}"
    done
    echo "Permitting the node to read its new sources."
    aws cloudformation update-stack --stack-name "$name" --use-previous-template \
        --capabilities CAPABILITY_IAM --parameters "[$list]" >/dev/null
    status=SUBMITTED
    await_stack
    if ! has_succeeded; then
        show_failure
        fail "cannot change the node's role, so its configuration is unchanged"
    fi
    rejected="the node has not accepted the configuration, so only the stack's permissions have changed"
}

# Applies the configuration, or only checks it if a new instance will.
prepare_node() {
    local current rejected="the node has not accepted the configuration, so the stack is unchanged"
    current=$(describe "Parameters[?ParameterKey=='Configuration'].ParameterValue")
    [ "$current" = "$(get Configuration previous)" ] ||
        fail "another command has changed the stack meanwhile: repeat this one"
    instance=$(find_instance)
    if ! is_found "$instance"; then
        if has_changed . || [ "$action" = check ] || [ "$action" = revoke ]; then
            fail "cannot check the configuration: no instance is running"
        fi
        echo "No instance is running, so nothing is checked."
    elif $has_new_release && [ "$(get CodeBucket)" = "$(get CodeBucket previous)" ]; then
        on_node check-release "s3://$(get CodeBucket)/$(get PackagePrefix)" "$architecture" \
            "$(get Configuration)" || fail "$rejected"
    elif [ "$action" != check ] && ! replaces_instance; then
        permit_new_sources
        is_applied=true
        on_node apply "$(get Configuration)" || {
            [ $? != 1 ] || is_applied=false
            fail "$rejected"
        }
    elif [ "$action" = check ] || has_changed .; then
        on_node apply --check "$(get Configuration)" || fail "$rejected"
    fi
}

# A node must not run what its replacement would lack.
restore_node() {
    if on_node apply >"$work/output"; then
        echo "The node runs the stack's previous configuration."
    else
        echo "deploy: cannot confirm which configuration the node runs: repeat the command." \
            "$(cat "$work/output")" >&2
    fi
}
