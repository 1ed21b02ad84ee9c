"""What Elasticsearch's Python client and rsyslog send to `_bulk` is what is stored. They come from scripts/test/clients/install."""

import json
import time
from pathlib import Path

from harness import ProcessTest, installed
from server_process import LOOPBACK, ROOT

CLIENTS = Path(ROOT) / ".clients"
LINES = ["plain", 'quotes " and \\ backslash', "ünïcödé 日本 😀", '{"json": [1, 2]}', "x" * 5000, "<a & b>"]
RSYSLOG = """
global(workDirectory="{directory}")
module(load="imfile" mode="polling" pollingInterval="1")
module(load="omelasticsearch")
input(type="imfile" file="{directory}/input.log" tag="shop" severity="err")
template(name="ecs" type="list" option.jsonf="on") {{
  property(outname="@timestamp" name="timereported" dateFormat="rfc3339" format="jsonf")
  property(outname="message" name="msg" format="jsonf")
  property(outname="service.name" name="syslogtag" format="jsonf")
  property(outname="log.level" name="syslogseverity-text" format="jsonf")
}}
if $inputname == "imfile" then action(
  type="omelasticsearch" server="{url}/elasticsearch" template="ecs" searchIndex="syslog" bulkmode="on"
  errorFile="{directory}/errors.json" action.resumeRetryCount="-1")
"""


class ClientTests(ProcessTest):
    @classmethod
    def setUpClass(cls):
        installed("test/clients/install")

    def setUp(self):
        super().setUp()
        self.server = self.serve({"retention": {"period": "30d"}})

    def test_python_client(self):
        start = int(time.time() - 60) * 1000 + 1
        fields = {"_index": "shop", "service": {"name": "cart"}, "log": {"level": "WARN"}, "user": {"id": 7}}
        good = [{**fields, "@timestamp": start + number, "message": line} for number, line in enumerate(LINES)]
        old = {**fields, "@timestamp": "2001-01-01T00:00:00Z", "message": "too old"}
        deletion = {"_op_type": "delete", "_index": "shop", "_id": "1"}
        command = [Path(ROOT, ".venv/bin/python"), Path(__file__).with_name("send.py"), f"{self.server.url}/elasticsearch"]
        actions = json.dumps([good[0], old, deletion, *good[1:]])
        results = json.loads(self.run_program(*command, status=0, stdin=actions).stdout)
        self.assertEqual([is_stored for is_stored, _ in results], [True, False, False] + [True] * (len(LINES) - 1))
        self.assertEqual((results[2][1]["delete"]["_index"], results[2][1]["delete"]["_id"]), ("shop", "1"))
        self.assertEqual(results[1][1]["index"]["error"]["type"], "greater_than_max_sample_age")
        labels = {"index": "shop", "service_name": "cart", "log_level": "WARN", "user_id": "7", "detected_level": "warn"}
        expected = [((start + number) * 10**6, labels, line) for number, line in enumerate(LINES)]
        self.assertEqual(self.server.entries('{index="shop"}'), expected)
        logged = ("push rejected", f"client={LOOPBACK}", "reason=greater_than_max_sample_age", "tenant=fake", "elasticsearch-py")
        self.until(lambda: all(text in self.server.log.read_text() for text in logged))

    def test_rsyslog(self):
        (self.directory / "input.log").write_text("".join(f"{line}\n" for line in LINES), encoding="utf-8")
        configuration = self.directory / "rsyslog.conf"
        configuration.write_text(RSYSLOG.format(directory=self.directory, url=self.server.url))
        root = CLIENTS / "rsyslog"
        libraries = next(root.glob("usr/lib/*-linux-gnu"))
        command = [root / "usr/sbin/rsyslogd", "-n", "-iNONE", "-f", configuration, "-M", libraries / "rsyslog"]
        shipper = self.spawn("rsyslog", *command, LD_LIBRARY_PATH=str(libraries))
        self.until(lambda: shipper.process.poll() is not None or len(self.server.entries('{index="syslog"}')) >= len(LINES))
        shipper.stop()
        labels = {"index": "syslog", "service_name": "shop", "log_level": "err", "detected_level": "error"}
        self.assertCountEqual([entry[1:] for entry in self.server.entries('{index="syslog"}')], [(labels, line) for line in LINES])
        self.assertFalse((self.directory / "errors.json").exists())
