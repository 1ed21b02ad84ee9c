"""Catalog records, also those of a newer release, survive every command that copies a catalog."""

import sqlite3
from contextlib import closing
from pathlib import Path

from client import LOKI
from erasure.test_copies import IN_LINE as SECRET
from erasure.test_copies import StoreTest
from erasure.test_rewrites import SHOP, redact, stored

Row = tuple[str | int, ...]
UNKNOWN: list[Row] = [
    ("future", "fake", "newer", 1, 0, "ü\n"),
    ("silence", "fake", "newer", 2, 0, "?"),
]
CRC32C_POLYNOMIAL = 0x82F63B78


def row_checksum(row: Row) -> int:
    crc = 0xFFFFFFFF
    for byte in "".join(f"{column}\0" for column in row).encode():
        crc ^= byte
        for _ in range(8):
            crc = (crc >> 1) ^ (CRC32C_POLYNOMIAL if crc & 1 else 0)
    return crc ^ 0xFFFFFFFF


def execute(data: Path, statement: str, values: Row = ()) -> list[Row]:
    with closing(sqlite3.connect(data / "catalog.sqlite")) as connection, connection:
        return connection.execute(statement, values).fetchall()


def insert(data: Path, record: Row) -> None:
    row = (*record, row_checksum(record))
    execute(data, "INSERT INTO records VALUES (?,?,?,?,?,?,?)", row)
    execute(data, "UPDATE checksum SET value = value + ?", (row_checksum(row),))


class RecordTest(StoreTest):
    def setUp(self) -> None:
        super().setUp()
        self.first = self.node(**{"deletes.cancel_period": "1h"})
        self.data = self.first.data
        self.first.push([(self.past, SHOP, f"login {SECRET}")]).checked("push")
        redact(self.first, text=SECRET).checked("redact")
        self.first.stop()
        for record in UNKNOWN:
            insert(self.data, record)

    def sigyn(self, command: str, name: str = "node", status: int = 0, **variables: str) -> str:
        data = self.directory / name
        return self.shell(f"sigyn {command} --data {data}", status, **variables)

    def check_complete(self, name: str, prefix: str | None = None) -> None:
        node = self.node(name, prefix)
        self.until(
            lambda: [row["status"] for row in node.get(LOKI + "delete")], equals=["processed"]
        )
        self.assertEqual(stored(node), ["login [REDACTED]"])
        node.stop()
        rows = execute(node.data, "SELECT * FROM records WHERE id = 'newer' ORDER BY kind")
        self.assertEqual([row[:-1] for row in rows], UNKNOWN)

    def test_backup_restore_and_rebuild(self) -> None:
        self.sigyn("backup backup")
        self.sigyn("restore backup", "restored")
        self.sigyn("catalog rebuild", "restored")
        self.check_complete("restored")

    def test_move_to_a_cluster_and_back(self) -> None:
        cluster = self.variables("a", True, **{"deletes.cancel_period": "1h"})
        self.sigyn("move", **cluster)
        self.serve(name="node", **cluster).stop()
        self.sigyn("catalog rebuild", **cluster)
        self.sigyn("backup backup", **cluster)
        other = self.variables("b", True)
        self.sigyn("restore backup --trust-backup", "restored", **other)
        self.sigyn("catalog export", "exported", **other)
        self.check_complete("exported", "b")

    def test_the_rebuild_of_a_corrupt_catalog_keeps_the_intact_records(self) -> None:
        insert(self.data, ("damaged", "fake", "newer", 1, 0, "{}"))
        execute(self.data, "UPDATE records SET must_understand = 1 WHERE kind = 'damaged'")
        self.assertIn("not recovered: 1 corrupt record", self.sigyn("catalog rebuild"))
        self.check_complete("node")

    def test_a_record_that_must_be_understood_stops_servers_and_commands(self) -> None:
        insert(self.data, ("hold", "fake", "", 3, 1, "{}"))
        before = (self.data / "catalog.sqlite").read_bytes()
        self.assertFalse(self.first.try_start())
        messages = [self.first.last_message()]
        for command in "backup backup", "catalog rebuild", "check --deep":
            messages.append(self.sigyn(command, status=1))
        messages.append(self.sigyn("move", status=1, **self.variables("a", True)))
        self.assertEqual((self.data / "catalog.sqlite").read_bytes(), before)
        execute(self.data, "UPDATE checksum SET value = 0")
        messages.append(self.sigyn("catalog rebuild", status=1))
        for message in messages:
            self.assertRegex(message, "hold.*version 3.*use a newer sigyn")
