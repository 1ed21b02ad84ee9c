"""logship's source for CloudWatch metrics: against moto, and against a service that checks requests with AWS's API model."""
import json
import re
import time
from datetime import UTC, datetime
from pathlib import Path

from aws_stack.account import start_cloud
from aws_stack.names import REGION
from client import CATEGORIZED, SECOND
from harness import ProcessTest
from listener import Handler, Listener
from server_process import LOOPBACK, ROOT


def stored(server):
    """Labels, seconds and value of each sample."""
    entries = server.entries('{__metric__=~".+"}', CATEGORIZED, since="15d")
    return [(labels, at / SECOND, float(line.removeprefix("value=").split()[0])) for at, labels, line in entries]


class MetricsTest(ProcessTest):
    def setUp(self):
        super().setUp()
        self.server, self.minute = self.serve(), int(time.time()) // 60 * 60

    def ship(self, endpoint, **source):
        aws = {"region": REGION, "metrics_endpoint": endpoint}
        source = {"type": "cloudwatch_metrics", "poll": "1s", "start_from": "30m", "aws": aws} | source
        path = self.write("logship.yaml", {"state_dir": "state", "targets": [{"url": self.server.url}], "sources": [source]})
        keys = {"AWS_ACCESS_KEY_ID": "administrator", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_ENDPOINT_URL": endpoint}
        return self.spawn("logship", "logship", "run", "-c", path, **keys)

    def points(self):
        return sorted((round((self.minute - at) / 60), value) for _, at, value in stored(self.server))

    def test_late_and_revised_points_across_a_crash(self):
        cloud = start_cloud(self)

        def put(minutes_ago, value, *more):
            dimensions = [{"Name": "FunctionName", "Value": "checkout"}, *more]
            cloud.client("cloudwatch").put_metric_data(Namespace="AWS/Lambda", MetricData=[{
                "MetricName": "Errors", "Dimensions": dimensions, "Value": value,
                "Timestamp": datetime.fromtimestamp(self.minute - 60 * minutes_ago + 5, UTC)}])

        put(10, 1)
        put(10, 50, {"Name": "Resource", "Value": "checkout:live"})
        # This minute is still filling.
        put(1, 7)
        agent = self.ship(cloud.url, services=["lambda", "rds"], delay="8m")
        self.until(self.points, equals=[(10, 1)])
        log = (self.directory / "logship.log").read_text()
        self.assertEqual((log.count("no recent metric"), log.count("for the service rds")), (1, 1))
        self.assertEqual(stored(self.server)[0][0],
                         {"__metric__": "aws_lambda_errors_sum", "function_name": "checkout", "region": REGION})
        put(20, 4)
        put(10, 2)
        self.until(self.points, equals=[(10, 3), (20, 4)])
        put(10, -2)
        self.until(self.points, equals=[(10, 1), (20, 4)])
        put(20, 1)
        self.until(self.points, equals=[(10, 1), (20, 5)])
        agent.stop(kill=True)
        put(25, 6)
        put(20, -1)
        self.ship(cloud.url, services=["lambda"], start_from="1m", delay="8m")
        self.until(self.points, equals=[(10, 1), (20, 4), (25, 6)])

    def test_paging_throttling_and_the_default_metrics(self):
        from botocore.session import get_session
        from botocore.validate import validate_parameters

        model = get_session().get_service_model("cloudwatch")
        panels = json.loads(Path(ROOT, "dashboards/cloudwatch.json").read_text())["panels"]
        targets = [target for panel in panels for target in panel.get("targets", []) if "metricName" in target]
        dimensions = {(target["namespace"], target["metricName"]): next(iter(target["dimensions"])) for target in targets}
        queried, batches, mishaps, errors, minute = set(), [], ["throttle", "fail"], [], self.minute

        def list_metrics(request):
            name = dimensions[request["Namespace"], request["MetricName"]]
            if "NextToken" not in request:
                return {"Metrics": [], "NextToken": "more"}
            metric = {key: request[key] for key in ("Namespace", "MetricName")}
            return {"Metrics": [metric | {"Dimensions": [{"Name": name, "Value": f"r{index}"}]} for index in range(30)]}

        def get_metric_data(request):
            queries, is_first = request["MetricDataQueries"], "NextToken" not in request
            batches.append(len(queries))
            for stat in (one["MetricStat"] for one in queries):
                queried.add((stat["Metric"]["Namespace"], stat["Metric"]["MetricName"], stat["Stat"]))
            if not is_first and mishaps:
                mishaps.pop()
                return {"MetricDataResults": [{"Id": one["Id"], "StatusCode": "InternalError"} for one in queries]}
            at = minute - (1500 if is_first else 1200)
            times = [at] if request["StartTime"] <= at < request["EndTime"] else []
            status = "PartialData" if is_first else "Complete"
            results = [{"Id": one["Id"], "Timestamps": times, "Values": [0.5] * len(times), "StatusCode": status} for one in queries]
            return {"MetricDataResults": results} | ({"NextToken": "more"} if is_first else {})

        class CloudWatch(Handler):
            def do_POST(self):
                # The body is empty if logship is killed meanwhile.
                request = json.loads(self.body() or "{}")
                prefix, name = self.headers["X-Amz-Target"].split(".")
                operation = model.operation_model(name)
                if len(mishaps) == 2:
                    mishaps.pop()
                    return self.reply(400, b'{"__type": "com.amazon.coral.availability#ThrottlingException"}')
                try:
                    assert (prefix, self.headers["Content-Type"]) == (
                        model.metadata["targetPrefix"], "application/x-amz-json-" + model.metadata["jsonVersion"])
                    assert f"/{model.signing_name}/" in self.headers["Authorization"]
                    validate_parameters(request, operation.input_shape)
                    response = (list_metrics if name == "ListMetrics" else get_metric_data)(request)
                    validate_parameters(response, operation.output_shape)
                except Exception as error:  # noqa: BLE001 - the test reports it
                    errors.append(error)
                    return self.reply(400)
                return self.reply(200, json.dumps(response).encode())

        service = self.closing(Listener(LOOPBACK, CloudWatch))
        self.ship(f"http://{service.address}", look_back="5m")
        self.until(lambda: errors or len(stored(self.server)), equals=len(targets) * 30 * 2)
        self.assertEqual((max(batches), mishaps), (500, []))
        self.assertIn("InternalError", (self.directory / "logship.log").read_text())
        self.assertEqual(queried, {(target["namespace"], target["metricName"], target["statistic"]) for target in targets})
        charted = set()
        source = Path(ROOT, "Sources/Server/WebPage/page/dashboards/shipped.js").read_text()
        for prefix, label, charts in re.findall(r'"\w+",\s+"(\w+)",\s+"(\w+)",\s+\[(.*?)\],\s+\],', source, re.DOTALL):
            charted |= {(f"aws_{prefix}_{name}", label) for name in re.findall(r'\["[^"]+", "(\w+)"', charts)}
        found = {(labels["__metric__"], *set(labels) - {"__metric__", "region"}) for labels, *_ in stored(self.server)}
        self.assertEqual(found, charted)

    def test_invalid_settings(self):
        metric = {"namespace": "AWS/SQS", "name": "NumberOfMessagesSent", "statistic": "Mean"}
        for source, message in [({"services": ["s4"]}, "must be among alb"), ({"period": "7m"}, "divide an hour"),
                                ({"poll": "0s"}, "poll"), ({"metrics": [metric]}, "SampleCount")]:
            path = self.write("bad.yaml", {"targets": [{"url": self.server.url}], "sources": [{"type": "cloudwatch_metrics"} | source]})
            self.assertIn(message, self.run_program("logship", "check", "-c", path).stderr)
