"""What the recorded systems have in common."""

import shutil
from abc import ABC, abstractmethod
from pathlib import Path

from recordings.machine import Machine, Program
from recordings.partners import Partners
from recordings.visitors import Visit, Visitors

APPLICATIONS = Path(__file__).with_name("applications")
# What any public site is asked for, at any time.
STRAYS = [
    Visit(0.3, f"GET {path}")
    for path in ("/favicon.ico", "/robots.txt", "/wp-login.php", "/.env", "/apple-touch-icon.png")
]


class System(ABC):
    name: str
    programs: dict[str, Program]
    # The service of each log file, and of each program's streams.
    services: dict[str, str]
    # The weights add up to about 100.
    customers: list[Visit]
    # What else arrives by day.
    extras: list[Visit]

    def __init__(self, seed: str) -> None:
        self.machine = Machine(self.programs)
        self.partners = Partners(self.machine)
        self.visitors = Visitors(f"{self.name}.example.com", seed)
        shutil.copytree(APPLICATIONS / self.name, f"/srv/{self.name}")

    @abstractmethod
    def start(self) -> None:
        """Installs and starts all programs."""

    def job_counts(self) -> dict[str, int]:
        return {}
