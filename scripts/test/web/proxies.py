"""The page behind nginx, under a host name and without TLS."""

import contextlib

from browser import push, test

from server_process import ServerProcess, free_port

WEBSOCKETS = "proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;"


@contextlib.contextmanager
def nginx(server):
    """Yields the URL of a proxy with the locations /bare/ and /full/, and its access log."""
    port = free_port()
    folder = server.data.parent / f"nginx-{port}"
    folder.mkdir()
    paths = " ".join(f"{name}_temp_path {folder};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (folder / "nginx.conf").write_text(f"""daemon off; master_process off; pid {folder}/pid; events {{}}
        http {{ access_log {folder}/access.log; {paths} server {{ listen 127.0.0.1:{port};
            location /bare/ {{ proxy_pass {server.url}/; {WEBSOCKETS} }}
            location /full/ {{ proxy_pass {server.url}/; {WEBSOCKETS} proxy_set_header Host $http_host; }} }} }}""")
    proxy = ServerProcess(["/usr/sbin/nginx", "-e", "stderr", "-c", folder / "nginx.conf"], f"http://127.0.0.1:{port}", folder / "log")
    proxy.await_ready(path="/full/ready")
    try:
        yield f"http://logs.test:{port}", folder / "access.log"
    finally:
        proxy.stop()


@test
def behind_nginx(web):
    """B20, B21: behind nginx queries work, failures name their cause, and no query reaches the access log"""
    server = web.server("proxied", server={"hosts_allowed": ["logs.test"]})
    push(server, ["needle"])
    with nginx(server) as (url, log):
        view = web.view(url + '/bare/#/search?q={service="test"} |= "needle"', allow={0, 400, 502})
        page = view.page
        view.rows()
        page.click("#live")
        page.locator("#notice", has_text="Upgrade, Connection and Host headers").wait_for()
        view.visit(url + '/full/#/search?q={service="test"} |= "needle"&live=1', allow={0, 400, 502, 503})
        view.rows()
        page.click("#live")
        view.settled()
        server.stop()
        page.click("#run")
        page.locator("#notice", has_text="The proxy responded with 502 Bad Gateway.").wait_for()
        server.start()
    requests = log.read_text()
    assert "/full/loki/api/v1/tail HTTP/1.1\" 101" in requests and "needle" not in requests
