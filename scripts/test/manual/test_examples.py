"""The examples of the how-to pages and references give the results that the pages state."""
import bz2
import gzip
import json
import lzma
import re
import select
import subprocess
import time

import cramjam

from harness import ProcessTest
from manual.pages import FENCE, ROOT, block
from manual.test_tasks import ManualTest
from node import BINARIES
from server_process import LOOPBACK, PATIENCE, free_port, request

COOKBOOK, STAGES = "how-to/query-cookbook.md", "how-to/process-lines.md"


def sections(page):
    """Returns the code blocks below each third-level heading."""
    parts = re.split(r"(?m)^### (.*)\n", (ROOT / "docs" / page).read_text())[1:]
    return {title: [code for _, code in FENCE.findall(text)] for title, text in zip(parts[::2], parts[1::2], strict=True)}


class CookbookTests(ManualTest):
    def results(self, command, query):
        result = self.run_program("logq", command, query, "--addr", self.url, "--output", "jsonl", status=0)
        return [json.loads(line) for line in result.stdout.splitlines()]

    def test_every_query_finds_something_in_the_demo(self):
        self.start()
        self.shell("sigyn demo --once --seed 1 --addr http://127.0.0.1:3100")
        self.shell(block(COOKBOOK, "sh"))
        trace = json.loads(self.results("query", '{service="checkout"}')[0]["line"])["trace_id"]
        recipes = sections(COOKBOOK)
        self.assertGreaterEqual(len(recipes), 30)
        for question, (query,) in recipes.items():
            with self.subTest(question):
                rows = self.results("instant-query" if "[1h]" in query else "query", re.sub("[0-9a-f]{32}", trace, query))
                groups = {name for names in re.findall(r"by \((.*?)\)", query) for name in names.split(", ")}
                for row in rows:
                    self.assertNotIn("__error__", row.get("labels", {}))
                    self.assertLessEqual(groups, set(row.get("metric", {})))
                self.assertTrue(any(row.get("line", "").strip() or float(row["value"]) > 0 for row in rows))


class StageTests(ManualTest):
    def configure(self, stages):
        database = str(ROOT / "Tests/Agent/LogShippingTests/Fixtures/composed.mmdb")
        indented = re.sub(r"(?m)^(?=.)", " " * 6, stages).replace("/usr/share/GeoIP/GeoLite2-City.mmdb", database)
        config = block(STAGES, "yaml").partition("    stages:\n")[0] + "    stages:\n" + indented
        self.write("logship.yaml", self.local(config))
        return config

    def run_stages(self, stages, lines):
        self.configure(stages)
        self.write("input", "".join(line.replace("␛", "\x1b") + "\n" for line in lines))
        return self.shell("logship test --config logship.yaml --source app < input 2> /dev/null")

    def test_the_introduction(self):
        self.write("logship.yaml", block(STAGES, "yaml"))
        self.assertIn('{app="shop", level="warn"}', self.shell(block(STAGES, "sh")))

    def test_every_stage_has_an_example_with_its_output(self):
        reference = (ROOT / "docs/reference/logship-configuration.md").read_text().partition("\n## Stages\n")[2]
        self.assertCountEqual(sections(STAGES), re.findall(r"(?m)^### (.*)", reference))
        for name, (stages, transcript) in sections(STAGES).items():
            with self.subTest(name):
                self.assertIn(f"- {name}:", stages)
                output = self.run_stages(stages, re.findall(r"(?m)^> (.*)", transcript))
                if "\n    time " not in transcript:
                    output = re.sub(r"(?m)^    time .*\n", "", output)
                self.assertEqual(output, re.sub(r"(?m)^> .*\n", "", transcript))

    def test_sampling_keeps_about_a_tenth(self):
        output = self.run_stages(sections(STAGES)["sampling"][0], ["level=debug"] * 4000)
        # Ten standard deviations.
        self.assertAlmostEqual(output.count("level=debug"), 400, delta=190)

    def test_the_tenant_and_the_metric_that_logship_test_does_not_show(self):
        self.start("auth_enabled: true")
        status, examples = f"{LOOPBACK}:{free_port()}", sections(STAGES)
        self.shell("mkdir -p /var/log/shop; echo team=team-a status=200 > /var/log/shop/shop.log")
        self.ship(self.configure(examples["tenant"][0] + examples["metrics"][0]) + f"server: {{listen: '{status}'}}")
        self.expect_output("logq query '{app=\"shop\"}' --org-id team-a", "status=200")
        self.assertRegex(request(f"http://{status}", "GET", "/metrics").text, r'(?m)^shop_responses_total\{app="shop".*\} 1$')


