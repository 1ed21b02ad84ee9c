"""What a team gets from Sigyn as installed (docs/design/testing.md#the-drill)."""

import re

import pytest

from drill.ecs_task import EcsTask
from drill.incidents import BUGS, INCIDENTS, OUTAGES, Bug, Outage, wrong_causes
from drill.installation import manual_blocks, manual_commands
from drill.recipient import Message
from drill.record import ORDINARY, SETUP, Record
from drill.run import Scenario
from drill.scenarios import ON_STACK, QUIET, SCENARIOS, SHORT, WITH_BUGS, WITH_OUTAGE

pytestmark = [pytest.mark.drill, pytest.mark.xdist_group("drill")]


def case(scenario: Scenario, *values: object, name: str = "") -> object:
    marks = [pytest.mark.drill_short] if scenario in SHORT else []
    return pytest.param(scenario, *values, id=name or scenario.name, marks=marks)


def on(*scenarios: Scenario) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("scenario", [case(scenario) for scenario in scenarios])


BUG_CASES = [case(WITH_BUGS, bug, name=f"bugs-{bug.name}") for bug in BUGS]
OUTAGE_CASES = [case(scenario, outage) for outage, scenario in WITH_OUTAGE.items()]
OUTAGE_CASES.append(case(ON_STACK, OUTAGES[0]))
each_bug = pytest.mark.parametrize("scenario, bug", BUG_CASES)
each_outage = pytest.mark.parametrize("scenario, outage", OUTAGE_CASES)
# A short scenario ends with its first page.
PAGED_CASES = [*(case(scenario, OUTAGES[0]) for scenario in SHORT), *OUTAGE_CASES]
each_paged_outage = pytest.mark.parametrize("scenario, outage", PAGED_CASES)


class TestSetup:
    @pytest.mark.drill_short
    def test_takes_at_most_five_commands(self) -> None:
        assert 0 < len(manual_commands()) <= 5

    @pytest.mark.drill_short
    def test_edits_no_file(self) -> None:
        assert {language for language, _ in manual_blocks()} <= {"sh", "text", ""}
        for command in manual_commands():
            assert re.fullmatch(r"(sudo )?(apt install|sigyn|logq) [^;&|<>$`#]+(#.*)?", command)

    @on(*SHORT)
    def test_sends_a_test_notification(self, record: Record) -> None:
        [message] = record.phases[SETUP].messages
        assert "test" in message.visible_text.lower()

    @on(*SHORT)
    def test_admits_a_second_user_and_no_stranger(self, scenario: Scenario, record: Record) -> None:
        assert set(record.second_users_services) == scenario.shape.services
        assert record.strangers_status == 401


@on(*SCENARIOS)
class TestEntries:
    def test_are_stored_once_and_whole(self, record: Record) -> None:
        missing, surplus = record.audit.missing[:3], record.audit.surplus[:3]
        assert not missing and not surplus, f"written: {missing}\nstored: {surplus}"

    @pytest.mark.parametrize("attribute", ["service", "level", "time"])
    def test_have_the_right(self, record: Record, attribute: str) -> None:
        examples = record.audit.wrong[attribute][:3]
        assert not examples, f"written and stored: {examples}"


@on(*(each for each in SCENARIOS if each.shape is EcsTask and each is not QUIET))
def test_stack_traces_within_one_push_are_joined(record: Record) -> None:
    assert record.audit.traces > record.audit.cut_traces
    assert record.audit.split_traces[:1] == []


class TestOrdinaryLife:
    @on(*SCENARIOS)
    def test_pages_nobody(self, record: Record) -> None:
        assert record.phases[ORDINARY].pages == []

    @on(QUIET)
    def test_sends_no_message(self, record: Record) -> None:
        assert record.phases[ORDINARY].messages == []


@each_bug
class TestBug:
    def test_gives_one_message_within_90_seconds(self, record: Record, bug: Bug) -> None:
        phase = record.phases[bug.name]
        assert phase.seconds_until_told <= 90
        assert len(phase.messages) == 1
        assert phase.pages == []

    def test_message_has_exception_text_and_file(self, record: Record, bug: Bug) -> None:
        phase = record.phases[bug.name]
        assert phase.names_cause, phase.first_message.visible_text


