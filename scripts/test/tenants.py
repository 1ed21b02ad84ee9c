"""Thousands of tenants with a few lines each: how long a flush takes, how many objects it makes, and what merging leaves of them.

Fails when a line is missing, or when a flush makes an object for each tenant.
"""
import argparse
import concurrent.futures
import http.client
import json
import os
import sys
import time
import urllib.parse

from server_process import ROOT, Server

LINES = 5
# Merging takes so many segments of a tenant.
ROUNDS = 8
OBJECTS_MAX = 10
THREADS = 16


def name(number):
    return "tenant-%05d" % number


def push(server, round, numbers, start):
    connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=300)
    for number in numbers:
        lines = [[str(start + (round * LINES + i) * 1_000_000), "line %d of %s" % (round * LINES + i, name(number))] for i in range(LINES)]
        body = json.dumps({"streams": [{"stream": {"app": "shop"}, "values": lines}]})
        connection.request("POST", "/loki/api/v1/push", body, {"Content-Type": "application/json", "X-Scope-OrgID": name(number)})
        answer = connection.getresponse()
        text = answer.read()
        if answer.status != 204:
            sys.exit("a push got %d %s" % (answer.status, text.decode(errors="replace")))
    connection.close()


def count(server, number):
    connection = http.client.HTTPConnection("127.0.0.1", server.port, timeout=300)
    query = urllib.parse.quote('sum(count_over_time({app="shop"} |= "of %s" [1h]))' % name(number))
    connection.request("GET", "/loki/api/v1/query?query=" + query, headers={"X-Scope-OrgID": name(number)})
    result = json.loads(connection.getresponse().read())["data"]["result"]
    connection.close()
    return int(result[0]["value"][1]) if result else 0


def objects(server):
    return len(os.listdir(os.path.join(server.data, "segments")))


def main():
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--binaries", required=True, help="folder with the built programs")
    p.add_argument("--tenants", type=int, default=10_000, help="how many [10000]")
    a = p.parse_args()
    if a.tenants < 1:
        p.error("invalid --tenants %d: expected at least 1" % a.tenants)
    server = Server(os.path.join(a.binaries, "sigyn"), os.path.join(ROOT, "config", "test", "tenants.yaml"), os.path.join(ROOT, ".work", "tenants"), "main")
    start = time.time_ns() - 600 * 10**9
    problems = []

    def check(when, lines):
        wrong = [n for n in range(0, a.tenants, max(1, a.tenants // 50)) if count(server, n) != lines]
        if wrong:
            problems.append("%s: %d tenants do not have their %d lines, %s first" % (when, len(wrong), lines, name(wrong[0])))

    try:
        server.start()
        for round in range(ROUNDS):
            with concurrent.futures.ThreadPoolExecutor(THREADS) as pool:
                list(pool.map(lambda part: push(server, round, range(part, a.tenants, THREADS), start), range(THREADS)))
            before, begun = objects(server), time.monotonic()
            server.request("POST", "/flush")
            took, made = time.monotonic() - begun, objects(server) - before
            if round == 0:
                print("%d tenants with %d lines each: a flush takes %.1f s and makes %d objects" % (a.tenants, LINES, took, made))
                check("flushed", LINES)
                if made > OBJECTS_MAX:
                    problems.append("a flush made %d objects" % made)
        begun = time.monotonic()
        while objects(server) > OBJECTS_MAX // 2 and time.monotonic() - begun < 300:
            time.sleep(0.5)
        print("after %d flushes merging leaves %d objects, %.0f s later" % (ROUNDS, objects(server), time.monotonic() - begun))
        check("merged", ROUNDS * LINES)
        server.stop()
        server.start()
        check("after a start", ROUNDS * LINES)
    finally:
        server.stop()
    for problem in problems:
        print("WRONG  " + problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main())
