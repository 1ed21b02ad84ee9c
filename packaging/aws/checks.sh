# shellcheck shell=bash disable=SC2154,SC2034
# Part of deploy: checks and defaults. Nothing here changes the account.

check_account() {
    command -v aws >/dev/null || fail "cannot find the AWS CLI: install it"
    region=${AWS_REGION:-${AWS_DEFAULT_REGION:-$(aws configure get region || true)}}
    [ -n "$region" ] || fail "no region is configured: set AWS_REGION"
    export AWS_REGION=$region AWS_DEFAULT_REGION=$region
    account=$(aws sts get-caller-identity --query Account) || fail "cannot sign in to AWS"
    case $region in
        cn-*) partition=aws-cn ;;
        us-gov-*) partition=aws-us-gov ;;
        *) partition=aws ;;
    esac
    [ "$action" = logq ] || echo "Stack $name in account $account, region $region."
}

check_action() {
    if is_deployed; then
        load_resources
    elif [ "$action" != deploy ]; then
        fail "cannot find the stack $name: deploy it, or pass --name"
    fi
    if [[ $action =~ ^(check|pull|rotate|revoke)$ ]] || [ -n "$directory" ]; then
        [ "$kind" = node ] || fail "the cluster takes only single files and parameters: see --help"
        [ "$action" != pull ] || return 0
        [ -d "${directory:-.}" ] || fail "cannot read the directory $directory"
    fi
}

check_parameters() {
    local key pattern
    declared AllowedPattern | while read -r key pattern; do
        if [ -e "$work/given/$key" ] && ! [[ $(get "$key") =~ ^($pattern)$ ]]; then
            fail "invalid $key \`$(get "$key")\`: expected $pattern"
        fi
    done
    if is_deployed && [ "$(get DataBucket)" != "$(get DataBucket previous)" ]; then
        fail "cannot change DataBucket: the stack would lose sight of its logs"
    fi
    if ! is_deployed && has DataBucket && ! has RetentionPeriod given; then
        fail "DataBucket needs RetentionPeriod, because the default could delete its older logs"
    fi
    if has ImageId given; then
        put KeepsImage true
    elif is_given ImageId; then
        put KeepsImage false
    fi
    if has AlertEmail given && [[ $(get AlertEmail) != ?*@?* || $(get AlertEmail) == *@*@* ]]; then
        fail "invalid AlertEmail \`$(get AlertEmail)\`: expected one address"
    fi
    if has CertificateArn; then
        has DomainName || fail "a certificate needs DomainName"
    fi
    if [ "$kind" = cluster ] && has CredentialsSecretArn files; then
        grep -q '^ *- ' "$work/files/CredentialsSecretArn" ||
            fail "invalid --credentials: expected a list whose entries start with \`- \`"
    fi
}

check_sources() {
    local bucket location key
    for bucket in $(log_buckets) $(get DataBucket) $(get CodeBucket given); do
        location=$(aws s3api get-bucket-location --bucket "$bucket" --query LocationConstraint) ||
            fail "cannot read the bucket $bucket"
        case $location in
            None) location=us-east-1 ;;
            EU) location=eu-west-1 ;;
        esac
        [ "$location" = "$region" ] || fail "the bucket $bucket is in $location: expected $region"
    done
    for key in $secret_parameters; do
        has "$key" given || continue
        location=$(aws secretsmanager describe-secret --secret-id "$(get "$key")" --query ARN)
        put "$key" "$location"
    done
    check_log_groups
}

# A group that was deleted after its deployment must not block other changes.
check_log_groups() {
    local group location
    printf '%s\n' "$(get LogGroups given)" | tr , '\n' | while read -r group; do
        [ -z "$group" ] || check_log_group LogGroups "$region" "$group"
    done
    source_groups old >"$work/groups"
    source_groups new | comm -13 "$work/groups" - | while read -r location group; do
        check_log_group logship.yaml "$location" "$group"
    done
}

source_groups() { # old|new
    get logship.yaml "$1/files" |
        LC_ALL=C awk -v default_region="$region" -f "$root/packaging/aws/log-groups.awk" | sort -u
}

