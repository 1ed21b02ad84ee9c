"""Shows that each check of lint.py fails on a defect, and passes where it should."""
import contextlib
import io
import subprocess
import tempfile
import unittest
from pathlib import Path

import lint

TOOLS = lint.install_tools()
TYPED_JS = "/** @param {number} x */\nexport function twice(x) {\n  return 2 * x;\n}\n"
UNTYPED_JS = "export function twice(x) {\n  return 2 * x;\n}\n"
UNTYPED_PYTHON = "def twice(x):\n    return 2 * x\n"
# Each has a line of between 100 and 140 columns.
WIDE_LIST = str(list(range(1000, 1018)))
WIDE_FILES = {
    "Tests/a.swift": f"let numbers = {WIDE_LIST}\n",
    "Tests/a.py": f"NUMBERS = {WIDE_LIST}\n",
    "Tests/a.js": f"export const numbers = {WIDE_LIST};\n",
}


def write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def commit(root):
    author = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    for command in (["init"], ["add", "."], [*author, "commit", "-m", "old"]):
        subprocess.run(["git", *command], cwd=root, check=True, capture_output=True)


def failed_checks(files, exempt=()):
    with tempfile.TemporaryDirectory() as directory, contextlib.redirect_stdout(io.StringIO()):
        write(Path(directory), files)
        ages = dict.fromkeys(files, lint.Age.OLD)
        return lint.lint(Path(directory), list(files), exempt, TOOLS, ages)


class LintTests(unittest.TestCase):
    def test_each_check_fails_on_its_defect(self):
        defects = {
            "swift format, older": {"a.swift": "let a = 1; let b = 2\n"},
            "ruff": {"scripts/test/a": "#!/usr/bin/env python3\nimport os\n"},
            "mypy": {"a.py": UNTYPED_PYTHON},
            "biome": {"Tests/a.js": "debugger;\n"},
            "tsc": {"a.js": UNTYPED_JS},
            "shellcheck": {"a": "#!/bin/sh\nrm $1\n"},
            "actionlint": {".github/workflows/a.yml": "on: push\njobs: {a: {steps: [{run: date}]}}\n"},
        }
        names = [check.name for check in lint.CHECKS if check.age is not lint.Age.NEW]
        self.assertEqual(list(defects), names)
        for name, files in defects.items():
            self.assertEqual(failed_checks(files), [name])

    def test_no_script_escapes_through_its_name(self):
        self.assertEqual(failed_checks({"a": "#!/bin/dash\nrm $1\n"}), ["shellcheck"])
        self.assertIn("Tests/a", failed_checks({"Tests/a": "#!/usr/bin/env node\ndebugger;\n", "Tests/b.js": TYPED_JS}))

    def test_tests_need_no_types(self):
        self.assertEqual(failed_checks({"Tests/a.py": UNTYPED_PYTHON, "Tests/a.js": UNTYPED_JS, "b.js": TYPED_JS}), [])

    def test_an_imported_exempt_file_is_not_checked(self):
        files = {
            "old.js": UNTYPED_JS, "new.js": 'import { twice } from "./old.js";\n\nexport const four = twice(2);\n',
            "old.py": UNTYPED_PYTHON, "new.py": "import old\n\nold.twice(2)\n",
        }
        self.assertEqual(failed_checks(files, exempt=["old.js", "old.py"]), [])
        files["new.js"] += "twice(1, 2);\n"
        self.assertEqual(failed_checks(files, exempt=["old.js", "old.py"]), ["tsc"])

    def test_only_existing_old_files_are_exempt(self):
        with tempfile.TemporaryDirectory() as directory:
            root = Path(directory)
            write(root, {"old.py": ""})
            commit(root)
            (root / "old.py").rename(root / "moved.py")
            write(root, {"new.py": ""})
            problems = lint.exemption_problems(root, {"moved.py": "old.py", "old.py": "old.py", "new.py": "new.py"}, "HEAD")
        self.assertEqual(problems, ["old.py does not exist", "old.py is listed 2 times", "new.py did not exist at HEAD"])


class FormatTests(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        write(self.root, {".swift-format": (lint.ROOT / ".swift-format").read_text()})
        commit(self.root)
        write(self.root, WIDE_FILES)

    def failed(self, checks, since="HEAD"):
        files = lint.project_files(self.root)
        ages = lint.file_ages(self.root, files, since)
        return lint.lint(self.root, files, (), TOOLS, ages, checks)

    def texts(self):
        return {path.read_text() for path in self.root.glob("Tests/*.*")}

    def test_new_files_fail_until_they_are_formatted(self):
        self.assertEqual(self.failed(lint.CHECKS), ["swift format", "ruff format", "biome format"])
        self.assertEqual(self.failed(lint.FORMATTERS), [])
        self.assertEqual(self.failed(lint.CHECKS), [])
        for text in self.texts():
            self.assertLessEqual(max(map(len, text.splitlines())), 100)

    def test_old_files_keep_their_layout_after_a_move(self):
        commit(self.root)
        for name in WIDE_FILES:
            (self.root / name).rename(self.root / name.replace("/a.", "/moved."))
        self.assertEqual(self.failed(lint.CHECKS + lint.FORMATTERS), [])
        self.assertEqual(self.texts(), set(WIDE_FILES.values()))

    def test_without_the_commit_only_formatting_is_left_out(self):
        write(self.root, {"a.sh": "#!/bin/sh\nrm $1\n"})
        failed = self.failed(lint.CHECKS + lint.FORMATTERS, since="0" * 40)
        self.assertEqual(failed, ["shellcheck"])
        self.assertEqual(self.texts(), set(WIDE_FILES.values()))


if __name__ == "__main__":
    unittest.main()
