"""A corpus on disk."""
import contextlib
import json
from dataclasses import dataclass
from pathlib import Path

from corpus import Manifest, Parameters, Truth, generate
from corpus.parameters import VERSION

from .results import log


@dataclass(frozen=True)
class Dataset:
    directory: Path
    manifest: Manifest
    truth: Truth

    @staticmethod
    def load(directory: Path) -> "Dataset":
        return Dataset(directory, json.loads((directory / "manifest.json").read_text()), json.loads((directory / "truth.json").read_text()))

    @staticmethod
    def prepare(directory: Path, parameters: Parameters) -> "Dataset":
        """Generates the corpus, unless the directory has one of the current version."""
        with contextlib.suppress(OSError, ValueError):
            if (dataset := Dataset.load(directory)).manifest["version"] == VERSION:
                return dataset
        log(f"generating {directory}")
        generate(directory, parameters, log)
        return Dataset.load(directory)
