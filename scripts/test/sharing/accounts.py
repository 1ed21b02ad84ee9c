"""Servers whose users and tokens are managed through the API."""

import base64
import json
from typing import Any
from urllib.parse import urlencode

from client import SIGYN, Client
from harness import ProcessTest
from node import Node
from server_process import Response

PASSWORD = "walnut harbor violin fog"
OTHER_PASSWORD = "eleven goats cross a bridge"
FORM = {"Content-Type": "application/x-www-form-urlencoded"}


def bearer(node: Client, secret: str) -> Client:
    """Also takes a whole link."""
    return Client(node.url, {"Authorization": "Bearer " + secret.rpartition("#setup=")[2]})


def basic(node: Client, user: str, password: str) -> Client:
    pair = base64.b64encode(f"{user}:{password}".encode()).decode()
    return Client(node.url, {"Authorization": "Basic " + pair})


def post(client: Client, path: str, **body: object) -> Any:
    return json.loads(client.send("POST", SIGYN + path, body).checked(path))


def sign_on(node: Client, step: str, **form: str) -> Response:
    return node.send("POST", f"{SIGYN}sign-on/{step}", urlencode(form).encode(), FORM)


def sign_in(node: Client, user: str, password: str = PASSWORD) -> Client:
    response = sign_on(node, "token", username=user, password=password)
    return bearer(node, json.loads(response.checked("the sign-in"))["token"])


def add_token(admin: Client, name: str, role: str = "sender", **grant: object) -> Client:
    return bearer(admin, post(admin, f"tokens/{name}", role=role, **grant)["token"])


def status(client: Client) -> int:
    return client.send("GET", SIGYN + "session").status


class AccountTest(ProcessTest):
    def on_host(self, node: Node, *command: str) -> str:
        arguments = ["sigyn", *command, "--config", str(node.config_file)]
        return self.run_program(*arguments, status=0, stdin="", **node.environment).stdout.strip()

    def set_up(self, node: Node) -> Client:
        """Creates or resets the administrator `root`, and returns its session."""
        holder = bearer(node, self.on_host(node, "setup-link"))
        return bearer(node, post(holder, "setup", user="root", password=PASSWORD)["token"])
