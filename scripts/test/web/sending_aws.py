"""The AWS snippets of "Send logs", run as copied, with the AWS CLI against moto."""

import contextlib
import gzip
import io
import json
import os
import re
import shutil
import subprocess
import sys
import tarfile
import time
import zipfile
from pathlib import Path

import pytest
from accounts import press
from browser import test
from inbox import check_looks
from playwright.sync_api import expect
from sending import LINE, SERVICE, TENANT, sender  # noqa: F401 (a fixture)

from client import timestamp
from harness import installed
from manual.pages import block
from server_process import ROOT

# ruff: noqa: F811 (tests take the imported fixture)

REGION, ACCOUNT, ROLE = "eu-central-1", "123456789012", "shop-role"
INSTANCE = "logship on an EC2 instance"


class Account:
    """A person with the page, and with the AWS CLI for an account that has one role."""

    def __init__(self, person, cloud):
        self.person, self.page, self.directory = person, person.page, person.directory
        self.cloud, self.client = cloud, cloud.client
        role = self.client("iam").create_role(
            RoleName=ROLE, Path="/service-role/", AssumeRolePolicyDocument="{}"
        )
        self.role_arn = role["Role"]["Arn"]
        person.environment |= cloud.environment()
        person.environment["PATH"] = f"{self.directory}/bin:{person.environment['PATH']}"
        cli = f"{sys.executable} {ROOT}/scripts/test/aws_stack/stand_ins/aws.py"
        # Every caller may ask for its own identity.
        identity = '[ "$1" != sts ] || AWS_ACCESS_KEY_ID=administrator'
        self.add_program("bin/aws", f'{identity}\nexec {cli} --endpoint-url {cloud.url} "$@"')
        self.add_program("bin/sudo", 'exec "$@"')
        self.add_program("bin/systemctl", "")
        self.add_program("packaging/aws/deploy", 'echo "deploy $*"')
        (self.directory / "etc/logship").mkdir(parents=True)

    def add_program(self, name, script):
        path = self.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(f"#!/bin/sh\n{script}\n")
        path.chmod(0o755)

    def blocks(self, title, reader="", **values):
        self.person.open(title)
        if reader:
            self.page.get_by_label("Read by").select_option(reader)
        for name, value in {"region": REGION, **values}.items():
            self.page.fill(f".steps [name={name}]", value)
            self.page.locator(f".steps [name={name}]").blur()
        if self.page.get_by_role("button", name="Create token").count():
            press(self.page, "Create token")
        expect(self.page.get_by_role("button", name="Copy").first).to_be_enabled()
        return self.page.locator(".copyable pre").all_text_contents()

    def local(self, text):
        return re.sub("/(var|etc)/", rf"{self.directory}/\1/", text)

    def shell(self, script, **variables):
        options = {"cwd": self.directory, "env": self.person.environment | variables, "text": True}
        return subprocess.check_output(["bash", "-c", script], **options)

    def as_role(self):
        """Returns the variables with which requests get only the role's permissions."""
        iam = self.client("iam")
        names = iam.list_role_policies(RoleName=ROLE)["PolicyNames"]
        policies = [iam.get_role_policy(RoleName=ROLE, PolicyName=name) for name in names]
        self.cloud.statements[ROLE] = [
            statement for policy in policies for statement in policy["PolicyDocument"]["Statement"]
        ]
        return {"AWS_ACCESS_KEY_ID": ROLE}

    def role_may(self, action, resource):
        self.as_role()
        return self.cloud.allows(ROLE, action, resource)

    def set_up_instance(self, connection, commands):
        """Adds the printed source twice to the packaged configuration, without its own sources."""
        packaged = Path(ROOT, "packaging/logship.yaml").read_text()
        assert re.findall(r"(?m)^\w+", packaged)[-1] == "sources"
        packaged = packaged.partition("\nsources:")[0].replace(":9080", ":0") + "\nsources:\n"
        packaged = packaged.replace("http://127.0.0.1:3100", self.page.url.partition("/full")[0])
        (self.directory / "etc/logship/logship.yaml").write_text(self.local(packaged))
        self.shell(self.local(connection).replace("-g logship", f"-g {os.getgid()}"))
        for _ in range(2):
            self.shell(self.local(self.shell(commands)))

    def run_logship(self, line=LINE):
        self.person.run(self.local("logship run --config /etc/logship/logship.yaml"), line)

    def add_function(self, name):
        archive = io.BytesIO()
        zipfile.ZipFile(archive, "w").close()
        trust = {"Effect": "Allow", "Principal": {"Service": "lambda.amazonaws.com"}}
        document = json.dumps({"Statement": [trust | {"Action": "sts:AssumeRole"}]})
        role = self.client("iam").create_role(RoleName=name, AssumeRolePolicyDocument=document)
        group = f"/aws/lambda/{name}"
        self.client("lambda").create_function(
            FunctionName=name,
            Role=role["Role"]["Arn"],
            Runtime="python3.13",
            Code={"ZipFile": archive.getvalue()},
        )
        self.client("logs").create_log_group(logGroupName=group)
        return group

    def add_stack(self, log_groups):
        template = {
            "Parameters": {"LogGroups": {"Type": "String", "Default": ""}},
            "Resources": {"Queue": {"Type": "AWS::SQS::Queue"}},
        }
        self.client("cloudformation").create_stack(
            StackName="sigyn",
            TemplateBody=json.dumps(template),
            Parameters=[{"ParameterKey": "LogGroups", "ParameterValue": log_groups}],
        )

    def add_balancer(self):
        subnets = [one["SubnetId"] for one in self.client("ec2").describe_subnets()["Subnets"]]
        created = self.client("elbv2").create_load_balancer(Name="shop", Subnets=subnets[:2])
        return created["LoadBalancers"][0]["LoadBalancerArn"]


