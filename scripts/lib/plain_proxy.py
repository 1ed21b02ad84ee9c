"""Passes requests on to servers, for checkers that know one address and no header of ours."""
import http.client

from listener import Handler, Listener
from server_process import LOOPBACK


class Proxy(Listener):
    """Listens on a free loopback port until the process ends.

    `choose(method, path)` says to which port a request goes; `headers` are added to each.
    """

    def __init__(self, choose, headers=()):
        class Forwarder(Handler):
            def pass_on(self):
                body = self.body()
                sent = {name: value for name, value in self.headers.items() if name.lower() not in ("host", "connection")}
                connection = http.client.HTTPConnection("127.0.0.1", choose(self.command, self.path), timeout=300)
                try:
                    connection.request(self.command, self.path, body=body, headers={**sent, **dict(headers)})
                    answer = connection.getresponse()
                    content = answer.read()
                finally:
                    connection.close()
                self.send_response_only(answer.status, answer.reason)
                for name, value in answer.getheaders():
                    if name.lower() not in ("transfer-encoding", "content-length", "connection"):
                        self.send_header(name, value)
                if answer.status != 204:
                    self.send_header("Content-Length", str(len(content)))
                self.end_headers()
                if self.command != "HEAD":
                    self.wfile.write(content)

            do_GET = do_HEAD = do_POST = do_PUT = do_PATCH = do_DELETE = do_OPTIONS = pass_on

        super().__init__(LOOPBACK, Forwarder)
        self.url = "http://" + self.address


class PlainProxy(Proxy):
    """With `X-Sigyn-Plain: 1`: answers come without any short-cut."""

    def __init__(self, port):
        super().__init__(lambda method, path: port, {"X-Sigyn-Plain": "1"})
