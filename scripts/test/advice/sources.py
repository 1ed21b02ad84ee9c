"""Finds the string literals in Sources that recommend a command."""
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from server_process import ROOT

SOURCES = Path(ROOT, "Sources")
HOLE = "\0"  # stands for an interpolation
# Flags that change what a command does to a store count as advice by themselves.
STORE_MODULES = ("StoreAdmin", "StoreTools", "LogStorage", "LogCatalog", "SharedCatalog")
FLAG = re.compile(r"(?<![\w-])--(?!data\b|config\b)[a-z][a-z-]+")
HELP = re.compile(r'(help:|ArgumentHelp\(|abstract:|discussion:|meaning:?( =)?|Setting\("[^"]*", as: "[^"]*",)\s*$')
# These generate reference pages and help.
REFERENCES = ("HelpTexts.swift", "LoadedConfig+Print.swift", "ConfigPage.swift", "FormatOptions.swift", "ServerMetric", "MetricList")

# Literals that name a command, but that no scenario follows: a part of each, and the reason.
EXEMPT = {
    "Backups of a Sigyn store.": "the text of a marker file",
    "run `sigyn init": "installing.test_init runs the command, and then doctor",
    "the server with `sigyn serve": "installing.test_init starts the server so",
    "now need a token: `logq tokens add": "installing.test_init runs the command",
    "alerts notify nobody;": "installing.test_init runs the command, and then doctor",
    "no heartbeat reports an outage": "installing.test_init runs the command, and then doctor",
    "sigyn import 2": "the heading of a state file",
    "the result may differ from that of": "names the command that it compares with",
    "`sigyn check` names the error": "a self-alert, which health.test_protections follows",
    "delete requests are overdue": "a self-alert; health.test_cluster runs doctor on a stuck request",
    "names what fills it": "a self-alert; health.test_outages runs doctor on a full disk",
    "`sigyn check --deep` names it": "a self-alert; the scenarios for corrupt segments begin with that command",
    "`sigyn retention status` has the details": "a self-alert; the command changes nothing",
    "A delete request is stuck;": "a Prometheus rule; health.test_cluster runs doctor on a stuck request",
    "Run `logq receivers unrouted`": "a Prometheus rule; monitoring.test_receivers runs the command",
    "add one with `logq receivers add": "it needs the user's webhook; monitoring.test_stored_receivers runs the commands",
    "Test it: logq receivers test": "monitoring.test_stored_receivers runs the printed command",
    "was NOT copied; repeat it with `logq redact`": "only the user has the text; manual.test_deletion runs the command",
    "run `logq delete cancel ": "erasure.test_pending runs the command of a notification",
    "`logq usage age-rules` shows what they will change": "erasure.test_rewrites runs the command on waiting rules",
    "`sigyn setup-link`": "sharing.test_accounts and test_account_recovery run it in each of these states",
    "list`, not a secret": "the command changes nothing",
    "`logq tokens end-overlap`": "manual.test_sharing runs the command",
    "`logq login` renews that": "installing.test_init runs the command",
    ", after `logq login`": "installing.test_init runs the command",
    "put the secret in its place": "names the origin of a mistake",
    "only works with `logship lambda`": "names the command that a setting belongs to",
    "it is a flag of `logq": "names the command that a flag belongs to",
    "to read files, run `logq search": "guesses.test_commands runs the command",
    "to search for these words, start with": "guesses.test_commands runs the command",
    ": did you mean `logq": "guesses.test_commands checks the suggestions",
    "; the command is `logq": "names the command that a word resembles",
    "for the last ones, use `logq search": "guesses.test_commands runs the command",
    "only the largest are shown: `logq labels": "the command changes nothing",
    "to count lines, run `logq": "guesses.test_commands runs the command",
    "`logq fields FILE` lists fields": "guesses.test_commands runs the command",
    "--mode undo": "erasure.test_restore follows the plan of a restore, and its refusal",
    "--mode undo --at": "erasure.test_restore follows the plan of a restore",
    "or restore with --cancel": "erasure.test_restore follows the plan of a restore",
    "to read it, run `logq search": "searches.test_logq_notes runs the command",
    "to read stdin, run `logq": "searches.test_logq_notes runs the commands",
    "`logq fields FILE` shows the values": "the command changes nothing",
    "whose disk may have unflushed lines: run": "health.test_rollback runs the command",
    "`sigyn activate`": "backups.test_passive runs the command",
    "restore with --skip-damaged": "backups.test_access runs the command",
    "restore with --passive": "backups.test_passive runs the command",
    "then add --trust-backup": "backups.test_stale_locations runs the command",
    "to undo it, add --at": "backups.test_rotation follows the plan of an undo",
    "was made without --segments": "names the origin of a backup",
}


