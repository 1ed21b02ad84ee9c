"""The snippets of "Send logs", run as copied: behind a proxy, with a token and an odd tenant."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
from pathlib import Path

import pytest
import yaml
from accounts import PASSWORD, STATUSES, press, setup_link
from browser import push, test, until
from playwright.sync_api import expect
from proxies import nginx

from client import SIGYN
from harness import installed, make_certificate
from server_process import LOOPBACK, ROOT, isolated_environment

TENANT = "ann's(*)!"
SERVICE = "café-1"
LINE = "hello, Sigyn"
CLIPBOARD = ["clipboard-read", "clipboard-write"]
LANGUAGES = ["Node.js", "Go", "Java", "Ruby", "PHP"]
PROGRAMS = [
    "Python",
    *(pytest.param(title, marks=pytest.mark.toolchain) for title in [*LANGUAGES, "Fluent Bit"]),
]
# An exporter that is left on logs its failures as errors, at the latest when it is flushed.
OPENTELEMETRY_APPLICATION = f"""
import logging
from opentelemetry import metrics, trace
with trace.get_tracer("shop").start_as_current_span("order"):
    metrics.get_meter("shop").create_counter("orders").add(1)
trace.get_tracer_provider().force_flush()
metrics.get_meter_provider().force_flush()
logging.warning("{LINE}")
"""


def closed_server(web):
    """Returns a server with other logs, and its administrator's session."""
    server = web.server("sending", auth_enabled=True)
    push(server, ["earlier"], headers={"X-Scope-OrgID": TENANT})
    link = {"Authorization": "Bearer " + setup_link(server).partition("#setup=")[2]}
    response = server.send("POST", SIGYN + "setup", {"user": "ann", "password": PASSWORD}, link)
    session = json.loads(response.checked("the setup"))["token"]
    return server, json.dumps(f"Bearer {session}")


class Sender:
    """A person with the page and a shell."""

    def __init__(self, web, url, session, directory):
        self.directory = directory
        self.processes = []
        self.environment = isolated_environment(directory)
        paths = [str(web.binaries), f"{ROOT}/.language-tools/bin", os.environ["PATH"]]
        self.environment["PATH"] = os.pathsep.join(paths)
        origin = url.replace("logs.test", LOOPBACK)
        item = {"name": "sigyn-session/full/", "value": session}
        state = {"origins": [{"origin": origin, "localStorage": [item]}]}
        address = f"{origin}/full/#/send?org={TENANT}"
        self.view = web.view(address, allow=STATUSES, permissions=CLIPBOARD, storage_state=state)
        self.page = self.view.page

    def open(self, title):
        page = self.page
        # The page opens with curl. A click would replace that form while it is being filled.
        if title != "curl":
            page.get_by_role("link", name=title, exact=True).click()
        page.get_by_role("heading", name=f"Copy the snippet: {title}").wait_for()

    def copy(self, title):
        """Returns the last block of the snippet."""
        page = self.page
        self.open(title)
        logs = self.directory / "ann's logs: #1"
        logs.mkdir()
        (logs / "shop.log").write_text(LINE + "\n")
        for name, value in {"service": SERVICE, "files": f"{logs}/*.log"}.items():
            for control in page.locator(f".steps [name={name}]").all():
                control.fill(value)
        press(page, "Create token")
        page.get_by_role("button", name="Copy").last.click()
        until(lambda: page.evaluate("window.lastToast"), equals="Copied")
        page.get_by_text("Waiting for a line").wait_for()
        return page.evaluate("navigator.clipboard.readText()")

    def run(self, script, line=LINE):
        options = {"cwd": self.directory, "env": self.environment, "start_new_session": True}
        self.processes.append(subprocess.Popen(["sh", "-c", script], **options))
        self.page.locator(".arrival pre", has_text=line).wait_for()

    def close(self):
        for process in self.processes:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        self.page.close()


@pytest.fixture
def sender(web, tmp_path):
    server, session = closed_server(web)
    with nginx(server) as (url, _), contextlib.closing(Sender(web, url, session, tmp_path)) as own:
        yield own


@test
@pytest.mark.parametrize("title", ["curl", "Log files"])
def shell(sender, title):
    """commands run in a POSIX shell"""
    sender.run(sender.copy(title))


@test
@pytest.mark.parametrize("title", PROGRAMS)
def program(sender, title):
    """a file runs with the command in its caption"""
    text = sender.copy(title)
    command = sender.page.inner_text("figcaption span")
    name, *_, file = command.split()
    if not shutil.which(name, path=sender.environment["PATH"]):
        pytest.skip(f"{name} is not installed")
    (sender.directory / file).write_text(text)
    sender.environment |= {"CGO_ENABLED": "0", "GOCACHE": f"{ROOT}/.work/go-cache"}
    sender.run(command)


@test
def opentelemetry(sender):
    """with the variables, OpenTelemetry's own agent exports logs, and nothing else"""
    programs = installed("setup/venv", "all")
    command = f"{programs}/opentelemetry-instrument {programs}/python3 2> errors"
    sender.run(f"{sender.copy('OpenTelemetry')}\n{command} -c '{OPENTELEMETRY_APPLICATION}'")
    assert sender.processes[0].wait() == 0
    assert (sender.directory / "errors").read_text() == ""


