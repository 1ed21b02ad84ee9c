"""A ticket shop: nginx, Rails on Puma, Sidekiq, Redis and PostgreSQL."""

import secrets
import shutil
from pathlib import Path

from recordings.machine import Program
from recordings.partners import AUTHORITY
from recordings.system import STRAYS, System
from recordings.visitors import Visit, post
from server_process import until

HOME = "/srv/tickets"
RAILS = {
    "RAILS_ENV": "production",
    "SECRET_KEY_BASE": secrets.token_hex(32),
    "SSL_CERT_FILE": AUTHORITY,
    "HOME": HOME,
}
LOCK = "BEGIN; SELECT id FROM events FOR UPDATE; SELECT pg_sleep(3600)"


class Tickets(System):
    name = "tickets"
    programs = {
        "nginx": Program(("nginx", "-g", "daemon off;"), 80),
        "puma": Program(("puma", "-e", "production"), 3000, "www-data", HOME, RAILS),
        "sidekiq": Program(("sidekiq", "-c", "5"), None, "www-data", HOME, RAILS),
        "redis": Program(("redis-server", "/etc/redis/redis.conf", "--daemonize", "no"), 6379),
        "psql": Program(("psql", "-q", "-o", "/dev/null", "tickets", "-c", LOCK), user="postgres"),
    }
    services = {
        "/var/log/nginx/access.log": "nginx",
        "/var/log/nginx/error.log": "nginx",
        f"{HOME}/log/production.log": "tickets",
        "/var/log/redis/redis-server.log": "redis",
        "/var/log/postgresql/postgresql-main.log": "postgresql",
        "nginx": "nginx",
        "puma": "tickets",
        "sidekiq": "sidekiq",
        "redis": "redis",
    }
    customers = [
        Visit(14, "GET /events?page={19}"),
        Visit(32, "GET /events/{200}"),
        Visit(18, "GET /events/{200}/seats"),
        post(16, "/holds", event_id="{200}", quantity="{4}"),
        post(6, "/events/{200}/reviews", stars="{5}"),
        post(3, "/checkout", event_id="{200}"),
    ]
    extras = [
        Visit(7.5, "GET /assets/application.css"),
        Visit(1, "GET /events/{200}/calendar"),
        Visit(0.5, "GET /events/9{99}0"),
        post(0.5, "/holds", event_id="{200}", quantity="0"),
        *STRAYS,
    ]

    def start(self) -> None:
        machine = self.machine
        for directory in "/etc/postgresql", "/var/lib/postgresql", "/var/lib/nginx":
            machine.mount_empty(directory)
        machine.mount_empty("/var/lib/redis", "1m")
        for directory in "/run/postgresql", "/var/log/postgresql":
            machine.make_directory(directory, "postgres")
        for directory in "/run/redis", "/var/log/redis", "/var/log/nginx":
            machine.make_directory(directory, "root")
        for directory in f"{HOME}/log", f"{HOME}/tmp":
            machine.make_directory(directory, "www-data")
        machine.mount_empty("/etc/nginx/sites-enabled")
        shutil.copy(f"{HOME}/nginx.conf", "/etc/nginx/sites-enabled/tickets")
        self._create_database()
        for name in "redis", "sidekiq", "puma", "nginx":
            machine.start(name)
        until(lambda: self.visitors.visit(self.customers[0]) == 200, "Rails responds")
        until(lambda: self.redis("scard", "processes") == "1", "Sidekiq runs")

    def _create_database(self) -> None:
        self._version = max((path.name for path in Path("/usr/lib/postgresql").iterdir()), key=int)
        log = "--logfile=/var/log/postgresql/postgresql-main.log"
        self.machine.run("pg_createcluster", self._version, "main", log, "--start")
        self.sql("CREATE ROLE tickets LOGIN PASSWORD 'tickets'", "postgres")
        self.sql("CREATE DATABASE tickets OWNER tickets", "postgres")
        self.sql("SET ROLE tickets;" + Path(f"{HOME}/schema.sql").read_text())

    def job_counts(self) -> dict[str, int]:
        if not self.machine.is_running("redis"):
            return {}
        counts = {name: self.redis("get", f"stat:{name}") for name in ("processed", "failed")}
        counts["waiting"] = self.redis("llen", "queue:default")
        return {name: int(count or 0) for name, count in counts.items()}

    def postgresql(self, *arguments: str) -> None:
        self.machine.run("pg_ctlcluster", self._version, "main", *arguments)

    def sql(self, statement: str, database: str = "tickets") -> None:
        self.machine.run("runuser", "-u", "postgres", "--", "psql", database, "-c", statement)

    def redis(self, *command: str) -> str:
        return self.machine.run("redis-cli", *command).strip()
