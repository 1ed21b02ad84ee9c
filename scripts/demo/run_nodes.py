"""Several servers over one bucket and one table, behind a balancer, until Ctrl-C: to kill one and look.

    scripts/lib/with-s3 --table scripts/setup/python scripts/demo/run_nodes.py --binaries FOLDER [--nodes 3] [--listen 127.0.0.1:3100] [--demo 0]
"""
import argparse
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

from cluster import cluster_node
from proxy import TCPProxy
from server_process import DIE_WITH_PARENT, ROOT, ServerError


def main():
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--binaries", required=True)
    p.add_argument("--nodes", type=int, default=3)
    p.add_argument("--listen", default="127.0.0.1:3100")
    p.add_argument("--demo", default="1")
    a = p.parse_args()
    host, port = a.listen.rsplit(":", 1)
    binary, config = os.path.join(a.binaries, "sigyn"), os.path.join(ROOT, "config", "sigyn.cluster.yaml")
    rules = {} if a.demo == "0" else {"SIGYN_RULER_DIRECTORY": os.path.join(ROOT, "scripts", "demo", "rules")}
    # The nodes listen on loopback, so they cannot tell that their balancer does not.
    is_local = host in ("localhost", "[::1]") or host.startswith("127.")
    required = os.environ.get("SIGYN_AUTH_REQUIRED", "auto" if is_local else "true")
    nodes = [cluster_node(a.binaries, config, Path(ROOT, ".work", "nodes"), "node-%d" % (i + 1), "nodes", SIGYN_CLUSTER_DEAD_AFTER="10s",
                          SIGYN_S3_CACHE_SIZE="0", SIGYN_S3_REGION="us-east-1", SIGYN_AUTH_REQUIRED=required, **rules)
             for i in range(a.nodes)]
    demo = None
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
    try:
        for node in nodes:
            node.start()
        try:
            TCPProxy(*(node.port for node in nodes), host=host, port=int(port))
        except OSError as error:
            sys.exit("run: %s cannot be listened on (%s): make run NODES=%d LISTEN=127.0.0.1:3200" % (a.listen, error.strerror, a.nodes))
        print("%d servers are ready behind http://%s/, over one bucket and one table; Ctrl-C stops them\n" % (a.nodes, a.listen))
        for node in nodes:
            print("  %s   %s   kill -9 %d     log: %s" % (node.name, node.url, node.process.pid, os.path.relpath(node.log)))
        print("\nKill one to see a failover: queries read its WAL from the bucket, and a peer recovers it ten seconds later.")
        link = subprocess.check_output([binary, "setup-link", *nodes[0].arguments, "--url", "http://" + a.listen],
                                       env=nodes[0].environment, text=True)
        print("To create the first administrator, open " + link.strip())
        sys.stdout.flush()
        if a.demo != "0" and required != "true":
            demo = subprocess.Popen([*DIE_WITH_PARENT, binary, "demo", "--monitoring", "--addr", "http://" + a.listen],
                                    stdin=subprocess.DEVNULL)
        while any(node.is_running for node in nodes):
            time.sleep(0.5)
    except ServerError as error:
        sys.exit("run: %s" % error)
    except KeyboardInterrupt:
        pass
    finally:
        if demo:
            demo.terminate()
        for node in nodes:
            if node.is_running:
                node.process.terminate()
        for node in nodes:
            node.stop()


if __name__ == "__main__":
    main()
