"""One scenario's store, and the ways to obtain and follow advice."""
import contextlib
import re
import shlex
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass

from accidents.deployment import Deployment, Layout
from accidents.failure import Failure
from accidents.ledger import Batch, State
from accidents.member import Member
from accidents.objects import SEGMENT_HEADER_BYTES
from accidents.workload import Workload
from fake_aws import Reply
from server_process import PATIENCE, isolated_environment

from .sources import command_pattern

COMMAND = command_pattern()


@dataclass(frozen=True)
class Scenario:
    run: Callable[["Case"], None]
    layout: Layout

    @property
    def name(self) -> str:
        return f"{self.run.__name__}-{self.layout.name.lower()}"


SCENARIOS: list[Scenario] = []


def scenario(*layouts: Layout) -> Callable[[Callable[["Case"], None]], Callable[["Case"], None]]:
    def register(run: Callable[["Case"], None]) -> Callable[["Case"], None]:
        SCENARIOS.extend(Scenario(run, layout) for layout in layouts)
        return run
    return register


def expect(condition: object, problem: object) -> None:
    if not condition:
        raise Failure(str(problem))


class Case:
    """After the scenario, `finish` requires every acknowledged line that it has not given up."""

    def __init__(self, deployment: Deployment) -> None:
        self.deployment, self.workload = deployment, Workload(deployment)
        self.node, self.ledger, self.aws = deployment.nodes[0], self.workload.ledger, deployment.aws
        self.followed: list[tuple[str, str]] = []
        self.backups = str(deployment.directory / "backups")

    def push(self, age: int = 1, flush: bool = False) -> Batch:
        batch = self.workload.push(self.node, "alpha", [age])[0]
        if flush:
            self.workload.flush(self.node)
        return batch

    def fill(self, kill: bool = False) -> list[Batch]:
        """Stores two segments, and a third batch that a kill leaves in the WAL."""
        self.node.start()
        batches = [self.push(1, flush=True), self.push(2, flush=True), self.push(3)]
        self.deployment.stop(kill)
        return batches

    def finish(self) -> None:
        self.deployment.start()
        self.workload.verify()

    def await_failover(self) -> None:
        self.workload.wait(lambda: (nodes := self.command("catalog", "show")).count("\nnode ") != 1 and nodes)

    def give_up(self, *batches: Batch) -> None:
        self.ledger.mark(batches, State.OPTIONAL)

    def object_of(self, batch: Batch) -> str:
        return next(part.name for part in self.deployment.segment_store.segments() if batch.name in part.batches)

    def corrupt(self, batch: Batch) -> None:
        self.deployment.segment_store.flip(self.object_of(batch), SEGMENT_HEADER_BYTES + 1, 0)

    @contextlib.contextmanager
    def configured(self, settings: dict[str, object]) -> Iterator[None]:
        former = dict(self.node.settings)
        self.node.settings.update(settings)
        yield
        self.node.settings = former

    def command(self, *arguments: str, status: int = 0, node: Member | None = None) -> str:
        return (node or self.node).command(*arguments, status=status).text

    def refusal(self, reason: str = "") -> str:
        expect(not self.node.try_start(), "the server has started")
        message = self.node.last_message()
        expect(reason in message, message)
        return message

    def logged(self, text: str) -> str:
        self.workload.wait(lambda: None if text in self.node.log.read_text() else f"the log lacks: {text}")
        return next(line for line in self.node.log.read_text().splitlines() if text in line)

    def query_problem(self, text: str) -> str:
        """Returns the error or the warnings of a query, once they contain the text."""
        responses = [""]

        def problem() -> str | None:
            responses.append(self.node.request("GET", "/loki/api/v1/query_range", "alpha", query='{app="test"}',
                                               start=self.workload.day_start(30), end=self.workload.today).text)
            return None if text in responses[-1] else responses[-1]
        self.workload.wait(problem)
        return responses[-1]

    def advice(self, message: str, start: str) -> str:
        """Returns the command in the message that begins with these words, and records it as followed."""
        commands = [command.strip() for command in COMMAND.findall(message) if command.startswith(start)]
        expect(commands, f"`{start}` is not recommended by: {message}")
        self.followed.append((message, commands[0]))
        return commands[0]

    def follow(self, message: str, start: str, *more: str, status: int = 0, node: Member | None = None) -> str:
        """Runs a recommended `sigyn` command with the node's configuration."""
        words = shlex.split(self.advice(message, start).replace("BACKUP", self.backups))
        return self.command(*words[1:], *more, status=status, node=node)

    def follow_flag(self, message: str, flag: str, *arguments: str) -> str:
        """Runs a command that the message tells to repeat with a flag."""
        expect(flag in message and flag in arguments, f"{flag} is not recommended by: {message}")
        self.followed.append((message, flag))
        return self.command(*arguments)

    def shell(self, command: str, status: int = 0, stdin: str = "") -> str:
        environment = isolated_environment(self.deployment.directory) | {"PATH": f"{self.node.binary.parent}:/usr/bin:/bin"}
        result = subprocess.run(["bash", "-c", command], env=environment, cwd=self.deployment.directory, input=stdin, text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=PATIENCE, check=False)
        expect(result.returncode == status, f"`{command}` ended with {result.returncode}: {result.stdout}")
        return result.stdout

    def interrupt(self, arguments: list[str], is_fatal: Callable[[str], bool]) -> bool:
        """Runs a command, and kills it at the first write for which `is_fatal` holds. Returns whether that happened.

        It is asked before and after each write to a bucket or table, with a description that has no object number or random part.
        """
        handle = self.aws.handle

        def intercept(method: str, target: str, headers: dict[str, str], body: bytes, start: float) -> Reply:
            is_write = (method in ("PUT", "DELETE") and "/probe/" not in target) or "PutItem" in headers.get("x-amz-target", "")
            detail = re.search(rb'"catalog":"[^"]*"|"key":\{"S":"[^"]*"', body)
            step = re.sub(r"\d", "", f"{method} {target} {detail[0].decode() if detail else ''}")
            with self.aws.lock:
                if is_write and process.poll() is None and is_fatal(f"before {step}"):
                    process.kill()
                    process.wait()
                if process.poll() is not None:
                    return Reply(503)
                reply = handle(method, target, headers, body, start)
                if is_write and is_fatal(f"after {step}"):
                    process.kill()
                    process.wait()
                return reply

        with self.aws.lock:
            vars(self.aws)["handle"] = intercept
            process = self.node.spawn(*arguments)
        output = process.communicate(timeout=PATIENCE)[0]
        with self.aws.lock:
            del vars(self.aws)["handle"]
        expect(process.returncode <= 0, f"`sigyn {' '.join(arguments)}` failed: {output!r}")
        return process.returncode < 0
