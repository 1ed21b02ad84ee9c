"""Visitors who cause errors in a healthy system."""

import itertools
import threading
from collections.abc import Iterator

from recordings.scenario import MINUTE, Fault
from recordings.system import System
from recordings.visitors import Visit

CRAWLER_AGENT = "Mozilla/5.0 (compatible; ExampleBot/2.1; +https://crawler.example.org/)"
OUTDATED_LINKS = (
    "/events/7{999}00",
    "/api/shipments/7{999}000",
    "/blog/20{9}/post-{500}",
    "/archive.php?page={500}",
    "/assets/poster-{500}.jpg",
)


def crawler(system: System) -> Iterator[None]:
    """A crawler follows outdated links, and gets two 404s a second."""
    links = [Visit(1, f"GET {path}") for path in OUTDATED_LINKS]
    ended = system.visitors.arrive(links, 2, [CRAWLER_AGENT])
    yield
    ended.set()


def _odd_requests(system: System) -> dict[str, bytes]:
    page = system.customers[0].route.removeprefix("GET ").partition("{")[0] + "1"
    form = next(visit.route for visit in system.customers if visit.body)

    def request(line: str, *headers: str, body: str = "") -> bytes:
        headers += (f"Host: {system.name}.example.com", "Connection: close")
        headers += (f"Content-Length: {len(body)}",) if body else ()
        return "\r\n".join([f"{line} HTTP/1.1", *headers, "", body]).encode()

    json = "Content-Type: application/json"
    return {
        "broken JSON": request(form, json, body='{"quantity": '),
        "missing fields": request(form, json, body="{}"),
        "form without a token": request(form, body="quantity=1"),
        "large body": request(form, json, body="[" + "1," * 600_000 + "1]"),
        "broken escape": request(f"GET {page}%E0%A4%A"),
        "invalid UTF-8": request(f"GET {page}%ff"),
        "unknown format": request(f"GET {page}", "Accept: application/x-unknown"),
        "broken Accept": request(f"GET {page}", "Accept: ;;text"),
        "unknown method": request(f"PROPFIND {page}"),
        "long address": request(f"GET /{'a' * 9000}"),
        "TLS on the plain port": bytes.fromhex("16030100050100000100"),
        "unfinished request": f"GET {page} HTTP/1.1\r\n".encode(),
    }


def odd_visitors(system: System) -> Iterator[None]:
    """Broken clients send a malformed request every two seconds."""
    ended = threading.Event()

    def keep_sending() -> None:
        for name, data in itertools.cycle(_odd_requests(system).items()):
            if ended.wait(2):
                return
            system.visitors.send(name, data, patience=2)

    threading.Thread(target=keep_sending, daemon=True).start()
    yield
    ended.set()


CRAWLER = Fault(crawler, (), None, "nothing", "rejections", seconds=4 * MINUTE)
ODD_VISITORS = Fault(odd_visitors, (), None, "nothing", "rejections", seconds=4 * MINUTE)
