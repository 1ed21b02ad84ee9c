"""`| fingerprint variant`: different bugs are different groups, and one bug is one.

errors/variants.txt has a paragraph for each error. `«a|b»` are values of that error, `«!a|b»` make
different errors, and `PYTHON` stands for a traceback. errors/variant-pins.txt has their variants.
"""

import json
import re
import time
from pathlib import Path

from client import MINUTE
from sharing.users import SharingTest, User

SAMPLES = Path(__file__).parent / "errors"
TRACEBACK = (
    'Traceback (most recent call last):\n  File "/app/cart/views.py", line 3, in get\n    run()\n'
)


def composed_errors() -> list[list[str]]:
    """Returns the entries of each error."""
    errors = []
    for paragraph in (SAMPLES / "variants.txt").read_text().split("\n\n"):
        lines = paragraph.splitlines()
        if choice := re.fullmatch(r"(.*)«!?(.*)»(.*)", lines[0]):
            lines = [choice[1] + value + choice[3] for value in choice[2].split("|")]
        lines = [line.replace("␊", "\n").replace("PYTHON ", TRACEBACK) for line in lines]
        errors += [[line] for line in lines] if "«!" in paragraph else [lines]
    return errors


def recorded_errors() -> list[list[str]]:
    """Returns the entries of each error of real runtimes, from two releases."""
    errors: dict[str, list[str]] = {}
    for sample in map(json.loads, (SAMPLES / "tracebacks.jsonl").read_text().splitlines()):
        errors.setdefault(sample["error"], []).append(sample["line"])
    # Nothing shows that their `ann` and `bob` are data, so only a flood of them folds.
    del errors["dotnet uncaught"], errors["ruby price"], errors["php uncaught"]
    return list(errors.values())


class VariantsTest(SharingTest):
    def start(self) -> None:
        self.has_tenants = False
        self.set_credentials()
        self.client = User(self.node())

    def variants(self, lines: list[str], metadata: list[dict[str, str]] | None = None) -> list[str]:
        start = time.time_ns() - MINUTE
        labels = {"service_name": str(start)}
        entries = [
            (start + index, labels, line, metadata[index] if metadata else {})
            for index, line in enumerate(lines)
        ]
        self.client.push(entries).checked("the push")
        found = self.client.entries(f'{{service_name="{start}"}} | fingerprint variant')
        return [labels["error_variant"] for _, labels, _ in found]

    def test_groups_and_their_pinned_variants(self) -> None:
        """Silences and links contain variants: add pins, but never change a released one."""
        self.start()
        errors = recorded_errors() + composed_errors()
        variants = iter(self.variants([line for lines in errors for line in lines]))
        pins = (SAMPLES / "variant-pins.txt").read_text().split()
        self.assertEqual(len(set(pins)), len(errors))
        for lines, pin in zip(errors, pins, strict=True):
            with self.subTest(lines[0][-200:]):
                self.assertEqual({next(variants) for _ in lines}, {pin})

    def test_a_trace_has_one_variant_in_any_envelope(self) -> None:
        self.start()
        traces = [lines[0] for lines in composed_errors() if lines[0].startswith(("Trace", "java"))]
        expected = self.variants(traces)
        for envelope in ('{"message": "failed", "exc_info": %s}', "level=error msg=no trace=%s"):
            lines = [envelope % json.dumps(trace) for trace in traces]
            self.assertEqual(self.variants(lines), expected)
        metadata = [{"exception_stacktrace": trace} for trace in traces]
        self.assertEqual(self.variants(["failed"] * len(traces), metadata), expected)
