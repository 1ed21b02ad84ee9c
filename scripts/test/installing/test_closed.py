"""A server that others can reach starts closed, and its agents keep their lines meanwhile."""

import os
import shutil
import unittest
from pathlib import Path

import yaml

from client import LOKI, SIGYN, Client
from node import Node
from server_process import ROOT
from sharing.accounts import AccountTest, add_token, basic, bearer, sign_on, status

BROWSER = {"Host": "logs.example", "User-Agent": "Mozilla/5.0 (X11)"}
# A spelling of 127.0.0.1 that the server takes for another address, so no port faces the network.
UNKNOWN_HOST = "2130706433"


class ClosedTest(AccountTest):
    def stopped_node(self) -> Node:
        node = Node(self.directory)
        node.environment = self.environment
        self.addCleanup(node.stop, kill=True)
        return node

    def exposed(self, **auth: object) -> Node:
        node = self.stopped_node()
        self.restart_exposed(node, **auth)
        return node

    def restart_exposed(self, node: Node, **auth: object) -> None:
        node.stop()
        node.config["server"]["listen"] = f"{UNKNOWN_HOST}:{node.port}"
        node.config["auth"] = auth
        node.start()


class StartTests(ClosedTest):
    def test_a_server_beyond_loopback_says_how_to_get_in(self) -> None:
        node = self.exposed()
        [line] = [line for line in node.log.read_text().splitlines() if "setup-link" in line]
        self.assertNotIn("open before", line)
        for method, path in [
            ("GET", LOKI + "labels"),
            ("GET", "/config"),
            ("GET", "/metrics"),
            ("POST", LOKI + "delete"),
            ("POST", LOKI + "rules/a"),
            ("GET", SIGYN + "users"),
        ]:
            self.assert_response(node.send(method, path), 401, "`sigyn setup-link`")
        self.assertIn("setup-link", sign_on(node, "token", username="a", password="b").text)
        self.assert_response(node.push_line("early"), 503, "`sigyn setup-link`")
        holder = bearer(node, self.on_host(node, "setup-link"))
        self.assertTrue(holder.get(SIGYN + "setup")["first"])
        response = holder.send("POST", SIGYN + "tokens/agent", {"role": "sender"})
        self.assert_response(response, 409, "first administrator")

        admin = self.set_up(node)
        self.assert_response(node.push_line("anonymous"), 401)
        self.assert_response(add_token(admin, "agent").push_line("stored", app="shop"), 204)
        self.assertEqual(admin.lines('{service_name=~".+"}'), ["stored"])

    def test_one_setting_opens_it_until_it_has_a_user(self) -> None:
        node = self.exposed(required=True)
        self.restart_exposed(node, required=False)
        self.assertIn("LISTENING WITHOUT AUTHENTICATION", node.log.read_text())
        self.assert_response(node.push_line("open"), 204)
        self.assert_response(node.send("GET", LOKI + "labels", headers=BROWSER), 200)
        self.set_up(node)
        self.restart_exposed(node, required=False)
        self.assertEqual(status(node), 401)

    def test_the_packaged_configuration_is_closed_on_loopback(self) -> None:
        node = self.stopped_node()
        packaged = Path(ROOT, "packaging/sigyn.yaml")
        node.arguments = ["--config", packaged, "--listen", node.address, "--data", node.data]
        node.start()
        self.assertEqual(status(node), 401)

    def test_a_restored_open_server_checks_the_host_name(self) -> None:
        node = self.serve()
        self.on_host(node, "backup", "backups")
        node.stop()
        shutil.rmtree(node.data)
        self.on_host(node, "restore", "backups")
        node.start()
        self.assert_response(node.send("GET", "/", headers=BROWSER), 403, "unknown host")


class UpgradeTests(ClosedTest):
    def formerly_open(self) -> Node:
        node = self.exposed(required=False)
        node.push_line("before", app="shop").checked("the push")
        return node

    def assert_agents_retry(self, node: Client) -> None:
        for agent in node, basic(node, "elastic", "anything"), bearer(node, "left-over"):
            self.assert_response(agent.push_line("kept by the agent"), 503)
            self.assert_response(agent.send("POST", "/otlp/v1/logs", {}), 503)
            self.assertEqual(status(agent), 401)

    def test_agents_push_until_the_setup_and_then_retry(self) -> None:
        node = self.formerly_open()
        self.restart_exposed(node)
        self.assertIn("it was open before", node.log.read_text())
        for agent in node, basic(node, "elastic", "anything"):
            self.assert_response(agent.push_line("meanwhile"), 204)
            self.assertEqual(status(agent), 401)
        self.restart_exposed(node, required=True)
        self.assert_agents_retry(node)
        admin = self.set_up(node)
        self.assert_agents_retry(node)
        self.restart_exposed(node)
        self.assert_agents_retry(node)
        self.assertEqual(admin.lines('{service_name=~".+"}'), ["before", *["meanwhile"] * 2])


@unittest.skipUnless(os.geteuid() == 0, "needs root")
class ComposeTests(ClosedTest):
    def test_the_image_listens_in_a_network_without_ipv6(self) -> None:
        script = self.write(
            "start.sh",
            "ip link set lo up && ip address add 192.0.2.1/32 dev lo\n"
            "sigyn serve --listen '[::]:3100' --data data >log 2>&1 &\n"
            "until curl -fsS --noproxy '*' 192.0.2.1:3100/ready; do kill -0 $! || exit; sleep 0.2; done\n"
            "kill $!; wait\n",
        )
        self.assertIn("ready", self.shell(f"unshare --net sh {script}"))

    def test_grafana_and_the_agent_get_generated_secrets(self) -> None:
        secrets = self.directory / "secrets"
        secrets.mkdir()
        services = yaml.safe_load(Path(ROOT, "compose.yaml").read_text())["services"]
        agent = yaml.safe_load(Path(ROOT, "config/containers/logship.yaml").read_text())

        def local(path: str) -> Path:
            return secrets / Path(path).relative_to(services["secrets"]["command"][-1])

        create = f"sh {ROOT}/config/containers/create-secrets {secrets}"
        output = self.shell(create)
        grafana = services["grafana"]["environment"]
        paths = [grafana["GF_SECURITY_ADMIN_PASSWORD__FILE"], grafana["GF_SIGYN_TOKEN__FILE"]]
        paths.append(agent["targets"][0]["bearer_token_file"])
        values = [local(path).read_text().strip() for path in paths]
        self.assertEqual(len(set(values)), 3)
        self.assertFalse(any(value in output for value in values))
        self.shell(create)
        self.assertEqual([local(path).read_text().strip() for path in paths], values)

        node = self.exposed(required=False)
        node.push_line("before", app="shop").checked("the push")
        credentials = local(services["sigyn"]["environment"]["SIGYN_AUTH_CREDENTIALS_FILE"])
        self.restart_exposed(node, credentials_file=str(credentials))
        reader, sender = (bearer(node, token) for token in values[1:])
        self.assert_response(node.push_line("of another container"), 503)
        self.assert_response(sender.push_line("after", app="shop"), 204)
        self.assertEqual(sorted(reader.lines('{app="shop"}')), ["after", "before"])
        self.assertEqual(status(self.set_up(node)), 200)
