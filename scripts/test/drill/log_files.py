"""The shop on Debian: its programs write files, logrotate rotates them, and logship reads them."""

from collections.abc import Callable
from pathlib import Path
from string import Template

from drill import audit
from drill.audit import FILES, Audit, Entry
from drill.host import Host
from drill.installation import Installation
from drill.shape import Shape

LOGROTATE = Path("/usr/sbin/logrotate")
LOGROTATE_CONFIG = Path(__file__).parent / "etc/logrotate.conf"


class LogFiles(Shape):
    services = frozenset(service for service, _ in FILES.values())
    sender = "logship"

    def __init__(self, host: Host, installation: Installation) -> None:
        super().__init__(host, installation)
        for log in FILES:
            host.directory(f"var/log/{Path(log).parent}")
        self._config = host.directory("etc") / "logrotate.conf"
        self._config.write_text(Template(LOGROTATE_CONFIG.read_text()).substitute(root=host.root))
        self._config.chmod(0o644)

    def destination(self, log: str) -> Path:
        return self.file(log)

    def file(self, log: str) -> Path:
        return self._host.logs / log

    def launcher(self, log: str) -> list[str | Path]:
        return []

    def chores(self) -> dict[str, Callable[[], object]]:
        return {"logrotate": self._rotate}

    def written_entries(self, host_zone: str, django_zone: str) -> list[Entry]:
        return list(audit.written_entries(self._host.logs, host_zone, django_zone))

    def compare_with_stored(self, written: list[Entry]) -> Audit:
        stored = audit.stored_entries(self._host, '{filename=~".+"}', self._log_of)
        return audit.compare(written, list(stored))

    def close(self) -> None:
        """The host removes the files."""

    def _log_of(self, labels: dict[str, str]) -> str:
        return str(Path(labels["filename"]).relative_to(self._host.logs))

    def _rotate(self) -> None:
        state = self._host.directory("run") / "logrotate.status"
        self._host.run(LOGROTATE, "--force", "--state", state, self._config)