class Advice(NamedTuple):
    file: str
    text: str
    command: str  # up to its first interpolation; or a flag

    def is_in(self, message: str) -> bool:
        return all(piece.replace("\\", "") in message.replace("\\", "") for piece in self.text.replace("\\n", HOLE).split(HOLE))

    def is_exempt(self, part: str) -> bool:
        """An exemption covers only the commands in its own text, unless it names none."""
        return part in self.text and ("--" not in part or self.command in part)

    def __str__(self) -> str:
        return f"{self.file}: `{self.command}` in \"{self.text.replace(HOLE, '…')}\""


def _read_literal(code: str, start: int) -> tuple[str, int]:
    """Returns the text of the literal that begins at `start`, and the position after it."""
    quote = '"""' if code.startswith('"""', start) else '"'
    hashes = "#" * (start - len(code[:start].rstrip("#"))) if code[start - 1] == "#" else ""
    text, position, escape = "", start + len(quote), "\\" + hashes
    while position < len(code) and not code.startswith(quote + hashes, position):
        if code.startswith(escape + "(", position):
            depth, position = 1, position + len(escape) + 1
            while depth:
                if code[position] == '"':
                    _, position = _read_literal(code, position)
                else:
                    depth += {"(": 1, ")": -1}.get(code[position], 0)
                    position += 1
            text += HOLE
        else:
            length = len(escape) + 1 if code.startswith(escape, position) else 1
            text += code[position:position + length]
            position += length
    return re.sub(r"\\\n\s*", "", text), position + len(quote + hashes)


def literals(code: str) -> Iterator[str]:
    """Yields the string literals except for help texts, joined where they are concatenated."""
    position, start_pattern, plus = 0, re.compile(r'//.*|"'), re.compile(r'\s*\+\s*(?=")')
    while found := start_pattern.search(code, position):
        position = found.end()
        if found[0] != '"':
            continue
        text, position = _read_literal(code, found.start())
        while joint := plus.match(code, position):
            more, position = _read_literal(code, joint.end())
            text += more
        if not HELP.search(code[max(0, found.start() - 200):found.start()]):
            yield text


def command_pattern() -> re.Pattern[str]:
    """Matches a command in backticks, or a program's name followed by one of the subcommands in the command reference."""
    known = set(re.findall(r"(?m)^#+ ((?:sigyn|logq|logship) [a-z-]+)", Path(ROOT, "docs/reference/commands.md").read_text()))
    return re.compile(rf"(?<=`)(?:sigyn|logq|logship) [^`]+|\b(?:{'|'.join(sorted(known))})\b[^`),;]*")


def find(root: Path = SOURCES) -> list[Advice]:
    advice, pattern = [], command_pattern()
    for path in sorted(root.rglob("*.swift")):
        name, code = str(path.relative_to(root)), path.read_text()
        has_flags = name.split("/")[1] in STORE_MODULES
        if any(part in name for part in REFERENCES) or not (has_flags or pattern.search(code)):
            continue
        for text in literals(code):
            commands = [command.split(HOLE)[0].strip() for command in pattern.findall(text)]
            flags = FLAG.findall(pattern.sub("", text)) if has_flags else []
            advice += [Advice(name, text, command) for command in commands + flags]
    return advice


def problems(followed: list[tuple[str, str]]) -> list[str]:
    """Compares the sources with the messages and commands that scenarios have followed."""
    advice = find()
    untested = [each for each in advice if not any(each.is_in(message) and each.command in command for message, command in followed)]
    return [f"no scenario follows {each}" for each in untested if not any(each.is_exempt(part) for part in EXEMPT)] + [
        f"no literal has the exempt text \"{part}\"" for part in EXEMPT if not any(each.is_exempt(part) for each in untested)]
