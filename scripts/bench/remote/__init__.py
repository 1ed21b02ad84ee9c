"""Sigyn on object storage with latency, and as a cluster.

    __main__            the command `make bench SUITE=remote`
    lab, lines          nodes on an in-memory S3 and DynamoDB; the log lines
    figures             options, and statistics of the requests to S3 and DynamoDB
    segments            the parts cold and large
    catalog, cluster    the parts catalog and idle; scale and push
"""
