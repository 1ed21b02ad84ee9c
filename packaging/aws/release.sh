# shellcheck shell=bash disable=SC2154
# Part of deploy: the programs and files of one deployment. Each has new names, so that a rollback finds the old ones.

secret_parameters=$(echo {Config,Overrides,Credentials,Receivers,Certificate}SecretArn)

needs_function() {
    [ "$kind" = cluster ] && [ -n "$(log_buckets)" ] && ! has CodeKey given
}

needs_programs() {
    $has_new_release && { ! has ImageTag || needs_function; }
}

# Sets `has_new_release`, and finds its programs.
choose_release() {
    has_new_release=false
    if ! is_deployed || [ "$action" = upgrade ] || is_given ImageTag; then
        has_new_release=true
    elif needs_function && ! has AlbLogBucket previous && ! has CloudFrontLogBucket previous; then
        fail "the first log bucket needs logship's function: pass it to \`deploy upgrade\`"
    elif [ -n "$package" ]; then
        echo "The stack keeps its programs: only \`deploy upgrade\` uses --package."
    fi
    if is_deployed && has CodeBucket previous && [ "$kind" = node ]; then
        [ "$(get CodeBucket)" = "$(get CodeBucket previous)" ] || $has_new_release ||
            fail "another CodeBucket needs \`deploy upgrade\`"
    fi
    find_programs "$package"
    if needs_programs; then
        check_version
    fi
}

# Prints a key that sorts 0.7.0~git20260701.1200.1a2b3c4 before 0.7.0, and `unknown` first.
version_key() { # VERSION
    awk -F '[.~]' '{ printf "%05d%05d%05d%s\n", $1, $2, $3, (NF > 3 ? substr($4, 4) $5 : "9") }' <<<"$1"
}

check_version() {
    local version=unknown running
    if [ -z "$programs" ]; then
        version=$("$root/packaging/version")
    elif [ -e "$programs/VERSION" ]; then
        version=$(cat "$programs/VERSION")
    fi
    put Release "$version"
    is_deployed || return 0
    running=$(get Release previous)
    if [[ $(version_key "$version") < $(version_key "$running") ]] && ! $may_downgrade; then
        fail "the stack runs $running, and these programs are older ($version), so they may" \
            "not read its data (docs/how-to/upgrade.md): confirm with --downgrade"
    fi
    echo "Installs the release $version${running:+ in place of $running}."
}

# Sets `architecture`, and `programs` unless Docker has to build them.
find_programs() { # [PACKAGE]
    local file
    programs=$1
    if ! needs_programs; then
        architecture=$(get Architecture)
        return
    fi
    if needs_function && ! command -v zip >/dev/null && ! command -v python3 >/dev/null; then
        fail "cannot pack the Lambda function: install zip"
    fi
    if [ -z "$programs" ] && [ -f "$root/sigyn" ]; then
        programs=$root
    elif [ -f "$programs" ]; then
        programs=$work/package
        mkdir "$programs"
        tar -xf "$1" -C "$programs" --strip-components 1 ||
            fail "invalid --package \`$1\`: expected sigyn-VERSION-linux-MACHINE.tar.gz"
    fi
    if [ -z "$programs" ]; then
        architecture=$(docker info --format '{{.Architecture}}' 2>/dev/null) || architecture=''
        [ -n "$architecture" ] || fail "cannot build the programs: start Docker, or pass --package"
        architecture=${DOCKER_DEFAULT_PLATFORM:-$architecture}
    else
        for file in sigyn logq logship lib; do
            [ -e "$programs/$file" ] || fail "invalid --package \`$1\`: it has no $file"
        done
        # The machine field of the ELF header.
        architecture=$(od -An -tx1 -j18 -N1 "$programs/sigyn" | xargs)
    fi
    case $architecture in
        x86_64 | linux/amd64 | 3e) architecture=x86_64 ;;
        aarch64 | linux/arm64* | b7) architecture=arm64 ;;
        *) fail "cannot use the programs: expected Linux on x86_64 or arm64" ;;
    esac
}

build_with_docker() {
    local commit container platform=linux/${architecture/x86_64/amd64}
    commit=$(git -C "$root" rev-parse --short=7 HEAD 2>/dev/null || true)
    docker build --platform "$platform" --tag sigyn-deploy --build-arg "SIGYN_COMMIT=$commit" "$root"
    container=$(docker create --platform "$platform" sigyn-deploy)
    programs=$work/package
    docker cp "$container:/opt/sigyn" "$programs"
    docker rm --volumes "$container" >/dev/null
}

