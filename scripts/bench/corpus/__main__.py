"""Writes a corpus:  scripts/setup/python -m corpus --out DIRECTORY [--bytes 300M]"""
import argparse
from pathlib import Path

from .generation import generate
from .loghub import loghub_directory
from .parameters import DEFAULT_MIX, Parameters, parse_duration, parse_mix, parse_size


def main() -> None:
    parser = argparse.ArgumentParser(prog="corpus", description=__doc__)
    parser.add_argument("--out", type=Path, required=True)
    parser.add_argument("--bytes", type=parse_size, default="300M")
    parser.add_argument("--streams", type=int, default=240)
    parser.add_argument("--span", type=parse_duration, default="6h")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--mix", type=parse_mix, default=DEFAULT_MIX, help="default: nginx-json=40,app-logfmt=25,mixed-text=20,alb=15")
    parser.add_argument("--loghub", type=loghub_directory, help="a directory with loghub's samples, as templates of mixed-text")
    parser.add_argument("--json-bytes", type=parse_size, help="bytes of lines that are also encoded as JSON")
    options = parser.parse_args()
    generate(options.out, Parameters(size=options.bytes, streams=options.streams, span=options.span, seed=options.seed, mix=options.mix,
                                     loghub=options.loghub, json_bytes=options.json_bytes))


if __name__ == "__main__":
    main()
