"""The open descriptors of a process, by kind."""
import collections
import contextlib
import os
from pathlib import Path

FILES = "files"
INCOMING = "incoming connections"
TO_BUCKET = "connections to the bucket"
OUTGOING = "other outgoing connections"
INTERNAL = "pipes and socket pairs"
KINDS = (FILES, INCOMING, TO_BUCKET, OUTGOING, INTERNAL)
LISTENING = "0A"


def targets(pid: int) -> list[str]:
    found = []
    for name in os.listdir(f"/proc/{pid}/fd"):
        # The descriptor may have been closed since the listing.
        with contextlib.suppress(FileNotFoundError):
            found.append(os.readlink(f"/proc/{pid}/fd/{name}"))
    return found


def _port(address: str) -> int:
    return int(address.rpartition(":")[2], 16)


def _tcp_kinds(pid: int, bucket_port: int) -> dict[str, str]:
    """Returns the kind of each TCP socket, by the text of its descriptor's link."""
    rows = [line.split() for line in Path(f"/proc/{pid}/net/tcp").read_text().splitlines()[1:]]
    listening = {_port(row[1]) for row in rows if row[3] == LISTENING}
    kinds = {}
    for _, local, remote, _, _, _, _, _, _, inode, *_ in rows:
        if _port(local) in listening:
            kind = INCOMING
        elif _port(remote) == bucket_port:
            kind = TO_BUCKET
        else:
            kind = OUTGOING
        kinds[f"socket:[{inode}]"] = kind
    return kinds


def count(pid: int, bucket_port: int) -> collections.Counter[str]:
    tcp_kinds = _tcp_kinds(pid, bucket_port)
    return collections.Counter(FILES if target.startswith("/") else tcp_kinds.get(target, INTERNAL) for target in targets(pid))
