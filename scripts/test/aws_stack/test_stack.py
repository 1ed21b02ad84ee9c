"""The cluster of docs/how-to/aws-stack.md, then what ECS and Lambda would do with the stack: from an ALB log file to a notification."""
import hashlib
import json
import queue
import re
import time
from pathlib import Path

from aws_stack.account import TOOLS, AccountTest, guide_command
from aws_stack.names import ACCOUNT, REGION
from harness import ProcessTest
from listener import Handler, Listener
from server_process import LOOPBACK, PATIENCE, ROOT, request


class TemplateTest(ProcessTest):
    def test_templates_pass_cfn_lint(self):
        self.run_program(TOOLS / "cfn-lint", *Path(ROOT, "config/aws").glob("*.yaml"), status=0)

    def test_the_build_context_has_the_sources_and_no_configuration(self):
        needed = self.shell(f"cd {ROOT} && find Makefile Package.swift Plugins Sources config/rules docs -type f ! -name '.*'")
        needed += self.shell(f"grep -rhoP '#embed .([.][.]/){{3}}\\K[^\"]*' {ROOT}/Sources")
        private = ["tls.pem", "receivers.yaml", ".env", "sigyn/client-secret", "config/sigyn.yaml", "config/rules/own.yaml",
                   "packaging/aws/token", "docs/tls.key", "Sources/.env"]
        listed = self.run_program(f"{ROOT}/packaging/list-context", stdin=needed + "\n".join(private), status=0)
        self.assertEqual(listed.stdout, needed)

    def test_the_manual_has_the_costs_that_the_command_shows(self):
        manual = Path(ROOT, "docs/how-to/capacity.md").read_text()
        totals = []
        for gb, size in (1, "small"), (2, "small"), (5, "small"), (20, "small"), (50, "medium"):
            estimate = self.shell(f"awk -f {ROOT}/packaging/aws/cost.awk -v kind=node -v gb={gb} -v type=t3.{size} "
                                  "-v secrets=4 -v retention=30d")
            totals.append(round(float(re.search(r"total +(\S+)", estimate)[1])))
        self.assertIn(" | ".join(f"${total}" for total in totals), manual.replace("*", ""))


