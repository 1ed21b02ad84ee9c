"""Other companies' HTTPS APIs. Their own logs are not part of a recording."""

import contextlib
import json
import random
import ssl
import threading
import time
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from recordings.machine import Machine

AUTHORITY = "/run/authority.pem"
# The usual duration of a request that calls a partner.
CALL_SECONDS = 0.055
NEW_KEY = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes")


@dataclass
class Partner:
    seconds: float = 0.02
    # The status and the message of every response.
    refusal: tuple[int, str] | None = None
    unavailable_share: float = 0.002
    has_expired_certificate: bool = False


class Partners:
    """`partners["mail"]` sets the behavior of mail.example.com."""

    def __init__(self, machine: Machine) -> None:
        self._partners = {name: Partner() for name in ("seats", "payments", "mail", "carrier")}
        self._machine = machine
        with open("/etc/hosts", "a") as hosts:
            hosts.writelines(f"127.0.0.1 {name}.example.com\n" for name in self._partners)
        machine.run(
            *("openssl", "req", "-x509", *NEW_KEY, "-subj", "/CN=Example CA"),
            *("-keyout", "/run/authority.key", "-out", AUTHORITY),
        )
        self._valid, self._expired = self._context(days=30), self._context(days=0)
        self._valid.sni_callback = self._choose_certificate
        server = ThreadingHTTPServer(("127.0.0.1", 443), _Handler)
        server.socket = self._valid.wrap_socket(
            server.socket, server_side=True, do_handshake_on_connect=False
        )
        server.partners = self
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def __getitem__(self, name: str) -> Partner:
        return self._partners[name.partition(".")[0]]

    def _context(self, days: int) -> ssl.SSLContext:
        key, request, certificate = (f"/run/partner.{kind}" for kind in ("key", "csr", "pem"))
        self._machine.run(
            *("openssl", "req", *NEW_KEY, "-subj", "/CN=*.example.com", "-keyout", key),
            *("-addext", "subjectAltName=DNS:*.example.com", "-out", request),
        )
        self._machine.run(
            *("openssl", "x509", "-req", "-in", request, "-copy_extensions", "copy"),
            *("-CA", AUTHORITY, "-CAkey", "/run/authority.key", "-days", str(days)),
            *("-out", certificate),
        )
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        return context

    def _choose_certificate(self, connection: ssl.SSLSocket, host: str, _: object) -> None:
        if self[host].has_expired_certificate:
            connection.context = self._expired


class _Handler(BaseHTTPRequestHandler):
    def handle(self) -> None:
        # A client hangs up if it rejects the certificate, or has waited too long.
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        partner = self.server.partners[self.headers["Host"]]
        began, factor = time.monotonic(), random.lognormvariate(0, 0.25)
        while (remaining := began + partner.seconds * factor - time.monotonic()) > 0:
            time.sleep(min(remaining, 1))
        status, error = partner.refusal or (200, None)
        if status == 200 and random.random() < partner.unavailable_share:
            status, error = 503, "try again later"
        body = json.dumps({"error": error}).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def log_message(self, *_: object) -> None:
        pass
