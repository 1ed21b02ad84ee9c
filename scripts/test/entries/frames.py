"""Recognizes stack traces. It shares nothing with the programs, so that it can judge them."""

import re
from collections.abc import Sequence

COLOR = re.compile(r"\x1b\[[0-9;]*m")
PYTHON_FRAME = re.compile(r'\sFile ".+", line \d+')
FRAMES = [
    PYTHON_FRAME,
    re.compile(r"\sat [\w.$/<>`+\[\],|@-]+ ?\(.*\)( ~?\[.*\]| in .+:line \d+)?$"),  # Java, .NET
    re.compile(r"\s{2}at .+:\d+:\d+\)?( \{)?$"),  # Node.js, Rust
    re.compile(r"^\s+\d+: +(0x[0-9a-f]+ - |<?\w+::)"),  # Rust
    re.compile(r"\t\S+\.(go|s):\d+( \+0x[0-9a-f]+.*)?$"),  # Go
    re.compile(r"^\s*(from )?(\S+ \(\S+\) )?\S+:\d+:in [`'][^']+'$"),  # Ruby
    re.compile(r"^#\d+ (\S.*\(\d+\): |\[internal function\]|\{main\})|\] PHP +\d+\. "),  # PHP
    re.compile(r"^\s{4,}(\(.+\) )?\S+\.(exs?|erl):\d+: "),  # Elixir
]


def is_frame(line: str) -> bool:
    plain = COLOR.sub("", line[:2000]).rstrip()
    return any(frame.search(plain) for frame in FRAMES)


def is_orphan(first_line: str) -> bool:
    """Returns true if an entry cannot begin so. Python's syntax errors begin with a place."""
    is_place = PYTHON_FRAME.search(first_line) and ", in " not in first_line
    return is_frame(first_line) and not is_place


def trace_length(lines: Sequence[str]) -> int:
    """Returns the number of an entry's lines up to the end of its last trace, or 0 without one."""
    last = next((index for index in reversed(range(len(lines))) if is_frame(lines[index])), None)
    if last is None:
        return 0
    if PYTHON_FRAME.search(lines[last]):
        # The exception follows the frames.
        unindented = (index for index in range(last + 1, len(lines)) if lines[index][:1].strip())
        last = next(unindented, last)
    return last + 1
