"""A parcel service: HAProxy, an Express API, a Go service with Gin, PHP-FPM and MariaDB."""

import shutil
from pathlib import Path

from recordings.machine import Program, edit
from recordings.partners import AUTHORITY
from recordings.system import STRAYS, System
from recordings.visitors import Visit, post
from server_process import ROOT, until

HOME = "/srv/parcels"
PHP_ERRORS = "/var/log/fpm-php.www.log"
BUILD = Path(ROOT, ".work/recordings/go")
NODE = {
    "NODE_ENV": "production",
    "NODE_PATH": "/usr/share/nodejs",
    "NODE_EXTRA_CA_CERTS": AUTHORITY,
    "NODE_OPTIONS": "--max-old-space-size=64",
}
GO = {"GIN_MODE": "release", "SSL_CERT_FILE": AUTHORITY}


class Parcels(System):
    name = "parcels"
    programs = {
        "rsyslog": Program(("rsyslogd", "-n", "-f", f"{HOME}/rsyslog.conf")),
        "haproxy": Program(
            ("haproxy", "-db", "-f", "/etc/haproxy/haproxy.cfg", "-f", f"{HOME}/haproxy.cfg"), 80
        ),
        "api": Program(("node", "server.js"), 3000, "www-data", f"{HOME}/api", NODE),
        "rates": Program((f"{HOME}/rates/rates",), 8080, "www-data", environment=GO),
        "php-fpm": Program(("/run/php/php-fpm", "--nodaemonize"), 9000),
        "mariadb": Program(("mariadbd",), 3306, "mysql"),
    }
    services = {
        "/var/log/haproxy.log": "haproxy",
        "/var/log/php-fpm.log": "portal",
        "/var/log/php-fpm.access.log": "portal",
        PHP_ERRORS: "portal",
        "rsyslog": "rsyslog",
        "haproxy": "haproxy",
        "api": "api",
        "rates": "rates",
        "php-fpm": "portal",
        "mariadb": "mariadb",
    }
    customers = [
        Visit(30, "GET /api/shipments/{200}"),
        Visit(24, "GET /api/quotes?zone={9}"),
        Visit(24, "GET /track.php?id={200}"),
        post(15, "/api/shipments", grams="{20}00"),
        post(3, "/api/checkout", shipment="{200}"),
    ]
    extras = [
        Visit(1, "GET /api/shipments/{200}/signature"),
        Visit(1, "GET /api/shipments/9{99}000"),
        post(0.5, "/api/shipments", grams="0"),
        *STRAYS,
    ]

    def start(self) -> None:
        machine = self.machine
        for directory in "/var/lib/mysql", "/var/lib/haproxy":
            machine.mount_empty(directory)
        machine.mount_empty(f"{HOME}/labels", "16m")
        for directory in "/run/haproxy", "/run/php", "/var/lib/haproxy/dev":
            machine.make_directory(directory, "root")
        machine.make_directory("/run/mysqld", "mysql")
        Path("/var/log/haproxy.log").touch()
        self._build_rates()
        self._configure_php()
        machine.run("mariadb-install-db", "--user=mysql", "--skip-test-db")
        machine.start("mariadb")
        self.sql(Path(f"{HOME}/schema.sql").read_text(), "mysql")
        for name in "rsyslog", "rates", "api", "php-fpm", "haproxy":
            machine.start(name)
        until(lambda: self.visitors.visit(self.customers[0]) == 200, "the API responds")

    def _build_rates(self) -> None:
        self.machine.run(
            *("go", "build", "-o", BUILD / "rates"),
            directory=f"{HOME}/rates",
            GO111MODULE="off",
            GOPATH="/usr/share/gocode",
            GOCACHE=str(BUILD / "cache"),
            CGO_ENABLED="0",
        )
        shutil.copy(BUILD / "rates", f"{HOME}/rates")

    def _configure_php(self) -> None:
        program = max(Path("/usr/sbin").glob("php-fpm?*"))
        version = program.name.removeprefix("php-fpm")
        Path("/run/php/php-fpm").symlink_to(program)
        etc = f"/etc/php/{version}/fpm"
        edit(f"{etc}/php-fpm.conf", f"php{version}-fpm.log", "php-fpm.log")
        with open(f"{etc}/pool.d/www.conf", "a") as pool:
            pool.write("listen = 127.0.0.1:9000\naccess.log = /var/log/php-fpm.access.log\n")
            pool.write(f"php_admin_value[error_log] = {PHP_ERRORS}\n")
        Path(PHP_ERRORS).touch()
        shutil.chown(PHP_ERRORS, "www-data")

    def sql(self, statement: str, database: str = "parcels") -> None:
        self.machine.run("mariadb", database, "-e", statement)
