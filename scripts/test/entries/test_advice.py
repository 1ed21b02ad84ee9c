"""Who joins the lines of a push, and what Errors and doctor say if nobody does."""

import time

from harness import ProcessTest

TRACE = [
    "java.lang.IllegalStateException: closed",
    "\tat shop.Cart.add(Cart.java:7)",
    "\tat shop.Main.main(Main.java:3)",
]
SETTING, DETECT = "limits.join_lines: true", "detect: true"


class AdviceTest(ProcessTest):
    def start(self, joins):
        self.variables = {"SIGYN_LIMITS_JOIN_LINES": str(joins).lower()}
        self.server = self.serve(**self.variables)

    def push(self, headers=None):
        now = time.time_ns() - 10**9
        entries = [(now + index, {"service": "shop"}, line) for index, line in enumerate(TRACE)]
        self.server.push(entries, headers).checked("the push")
        return self.server.lines('{service="shop"}')

    def errors(self):
        return self.run_program("logq", "errors", status=0, LOKI_ADDR=self.server.url).stderr

    def doctor(self):
        return self.run_program(
            "sigyn", "doctor", "--data", self.server.data, **self.variables
        ).stdout

    def test_without_the_setting_both_name_it_until_it_is_set(self):
        self.start(joins=False)
        self.assertEqual(len(self.push()), 3)
        self.assertRegex(self.errors(), f"traces of shop arrive line by line.*{SETTING}")
        self.until(lambda: SETTING in self.doctor())
        self.server.stop()
        self.start(joins=True)
        self.assertNotIn("line by line", self.errors() + self.doctor())

    def test_the_files_of_logship_are_left_to_its_detection(self):
        self.start(joins=True)
        path = self.write("shop.log", "\n".join(TRACE) + "\n")
        config = {
            "state_dir": str(self.directory / "state"),
            "targets": [{"url": self.server.url}],
            "sources": [{"type": "file", "paths": [path], "labels": {"service": "shop"}}],
        }
        self.spawn("logship", "logship", "run", "--config", self.write("logship.yaml", config))
        self.until(lambda: len(self.server.lines('{service="shop"}')), equals=3)
        self.assertRegex(self.errors(), f"traces of shop arrive line by line.*{DETECT}")
        self.until(lambda: DETECT in self.doctor())

    def test_a_client_can_decline(self):
        self.start(joins=True)
        self.assertEqual(len(self.push({"X-Sigyn-Join-Lines": "false"})), 3)
        self.assertNotIn("line by line", self.errors())

    def test_joined_traces_need_no_advice(self):
        self.start(joins=True)
        self.assertEqual(self.push(), ["\n".join(TRACE)])
        self.assertNotIn("line by line", self.errors())
