"""Reads the samples of loghub (https://github.com/logpai/loghub), as an alternative to the built-in ones."""
import csv
import io
import re
import subprocess
from argparse import ArgumentTypeError
from pathlib import Path

from .samples import Sample

# %(Name)s is a column of the sample, and {name} a variable.
HEADERS = {
    "Apache": "[{c}] [%(Level)s] ",
    "BGL": "%(Label)s {sec} {ydm} %(Node)s {bgl} %(NodeRepeat)s %(Type)s %(Component)s %(Level)s ",
    "HDFS": "{c6} {h6} {pid} %(Level)s %(Component)s: ",
    "Hadoop": "{ymd} {hms},{ms} %(Level)s [%(Process)s] %(Component)s: ",
    "Linux": "{b} combo %(Component)s[{pid}]: ",
    "OpenSSH": "{b} LabSZ sshd[{pid}]: ",
    "OpenStack": "nova.log {ymd} {hms}.{ms} {pid} %(Level)s %(Component)s [req-{hex8}-{hex4}-{hex4}-{hex4}-{hex12}] ",
    "Spark": "{y2} {hms} %(Level)s %(Component)s: ",
    "Zookeeper": "{ymd} {hms},{ms} - %(Level)s  [%(Node)s:%(Component)s@%(Id)s] - ",
    "Thunderbird": "- {sec} {ydm} %(User)s {b} %(Location)s %(Component)s[{pid}]: ",
}


def _read(directory: Path, system: str) -> bytes:
    """Reads from a checkout, a flat directory or a git directory. The result is empty if the system is missing."""
    name = f"{system}_2k.log_structured.csv"
    for path in (directory / system / name, directory / name):
        if path.is_file():
            return path.read_bytes()
    if not (directory / "HEAD").is_file():
        return b""
    return subprocess.run(["git", "--git-dir", directory, "show", f"HEAD:{system}/{name}"], capture_output=True).stdout


def load_samples(directory: Path) -> dict[str, list[Sample]]:
    samples: dict[str, list[Sample]] = {}
    for system, header in HEADERS.items():
        for record in csv.DictReader(io.StringIO(_read(directory, system).decode(errors="replace"))):
            row = {column: (value or "").replace("{", "(").replace("}", ")") for column, value in record.items() if column}
            constants = frozenset(re.findall(r"\d{2,}", row["EventTemplate"]))
            samples.setdefault(system.lower(), []).append(Sample(header % row, row["Content"], constants))
    return samples


def loghub_directory(text: str) -> Path:
    """Validates a command-line argument."""
    if not any(_read(Path(text), system) for system in HEADERS):
        raise ArgumentTypeError(f'invalid loghub directory "{text}": expected files such as HDFS_2k.log_structured.csv')
    return Path(text).resolve()
