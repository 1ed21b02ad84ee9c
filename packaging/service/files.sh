# shellcheck shell=bash
# Where the files of an unpacked tarball are installed, both by `install` and by the Debian packages.

programs_of() { # SERVICE
    case $1 in
        sigyn) echo sigyn logq ;;
        logship) echo logship ;;
    esac
}

# Prints each path of the tarball with its installed path.
files_of() { # SERVICE
    local service=$1 program file zsh=site-functions
    [ ! -e /etc/debian_version ] || zsh=vendor-completions
    for program in $(programs_of "$service"); do
        echo "$program /usr/lib/$service/$program"
        echo "man/$program.1 /usr/share/man/man1/$program.1"
        echo "completions/bash/$program /usr/share/bash-completion/completions/$program"
        echo "completions/zsh/_$program /usr/share/zsh/$zsh/_$program"
        echo "completions/fish/$program.fish /usr/share/fish/vendor_completions.d/$program.fish"
    done
    echo "lib /usr/lib/$service/lib"
    echo "VERSION /usr/lib/$service/VERSION"
    echo "packaging/debian/$service.service /lib/systemd/system/$service.service"
    echo "packaging/$service.yaml /usr/share/$service/$service.yaml"
    echo "LICENSES.txt /usr/share/doc/$service/copyright"
    for file in CHANGELOG.md Package.resolved; do
        echo "$file /usr/share/doc/$service/$file"
    done
    if [ "$service" = sigyn ]; then
        echo "config/rules /usr/share/sigyn/rules"
        for file in README.md ARCHITECTURE.md SECURITY.md docs dashboards config; do
            echo "$file /usr/share/doc/sigyn/$file"
        done
    fi
}

discard_copies() { # SERVICE ROOT
    local target
    while read -r _ target; do
        rm -rf "$2$target.new"
    done < <(files_of "$1")
}

# Replaces nothing until all files are copied, so a full disk leaves the previous version intact.
install_files() { # SERVICE TARBALL-DIRECTORY ROOT
    local service=$1 directory=$2 root=$3 source target program
    discard_copies "$service" "$root"
    while read -r source target; do
        if ! mkdir -p "$root${target%/*}" || ! cp -R "$directory/$source" "$root$target.new"; then
            discard_copies "$service" "$root"
            return 1
        fi
        chmod -R u=rwX,go=rX "$root$target.new"
    done < <(files_of "$service")

    while read -r _ target; do
        [ ! -d "$root$target" ] || rm -r "$root$target"
        mv -T "$root$target.new" "$root$target" || return
    done < <(files_of "$service")

    mkdir -p "$root/usr/bin" "$root/etc/$service"
    for program in $(programs_of "$service"); do
        ln -sfn "../lib/$service/$program" "$root/usr/bin/$program" || return
    done
}

remove_files() { # SERVICE
    local service=$1 target program
    for program in $(programs_of "$service"); do
        rm -f "/usr/bin/$program"
    done
    while read -r _ target; do
        rm -rf "$target"
    done < <(files_of "$service")
    rm -rf "/usr/lib/${service:?}" "/usr/share/${service:?}" "/usr/share/doc/$service"
}