@pytest.fixture
def account(sender):
    installed("setup/venv", "all")
    from moto.core.base_backend import BackendDict

    from aws_stack.cloud import Cloud

    with contextlib.ExitStack() as cleanup:
        BackendDict.reset()
        cleanup.callback(BackendDict.reset)
        cloud = Cloud()
        cleanup.callback(cloud.server.shutdown)
        yield Account(sender, cloud)


@test
def fargate(account):
    """ECS accepts the task definition, whose execution role may read the token and write its log"""
    ecs = account.client("ecs")
    application = {"name": "shop", "image": "shop:1", "memory": 256}
    task = {"family": "shop", "executionRoleArn": account.role_arn}
    ecs.register_task_definition(containerDefinitions=[application], **task)
    commands, router, driver = account.blocks("Fargate", service=SERVICE, task="shop")
    for _ in range(2):
        account.shell(commands)
    router, driver = json.loads(router), json.loads(driver)
    containers = [router, application | {"logConfiguration": driver}]
    ecs.register_task_definition(containerDefinitions=containers, **task)

    name = driver["secretOptions"][0]["valueFrom"]
    assert re.fullmatch(r"[\w./-]+", name, re.ASCII)
    stored = account.client("ssm").get_parameter(Name=name, WithDecryption=True)["Parameter"]
    assert stored["Value"] == account.page.get_by_label("Token", exact=True).input_value()
    assert account.role_may("ssm:GetParameters", stored["ARN"])
    group = router["logConfiguration"]["options"]["awslogs-group"]
    stream = f"arn:aws:logs:{REGION}:{ACCOUNT}:log-group:{group}:log-stream:"
    assert account.role_may("logs:CreateLogGroup", stream)
    assert account.role_may("logs:PutLogEvents", stream + "shop/log-router/1")
    assert driver["options"]["uri"] == "/full/loki/api/v1/push"
    assert driver["options"]["tenant_id"] == TENANT


@test
def fargate_as_in_the_guide(account):
    """the router and the options are those of the guide, which is tested with Fluent Bit"""
    values = {"service": "shop", "url": "https://logs.example.com"}
    _, router, driver = account.blocks("Fargate", **values)
    containers = json.loads(block("how-to/ecs.md", "json"))["containerDefinitions"]
    assert json.loads(router) == containers[0]
    offered, documented = json.loads(driver), containers[1]["logConfiguration"]
    del offered["options"]["tenant_id"]
    for configuration in offered, documented:
        del configuration["secretOptions"][0]["valueFrom"]
    assert offered == documented


