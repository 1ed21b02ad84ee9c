"""Servers over one catalog in a bucket, for the scripts that try them. To be run by scripts/lib/with-s3."""
import os
import socket
import threading

from node import configured_node
from plain_proxy import Proxy
from server_process import free_port, until


def cluster_node(binaries, config, work, name, place, **variables):
    """Returns an empty node of the cluster that is named `place`."""
    node = configured_node(binaries, config, work, name)
    node.environment |= {
        "SIGYN_STORAGE_STORE": "%s/%s" % (os.environ["SIGYN_TEST_STORE"], place),
        "SIGYN_CATALOG_STORE": "%s/%s" % (os.environ["SIGYN_TEST_TABLE"], place) if "SIGYN_TEST_TABLE" in os.environ else "s3",
        "SIGYN_CLUSTER_LISTEN": "127.0.0.1:%d" % free_port(),
        **variables,
    }
    return node


class Way:
    """A TCP way to a server, or to the next of several that takes the connection; everything on it can be held up by `open`."""

    def __init__(self, *ports, listen=("127.0.0.1", 0)):
        self.ports, self.open, self.count = ports, threading.Event(), 0
        self.open.set()
        self.listener = socket.create_server(listen, reuse_port=False)
        self.port = self.listener.getsockname()[1]
        threading.Thread(target=self.accept, daemon=True).start()

    def connect(self):
        for _ in self.ports:
            self.count += 1
            try:
                return socket.create_connection(("127.0.0.1", self.ports[self.count % len(self.ports)]), timeout=2)
            except OSError:
                pass
        return None

    def accept(self):
        while True:
            client, _ = self.listener.accept()
            server = self.connect()
            if server is None:
                client.close()
                continue
            server.settimeout(None)
            for a, b in ((client, server), (server, client)):
                threading.Thread(target=self.copy, args=(a, b), daemon=True).start()

    def copy(self, source, to):
        try:
            while True:
                data = source.recv(1 << 16)
                self.open.wait()
                if not data:
                    break
                to.sendall(data)
        except OSError:
            pass
        for end in (source, to):
            try:
                end.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass


class Pair:
    """Two servers as one address: what is pushed goes to one, everything else to the other, which distributes every query.

    With `kills` the first one is killed when it has taken everything, and nothing of it is in a segment; questions wait until the other has taken over.
    """

    def __init__(self, binaries, config, work, name, kills=False, plain=False):
        place = "%s-%d" % (name, os.getpid())
        self.name, self.kills = name, kills
        settings = {"SIGYN_CLUSTER_DEAD_AFTER": "2s", "SIGYN_CLUSTER_DISTRIBUTE_ABOVE": "0"}
        self.nodes = [cluster_node(binaries, config, work, "%s-%s" % (name, part), place, **settings) for part in ("a", "b")]
        self.url = Proxy(self.choose, {"X-Sigyn-Plain": "1"} if plain else {}).url
        self.has_pushed = False

    def choose(self, method, path):
        first, second = self.nodes
        if method == "POST" and ("/push" in path or "/otlp" in path) and first.is_running:
            self.has_pushed = True
            return first.port
        if self.kills and self.has_pushed and first.is_running:
            first.stop(kill=True)
            # Refused as long as somebody may have lines that are in no segment.
            until(lambda: second.send("POST", "/flush").status, equals=204)
        return second.port

    def start(self):
        for node in self.nodes:
            node.start()

    def stop(self):
        return max((node.stop() or 0 for node in self.nodes if not (self.kills and node is self.nodes[0])), default=0)

    @property
    def process(self):
        return self.nodes[1].process

    @property
    def log(self):
        return self.nodes[1].log
