"""The files that the one-node stack writes for its programs."""

import json
import secrets
import shutil
import sys
from pathlib import Path

import yaml

from harness import ProcessTest
from server_process import ROOT

PARAMETERS = {
    "RetentionPeriod": "30d",
    "AlbLogBucket": "acme-logs",
    "LogGroups": "",
    "CloudWatchMetrics": "",
}
STACK = {
    "BUCKET": "store",
    "TABLE": "",
    "DOMAIN": "",
    "TOPIC": "arn:aws:sns:us-east-1:123456789012:alerts",
    "QUEUE": "http://127.0.0.1:1/123456789012/files",
    "URL": "http://127.0.0.1:3100",
    "LOCAL_URL": "http://127.0.0.1:3100",
    "AGENT_ADDRESS": "127.0.0.1:9080",
}


class NodeFilesTest(ProcessTest):
    def render(self, receivers, more_files=None):
        files = {f"given/parameters/{name}": value for name, value in PARAMETERS.items()}
        files["given/files/receivers.yaml"] = json.dumps(receivers)
        files |= more_files or {}
        for name in "logship/push", "sigyn/node", "sigyn/push", "sigyn/read", "sigyn/admin":
            files[f"{name}-token"] = secrets.token_hex(24)
        for name, text in files.items():
            (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
            self.write(name, text)
        release = self.directory / "release"
        shutil.copytree(Path(ROOT, "packaging/aws/node"), release / "node")
        shutil.copytree(Path(ROOT, "config/rules"), release / "rules/fake")
        self.run_program(sys.executable, release / "node/render.py", status=0, **STACK)

    def check(self, status):
        self.fake_aws()
        settings = (self.directory / "sigyn/sigyn.yaml").read_text()
        for home in "/etc/", "/srv/":
            settings = settings.replace(home, f"{self.directory}/")
        command = "sigyn", "check", "--config", self.write("sigyn.yaml", settings)
        result = self.run_program(*command, status=status, AWS_REGION="us-east-1")
        return result.stdout + result.stderr

    def test_the_check_accepts_a_receiver(self):
        self.render({"chats": [{"name": "team", "form": "slack", "url": "http://127.0.0.1:1/"}]})
        self.check(status=0)

    def test_the_check_rejects_a_mistyped_key_of_a_receiver(self):
        self.render({"chats": [{"name": "team", "form": "slack", "uri": "http://127.0.0.1:1/"}]})
        self.assertIn("uri", self.check(status=1))

    def test_only_aws_logs_are_taken_from_the_buckets(self):
        self.render({})
        agent = yaml.safe_load((self.directory / "logship/logship.yaml").read_text())
        self.assertEqual([source["objects"] for source in agent["sources"]], ["aws_logs"])
