"""An account in moto for packaging/aws/deploy, with the parts of CloudFormation and ECS that moto lacks."""

import atexit
import functools
import gzip
import json
import re
import shutil
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from aws_stack.names import ACCOUNT, REGION
from client import timestamp
from harness import ProcessTest
from server_process import LOOPBACK, ROOT, ServerProcess, free_port, isolated_environment, until

TOOLS = Path(sys.executable).parent
STAND_INS = Path(__file__).parent / "stand_ins"
ALB_LINE = (
    "https {time} app/{balancer}/50dc6c495c0c9188 203.0.113.10:{port} - -1 -1 -1 503 - 512 2048 "
    '"GET https://shop.example.com:443/ HTTP/1.1" '
    '"curl" - - - "Root=1-66828a40-0123456789abcdef01234567" "-" "-" 1 {time} "forward" "-" "-" "-" "-" "-" "-"\n'
)


def guide_command(word):
    """Returns the arguments of the guide's first deployment with this word."""
    guide = Path(ROOT, "docs/how-to/aws-stack.md").read_text()
    return re.search(f"^packaging/aws/deploy (.*{word}.*)", guide, re.MULTILINE)[1]


def start_cloud(test):
    """Returns an empty account, which ends with the test."""
    from aws_stack.cloud import empty_cloud

    return test.enterContext(empty_cloud())


@functools.cache
def aws_cli_socket():
    """Starts the server of the AWS CLI, which all tests of this process share."""
    directory = Path(tempfile.mkdtemp())
    atexit.register(shutil.rmtree, directory)
    socket = directory / "aws.socket"
    command = [sys.executable, STAND_INS / "aws_server.py", socket]
    server = ServerProcess(command, "", directory / "aws.log", isolated_environment(directory))
    atexit.register(server.stop, kill=True)
    until(lambda: "listening" in server.log.read_text(), f"the AWS CLI starts (see {server.log})")
    return socket


class AccountTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.cloud = start_cloud(self)
        self.s3, self.ec2 = self.cloud.client("s3"), self.cloud.client("ec2")
        self.s3.create_bucket(
            Bucket="acme-logs", CreateBucketConfiguration={"LocationConstraint": REGION}
        )
        self.cloud.client("logs").create_log_group(logGroupName="/aws/lambda/idle")
        self.subnets = self.ec2.describe_subnets()["Subnets"]
        gateway = self.ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
        self.add_default_route(
            self.ec2.describe_route_tables()["RouteTables"][0], GatewayId=gateway
        )

        (self.directory / "bin").mkdir()
        self.add_aws_cli()
        self.add_program("docker", "exit 1")
        self.environment |= self.cloud.environment() | {"AWS_DEFAULT_REGION": REGION}
        self.environment["PATH"] = f"{self.directory}/bin:{self.environment['PATH']}"
        self.write(".curlrc", f"connect-to = logs.example.com::{LOOPBACK}:\nnoproxy = *\n")
        self.environment["CURL_HOME"] = str(self.directory)
        self.stack = None
        self.serve_run_command()
        # The command reads only the programs' ELF header.
        (self.directory / "package/lib").mkdir(parents=True)
        for name in "sigyn", "logq", "logship":
            shutil.copy("/bin/true", self.directory / "package" / name)

    def run_on_node(self, command):
        """Returns the exit status and the output."""
        return 0, f"The node has run {command}"

    def serve_run_command(self):
        """Stands in for Systems Manager. The file `running` exists while a command runs."""
        worker, commands = self.enterContext(ThreadPoolExecutor(1)), []
        running = self.directory / "running"

        def send(request):
            running.touch()
            commands.append(worker.submit(self.run_on_node, *request["Parameters"]["commands"]))
            commands[-1].add_done_callback(lambda _: running.unlink())
            return json.dumps({"Command": {"CommandId": f"{len(commands) - 1:036}"}})

        def describe(request):
            status, output = commands[int(request["CommandId"])].result()
            result = "Failed" if status else "Success"
            return json.dumps({"Status": result, "StandardOutputContent": output})

        self.cloud.hooks |= {"SendCommand": send, "GetCommandInvocation": describe}

    def add_program(self, name, script):
        Path(self.write(f"bin/{name}", f"#!/bin/sh\n{script}\n")).chmod(0o755)

    def add_aws_cli(self):
        """`aws` is the faster program, and `aws-alone` also works in another root directory."""
        # Version 1 of the CLI ignores AWS_ENDPOINT_URL for some services.
        arguments = f'--endpoint-url {self.cloud.url} "$@"'
        self.add_program("aws-alone", f"exec {sys.executable} {STAND_INS}/aws.py {arguments}")
        client = f"{sys.executable} -S {STAND_INS}/aws_client.py {aws_cli_socket()}"
        self.add_program("aws", f"exec {client} {arguments}")

    def add_default_route(self, table, **target):
        self.ec2.create_route(
            RouteTableId=table["RouteTableId"], DestinationCidrBlock="0.0.0.0/0", **target
        )

    def add_private_subnets(self):
        public, *private = self.subnets
        table = self.ec2.create_route_table(VpcId=public["VpcId"])["RouteTable"]
        gateway = self.ec2.create_nat_gateway(SubnetId=public["SubnetId"])["NatGateway"]
        self.add_default_route(table, NatGatewayId=gateway["NatGatewayId"])
        for variable, subnet in zip(["SUBNET_A", "SUBNET_B"], private):
            self.ec2.associate_route_table(
                RouteTableId=table["RouteTableId"], SubnetId=subnet["SubnetId"]
            )
            self.environment[variable] = subnet["SubnetId"]

    def deploy(self, arguments, launch=None, status=0):
        """Returns the command's output. `launch` runs while it waits for the stack, and returns whether that succeeds."""
        submitted = []

        def hold(_):
            if submitted and not is_settled:
                self.stack = self.cloud.stack(submitted[0]["StackName"])
                self.stack.status = "CREATE_IN_PROGRESS"

        is_settled = False
        self.cloud.hooks |= {
            "CreateStack": submitted.append,
            "UpdateStack": submitted.append,
            "DescribeStacks": hold,
        }
        # The command's pause between two polls ends with `launch`, or with the node's command.
        settled = self.directory / "settled"
        settled.unlink(missing_ok=True)
        is_waiting = f"[ -e {self.directory}/running ] || [ $1 = 10 -a ! -e {settled} ]"
        self.add_program("sleep", f"while {is_waiting}; do /bin/sleep 0.1; done")
        (self.directory / "deploy.log").unlink(missing_ok=True)
        command = self.spawn(
            "deploy",
            "bash",
            "-c",
            f"{ROOT}/packaging/aws/deploy --yes --package package {arguments}",
        )
        self.until(
            lambda: (
                self.stack
                and self.stack.status == "CREATE_IN_PROGRESS"
                or command.process.poll() is not None
            )
        )
        if submitted and self.stack:
            described = self.cloud.client("cloudformation").describe_stack_resources(
                StackName=self.stack.name
            )
            self.resources = {
                one.get("LogicalResourceId"): one.get("PhysicalResourceId")
                for one in described["StackResources"]
            }
            operation = "UPDATE" if submitted[0]["Action"] == "UpdateStack" else "CREATE"
            outcome = "COMPLETE" if launch() else "ROLLBACK_COMPLETE"
            self.stack.status = f"{operation}_{outcome}".replace("CREATE_ROLLBACK", "ROLLBACK")
            is_settled = True
            settled.touch()
        self.until(lambda: command.process.poll() is not None)
        output = command.log.read_text()
        self.assertEqual(command.process.returncode, status, output)
        return output

    def properties(self, name):
        return self.cloud.properties(self.stack, name)

    def buckets(self):
        return [bucket["Name"] for bucket in self.s3.list_buckets()["Buckets"]]

    def subscribe(self):
        """Returns a function that returns all notifications of the stack's topic so far."""
        sqs, notifications = self.cloud.client("sqs"), []
        inbox = sqs.create_queue(QueueName="inbox")["QueueUrl"]
        self.cloud.client("sns").subscribe(
            TopicArn=self.resources["Topic"],
            Protocol="sqs",
            Endpoint=f"arn:aws:sqs:{REGION}:{ACCOUNT}:inbox",
        )

        def received():
            notifications.extend(
                message["Body"]
                for message in sqs.receive_message(QueueUrl=inbox).get("Messages", [])
            )
            return "".join(notifications)

        return received

    def deliver_alb_file(self, balancer="shop", age_seconds=600):
        """Returns its lines: five minutes in which every request has the status 503."""
        start = time.time_ns() - age_seconds * 10**9
        lines = [
            ALB_LINE.format(
                time=timestamp(start - number * 3 * 10**9)[:-4] + "Z",
                port=1024 + number,
                balancer=balancer,
            )
            for number in range(99)
        ]
        day = time.strftime("%Y/%m/%d", time.gmtime())
        key = (
            f"AWSLogs/{ACCOUNT}/elasticloadbalancing/{REGION}/{day}/{ACCOUNT}_elasticloadbalancing_{REGION}_app.{balancer}."
            f"50dc6c495c0c9188_{day.replace('/', '')}T0000Z_198.51.100.7_3fq2u8ab.log.gz"
        )
        self.s3.put_object(Bucket="acme-logs", Key=key, Body=gzip.compress("".join(lines).encode()))
        return lines

    def container(self, task, name):
        """Returns its command and variables. Only paths and ports differ from the task definition."""
        container, download = self.properties(task)["ContainerDefinitions"]
        role = self.cloud.environment(self.properties(task)["TaskRoleArn"].rpartition("/")[2])
        data, programs = self.directory / name, self.directory / f"programs-{task}"
        data.mkdir()

        def local(text):
            return text.replace("/var/lib/sigyn", str(data)).replace("/opt/sigyn", str(programs))

        if not programs.exists():
            self.shell(local(download["Command"][0]).replace("chown 310", "test -d"), **role)
        secrets = self.cloud.client("secretsmanager", self.resources["ExecutionRole"])
        variables = {
            variable["Name"]: local(variable["Value"]) for variable in container["Environment"]
        }
        for secret in container["Secrets"]:
            variables[secret["Name"]] = secrets.get_secret_value(SecretId=secret["ValueFrom"])[
                "SecretString"
            ]
        return container["Command"], variables | role

    def start_node(self, name):
        command, variables = self.container("Task", name)
        for variable in "SIGYN_SERVER_LISTEN", "SIGYN_CLUSTER_LISTEN":
            variables[variable] = f"{LOOPBACK}:{free_port()}"
        node = self.spawn(
            name, *command, url=f"http://{variables['SIGYN_SERVER_LISTEN']}", **variables
        )
        node.await_ready()
        node.tokens = {
            name: {"Authorization": f"Bearer {variables[name.upper() + '_TOKEN']}"}
            for name in ("push", "read", "admin")
        }
        return node

    def launch_cluster(self):
        """Starts `first`, which also takes the load balancer's place for a task that the command runs."""
        self.first = self.start_node("first")
        _, variables = self.container("Task", "task")

        def run_task(request):
            [override] = request["overrides"]["containerOverrides"]
            result = self.run_program(*override["command"][:-1], self.first.url, **variables)
            self.log_from_task(result.stdout + result.stderr)
            containers = [{"name": override["name"], "exitCode": result.returncode}]
            response = json.dumps(
                {"tasks": [{"taskArn": "task", "lastStatus": "STOPPED", "containers": containers}]}
            )
            self.cloud.hooks["DescribeTasks"] = lambda _: response
            return response

        self.cloud.hooks["RunTask"] = run_task
        return True

    def log_from_task(self, text):
        logs, stream = (
            self.cloud.client("logs"),
            {"logGroupName": self.resources["NodeLogs"], "logStreamName": "task"},
        )
        logs.create_log_stream(**stream)
        logs.put_log_events(
            **stream, logEvents=[{"timestamp": time.time_ns() // 10**6, "message": text}]
        )

    def write_start_log(self, text):
        parameters = self.stack.parameters
        return self.s3.put_object(
            Bucket=parameters["CodeBucket"],
            Key=f"{parameters['PackagePrefix']}/start.log",
            Body=text,
        )
