"""A deterministic generator of log corpora, with the exact results of the benchmark's queries.

    nginx-json   JSON access logs with 22 fields                 job="nginx"
    app-logfmt   logfmt service logs, trace ids, stack traces    job="app"
    mixed-text   free text from templates                        job="mixed"
    alb          AWS ALB access logs                             job="alb"

A corpus is a directory:

    raw/KIND.log          the lines in time order, for rg and zstd
    push-proto.bin/.idx   Snappy-compressed protobuf push bodies with 1 MiB of lines each, in arrival order
    push-json.bin/.idx    gzipped JSON push bodies of the start of the corpus
    manifest.json         parameters, streams and sizes
    truth.json            the expected query results

The same parameters give the same bytes.
"""
from .generation import Manifest, generate
from .parameters import Parameters, parse_size
from .truth import Truth

__all__ = ["Manifest", "Parameters", "Truth", "generate", "parse_size"]
