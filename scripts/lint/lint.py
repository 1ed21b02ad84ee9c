"""Runs the linters and type checkers on every file that is not listed in exempt.txt.

    lint.py [FILE...]             only these files
    lint.py --format [FILE...]    formats the files that are new since release 0.5.0
"""
import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
# Release 0.2.0, the last without these checks. Only its files can be exempt.
EXEMPT_COMMIT = "af7b7e8"
# Release 0.5.0. Newer files are formatted at 100 columns, and its own are never reformatted.
FORMAT_COMMIT = "8d53b58"
COLUMNS = 100
TEST_PREFIXES = ("Tests/", "scripts/test/", "scripts/lint/test_")


class Language(Enum):
    SWIFT = ".swift"
    PYTHON = ".py"
    JAVASCRIPT = ".js"
    SHELL = ".sh"
    WORKFLOW = ".github/workflows"


class Age(Enum):
    OLD = "old"
    NEW = "new"


@dataclass(frozen=True)
class Check:
    name: str
    language: Language
    command: tuple[str, ...]
    includes_tests: bool = True
    # The tool also reports on imported files, which may be exempt.
    follows_imports: bool = False
    # Restricts the check to files of this age.
    age: Age | None = None

    def applies_to(self, path: str, language: Language | None, age: Age | None) -> bool:
        if path.startswith(TEST_PREFIXES) and not self.includes_tests:
            return False
        return language is self.language and self.age in (None, age)


SWIFT_STYLE = json.loads((ROOT / ".swift-format").read_text()) | {"lineLength": COLUMNS}
SWIFT_OPTIONS = ("--parallel", "--configuration", json.dumps(SWIFT_STYLE))
SWIFT_LINT = ("swift", "format", "lint", "--strict")
SWIFT_FORMAT = ("swift", "format", "--in-place", *SWIFT_OPTIONS)
RUFF_FORMAT = ("ruff", "format", "--no-cache", f"--config={HERE}/ruff.toml",
               f"--line-length={COLUMNS}")
BIOME_FORMAT = ("biome", "format", "--colors=off", f"--config-path={HERE}/biome.json")

FORMATTERS = (
    Check("swift format", Language.SWIFT, SWIFT_FORMAT, age=Age.NEW),
    Check("ruff format", Language.PYTHON, RUFF_FORMAT, age=Age.NEW),
    Check("biome format", Language.JAVASCRIPT, (*BIOME_FORMAT, "--write"), age=Age.NEW),
)

CHECKS = (
    Check("swift format, older", Language.SWIFT, (*SWIFT_LINT, "--parallel"), age=Age.OLD),
    Check("swift format", Language.SWIFT, (*SWIFT_LINT, *SWIFT_OPTIONS), age=Age.NEW),
    Check("ruff format", Language.PYTHON, (*RUFF_FORMAT, "--check"), age=Age.NEW),
    Check("biome format", Language.JAVASCRIPT, BIOME_FORMAT, age=Age.NEW),
    Check("ruff", Language.PYTHON, ("ruff", "check", "--quiet", "--no-cache", "--output-format=concise", f"--config={HERE}/ruff.toml")),
    Check("mypy", Language.PYTHON, ("mypy", f"--config-file={HERE}/mypy.ini"), includes_tests=False),
    Check("biome", Language.JAVASCRIPT, ("biome", "lint", "--error-on-warnings", "--colors=off", f"--config-path={HERE}/biome.json")),
    Check("tsc", Language.JAVASCRIPT,
          ("tsc", "--checkJs", "--noEmit", "--strict", "--pretty", "false", "--target", "es2022", "--module", "es2022"),
          includes_tests=False, follows_imports=True),
    Check("shellcheck", Language.SHELL, ("shellcheck", "--format=gcc")),
    Check("actionlint", Language.WORKFLOW, ("actionlint", "-no-color")),
)


def language_of(path: Path) -> Language | None:
    if path.parent.match(Language.WORKFLOW.value):
        return Language.WORKFLOW
    suffix = {".mjs": ".js", ".cjs": ".js", ".bash": ".sh"}.get(path.suffix, path.suffix)
    if suffix in (language.value for language in Language):
        return Language(suffix)
    with path.open("rb") as file:
        interpreter = re.match(rb"#!.*\b(python3?|node|(?:ba|da|k)?sh)\b", file.readline(200))
    if not interpreter:
        return None
    if interpreter[1].endswith(b"sh"):
        return Language.SHELL
    return Language.JAVASCRIPT if interpreter[1] == b"node" else Language.PYTHON


def git(root: Path, *arguments: str, env: Mapping[str, str] | None = None) -> list[str]:
    """Runs a command that prints NUL-terminated paths."""
    output = subprocess.check_output(["git", *arguments], cwd=root, env=env, text=True)
    return output.split("\0")[:-1]


def has_commit(root: Path, commit: str) -> bool:
    result = subprocess.run(["git", "cat-file", "-e", commit], cwd=root, stderr=subprocess.DEVNULL)
    return result.returncode == 0


