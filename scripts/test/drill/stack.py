"""The server and logship as the one-node stack configures them, and the shop's packaged logship."""

import json
import re
import secrets
import shutil

from client import Client
from drill.host import Host
from drill.installation import PACKAGING, Installation, aws_node_memory
from drill.load_balancer import BUCKET, LoadBalancerAccount
from drill.recipient import Recipient
from manual.pages import ROOT
from server_process import LOOPBACK, free_port

PARAMETERS = {
    "RetentionPeriod": "30d",
    "AlbLogBucket": BUCKET,
    "LogGroups": "",
    "CloudWatchMetrics": "",
}


class StackInstallation(Installation):
    """Only paths and addresses differ from the instance's files."""

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self.account = LoadBalancerAccount()
        self._etc = host.directory("node/etc")
        host.environment |= {
            "AWS_ENDPOINT_URL": self.account.endpoint,
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_REGION": "us-east-1",
            "AWS_ACCESS_KEY_ID": "test",
            "AWS_SECRET_ACCESS_KEY": "secret",
        }

    def close(self) -> None:
        self.account.close()
        super().close()

    def set_up(self, recipient: Recipient) -> Client:
        self._write_inputs(recipient)
        self._render()
        self._unpack()
        shutil.copy(self._etc / "sigyn/sigyn.yaml", self._host.root / "etc/sigyn")
        target = {"url": self.url, "bearer_token_file": str(self._etc / "sigyn/push-token")}
        (self._host.root / "etc/logship/target.yaml").write_text(json.dumps(target))
        self._start("sigyn")
        self._start("logship")
        self._host.start("node-logship", "logship", "run", "-c", self._etc / "logship/logship.yaml")
        token = (self._etc / "sigyn/read-token").read_text()
        self._host.environment |= {"LOKI_ADDR": self.url, "LOKI_BEARER_TOKEN": token}
        return Client(self.url, {"Authorization": f"Bearer {token}"})

    def sender_token(self, name: str) -> str:
        return (self._etc / "sigyn/push-token").read_text()

    def _write_inputs(self, recipient: Recipient) -> None:
        pager = {"name": "pager", "url": recipient.pager_url, "routing_key": "0" * 32}
        receivers = {
            "chats": [{"name": "chat", "form": "slack", "url": recipient.chat_url}],
            "pagerduty": [pager | {"matchers": '{severity=~"page|critical"}'}],
        }
        files = {f"given/parameters/{name}": value for name, value in PARAMETERS.items()}
        files["given/files/receivers.yaml"] = json.dumps(receivers)
        files["given/files/sigyn.yaml"] = f"memory:\n  max: {aws_node_memory()}\n"
        for name in "logship/push", "sigyn/node", "sigyn/push", "sigyn/read", "sigyn/admin":
            files[f"{name}-token"] = secrets.token_hex(24)
        for name, text in files.items():
            (self._etc / name).parent.mkdir(parents=True, exist_ok=True)
            (self._etc / name).write_text(text)

    def _render(self) -> None:
        release = self._host.directory("node/opt")
        shutil.copytree(PACKAGING / "aws/node", release / "node")
        shutil.copytree(ROOT / "config/rules", release / "rules/fake")
        self._host.run(
            *("env", "-C", self._etc, "/usr/bin/python3", release / "node/render.py"),
            BUCKET="store",
            TABLE="",
            DOMAIN="",
            TOPIC="arn:aws:sns:us-east-1:123456789012:alerts",
            QUEUE=f"{self.account.endpoint}/123456789012/files",
            URL=self.url,
            LOCAL_URL=self.url,
            AGENT_ADDRESS=f"{LOOPBACK}:{free_port()}",
        )
        for name in "sigyn", "logship":
            path = self._etc / name / f"{name}.yaml"
            text = re.sub(r"/(etc|srv)/", rf"{self._etc.parent}\g<0>", path.read_text())
            path.write_text(text.replace("0.0.0.0:3100", self._addresses["sigyn"]))
