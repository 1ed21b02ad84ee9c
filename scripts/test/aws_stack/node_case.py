"""The base of tests that run the one-node stack's instance."""

import subprocess

from aws_stack.account import AccountTest
from aws_stack.instance import Instance
from node import BINARIES
from server_process import LOOPBACK, ROOT, request

URL = f"http://{LOOPBACK}:3100"


class NodeCase(AccountTest):
    def setUp(self):
        self.assertEqual(
            subprocess.check_output(["ip", "route"]),
            b"",
            "the server listens on all addresses: use make check SUITE=stack",
        )
        super().setUp()
        subprocess.run(
            [
                f"{ROOT}/packaging/bundle",
                BINARIES,
                self.directory / "package",
                "sigyn",
                "logq",
                "logship",
            ],
            check=True,
        )
        self.instance, self.orders, self.alb_lines = None, [], []

    def replace_instance(self):
        if self.instance:
            self.instance.terminate()
        self.instance = Instance(self)
        return self.instance.signal == "SUCCESS"

    def token(self, name):
        return self.cloud.client("secretsmanager").get_secret_value(
            SecretId=self.resources[f"{name}Token"]
        )["SecretString"]

    def call(self, method, path, body=None, url=URL):
        return (
            request(url, method, path, body, {"Authorization": f"Bearer {self.token('Admin')}"})
            .checked(path)
            .decode()
        )

    def search(self, query, url=URL):
        return self.run_program(
            "logq",
            "query",
            query,
            "--since",
            "3h",
            "--limit",
            "5000",
            "--tls-skip-verify",
            LOKI_ADDR=url,
            LOKI_BEARER_TOKEN=self.token("Read"),
        ).stdout

    def run_on_node(self, command):
        return self.instance.execute(command)

    def keep_instance(self):
        """CloudFormation replaces the instance only for a changed launch template."""
        launch_template = self.properties("LaunchTemplate")["LaunchTemplateData"]
        self.assertEqual(launch_template, self.instance.launch_template)
        self.instance.update_role()
        return True
