"""Ordinary but awkward logs, and the queries that Grafana sends: Sigyn compared with Loki and VictoriaLogs.

    __main__                the command `make bench SUITE=shapes`
    model, generators       entries, queries and shapes; the thirteen shapes
    queries, pushes         the queries of a shape; its push bodies
    clients, peers          the requests to Sigyn and Loki's API; those to Loki and VictoriaLogs
    measurement, report     the phases for one store; the comparison and the verdict

The same seed and size give the same entries.
"""
