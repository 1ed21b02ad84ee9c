"""Makes a bundle run on glibc 2.34, as Amazon Linux 2023 and RHEL 9 have it:  python3 packaging/lower_glibc.py DIRECTORY

Its libraries need a few newer symbol versions. Those symbols are bound to the older version, or to glibc_compat.c.
"""

import re
import struct
import subprocess
import sys
from pathlib import Path

OLDEST = 34
COMPAT = "libsigyn-glibc-compat.so"
REPLACEABLE = {"arc4random", "arc4random_buf", "_dl_find_object", "hypot", "hypotf"}


def output(*command: str | Path) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True, env={"LC_ALL": "C", "PATH": "/usr/bin:/bin"}).stdout


def is_newer(version: str) -> bool:
    match = re.fullmatch(r"GLIBC_2\.(\d+)", version)
    return bool(match and int(match[1]) > OLDEST)


def newer_symbols(path: Path) -> set[str]:
    return {name for name, version in re.findall(r"UND (\w+)@(\S+)", output("readelf", "--dyn-syms", "-W", path)) if is_newer(version)}


def replace_requirements(path: Path) -> None:
    """The loader checks each required version, even if no symbol uses it. A newer one gets the hash and name of an older one."""
    section = output("readelf", "--version-info", "-W", path).partition("Version needs section")[2]
    start = int(re.findall(r"Offset: (0x\w+)", section)[0], 16)
    data = bytearray(path.read_bytes())
    for library in section.split("File: ")[1:]:
        entries = [(start + int(offset, 16), name) for offset, name in re.findall(r"(0x\w+):\s+Name: (\S+)", library)]
        for offset, name in entries:
            if is_newer(name):
                older = next(other for other, version in entries if not is_newer(version))
                for field in (0, 8):  # vna_hash and vna_name of Elf64_Vernaux
                    struct.pack_into("I", data, offset + field, *struct.unpack_from("I", data, older + field))
    path.write_bytes(data)


def main(directory: Path) -> None:
    needs = {path: symbols for path in sorted(directory.rglob("*")) if path.is_file() and (symbols := newer_symbols(path))}
    if unknown := sorted(set().union(*needs.values()) - REPLACEABLE):
        print(f"warning: the bundle needs this machine's glibc for {', '.join(unknown[:5])}; build it on Debian 12", file=sys.stderr)
        return
    if needs:
        output("cc", "-shared", "-fPIC", "-Os", "-s", "-o", directory / "lib" / COMPAT, Path(__file__).with_name("glibc_compat.c"))
    for path, symbols in needs.items():
        output("patchelf", *(word for name in sorted(symbols) for word in ("--clear-symbol-version", name)), path)
        replace_requirements(path)
        output("patchelf", "--add-needed", COMPAT, path)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