@test
@pytest.mark.toolchain
def fargate_with_fluent_bit(account):
    """the options deliver behind a proxy's path, with the token and the tenant"""
    if not shutil.which("fluent-bit"):
        pytest.skip("fluent-bit is not installed")
    driver = json.loads(account.blocks("Fargate", service=SERVICE)[-1])
    token = account.page.get_by_label("Token", exact=True).input_value()
    options = driver["options"] | {secret["name"]: token for secret in driver["secretOptions"]}
    (account.directory / "output").write_text(LINE + "\n")
    config = "[INPUT]\n  Name tail\n  Path output\n  Read_from_Head on\n[OUTPUT]\n  Match *\n"
    config += "".join(f"  {name} {value}\n" for name, value in options.items())
    (account.directory / "fluent-bit.conf").write_text(config)
    account.person.run("fluent-bit -c fluent-bit.conf")
    expect(account.page.locator(".arrival pre")).to_have_text(LINE)


@test
def beanstalk(account):
    """with the role's permissions, the hook gets the tarball and the token, and logship delivers"""
    bucket = f"elasticbeanstalk-{REGION}-{ACCOUNT}"
    location = {"LocationConstraint": REGION}
    account.client("s3").create_bucket(Bucket=bucket, CreateBucketConfiguration=location)
    account.add_program("release/install", 'echo "installs $1"')
    with tarfile.open(account.directory / "sigyn-1-linux-x86_64.tar.gz", "w:gz") as tarball:
        tarball.add(account.directory / "release", "sigyn-1")
    values = {"service": SERVICE, "beanstalkRole": ROLE, "tarball": "./sigyn-*.tar.gz"}
    for commands in account.blocks("Beanstalk", **values):
        account.shell(commands)

    hook = account.directory / ".platform/hooks/predeploy/logship.sh"
    assert account.page.get_by_label("Token", exact=True).input_value() not in hook.read_text()
    documented = block("how-to/send-logs.md", "sh", "systemctl").partition("\nsources:")[2]
    assert hook.read_text().endswith(documented.replace("shop", SERVICE))
    hook.write_text(account.local(hook.read_text()))
    account.shell("mkdir -p var/tmp var/log; touch etc/rsyslog.conf")
    assert account.shell(str(hook), **account.as_role()) == "installs logship\n"
    header = time.strftime("%b %e %T ip-10-0-0-1 web[1234]:")
    (account.directory / "var/log/web.stdout.log").write_text(f"{header} {LINE}\n")
    account.run_logship()


@test
def lambda_by_one_node(account):
    """the stack keeps its other log groups"""
    group = account.add_function("shop")
    (commands,) = account.blocks("Lambda", **{"lambda": "shop"})
    for others in "", "/ecs/*", "/aws/lambda/shop,/ecs/*":
        account.add_stack(others)
        groups = f"{group},/ecs/*" if others else group
        assert account.shell(commands) == f"deploy --name sigyn LogGroups={groups}\n"
        account.client("cloudformation").delete_stack(StackName="sigyn")


@test
def lambda_by_cluster(account):
    """the log group is subscribed to the stack's function"""
    group = account.add_function("shop")
    account.add_function("logship")
    resource = "<StackResourceDetail><PhysicalResourceId>logship</PhysicalResourceId></StackResourceDetail>"
    result = f"<DescribeStackResourceResult>{resource}</DescribeStackResourceResult>"
    account.cloud.hooks["DescribeStackResource"] = lambda _: f"<Response>{result}</Response>"
    (commands,) = account.blocks("Lambda", "Sigyn's AWS stack: cluster", **{"lambda": "shop"})
    for _ in range(2):
        account.shell(commands)
    filters = account.client("logs").describe_subscription_filters(logGroupName=group)
    targets = [one["destinationArn"] for one in filters["subscriptionFilters"]]
    assert targets == [f"arn:aws:lambda:{REGION}:{ACCOUNT}:function:logship"]
    policy = account.client("lambda").get_policy(FunctionName="logship")["Policy"]
    assert len(json.loads(policy)["Statement"]) == 1


