"""The part of Loki's API that an import uses, with the limits and the additions that Loki 3.5 shows by default."""
import bisect
import functools
import json
import re
import urllib.parse

from listener import Handler, Listener
from server_process import LOOPBACK

STRING = r'"(?:[^"\\]|\\.)*"'
ENTRIES_MAX, RANGE_MAX, RESPONSE_MAX = 5000, 721 * 3600 * 10**9, 4 << 20
KEYWORD = re.compile(r"(?i)[{, ](offset|pattern|json|on)(=|!~)")


class RejectedError(Exception):
    pass


class DamageError(Exception):
    pass


def matcher(operator, quoted):
    text = json.loads(quoted)
    test = re.compile(text).fullmatch if "~" in operator else text.__eq__
    return lambda value: bool(test(value)) != operator.startswith("!")


def compile_query(query):
    """Returns a predicate for a selector with line filters and label filters."""
    if KEYWORD.search(query):
        raise RejectedError("parse error: syntax error: unexpected keyword")
    selector, rest = re.fullmatch(rf'\{{((?:{STRING}|[^}}"])*)\}}(.*)', query, re.DOTALL).groups()
    on_labels = [(name, matcher(operator, text)) for name, operator, text in re.findall(rf"(\w+)(=~|!~|!=|=)({STRING})", selector)]
    stage = rf" (?:(\|=|!=|\|~|!~) |\| (\w+)(=~|!~))({STRING})"
    assert re.fullmatch(f"(?:{stage})*", rest), query
    stages = re.findall(stage, rest)
    on_lines = [(re.compile(json.loads(text) if "~" in operator else re.escape(json.loads(text))), operator[0] == "|")
                for operator, _, _, text in stages if operator]
    on_fields = [(name, matcher(operator, text)) for _, name, operator, text in stages if name]

    @functools.cache
    def selects(pairs):
        labels = dict(pairs)
        return all(test(labels.get(name, "")) for name, test in on_labels)

    def matches(entry):
        _, labels, line, metadata = entry
        if not selects(tuple(labels.items())):
            return False
        for pattern, wanted in on_lines:
            if bool(pattern.search(line)) != wanted:
                return False
        return not on_fields or all(test((metadata | labels).get(name, "")) for name, test in on_fields)

    return matches


