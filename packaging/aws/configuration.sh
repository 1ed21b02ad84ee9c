# shellcheck shell=bash disable=SC2154
# Part of deploy: the configuration of the one-node stack (docs/decisions/0094-stack-configuration.md).
# $work/old and $work/new are its archive, unpacked: files/, parameters/ and tokens/.

file_name() { # PARAMETER
    case $1 in
        ConfigSecretArn) echo sigyn.yaml ;;
        CertificateSecretArn) echo tls.pem ;;
        *) tr '[:upper:]' '[:lower:]' <<<"${1%SecretArn}.yaml" ;;
    esac
}

secret() { # ARN
    aws secretsmanager get-secret-value --secret-id "$1" --query SecretString
}

download_configuration() {
    mkdir -p "$work"/old/{files,parameters,tokens}
    is_deployed || return 0
    has Configuration previous ||
        fail "cannot change a stack of 0.6.0: first upgrade it with the \`deploy\` of 0.8.0"
    secret "$(get Configuration previous)" | base64 --decode | tar -xzf - -C "$work/old"
}

pull_configuration() {
    [ -n "$directory" ] || fail "pull needs --config-dir"
    [ ! -e "$directory" ] || fail "cannot create $directory: it exists"
    download_configuration
    mkdir -m 700 "$directory"
    cp -R "$work/old/files/." "$directory"
    echo "The stack's files are in $directory. They may contain secrets."
}

# Hidden files, such as .git, backups of editors and notes stay on this machine.
list_files() { # DIRECTORY
    (cd "$1" && find -L . -name '.?*' -prune -o ! -type d ! -name '*~' ! -name '*.md' -print) |
        cut -c3-
}

read_directory() {
    local file key
    rm -r "$work/new/files"
    mkdir "$work/new/files"
    list_files "$directory" | while IFS= read -r file; do
        [ -s "$directory/$file" ] || fail "cannot read $directory/$file: it is missing or empty"
        mkdir -p "$(dirname "$work/new/files/$file")"
        cat "$directory/$file" >"$work/new/files/$file"
    done
    # An omission must not shorten the retention, stop pages or lock anyone out.
    for key in $secret_parameters; do
        file=$(file_name "$key")
        if has "$file" old/files && ! has "$file" new/files && ! is_given "$key"; then
            fail "$directory lacks the stack's $file: get it with \`deploy pull\`," \
                "or pass $key= to remove it"
        fi
    done
}

# An option such as --receivers, or a secret such as ReceiversSecretArn, replaces one file.
read_single_files() {
    local key file
    for key in $secret_parameters; do
        file=$work/new/files/$(file_name "$key")
        if has "$key" files; then
            cp "$work/files/$key" "$file"
        elif [ -n "$directory" ] && ! has "$key" given; then
            put "$key" ''
        elif has "$key"; then
            secret "$(get "$key")" >"$file"
        elif is_given "$key"; then
            rm -f "$file"
        fi
    done
}

# Prints the values of a key in logship.yaml.
source_values() { # KEY
    get logship.yaml new/files | sed -E 's/(^|[[:space:]])#.*//' | tr -d "\"'" | tr ',{}' '[\n*]' |
        sed -En "s/^[ -]*$1: *([a-z0-9._-]+).*/\\1/p" | sort -u
}

# The node's role may read what its sources name, and no more.
grant_sources() {
    local bucket arns='' types
    for bucket in $(source_values bucket); do
        aws s3api head-bucket --bucket "$bucket" >/dev/null || fail "cannot read the bucket $bucket"
        arns+="${arns:+,}arn:$partition:s3:::$bucket,arn:$partition:s3:::$bucket/*"
    done
    put SourceBucketArns "$arns"
    types=$(source_values type)
    put ReadsCloudWatch false
    [[ $types != *cloudwatch* ]] || put ReadsCloudWatch true
}

choose_certificate() {
    put UsesAcme false
    if has tls.pem new/files; then
        has DomainName || fail "a certificate needs DomainName"
        grep -q 'PRIVATE KEY' "$work/new/files/tls.pem" ||
            fail "invalid certificate: expected the chain and its private key in one file"
    elif has DomainName given || { has DomainName && [ "$(get UsesAcme previous)" = true ]; }; then
        put UsesAcme true
    else
        # A name that is left over opens nothing.
        put DomainName ''
    fi
}

accept_token() { # TOKEN
    local hash
    hash=$(printf %s "$1" | openssl dgst -sha256)
    mkdir -p "$work/new/tokens/$token_name"
    touch "$work/new/tokens/$token_name/${hash##* }"
}

token_secret() {
    resource "$(tr '[:lower:]' '[:upper:]' <<<"${token_name:0:1}")${token_name:1}Token"
}

# The node accepts the new token before anyone can fetch it.
prepare_rotation() {
    local token
    token=$(secret "$(token_secret)")
    accept_token "$token"
    token=$(openssl rand -hex 24)
    accept_token "$token"
    printf %s "$token" >"$work/token"
}

finish_rotation() {
    aws secretsmanager put-secret-value --secret-id "$(token_secret)" \
        --secret-string "file://$work/token" >/dev/null
    echo "The previous $token_name token works until: $0 revoke $token_name --name $name"
}

has_changed() { # PATH
    ! diff -r "$work/old/$1" "$work/new/$1" >/dev/null 2>&1
}

build_configuration() {
    local key
    download_configuration
    cp -R "$work/old" "$work/new"
    [ -z "$directory" ] || read_directory
    read_single_files
    for key in RetentionPeriod LogGroups CloudWatchMetrics AlbLogBucket CloudFrontLogBucket; do
        get $key >"$work/new/parameters/$key"
    done
    put AppliedRetention "$(get RetentionPeriod)"
    case $action in
        rotate) prepare_rotation ;;
        revoke) rm -rf "$work/new/tokens/$token_name" ;;
    esac
    grant_sources
    choose_certificate
    # macOS would add a file for each file's attributes.
    COPYFILE_DISABLE=1 tar -czf "$work/archive" -C "$work/new" .
    base64 <"$work/archive" | tr -d '\n' >"$work/configuration"
    [ "$(wc -c <"$work/configuration")" -le 65536 ] ||
        fail "cannot store the configuration: it exceeds 48 KiB after compression"
}

show_file_changes() {
    local file
    { list_files "$work/old/files" && list_files "$work/new/files"; } | sort -u |
        while IFS= read -r file; do
            if ! has "$file" new/files; then
                echo "Removes $file."
            elif has_changed "files/$file"; then
                echo "Writes $file."
            fi
        done
}
