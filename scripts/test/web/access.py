"""Who may read: passwords, tokens, rights, tenants; the page below a path, and switched off."""
import subprocess

from accounts import PASSWORD
from browser import address, push, shared, test
from proxy import HTTPProxy, Reply


def hashed(web, *arguments, password=""):
    """What `sigyn hash-password` prints, line by line."""
    done = subprocess.run([web.binaries / "sigyn", "hash-password", *arguments], input=password + "\n", capture_output=True, text=True, check=True)
    return (done.stdout + " " + done.stderr).split()


@shared
def guarded(web):
    """A server that asks: ann may read, a token may only push."""
    secret = hashed(web, "--cost", "4", password=PASSWORD)[-1]
    words = hashed(web, "--new-token")
    digest = next(word for word in reversed(words) if len(word) == 64 and set(word) <= set("0123456789abcdef"))
    token = next(word for word in words if len(word) > 20 and word != digest)
    credentials = [{"user": "ann", "password_bcrypt": secret, "rights": ["read", "push"]}, {"token": "pusher", "token_sha256": digest, "rights": ["push"]}]
    server = web.server("guarded", auth={"credentials_file": web.write("credentials.yaml", {"credentials": credentials})})
    push(server, ["for those who may"], headers={"Authorization": "Bearer " + token})
    return server, token


@test
def sign_in(web):
    """with credentials nothing is shown before; a wrong password says so, a wrong right too; live knows them; signed out is signed out"""
    server, token = guarded(web)
    view = web.view(address(server, '{service="test"}'), allow={0, 400, 401, 403})
    page = view.page
    page.get_by_role("heading", name="Sign in").wait_for()
    assert "for those who may" not in page.content()
    page.fill("#user", "ann")
    page.fill("#password", "wrong")
    page.keyboard.press("Enter")
    page.locator("#state .wrong", has_text="password").wait_for()
    page.fill("#user", "")
    page.fill("#password", token)
    page.keyboard.press("Enter")
    page.locator("#notice", has_text="needs the `read` permission").wait_for()
    # What is typed while a slow response is on its way stays in the form.
    held = []
    page.route("**/sigyn/api/v1/sign-on", lambda route: held.append(route), times=1)
    with page.expect_request("**/sigyn/api/v1/sign-on"):
        page.get_by_role("button", name="Sign in as another user").click()
    page.fill("#user", "ann")
    page.fill("#password", PASSWORD)
    view.until(lambda: held, "the request is held")
    held[0].continue_()
    page.locator("#state .wrong", has_text="needs the `read` permission").wait_for()
    assert page.input_value("#user") == "ann" and page.evaluate("document.activeElement.id") == "password"
    page.keyboard.press("Enter")
    view.rows()
    assert page.input_value("#query") == '{service="test"}', "the query is gone"
    page.reload()
    view.rows()
    page.click("#live")
    view.wait("document.querySelector('#found b')?.textContent === 'Live'")
    view.rows()
    assert not any("ann" in request.url or "secret" in request.url for request in view.requests)
    page.click("#more")
    page.get_by_role("button", name="Sign out").click()
    page.get_by_role("heading", name="Sign in").wait_for()
    assert page.locator("#lines > .row").count() == 0, "lines are left after signing out"
    page.reload()
    page.get_by_role("heading", name="Sign in").wait_for()


@test
def tenants(web):
    """where tenants are kept apart it asks for one, and keeps it in the address, and can switch to another"""
    server = web.server("tenants", auth_enabled=True)
    push(server, ["of a"], headers={"X-Scope-OrgID": "a"})
    view = web.view(server.url + "/#/search", allow={401})
    page = view.page
    page.get_by_role("heading", name="Select tenant").wait_for()
    page.fill("#tenant", "a")
    page.keyboard.press("Enter")
    view.rows()
    assert view.texts("#lines .line") == ["of a"] and "org=a" in page.url
    page.click("#live")
    view.wait("document.querySelector('#found b')?.textContent === 'Live'")
    view.rows()
    page.click("#live")
    push(server, ["of b"], headers={"X-Scope-OrgID": "b"})
    assert page.inner_text("#tenant-open span") == "a"
    page.click("#tenant-open")
    page.fill("#tenant", "b")
    page.keyboard.press("Enter")
    view.wait("document.querySelector('#lines .line')?.textContent === 'of b'")


@test
def below_a_path(web):
    """it works below a path of another server"""
    port = web.demo().port

    def below_logs(request):
        if not request.path.startswith("/logs/"):
            return Reply(404)
        request.path = request.path.removeprefix("/logs")
        return request.forward(port)

    proxy = HTTPProxy(below_logs)
    try:
        view = web.view(proxy.url + "/logs/")
        view.page.locator(".health-table").first.wait_for()
        view.page.click("#search")
        view.rows(10)
        view.settled()
        assert all("/logs/" in request.url for request in view.requests)
    finally:
        problems = web.close_views()
        proxy.close()
    assert not problems, problems


@test
def switched_off(web):
    """a setting switches it off, and everything else goes on"""
    server = web.server("off", server={"page": False})
    assert [server.send("GET", path).status for path in ("/", "/ui/app.js", "/ready")] == [404, 404, 200]
