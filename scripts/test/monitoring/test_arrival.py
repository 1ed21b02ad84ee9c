"""Rules follow the order of arrival, whatever rewrites, restores or the clock do meanwhile."""

import time

from accidents import shim
from client import DAY, HOUR, LOKI, MINUTE, SECOND, SIGYN
from erasure.test_rewrites import redact
from listener import Receiver
from monitoring.test_error_events import COLD, FULL, SHOP, EventTest, group
from sharing.users import SharingTest, User

PROMPT = {"deletes__cancel_period": "0s", "storage__maintenance_interval": "100ms"}
BROKE = "annabel is broke"


class ArrivalTest(EventTest):
    def setUp(self) -> None:
        super().setUp()
        self.settings |= PROMPT

    def await_processed(self) -> None:
        self.until(
            lambda: {row["status"] for row in self.client.get(LOKI + "delete")} == {"processed"}
        )

    def delete_all(self) -> None:
        request = {"query": SHOP, "start": 0, "end": time.time_ns()}
        self.client.send("POST", SIGYN + "delete", **request).checked("the delete request")
        self.await_processed()

    def back_up(self) -> None:
        self.client.flush()
        self.shell(f"sigyn backup backups --data {self.client.server.data}")

    def undo(self) -> None:
        self.client.server.stop()
        self.shell(f"sigyn restore backups --mode undo --data {self.client.server.data}")
        self.start()


class RewriteTests(ArrivalTest):
    def test_a_redaction_swallows_no_late_error_and_repeats_no_known_one(self) -> None:
        self.start()
        self.push(BROKE, age=HOUR)
        self.watch(group())
        self.push(COLD, age=2 * HOUR)
        self.push(FULL, age=30 * SECOND, service_name="bank")
        redact(self.client, selector=SHOP, expression="ann[a-z]+").checked("the redaction")
        self.expect(COLD, FULL)
        self.await_processed()
        self.client.server.stop()
        self.start()
        self.push("no reply from annabel", BROKE, age=3 * HOUR)
        self.expect("no reply from <_>")

    def test_a_redaction_through_another_node_announces_only_the_new_error(self) -> None:
        nodes = self.cluster(2, **self.settings)
        self.client = User(nodes[0])
        self.push(BROKE, age=HOUR)
        self.watch(group())
        other, _ = sorted(nodes, key=lambda node: User(node).metric("sigyn_rule_evaluations_total"))
        self.client = User(other)
        self.push(COLD, age=2 * HOUR)
        redact(self.client, selector=SHOP, expression="ann[a-z]+").checked("the redaction")
        self.until(
            lambda: any(User(node).metric("sigyn_rewritten_segments_total") for node in nodes)
        )
        self.expect(COLD)
        self.push(FULL, age=2 * HOUR)
        self.expect(FULL)

    def test_an_error_beyond_the_age_of_a_masking_rule_is_announced(self) -> None:
        rule = {"name": "names", "action": "redact", "after": "1d", "expression": "ann[a-z]+"}
        self.set_overrides(fake={"ingest_rules": [rule]})
        self.start(retention__grace_period="0s")
        self.watch(group())
        self.push(COLD, age=3 * DAY)
        self.client.flush()
        self.expect(COLD)


class RestoreTests(ArrivalTest):
    def test_an_undo_announces_only_what_arrives(self) -> None:
        self.start()
        self.push("older than the rule", age=2 * DAY)
        self.back_up()
        self.delete_all()
        self.watch(group())
        self.undo()
        self.push(FULL, age=2 * DAY)
        self.expect(FULL)
        self.assertEqual(len(self.client.lines(SHOP, since="3d")), 2)

    def test_a_recovery_does_not_repeat_the_errors_since_the_backup(self) -> None:
        self.fake_aws()
        bucket = {"storage__store": "s3://logs/store", "s3__region": "us-east-1"}
        self.settings |= bucket
        variables = {"SIGYN_STORAGE_STORE": "s3://logs/store", "SIGYN_S3_REGION": "us-east-1"}
        self.start()
        self.watch(group())
        self.await_evaluations()
        data = self.client.server.data
        self.shell(f"sigyn backup backups --segments --data {data}", **variables)
        self.push(COLD, age=HOUR)
        self.expect(COLD)
        self.client.flush()
        self.client.server.stop()
        self.shell(f"mv {data} lost; sigyn restore backups --data {data}", **variables)
        self.start()
        self.push(FULL, age=2 * HOUR)
        self.expect(FULL)
        self.assertEqual(len(self.client.lines(SHOP)), 2)

    def test_an_undo_does_not_page_for_a_burst_that_comes_back(self) -> None:
        self.start()
        self.push(COLD, age=2 * MINUTE, burst="old")
        self.back_up()
        self.delete_all()
        rule = {"alert": "NewError", "expr": f"sum by (burst) (count_over_time({SHOP} [2s])) > 0"}
        late = {"name": "late", "interval": "1s", "max_lateness": "10m", "rules": [rule]}
        self.client.send("POST", LOKI + "rules/late", late).checked("the group")
        self.await_evaluations()
        self.undo()
        self.await_evaluations()
        self.push(COLD, age=30 * SECOND, burst="new")
        self.until(self.chat.alerts)
        self.assertEqual({alert["labels"]["burst"] for alert in self.chat.alerts()}, {"new"})


