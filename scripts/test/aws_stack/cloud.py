"""moto on loopback, behind a check of IAM policies. moto's own check knows neither resources nor S3's action names."""
import ast
import contextlib
import fnmatch
import io
import json
import re
import secrets
import urllib.parse
from unittest import mock

import boto3
from moto.backends import get_backend
from moto.cloudformation.models import Stack, cloudformation_backends
from moto.cloudformation.parsing import ResourceMap, clean_json
from moto.core.base_backend import BackendDict
from moto.core.common_models import CloudFormationModel
from moto.secretsmanager.models import secretsmanager_backends

from aws_stack.names import ACCOUNT, ADMINISTRATOR, REGION
from moto_server import MotoServer

BUCKET_ACTIONS = {"list-type": "ListBucket", "uploads": "ListBucketMultipartUploads", "versioning": "GetBucketVersioning",
                  "lifecycle": "GetLifecycleConfiguration", "location": "GetBucketLocation", "versions": "ListBucketVersions"}
EC2_RESOURCES = {"InstanceId": "instance", "VolumeId": "volume", "NetworkInterfaceId": "network-interface",
                 "AllocationId": "elastic-ip"}


class Secret(CloudFormationModel):
    """moto's CloudFormation lacks this resource."""

    __module__ = "moto.secretsmanager.models"

    @staticmethod
    def cloudformation_name_type():
        return "Name"

    @staticmethod
    def cloudformation_type():
        return "AWS::SecretsManager::Secret"

    @classmethod
    def create_from_cloudformation_json(cls, name, resource, account, region, **_):
        secret, length = cls(), resource["Properties"]["GenerateSecretString"]["PasswordLength"]
        stored, _ = secretsmanager_backends[account][region]._add_secret(name, secrets.token_hex(length // 2))
        secret.physical_resource_id = stored.arn
        return secret


def update_in_place(resources, template, parameters):
    """moto would replace resources that AWS keeps. Tests read the new values with `properties`."""
    resources.input_parameters = parameters
    resources.load_parameters()
    resources.load_conditions()
    resources.create(template)
    if "Configuration" in parameters:
        resources["Pointer"].value = parameters["Configuration"]


def resolve(value, resources):
    """moto would leave AWS::NoValue in a list."""
    resolved = clean_json(value, resources)
    return (
        [item for item in resolved if item is not None] if isinstance(resolved, list) else resolved
    )


def described_parameters(stack):
    """moto would describe a list in Python's syntax."""
    return [
        {"ParameterKey": key, "ParameterValue": value} for key, value in stack.parameters.items()
    ]


def listed(value):
    return value if isinstance(value, list) else [value]


def permissions(service, environ, body):
    """The actions and resources that AWS would authorize a request for."""
    if service == "s3":
        method, query = environ["REQUEST_METHOD"], urllib.parse.parse_qs(environ["QUERY_STRING"], keep_blank_values=True)
        bucket, _, key = environ["PATH_INFO"][1:].partition("/")
        if "delete" in query:
            return [("s3:DeleteObject", f"arn:aws:s3:::{bucket}/{name}") for name in re.findall("<Key>(.*?)</Key>", body.decode())]
        if not key:
            action = next((BUCKET_ACTIONS[name] for name in query if name in BUCKET_ACTIONS), "ListBucket" if method == "HEAD" else method)
            return [(f"s3:{action}", f"arn:aws:s3:::{bucket}")]
        actions = {"GET": "ListMultipartUploadParts", "DELETE": "AbortMultipartUpload"} if "uploadId" in query else {
            "GET": "GetObjectVersion" if "versionId" in query else "GetObject", "HEAD": "GetObject", "DELETE": "DeleteObject"}
        needed = [(f"s3:{actions.get(method, 'PutObject')}", f"arn:aws:s3:::{bucket}/{key}")]
        return needed + [("kms:GenerateDataKey", key) for key in [environ.get("HTTP_X_AMZ_SERVER_SIDE_ENCRYPTION_AWS_KMS_KEY_ID")] if key]
    if service == "sns":
        form = dict(urllib.parse.parse_qsl(body.decode()))
        return [(f"sns:{form['Action']}", form["TopicArn"])]
    if service in ("ec2", "cloudformation"):
        form = dict(urllib.parse.parse_qsl(body.decode()))
        resources = [f"{kind}/{form[field]}" for field, kind in EC2_RESOURCES.items() if field in form]
        arns = [f"arn:aws:ec2:{REGION}:{ACCOUNT}:{name}" for name in resources or ["volume/*"]]
        if service == "cloudformation":
            arns = [cloudformation_backends[ACCOUNT][REGION].get_stack(form["StackName"]).stack_id]
        return [(f"{service}:{form['Action']}", arn) for arn in arns]
    if service == "logs":
        return [(f"logs:{environ['HTTP_X_AMZ_TARGET'].split('.')[1]}", "*")]
    if service == "monitoring":
        return [(f"cloudwatch:{environ['HTTP_X_AMZ_TARGET'].split('.')[1]}", "*")]
    action, fields = f"{service}:{environ['HTTP_X_AMZ_TARGET'].split('.')[1]}", json.loads(body)
    prefix = f"arn:aws:{service}:{REGION}:{ACCOUNT}:"
    if service == "ssm":
        return [(action, f"{prefix}parameter{fields['Name']}")]
    if service == "dynamodb":
        return [(action, f"{prefix}table/{table}") for table in fields.get("RequestItems") or [fields["TableName"]]]
    return [(action, prefix + fields["QueueUrl"].rpartition("/")[2] if service == "sqs" else fields["SecretId"])]


class Cloud(MotoServer):
    """A request's access key is the name of its role."""

    def __init__(self):
        self.statements, self.allowed, self.denied = {}, set(), set()
        # Functions by action name, which run before moto gets a request. One that returns text replaces moto.
        self.hooks = {}
        super().__init__()
        self.client("sqs").list_queues()

    def environment(self, role=ADMINISTRATOR):
        if role != ADMINISTRATOR:
            iam = self.client("iam")
            names = iam.list_role_policies(RoleName=role)["PolicyNames"]
            # moto stores a template's policy as Python's text of it.
            policies = [ast.literal_eval(iam.get_role_policy(RoleName=role, PolicyName=name)["PolicyDocument"]) for name in names]
            self.statements[role] = [statement for policy in policies for statement in policy["Statement"] if statement]
        return {"AWS_ACCESS_KEY_ID": role, "AWS_SECRET_ACCESS_KEY": "secret", "AWS_ENDPOINT_URL": self.url,
                "AWS_EC2_METADATA_DISABLED": "true"}

    def client(self, service, role=ADMINISTRATOR):
        self.environment(role)
        return boto3.client(service, REGION, endpoint_url=self.url, aws_access_key_id=role, aws_secret_access_key="secret")

    def backend(self, service, region=REGION):
        return get_backend(service)[ACCOUNT][region]

    def stack(self, name):
        return self.backend("cloudformation").get_stack(name)

    def properties(self, stack, name):
        return clean_json(stack.template_dict["Resources"][name]["Properties"], stack.resource_map)

    def allows(self, role, action, resource):
        effects = {statement["Effect"] for statement in self.statements[role]
                   if any(fnmatch.fnmatchcase(action, pattern) for pattern in listed(statement["Action"]))
                   and any(fnmatch.fnmatchcase(resource, pattern) for pattern in listed(statement["Resource"]))}
        return effects == {"Allow"}

    def respond(self, environ, start_response):
        role, _, _, service, _ = re.search("Credential=([^,]*)", environ["HTTP_AUTHORIZATION"])[1].split("/")
        body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
        environ["wsgi.input"] = io.BytesIO(body)
        for action, resource in [] if role == ADMINISTRATOR else permissions(service, environ, body):
            if not self.allows(role, action, resource):
                self.denied.add((role, action, resource))
                start_response("403 Forbidden", [])
                return [b"<Error><Code>AccessDenied</Code></Error>"]
            self.allowed.add(action)
        form = dict(urllib.parse.parse_qsl(body.decode())) if body.startswith(b"Action=") else {}
        hook = self.hooks.get(form.get("Action") or environ.get("HTTP_X_AMZ_TARGET", "").rpartition(".")[2])
        if hook and (response := hook(form or json.loads(body))):
            start_response("200 OK", [])
            return [response.encode()]
        # A long poll must not block other requests, nor outlive its client and take a message.
        if service == "sqs" and b"WaitTimeSeconds" in body:
            body = json.dumps(json.loads(body) | {"WaitTimeSeconds": 1}).encode()
            environ |= {"wsgi.input": io.BytesIO(body), "CONTENT_LENGTH": str(len(body))}
            return list(self.moto(environ, start_response))
        return super().respond(environ, start_response)


@contextlib.contextmanager
def empty_cloud():
    with contextlib.ExitStack() as cleanup:
        BackendDict.reset()
        cleanup.callback(BackendDict.reset)
        cleanup.enter_context(mock.patch.object(ResourceMap, "update", update_in_place))
        cleanup.enter_context(mock.patch("moto.cloudformation.parsing.clean_json", resolve))
        cleanup.enter_context(mock.patch.object(Stack, "parameter_list", property(described_parameters)))
        cloud = Cloud()
        cleanup.callback(cloud.server.shutdown)
        yield cloud
