"""Runs the AWS CLI in aws_server.py, on these streams:  aws_client.py SOCKET ARGUMENT..."""

import json
import os
import socket
import sys

with socket.socket(socket.AF_UNIX) as server:
    server.connect(sys.argv[1])
    socket.send_fds(server, [b"!"], [0, 1, 2])
    server.sendall(json.dumps([os.getcwd(), dict(os.environ), sys.argv[2:]]).encode())
    server.shutdown(socket.SHUT_WR)
    [status] = server.recv(1)
sys.exit(status)
