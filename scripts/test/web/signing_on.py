"""Single sign-on against a real provider, whose tokens expire after a few seconds."""
import contextlib
import hashlib
import json
import re
import subprocess
import urllib.parse

from browser import WAIT_SECONDS, push, test, until
from oncall import exported
from proxies import nginx

from fake_oidc import openssl
from harness import installed
from server_process import ROOT, ServerProcess, free_port, isolated_environment

STATIC = "static-token-of-the-tests"
SHIPPER = {"Authorization": f"Bearer {STATIC}"}
LINK = "#/search?" + urllib.parse.urlencode({"q": '{app=~".+"}', "t": "2h"})


class Site:
    """The provider, and a server that is also behind nginx: below a path, under a host name and without TLS."""

    def __init__(self, web, name, stack):
        self.web, self.directory, self.port = web, web.directory / f"{name}-provider", free_port()
        self.origin = f"http://127.0.0.1:{self.port}"
        self.directory.mkdir()
        files = {
            "roles": json.dumps({"roles": [{"claims": {"groups": "shop-team"}, "rights": ["read"], "selectors": ['{app="shop"}']}]}),
            "credentials": json.dumps(
                {"credentials": [{"token": "static", "token_sha256": hashlib.sha256(STATIC.encode()).hexdigest(), "rights": ["admin"]}]}),
            "client_secret": "secret",
        }
        for file, text in files.items():
            (self.directory / file).write_text(text)
        oidc = {"issuer": self.origin + "/o", "client_id": "sigyn", "roles_file": f"{self.directory}/roles",
                "client_secret_file": f"{self.directory}/client_secret"}
        self.server = web.server(name, auth={"credentials_file": f"{self.directory}/credentials"}, oidc=oidc)
        proxy, self.access_log = stack.enter_context(nginx(self.server))
        self.url, self.below_path = self.server.url + "/", proxy + "/full/"
        self.start_provider()
        stack.callback(lambda: self.provider.stop(kill=True))
        for app in ("shop", "billing"):
            push(self.server, [f"line of {app}"], {"app": app}, SHIPPER)

    def start_provider(self):
        """With a new signing key each time."""
        python = installed("setup/venv", "all") / "python3"
        openssl("genpkey", "-algorithm", "RSA", "-out", self.directory / "key.pem")
        command = [python, f"{ROOT}/scripts/test/web/provider.py", self.directory, str(self.port), self.url, self.below_path,
                   "http://127.0.0.1/callback"]
        self.provider = ServerProcess(command, self.origin, self.directory / "log")
        self.provider.await_ready(WAIT_SECONDS, "/o/.well-known/openid-configuration")

    def view(self, url, **options):
        return self.web.view(url, allow={0, 400, 401, 403, 502}, others=(self.origin,), **options)

    def refreshes(self):
        return self.provider.log.read_text().count('"POST /o/token/ HTTP/1.1" 200')


@contextlib.contextmanager
def site(web, name):
    with contextlib.ExitStack() as stack:
        yield Site(web, name, stack)


def log_in(page, user):
    page.fill("[name=username]", user)
    page.fill("[name=password]", user)
    page.get_by_role("button", name="Log in").click()


def sign_in(view, user):
    view.page.get_by_role("button", name="Sign in with single sign-on").click()
    view.page.get_by_role("heading", name="Provider").wait_for()
    log_in(view.page, user)


def has_line(view, text):
    view.page.locator("#lines .line", has_text=text).wait_for()


