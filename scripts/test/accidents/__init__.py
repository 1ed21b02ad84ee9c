"""Black-box tests of recovery: operator mistakes and damage, followed by the commands of docs/how-to/recovery.md.

    test_rounds             `make accidents`
    test_safeguards         `make check SUITE=safeguards`
    plan, playing           derive a round's steps from its seed; play it on a store of its own
    kinds/, round           the accidents and their recovery; what they have in common
    workload, ledger        pushes, queries and delete requests; the oracle that judges the responses
    deployment, node        the nodes and storage of one store; one server process
    runbook, objects        the commands of the manual; stored objects, read without Sigyn
    shim                    a wrong clock, a full disk and failing deletions

S3 and DynamoDB are those of scripts/lib/fake_aws.py.
"""
