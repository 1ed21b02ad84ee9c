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


def write(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)


def failed_checks(files, exempt=()):
    with tempfile.TemporaryDirectory() as directory, contextlib.redirect_stdout(io.StringIO()):
        write(Path(directory), files)
        return lint.lint(Path(directory), list(files), exempt, TOOLS)


class LintTests(unittest.TestCase):
    def test_each_check_fails_on_its_defect(self):
        defects = {
            "swift format": {"a.swift": "let a = 1; let b = 2\n"},
            "ruff": {"scripts/test/a": "#!/usr/bin/env python3\nimport os\n"},
            "mypy": {"a.py": UNTYPED_PYTHON},
            "biome": {"Tests/a.js": "debugger;\n"},
            "tsc": {"a.js": UNTYPED_JS},
            "shellcheck": {"a": "#!/bin/sh\nrm $1\n"},
            "actionlint": {".github/workflows/a.yml": "on: push\njobs: {a: {steps: [{run: date}]}}\n"},
        }
        self.assertEqual(list(defects), [check.name for check in lint.CHECKS])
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
            for command in (["init"], ["add", "."], ["-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-m", "old"]):
                subprocess.run(["git", *command], cwd=root, check=True, capture_output=True)
            (root / "old.py").rename(root / "moved.py")
            write(root, {"new.py": ""})
            problems = lint.exemption_problems(root, {"moved.py": "old.py", "old.py": "old.py", "new.py": "new.py"}, "HEAD")
        self.assertEqual(problems, ["old.py does not exist", "old.py is listed 2 times", "new.py did not exist at HEAD"])


if __name__ == "__main__":
    unittest.main()
