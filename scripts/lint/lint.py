"""Runs the linters and type checkers on every file that is not listed in exempt.txt.

    lint.py [FILE...]      only these files
"""
import os
import re
import subprocess
import sys
from collections import Counter
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
# Release 0.2.0, the last without these checks. Only its files can be exempt.
EXEMPT_COMMIT = "af7b7e8"
TEST_PREFIXES = ("Tests/", "scripts/test/", "scripts/lint/test_")


class Language(Enum):
    SWIFT = ".swift"
    PYTHON = ".py"
    JAVASCRIPT = ".js"
    SHELL = ".sh"
    WORKFLOW = ".github/workflows"


@dataclass(frozen=True)
class Check:
    name: str
    language: Language
    command: tuple[str, ...]
    includes_tests: bool = True
    # The tool also reports on imported files, which may be exempt.
    follows_imports: bool = False


CHECKS = (
    Check("swift format", Language.SWIFT, ("swift", "format", "lint", "--strict", "--parallel")),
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


def git(root: Path, *arguments: str) -> list[str]:
    """Runs a command that prints NUL-terminated paths."""
    return subprocess.run(["git", *arguments], cwd=root, check=True, stdout=subprocess.PIPE, text=True).stdout.split("\0")[:-1]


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
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=root, stderr=subprocess.DEVNULL).returncode != 0:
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


def lint(root: Path, files: Sequence[str], exempt: Collection[str], tools: str) -> list[str]:
    """Returns the names of the checks that failed."""
    languages = {path: language_of(root / path) for path in files if path not in exempt}
    failed = []
    for path, language in languages.items():
        # Biome and tsc ignore files without a known extension, and TypeScript has no check here.
        if language is Language.JAVASCRIPT and not path.endswith("js") or path.endswith(".ts"):
            print(f"{path}: cannot be checked: expected JavaScript in a file named *.js or *.mjs")
            failed.append(path)
    for check in CHECKS:
        selected = [path for path, language in languages.items()
                    if language is check.language and (check.includes_tests or not path.startswith(TEST_PREFIXES))]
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
    exemptions = read_exemptions(HERE / "exempt.txt")
    problems = exemption_problems(ROOT, exemptions, EXEMPT_COMMIT)
    for problem in problems:
        print(f"scripts/lint/exempt.txt: {problem}")
    files = [os.path.relpath(path, ROOT) for path in sys.argv[1:]] or project_files(ROOT)
    if missing := [path for path in files if not (ROOT / path).is_file()]:
        sys.exit(f"lint: no such file: {', '.join(missing)}")
    if unchecked := [path for path in files if sys.argv[1:] and (path in exemptions or language_of(ROOT / path) is None)]:
        sys.exit(f"lint: exempt, or in a language without a linter: {', '.join(unchecked)}")
    return 1 if lint(ROOT, files, exemptions, install_tools()) or problems else 0


if __name__ == "__main__":
    sys.exit(main())
