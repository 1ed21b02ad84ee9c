"""The composed sample lines of the kind mixed-text. Their numbers and addresses are replaced in each generated line."""
from typing import NamedTuple


class Sample(NamedTuple):
    header: str  # with {variables}
    content: str
    constants: frozenset[str] = frozenset()  # numbers in the content that are not replaced


_LINES = {
    "sshd": ("{b} gw1 sshd[{pid}]: ", [
        "Denied sign-in of the unknown name admin at 203.0.113.7 port 52144 ssh2",
        "Handshake dropped by 198.51.100.23 port 40112 [no user]",
        "Verified signature for deploy from 192.0.2.55 port 50222 ssh2: key SHA256 73912884",
        "login(gateway:console): shell started for user deploy, as (uid=0)",
        "error: forward to 192.0.2.9 port 5432: Connection refused"]),
    "kernel": ("{b} node7 kernel: [{big}.{mid}] ", [
        "eth0: renamed from veth4012",
        "Out of memory: stopping pid 20911 (java) score 871 to reclaim its RAM",
        "TCP: request_sock_TCP: Possible SYN flooding on port 8443. Sending cookies.",
        "docker0: port 3(veth8812) entered forwarding state",
        "EXT4-fs (sda1): re-mounted. Opts: errors=remount-ro"]),
    "blockstore": ("{ymd} {hms},{ms} INFO [worker-{pid}] store.BlockWriter: ", [
        "Accepted chunk chk_6204918837150293746 of size 33554432 from 10.140.62.118",
        "Chunk chk_8150274463920187355 mailed to /10.140.27.204:48317",
        "Queueing a new replication of the chk_2741960385527410968 to 10.140.183.109:47020",
        "Unlinked chunk chk_9362805174406829513 path /srv/data/volumes/bucket47/chk_93628051",
        "Checksum scrub is fine for chk_1597048266731905842"]),
    "coordinator": ("{ymd} {hms},{ms} - WARN  [quorum:{pid}] - ", [
        "Lost the link to peer id 734105298816, local = 1, cause = EOF",
        "Incoming membership request /10.20.57.14:41962",
        "Ballot delay is set to 4800",
        "Unable to reach member 2 on its ballot port, /10.20.57.16:7411 connection refused",
        "Granted a new lease 0x27c04931ae60008 with an agreed lifetime 15000 for holder /10.20.57.19:39528"]),
    "scheduler": ("{y2} {hms} INFO sched.Executor: ", [
        "Started unit 41.0 of phase 17.0 (job 2318)",
        "Complete unit 15.0 of phase 6.0 (job 874). 3164 bytes output went to master",
        "Slice set_57_31 cached as rows in the heap (projected size 46.2 KB, left 517.8 KB)",
        "Pulling 160 populated slices out of 160 slices",
        "RPC deadline exceeded after 30000 ms contacting 10.0.4.17:7077"]),
}
BUILTIN = {app: [Sample(header, content) for content in contents] for app, (header, contents) in _LINES.items()}