class TestOutage:
    @each_paged_outage
    def test_pages(self, scenario: Scenario, record: Record, outage: Outage) -> None:
        paged = {page.service for page in record.phases[outage.name].pages}
        assert paged & scenario.shape.services

    @each_paged_outage
    def test_page_has_value_unit_and_limit(self, record: Record, outage: Outage) -> None:
        when = r"(since \d|from [\d:]+ to [\d:]+ UTC, found late)"
        for page in record.phases[outage.name].pages:
            assert re.search(rf"{page.service}\b.*: .*\d.*\(limit \d+( %)?\) {when}", page.summary)

    @each_paged_outage
    def test_pages_within_two_minutes(self, record: Record, outage: Outage) -> None:
        assert record.phases[outage.name].seconds_until_paged <= 120

    @each_outage
    def test_pages_once_for_an_affected_service(self, record: Record, outage: Outage) -> None:
        [page] = record.phases[outage.name].pages
        assert page.service not in ("export", *outage.healthy_services)

    @each_outage
    def test_gives_one_chat_message(self, record: Record, outage: Outage) -> None:
        messages = record.phases[outage.name].messages
        alarms = [message.visible_text for message in messages if not message.is_resolution]
        # Some repairs restart the database or end its sessions, which is a new error of its own.
        of_repair = "administrator command", "database system is starting up"
        alarms[1:] = [text for text in alarms[1:] if not any(part in text for part in of_repair)]
        assert len(alarms) == 1, alarms

    @each_outage
    def test_closes_after_the_repair(self, record: Record, outage: Outage) -> None:
        phase = record.phases[outage.name]
        assert phase.pages
        for page in phase.pages:
            assert page.closed and page.closed > phase.repaired

    @on(ON_STACK)
    def test_names_the_cause_before_the_load_balancer_fires(self, record: Record) -> None:
        phase = record.phases[OUTAGES[0].name]
        assert phase.names_cause and phase.page_names_cause
        assert phase.late_alert_fired > phase.pages[0].time


class TestFirstMessage:
    def test_names_10_of_12_causes(self, drill_records: dict[Scenario, Record]) -> None:
        hosts = dict.fromkeys(BUGS, WITH_BUGS) | WITH_OUTAGE
        phases = [drill_records[hosts[incident]].phases[incident.name] for incident in INCIDENTS]
        unnamed = [phase.incident.name for phase in phases if not phase.names_cause]
        assert len(unnamed) / len(phases) <= 2 / 12, unnamed

    def test_of_the_pager_names_as_many(self, drill_records: dict[Scenario, Record]) -> None:
        phases = [drill_records[host].phases[outage.name] for outage, host in WITH_OUTAGE.items()]
        unnamed = [phase.incident.name for phase in phases if not phase.page_names_cause]
        assert len(unnamed) / len(phases) <= 2 / 12, unnamed

    @pytest.mark.parametrize("scenario, incident", [*BUG_CASES, *PAGED_CASES])
    def test_asserts_no_wrong_cause(self, record: Record, incident: Bug | Outage) -> None:
        assert record.phases[incident.name].wrong_causes == []

    @pytest.mark.drill_short
    @pytest.mark.parametrize(
        "text, is_named, blamed",
        [
            ("OperationalError: too many clients (412 times, new)", True, []),
            ("postgresql is failing: OperationalError, status 500", False, []),
            ("<http://logs/?q=too many clients|lines>", False, []),
            ("password authentication failed", False, ["password_changes"]),
            ("too many clients. Not Found: /.env", True, ["a scanner"]),
            ("too many clients\nGET /phpmyadmin/ 404", True, ["a scanner"]),
            ('while connecting to upstream, request: "GET /phpmyadmin/ HTTP/1.1"', False, []),
        ],
    )
    def test_is_judged_by_its_words(self, text: str, is_named: bool, blamed: list[str]) -> None:
        visible = Message(0, text).visible_text
        assert OUTAGES[0].is_named_in(visible) == is_named
        assert wrong_causes(OUTAGES[0], visible) == blamed
