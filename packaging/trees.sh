# shellcheck shell=bash
# Debian trees for the tests of the packages and the image. They are kept in .work/package-test.

trees=$PWD/.work/package-test
[ "$(id -u)" = 0 ] || { echo "$0: cannot create a Debian tree without root" >&2 && exit 1; }
scripts/setup/system-packages package package-test
mkdir -p "$trees"

# Prints the path of a minimal Debian with these packages, from the mirror of this machine's apt.
base_tree() { # SUITE [PACKAGE,...]
    local base mirror
    base=$trees/$1-$(sha1sum <<<"${2:-}" | cut -c1-8)
    if [ ! -e "$base" ]; then
        # shellcheck disable=SC2016
        mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' \
            'Codename: bookworm' | sed -n 1p)
        rm -rf "$trees/new"
        if ! debootstrap --variant=minbase ${2:+"--include=$2"} "$1" "$trees/new" \
            ${mirror:+"$mirror"} >"$trees/log" 2>&1; then
            tail -n 5 "$trees/log" >&2
            exit 1
        fi
        cp /etc/apt/apt.conf.d/* "$trees/new/etc/apt/apt.conf.d"
        rm -f "$trees"/new/var/cache/apt/archives/*.deb
        mv "$trees/new" "$base"
    fi
    echo "$base"
}

copy_tree() { # TREE SUITE [PACKAGE,...]
    local base
    base=$(base_tree "${@:2}")
    rm -rf "$1"
    cp -a "$base" "$1"
}

# Prints the names of the packages that these depend on, or recommend. Of two alternatives, the first
# is that of Debian 13.
dependencies_of() { # SUITE DEB...
    local deb alternative='s/.*|//'
    [ "$1" != trixie ] || alternative='s/|.*//'
    for deb in "${@:2}"; do
        # shellcheck disable=SC2016
        dpkg-deb --show --showformat '${Pre-Depends},${Depends},${Recommends},' "$deb"
    done | tr , '\n' | sed "$alternative" | awk 'NF { print $1 }' | sort -u
}

# BUILT has the result of the Dockerfile's build stage. The programs find their libraries by /proc.
test_image() { # BUILT
    copy_tree "$trees/image" bookworm
    # shellcheck disable=SC2016
    unshare --mount sh -c 'mount -t proc proc "$1/proc" && exec packaging/test-image "$0" "$1"' \
        "$1" "$trees/image"
    rm -rf "$trees/image" "$1"
}
