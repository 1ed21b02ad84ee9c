"""nginx, gunicorn with Django, Celery, Redis and PostgreSQL, in their default log formats."""

import os
import re
import shutil
import signal
from pathlib import Path
from string import Template

from drill.host import Host
from drill.shape import Shape
from server_process import LOOPBACK, ROOT, free_ports

HERE = Path(__file__).parent
VENV = Path(ROOT, ".venv/bin")
POSTGRESQL = max(Path("/usr/lib/postgresql").glob("*/bin"), default=Path("/usr/bin"))
NGINX = Path("/usr/sbin/nginx")
REDIS = Path("/usr/bin/redis-server")

IS_ROOT = os.geteuid() == 0
# PostgreSQL refuses to run as root.
AS_NOBODY = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--pdeathsig=INT"]
UNPRIVILEGED = AS_NOBODY if IS_ROOT else []
CONNECTIONS_MAX = 12
WORKERS = 2


class Shop:
    def __init__(self, host: Host, shape: Shape, django_zone: str) -> None:
        self.host = host
        self._shape = shape
        port, self._database_port, self._redis_port = map(str, free_ports(3))
        self.url = f"http://{LOOPBACK}:{port}"
        self._source = host.root / "srv/shop"
        self._database = host.directory("postgresql")
        self._run = host.directory("run")
        self._etc = host.directory("etc")
        self._version = 40
        shutil.copytree(HERE / "application", self._source)
        (host.directory("srv/shop/static") / "shop.css").write_text("body { margin: 0 }\n")
        nginx_config = Template((HERE / "etc/nginx.conf").read_text()).substitute(
            root=host.root,
            port=port,
            access_log=shape.destination("nginx/access.log"),
            error_log=shape.destination("nginx/error.log"),
        )
        (self._etc / "nginx.conf").write_text(nginx_config)
        host.environment |= {
            "PYTHONPATH": str(self._source),
            "DJANGO_SETTINGS_MODULE": "store.settings",
            "SHOP_ZONE": django_zone,
            "SHOP_LOG": str(shape.destination("shop/django.log")),
            "SHOP_DATABASE_PORT": self._database_port,
            "SHOP_REDIS": f"redis://{LOOPBACK}:{self._redis_port}",
        }

    def start(self) -> None:
        if IS_ROOT:
            shutil.chown(self._database, "nobody")
        options = ["--no-sync", "--username=postgres", "--auth-local=trust", "--auth-host=md5"]
        self.host.run(*UNPRIVILEGED, POSTGRESQL / "initdb", *options, self._database)
        self.start_postgresql()
        self.host.run(*self.psql("postgres"), "--file", HERE / "etc/schema.sql")
        self.start_redis()
        self.restart_celery()
        self._start_gunicorn()
        self._await_version()
        user = ["-g", "user root;"] if IS_ROOT else []
        command = [NGINX, "-e", "stderr", "-c", self._etc / "nginx.conf", *user]
        launcher = self._shape.launcher("nginx/error.log")
        nginx = self.host.start("nginx", *launcher, *command, url=self.url)
        nginx.await_ready(path="/products?page=0")

    def stop(self) -> None:
        for name in ("nginx", "gunicorn", "celery", "redis"):
            self.host.stop(name)
        self.stop_postgresql()

    def start_postgresql(self) -> None:
        log = "postgresql/postgresql-15-main.log"
        self.host.start(
            "postgresql",
            *self._shape.launcher(log),
            *UNPRIVILEGED,
            POSTGRESQL / "postgres",
            f"-D{self._database}",
            f"--unix_socket_directories={self._database}",
            f"--listen_addresses={LOOPBACK}",
            f"--port={self._database_port}",
            f"--max_connections={CONNECTIONS_MAX}",
            "--shared_buffers=8MB",
            "--dynamic_shared_memory_type=mmap",
            "--fsync=off",
            "--log_line_prefix=%m [%p] %q%u@%d ",
            log=self._shape.file(log),
        )
        # A connection that came too early would be logged as an error.
        status = self._database / "postmaster.pid"
        self.host.await_ready(
            "postgresql", lambda: status.exists() and "ready" in status.read_text()
        )

    def stop_postgresql(self) -> None:
        self.host.stop("postgresql", signal.SIGINT)

    def psql(self, user: str = "shop") -> list[str | Path]:
        address = f"host={self._database} port={self._database_port} user={user}"
        return [POSTGRESQL / "psql", "--set=ON_ERROR_STOP=1", f"--dbname={address}"]

    def sql(self, statement: str) -> str:
        return self.host.run(*self.psql("postgres"), "-Atc", statement).strip()

    def start_redis(self) -> None:
        address = ["--bind", LOOPBACK, "--port", self._redis_port]
        log = "redis/redis-server.log"
        files = ["--dir", self._run, "--logfile", self._shape.destination(log)]
        self.host.start("redis", *self._shape.launcher(log), REDIS, *address, *files)

    def redis(self, *command: str) -> None:
        self.host.run("redis-cli", "-e", "-h", LOOPBACK, "-p", self._redis_port, *command)

    def release(self, file: str = "", addition: str = "") -> None:
        """Reloads gunicorn with a new version: the original code, and a line added to one file."""
        self._version += 1
        shutil.copytree(HERE / "application", self._source, dirs_exist_ok=True)
        settings = self._source / "store/settings.py"
        version = f"VERSION = {self._version}"
        settings.write_text(re.sub(r"VERSION = \d+", version, settings.read_text()))
        if file:
            with (self._source / file).open("a") as source:
                print(addition, file=source)
        if self.host.is_running("gunicorn"):
            self.host.reload("gunicorn")
        else:
            self._start_gunicorn()

    def deploy(self) -> None:
        """Releases a healthy version to gunicorn and Celery, without a failed request."""
        self.release()
        self._await_version()
        self.restart_celery()

    def run_nightly_job(self) -> None:
        log = "export.log"
        command = [*self._shape.launcher(log), VENV / "python3", self._source / "nightly.py"]
        self.host.run(*command, SHOP_LOG=str(self._shape.destination(log)))
        self.sql("CHECKPOINT")
        self.redis("SAVE")

    def _start_gunicorn(self) -> None:
        self.host.start(
            "gunicorn",
            *self._shape.launcher("gunicorn/error.log"),
            VENV / "gunicorn",
            f"--workers={WORKERS}",
            f"--bind=unix:{self._run}/gunicorn.sock",
            f"--pid={self._run}/gunicorn.pid",
            f"--access-logfile={self._shape.destination('gunicorn/access.log')}",
            f"--error-logfile={self._shape.destination('gunicorn/error.log')}",
            "store.wsgi",
        )

    def restart_celery(self) -> None:
        self.host.stop("celery")
        log = "celery/worker.log"
        starts = self._count(log, " ready.")
        command = [*self._shape.launcher(log), VENV / "celery", "--app=store.worker", "worker"]
        options = ["--concurrency=1", "--hostname=web-1", "--loglevel=INFO"]
        self.host.start("celery", *command, *options, f"--logfile={self._shape.destination(log)}")
        self.host.await_ready("celery", lambda: self._count(log, " ready.") > starts)

    def _await_version(self) -> None:
        version = f"version={self._version}"
        self.host.await_ready(
            "gunicorn", lambda: self._count("shop/django.log", version) >= WORKERS
        )

    def _count(self, log: str, text: str) -> int:
        file = self._shape.file(log)
        return file.read_text().count(text) if file.exists() else 0
