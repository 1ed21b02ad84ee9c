"""sigyn and logship with a stderr that nobody reads, on a kernel without IPv6, and on a machine that stalls."""
import contextlib
import http.client
import json
import os
import signal
import subprocess
import time

from client import Client
from harness import ProcessTest
from node import BINARIES, Node
from server_process import DIE_WITH_PARENT, LOOPBACK, PATIENCE, free_port

# Lets `[::]` fail as on such a kernel, and moves `0.0.0.0` to loopback, so that the test opens no port to the network.
WITHOUT_IPV6 = """
#include <errno.h>
#include <netinet/in.h>
#include <sys/syscall.h>
#include <unistd.h>
int socket(int family, int type, int protocol) {
    if (family == AF_INET6) { errno = EAFNOSUPPORT; return -1; }
    return syscall(SYS_socket, family, type, protocol);
}
int bind(int descriptor, const struct sockaddr *address, socklen_t length) {
    if (address->sa_family != AF_INET) return syscall(SYS_bind, descriptor, address, length);
    struct sockaddr_in local = *(const struct sockaddr_in *)address;
    local.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    return syscall(SYS_bind, descriptor, &local, sizeof local);
}
"""


class DaemonTests(ProcessTest):
    def setUp(self):
        super().setUp()
        self.port = free_port()
        self.client = Client(f"http://{LOOPBACK}:{self.port}")

    def commands(self, host):
        """Returns the command line of each daemon."""
        config = self.directory / "logship.yaml"
        source = {"name": "syslog", "type": "syslog", "udp": f"{host}:0", "tcp": f"{host}:0", "labels": {"job": "test"}}
        config.write_text(json.dumps({"state_dir": str(self.directory / "state"), "server": {"listen": f"{host}:{self.port}"},
                                      "targets": [{"url": f"http://{LOOPBACK}:{free_port()}"}], "sources": [source]}))
        node = Node(self.directory)
        node.arguments = ["--listen", f"{host}:{self.port}", "--data", node.data]
        return {"sigyn": node.serve_command, "logship": [BINARIES / "logship", "run", "--config", config]}

    def start(self, command, stderr):
        process = subprocess.Popen([*DIE_WITH_PARENT, *command], env=self.environment, stdin=subprocess.DEVNULL, stderr=stderr)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def serve_and_stop(self, command, stderr, check=lambda: True):
        process = self.start(command, stderr)
        self.until(lambda: process.poll() is not None or (self.client.send("GET", "/ready").status == 200 and check()))
        self.assertIsNone(process.poll())
        process.terminate()
        self.assertEqual(process.wait(PATIENCE), 0)

    def full_pipe(self):
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        os.set_blocking(writer, False)
        with contextlib.suppress(BlockingIOError):
            while True:
                os.write(writer, b"\n" * 4096)
        os.set_blocking(writer, True)
        return writer

    def test_a_full_pipe_blocks_neither_the_start_nor_requests_nor_the_end(self):
        for name, command in self.commands(LOOPBACK).items():
            with self.subTest(name):
                self.serve_and_stop(command, self.full_pipe())

    def test_a_fatal_error_is_written_and_does_not_wait_for_a_reader(self):
        for name, command in self.commands(LOOPBACK).items():
            with self.subTest(name):
                failing = [*command[:2], "--config", self.directory / "missing.yaml"]
                result = self.run_program(*failing)
                self.assertEqual((result.returncode, result.stderr.count("\n")), (1, 1), result.stderr)
                self.assertIn("missing.yaml", result.stderr)
                self.assertEqual(self.start(failing, self.full_pipe()).wait(PATIENCE), 1)

    def test_messages_to_a_closed_pipe_are_counted(self):
        reader, writer = os.pipe()
        os.close(reader)
        self.addCleanup(os.close, writer)
        for name, command in self.commands(LOOPBACK).items():
            with self.subTest(name):
                self.serve_and_stop(command, writer, lambda name=name: self.client.metric(f"{name}_log_messages_dropped_total") > 0)

    def test_every_address_means_ipv4_on_a_kernel_without_ipv6(self):
        library = self.directory / "without_ipv6.so"
        subprocess.run(["cc", "-shared", "-fPIC", "-x", "c", "-o", library, "-"], input=WITHOUT_IPV6, text=True, check=True)
        self.environment["LD_PRELOAD"] = str(library)
        for name, command in self.commands("[::]").items():
            with self.subTest(name):
                self.serve_and_stop(command, subprocess.DEVNULL)


class StallTests(ProcessTest):
    def test_a_stall_of_the_server_is_not_a_slow_upload(self):
        # A stall of this process for a whole window is a slow upload.
        node = self.serve(settings={"server.body_rate_window": "10s"})
        connection = http.client.HTTPConnection(LOOPBACK, node.port, timeout=PATIENCE)
        self.addCleanup(connection.close)
        connection.request("POST", "/sigyn/api/v1/push?job=test", headers={"Content-Length": "4", "Expect": "100-continue"})
        self.assertIn(b" 100 ", connection.sock.recv(100))
        os.kill(node.process.pid, signal.SIGSTOP)
        time.sleep(11)
        os.kill(node.process.pid, signal.SIGCONT)
        # The overdue check must run before the body arrives.
        time.sleep(0.3)
        connection.send(b"line")
        self.assertEqual(connection.getresponse().status, 204)