class LocalFileTests(ManualTest):
    PAGE = "how-to/local-file.md"

    def setUp(self):
        super().setUp()
        self.shell(block(self.PAGE, "sh", "cat >"))

    def test_search_without_a_server(self):
        self.assertEqual(self.shell(block(self.PAGE, "sh", "line_format")).splitlines(), ["3100 ms /pay", "240 ms /pay"])
        errors, slow, table = map(self.shell, block(self.PAGE, "sh", "logq errors").splitlines())
        self.assertIn("HTTP 502", errors)
        self.assertEqual(json.loads(slow)["ms"], 240)
        self.assertRegex(table, r"/pay +2 +3\.?1")

    def test_browse_with_a_server(self):
        self.background("env " + block(self.PAGE, "sh", "sigyn serve")).await_ready()
        self.shell(block(self.PAGE, "sh", "logship once"))
        self.assertIn('"status":502', self.shell(block(self.PAGE, "sh", "--since")))

    def test_compressed_and_encoded_input_gives_the_same_lines(self):
        text = "".join(f"línea {number} Ċ \U0001F600\n" for number in range(60_000))
        data = text.encode()
        inputs = {"gzip": gzip.compress(data, 1), "members": gzip.compress(data[:100_001], 1) + gzip.compress(data[100_001:], 1),
                  "xz": lzma.compress(data, preset=0), "bzip2": bz2.compress(data, 1), "zstd": bytes(cramjam.zstd.compress(data)),
                  "marked": text.encode("utf-8-sig"), "utf-16": text.replace("\n", "\r\n").encode("utf-16"),
                  "utf-16be": gzip.compress(("\ufeff" + text).encode("utf-16-be"), 1)}
        for name, content in inputs.items():
            with self.subTest(name):
                (self.directory / name).write_bytes(content)
                self.assertTrue(self.shell(f"logq query --stdin '|= \"línea\"' < {name}") == text)
        self.assertEqual(self.shell("logq query --stdin '|= \"línea\"' --limit 1 < gzip"), text.partition("\n")[0] + "\n")
        self.assertIn("60000", self.shell("logq query --stdin 'count_over_time([1h])' < gzip"))

    def test_unreadable_input_is_an_error(self):
        query = "logq query --stdin 'count_over_time([1h])'"
        self.assertIn("truncated", self.shell(f"head -c 60 shop.log.gz | {query}", 2))
        self.assertIn("corrupt", self.shell(f"(head -c -8 shop.log.gz; echo 1234567) | {query}", 2))
        self.assertIn("tar archive", self.shell(f"tar czf logs.tgz shop.log; {query} < logs.tgz", 2))

    def test_a_line_is_printed_before_the_input_ends(self):
        with subprocess.Popen([BINARIES / "logq", "query", "--stdin", '|= "a"'], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                              env=self.environment, bufsize=0) as process:
            process.stdin.write(b"a\n")
            self.assertTrue(select.select([process.stdout], [], [], PATIENCE)[0])
            self.assertEqual(process.stdout.readline(), b"a\n")


