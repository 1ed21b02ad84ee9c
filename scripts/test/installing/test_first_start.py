"""A server starts again after a kill during its first start."""

import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

from harness import ProcessTest


class FirstStartTests(ProcessTest):
    def leave_unfinished_catalog(self, data: Path) -> None:
        """Copies a new database in the middle of its first transaction, with its journal."""
        source = self.directory / "unfinished.sqlite"
        with closing(sqlite3.connect(source, isolation_level=None)) as connection:
            # The small cache makes SQLite write to the file before the commit.
            connection.executescript(
                "PRAGMA cache_size=1; BEGIN; CREATE TABLE filler AS SELECT zeroblob(1000000);"
            )
            data.mkdir()
            for suffix in "", "-journal":
                shutil.copy(f"{source}{suffix}", data / f"catalog.sqlite{suffix}")

    def test_a_kill_during_the_creation_of_the_catalog(self):
        data = self.directory / "sigyn"
        self.leave_unfinished_catalog(data)
        node = self.serve()
        node.push_line("kept", app="shop").checked("the push")
        self.assertEqual(node.lines('{app="shop"}'), ["kept"])
        self.assertFalse((data / "catalog.sqlite-journal").exists())
