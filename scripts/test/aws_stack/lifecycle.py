"""The slow tests of the stacks: failures, upgrades and the instance's start-up. `make check SUITE=stack` isolates their network."""

import hashlib
import io
import json
import re
import time
import zipfile
from pathlib import Path

from aws_stack.account import STAND_INS, AccountTest, guide_command
from aws_stack.instance import Instance
from aws_stack.node_case import URL, NodeCase
from client import Client
from harness import installed, make_certificate

RULES = b"{name: own, rules: [{alert: Own, expr: 'sum(rate({app=\"none\"}[1m])) > 1'}]}"
OUTAGE = b"""{name: outage, interval: 1s, rules: [
    {alert: Unrepaired, expr: 'absent_over_time({app="repair"}[1h])'}]}"""


class InstanceTest(NodeCase):
    def check_lines(self, url=URL):
        self.until(
            lambda: sorted(self.search('{job="aws_alb"}', url).splitlines(keepends=True)),
            equals=sorted(self.alb_lines),
        )
        self.assertCountEqual(
            re.findall(r"ValueError: cannot charge order (\w+)", self.search('{app="shop"}', url)),
            self.orders,
        )

    def have_incident(self, name, received, age_seconds=0):
        """New lines and all earlier ones are found once, and a page is sent."""
        django = installed("setup/venv", "all")
        self.run_program(
            django / "python3",
            STAND_INS / "shop.py",
            URL,
            self.token("Push"),
            name,
            status=0,
        )
        self.orders.append(name)
        self.alb_lines += self.deliver_alb_file(name, age_seconds)
        self.check_lines()
        self.until(lambda: f"lb={name}: failure rate is 100 %" in received())

    def push(self, app):
        client = Client(URL, {"Authorization": f"Bearer {self.token('Push')}"})
        client.push_line(app, app=app).checked("the push")

    def outage_starts(self):
        alerts = json.loads(self.call("GET", "/prometheus/api/v1/alerts"))["data"]["alerts"]
        return [each["activeAt"] for each in alerts if each["labels"]["alertname"] == "Unrepaired"]

    def test_a_new_instance_a_replaced_one_and_a_lost_volume(self):
        logs, stream = (
            self.cloud.client("logs"),
            {"logGroupName": "/aws/lambda/mail", "logStreamName": "one"},
        )
        logs.create_log_group(logGroupName=stream["logGroupName"])
        logs.create_log_stream(**stream)
        trace = [
            "ERROR no mail",
            "Traceback (most recent call last):",
            '  File "mail.py", line 1, in send',
            "KeyError: 1",
        ]
        logs.put_log_events(
            **stream,
            logEvents=[{"timestamp": time.time_ns() // 10**6, "message": line} for line in trace],
        )
        self.assertIn(
            "Test push: passed", self.deploy(guide_command("LogGroups"), self.replace_instance)
        )
        received, volume = self.subscribe(), self.instance.volume
        self.have_incident("first", received)
        self.until(
            lambda: self.search('{log_group="/aws/lambda/mail"} |= "no mail"').splitlines(),
            equals=trace,
        )
        self.assertIn("<html", self.call("GET", "/"))
        self.call("POST", "/loki/api/v1/rules/own", RULES)

        self.assertTrue(self.replace_instance(), self.instance.log)
        self.assertEqual(self.instance.volume, volume)
        self.push("erased")
        self.instance.run("systemctl start sigyn-backup && systemctl start sigyn-checkpoint")

        # After the daily backup: a trace that two polls split, a page and a delete request.
        mail = '{log_group="/aws/lambda/mail"}'
        for count, part in (6, trace[:2]), (8, trace[2:]):
            events = [{"timestamp": time.time_ns() // 10**6, "message": line} for line in part]
            logs.put_log_events(**stream, logEvents=events)
            self.until(lambda: len(self.search(mail).splitlines()), equals=count)
        self.call("POST", "/loki/api/v1/rules/own", OUTAGE)
        self.until(lambda: "Unrepaired" in received())
        [outage_start] = self.outage_starts()
        self.call("POST", "/loki/api/v1/delete?start=1000000000&query=%7Bapp=%22erased%22%7D")
        self.instance.run("systemctl start sigyn-checkpoint")
        self.have_incident("second", received)

        # The lines of the second incident are newer than the checkpoint.
        self.call("POST", "/flush")
        self.instance.terminate()
        self.ec2.delete_volume(VolumeId=volume)
        self.instance = None
        self.assertTrue(self.replace_instance(), self.instance.log)
        self.assertEqual(self.outage_starts(), [outage_start])
        self.push("repair")
        self.until(lambda: re.search(r"Unrepaired[^\\]* is resolved", received()))
        # A restore mutes the rule for one window, which these lines must outlast by its `for`.
        self.have_incident("third", received, age_seconds=-300)
        self.assertCountEqual(self.search(mail).splitlines(), trace * 2)
        self.assertEqual(self.search('{app="erased"}'), "")
        self.assertIn("was restored from S3", received())
        self.assertIn("Own", self.call("GET", "/loki/api/v1/rules"))
        self.instance.run("systemctl start sigyn-backup && sigyn check --deep")
        self.assertEqual(self.cloud.denied, set())
        self.check_outage(received)
        self.check_recovery_without_segments(received)
        self.check_watchdog()

    def check_outage(self, received):
        """A restart makes a checkpoint due. The topic is unavailable at first too."""
        checkpoint = "systemctl start sigyn-checkpoint"
        retry = f"touch -c -d '-2 min' /run/sigyn-checkpoint/failures; {checkpoint}"
        self.instance.run(f"{checkpoint} && source /opt/sigyn/node/common.sh && start_server 60")
        outage = {"Effect": "Deny", "Action": ["s3:*", "sns:*"], "Resource": "*"}
        self.cloud.statements[self.resources["NodeRole"]].append(outage)
        self.assertEqual([self.instance.execute(retry)[0] for _ in range(3)], [1, 1, 1])
        outage["Action"] = "s3:*"
        self.instance.execute(retry)
        self.until(lambda: "checkpoint failed" in received())
        self.instance.update_role()
        self.instance.run(retry)
        self.until(lambda: "checkpoints work again" in received())

    def check_recovery_without_segments(self, received):
        self.instance.terminate()
        self.ec2.delete_volume(VolumeId=self.instance.volume)
        bucket = self.resources["Bucket"]
        for lost in self.s3.list_object_versions(Bucket=bucket)["Versions"]:
            if lost["Key"].endswith(".seg"):
                self.s3.delete_object(Bucket=bucket, Key=lost["Key"], VersionId=lost["VersionId"])
        self.instance = None
        self.assertTrue(self.replace_instance(), self.instance.log)
        self.until(lambda: "Damaged files were skipped" in received())

    def check_watchdog(self):
        reports, alarm = [], self.properties("DownAlarm")
        self.cloud.hooks["PutMetricData"] = reports.append
        self.instance.run("systemctl start sigyn-watchdog && kill -9 $(cat /run/sigyn.pid)")
        self.instance.run(
            "for minute in {1..10}; do systemctl start sigyn-watchdog; done; test ! -e /run/shutdown"
        )
        self.assertEqual(
            [report["MetricData"][0].pop("Value") for report in reports], [1] + [0] * 10
        )
        metric = {key: alarm[key] for key in ("MetricName", "Dimensions")}
        self.assertEqual(reports[0], {"Namespace": alarm["Namespace"], "MetricData": [metric]})
        self.instance.run("systemctl start sigyn-watchdog; grep now /run/shutdown")

        # An inactive server is left alone only while its volume is there.
        check = "systemctl() { echo inactive; }; export -f systemctl; /opt/sigyn/node/watchdog"
        self.instance.run(f"rm /run/sigyn-failures; {check}; test ! -e /run/sigyn-failures")
        self.instance.run(f"rm /dev/disk/by-id/nvme-Amazon*; {check}; test -s /run/sigyn-failures")

    def test_a_failed_attempt_then_https_then_the_move_to_a_cluster(self):
        def fail_to_start():
            instance = Instance(self)
            instance.terminate()
            return instance.signal == "SUCCESS"

        self.write("config", "limits: {max_query_serie: 4321}")
        self.assertIn("max_query_serie", self.deploy("--config config", fail_to_start, status=1))
        self.assertEqual(self.buckets(), ["acme-logs"])
        self.assertEqual(
            self.ec2.describe_volumes(Filters=[{"Name": "tag-key", "Values": ["sigyn-bucket"]}])[
                "Volumes"
            ],
            [],
        )

        self.write("config", "limits: {max_query_series: 4321}")
        self.write("overrides", "overrides: {fake: {max_entries_limit_per_query: 1234}}")
        self.write(
            "credentials",
            f"credentials:\n  - {{token: own, token_sha256: {hashlib.sha256(b'own').hexdigest()}, rights: [admin]}}",
        )
        self.write(
            "tls.pem",
            "".join(Path(path).read_text() for path in make_certificate(self.directory, "server")),
        )
        output = self.deploy(
            f"{guide_command('--certificate')} AlbLogBucket=acme-logs "
            "--config config --overrides overrides --credentials credentials",
            self.replace_instance,
        )
        self.assertIn("https://logs.example.com:3100", output)
        self.assertEqual(
            [address["InstanceId"] for address in self.ec2.describe_addresses()["Addresses"]],
            [self.instance.id],
        )
        secure_url = URL.replace("http", "https")
        self.alb_lines += self.deliver_alb_file()
        self.check_lines(secure_url)

        self.add_private_subnets()
        self.environment["BUCKET"] = self.resources["Bucket"]
        self.deploy(guide_command("NodeCount=0"), lambda: True)
        self.environment["TABLE"] = self.resources["Table"]
        self.deploy(guide_command("MoveToTable"), self.replace_instance)
        self.assertIn("cannot change MoveToTable", self.deploy("MoveToTable=", status=1))
        settings = self.shell(f"curl --cacert server.pem --oauth2-bearer own {secure_url}/config")
        self.assertIn("4321", settings)
        self.assertIn("/etc/sigyn/overrides.yaml", settings)
        self.deploy(guide_command("NodeCount=2"), self.launch_cluster)
        self.instance.terminate()
        self.check_lines(self.first.url)
        self.assertEqual(self.cloud.denied, set())


class CommandTest(AccountTest):
    def test_invalid_input_creates_nothing(self):
        public = ",".join(subnet["SubnetId"] for subnet in self.subnets)
        for arguments, message in [
            ("--package ''", "start Docker, or pass --package"),
            ("--config missing", "cannot read missing"),
            ("--config=missing", "cannot read missing"),
            ("AlertEmail=a@example.com,b@example.com", "invalid AlertEmail"),
            ("NodeCount=2", "unknown parameter NodeCount"),
            ("RetentionPeriod=month", "invalid RetentionPeriod"),
            ("DataBucket=acme-logs", "needs RetentionPeriod"),
            ("InstanceType=t3.micro", "invalid InstanceType"),
            ("LogGroups=/aws/lambda/id", "no log group in"),
            ("'LogGroups=/aws/lambda/idle,/aws/lamda/*'", "matches `/aws/lamda/*`"),
            ("upgrade", "cannot find the stack"),
            ("AlbLogBucket=missing", "cannot read the bucket missing"),
            (f"--cluster SubnetIds={public}", "has no NAT gateway"),
        ]:
            self.assertIn(message, self.deploy(arguments, status=1))
        self.assertEqual(self.buckets(), ["acme-logs"])

    def test_a_node_follows_its_volume(self):
        first, *_, last = sorted(self.subnets, key=lambda subnet: subnet["AvailabilityZone"])
        tags = [{"ResourceType": "volume", "Tags": [{"Key": "sigyn-bucket", "Value": "acme-logs"}]}]
        volume = self.ec2.create_volume(
            AvailabilityZone=last["AvailabilityZone"], Size=20, TagSpecifications=tags
        )
        arguments = "DataBucket=acme-logs RetentionPeriod=30d"
        self.deploy(arguments, lambda: self.write_start_log("Test push: passed"))
        self.assertEqual(self.stack.parameters["SubnetId"], last["SubnetId"])
        self.assertIn("the volume is in", self.deploy(f"SubnetId={first['SubnetId']}", status=1))
        self.assertIn("invalid MoveToTable", self.deploy("MoveToTable=missing", status=1))

        [instance] = self.ec2.describe_instances()["Reservations"][0]["Instances"]
        self.ec2.attach_volume(
            VolumeId=volume["VolumeId"], InstanceId=instance["InstanceId"], Device="/dev/sdf"
        )
        self.assertIn(
            "delete the stack that uses it", self.deploy(f"--name second {arguments}", status=1)
        )

    def test_releases_images_and_another_vpc(self):
        def deploy(arguments):
            output = self.deploy(arguments, lambda: self.write_start_log("Test push: passed"))
            self.assertIn(f"VPC {self.stack.parameters['VpcId']}", output)
            return dict(self.stack.parameters)

        image = self.ec2.describe_images()["Images"][0]["ImageId"]
        self.write("package/VERSION", "0.10.0")
        first = deploy(f"ImageId={image}")
        for older in "0.9.0", "0.10.0~git20270101.1200.1a2b3c4":
            self.write("package/VERSION", older)
            self.assertIn("confirm with --downgrade", self.deploy("upgrade", status=1))

        vpc = self.ec2.create_vpc(CidrBlock="10.0.0.0/16")["Vpc"]["VpcId"]
        subnet = self.ec2.create_subnet(VpcId=vpc, CidrBlock="10.0.0.0/24")["Subnet"]["SubnetId"]
        tables = self.ec2.describe_route_tables(Filters=[{"Name": "vpc-id", "Values": [vpc]}])
        gateway = self.ec2.create_internet_gateway()["InternetGateway"]["InternetGatewayId"]
        self.add_default_route(tables["RouteTables"][0], GatewayId=gateway)
        moved = deploy(f"SubnetId={subnet}")
        self.assertEqual((moved["VpcId"], moved["ClientCidr"]), (vpc, "10.0.0.0/16"))
        self.assertEqual(moved["PackagePrefix"], first["PackagePrefix"])

        # Stacks of 0.8.0 have this parameter, and the template does not.
        self.stack.parameters["JoinLines"] = "true"
        downgraded = deploy("upgrade --downgrade ClientCidr=10.0.1.0/24")
        self.assertNotIn("JoinLines", downgraded)
        self.assertEqual((downgraded["Release"], downgraded["ImageId"]), (older, image))
        self.assertIn("pass it again", self.deploy(f"SubnetId={first['SubnetId']}", status=1))
        del self.stack.parameters["Configuration"]
        self.assertIn("with the `deploy` of 0.8.0", self.deploy("upgrade", status=1))

    def test_https_behind_nat_with_an_earlier_secret(self):
        self.add_private_subnets()
        secrets = self.cloud.client("secretsmanager")
        arn = secrets.create_secret(
            Name="sigyn-deploy/sigyn/earlier/Certificate", SecretString="PRIVATE KEY"
        )["ARN"]
        arguments = "SubnetId=$SUBNET_A DomainName=logs.example.com"
        self.assertIn("cannot reach the private subnet", self.deploy(arguments, status=1))
        arguments += f" CertificateSecretArn={arn}"
        self.deploy(arguments, lambda: False, status=1)
        self.assertNotIn("DeletedDate", secrets.describe_secret(SecretId=arn))
        output = self.deploy(arguments, lambda: self.write_start_log("Test push: passed"))
        self.assertIn("Point logs.example.com at 172.31.", output)

    def test_a_failed_cluster_keeps_only_what_has_logs(self):
        def fail_after_writing(key):
            self.s3.put_object(Bucket=self.resources["Bucket"], Key=key)
            self.log_from_task("the cause")
            return False

        self.add_private_subnets()
        arguments, dynamodb = (
            "--cluster SubnetIds=$SUBNET_A,$SUBNET_B",
            self.cloud.client("dynamodb"),
        )
        self.assertIn(
            "the cause\nRemoving",
            self.deploy(arguments, lambda: fail_after_writing("sigyn/owner.json"), status=1),
        )
        self.assertEqual(
            (self.buckets(), dynamodb.list_tables()["TableNames"]), (["acme-logs"], [])
        )
        self.deploy(arguments, lambda: fail_after_writing("sigyn/wal/00000001/1.wal"), status=1)
        self.assertIn(self.resources["Bucket"], self.buckets())
        self.assertEqual(dynamodb.list_tables()["TableNames"], [self.resources["Table"]])

    def test_docker_the_tunnel_and_a_failed_upgrade(self):
        self.add_program(
            "docker",
            'case $1 in info) echo aarch64 ;; cp) cp -r package "$3" ;; run) echo "$@" ;; esac',
        )
        self.deploy("--package ''", lambda: self.write_start_log("Test push: passed"))
        before = dict(self.stack.parameters)
        self.assertEqual(before["InstanceType"], "t4g.small")
        self.shell(
            f"aws s3 cp s3://{before['CodeBucket']}/sigyn/logship-linux-arm64.tar.gz -"
            " | tar xz --strip-components 1 && test -x logship -a -d lib"
        )
        self.assertRegex(
            self.deploy("logq labels --since 1h"),
            "^run .* --env LOKI_BEARER_TOKEN .*//localhost:3100 sigyn-deploy logq labels --since 1h",
        )
        self.assertIn("--downgrade", self.deploy("upgrade", status=1))

        self.add_program("session-manager-plugin", 'echo "$@"')
        self.cloud.hooks["StartSession"] = lambda _: (
            '{"SessionId": "1", "TokenValue": "1", "StreamUrl": ""}'
        )
        self.assertIn('"Target": "i-', self.deploy("ui"))
        self.assertIn("is a one-node stack", self.deploy("--cluster", status=1))
        self.assertIn("cannot change DataBucket", self.deploy("DataBucket=acme-logs", status=1))

        self.deploy("upgrade --package ''", lambda: False, status=1)
        self.assertIn(self.resources["Bucket"], self.buckets())
        releases = self.s3.list_objects_v2(
            Bucket=before["CodeBucket"], Prefix="sigyn/", Delimiter="/"
        )["CommonPrefixes"]
        self.assertEqual(releases, [{"Prefix": f"{before['PackagePrefix']}/"}])

    def test_released_parameters_run_an_own_image(self):
        ecr = self.cloud.client("ecr")
        ecr.create_repository(repositoryName="sigyn")
        ecr.put_image(
            repositoryName="sigyn",
            imageTag="1",
            imageManifest='{"layers": []}',
            imageManifestMediaType="application/vnd.docker.distribution.manifest.v2+json",
        )
        self.add_private_subnets()
        self.shell("tar -czf package.tar.gz package")
        self.deploy(
            f"{guide_command('--cluster')} --package package.tar.gz ImageTag=1 NodeCount=0",
            lambda: True,
        )
        [container] = self.properties("Task")["ContainerDefinitions"]
        self.assertTrue(container["Image"].endswith("/sigyn:1"), container["Image"])
        code = self.properties("Function")["Code"]
        archive = zipfile.ZipFile(
            io.BytesIO(
                self.s3.get_object(Bucket=code["S3Bucket"], Key=code["S3Key"])["Body"].read()
            )
        )
        self.assertEqual(archive.getinfo("bootstrap").external_attr >> 16 & 0o555, 0o555)
        self.assertIn("pass its ImageTag", self.deploy("upgrade", status=1))
