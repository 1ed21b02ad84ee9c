"""Notes when each line is written, to within a twentieth of a second."""

import threading
import time
from collections.abc import Iterable
from pathlib import Path

from recordings.machine import STREAMS
from recordings.recording import Line

POLL_SECONDS = 0.05


class Follower:
    """Follows files, and the streams of programs, from their present ends."""

    def __init__(self, origins: Iterable[str]) -> None:
        paths = {}
        for origin in origins:
            if origin.startswith("/"):
                paths[origin] = Path(origin)
            else:
                paths |= {path.name: path for path in sorted(STREAMS.glob(f"{origin}:*"))}
        self._files = {source: path.open("rb", buffering=0) for source, path in paths.items()}
        self._unfinished = dict.fromkeys(paths, b"")
        self._lines: list[Line] = []
        for file in self._files.values():
            file.readall()
        self._ended = threading.Event()
        self._thread = threading.Thread(target=self._follow, daemon=True)
        self._thread.start()

    def finish(self) -> list[Line]:
        self._ended.set()
        self._thread.join()
        return self._lines

    def _follow(self) -> None:
        while not self._ended.wait(POLL_SECONDS):
            now = time.time()
            for source, file in self._files.items():
                data = self._unfinished[source] + file.readall()
                *texts, self._unfinished[source] = data.split(b"\n")
                for text in texts:
                    self._lines.append(Line(now, source, text.decode(errors="surrogateescape")))
