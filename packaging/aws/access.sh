# shellcheck shell=bash disable=SC2154
# Part of deploy: how to reach a deployed stack, and the test of a push.

token_command() { # RESOURCE
    echo "aws secretsmanager get-secret-value --region $region --query SecretString --output text" \
        "--secret-id $(resource "$1")"
}

# Behind NAT, the public address is unreachable.
domain_target() {
    if [ "$kind" = cluster ]; then
        lookup "$outputs" LoadBalancerName
    elif [[ $route == igw-* ]]; then
        lookup "$outputs" PublicAddress
    else
        lookup "$outputs" PrivateAddress
    fi
}

show_access() {
    outputs=$(describe 'Outputs[].[OutputKey,OutputValue]')
    cat <<END

URL:         $(lookup "$outputs" Url)
Web UI:      the URL, or from anywhere: AWS_REGION=$region $0 ui --name $name
Read token:  $(token_command ReadToken)
Push token:  $(token_command PushToken)
Admin token: $(token_command AdminToken)
Bucket:      $(lookup "$outputs" BucketName)
END
    [ "$kind" = node ] || echo "Table:       $(lookup "$outputs" TableName)"
    if has CertificateArn || has CertificateSecretArn; then
        echo "Point $(get DomainName) at $(domain_target)."
    fi
    if ! has AlertEmail; then
        echo "To be notified of alarms, pass AlertEmail, or subscribe to $(resource Topic)."
    elif [ "$(get AlertEmail)" != "$(get AlertEmail previous)" ]; then
        echo "Confirm the subscription that AWS has sent to $(get AlertEmail)."
    fi
}

# This machine is usually outside the VPC, so the instance has made the test.
test_push_node() {
    local log
    log=$(start_log)
    grep -x 'Test push: passed' <<<"$log" || fail "the stack is deployed, but its test push failed: $log"
}

# A task pushes through the load balancer, whose own name is not in the certificate.
test_push_cluster() {
    local task result script network scheme=http
    if [ "$(get NodeCount)" = 0 ]; then
        echo "Test push: skipped, because NodeCount is 0"
        return
    fi
    if has CertificateArn; then
        scheme=https
    fi
    script=$(sed 's/["\\]/\\&/g; s/$/\\n/' "$root/packaging/aws/test-push.sh" | tr -d '\n')
    network="subnets=[$(get SubnetIds)],securityGroups=[$(resource FunctionGroup)]"
    task=$(aws ecs run-task --cluster "$(resource Cluster)" --task-definition "$(resource Task)" \
        --launch-type FARGATE --network-configuration "awsvpcConfiguration={$network}" \
        --query 'tasks[0].taskArn' --overrides "{\"containerOverrides\": [{\"name\": \"sigyn\", \"command\":
        [\"sh\", \"-ec\", \"$script\", \"sh\", \"$scheme://$(lookup "$outputs" LoadBalancerName)\"]}]}")
    aws ecs wait tasks-stopped --cluster "$(resource Cluster)" --tasks "$task"
    result=$(aws ecs describe-tasks --cluster "$(resource Cluster)" --tasks "$task" \
        --query "tasks[0].containers[?name=='sigyn'].exitCode")
    [ "$result" = 0 ] || fail "the stack is deployed, but its test push failed: $(task_logs)"
    echo "Test push: passed"
}

open_tunnel() {
    local target task runtime scheme=http
    is_deployed || fail "cannot find the stack $name: deploy it, or pass --name"
    command -v session-manager-plugin >/dev/null ||
        fail "cannot open a tunnel: install the AWS CLI's Session Manager plugin"
    load_resources
    if [ "$kind" = node ]; then
        target=$(aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$(resource Node)" \
            --query "AutoScalingGroups[0].Instances[?LifecycleState=='InService'].InstanceId")
        is_found "$target" || fail "cannot open a tunnel: no instance is running"
    else
        [ "$(get EnableTunnel previous)" = true ] || fail "cannot open a tunnel: deploy EnableTunnel=true"
        task=$(aws ecs list-tasks --cluster "$(resource Cluster)" \
            --service-name "$(basename "$(resource Service)")" --query 'taskArns[0]')
        is_found "$task" || fail "cannot open a tunnel: no node is running"
        runtime=$(aws ecs describe-tasks --cluster "$(resource Cluster)" --tasks "$task" \
            --query "tasks[0].containers[?name=='sigyn'].runtimeId")
        target=ecs:$(resource Cluster)_${task##*/}_$runtime
    fi
    if has CertificateSecretArn previous; then
        scheme=https
    fi
    echo "Open $scheme://localhost:3100, with the token from: $(token_command ReadToken)"
    aws ssm start-session --target "$target" --document-name AWS-StartPortForwardingSession \
        --parameters portNumber=3100,localPortNumber=3100
}
