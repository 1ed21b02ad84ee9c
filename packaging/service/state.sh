# shellcheck shell=sh
# The user, configuration and data of a service. `install` and Debian's maintainer scripts include this.

create_user() { # SERVICE
    getent group "$1" >/dev/null || groupadd --system "$1"
    getent passwd "$1" >/dev/null ||
        useradd --system --gid "$1" --no-create-home --home-dir "/var/lib/$1" \
            --shell /usr/sbin/nologin "$1"
}

# Only a first installation runs this. The configuration is no conffile, because dpkg would give
# the settings of new installations to everyone who has not edited it.
create_state() { # SERVICE
    install -d -o "$1" -g "$1" -m 750 "/var/lib/$1"
    # Settings can hold secrets.
    install -d -g "$1" -m 750 "/etc/$1"
    [ -e "/etc/$1/$1.yaml" ] || install -m 644 "/usr/share/$1/$1.yaml" "/etc/$1/$1.yaml"
    if [ "$1" = sigyn ]; then
        echo "sigyn: run 'sudo sigyn init' to get in; see /usr/share/doc/sigyn/docs/start/production.md"
    fi
}

# Tells the operator of an upgraded server that has been open.
announce_closing() { # SERVICE
    [ "$1" = sigyn ] || return 0
    if sigyn check 2>/dev/null | grep -q 'a server without credentials is closed'; then
        echo "sigyn: this server now requires credentials, and has none: run 'sudo sigyn init'. Until then it accepts only pushes."
        echo "sigyn: see the upgrade steps in /usr/share/doc/sigyn/CHANGELOG.md"
    fi
}

# Removes what `sigyn init` has written, except the backups.
purge_server_setup() {
    rm -f /etc/sigyn/tls-certificate.pem /etc/sigyn/tls-key.pem \
        /etc/letsencrypt/renewal-hooks/deploy/sigyn /etc/systemd/system/sigyn.service.d/init.conf
    rmdir /etc/systemd/system/sigyn.service.d /var/backups/sigyn 2>/dev/null || true
    if [ -d /var/backups/sigyn ]; then
        # Another user may get the ID of the one that is deleted.
        chown -R root: /var/backups/sigyn || true
        echo "sigyn: the backups in /var/backups/sigyn are kept"
    fi
}

# An account with another home directory was not created for the service.
delete_user() { # SERVICE
    [ "$(getent passwd "$1" | cut -d: -f6)" = "/var/lib/$1" ] || return 0
    if ! userdel "$1"; then
        echo "$1: the user $1 is kept" >&2
    elif getent group "$1" >/dev/null; then
        groupdel "$1" || echo "$1: the group $1 is kept" >&2
    fi
}

purge_state() { # SERVICE
    rm -rf "/var/lib/${1:?}"
    rm -f "/etc/$1/$1.yaml"
    case $1 in
        sigyn) purge_server_setup ;;
        logship) rm -f /etc/logship/target.yaml /etc/logship/local-token ;;
    esac
    rmdir "/etc/$1" 2>/dev/null || true
    delete_user "$1"
}
