"""Ordinary but awkward logs, and the queries that Grafana sends: Sigyn compared with Loki and VictoriaLogs.

    __main__                the command `make bench SUITE=shapes`
    model, generators       entries, queries and shapes; the thirteen shapes
    queries, pushes         the queries of a shape; its push bodies
    stores, peers           Sigyn and Loki's API; Loki and VictoriaLogs
    measurement, report     the phases for one store; the comparison and the verdict

The same seed and size give the same entries, and the recorded results in ../peers depend on that.
"""