@test
def lambda_by_instance(account):
    """logship reads the function's log group, as the service of its name"""
    group, logs = account.add_function("checkout"), account.client("logs")
    stream = {"logGroupName": group, "logStreamName": "1"}
    logs.create_log_stream(**stream)
    event = {"timestamp": time.time_ns() // 10**6, "message": LINE}
    logs.put_log_events(logEvents=[event], **stream)
    _, *blocks = account.blocks("Lambda", INSTANCE, role=ROLE, **{"lambda": "checkout"})
    account.set_up_instance(*blocks)
    resource = f"arn:aws:logs:{REGION}:{ACCOUNT}:log-group:{group}:log-stream:"
    assert account.role_may("logs:FilterLogEvents", resource)
    account.run_logship()


@test
def balancer_by_stack(account):
    """access logs are enabled, with a bucket that only the load balancer's service may write to"""
    balancer, bucket = account.add_balancer(), f"sigyn-alb-{ACCOUNT}-{REGION}"
    (commands,) = account.blocks("Load balancer", balancer="shop")
    assert account.shell(commands).endswith(f"deploy --name sigyn AlbLogBucket={bucket}\n")
    found = account.client("elbv2").describe_load_balancer_attributes(LoadBalancerArn=balancer)
    assert {"Key": "access_logs.s3.enabled", "Value": "true"} in found["Attributes"]
    (statement,) = json.loads(account.client("s3").get_bucket_policy(Bucket=bucket)["Policy"])[
        "Statement"
    ]
    assert statement["Resource"] == f"arn:aws:s3:::{bucket}/AWSLogs/{ACCOUNT}/*"


@test
def balancer_by_instance(account):
    """access logs that are on stay where they are, and logship reads them with the role's rights"""
    from aws_stack.account import ALB_LINE

    s3, location = account.client("s3"), {"LocationConstraint": REGION}
    s3.create_bucket(Bucket="acme-logs", CreateBucketConfiguration=location)
    settings = {"enabled": "true", "bucket": "acme-logs", "prefix": "prod/web"}
    account.client("elbv2").modify_load_balancer_attributes(
        LoadBalancerArn=account.add_balancer(),
        Attributes=[{"Key": f"access_logs.s3.{k}", "Value": v} for k, v in settings.items()],
    )
    _, *blocks = account.blocks("Load balancer", INSTANCE, balancer="shop", role=ROLE)
    account.set_up_instance(*blocks)
    assert [bucket["Name"] for bucket in s3.list_buckets()["Buckets"]] == ["acme-logs"]

    line = ALB_LINE.format(time=timestamp(time.time_ns())[:-4] + "Z", balancer="shop", port=1024)
    folder = f"prod/web/AWSLogs/{ACCOUNT}/elasticloadbalancing/{REGION}"
    name = f"{ACCOUNT}_elasticloadbalancing_{REGION}_app.shop.50dc6c495c0c9188_20260701T0000Z"
    key = f"{folder}/{time.strftime('%Y/%m/%d', time.gmtime())}/{name}_198.51.100.7_3fq2u8ab.log.gz"
    s3.put_object(Bucket="acme-logs", Key=key, Body=gzip.compress(line.encode()))
    account.person.environment |= account.as_role()
    account.run_logship("app/shop/")
    assert account.cloud.denied == set()


@test
def looks(web):
    """the AWS snippets are accessible and fit a phone, and warn of an address on localhost"""
    url = web.server("unused").url
    view = web.view(url + "/#/send")
    for name in "fargate", "lambda", "beanstalk", "alb":
        view.go(f"{url}/#/send/{name}")
        view.settled()
        view.page.get_by_role("heading", name="If nothing arrives").wait_for()
        warnings = view.page.get_by_text("AWS cannot reach")
        expect(warnings).to_have_count(1 if name in ("fargate", "beanstalk") else 0)
        check_looks(web, view, f"send-{name}")
