"""The parts of ../bench.py.

    dataset, queries        the corpus; the queries in LogQL and LogsQL
    protocol, checks        requests and responses of both APIs; their comparison with the corpus's truth
    meter                   anonymous memory, disk usage, and the CPU of other processes
    phases                  the order of measurements for one store
    ingest, query_runs      the measurements of pushes and of queries
    metadata                the measurements of lines with structured metadata
    baselines               cat, rg and zstd on the raw files
    results, report         the results file and its verdict; Markdown tables
"""
