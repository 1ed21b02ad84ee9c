"""Part of configure: combines given/ and the stack's values into sigyn/ and logship/.

It needs Python 3.9 and PyYAML, which Amazon Linux has for cloud-init.
"""

from __future__ import annotations

import hashlib
import os
import shutil
import sys
from pathlib import Path

from yaml_text import InvalidFile, YAMLText, find

GIVEN = Path("given")
FILES = GIVEN / "files"
SERVER = Path("sigyn")
AGENT = Path("logship")
STACK = os.environ
RIGHTS = {"push": ["push"], "read": ["read", "rules", "metrics"], "admin": ["admin"]}
# These always exist, so that adding one needs no restart.
EMPTY_FILES = {"overrides.yaml": "overrides: {}", "receivers.yaml": "{}"}
KNOWN_FILES = {"sigyn.yaml", "credentials.yaml", "roles.yaml", "tls.pem", "certbot.ini"}


def parameter(name: str) -> str:
    return (GIVEN / "parameters" / name).read_text()


def copy(source: Path, target: Path) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)


def copy_files() -> None:
    """A file that nothing reads is an error, because its name is probably mistyped."""
    for empty, text in EMPTY_FILES.items():
        (SERVER / empty).write_text(text)
    shutil.copytree(Path(__file__).parent.parent / "rules", SERVER / "rules")
    texts = "".join(path.read_text("utf-8", "replace") for path in FILES.glob("*.yaml"))
    for path in sorted(FILES.rglob("*")):
        name = path.relative_to(FILES)
        if path.is_dir() or str(name) == "logship.yaml":
            continue
        if name.parent == Path("rules"):
            copy(path, SERVER / "rules/fake" / name.name)
        elif str(name) in KNOWN_FILES or str(name) in EMPTY_FILES:
            copy(path, SERVER / name)
        else:
            copy_named_file(name, texts)
    if STACK["DOMAIN"] and not (FILES / "tls.pem").exists():
        (SERVER / "tls.pem").symlink_to(STACK["ACME_CERTIFICATE"])


def copy_named_file(name: Path, texts: str) -> None:
    targets = [home / name for home in (SERVER, AGENT) if f"/etc/{home}/{name}" in texts]
    if not targets:
        raise InvalidFile(f"{name} is not used: rename it, or name it as /etc/sigyn/{name}")
    for target in targets:
        if target.exists():
            raise InvalidFile(f"{name} is a file of the stack: rename it")
        copy(FILES / name, target)


def stack_settings() -> dict[str, str]:
    certificate = "/etc/sigyn/tls.pem" if STACK["DOMAIN"] else ""
    return {
        "server.listen": "0.0.0.0:3100",
        "tls.certificate_file": certificate,
        "tls.key_file": certificate,
        "auth.credentials_file": "/etc/sigyn/credentials.yaml",
        "auth.ready_open": "true",
        "storage.directory": "/srv/sigyn/data",
        "storage.store": f"s3://{STACK['BUCKET']}/sigyn",
        "catalog.store": STACK["TABLE"] and f"dynamodb://{STACK['TABLE']}/sigyn",
        "retention.period": parameter("RetentionPeriod"),
        "limits.per_tenant_override_config": "/etc/sigyn/overrides.yaml",
        "ruler.directory": "/etc/sigyn/rules",
        "ruler.receivers_file": "/etc/sigyn/receivers.yaml",
    }


def default_settings() -> dict[str, str]:
    memory_mib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") >> 20
    return {
        # The rest is for logship, the backup, the AWS CLI and the system.
        "memory.max": f"{int(memory_mib * 0.6)}MiB",
        "ruler.sns_topic_arn": STACK["TOPIC"],
        # A closed stack is reached through the tunnel.
        "ruler.external_url": STACK["URL"] if STACK["DOMAIN"] else "http://localhost:3100",
        "server.push_url": STACK["URL"],
    }


def write_settings() -> None:
    file = YAMLText(FILES / "sigyn.yaml")
    settings = stack_settings()
    if (FILES / "roles.yaml").exists():
        settings["oidc.roles_file"] = "/etc/sigyn/roles.yaml"
    for key, value in settings.items():
        if (own := file.get(key)) and own.value != value:
            problem = f"sigyn.yaml: the stack sets {key} to `{value}`: remove it"
            if key == "retention.period":
                problem += ", and pass RetentionPeriod"
            raise InvalidFile(problem)
        file.set(key, value)
    for key, value in default_settings().items():
        file.set_default(key, value)
    (SERVER / "sigyn.yaml").write_text(file.text, "utf-8")


def digest(path: Path) -> str:
    return hashlib.sha256(path.read_bytes()).hexdigest()


def write_credentials() -> None:
    file = YAMLText(FILES / "credentials.yaml")

    def add(name: str, sha256: str, rights: list[str]) -> None:
        entry = {"token": f"stack-{name}", "token_sha256": sha256, "rights": rights}
        file.append("credentials", entry)

    add("logship", digest(AGENT / "push-token"), ["push"])
    add("node", digest(SERVER / "node-token"), ["metrics"])
    for name, rights in RIGHTS.items():
        current = digest(SERVER / f"{name}-token")
        add(name, current, rights)
        for other in sorted(GIVEN.glob(f"tokens/{name}/*")):
            if other.name != current:
                add(f"{name}-{other.name[:8]}", other.name, rights)
    (SERVER / "credentials.yaml").write_text(file.text, "utf-8")


def stack_sources() -> dict[str, dict[str, object]]:
    sources: dict[str, dict[str, object]] = {}
    if parameter("AlbLogBucket") or parameter("CloudFrontLogBucket"):
        sources["buckets"] = {"type": "sqs", "queue_url": STACK["QUEUE"], "objects": "aws_logs"}
    if groups := parameter("LogGroups"):
        sources["groups"] = {
            "type": "cloudwatch",
            "detect": True,
            "groups": groups.split(","),
            "look_back": "15m",
        }
    if services := parameter("CloudWatchMetrics"):
        sources["metrics"] = {"type": "cloudwatch_metrics", "services": services.split(",")}
    return sources


def write_agent() -> None:
    file = YAMLText(FILES / "logship.yaml")
    own = [name.value for source in file.items("sources") if (name := find(source, "name"))]
    for source_name, source in stack_sources().items():
        if source_name not in own:
            file.append("sources", {"name": source_name, **source})
    target: dict[str, object] = {
        "url": STACK["LOCAL_URL"],
        "tenant": "fake",
        "bearer_token_file": "/etc/logship/push-token",
    }
    if STACK["DOMAIN"]:
        target["tls"] = {"insecure_skip_verify": True}
    settings = {
        "state_dir": "/srv/sigyn/logship",
        "ephemeral": True,
        "server": {"listen": STACK["AGENT_ADDRESS"]},
        "targets": [target],
    }
    for key, value in settings.items():
        if file.get(key):
            raise InvalidFile(f"logship.yaml: the stack sets {key}: remove it")
        file.set(key, value)
    if file.items("sources"):
        (AGENT / "logship.yaml").write_text(file.text, "utf-8")
    elif (FILES / "logship.yaml").exists():
        raise InvalidFile("logship.yaml: expected sources")


if __name__ == "__main__":
    try:
        copy_files()
        write_settings()
        write_credentials()
        write_agent()
    except InvalidFile as error:
        sys.exit(str(error))