@test
def opentelemetry_in_python(sender):
    """the code for Python's SDK delivers"""
    programs = installed("setup/venv", "all")
    sender.copy("OpenTelemetry")
    code = sender.page.locator(".copyable pre").first.inner_text()
    (sender.directory / "shop.py").write_text(f"{code}\nlogging.info({LINE!r})")
    sender.run(f"{programs}/python3 shop.py")


@test
def linux_host(sender):
    """the commands point the packaged configuration, with one test file as its source, here"""
    script = sender.copy("Linux host")
    script = script.replace("/etc/logship/", "").replace("-g logship", f"-g {os.getgid()}")
    packaged = Path(ROOT, "packaging/logship.yaml").read_text().partition("\nsources:")[0]
    packaged = packaged.replace("/var/lib/logship", "state").replace(":9080", ":0")
    packaged = packaged.replace("http://127.0.0.1:3100", sender.page.url.partition("/full")[0])
    source = f"sources: [{{type: file, paths: ['{sender.directory}/*/*.log']}}]"
    (sender.directory / "logship.yaml").write_text(f"{packaged}\n{source}")
    stand_ins = 'sudo() { "$@"; }; systemctl() { HOSTNAME=new-host logship run; }'
    sender.run(f"{stand_ins}\n{script}")
    assert (sender.directory / "target.yaml").stat().st_mode & 0o777 == 0o640


@test
def packages(sender):
    """each operating system gets its own way to install logship"""
    sender.open("Linux host")
    first_block = sender.page.locator(".copyable pre").first
    expect(first_block).to_have_text("sudo apt install ./logship_*.deb")
    sender.page.get_by_label("Operating system").select_option("Amazon Linux 2023")
    expect(first_block).to_contain_text("sudo ./install logship")
    expect(sender.page.get_by_label("Operating system")).to_be_focused()


@test
def collector(sender):
    """the Collector's configuration defines and enables the components that it refers to"""
    config = yaml.safe_load(sender.copy("OTel Collector"))
    pipeline, extensions = config["service"]["pipelines"]["logs"], config["service"]["extensions"]
    receiver = config["receivers"]["file_log"]
    assert pipeline["receivers"] == list(config["receivers"])
    (exporter,) = (config["exporters"][name] for name in pipeline["exporters"])
    assert extensions == list(config["extensions"])
    assert receiver["storage"] in extensions
    assert exporter["sending_queue"]["storage"] in extensions
    assert exporter["headers"]["X-Scope-OrgID"] == TENANT


@test
@pytest.mark.parametrize("section, key", [("server", "push_url"), ("ruler", "external_url")])
def through_a_tunnel(web, section, key):
    """on localhost, the snippets have the server's address in its network, and AWS comes first"""
    server = web.server(f"sending-{key}", **{section: {key: "http://10.0.0.5:3100"}})
    page = web.view(server.url + "/#/send").page
    page.get_by_role("heading", name="Copy the snippet: Fargate").wait_for()
    expect(page.locator(".copyable pre").last).to_contain_text('"host": "10.0.0.5"')
    page.get_by_role("link", name="curl", exact=True).click()
    expect(page.locator(".copyable pre").last).to_contain_text("'http://10.0.0.5:3100/sigyn/")
    page.get_by_text("Waiting for a line").wait_for()
    press(page, "Send from here")
    page.locator(".arrival pre", has_text=LINE).wait_for()


@test
def docker(sender):
    """logship accepts the configuration for Docker"""
    script = sender.copy("Docker").replace("/var/run", str(sender.directory))
    command = ["sh", "-c", script.replace("logship run", "logship check")]
    subprocess.run(command, cwd=sender.directory, env=sender.environment, check=True)


@test
def alloy(sender):
    """logship, which reads Alloy's configuration, delivers with it"""
    (sender.directory / "config.alloy").write_text(sender.copy("Alloy"))
    sender.run("logship convert config.alloy | sed s,/var/lib/,./, > logship.yaml && logship run")


@test
def with_tls(web, tmp_path):
    """the snippet of an open server with TLS has its scheme, and no token"""
    certificate, key = make_certificate(tmp_path, "sigyn")
    tls = {"certificate_file": certificate, "key_file": key, "local_clients": "optional"}
    url = web.server("sending-tls", tls=tls).url.replace("http:", "https:")
    page = web.view(url + "/#/send", ignore_https_errors=True).page
    script = page.inner_text(".copyable pre")
    assert url in script and "Authorization" not in script
    environment = isolated_environment(tmp_path) | {"CURL_CA_BUNDLE": certificate}
    page.get_by_text("Waiting for a line").wait_for()
    subprocess.run(["sh", "-c", script], env=environment, check=True)
    page.locator(".arrival pre", has_text=LINE).wait_for()


@test
def mistakes(sender):
    """invalid input gives no snippet, and a rejected push is shown instead of its line"""
    page = sender.page
    page.get_by_label("Token", exact=True).fill("$(wrong)")
    page.get_by_text("A token has no spaces").wait_for()
    assert page.locator(".copyable").count() == 0
    page.get_by_label("Token", exact=True).fill("wrong")
    # A server that has just been closed lets agents retry (decision 0115).
    sender.view.allowed.add(503)
    # Only a rejection after the first check counts as new.
    page.get_by_text("Waiting for a line").wait_for()
    press(page, "Send from here")
    page.locator("#notice", has_text="unknown token").wait_for()
    page.locator(".arrival", has_text="was rejected: unknown user, wrong password").wait_for()