def file_ages(root: Path, files: Sequence[str], commit: str) -> dict[str, Age]:
    """A moved file stays old while half of it is unchanged. Without the commit, no age is known."""
    if not has_commit(root, commit):
        return {}
    with tempfile.TemporaryDirectory() as directory:
        # With an index of its own, git also sees files and moves that are not staged.
        env = {**os.environ, "GIT_INDEX_FILE": f"{directory}/index"}
        git(root, "add", "--intent-to-add", ".", env=env)
        options = ("-z", "--name-only", "--find-renames", "-l0", "--diff-filter=A")
        added = set(git(root, "diff", *options, commit, "--", env=env))
    return {path: Age.NEW if path in added else Age.OLD for path in files}


def project_files(root: Path) -> list[str]:
    """Returns the tracked and the new files, without fuzz inputs."""
    paths = git(root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return [path for path in paths if (root / path).is_file() and not path.startswith("Fuzz/Corpus/")]


def read_exemptions(path: Path) -> dict[str, str]:
    """Maps each exempt file to its path at EXEMPT_COMMIT."""
    rows = [line.split() for line in path.read_text().splitlines() if line and not line.startswith("#")]
    return {row[0]: row[-1] for row in rows}


def exemption_problems(root: Path, exemptions: dict[str, str], commit: str) -> list[str]:
    problems = [f"{path} does not exist" for path in exemptions if not (root / path).is_file()]
    problems += [f"{path} is listed {count} times" for path, count in Counter(exemptions.values()).items() if count > 1]
    if not has_commit(root, commit):
        print(f"lint: this clone lacks commit {commit}, so the age of exempt files is not checked")
        return problems
    old = set(git(root, "ls-tree", "-z", "-r", "--name-only", commit))
    return problems + [f"{path} did not exist at {commit}" for path in exemptions.values() if path not in old]


def run_check(check: Check, root: Path, files: Sequence[str], exempt: Collection[str], tools: str) -> str | None:
    """Returns the findings, or None if the check passes."""
    env = {**os.environ, "PATH": f"{tools}:{os.environ['PATH']}", "CONDA_PREFIX": os.path.dirname(tools)}
    result = subprocess.run([*check.command, *files], cwd=root, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    if result.returncode == 0:
        return None
    if not check.follows_imports or not result.stdout:
        return result.stdout or f"exit status {result.returncode}"
    # A diagnostic is `path(line,column): message`, followed by indented lines.
    diagnostics = re.split(r"\n(?=\S)", result.stdout)
    return "\n".join(text for text in diagnostics if text.partition("(")[0] not in exempt) or None


def lint(root: Path, files: Sequence[str], exempt: Collection[str], tools: str,
         ages: Mapping[str, Age], checks: Sequence[Check] = CHECKS) -> list[str]:
    """Returns the names of the checks that failed."""
    languages = {path: language_of(root / path) for path in files if path not in exempt}
    failed = []
    for path, language in languages.items():
        # Biome and tsc ignore files without a known extension, and TypeScript has no check here.
        if language is Language.JAVASCRIPT and not path.endswith("js") or path.endswith(".ts"):
            print(f"{path}: cannot be checked: expected JavaScript in a file named *.js or *.mjs")
            failed.append(path)
    for check in checks:
        selected = [path for path, language in languages.items()
                    if check.applies_to(path, language, ages.get(path))]
        findings = run_check(check, root, selected, exempt, tools) if selected else None
        print(f"{check.name}: {len(selected)} files" + (f", FAILED\n{findings.rstrip()}" if findings else ""), flush=True)
        if findings:
            failed.append(check.name)
    return failed


def install_tools() -> str:
    result = subprocess.run([ROOT / "scripts/setup/conda-tools", "lint-tools"], stdout=subprocess.PIPE, text=True)
    if result.returncode != 0:
        sys.exit(result.returncode)
    return result.stdout.strip()


def main() -> int:
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--format", action="store_true")
    parser.add_argument("files", nargs="*")
    arguments = parser.parse_args()
    exemptions = read_exemptions(HERE / "exempt.txt")
    problems = exemption_problems(ROOT, exemptions, EXEMPT_COMMIT)
    for problem in problems:
        print(f"scripts/lint/exempt.txt: {problem}")
    files = [os.path.relpath(path, ROOT) for path in arguments.files] or project_files(ROOT)
    if missing := [path for path in files if not (ROOT / path).is_file()]:
        sys.exit(f"lint: no such file: {', '.join(missing)}")
    if unchecked := [path for path in files if arguments.files and (path in exemptions or language_of(ROOT / path) is None)]:
        sys.exit(f"lint: exempt, or in a language without a linter: {', '.join(unchecked)}")
    ages = file_ages(ROOT, files, FORMAT_COMMIT)
    if not ages:
        cause = f"this clone lacks commit {FORMAT_COMMIT}; run `git fetch --unshallow`"
        if arguments.format:
            sys.exit(f"lint: cannot tell which files to format: {cause}")
        print(f"lint: formatting is not checked: {cause}")
    checks = FORMATTERS if arguments.format else CHECKS
    failed = lint(ROOT, files, exemptions, install_tools(), ages, checks)
    is_unformatted = any(formatter.name in failed for formatter in FORMATTERS)
    if is_unformatted and not arguments.format:
        print("lint: run `make format` to format new files")
    return 1 if failed or problems else 0


if __name__ == "__main__":
    sys.exit(main())