# The package's libraries work with the C library of provided.al2023.
pack_function() (
    cd "$work/release" || exit
    # shellcheck disable=SC2016
    printf '#!/bin/sh\ncd /tmp && exec "$LAMBDA_TASK_ROOT/logship" lambda\n' >bootstrap
    chmod -R a+rx .
    if command -v zip >/dev/null; then
        zip -qr ../function.zip bootstrap logship lib
    else
        python3 -m zipfile -c ../function.zip bootstrap logship lib
    fi
)

build_release() {
    needs_programs || return 0
    [ -n "$programs" ] || build_with_docker
    mkdir -p "$work/release/rules"
    cp -RL "$programs"/{sigyn,logq,logship,lib} "$root/packaging/aws/node" "$work/release"
    cp "$root"/packaging/debian/*.service "$work/release/node"
    cp -R "$root/config/rules" "$work/release/rules/fake"
    if needs_function; then
        pack_function
    fi
}

default_code_bucket() {
    echo "sigyn-code-$account-$region"
}

store_secret() { # PARAMETER FILE
    local arn
    arn=$(aws secretsmanager create-secret --name "sigyn-deploy/$release/${1%SecretArn}" \
        --secret-string "file://$2" --query ARN)
    put "$1" "$arn"
}

# Sets `release`.
upload_files() {
    local key
    release=$name/$(date -u +%Y%m%dT%H%M%SZ)-$RANDOM
    if [ "$kind" = node ]; then
        store_secret Configuration "$work/configuration"
        return
    fi
    for key in $secret_parameters; do
        ! has "$key" files || store_secret "$key" "$work/files/$key"
    done
}

upload_release() {
    local bucket
    needs_programs || return 0
    has CodeBucket || put CodeBucket "$(default_code_bucket)"
    bucket=$(get CodeBucket)
    # If another account has taken the name, both calls fail.
    aws s3api head-bucket --bucket "$bucket" --expected-bucket-owner "$account" >/dev/null 2>&1 ||
        aws s3 mb "s3://$bucket" >/dev/null
    echo "Uploading to s3://$bucket/$release."
    put PackagePrefix "$release"
    aws s3 cp --recursive --only-show-errors "$work/release" "s3://$bucket/$release/"
    if needs_function; then
        put CodeKey "$release.zip"
        aws s3 cp --only-show-errors "$work/function.zip" "s3://$bucket/$release.zip"
    fi
}

# For applications' hosts. The key outlasts upgrades, because their deployments name it.
publish_agent() {
    local url
    needs_programs || return 0
    url=s3://$(get CodeBucket)/$name/logship-linux-$architecture.tar.gz
    COPYFILE_DISABLE=1 tar -cf - -C "$work" release/logship release/lib | gzip -1 >"$work/agent"
    aws s3 cp --only-show-errors "$work/agent" "$url"
    echo "The agent for your $architecture hosts is $url."
}

# Deletes what this command uploaded for one set of parameters, unless the other set uses it.
discard_release() { # UNUSED USED
    local key value bucket
    bucket=$(get CodeBucket "$1")
    for key in $secret_parameters Configuration PackagePrefix CodeKey; do
        value=$(get "$key" "$1")
        [ "$value" != "$(get "$key" "$2")" ] || continue
        # The operator may have named a secret of a deleted stack.
        if [ "$1" = parameters ] && has "$key" given; then
            continue
        fi
        case $value in
            *":secret:sigyn-deploy/$name/"*) aws secretsmanager delete-secret --secret-id "$value" ;;
            "$name"/????????T??????Z-*.zip) aws s3 rm "s3://$bucket/$value" ;;
            "$name"/????????T??????Z-*) aws s3 rm --recursive "s3://$bucket/$value/" ;;
        esac >/dev/null || echo "deploy: cannot delete the unused $value" >&2
    done
    if ! is_deployed && [ "$bucket" = "$(default_code_bucket)" ]; then
        # This fails if another stack has files there.
        aws s3api delete-bucket --bucket "$bucket" 2>/dev/null || true
    fi
}

# The call replaces a bucket's notifications, so it repeats the existing ones.
enable_notifications() {
    local bucket current others
    for bucket in $(log_buckets); do
        current=$(aws s3api get-bucket-notification-configuration --bucket "$bucket" --output json)
        [[ $current != *'"EventBridgeConfiguration":'* ]] || continue
        others='}'
        [[ $current != *:* ]] || others=,${current#\{}
        echo "Enabling EventBridge notifications of the bucket $bucket."
        aws s3api put-bucket-notification-configuration --bucket "$bucket" --skip-destination-validation \
            --notification-configuration "{\"EventBridgeConfiguration\": {}$others"
    done
}
