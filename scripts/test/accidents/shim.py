"""Builds shim.c and controls it."""
import os
import struct
import subprocess
from pathlib import Path

BLOCK_BYTES = 4096


def build(directory: Path) -> Path:
    library, source = directory / "shim.so", Path(__file__).with_suffix(".c")
    subprocess.run(["cc", "-shared", "-fPIC", "-O1", "-Wall", "-o", library, source, "-ldl"], check=True)
    return library


class Shim:
    """The clock and the disk of one node. Changes reach running processes at once."""

    def __init__(self, library: Path, control: Path, disk: Path) -> None:
        self._control, self._disk = control, disk
        self.environment = {
            "LD_PRELOAD": str(library), "SHIM_CONTROL": str(control), "SHIM_DISK": str(disk), "SHIM_PARENT": str(os.getpid())}
        control.write_bytes(bytes(24))

    def _set(self, field: int, value: int) -> None:
        with self._control.open("r+b") as file:
            file.seek(8 * field)
            file.write(struct.pack("q", value))

    def shift_clock(self, seconds: int) -> None:
        self._set(0, seconds)

    def fill_disk(self, spare_bytes: int = 0) -> None:
        """Shrinks the disk to what is in use."""
        blocks = spare_bytes // BLOCK_BYTES
        for path in self._disk.rglob("*"):
            try:
                blocks += -(-path.stat().st_size // BLOCK_BYTES) if path.is_file() else 0
            except FileNotFoundError:
                continue
        self._set(1, blocks)

    def enlarge_disk(self) -> None:
        self._set(1, 0)

    def deny_deletes(self, is_denied: bool) -> None:
        self._set(2, is_denied)
