"""A new stack joins lines, and an upgrade does not change that."""

from aws_stack.account import AccountTest, guide_command
from client import Client
from installing.joining import joins_lines


class JoiningTest(AccountTest):
    def launch_node(self):
        return self.write_start_log("Test push: passed")

    def forget_the_parameter(self):
        """A stack of 0.7.0 lacks it."""
        del self.stack.parameters["JoinLines"]

    def archive_joins(self):
        secrets = self.cloud.client("secretsmanager")
        archive = secrets.get_secret_value(SecretId=self.stack.parameters["Configuration"])
        self.write("archive", archive["SecretString"])
        return "parameters/JoinLines" in self.shell("base64 -d archive | tar -tz")

    def test_one_node(self):
        self.deploy("", self.launch_node)
        self.assertTrue(self.archive_joins())
        self.deploy("upgrade", self.launch_node)
        self.assertTrue(self.archive_joins())

        self.forget_the_parameter()
        self.assertIn("deploy upgrade", self.deploy("JoinLines=true", status=1))
        self.deploy("upgrade", self.launch_node)
        self.assertFalse(self.archive_joins())
        self.deploy("JoinLines=true", lambda: True)
        self.assertTrue(self.archive_joins())

    def cluster_joins(self):
        return joins_lines(Client(self.first.url, self.first.tokens["admin"]))

    def replace_cluster(self):
        self.first.stop()
        self.shell("rm -r first task")
        logs = self.cloud.client("logs")
        logs.delete_log_stream(logGroupName=self.resources["NodeLogs"], logStreamName="task")
        return self.launch_cluster()

    def test_a_cluster(self):
        self.add_private_subnets()
        self.deploy(guide_command("--cluster"), self.launch_cluster)
        self.assertTrue(self.cluster_joins())
        self.forget_the_parameter()
        self.deploy("upgrade", self.replace_cluster)
        self.assertFalse(self.cluster_joins())
