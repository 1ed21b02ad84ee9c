"""Writes the references, man pages, config/sigyn.yaml and the Prometheus rules:  scripts/generate/references.py BINARIES"""

import subprocess
import sys
from pathlib import Path

import command_reference
import metric_reference

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = ("sigyn", "logq", "logship")


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout


def generate(binaries: Path) -> dict[str, str]:
    """Returns the content of each file by its path in the repository."""
    return {
        "config/sigyn.yaml": output(binaries / "sigyn", "check", "--template"),
        "config/prometheus/sigyn.rules.yaml": output(binaries / "sigyn", "check", "--prometheus-rules"),
        "docs/reference/configuration.md": output(binaries / "sigyn", "check", "--markdown"),
        "docs/reference/logship-configuration.md": output(binaries / "logship", "check", "--markdown"),
        "docs/reference/commands.md": command_reference.page([output(binaries / name, "--experimental-dump-help") for name in PROGRAMS]),
        "docs/reference/metrics.md": metric_reference.page(ROOT / "Sources"),
    } | {f"docs/man/{name}.1": output(ROOT / "scripts/generate/man-page", binaries / name) for name in PROGRAMS}


if __name__ == "__main__":
    for path, content in generate(Path(sys.argv[1])).items():
        (ROOT / path).write_text(content)
