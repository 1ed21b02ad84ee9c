"""Django under Gunicorn, with the settings of the guide."""

import os
import signal
import time
from pathlib import Path

from manual.pages import block
from recipes.delivery import GUIDE, TOKEN, DeliveryTest, python_programs
from server_process import LOOPBACK, free_port, request

SETTINGS = """
SECRET_KEY = "test"
ALLOWED_HOSTS = ["*"]
ROOT_URLCONF = "shop"
TIME_ZONE = "America/Chicago"
"""
VIEWS = """
import logging
from django.http import HttpResponse
from django.urls import path

def charge(request, phase):
    for _ in range(2):
        logging.getLogger("shop").info("order %s", phase)
    try:
        {}["card"]
    except KeyError as error:
        raise ValueError("declined " + phase) from error

urlpatterns = [path("ready", lambda request: HttpResponse()), path("pay/<phase>", charge)]
"""
TRACE = ["Internal Server Error", "Traceback", "KeyError: 'card'", "direct cause"]
# The hook's only outside commands. As functions, they take precedence over installed programs.
MOCK_COMMANDS = "aws() { tar cz -C ~ package; }\nsystemctl() { :; }\n"


class DjangoTests(DeliveryTest):
    def start_django(self, more_settings: str = "") -> None:
        self.write("settings.py", SETTINGS + block(GUIDE, "python", "LOGGING =") + more_settings)
        self.write("shop.py", VIEWS)
        address = f"{LOOPBACK}:{free_port()}"
        # With --preload, the handler must survive a fork.
        self.django = self.spawn(
            "django",
            python_programs() / "gunicorn",
            "--preload",
            "--timeout=0",
            "--bind",
            address,
            "django.core.wsgi:get_wsgi_application()",
            url=f"http://{address}",
            DJANGO_SETTINGS_MODULE="settings",
        )
        self.addCleanup(os.killpg, self.django.pid, signal.SIGKILL)
        self.django.await_ready()

    def order(self, phase: str) -> None:
        self.assert_response(request(self.django.url, "GET", f"/pay/{phase}"), 500)

    def test_on_a_server(self) -> None:
        self.start_django()
        self.output.hardlink_to(self.django.log)
        self.start_logship()
        self.check_delivery(self.order, *TRACE)
        check = block(GUIDE, "sh", "logq query")
        found = self.shell(check, LOKI_ADDR=self.server.url, LOKI_BEARER_TOKEN=TOKEN)
        self.assertIn("ValueError: declined during", found)

    def test_without_an_agent(self) -> None:
        self.start_django(block(GUIDE, "python", "OTLPLogExporter"))
        self.check_delivery(self.order, *TRACE)

    def test_opentelemetry_recipe_uses_no_deprecated_name(self) -> None:
        recipe = block(GUIDE, "python", "LOGGING =") + block(GUIDE, "python", "OTLPLogExporter")
        python = python_programs() / "python"
        self.run_program(python, "-W", "error::DeprecationWarning", "-c", recipe, status=0)

    def test_on_elastic_beanstalk(self) -> None:
        self.shell(self.local("mkdir -p package /etc/systemd/system /var/tmp"))
        rsyslog = Path(self.write("etc/rsyslog.conf", 'module(load="imjournal")'))
        Path(self.write("package/install", '#!/bin/sh\necho "installs $1"')).chmod(0o755)
        hook = MOCK_COMMANDS + self.local(block(GUIDE, "sh", "systemctl"))
        output = self.shell(hook, TARBALL="s3://code/sigyn.tar.gz", HOME=str(self.directory))
        self.assertEqual(output, "installs logship\n")
        self.assertEqual(rsyslog.read_text(), 'module(load="imjournal" Ratelimit.Interval="0")')
        config = self.local("/etc/logship/logship.yaml")
        self.spawn("logship", "logship", "run", "--config", config, TZ="UTC")
        self.start_django()
        console = self.enterContext(self.django.log.open())

        def order_through_syslog(phase: str) -> None:
            self.order(phase)
            header = time.strftime("%b %e %T ip-10-0-0-1 web[1234]: ", time.gmtime())
            with open(self.local("/var/log/web.stdout.log"), "a") as file:
                file.write("".join(header + line for line in console.readlines()))

        self.check_delivery(order_through_syslog, *TRACE)
        self.assertEqual(self.server.lines(self.selector + ' |= "web[1234]"'), [])

        self.shell(self.local("mkdir /var/log/nginx"))
        now = time.strftime("%d/%b/%Y:%T +0000", time.gmtime())
        access = f'10.0.0.7 - - [{now}] "GET /pay HTTP/1.1" 502 12 "-" "curl" "-"'
        self.write("var/log/nginx/access.log", access + "\n")
        failed = '{service_name="shop-nginx"} | outcomes | outcome="failed"'
        self.until(lambda: self.server.lines(failed), equals=[access])
