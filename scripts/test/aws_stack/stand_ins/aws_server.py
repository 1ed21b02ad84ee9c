"""Runs the real AWS CLI for aws_client.py:  aws_server.py SOCKET

Imports and API models take most of a call's CPU time, so each call is a fork of this process.
"""

import gc
import importlib
import json
import os
import socket
import socketserver
import sys

SERVICES = ["cloudformation", "ec2", "ecs", "logs", "s3", "secretsmanager", "ssm", "sts"]


class Call(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        _, descriptors, _, _ = socket.recv_fds(self.request, 1, 3)
        for standard, descriptor in enumerate(descriptors):
            os.dup2(descriptor, standard)
        directory, environment, arguments = json.load(self.rfile)
        os.chdir(directory)
        # The CLI has set this variable during its import.
        environment["AWS_DATA_PATH"] = os.environ["AWS_DATA_PATH"]
        os.environ.clear()
        os.environ.update(environment)
        sys.argv[1:] = arguments
        driver = cli.create_clidriver()
        driver.session.register_component("data_loader", loader)
        status = driver.main()
        sys.stdout.flush()
        sys.stderr.flush()
        self.wfile.write(bytes([status or 0]))


class Server(socketserver.ForkingMixIn, socketserver.UnixStreamServer):
    pass


gc.disable()
cli = importlib.import_module("awscli.clidriver")
# The first driver imports the modules of all commands.
session = cli.create_clidriver().session
loader = session.get_component("data_loader")
for service in SERVICES:
    session.create_client(service, "us-east-1", aws_access_key_id="a", aws_secret_access_key="b")
server = Server(sys.argv[1], Call)
print("listening", flush=True)
server.serve_forever()
