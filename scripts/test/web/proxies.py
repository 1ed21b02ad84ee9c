"""The page behind nginx, under a host name and without TLS."""

import contextlib
import os
import socket
import subprocess
import time

from harness import WORK, push, test

from server_process import free_port

WEBSOCKETS = "proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;"


@contextlib.contextmanager
def nginx(server):
    """Yields the URL of a proxy with the locations /bare/ and /full/, and its access log."""
    folder, port = os.path.join(WORK, "nginx"), free_port()
    os.makedirs(folder, exist_ok=True)
    log = os.path.join(folder, f"access-{port}.log")
    paths = " ".join(f"{name}_temp_path {folder};" for name in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    with open(os.path.join(folder, "nginx.conf"), "w") as file:
        file.write(f"""daemon off; master_process off; pid {folder}/pid; events {{}}
            http {{ access_log {log}; {paths} server {{ listen 127.0.0.1:{port};
                location /bare/ {{ proxy_pass {server.url}/; {WEBSOCKETS} }}
                location /full/ {{ proxy_pass {server.url}/; {WEBSOCKETS} proxy_set_header Host $http_host; }} }} }}""")
    with subprocess.Popen(["/usr/sbin/nginx", "-e", os.path.join(folder, "error.log"), "-c", file.name]) as process:
        try:
            while True:
                assert process.poll() is None, "nginx did not start"
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                time.sleep(0.05)
            yield f"http://logs.test:{port}", log
        finally:
            process.terminate()


@test
def behind_nginx(web):
    """B20, B21: behind nginx queries work, failures name their cause, and no query reaches the access log"""
    server = web.server("proxied", "server: {log_level: warning, hosts_allowed: [logs.test]}\n")
    push(server, ["needle"])
    with nginx(server) as (url, log):
        view = web.view(url + '/bare/#q={service="test"} |= "needle"', allow={0, 400, 502})
        page = view.page
        view.rows()
        page.click("#live")
        page.locator("#notice", has_text="Upgrade, Connection and Host headers").wait_for()
        view.visit(url + '/full/#q={service="test"} |= "needle"&live=1', allow={0, 400, 502})
        view.rows()
        page.click("#live")
        view.settled()
        server.stop()
        page.click("#run")
        page.locator("#notice", has_text="The proxy responded with 502 Bad Gateway.").wait_for()
        server.start()
        with open(log) as file:
            requests = file.read()
    assert "/full/loki/api/v1/tail HTTP/1.1\" 101" in requests and "needle" not in requests