class StackTest(AccountTest):
    def create_stack(self):
        self.key = self.cloud.client("kms").create_key()["KeyMetadata"]["Arn"]
        self.add_private_subnets()
        self.write("config", "limits: {max_query_series: 4321}")
        self.write("overrides", "overrides: {fake: {max_entries_limit_per_query: 1234}}")
        self.write("credentials", f"credentials:\n  - token: own\n    token_sha256: {hashlib.sha256(b'own').hexdigest()}\n"
                                  "    rights:\n      - admin")
        output = self.deploy(f"{guide_command('--cluster')} KmsKeyArn={self.key} StorageClass=INTELLIGENT_TIERING "
                             "CloudWatchMetrics=rds,ec2 WalObjectInterval=300ms "
                             "--config config --overrides overrides --credentials credentials", self.launch_cluster)
        self.assertIn("Test push: passed", output)
        own = {"Authorization": "Bearer own"}
        settings = request(self.first.url, "GET", "/config", None, own).text
        for setting in "max_query_series.*4321", "object_interval.*300ms":
            self.assertRegex(settings, setting)
        path = '/loki/api/v1/query_range?query={job="a"}&limit=2000'
        self.assert_response(request(self.first.url, "GET", path, None, own), 400, "1234")

    def check_metrics_task(self, node):
        self.cloud.client("cloudwatch").put_metric_data(Namespace="AWS/EC2", MetricData=[{
            "MetricName": "CPUUtilization", "Dimensions": [{"Name": "InstanceId", "Value": "i-1"}], "Value": 42,
            "Timestamp": time.time() - 360}])
        command, variables = self.container("MetricsTask", "metrics")
        self.spawn("metrics", *command, **variables | {"SIGYN_URL": node.url})
        path = "/prometheus/api/v1/query?query=aws_ec2_cpu_utilization_average"
        self.until(lambda: '"42"' in request(node.url, "GET", path, None, node.tokens["read"]).text)

    def invoke_function(self, url):
        """Does the work of the event source mapping, which moto would do with Docker, and returns the function's response."""
        sqs, events, responses = self.cloud.client("sqs", self.resources["FunctionRole"]), queue.Queue(), queue.Queue()
        messages = sqs.receive_message(QueueUrl=self.resources["Queue"], MaxNumberOfMessages=10)["Messages"]
        events.put({"Records": [{"eventSource": "aws:sqs", "messageId": one["MessageId"], "body": one["Body"]} for one in messages]})

        class RuntimeAPI(Handler):
            def do_GET(self):
                body = json.dumps(events.get()).encode()
                self.send_response(200)
                self.send_header("Lambda-Runtime-Aws-Request-Id", "1")
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def do_POST(self):
                responses.put(json.loads(self.body()))
                self.reply(202)

        runtime = self.closing(Listener(LOOPBACK, RuntimeAPI))
        configuration = self.cloud.client("lambda").get_function_configuration(FunctionName=self.resources["Function"])
        variables = configuration["Environment"]["Variables"]
        variables["WRITE_ADDRESS"] = re.sub("^http://[^/]*", url, variables["WRITE_ADDRESS"])
        variables |= self.cloud.environment(self.resources["FunctionRole"])
        variables |= {"AWS_REGION": REGION, "AWS_LAMBDA_RUNTIME_API": runtime.address}
        self.spawn("function", "logship", "lambda", **variables)
        response = responses.get(timeout=PATIENCE)
        for message in messages:
            sqs.delete_message(QueueUrl=self.resources["Queue"], ReceiptHandle=message["ReceiptHandle"])
        return response

    def test_from_a_log_file_to_a_notification(self):
        self.create_stack()
        s3, functions = self.s3, self.cloud.client("lambda")
        [mapping] = functions.list_event_source_mappings()["EventSourceMappings"]
        self.assertEqual(mapping["EventSourceArn"].rpartition(":")[2], self.resources["Queue"].rpartition("/")[2])
        # Otherwise moto would run the function itself, with Docker.
        self.cloud.backend("sqs").queues[self.resources["Queue"].rpartition("/")[2]].lambda_event_source_mappings.clear()
        received = self.subscribe()

        first = self.first
        for token, path, status in [(None, "labels", 401), ("push", "labels", 403), ("read", "labels", 200), ("read", "delete", 403)]:
            method = "POST" if path == "delete" else "GET"
            self.assertEqual(request(first.url, method, f"/loki/api/v1/{path}", None, first.tokens.get(token)).status, status, token)

        lines = self.deliver_alb_file()
        response = self.invoke_function(first.url)
        self.assertEqual((response["batchItemFailures"], response["records"]["delivered"]), ([], 99), response)

        # A deployment replaces the node and its disk.
        second = self.start_node("second")
        first.stop()
        self.assertEqual(first.process.returncode, 0)
        found = self.run_program("logq", "query", '{job="aws_alb"}', "--since", "1h", LOKI_ADDR=second.url, LOKI_BEARER_TOKEN="own").stdout
        self.assertEqual(sorted(found.splitlines(keepends=True)), sorted(lines))

        self.check_metrics_task(second)

        # NewError fires too, since this log has only errors.
        self.until(lambda: "LoadBalancerErrors: lb=shop: failure rate is 100 %" in received())

        request(second.url, "POST", "/flush", None, second.tokens["admin"]).checked("the flush")
        stored = [s3.head_object(Bucket=self.resources["Bucket"], Key=entry["Key"]) | entry
                  for entry in s3.list_objects_v2(Bucket=self.resources["Bucket"])["Contents"]]
        self.assertEqual({entry.get("SSEKMSKeyId") for entry in stored}, {self.key})
        self.assertEqual({entry["StorageClass"] for entry in stored if entry["Key"].endswith(".seg")}, {"INTELLIGENT_TIERING"})
        self.assertEqual(self.cloud.denied, set())
        self.assertLessEqual({"sns:Publish", "kms:GenerateDataKey", "dynamodb:PutItem", "secretsmanager:GetSecretValue"},
                             self.cloud.allowed)

        for role, bucket in ("NodeRole", "acme-logs"), ("FunctionRole", self.resources["Bucket"]):
            client = self.cloud.client("s3", self.resources[role])
            self.assertRaises(client.exceptions.ClientError, client.list_objects_v2, Bucket=bucket)
        template = self.stack.template_dict["Resources"]
        self.assertEqual([template[name]["DeletionPolicy"] for name in ("Bucket", "Table")], ["Retain", "Retain"])
        alarm = template["NoHealthyNodeAlarm"]["Properties"]
        self.assertEqual([alarm[key] for key in ("Namespace", "MetricName", "ComparisonOperator", "Threshold", "TreatMissingData")],
                         ["AWS/ApplicationELB", "HealthyHostCount", "LessThanThreshold", 1, "breaching"])
        self.assertEqual([dimension["Name"] for dimension in alarm["Dimensions"]], ["LoadBalancer", "TargetGroup"])
        self.assertEqual(alarm["AlarmActions"], [{"Ref": "Topic"}])


class NodeStackTest(AccountTest):
    """What the instance does is tested by `make check SUITE=stack`."""

    def test_the_default_stack_is_closed_and_costs_under_30_dollars(self):
        queue_arn = f"arn:aws:sqs:{REGION}:{ACCOUNT}:other"
        self.cloud.client("sqs").create_queue(QueueName="other")
        existing = [{"Id": "other", "QueueArn": queue_arn, "Events": ["s3:ObjectCreated:*"]}]
        self.s3.put_bucket_notification_configuration(Bucket="acme-logs", NotificationConfiguration={"QueueConfigurations": existing})

        function = {"Name": "FunctionName", "Value": "mail"}
        for dimensions in [], [function], [function, {"Name": "Resource", "Value": "mail:live"}]:
            self.cloud.client("cloudwatch").put_metric_data(
                Namespace="AWS/Lambda", MetricData=[{"MetricName": "Invocations", "Dimensions": dimensions, "Value": 1}])

        output = self.deploy(guide_command("LogGroups") + " CloudWatchMetrics=lambda", lambda: self.write_start_log("Test push: passed"))

        self.assertRegex(output, r"CloudWatch metrics, 3 series +0\.26")
        self.assertLess(float(re.search(r"total +(\S+)", output)[1]), 30)
        self.assertRegex(output, r"URL: +http://172\.31\.\d+\.\d+:3100")
        self.assertEqual(self.s3.get_bucket_notification_configuration(Bucket="acme-logs")["QueueConfigurations"], existing)
        for notice in "The URL is not tested", "do not open on a phone":
            self.assertIn(notice, output)
        [public] = self.properties("LaunchTemplate")["LaunchTemplateData"]["NetworkInterfaces"]
        [group] = self.ec2.describe_security_groups(GroupIds=public["Groups"])["SecurityGroups"]
        self.assertEqual(group["IpPermissions"], [])
        self.assertEqual(self.stack.template_dict["Resources"]["Bucket"]["DeletionPolicy"], "Retain")