# Groups are listed by name, so an exact match comes first.
check_log_group() { # ORIGIN REGION GROUP
    local group=$3 found
    found=$(aws logs describe-log-groups --region "$2" --log-group-name-prefix="${group%\*}" \
        --no-paginate --query 'logGroups[0].logGroupName' </dev/null)
    if ! is_found "$found" || [[ $group != *\* && $group != "$found" ]]; then
        fail "invalid $1: no log group in $2 matches \`$group\`"
    fi
}

log_buckets() {
    printf '%s\n' "$(get AlbLogBucket)" "$(get CloudFrontLogBucket)" | sort -u
}

# Sets VpcId and ClientCidr from a subnet, or else from the default VPC.
find_vpc() { # [SUBNET]
    local vpc cidr found filter=Name=is-default,Values=true
    vpc=$(get VpcId)
    [ -z "$1" ] || vpc=$(get VpcId given)
    if [ -n "$1" ]; then
        found=$(aws ec2 describe-subnets --subnet-ids "$1" --query 'Subnets[0].VpcId')
        [ "${vpc:=$found}" = "$found" ] || fail "the subnet $1 is in $found: expected $vpc"
    fi
    [ -z "$vpc" ] || filter=Name=vpc-id,Values=$vpc
    found=$(aws ec2 describe-vpcs --filters "$filter" --query 'Vpcs[0].[VpcId,CidrBlock]')
    is_found "$found" || fail "cannot find ${vpc:-a default VPC} in $region: pass SubnetId"
    read -r vpc cidr <<<"$found"
    put VpcId "$vpc"
    if is_deployed && [ "$vpc" != "$(get VpcId previous)" ] && ! is_given ClientCidr; then
        found=$(aws ec2 describe-vpcs --filters "Name=vpc-id,Values=$(get VpcId previous)" \
            --query 'Vpcs[0].[VpcId,CidrBlock]')
        [ "${found##*$'\t'}" = "$(get ClientCidr)" ] ||
            fail "ClientCidr was chosen for the previous VPC: pass it again, such as ClientCidr=$cidr"
        put ClientCidr "$cidr"
    fi
    has ClientCidr || put ClientCidr "$cidr"
}

# Prints the gateway of the default route, `other` for NAT and the like, or None.
default_route() { # SUBNET
    local own="RouteTables[?Associations[?SubnetId=='$1']]" main='RouteTables[?Associations[?Main]]'
    local routes="Routes[?DestinationCidrBlock=='0.0.0.0/0' && State=='active']"
    aws ec2 describe-route-tables --filters "Name=vpc-id,Values=$(get VpcId)" \
        --query "($own || $main) | [0].$routes.not_null(GatewayId, 'other') | [0]"
}

check_instance_type() {
    local type=$1 found memory_mib hypervisor architectures
    found=$(aws ec2 describe-instance-types --instance-types "$type" --query \
        "InstanceTypes[0].[MemoryInfo.SizeInMiB,Hypervisor,join(',',ProcessorInfo.SupportedArchitectures)]")
    read -r memory_mib hypervisor architectures <<<"$found"
    if [ -z "$architecture" ]; then
        architecture=$(aws ec2 describe-instance-types --instance-types "$(get InstanceType previous)" \
            --query 'InstanceTypes[0].ProcessorInfo.SupportedArchitectures[-1]')
    fi
    [[ $architectures == *$architecture* ]] ||
        fail "invalid InstanceType \`$type\`: expected one for $architecture, like the programs"
    [ "$memory_mib" -ge 2048 ] || fail "invalid InstanceType \`$type\`: expected 2 GiB or more"
    [ "$hypervisor" = nitro ] || fail "invalid InstanceType \`$type\`: expected a Nitro type"
}

