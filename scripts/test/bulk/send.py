"""Sends the actions on stdin with Elasticsearch's Python client, and prints each item's result."""

import json
import sys

from elasticsearch import Elasticsearch, helpers

client = Elasticsearch(sys.argv[1], http_compress=True)
assert client.ping()
assert client.info()["version"]["number"]
assert client.cluster.health()["status"] == "green"
assert client.indices.exists_index_template(name="logs")
assert client.indices.put_index_template(name="logs", index_patterns=["logs-*"])["acknowledged"]
json.dump(list(helpers.streaming_bulk(client, json.load(sys.stdin), chunk_size=4, raise_on_error=False)), sys.stdout)
