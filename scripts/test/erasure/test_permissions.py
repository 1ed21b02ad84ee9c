"""No other user of the machine can read a store or its copies."""

import os
import stat
import time
import unittest

from harness import ProcessTest

NOBODY = 65534


def open_to_others(top):
    """Returns the names of the files with log text that every user can read."""
    if not top.stat().st_mode & stat.S_IRWXO:
        return []
    if top.is_dir():
        return [name for path in top.iterdir() for name in open_to_others(path)]
    return [top.name] if top.suffix.startswith((".seg", ".wal", ".eix", ".sqlite")) else []


class PermissionTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.addCleanup(os.umask, os.umask(0))
        self.node = self.serve()
        self.node.push_line("ERROR flushed").checked("the push")
        self.node.flush()
        self.node.push_line("ERROR unflushed").checked("the push")
        self.backup = self.directory / "backup"
        self.sigyn("backup")

    def sigyn(self, command, *more):
        config = self.node.config_file
        self.run_program("sigyn", command, self.backup, "--config", config, *more, status=0)

    def back_up_again(self):
        second = int(time.time())
        self.until(lambda: int(time.time()) > second, "the next backup gets another name")
        self.sigyn("backup", "--keep", "2")

    def test_new_files_are_private_under_any_umask(self):
        self.node.stop(kill=True)
        restored = self.directory / "restored"
        self.sigyn("restore", "--data", restored)
        for top in self.node.data, self.backup, restored:
            modes = {stat.S_IMODE(path.stat().st_mode) for path in [top, *top.rglob("*")]}
            self.assertEqual(modes, {0o600, 0o700}, top)

    def test_the_files_of_earlier_releases_become_private(self):
        self.node.stop(kill=True)
        foreign = self.node.data / "notes.txt"
        foreign.touch(0o644)
        self.run_program("chmod", "-R", "go+rX", self.node.data, self.backup, status=0)
        self.assertIn("catalog.sqlite", open_to_others(self.backup))
        self.node.start()
        self.back_up_again()
        self.assertEqual(open_to_others(self.node.data) + open_to_others(self.backup), [])
        self.assertEqual(stat.S_IMODE(foreign.stat().st_mode), 0o644)

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_root_backs_up_and_restores_for_the_servers_user(self):
        self.node.stop(kill=True)
        restored = self.directory / "restored"
        restored.mkdir()
        directories = self.node.data, self.backup, restored
        self.run_program("chown", "-R", str(NOBODY), *directories, status=0)
        self.back_up_again()
        self.sigyn("restore", "--data", restored)
        for top in directories:
            self.assertEqual({path.stat().st_uid for path in top.rglob("*")}, {NOBODY}, top)

    @unittest.skipUnless(os.geteuid() == 0, "needs root")
    def test_a_segment_that_root_repairs_belongs_to_the_servers_user(self):
        self.node.stop(kill=True)
        segment = next(self.node.data.glob("segments/*.seg"))
        segment.unlink()
        self.run_program("chown", "-R", str(NOBODY), self.node.data, status=0)
        self.sigyn("restore", "--repair")
        self.assertEqual(segment.stat().st_uid, NOBODY)