# An upgrade ends the old instance first, so a mistake that only the new one finds is an outage.
# Sets `volume_zone`, which is empty without a volume.
check_volume() { # BUCKET
    local found state zone
    found=$(aws ec2 describe-volumes --query 'Volumes[].[AvailabilityZone,State]' \
        --filters "Name=tag:sigyn-bucket,Values=$1" Name=status,Values=creating,available,in-use)
    [ -n "$found" ] || return 0
    [ "$(wc -l <<<"$found")" -eq 1 ] ||
        fail "cannot choose a volume: remove the tag sigyn-bucket=$1 from all but one"
    read -r volume_zone state <<<"$found"
    if ! is_deployed && [ "$state" = in-use ]; then
        fail "cannot take over $1: delete the stack that uses it first"
    fi
    has SubnetId || return 0
    zone=$(aws ec2 describe-subnets --subnet-ids "$(get SubnetId)" --query 'Subnets[0].AvailabilityZone')
    [ "$zone" = "$volume_zone" ] || fail "the volume is in $volume_zone: pass a SubnetId there," \
        "or see docs/how-to/aws-stack.md#what-a-failure-of-one-node-loses"
}

# A move cannot be undone, and a cluster's DataBucket cannot be corrected afterwards.
check_move() { # BUCKET
    local table found
    table=$(get MoveToTable)
    if is_deployed && has MoveToTable previous; then
        [ "$table" = "$(get MoveToTable previous)" ] ||
            fail "cannot change MoveToTable: the catalog is in $(get MoveToTable previous)"
    elif [ -n "$table" ]; then
        found=$(aws cloudformation describe-stacks --query \
            "Stacks[?Outputs[?OutputValue=='$table'] && Outputs[?OutputValue=='$1']].StackName")
        is_found "$found" || fail "invalid MoveToTable \`$table\`:" \
            "expected the table of a cluster whose DataBucket is this stack's bucket"
    fi
}

check_node() {
    local zones subnet route image bucket volume_zone=''
    local type=t3.small filter=Name=default-for-az,Values=true
    [ "$architecture" != arm64 ] || type=t4g.small
    has InstanceType || put InstanceType $type
    type=$(get InstanceType)
    check_instance_type "$type"

    bucket=$(get DataBucket)
    if is_deployed; then
        bucket=$(describe "Outputs[?OutputKey=='BucketName'].OutputValue")
    fi
    check_move "$bucket"
    [ -z "$bucket" ] || check_volume "$bucket"

    find_vpc "$(get SubnetId)"
    zones=$(aws ec2 describe-instance-type-offerings --location-type availability-zone \
        --filters "Name=instance-type,Values=$type" --query 'InstanceTypeOfferings[].Location')
    [[ $zones == *$volume_zone* ]] ||
        fail "invalid InstanceType \`$type\`: it is not offered in $volume_zone, the volume's zone"
    zones=${volume_zone:-$zones}
    if has SubnetId; then
        filter=Name=subnet-id,Values=$(get SubnetId)
    fi
    subnet=$(aws ec2 describe-subnets --query 'sort_by(Subnets, &AvailabilityZone)[0].SubnetId' \
        --filters "$filter" "Name=vpc-id,Values=$(get VpcId)" \
        "Name=availability-zone,Values=$(xargs <<<"$zones" | tr ' ' ,)")
    is_found "$subnet" || fail "cannot find a subnet for $type: pass a SubnetId in one of $zones"
    put SubnetId "$subnet"
    route=$(default_route "$subnet")
    is_found "$route" || fail "the subnet $subnet has no route to the internet: pass another SubnetId"
    if [ "$(get UsesAcme)" = true ] && [[ $route != igw-* ]]; then
        fail "a certificate authority cannot reach the private subnet $subnet: pass --certificate"
    fi

    if ! has ImageId || { $has_new_release && [ "$(get KeepsImage)" = false ]; }; then
        image=$(aws ssm get-parameter --query Parameter.Value \
            --name "/aws/service/ami-amazon-linux-latest/al2023-ami-kernel-default-$architecture")
        put ImageId "$image"
    fi
}

