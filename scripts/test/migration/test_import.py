"""`sigyn import` from a mock of Loki, and Loki's files. SEED and ROUNDS choose the random cases."""
import functools
import json
import os
import random
import shlex
import time
import unittest.mock
from collections import Counter

from client import CATEGORIZED, DAY, LOKI, timestamp
from harness import ProcessTest
from migration.mock_loki import MockLoki, RejectedError
from server_process import PATIENCE, wait_for

ANY_AGE = {"limits": {"reject_old_samples": False, "max_entries_limit_per_query": 100000, "max_query_length": "0s",
                      "ingestion_rate_mb": 100, "ingestion_burst_size_mb": 100}}
RULES = """\
shop:
    - name: errors
      interval: 1m
      rules:
        - alert: Errors
          expr: sum(rate({app="shop"} |= "error" [5m])) > 1
          for: 10m
          labels: {severity: page}
"team/b 100%":
    - name: counts
      rules:
        - record: lines:rate1m
          expr: sum(rate({app="shop"}[1m]))
"""


def history(rng, now):
    entries = []
    streams = [{"app": "busy"}, {"app": "busy", "pod": 'a"b\\.*'}, {"job": "cron"}, {"host": "ü"}, {"service_name": "own", "app": "x"}]
    for number in range(4000):
        metadata = rng.choice([{}, {"trace_id": f"{number:x}"}, {"user": "u", "shared": "1"}])
        age = rng.choice([rng.randrange(89 * DAY), rng.randrange(DAY // 24)]) + 10**9
        entries.append((now - age, rng.choice(streams), rng.choice(["", "same", f'größe {number} "x"\n\tat y']), metadata))
    # More at one timestamp than a response holds, which differ only in the middle of the line or only in their metadata.
    moment = now - 40 * DAY
    entries += [(moment, streams[0], f"request {number} done", {}) for number in range(5300)]
    entries += [(moment + 1, streams[2], "tick", {"id": str(number)}) for number in range(2500)]
    entries += [(moment + DAY + number, streams[0], rng.randbytes(1500).hex(), {}) for number in range(2000)]
    return entries


def normalized(entries):
    """Without what a server discovers."""
    return Counter((time_, json.dumps({k: v for k, v in labels.items() if k != "service_name" or v == "own"}, sort_keys=True), line,
                    json.dumps({k: v for k, v in metadata.items() if k != "detected_level"}, sort_keys=True))
                   for time_, labels, line, metadata in entries)


class ImportTest(ProcessTest):
    def loki(self, rng=None):
        loki = MockLoki(rng or random.Random(0))
        self.addCleanup(loki.listener.close)
        return loki

    def expect_entries(self, server, wanted):
        now = time.time_ns()
        response = server.get(LOKI + "query_range", CATEGORIZED, query='{service_name=~".+"}', start=now - 100 * DAY, end=now, limit=100000)
        stored = normalized((int(value[0]), stream["stream"], value[1],
                             value[2].get("structuredMetadata", {}) | value[2].get("parsed", {}))
                            for stream in response["data"]["result"] for value in stream["values"])
        wanted = normalized(wanted)
        self.assertEqual({"missing": list(wanted - stored)[:3], "unexpected": list(stored - wanted)[:3]}, {"missing": [], "unexpected": []})

    def test_a_trace_that_the_target_has_joined_is_not_copied_again(self):
        loki, server, start = self.loki(), self.serve(), time.time_ns() - DAY // 24
        trace = ["ERROR cannot pay", "Traceback (most recent call last):", '  File "/app/views.py", line 9, in pay', "KeyError: 'coupon'"]
        entries = [(start + 1000 * number, {"app": "shop"}, line, {}) for number, line in enumerate(trace * 5)]
        loki.push(entries)
        server.push(entries[4:]).checked("the push")
        self.run_program("sigyn", "import", "--from", loki.url, "--to", server.url, "--since", "1d", "--batch", "7", status=0)
        self.assertEqual(server.lines('{app="shop"}', since="1d"), trace + ["\n".join(trace)] * 4)

    def test_kills_and_dual_writes(self):
        first = int(os.environ.get("SEED", "1"))
        for seed in range(first, first + int(os.environ.get("ROUNDS", "1"))):
            with self.subTest(seed=seed):
                self.kills_and_dual_writes(seed)

    def kills_and_dual_writes(self, seed):
        rng, now = random.Random(seed), time.time_ns()
        loki, server, entries = self.loki(random.Random(seed)), self.serve(ANY_AGE, f"sigyn-{seed}"), history(rng, now)
        loki.push([*entries, (now - DAY, {"__aggregated_metric__": "busy", "job": "cron"}, "count=1", {})])
        # The agents began to write to both at different times.
        server.push([entry for entry in entries if now - entry[0] < (45 if "job" in entry[1] else 1) * DAY]).checked("the push")
        command = ["sigyn", "import", "--from", loki.url, "--to", server.url, "--since", "90d", "--rate", "0", "--batch", "9000"]

        def is_due(process, remaining):
            return remaining[0] <= 0 or process.poll() is not None

        for attempt in range(9):
            remaining = [rng.randrange(1, 12) if attempt < 8 else -1]
            (self.directory / "import.log").write_text("")
            importer = self.spawn("import", *command)

            def interfere(remaining=remaining):
                remaining[0] -= 1
                return rng.choice([429, 503]) if rng.random() < 0.01 else None

            loki.interfere = interfere
            if attempt < 8:
                wait_for(functools.partial(is_due, importer.process, remaining), interval=0.01)
                time.sleep(rng.random() * 0.05)
                importer.process.kill()
            status = importer.process.wait(PATIENCE)
            live = [(time.time_ns(), {"app": "busy"}, f"live {attempt}", {})]
            entries += live
            loki.push(live)
            server.push(live).checked("the push")
            if attempt % 3 == 0:
                server.flush()
        output = importer.log.read_text()
        self.assertEqual(status, 0, output)
        self.assertIn("continuing the import", output)
        self.assertRegex(output, r"the source has (\d+) lines in the range, and the target \1\n")
        self.expect_entries(server, entries)

    def test_until_rules_and_a_lower_limit(self):
        loki, server, now = self.loki(), self.serve(ANY_AGE), time.time_ns()
        loki.entries_max, loki.rules = 30, RULES
        end = now - 2 * DAY
        entries = [(end + offset, {"app": "shop"}, f"line {offset}", {}) for offset in range(-500, 500)]
        loki.push(entries)
        arguments = ["import", "--from", loki.url, "--to", server.url, "--since", "5d", "--until", timestamp(end)]
        for pushed, copied in (500, 2), (0, 0):
            done = self.run_program("sigyn", *arguments, status=0)
            self.assertIn(f"pushed {pushed} lines", done.stdout)
            self.assertIn(f"copied {copied} of 2 rule groups", done.stdout)
            self.expect_entries(server, entries[:500])

        listing = self.run_program("logq", "rules", "list", "--yaml", "--addr", server.url).stdout
        self.assertIn("lines:rate1m", listing)
        other = self.serve(name="other")
        self.run_program("logq", "rules", "load", self.write("listing.yaml", listing), "--addr", other.url, status=0)
        self.assertEqual(self.run_program("logq", "rules", "list", "--yaml", "--addr", other.url).stdout, listing)

    def test_lines_that_loki_has_changed_are_not_doubled(self):
        loki, start = self.loki(), time.time_ns() - DAY
        server, labels = self.serve({"limits": {"max_entries_limit_per_query": 7}}), {"app": "shop"}
        sent = [(start, labels, f"line {number}", {}) for number in range(20)] + [(start + 10**9, labels, '{"b":"&","a":1.5e-7}', {})]
        # The target has one of each pair.
        pairs = [(start + 2 * 10**9 + offset, labels, line, {}) for offset, line in [(0, "same"), (1, "same"), (9, "[1]"), (9, "[1.0]")]]
        server.push(sent + pairs[::2]).checked("the push")
        loki.push([(start + number, labels, f"line {number}", {}) for number in range(20)] + pairs)
        loki.push([(start + 10**9, labels, '{"a":0.00000015,"b":"\\u0026"}', {})])
        done = self.run_program("sigyn", "import", "--from", loki.url, "--to", server.url)
        self.assertIn("pushed 2 lines", done.stdout, done.stderr)
        self.assertIn("the source has 25 lines in the range, and the target 25\n", done.stdout)

    def expect_import(self, source, target, pushed):
        loki, server = self.loki(), self.serve(ANY_AGE)
        loki.push(source)
        server.push(target).checked("the push")
        self.run_program("sigyn", "import", "--from", loki.url, "--to", server.url, "--since", "2d", "--rate", "0", status=0)
        self.expect_entries(server, target + pushed)

    def test_a_silently_truncated_response_behind_a_surplus(self):
        start = time.time_ns() - DAY // 2
        source = [(start + number * 10**7, {"app": "shop"}, str(number).ljust(200000 if 3000 <= number < 3050 else 0), {})
                  for number in range(5000)]
        self.expect_import(source, [(start, {"app": "only here"}, str(number), {}) for number in range(6000)], source)

    def test_incremented_timestamps_across_pages_and_a_millisecond(self):
        start = (time.time_ns() - DAY) // 10**6 * 10**6 - 2500
        source = [(start + number, {"app": "shop"}, f"line {number}", {}) for number in range(6000)]
        self.expect_import(source, [(start, *entry[1:]) for entry in source], [])

    def test_one_timestamp_with_a_large_alphabet(self):
        start = time.time_ns() - DAY
        source = [(start, {"app": "shop"}, "丁 " + chr(0x4E00 + number), {}) for number in range(6000)]
        self.expect_import(source, source[:1], source[1:])

    def test_otlp_attributes_that_the_servers_map_differently(self):
        start = (time.time_ns() - DAY) // 10**9 * 10**9
        scope = {"scope_name": "s"}
        # The last two may be different lines: one has an imprecise timestamp, and the other is not from OTLP.
        cases = [(0, {}, {"event_name": "e"}), (0, {"a": '[{"x":1,"y":2}]'}, {"a": '[{"y":2,"x":1}]'}),
                 (0, {"a": "1e+21"}, {"a": str(10**21)}),
                 (0, {"a": "5e-7"}, {"a": "0.0000005"}), (1000, scope | {"host_name": "a"}, scope | {"host_name": "b"}),
                 (0, scope | {"id": "1"}, scope | {"id": "2"}), (1000, {"filename": "a"}, {"filename": "b"})]
        source, target = ([(start + index * 10**9 + case[0], {"app": "shop"}, "same", case[side]) for index, case in enumerate(cases)]
                          for side in (1, 2))
        self.expect_import(source, target, source[-2:])

    def test_an_invalid_group_and_a_changed_range(self):
        loki, server = self.loki(), self.serve()
        loki.rules = RULES.replace("severity", "a.b")
        loki.push([(time.time_ns() - 3 * DAY, {"app": "shop"}, "old", {})])
        arguments = ["import", "--from", loki.url, "--to", server.url, "--since"]
        failed = self.run_program("sigyn", *arguments, "1d", status=1)
        self.assertRegex(failed.stderr, "copied 1 of 2 rule groups.*\n  shop: invalid label name: a.b")
        self.assertIn("a.b", self.run_program("logq", "rules", "list", "--yaml", "--addr", loki.url).stdout)
        done = self.run_program("sigyn", *arguments, "5d", "--no-rules")
        self.assertIn("starting over", done.stderr)
        self.assertIn("pushed 1 lines", done.stdout)

    def test_lines_that_the_source_counts_but_withholds_fail_the_import(self):
        loki, server = self.loki(), self.serve(ANY_AGE)
        loki.push([(time.time_ns() - DAY // 2 + number, {"app": "shop"}, f"line {number}", {}) for number in range(10)])
        server.push([(time.time_ns() - DAY // 2, {"app": "only here"}, str(number), {}) for number in range(50)]).checked("the push")
        complete = loki.query_range
        loki.query_range = lambda query, **parameters: complete(query + ' != "line 3"', **parameters)
        done = self.run_program("sigyn", "import", "--from", loki.url, "--to", server.url, "--since", "3d", status=1)
        self.assertIn("the source counts 10 lines, but returns only 9", done.stderr)

    def run_import(self, loki, server, *flags, status=0):
        arguments = ["--from", loki.url, "--to", server.url, "--since", "3d", "--rate", "0", *flags]
        done = self.run_program("sigyn", "import", *arguments, status=status)
        return done.stdout + done.stderr

    def test_the_first_pass_is_complete_and_reads_each_stream_a_few_times(self):
        rng, loki, server = random.Random(int(os.environ.get("SEED", "1"))), self.loki(), self.serve(ANY_AGE)
        start = (time.time_ns() // DAY - 1) * DAY
        streams = [{"job": "web", "pod": f"p{number}"} | rng.choice([{}, {"zone": rng.choice("ab")}]) for number in range(100)]
        streams += [{"job": "web"}, {"job": "web", "offset": "1"}, {"job": "web", "offset": "2"}, {"JSON": "a"}]
        streams += [{"job": "web", "pod": value} for value in ("\u00e9", "e\u0301", "a\nb", "a|b", "x" * 2000)]
        entries = []
        for labels in streams:
            moments = [start + rng.randrange(DAY // 10**6) * 10**6 + rng.choice([0, 77]) for _ in range(3)]
            entries += [(moment, labels, f"row {row}", {}) for moment in moments for row in range(rng.choice([1] * 30 + [5, 40, 250]))]
        loki.push(entries)
        self.run_import(loki, server, "--no-compare", "--batch", "200")
        self.expect_entries(server, entries)
        self.assertLess(loki.selections, 15 * len(streams))

    def test_what_cannot_be_copied_is_named_and_the_rest_goes_on(self):
        loki, start = self.loki(), time.time_ns() - DAY
        limits = {"max_line_size": "100B", "max_label_names_per_series": 3, "ruler_max_rule_groups_per_tenant": 1}
        server = self.serve({"limits": ANY_AGE["limits"] | limits})
        good = [(start + hour * DAY // 24, {"app": app}, "fine", {}) for app in ("cut", "long", "ok") for hour in range(0, 20, 2)]
        loki.push([*good, (start + 5, {"app": "long"}, "x" * 200, {}), (start, {"app": "wide", "b": "1", "c": "1", "d": "1"}, "a", {})])
        loki.entries.append((start + DAY - 10**9, {"offset": "1"}, "unreachable", {}))
        loki.damaged, loki.rules = [(start + DAY // 24, {"app": "cut", "service_name": "cut"}, "lost", {})], RULES
        for flags in ["--no-compare"], []:
            output = self.run_import(loki, server, *flags, status=1)
            for stream, reason in ("long", "max entry size"), ("wide", "label names"), ("cut", "failed to load chunk"), ("1", "keyword"):
                self.assertRegex(output, rf'\n  skipped lines of {{\w+="{stream}".*{reason}')
            self.assertRegex(output, "copied . of 2 rule groups.*\n  team/b 100%/counts: ")
            self.expect_entries(server, good)

    def test_metadata_named_as_a_pipeline_error(self):
        start = time.time_ns() - DAY
        source = [(start + number, {"app": "shop"}, str(number), {"__error__": "JSONParserErr"}) for number in range(2)]
        self.expect_import(source, source[:1], source[1:])

    def test_a_source_that_does_not_list_its_streams(self):
        loki, server, now = self.loki(), self.serve(ANY_AGE), time.time_ns()
        loki.series = unittest.mock.Mock(side_effect=RejectedError("blocked"))
        entries = [(now - day * DAY - 10**9, {"app": "shop", name: "a"}, "line", {}) for day in range(3) for name in ("pod", "offset")]
        loki.push(entries)
        self.assertEqual(self.run_import(loki, server, "--no-compare").count("cannot list the streams"), 1)
        self.expect_entries(server, entries)

    def test_a_state_file_of_version_2_resumes(self):
        loki, server, start = self.loki(), self.serve(ANY_AGE), (time.time_ns() // DAY - 3) * DAY
        entries = [(start + hour * DAY // 24, {"job": "a"}, "line", {}) for hour in range(40)]
        loki.push(entries)
        text = (f"journey {loki.url} {server.url} -\nrange {start} {start + 2 * DAY}\nlabels job\ndone 0 {start} 24\nflags 30d now\n"
                f"day {start + DAY} 0\ncopied \ncopying \norigin {start}\nincomplete \n")
        arguments = "import", "--from", loki.url, "--to", server.url, "--state", self.write("state", "sigyn import 1\n" + text)
        self.assertIn("remove it, and the import starts over", self.run_program("sigyn", *arguments, status=1).stderr)
        self.write("state", "sigyn import 2\n" + text)
        self.assertIn("pushed 16 lines", self.run_program("sigyn", *arguments, "--no-compare", status=0).stdout)
        self.expect_entries(server, entries[24:])

    def test_delete_requests_that_the_target_lacks_are_named(self):
        loki, server, second = self.loki(), self.serve(ANY_AGE), int(time.time()) - 600
        server.push([(second * 10**9, {"app": "shop"}, line, {}) for line in ("it's", "erased", "kept")]).checked("the push")
        loki.deletes = [{"query": f'{{app="shop"}} |= "{text}"', "start_time": second - 60, "end_time": second + 0.5, "status": status}
                        for text, status in (("it's", "received"), ("erased", "processed"), ("nowhere", "processed"))]
        commands = [line for line in self.run_import(loki, server).splitlines() if line.startswith("  logq ")]
        self.assertEqual(len(commands), 2)
        for command in commands:
            self.assertEqual(self.run_program(*shlex.split(command)).returncode, 0)
        self.expect_entries(server, [(second * 10**9, {"app": "shop"}, "kept", {})])
        self.assertNotIn("delete request", self.run_import(loki, server))

    def test_overrides_of_loki(self):
        overrides = {"overrides": {"fake": {"max_line_size": "10B", "max_query_parallelism": 32, "shard_streams": {"enabled": True}},
                                   "dump": {"block_ingestion_until": "0", "per_tenant_override_config": ""},
                                   "otlp": {"otlp_config": {"log_attributes": [{"action": "index_label", "regex": "a"}]}},
                                   "huge": {"ingestion_rate_mb": 99999999999, "per_stream_rate_limit": "10megabytes",
                                            "max_global_streams_per_user": -1},
                                   "date": {"block_ingestion_until": "2020-01-01", "max_query_series": "1e+06"}},
                     "multi_kv_config": {"primary": "consul"}}
        config = {"limits": {"per_tenant_override_config": self.write("overrides.yaml", overrides)}}
        server = self.serve(config)
        self.assertIn("max_query_parallelism,multi_kv_config,otlp_config.index_label_outside_resource_attributes,"
                      "per_tenant_override_config,shard_streams", server.log.read_text())
        self.assertEqual(server.push([(time.time_ns(), {"app": "a"}, "more than ten bytes", {})]).status, 400)
        self.assertEqual(self.run_program("sigyn", "check", SIGYN_SERVER_LOG_LEVEL="warn").returncode, 0)
        self.write("overrides.yaml", {"overrides": {"fake": {"retention": "90d"}}})
        checked = self.run_program("sigyn", "check", "--config", "sigyn.yaml", status=1)
        self.assertIn("did you mean `retention_period`?", checked.stderr)
