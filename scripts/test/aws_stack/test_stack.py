"""The commands of docs/how-to/aws-stack.md, then what ECS and Lambda would do with the stack: from an ALB log file to a notification."""
import gzip
import json
import queue
import re
import sys
import time
import zipfile
from pathlib import Path

from moto.cloudformation.models import cloudformation_backends
from moto.sqs.models import sqs_backends

from aws_stack.cloud import ACCOUNT, REGION, Cloud
from client import timestamp
from harness import ProcessTest
from listener import Handler, Listener
from server_process import LOOPBACK, PATIENCE, ROOT, free_port, request

TOOLS = Path(sys.executable).parent
ALB_LINE = ('https {time} app/shop/50dc6c495c0c9188 203.0.113.10:{port} - -1 -1 -1 503 - 512 2048 '
            '"GET https://shop.example.com:443/ HTTP/1.1" '
            '"curl" - - - "Root=1-66828a40-0123456789abcdef01234567" "-" "-" 1 {time} "forward" "-" "-" "-" "-" "-" "-"\n')


class StackTest(ProcessTest):
    def shell(self, script, **variables):
        variables |= self.cloud.environment() | {"PATH": f"{TOOLS}:{self.environment['PATH']}", "AWS_DEFAULT_REGION": REGION}
        # Version 1 of the CLI ignores AWS_ENDPOINT_URL for some services.
        script = 'aws() { command aws --endpoint-url "${AWS_ENDPOINT_URL:?}" "$@"; }\n' + script
        return self.run_program("bash", "-eo", "pipefail", "-c", script, status=0, **variables).stdout

    def create_stack(self):
        self.cloud = Cloud()
        self.addCleanup(self.cloud.server.shutdown)
        guide = Path(ROOT, "docs/how-to/aws-stack.md").read_text()
        self.publish, self.deploy, self.query = re.findall(r"```sh\n(.*?)```", guide, re.DOTALL)
        (self.directory / "config").symlink_to(Path(ROOT, "config"))
        (self.directory / ".work").mkdir()
        zipfile.ZipFile(self.directory / ".work/logship-lambda.zip", "w").close()
        self.cloud.client("s3").create_bucket(Bucket="acme-logs", CreateBucketConfiguration={"LocationConstraint": REGION})
        self.key = self.cloud.client("kms").create_key()["KeyMetadata"]["Arn"]
        first, second, *_ = self.cloud.client("ec2").describe_subnets()["Subnets"]
        self.shell(f'docker() {{ [ $1 != login ] || cat; }}; make() {{ :; }}\n{self.publish}{self.deploy.rstrip()} '
                   f"KmsKeyArn={self.key} StorageClass=INTELLIGENT_TIERING CloudWatchMetrics=rds,ec2",
                   VPC=first["VpcId"], SUBNET_A=first["SubnetId"], SUBNET_B=second["SubnetId"])
        # moto's change sets leave out the outputs.
        [stack] = cloudformation_backends[ACCOUNT][REGION].stacks.values()
        stack._parse_template()
        stack.output_map = stack._create_output_map()
        described = self.cloud.client("cloudformation").describe_stack_resources(StackName="sigyn")["StackResources"]
        self.resources = {resource.get("LogicalResourceId"): resource.get("PhysicalResourceId") for resource in described}

    def container(self, task):
        """Returns its definition and its secrets."""
        [container] = self.cloud.client("ecs").describe_task_definition(taskDefinition=self.resources[task])["taskDefinition"][
            "containerDefinitions"]
        secrets = self.cloud.client("secretsmanager", self.resources["ExecutionRole"])
        variables = {secret["name"]: secrets.get_secret_value(SecretId=secret["valueFrom"])["SecretString"]
                     for secret in container["secrets"]}
        return container, variables

    def check_metrics_task(self, node):
        self.cloud.client("cloudwatch").put_metric_data(Namespace="AWS/EC2", MetricData=[{
            "MetricName": "CPUUtilization", "Dimensions": [{"Name": "InstanceId", "Value": "i-1"}], "Value": 42,
            "Timestamp": time.time() - 360}])
        container, variables = self.container("MetricsTask")
        variables |= {variable["name"]: variable["value"] for variable in container["environment"]}
        variables |= {"STATE_DIR": str(self.directory), "SIGYN_URL": node.url}
        variables |= self.cloud.environment(self.resources["MetricsRole"])
        self.spawn("metrics", *container["command"], **variables)
        path = "/prometheus/api/v1/query?query=aws_ec2_cpu_utilization_average"
        self.until(lambda: '"42"' in request(node.url, "GET", path, None, node.tokens["read"]).text)

    def start_node(self, name):
        """Only paths and ports differ from the task definition and the image."""
        container, variables = self.container("Task")
        data, address = self.directory / name, f"{LOOPBACK}:{free_port()}"
        data.mkdir()
        for variable in container["environment"]:
            variables[variable["name"]] = (variable["value"].replace("/var/lib/sigyn", str(data))
                                           .replace("/usr/share/sigyn", f"{ROOT}/config")
                                           .replace("0.0.0.0:3101", f"{LOOPBACK}:{free_port()}"))
        variables |= {"SIGYN_SERVER_LISTEN": address, "SIGYN_STORAGE_DIRECTORY": str(data)}
        variables |= self.cloud.environment(self.resources["NodeRole"])
        node = self.spawn(name, *container["command"], url=f"http://{address}", **variables)
        node.await_ready()
        node.tokens = {name: {"Authorization": f"Bearer {variables[name.upper() + '_TOKEN']}"} for name in ("push", "read", "admin")}
        return node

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

    def test_templates_pass_cfn_lint(self):
        self.run_program(TOOLS / "cfn-lint", *Path(ROOT, "config/aws").glob("*.yaml"), status=0)

    def test_from_a_log_file_to_a_notification(self):
        self.create_stack()
        s3, sqs, functions = (self.cloud.client(service) for service in ("s3", "sqs", "lambda"))
        [mapping] = functions.list_event_source_mappings()["EventSourceMappings"]
        self.assertEqual(mapping["EventSourceArn"].rpartition(":")[2], self.resources["Queue"].rpartition("/")[2])
        # Otherwise moto would run the function itself, with Docker.
        sqs_backends[ACCOUNT][REGION].queues[self.resources["Queue"].rpartition("/")[2]].lambda_event_source_mappings.clear()
        inbox = sqs.create_queue(QueueName="inbox")["QueueUrl"]
        self.cloud.client("sns").subscribe(TopicArn=self.resources["Topic"], Protocol="sqs",
                                           Endpoint=f"arn:aws:sqs:{REGION}:{ACCOUNT}:inbox")

        first = self.start_node("first")
        for token, path, status in [(None, "labels", 401), ("push", "labels", 403), ("read", "labels", 200), ("read", "delete", 403)]:
            method = "POST" if path == "delete" else "GET"
            self.assertEqual(request(first.url, method, f"/loki/api/v1/{path}", None, first.tokens.get(token)).status, status, token)

        # The rule looks at the five minutes that ended ten minutes ago.
        lines = [ALB_LINE.format(time=timestamp(time.time_ns() - (600 + number) * 10**9)[:-4] + "Z", port=1024 + number)
                 for number in range(99)]
        day = time.strftime("%Y/%m/%d", time.gmtime())
        s3.put_object(Bucket="acme-logs", Body=gzip.compress("".join(lines).encode()),
                      Key=f"AWSLogs/{ACCOUNT}/elasticloadbalancing/{REGION}/{day}/{ACCOUNT}_elasticloadbalancing_{REGION}_app.shop."
                          f"50dc6c495c0c9188_{day.replace('/', '')}T0000Z_198.51.100.7_3fq2u8ab.log.gz")
        response = self.invoke_function(first.url)
        self.assertEqual((response["batchItemFailures"], response["records"]["delivered"]), ([], 99), response)

        # A deployment replaces the node and its disk.
        second = self.start_node("second")
        first.stop()
        self.assertEqual(first.process.returncode, 0)
        found = self.shell(self.query.replace("$(output Url)", second.url))
        self.assertEqual(sorted(found.splitlines(keepends=True)), sorted(lines))

        self.check_metrics_task(second)

        notifications = []

        def received():
            notifications.extend(message["Body"] for message in sqs.receive_message(QueueUrl=inbox).get("Messages", []))
            return "".join(notifications)

        # NewError fires too, since this log has only errors.
        self.until(lambda: "has no healthy target" in received())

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
        template = json.loads(self.shell("python3 -c \"import json, cfnlint.decode.cfn_yaml as y; "
                                         "print(json.dumps(y.load('config/aws/sigyn-stack.yaml')['Resources']))\""))
        self.assertEqual([template[name]["DeletionPolicy"] for name in ("Bucket", "Table")], ["Retain", "Retain"])
        alarm = template["NoHealthyNodeAlarm"]["Properties"]
        self.assertEqual([alarm[key] for key in ("Namespace", "MetricName", "ComparisonOperator", "Threshold", "TreatMissingData")],
                         ["AWS/ApplicationELB", "HealthyHostCount", "LessThanThreshold", 1, "breaching"])
        self.assertEqual([dimension["Name"] for dimension in alarm["Dimensions"]], ["LoadBalancer", "TargetGroup"])
        self.assertEqual(alarm["AlarmActions"], [{"Ref": "Topic"}])