class ClockTests(SharingTest):
    """The server runs with a clock that the test sets."""

    def setUp(self) -> None:
        super().setUp()
        self.has_tenants = False
        self.set_credentials()
        self.pager = self.closing(Receiver())
        pager = {"url": self.pager.url, "routing_key": "key", "matchers": '{alertname="Outage"}'}
        self.write("receivers.yaml", {"pagerduty": [pager]})
        self.library = shim.build(self.directory)
        self.clock = self.new_clock("node")
        self.lead = 0
        self.expected: list[str] = []

    def new_clock(self, name: str) -> shim.Shim:
        """Returns the clock of the nodes that start from now on."""
        clock = shim.Shim(self.library, self.directory / f"{name}.clock", self.directory / "none")
        self.environment |= clock.environment
        return clock

    def start(self, name: str = "node") -> User:
        self.client = User(self.node(name, ruler__receivers_file=self.directory / "receivers.yaml"))
        return self.client

    def watch(self) -> None:
        rule = {"alert": "Outage", "expr": f'sum(count_over_time({SHOP} |= "ERROR" [4s])) > 0'}
        outages = {"name": "outages", "interval": "1s", "rules": [rule]}
        self.client.send("POST", LOKI + "rules/shop", outages).checked("the group")

    def set_clock(self, lead: int) -> None:
        self.clock.shift_clock(lead)
        self.lead = lead

    def log_until(self, line: str, action: str) -> None:
        """Logs the line on the server's clock, until the pager gets this action and no other."""

        def actions() -> list[str]:
            self.client.push_line(line, -self.lead * SECOND, service_name="shop").checked("a push")
            return [event["event_action"] for event in self.pager.bodies()]

        self.expected.append(action)
        self.until(actions, equals=self.expected)

    def expect_prompt_pages(self) -> None:
        self.log_until("INFO served", "resolve")
        self.log_until("ERROR no database", "trigger")
        self.log_until("INFO served", "resolve")

    def test_an_incident_from_a_clock_that_was_ahead_resolves_and_takes_no_other(self) -> None:
        self.start()
        self.watch()
        self.set_clock(540)
        self.log_until("ERROR no database", "trigger")
        self.set_clock(0)
        self.expect_prompt_pages()

    def test_state_that_was_stored_while_the_clock_was_ahead(self) -> None:
        self.start()
        self.watch()
        self.set_clock(400 * 86_400)
        self.log_until("ERROR no database", "trigger")
        self.client.server.stop()
        self.set_clock(0)
        self.start()
        self.expect_prompt_pages()

    def test_the_clock_is_set_back_during_an_incident(self) -> None:
        self.start()
        self.watch()
        self.log_until("ERROR no database", "trigger")
        self.set_clock(-3600)
        self.expect_prompt_pages()

    def test_the_rule_leaves_a_node_whose_clock_runs_ahead(self) -> None:
        self.cluster(0)
        nodes = [(self.new_clock(name), self.start(name)) for name in ("first", "second", "third")]
        self.watch()
        self.log_until("ERROR no database", "trigger")
        nodes.sort(key=lambda node: node[1].metric("sigyn_rule_evaluations_total"))
        self.client = nodes[0][1]
        nodes[-1][0].shift_clock(240)
        self.until(lambda: self.client.metric("sigyn_peer_clocks_differing"))
        self.expect_prompt_pages()
