"""A TCP server inside a script."""
import socketserver
import sys
import threading


class Listener(socketserver.ThreadingTCPServer):
    """Listens on a free port from its creation until `close`, with a thread for each connection."""

    daemon_threads = True
    request_queue_size = 512

    def __init__(self, host: str, handler: type[socketserver.BaseRequestHandler]) -> None:
        super().__init__((host, 0), handler)
        self.address = f"{host}:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, args=(0.1,), daemon=True).start()

    def handle_error(self, request: object, client_address: object) -> None:
        # Clients are killed at any moment.
        if not isinstance(sys.exception(), ConnectionError):
            sys.excepthook(*sys.exc_info())

    def close(self) -> None:
        self.shutdown()
        self.server_close()