class MockLoki:
    """`interfere` is called before each response, and may return a status to fail with."""

    def __init__(self, rng):
        self.rng, self.entries, self.rules, self.entries_max, self.interfere = rng, [], None, ENTRIES_MAX, lambda: None
        self.deletes, self.damaged, self.selections, self.chunk_ends = [], [], 0, {}
        mock = self

        class API(Handler):
            def do_GET(self):
                url = urllib.parse.urlsplit(self.path)
                form = url.query or self.body().decode()
                if status := mock.interfere():
                    return self.reply(status, b"too many outstanding requests")
                if url.path == "/loki/api/v1/rules":
                    return self.reply(200, mock.rules.encode()) if mock.rules else self.reply(404, b"no rule groups found")
                if url.path == "/loki/api/v1/delete":
                    return self.reply(200, json.dumps(mock.deletes).encode())
                try:
                    data = getattr(mock, url.path.removeprefix("/loki/api/v1/"))(**dict(urllib.parse.parse_qsl(form)))
                except RejectedError as error:
                    return self.reply(400, str(error).encode())
                except DamageError:
                    return self.reply(500, b"failed to load chunk 'fake/1': open chunks/fake/1: no such file or directory")
                body = json.dumps({"status": "success", "data": data}).encode()
                if len(body) > RESPONSE_MAX:
                    return self.reply(500, b"rpc error: code = ResourceExhausted")
                return self.reply(200, body)

            do_POST = do_GET

        self.listener = Listener(LOOPBACK, API)
        self.url = f"http://{self.listener.address}"

    def push(self, entries):
        """Adds a service name and a level, and divides busy streams into shards."""
        added = []
        for timestamp, labels, line, metadata in entries:
            extra = {"service_name": labels.get("app") or labels.get("job") or "unknown_service"}
            if labels.get("app") == "busy" and self.rng.random() < 0.8:
                extra[self.rng.choice(["__stream_shard__", "__time_shard__"])] = str(self.rng.randrange(4))
            added.append((timestamp, extra | labels, line, metadata | {"detected_level": "unknown"}))
        self.entries = sorted(self.entries + added, key=lambda entry: entry[0])
        self.chunk_ends = {frozenset(labels.items()): timestamp for timestamp, labels, _, _ in self.entries}

    def between(self, start, end):
        if end - start > RANGE_MAX:
            raise RejectedError(f"the query time range exceeds the limit (query length: {(end - start) // 10**9}s, limit: 30d1h)")
        entries = self.entries
        first, last = (bisect.bisect_left(entries, bound, key=lambda entry: entry[0]) for bound in (start, end))
        return entries[first:last]

    def labels(self, start, end):
        return sorted({name for entry in self.between(int(start), int(end)) for name in entry[1]})

    def series(self, start, end):
        if -int(start) % (86400 * 10**9) in range(1, 10**6):
            raise RejectedError("this data is no longer available")
        return [dict(labels) for labels in {frozenset(entry[1].items()) for entry in self.between(int(start), int(end) // 10**6 * 10**6)}]

    def check_chunks(self, matches, start, end):
        """`damaged` has the entries of lost chunks."""
        if any(start <= entry[0] < end and matches(entry) for entry in self.damaged):
            raise DamageError

    def query(self, query, time, **_):
        selector, milliseconds = re.fullmatch(r"sum\(count_over_time\((.*) \| drop __error__\[(\d+)ms\]\)\)", query).groups()
        end = int(time) // 10**6 * 10**6 + 1
        self.check_chunks(compile_query(selector), end - int(milliseconds) * 10**6, end)
        count = sum(map(compile_query(selector), self.between(end - int(milliseconds) * 10**6, end)))
        return {"resultType": "vector", "result": [{"metric": {}, "value": [end / 1e9, str(count)]}] if count else []}

    def query_range(self, query, start, end, limit, direction, **_):
        assert direction == "forward"
        if int(limit) > self.entries_max:
            raise RejectedError(f"max entries limit per query exceeded, limit > max_entries_limit_per_query ({limit} > {self.entries_max})")
        matches, found = compile_query(query), []
        self.check_chunks(matches, int(start), int(end))
        selects = compile_query(query[:query.rindex("} |") + 1])
        self.selections += sum(selects((0, dict(labels), "", {})) for labels in self.chunk_ends)
        # Each stream is one chunk, which is left out if it ends in the millisecond of the start.
        omitted = [dict(labels) for labels, last in self.chunk_ends.items() if last // 10**6 == int(start) // 10**6]
        for entry in [] if "__aggregated_metric__" in query.partition("}")[0] else self.between(int(start), int(end)):
            if len(found) > int(limit) and entry[0] != found[-1][0]:
                break
            if matches(entry) and entry[1] not in omitted:
                found.append(entry)
        # Entries of one timestamp have no defined order.
        found.sort(key=lambda entry: (entry[0], self.rng.random()))
        # A truncated response is not exactly the earliest entries.
        if len(found) > int(limit):
            del found[-self.rng.randrange(len(found) - int(limit), len(found)) - 1]
        # An oversized message from an ingester, other than its first, ends the response without an error.
        for at in range(128, len(found[:int(limit)]), 128):
            if sum(len(entry[2]) for entry in found[at:min(at + 128, int(limit))]) > RESPONSE_MAX:
                del found[at:]
        streams, repeats_metadata = {}, self.rng.random() < 0.5
        for timestamp, labels, line, metadata in found[:int(limit)]:
            key = json.dumps(metadata | labels if repeats_metadata else labels)
            parsed = {name: value for name, value in metadata.items() if name == "__error__"}
            others = {name: value for name, value in metadata.items() if name not in parsed}
            streams.setdefault(key, []).append([str(timestamp), line, {"structuredMetadata": others, "parsed": parsed}])
        return {"resultType": "streams", "encodingFlags": ["categorize-labels"],
                "result": [{"stream": json.loads(key), "values": values} for key, values in streams.items()]}
