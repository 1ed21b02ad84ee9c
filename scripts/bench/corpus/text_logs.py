"""The kind mixed-text: sample lines whose times, numbers and addresses are drawn again."""
import re
from collections.abc import Iterator, Mapping, Sequence

from push_encoding import SECOND

from .context import TIME_FORMATS, Batch, Context, Slice, formatted_time
from .parameters import RARE_SUBSTRING, TEXT
from .samples import Sample
from .sampling import weighted, zipf

TIME_SLOTS = {*TIME_FORMATS, "sec", "ms"}
HEADER_VARIABLE = re.compile(r"\{(\w+)\}")
CONTENT_VARIABLE = re.compile(
    r"(?P<ip>\b(?:\d{1,3}\.){3}\d{1,3}\b)|0x[0-9a-fA-F]{4,}|\b(?=[0-9a-f]*\d)(?=[0-9a-f]*[a-f])[0-9a-f]{8,}\b|\d{2,}")

# A format with %s, and for each placeholder its values or the name of a time format.
Template = tuple[str, list[Iterator[str] | str]]


def _compile(sample: Sample, context: Context) -> Template:
    names: list[str] = HEADER_VARIABLE.findall(sample.header)
    text, position = HEADER_VARIABLE.sub("%s", sample.header.replace("%", "%%")), 0
    for match in CONTENT_VARIABLE.finditer(sample.content):
        if match[0] in sample.constants:
            continue
        digits = match[0].removeprefix("0x")
        names.append("ip" if match["ip"] else f"d{min(len(digits), 19)}" if match[0].isdigit() else f"hex{len(digits)}")
        text += sample.content[position:match.end() - len(digits)].replace("%", "%%") + "%s"
        position = match.end()
    text += sample.content[position:].replace("%", "%%")
    return text.replace("\n", " "), [name if name in TIME_SLOTS else context.slot(name) for name in names]


def _time_slot(name: str, time: int) -> str:
    if name == "ms":
        return f"{time // 10**6 % 1000:03d}"
    text = formatted_time(time // SECOND, name)
    return f"{text}{time // 1000 % 10**6:06d}" if name == "bgl" else text


class TextLogs:
    def __init__(self, context: Context, samples: Mapping[str, Sequence[Sample]]) -> None:
        self._context, sampler = context, context.sampler
        process_ids = zipf([str(context.random.randrange(100, 32768)) for _ in range(400)], 0.5)
        context.slots |= {"pid": sampler.values(process_ids), "mid": sampler.decimals(6), "big": sampler.decimals(7)}
        self._templates = {app: sampler.values(weighted([_compile(sample, context) for sample in lines], [1] * len(lines)))
                           for app, lines in samples.items()}

    def batch(self, part: Slice) -> Batch:
        streams = self._context.sampler.pick(len(part.times), self._context.streams.pods[TEXT])
        lines = []
        for time, stream in zip(part.times, streams):
            text, slots = next(self._templates[self._context.streams.labels[stream]["app"]])
            lines.append(text % tuple([_time_slot(slot, time) if isinstance(slot, str) else next(slot) for slot in slots]))
        for index, marker in part.markers:
            lines[index] += f" trace={self._context.needle}" if marker == "needle" else f" ref=a7{RARE_SUBSTRING}91"
        return Batch(streams, lines)