@test
def single_sign_on(web):
    """single sign-on below a path: a link is kept, roles apply, a tail outlives its tokens, and signing out ends all sessions"""
    with site(web, "signed-on") as own:
        view = own.view(own.below_path + LINK)
        page = view.page
        page.get_by_role("heading", name="Sign in").wait_for()
        web.picture(view, "single-sign-on")
        sign_in(view, "shop-team")
        has_line(view, "line of shop")
        assert view.texts("#lines .line") == ["line of shop"]
        assert page.url.startswith(own.below_path + "#") and "t=2h" in page.url, page.url

        with page.expect_websocket() as first:
            page.click("#live")
        view.until(first.value.is_closed, "the tail's token expires")
        push(own.server, ["after the expiry"], {"app": "shop"}, SHIPPER)
        has_line(view, "after the expiry")
        assert view.texts("#lines .line") == ["line of shop", "after the expiry"] and own.refreshes() >= 2
        page.click("#live")
        # A reload during a refresh would lose the rotated refresh token.
        view.settled()
        page.reload()
        has_line(view, "after the expiry")

        # Another tab needs no click.
        other = own.view(own.below_path + LINK, context=page.context)
        has_line(other, "line of shop")
        page.click("#more")
        page.get_by_text("Signed in as shop-team").wait_for()
        web.picture(view, "signed-in")
        with page.expect_request(re.compile("/o/logout")):
            page.get_by_role("button", name="Sign out").click()
        for tab in (other.page, page):
            tab.get_by_role("heading", name="Sign in").wait_for()
            assert "line of shop" not in tab.content() and "eyJ" not in tab.evaluate("JSON.stringify([sessionStorage, localStorage])")
        assert page.inner_text("#state .wrong") == ""

        # The provider asks again, and a user without a role is told so.
        sign_in(view, "outsider")
        page.locator("#notice", has_text="`outsider` is signed in, but matches no role").wait_for()
        assert "eyJ" not in own.access_log.read_text()


@test
def export_outlives_its_token(web):
    """single sign-on: an export continues with a new token"""
    with site(web, "export") as own:
        lines = [f"line {index}" for index in range(600)]
        push(own.server, lines, {"app": "shop", "kind": "bulk"}, SHIPPER)
        view = own.view(own.url + "#/search?" + urllib.parse.urlencode({"q": '{kind="bulk"}'}))
        sign_in(view, "shop-team")
        has_line(view, "line 599")
        tokens = []

        def expire_after_the_first_batch(route):
            response = route.fetch()
            # On a busy machine, a token can also expire before its request arrives.
            if response.ok:
                tokens.append(route.request.headers["authorization"])
            if not response.ok or len(tokens) > 1:
                return route.fulfill(response=response)
            rows = response.text().splitlines()
            end = next(index for index, row in enumerate(rows) if "next" in json.loads(row))
            until(lambda: own.server.send("GET", "/sigyn/api/v1/session", headers={"Authorization": tokens[0]}).status, equals=401)
            # Part of the next batch has arrived too.
            return route.fulfill(body="\n".join([*rows[:end + 3], json.dumps({"error": "expired", "status": 401}), ""]))

        view.page.route("**/export", expire_after_the_first_batch)
        assert exported(view) == lines and len(set(tokens)) == 2, len(tokens)


@test
def provider_outage(web):
    """single sign-on: a forged redirect is ignored, logq signs in by a browser, and an outage and a new key are survived"""
    with site(web, "outage") as own:
        view = own.view(own.url + "?code=forged&state=forged")
        page = view.page
        page.get_by_text("This sign-in was not started in this tab").wait_for()
        assert "forged" not in page.url and own.refreshes() == 0
        sign_in(view, "shop-team")
        page.locator(".health-table").wait_for()

        logq = [web.binaries / "logq", "--addr", own.server.url]
        environment = isolated_environment(own.directory)
        login = ServerProcess([*logq, "login", "--redirect-url", "http://127.0.0.1:0/callback"], "", own.directory / "login", environment)
        until(lambda: re.search(r"open \S+\n", login.log.read_text()), f"{login.log} has the URL")
        tab = page.context.browser.new_page()
        tab.set_default_timeout(WAIT_SECONDS * 1000)
        tab.goto(login.log.read_text().split()[-1])
        log_in(tab, "shop-team")
        tab.get_by_text("return to logq").wait_for()
        tab.context.close()
        assert login.process.wait(WAIT_SECONDS) == 0, login.log.read_text()

        own.provider.stop(kill=True)
        sign_in_form = page.get_by_role("heading", name="Sign in")
        # The form can hide the button at any moment, and `click` would then wait for it.
        until(lambda: sign_in_form.is_visible() or page.dispatch_event("#run", "click"), "the token has expired")
        page.get_by_text("cannot reach").wait_for()
        static = own.view(own.url + LINK)
        static.page.get_by_text("Use a password or token").click()
        static.page.fill("#password", STATIC)
        static.page.keyboard.press("Enter")
        has_line(static, "line of billing")

        # Both refresh tokens still work, and yield tokens of a key that the server has not seen.
        own.start_provider()
        output = subprocess.run([*logq, "query", '{app=~".+"}'], env=environment, capture_output=True, text=True, check=False)
        assert output.stdout == "line of shop\n", output
        page.reload()
        page.click("#search")
        has_line(view, "line of shop")
