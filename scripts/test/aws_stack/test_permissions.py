"""The node may read a new source before it starts that source."""

from aws_stack.account import AccountTest

READING = {"logs:FilterLogEvents", "cloudwatch:GetMetricData"}


class PermissionsTest(AccountTest):
    def setUp(self):
        super().setUp()
        self.permitted_at_apply = []
        self.deploy("", lambda: self.write_start_log("Test push: passed"))

    def permitted(self):
        """Returns the role's actions for CloudWatch, and the other buckets that it may read."""
        found = set()
        for policy in self.properties("NodeRole")["Policies"]:
            for statement in filter(None, policy["PolicyDocument"]["Statement"]):
                found |= READING.intersection(statement["Action"])
                found |= {"arn:aws:s3:::acme-logs"}.intersection(statement["Resource"])
        return found

    def run_on_node(self, command):
        if "--check" not in command:
            self.permitted_at_apply.append(self.permitted())
        return super().run_on_node(command)

    def change(self, arguments):
        return self.deploy(arguments, lambda: True)

    def test_log_groups_and_metrics(self):
        self.change("'LogGroups=/aws/lambda/*'")
        self.assertIn("logs:FilterLogEvents", self.permitted_at_apply.pop())
        self.assertEqual(self.permitted(), {"logs:FilterLogEvents"})
        self.assertNotIn("Permitting", self.change("LogGroups=/aws/lambda/idle"))
        self.change("LogGroups= CloudWatchMetrics=rds")
        self.assertEqual(self.permitted_at_apply.pop(), READING)
        self.assertEqual(self.permitted(), {"cloudwatch:GetMetricData"})

    def test_a_bucket(self):
        (self.directory / "files").mkdir()
        self.write("files/logship.yaml", {"sources": [{"type": "s3", "bucket": "acme-logs"}]})
        self.change("--config-dir files")
        self.assertEqual(self.permitted_at_apply, [{"arn:aws:s3:::acme-logs"}])

    def test_nothing_is_applied_if_the_role_cannot_change(self):
        output = self.deploy("'LogGroups=/aws/lambda/*'", lambda: False, status=1)
        self.assertIn("cannot change the node's role", output)
        self.assertEqual(self.permitted_at_apply, [])
