"""A command line or a configuration file is invalid."""
import json
import re
import shlex

from accidents.deployment import Layout
from migration.mock_loki import MockLoki
from server_process import ROOT

from .case import Case, expect, scenario


@scenario(Layout.LOCAL)
def invalid_flag_or_key(case: Case) -> None:
    expect("SUBCOMMANDS" in case.shell(case.advice(case.shell("sigyn --no-such-flag", status=64), "sigyn --help")), "no commands")
    with case.configured({"storage.qqqqqqqqqq": 1}):
        template = case.shell(case.advice(case.refusal(), "sigyn check --template"))
    expect("merge_max" in template, template)


@scenario(Layout.LOCAL)
def credential_without_a_hash(case: Case) -> None:
    path = case.deployment.directory / "credentials.yaml"
    with case.configured({"auth.credentials_file": str(path)}):
        for kind, key in (("user", "password_bcrypt"), ("token", "token_sha256")):
            credential = {kind: "name", "rights": ["read"], "tenants": ["alpha"]}
            path.write_text(json.dumps({"credentials": [credential]}))
            output = case.shell(case.advice(case.refusal(key), "sigyn hash-password"), stdin="secret\n")
            path.write_text(json.dumps({"credentials": [credential | {key: re.findall(rf"{key}: (\S+)", output)[0]}]}))
            case.command("check")


@scenario(Layout.LOCAL)
def token_of_two_credentials(case: Case) -> None:
    path = case.deployment.directory / "credentials.yaml"
    first = {"token": "first", "token_sha256": "ab" * 32, "rights": ["read"], "tenants": ["alpha"]}
    with case.configured({"auth.credentials_file": str(path)}):
        path.write_text(json.dumps({"credentials": [first, first | {"token": "second"}]}))
        output = case.shell(case.advice(case.refusal("token_sha256"), "sigyn hash-password"))
        second = first | {"token": "second", "token_sha256": re.findall(r"token_sha256: (\S+)", output)[0]}
        path.write_text(json.dumps({"credentials": [first, second]}))
        case.command("check")


@scenario(Layout.LOCAL)
def promtail_configuration(case: Case) -> None:
    directory = case.deployment.directory
    (directory / "promtail.yaml").write_text(json.dumps({
        "clients": [{"url": "http://127.0.0.1:0/loki/api/v1/push"}],
        "scrape_configs": [{"job_name": "a", "static_configs": [{"labels": {"job": "a", "__path__": f"{directory}/*.txt"}}]}]}))
    message = case.shell("! logship check --config promtail.yaml")
    case.shell(case.advice(message, "logship convert").replace("FILE", "promtail.yaml"))
    case.shell("logship check --config logship.yaml")


@scenario(Layout.LOCAL)
def invalid_imported_rule(case: Case) -> None:
    rules = "shop:\n  - name: orders\n    rules:\n      - {alert: Down, expr: vector(1), labels: {a.b: page}}\n"
    loki = MockLoki(None)
    loki.rules = rules
    case.deployment.settings["auth_enabled"] = False
    case.node.start()
    url = f"http://{case.node.settings['server.listen']}"
    message = case.shell(f"sigyn import --from {loki.url} --to {url} --since 1h --state import.state", status=1)
    (case.deployment.directory / "rules.yaml").write_text(rules.replace("a.b", "severity"))
    case.shell(case.advice(message, "logq rules").replace("FILE", "rules.yaml") + f" --addr {url}")
    expect("Down" in case.node.request("GET", "/loki/api/v1/rules").text, "the rule is not loaded")


@scenario(Layout.LOCAL)
def delete_request_of_an_import(case: Case) -> None:
    loki = MockLoki(None)
    loki.deletes = [{"query": '{app="shop"} |= "4711"', "start_time": 1700000000, "end_time": 1700000060, "status": "received"}]
    case.deployment.settings["auth_enabled"] = False
    case.node.start()
    url = f"http://{case.node.settings['server.listen']}"
    message = case.shell(f"sigyn import --from {loki.url} --to {url} --since 1h --state import.state --no-rules")
    case.shell(case.advice(message, "logq delete create").splitlines()[0])
    expect("1700000060" in case.node.request("GET", "/loki/api/v1/delete").text, "the request is not created")


@scenario(Layout.LOCAL)
def check_of_a_rule_test(case: Case) -> None:
    path = shlex.quote(f"{ROOT}/config/rules/services.test.yaml")
    command = case.advice(case.shell(f"logq rules check {path}"), "logq rules test")
    expect("a service is dead" in case.shell(f"{command} {path}"), "no test has run")
