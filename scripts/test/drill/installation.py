"""Sigyn and logship as the Debian packages install them, set up by the manual's commands."""

import json
import re
import shlex
from pathlib import Path

from client import SIGYN, Client
from drill.host import Host
from drill.recipient import Recipient
from listener import Handler, Listener
from manual.pages import FENCE, ROOT
from node import BINARIES
from server_process import LOOPBACK, ServerError, free_port

PACKAGING = ROOT / "packaging"
MANUAL_PAGE = ROOT / "docs/start/production.md"
# MemTotal of the stack's default instance, which has 2 GiB.
INSTANCE_MIB = 1900
INVITED_PASSWORD = "eleven goats cross a bridge"


def manual_blocks() -> list[tuple[str, str]]:
    """Returns the language and text of the set-up's code blocks."""
    section = MANUAL_PAGE.read_text().split("\n## Five commands\n")[1].split("\n## ")[0]
    return FENCE.findall(section)


def manual_commands() -> list[str]:
    script = "".join(text for language, text in manual_blocks() if language == "sh")
    lines = script.replace("\\\n", "").splitlines()
    return [line.strip() for line in lines if shlex.split(line, comments=True)]


def aws_node_memory() -> str:
    script = (PACKAGING / "aws/node/render.py").read_text()
    [share] = re.findall(r"memory_mib \* ([\d.]+)\)", script)
    return f"{int(INSTANCE_MIB * float(share))}MiB"


class Installation(Listener):
    """Stands in for apt and systemd: the host's `apt` and `systemctl` post their arguments here."""

    def __init__(self, host: Host) -> None:
        installation = self

        class Command(Handler):
            def do_POST(self) -> None:
                try:
                    installation._execute(self.body().decode().split())
                    self.reply(200)
                except ServerError as error:
                    self.reply(500, str(error).encode())

        super().__init__(LOOPBACK, Command)
        self._host = host
        self._addresses = {name: f"{LOOPBACK}:{free_port()}" for name in ("sigyn", "logship")}
        self.url = f"http://{self._addresses['sigyn']}"
        programs = host.directory("usr/bin")
        for name in ("sigyn", "logship", "logq"):
            (programs / name).symlink_to(BINARIES / name)
        _write_script(programs / "sudo", 'exec "$@"')
        for name in ("apt", "systemctl"):
            post = f'exec curl -sS --fail-with-body --data-raw "{name} $*" http://{self.address}/'
            _write_script(programs / name, post)
        host.environment["PATH"] = f"{programs}:{host.environment['PATH']}"
        host.environment["SIGYN_ROOT"] = str(host.root)

    def set_up(self, recipient: Recipient) -> Client:
        """Returns the session of a second user."""
        outputs = self.follow_manual(recipient)
        second_user = self.accept_invitation("".join(outputs.values()))
        self.add_pager(recipient)
        return second_user

    def follow_manual(self, recipient: Recipient) -> dict[str, str]:
        """Returns the output of each command."""
        outputs = {}
        for command in manual_commands():
            local = re.sub(r"https://[^\s'\"]+", recipient.chat_url, command)
            outputs[command] = self._host.run("bash", "-c", local)
        return outputs

    def add_pager(self, recipient: Recipient) -> None:
        url = f"url={recipient.pager_url}"
        self._host.run("logq", "receivers", "add", "pagerduty", "0" * 32, "--set", url)

    def sender_token(self, name: str) -> str:
        return self._host.run("bash", "-c", f"logq tokens add {name} 2>/dev/null").split()[-1]

    def accept_invitation(self, output: str) -> Client:
        """Chooses a password through the link that a command printed, and returns that session."""
        [secret] = re.findall(re.escape(self.url) + r"/#setup=(\S+)", output)
        invited = Client(self.url, {"Authorization": f"Bearer {secret}"})
        response = invited.send("POST", SIGYN + "setup", {"password": INVITED_PASSWORD})
        token = json.loads(response.checked("the invitation"))["token"]
        return Client(self.url, {"Authorization": f"Bearer {token}"})

    def _execute(self, command: list[str]) -> None:
        match command:
            case ["apt", "install", "./sigyn_*.deb", "./logship_*.deb"]:
                self._unpack()
                self._start("sigyn")
                self._start("logship")
            case ["systemctl", "start", unit]:
                self._start(unit)
            case ["systemctl", "restart", unit]:
                self._host.stop(unit)
                self._start(unit)
            case ["systemctl", "try-reload-or-restart", unit]:
                self._host.reload(unit)
            case _:
                raise ServerError(f"the drill has no stand-in for {shlex.join(command)}")

    def _unpack(self) -> None:
        server = self._relocated("sigyn.yaml")
        server += f"server:\n  listen: {self._addresses['sigyn']}\n"
        server += f"memory:\n  max: {aws_node_memory()}\n"
        # This machine's own journal stays out.
        journal = self._host.directory("run/journal")
        agent = self._relocated("logship.yaml")
        agent = re.sub(r"( +)type: journal.*", rf"\g<0>\n\1path: {journal}", agent)
        for name, text in (("sigyn", server), ("logship", agent)):
            self._host.directory(f"var/lib/{name}").chmod(0o750)
            (self._host.directory(f"etc/{name}") / f"{name}.yaml").write_text(text)

    def _relocated(self, name: str) -> str:
        """Returns a packaged file with this host's paths and ports."""
        text = (PACKAGING / name).read_text()
        text = re.sub(r"(?<![\w/])/(etc|usr|var)/", rf"{self._host.root}\g<0>", text)
        text = text.replace(f"{LOOPBACK}:3100", self._addresses["sigyn"])
        return text.replace(f"{LOOPBACK}:9080", self._addresses["logship"])

    def _start(self, unit: str) -> None:
        [command] = re.findall(r"(?m)^ExecStart=(.*)", self._relocated(f"debian/{unit}.service"))
        url = f"http://{self._addresses[unit]}"
        self._host.start(unit, *shlex.split(command), url=url).await_ready(statuses=(200, 401))


def _write_script(path: Path, command: str) -> None:
    path.write_text(f"#!/bin/sh\n{command}\n")
    path.chmod(0o755)
