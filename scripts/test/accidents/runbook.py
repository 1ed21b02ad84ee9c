"""The commands in the code blocks of docs/how-to/recovery.md."""
import re
import shlex
from pathlib import Path

from server_process import ROOT

from .failure import Failure
from .member import Member, Output

PATH = Path(ROOT, "docs/how-to/recovery.md")

# The example arguments of the manual.
PLACEHOLDERS = {"CONFIG": r"sigyn\.yaml", "DATA": r"/var/lib/sigyn", "BACKUP": r"/mnt/backup/\S+|s3://\S+", "OBJECT": r"segments/\d+\.seg"}


def _generalize(word: str) -> str:
    return next((name for name, pattern in PLACEHOLDERS.items() if re.fullmatch(pattern, word)), word)


class Runbook:
    def __init__(self) -> None:
        """Keys each command by its words without `sigyn`, `--config` and `--data`, such as `catalog drop OBJECT`."""
        self.commands: dict[str, list[str]] = {}
        self.used: set[str] = set()
        for block in re.findall(r"^```\w*\n(.*?)^```", PATH.read_text(), re.MULTILINE | re.DOTALL):
            for line in block.replace("\\\n", " ").splitlines():
                if words := [_generalize(word) for word in shlex.split(line, comments=True)]:
                    key = " ".join(word for word in words if word not in ("sigyn", "--config", "CONFIG", "--data", "DATA"))
                    self.commands[key] = words[1:]

    def run(self, key: str, node: Member, backup: str = "", name: str = "") -> Output:
        if key not in self.commands:
            raise Failure(f"{PATH.name} has no command `sigyn {key}`")
        values = {"CONFIG": str(node.config_file), "DATA": str(node.data), "BACKUP": backup, "OBJECT": name}
        self.used.add(key)
        return node.run(*(values.get(word, word) for word in self.commands[key]))
