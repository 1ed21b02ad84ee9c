"""logship takes from buckets and log groups what was meant, and takes it once."""

import gzip
import time
from datetime import UTC, datetime, timedelta

from aws_stack.account import AccountTest
from aws_stack.names import REGION
from server_process import ServerProcess


class SourcesTest(AccountTest):
    def setUp(self) -> None:
        super().setUp()
        self.server = self.serve(settings={"limits.reject_old_samples": "false"})

    def ship(self, state: str, **source: object) -> ServerProcess:
        config = {
            "state_dir": state,
            "targets": [{"url": self.server.url}],
            "sources": [{"name": "aws", "poll": "100ms", "labels": {"app": "shop"}, **source}],
        }
        path = self.write("logship.yaml", config)
        return self.spawn(state, "logship", "run", "-c", path, AWS_REGION=REGION)

    def lines(self) -> list[str]:
        return self.server.lines('{app="shop"}', since="29d")

    def put(self, key: str, days_ago: float) -> None:
        self.s3.put_object(Bucket="acme-logs", Key=key, Body=gzip.compress(key.encode()))
        stored = self.cloud.backend("s3", "aws").get_object("acme-logs", key)
        stored.last_modified -= timedelta(days=days_ago)

    def test_start_from_exceeds_the_look_back_and_a_dump_is_skipped(self) -> None:
        self.put("backups/shop.sql.gz", 3)
        for copy in "shop.sql.2027-01-01.gz", "terraform.tfstate.backup", ".env.production":
            self.put(f"copies/{copy}", 2)
        for date in "-20270101", "_2027-01-01", ".20270101T030000Z", ".2027-01-01T03:00+01:00":
            self.put(f"copies/shop.sql{date}.gz", 2)
        keys = [f"{day}.log.gz" for day in range(24, -1, -1)]
        for day, key in enumerate(reversed(keys)):
            self.put(key, day + 0.1)
        agent = self.ship("state", type="s3", bucket="acme-logs", start_from="20d")
        self.until(self.lines, equals=keys[-20:])
        self.assertIn("backups/shop.sql.gz", agent.log.read_text())
        state = self.directory / "state/aws.objects.json"
        self.until(lambda: state.exists() and "catching_up" not in state.read_text())

    def test_start_from_expands_dated_prefixes_beyond_the_look_back(self) -> None:
        keys = []
        for day in range(24, -1, -1):
            written = datetime.now(UTC) - timedelta(days=day + 0.1)
            keys.append(f"web/{written:%Y/%m/%d}/{day}.log.gz")
            self.put(keys[-1], day + 0.1)
        prefixes = ["web/{yyyy}/{MM}/{dd}/"]
        self.ship("state", type="s3", bucket="acme-logs", prefixes=prefixes, start_from="20d")
        self.until(self.lines, equals=keys[-20:])

    def test_aws_logs_excludes_every_other_name(self) -> None:
        self.put("exports/patients.csv.gz", 1)
        expected = [line.rstrip() for line in reversed(self.deliver_alb_file())]
        self.ship("state", type="s3", bucket="acme-logs", objects="aws_logs")
        self.until(self.lines, equals=expected)

    def test_a_log_group_that_is_read_again_doubles_no_line(self) -> None:
        logs = self.cloud.client("logs")
        stream = {"logGroupName": "postgresql", "logStreamName": "main"}
        logs.create_log_group(logGroupName="postgresql")
        logs.create_log_stream(**stream)
        second = int(time.time()) - 2
        header = f"{datetime.fromtimestamp(second, UTC):%F %T} UTC::@:[7]:LOG:  "
        written = []

        def log(message: str) -> None:
            written.append(header + message)
            event = {"timestamp": second * 1000 + len(written), "message": written[-1]}
            logs.put_log_events(**stream, logEvents=[event])
            self.until(lambda: written[-1] in self.lines())

        source = {"type": "cloudwatch", "groups": ["postgresql"], "detect": True}
        agent = self.ship("lost", **source)
        log("checkpoint starting")
        log("checkpoint complete")
        agent.stop(kill=True)
        self.ship("new", **source)
        log("autovacuum")
        self.assertEqual(self.lines(), written)