check_cluster() {
    local subnets subnet zones route
    has SubnetIds || fail "the cluster needs SubnetIds: private subnets in two zones"
    IFS=, read -r -a subnets <<<"$(get SubnetIds)"
    find_vpc "${subnets[0]}"
    zones=$(aws ec2 describe-subnets --subnet-ids "${subnets[@]}" --query 'Subnets[].[AvailabilityZone]')
    if [ ${#subnets[@]} -lt 2 ] || [ -n "$(sort <<<"$zones" | uniq -d)" ]; then
        fail "invalid SubnetIds: expected two or more, each in a different zone"
    fi
    if ! is_deployed && has DataBucket && [ "$(get NodeCount)" != 0 ]; then
        fail "DataBucket needs NodeCount=0 until the catalog is in the new table"
    fi

    if has ImageTag; then
        has ImageTag given || ! $has_new_release ||
            fail "the stack runs your own image: pass its ImageTag, or ImageTag= for the package"
        aws ecr describe-images --repository-name "$(get ImageRepository)" \
            --image-ids "imageTag=$(get ImageTag)" >/dev/null
        [ "$architecture" = "$(get Architecture)" ] ||
            fail "the programs are for $architecture: expected $(get Architecture), like the image"
        return
    fi
    put Architecture "$architecture"
    is_deployed || has EnableTunnel given || put EnableTunnel true
    for subnet in "${subnets[@]}"; do
        route=$(default_route "$subnet")
        if ! is_found "$route" || [[ $route == igw-* ]]; then
            fail "the subnet $subnet has no NAT gateway, which only the one-node stack can do without"
        fi
    done
}

# Prints the number of series that logship would poll now (MetricSelection.swift).
count_series() {
    local service namespace metric dimension each resources total=0
    while read -r service namespace metric dimension each; do
        [[ ,$(get CloudWatchMetrics), == *,$service,* ]] || continue
        resources=$(aws cloudwatch list-metrics --namespace "AWS/$namespace" --metric-name "$metric" \
            --query "Metrics[?Dimensions[0].Name == '$dimension' && !(Dimensions[1])].MetricName") || return
        total=$((total + each * $(wc -w <<<"$resources")))
    done <<END
alb ApplicationELB RequestCount LoadBalancer 4
rds RDS CPUUtilization DBInstanceIdentifier 5
elasticache ElastiCache EngineCPUUtilization CacheClusterId 2
lambda Lambda Invocations FunctionName 3
ec2 EC2 CPUUtilization InstanceId 3
END
    echo $total
}

show_plan() {
    local file key
    echo "VPC $(get VpcId): its private address admits $(get ClientCidr) (ClientCidr)."
    show_cost "$gb_per_day"
    for file in "$work"/given/*; do
        key=${file##*/}
        if is_deployed && [ "$(get "$key")" != "$(get "$key" previous)" ]; then
            echo "Changes $key from \`$(get "$key" previous)\` to \`$(get "$key")\`."
        fi
    done
    [ "$kind" = node ] || return 0
    show_file_changes
    if [ "$(get UsesAcme)" = true ] && is_given DomainName; then
        echo "Opens port 3100 to $(get PublicCidr) and port 80 to all, and accepts the terms of the" \
            "certificate authority (https://letsencrypt.org/repository/)."
    fi
    if is_deployed && replaces_instance; then
        echo "Replaces the instance: the server is down for some minutes."
    fi
}

show_cost() { # GB-PER-DAY
    local key secrets=3 series=""
    for key in $secret_parameters; do
        if has "$key" || has "$key" files; then
            secrets=$((secrets + 1))
        fi
    done
    if [ "$kind" = node ]; then
        secrets=4
    fi
    if has CloudWatchMetrics && ! series=$(count_series); then
        series=60
        echo "warning: cannot list CloudWatch's metrics; assuming $series series" >&2
    fi
    awk -f "$root/packaging/aws/cost.awk" -v kind="$kind" -v gb="$1" -v secrets=$secrets \
        -v retention="$(get RetentionPeriod)" -v type="$(get InstanceType)" \
        -v nodes="$(get NodeCount)" -v cpu="$(get NodeCpu)" -v memory="$(get NodeMemory)" \
        -v interval="$(get WalObjectInterval)" -v architecture="$architecture" -v series="$series"
}