class GrafanaTests(ManualTest):
    PAGE = "how-to/connect-grafana.md"

    def test_connect_with_a_token(self):
        server = self.start()
        self.shell("sigyn demo --once --seed 1 --rate 1 --addr http://127.0.0.1:3100")
        self.create_administrator()
        token = self.shell(block(self.PAGE, "sh", "tokens add")).split()[-1]
        server.stop()
        self.start(block(self.PAGE, "yaml", "listen"))
        check = block(self.PAGE, "sh", "curl")
        self.assertIn("401", self.shell(check.replace("…", "wrong"), 22))
        self.assertEqual(json.loads(self.shell(check.replace("…", token)))["data"]["result"][0]["value"][1], "2")
        self.environment |= {"LOGS_URL": self.url, "LOGS_TOKEN": token}
        output = self.shell(block(self.PAGE, "sh", "logq volume"))
        for expected in ["payments", "duration_ms", "request failed"]:
            self.assertIn(expected, output)
        name, value = (re.search(rf"httpHeader{key}1: (.*)}}", block(self.PAGE, "yaml", "datasources"))[1] for key in ["Name", "Value"])
        self.client.send("GET", "/loki/api/v1/drilldown-limits", None, {name: value.replace("$LOGS_TOKEN", token)}).checked("the limits")


class RejectionTests(ProcessTest):
    def test_each_400_is_mapped_to_the_setting_that_causes_it(self):
        now, app = time.time_ns(), {"app": "shop"}
        cases = {"reject_old_samples_max_age": ("30d", (now - 10**15, app, "x", {})),
                 "creation_grace_period": ("1d", (now + 10**13, app, "x", {})),
                 "max_line_size": ("1MiB", (now, app, "x" * 300_000, {})),
                 "max_label_names_per_series": (30, (now, {f"n{index}": "x" for index in range(20)}, "x", {})),
                 "max_label_name_length": ("4KiB", (now, {"n" * 2000: "x"}, "x", {})),
                 "max_label_value_length": ("4KiB", (now, {"n": "x" * 3000}, "x", {})),
                 "max_structured_metadata_size": ("1MiB", (now, app, "x", {"n": "x" * 70_000})),
                 "max_structured_metadata_entries_count": (300, (now, app, "x", {f"n{index}": "x" for index in range(200)}))}
        section = (ROOT / "docs/reference/limits.md").read_text().partition("## Why a push got 400")[2].partition("\n## ")[0]
        texts = {setting: text for text, setting in re.findall(r"(?m)^\| `(.*?)` \| `limits\.(\w+)`", section)}
        self.assertCountEqual(texts, [*cases, "allow_structured_metadata"])
        default = self.serve()
        unrepaired = self.serve({"limits": {"repair_entries": False}}, "unrepaired")
        raised = self.serve({"limits": {setting: value for setting, (value, _) in cases.items()}}, "raised")
        for setting, (_, entry) in cases.items():
            self.assertIn(texts[setting], unrepaired.push([entry]).text)
            default.push([entry]).checked(setting)
            raised.push([entry]).checked(setting)
        strict = self.serve({"limits": {"allow_structured_metadata": False}}, "strict")
        self.assertIn(texts["allow_structured_metadata"], strict.push([(now, app, "x", {"n": "x"})]).text)


class StatementTests(ManualTest):
    def test_a_host_name_of_a_proxy_is_allowed_as_the_page_says(self):
        headers = {"Host": "logs.example", "User-Agent": "Mozilla/5.0 (X11)"}
        server = self.start()
        self.assertIn("unknown host", self.client.send("GET", "/", None, headers).text)
        server.stop()
        self.start(block("reference/security.md", "yaml", "hosts_allowed"))
        self.assertEqual(self.client.send("GET", "/", None, headers).status, 200)

    def test_the_memory_example(self):
        self.write("sigyn.yaml", block("reference/operating.md", "yaml", "memory:"))
        output = self.shell(block("reference/operating.md", "sh", "scaled"))
        table = (ROOT / "docs/reference/operating.md").read_text().partition("| part | settings | MiB |")[2].partition("\n\n")[0]
        settings = re.findall("`(.*?)`", table)
        self.assertGreater(len(settings), 5)
        self.assertEqual([setting for setting in settings if f" {setting} " not in output], [])
        self.assertIn("1024MiB storage.head_max", self.shell("SIGYN_STORAGE_HEAD_MAX=256MiB sigyn check --config sigyn.yaml", status=None))
