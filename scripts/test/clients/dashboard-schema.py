"""Holds dashboards against the schema that Grafana publishes as the package grafana-foundation-sdk:  dashboard-schema.py FILE...

A file is read into the schema's classes and written again. What is not there afterwards, or differs, is no property of a dashboard, a panel or a
query of its data source. Queries of CloudWatch, which no test can ask, must name all that a metric needs. Exit status 1 with a line for each mistake.
"""
import json
import sys

from grafana_foundation_sdk.cog.encoder import JSONEncoder
from grafana_foundation_sdk.cog.plugins import register_default_plugins
from grafana_foundation_sdk.models.dashboard import Dashboard


def differences(ours, theirs, path=""):
    if isinstance(ours, dict) and isinstance(theirs, dict):
        for key, value in ours.items():
            if key in theirs:
                yield from differences(value, theirs[key], "%s.%s" % (path, key))
            else:
                yield "%s.%s is not in the schema" % (path, key)
    elif isinstance(ours, list) and isinstance(theirs, list) and len(ours) == len(theirs):
        for number, pair in enumerate(zip(ours, theirs)):
            yield from differences(*pair, "%s[%d]" % (path, number))
    elif ours != theirs:
        yield "%s is %r, and %r when read by the schema" % (path, ours, theirs)


def metrics(dashboard):
    """What queries of CloudWatch lack."""
    for panel in dashboard["panels"]:
        for target in panel.get("targets", []):
            if target["datasource"]["type"] == "cloudwatch":
                for name in ("region", "namespace", "metricName", "statistic", "dimensions", "period"):
                    if not target.get(name):
                        yield "%s: a query without %s" % (panel["title"], name)


register_default_plugins()
wrong = 0
for file in sys.argv[1:]:
    with open(file) as text:
        made = json.load(text)
    read = json.loads(JSONEncoder().encode(Dashboard.from_json(made)))
    for sentence in [*differences(made, read), *metrics(made)]:
        print("%s: %s" % (file, sentence))
        wrong += 1
sys.exit(1 if wrong else 0)
