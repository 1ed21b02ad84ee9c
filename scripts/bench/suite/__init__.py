"""The parts of ../bench.py.

    dataset, queries        the corpus; the queries in LogQL and LogsQL
    protocol, checks        requests and responses of both APIs; their comparison with the corpus's truth
    target, peers, meter    a store's process; Loki and VictoriaLogs; CPU, memory and disk usage
    phases                  the order of measurements for one store
    ingest, query_runs      the measurements of pushes and of queries
    baselines               cat, rg and zstd on the raw files
    results, report         the results file and its verdict; Markdown tables
"""
