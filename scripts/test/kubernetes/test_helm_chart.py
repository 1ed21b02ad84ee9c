"""The Helm chart, installed into a real kube-apiserver with the commands of its how-to page. The programs run with what it renders."""
import base64
import hashlib
import json
import os
import re
import subprocess
import tempfile
import time
import urllib.parse
from pathlib import Path

from client import Client, timestamp
from fake_aws import FakeAWS
from harness import ProcessTest
from kubernetes.api_server import ADMIN, Cluster
from kubernetes.kubelet import NODE, Kubelet, Pod
from listener import Handler, Listener
from manual.pages import ROOT, block
from node import BINARIES
from server_process import LOOPBACK, PATIENCE, RARE_GO_COLLECTION

PAGE = "how-to/kubernetes.md"
CHART = "config/helm/sigyn"
INSTALL = block(PAGE, "sh", "helm upgrade").strip()
QUERY = block(PAGE, "sh", "logq query")
SINGLE_NODE, CLUSTER = block(PAGE, "yaml", "100Gi"), block(PAGE, "yaml", "roleArn")
POD_MONITORS = {
    "metadata": {"name": "podmonitors.monitoring.coreos.com"},
    "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"plural": "podmonitors", "kind": "PodMonitor"},
             "versions": [{"name": "v1", "served": True, "storage": True,
                           "schema": {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}}]}}
COLLECTIONS = {"statefulset": "/apis/apps/v1", "deployment": "/apis/apps/v1", "daemonset": "/apis/apps/v1",
               "job": "/apis/batch/v1", "poddisruptionbudget": "/apis/policy/v1", "podmonitor": "/apis/monitoring.coreos.com/v1"}


class ChartTests(ProcessTest):
    @classmethod
    def setUpClass(cls):
        home = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.cluster = Cluster(home)
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.call("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", POD_MONITORS)
        (home / "kubeconfig").touch(0o600)
        (home / "kubeconfig").write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test", "users": [{"name": "test", "user": {"token": ADMIN}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "clusters": [{"name": "test", "cluster": {"server": cls.cluster.url, "certificate-authority": str(home / "cert.pem")}}]}))
        cls.tools = {"HOME": str(home), "KUBECONFIG": str(home / "kubeconfig"),
                     "PATH": f"{BINARIES}:{cls.cluster.programs}:{os.environ['PATH']}"} | RARE_GO_COLLECTION
        subprocess.run(["bash", "-ec", block(PAGE, "sh", "create namespace")], env=cls.tools, check=True, stdout=subprocess.DEVNULL)
        cls.cluster.call("POST", "/api/v1/namespaces",
                         {"metadata": {"name": "strict", "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})

    def setUp(self):
        super().setUp()
        (self.directory / "config").symlink_to(ROOT / "config")
        self.kubelet = Kubelet(self.cluster, self.get, self.directory)
        self.url = f"http://{LOOPBACK}:{self.kubelet.port}"
        self.is_installed = False
        self.addCleanup(self.uninstall)

    def uninstall(self):
        if not self.is_installed:
            return
        self.shell("helm uninstall sigyn --namespace sigyn --ignore-not-found")
        # Helm keeps this claim, and no controller removes its finalizer.
        claim = "/api/v1/namespaces/sigyn/persistentvolumeclaims/sigyn-backups"
        if self.cluster.send("GET", claim).status != 404:
            self.cluster.call("DELETE", claim)
            self.cluster.call("PATCH", claim, {"metadata": {"finalizers": None}})

    def shell(self, script, status=0):
        return super().shell(script, status, LOKI_ADDR=self.url, **self.tools)

    def expect_lines(self, lines, command=QUERY):
        self.until(lambda: sorted(self.shell(command, status=None).splitlines()), equals=sorted(lines))
        self.assertCountEqual(self.shell(command).splitlines(), lines)

    def install(self, values, *more, status=0):
        self.is_installed = True
        self.write("values.yaml", values)
        flags = "".join(f" --values {self.write(f'more-{index}.yaml', text)}" for index, text in enumerate(more))
        output = self.shell(INSTALL + flags, status)
        self.assertNotIn("unknown field", output)
        return output

    def get(self, name):
        kind, _, name = name.partition("/")
        return json.loads(self.cluster.call("GET", f"{COLLECTIONS.get(kind, '/api/v1')}/namespaces/sigyn/{kind}s/{name}"))

    def token(self, key, secret="sigyn-credentials"):
        return base64.b64decode(self.get(f"secret/{secret}")["data"][key]).decode()

    def start(self, workload, port=None, **variables):
        pod = Pod(self.kubelet, workload, port, **variables)
        self.addCleanup(pod.process.stop, kill=True)
        pod.await_ready()
        return pod

    def create_pod(self):
        """Returns a function that logs a line."""
        name = f"cart-{time.time_ns()}"
        definition = {"metadata": {"name": name, "labels": {"app": "cart"}},
                      "spec": {"nodeName": NODE, "containers": [{"name": "main", "image": "cart"}]}}
        uid = json.loads(self.cluster.call("POST", "/api/v1/namespaces/default/pods", definition))["metadata"]["uid"]
        directory = self.kubelet.host_path("/var/log/pods") / f"default_{name}_{uid}/main"
        directory.mkdir(parents=True)

        def log(line):
            with (directory / "0.log").open("a") as file:
                file.write(f"{timestamp()} stdout F {line}\n")
        return log

    def scrape(self, monitor, pod):
        spec = self.get(f"podmonitor/{monitor}")["spec"]
        self.assertLessEqual(spec["selector"]["matchLabels"].items(), pod.labels.items())
        endpoint, = spec["podMetricsEndpoints"]
        secret = endpoint.get("authorization", {}).get("credentials")
        token = secret and self.token(secret["key"], secret["name"])
        return pod.get(endpoint["path"], endpoint["port"], endpoint.get("scheme", "http"), token)[1]

    def expect_production_server(self, server, agent):
        for selector in [self.get("service/sigyn")["spec"]["selector"],
                         self.get("poddisruptionbudget/sigyn")["spec"]["selector"]["matchLabels"]]:
            self.assertEqual([selector.items() <= pod.labels.items() for pod in [server, agent]], [True, False])
        for pod in [server, agent]:
            self.assertIn(pod.container["livenessProbe"]["tcpSocket"]["port"], pod.ports)
            self.assertIn("memory", pod.container["resources"]["limits"])
        self.assertIn("sigyn_ready 1", self.scrape("sigyn", server))
        self.assertIn("logship_records_read_total", self.scrape("sigyn-logship", agent))
        self.cluster.call("POST", "/api/v1/namespaces/strict/pods?dryRun=All", {"metadata": {"name": "server"}, "spec": server.spec})

    def test_lint_and_rejected_values(self):
        for values in [SINGLE_NODE, CLUSTER]:
            self.shell(f"helm lint --strict {CHART} --values {self.write('values.yaml', values)}")
        self.assertIn("image.repository", self.shell(f"helm template {CHART}", 1))
        for value, expected in [("server.replicas=2", "needs a cluster"), ("server.volume.existingClaim=old", "size_max"),
                                ("auth.enable=false", "enable"), ("server.volume.size=50G", "size"),
                                ("server.enabled=false", "server.enabled: false needs")]:
            self.assertIn(expected, self.shell(f"helm template {CHART} --set image.repository=sigyn,{value}", 1))
        version = self.shell("sigyn --version").split()[1]
        self.assertIn(f"appVersion: {version}\n", (ROOT / CHART / "Chart.yaml").read_text())
        self.assertIn(f"sigyn:{version} ", block(PAGE, "sh", "docker build"))

    def render(self, *values, status=0):
        """Returns the objects by kind and name, as Argo CD gets them, or the error."""
        flags = "".join(f" --values {self.write(f'render-{index}.yaml', text)}" for index, text in enumerate(values))
        text = self.shell(f"helm template sigyn {CHART} --namespace sigyn{flags}", status)
        if status:
            return text
        listed = self.shell(f"kubectl create --dry-run=client -o jsonpath='{{@}}{{\"\\n\"}}' -f {self.write('rendered.yaml', text)}")
        return {f"{each['kind']}/{each['metadata']['name']}": each for each in map(json.loads, listed.splitlines())}

    def test_overrides_scheduling_and_metadata(self):
        values = block(PAGE, "yaml", "commonLabels")
        more = {"commonLabels": {"app.kubernetes.io/name": "other"}, "logship": {"securityContext": {"readOnlyRootFilesystem": False}},
                "server": {"roleArn": "role", "serviceAccountAnnotations": {"a": "1"}, "serviceAnnotations": {"b": "2"},
                           "volume": {"annotations": {"argocd.argoproj.io/sync-options": "ServerSideApply=true"}}}}
        objects = self.render(SINGLE_NODE, values, more)
        for name, each in objects.items():
            self.assertEqual(each["metadata"]["labels"]["team"], "platform", name)
            self.assertEqual(each["metadata"]["annotations"]["example.com/owner"], "platform", name)
        for name, key, expected in [("ServiceAccount", "a", "1"), ("ServiceAccount", "eks.amazonaws.com/role-arn", "role"),
                                    ("Service", "b", "2"), ("PersistentVolumeClaim", "helm.sh/resource-policy", "keep"),
                                    ("PersistentVolumeClaim", "argocd.argoproj.io/sync-options",
                                     "Prune=false,Delete=false,ServerSideApply=true")]:
            self.assertEqual(objects[f"{name}/sigyn"]["metadata"]["annotations"][key], expected)
        context = objects["DaemonSet/sigyn-logship"]["spec"]["template"]["spec"]["containers"][0]["securityContext"]
        self.assertEqual((context["runAsUser"], context["readOnlyRootFilesystem"]), (0, False))

        self.install(SINGLE_NODE, values, more)
        server = self.start("statefulset/sigyn")
        self.assertLessEqual({"team": "platform", "tier": "storage", "app.kubernetes.io/name": "sigyn"}.items(), server.labels.items())
        self.assertEqual(set(server.spec["securityContext"]), {"runAsNonRoot", "fsGroupChangePolicy", "seccompProfile"})
        self.assertIn("nodeAffinity", server.spec["affinity"])
        path = "/loki/api/v1/query_range?query=%7Bapp%3D%22a%22%7D&limit="
        self.assertEqual([server.get(path + limit, token=self.token("read-token"))[0] for limit in ["100", "101"]], [200, 400])

    def test_the_storage_of_a_cluster(self):
        def mounted(volume):
            return {"volumes": [{"name": "own"} | volume], "volumeMounts": [{"name": "own", "mountPath": "/own"}]}

        on_disk = {"config": {"wal": {"ack": "disk"}, "storage": {"directory": "/own/data"}}}
        for server, expected in [({}, "11264Mi"), ({"config": {"s3": {"cache_size": 0}}}, "1024Mi"),
                                 ({"config": {"s3": {"cache_size": 2 << 30}}}, "3072Mi"),
                                 ({"env": [{"name": "SIGYN_S3_CACHE_SIZE", "value": "1.5 GB"}]}, "2455Mi"),
                                 ({"resources": {"requests": {"ephemeral-storage": "3Gi"}}}, "3Gi"),
                                 (on_disk | mounted({"hostPath": {"path": "/mnt"}}), "1024Mi")]:
            container, = self.render(CLUSTER, {"server": server})["Deployment/sigyn"]["spec"]["template"]["spec"]["containers"]
            self.assertEqual(container["resources"]["requests"], {"cpu": "500m", "memory": "2Gi", "ephemeral-storage": expected})
        for server, expected in [({"config": {"wal": {"ack": "disk"}}}, "persistent volume"),
                                 ({"env": [{"name": "SIGYN_WAL_ACK", "value": "disk"}]}, "persistent volume"),
                                 (on_disk | mounted({"emptyDir": {}}), "persistent volume"),
                                 ({"config": {"wal": {"ack": "disk"}, "storage": {"directory": "/var/lib/sigyn"}},
                                   "volumes": [{"name": "own", "hostPath": {"path": "/mnt"}}],
                                   "volumeMounts": [{"name": "own", "mountPath": "/var/lib"}]}, "persistent volume"),
                                 ({"resources": {"limits": {"ephemeral-storage": "5Gi"}}}, "evicted")]:
            self.assertIn(expected, self.render(CLUSTER, {"server": server}, status=1))

    def test_the_data_of_one_node_must_be_on_a_volume(self):
        for directory in ["/tmp/data", "/data", "/var/lib/sigyn-data"]:
            values = {"server": {"config": {"storage": {"directory": directory}}}}
            self.assertIn("not on a persistent volume", self.render(SINGLE_NODE, values, status=1))
        values = {"server": {"config": {"storage": {"directory": "/var/lib/sigyn/data"}}}}
        self.assertIn("StatefulSet/sigyn", self.render(SINGLE_NODE, values))

    def test_backups_are_on_by_default(self):
        own = {"server": {"config": {"backup": {"location": "s3://own/backups"}}}}
        for values, location, has_claim in [
            ([SINGLE_NODE], "/var/backups/sigyn", True),
            ([SINGLE_NODE, own], "s3://own/backups", False),
            ([SINGLE_NODE, {"server": {"backup": {"enabled": False}}}], None, False),
            ([CLUSTER], "s3://sigyn-logs/production-backup", False),
        ]:
            objects = self.render(*values)
            config = objects["ConfigMap/sigyn"]["data"]["sigyn.yaml"]
            self.assertEqual(f"location: {location}\n" in config, location is not None, config)
            self.assertEqual("backup" in config, location is not None, config)
            self.assertEqual("PersistentVolumeClaim/sigyn-backups" in objects, has_claim)

    def test_a_bucket_that_a_variable_names_gets_no_size_limit(self):
        for source in [{"value": "s3://logs/store"}, {"valueFrom": {"secretKeyRef": {"name": "stores", "key": "store"}}}]:
            objects = self.render(SINGLE_NODE, {"server": {"env": [{"name": "SIGYN_STORAGE_STORE"} | source]}})
            self.assertNotIn("size_max", objects["ConfigMap/sigyn"]["data"]["sigyn.yaml"])

    def test_a_job_moves_one_node_into_a_cluster(self):
        aws = self.closing(FakeAWS(LOOPBACK))
        variables = {"AWS_ENDPOINT_URL": aws.endpoint, "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "secret"}
        is_open = "auth: {enabled: false}\n"
        self.install(SINGLE_NODE + is_open)
        server = self.start("statefulset/sigyn", self.kubelet.port)
        Client(self.url).push([(time.time_ns(), {"app": "moved"}, "before", {})]).checked("the push")
        server.process.stop()
        values = CLUSTER.replace("replicas: 3", "volume: {size: 100Gi}") + is_open
        self.write("values.yaml", values)
        self.shell(block(PAGE, "sh", "server.move"))
        self.assertEqual(self.shell("kubectl -n sigyn get statefulsets,deployments -o name"), "")
        self.assertIn("has succeeded", self.install(values, status=1))
        job = Pod(self.kubelet, "job/sigyn-move", **variables)
        self.addCleanup(job.process.stop, kill=True)
        self.assertEqual(job.process.process.wait(PATIENCE), 0, job.process.log.read_text())
        self.assertFalse(self.get("service/sigyn")["spec"]["selector"].items() <= job.labels.items())
        self.cluster.call("PATCH", "/apis/batch/v1/namespaces/sigyn/jobs/sigyn-move/status", {"status": {"succeeded": 1}})
        self.install(values)
        self.start("deployment/sigyn", self.kubelet.port, **variables)
        self.expect_lines(["before"], "logq query '{app=\"moved\"}'")

    def test_the_port_for_otlp_over_grpc_follows_the_configuration(self):
        for settings, expected in [({}, []), ({"otlp_grpc": True}, [4317]), ({"otlp_grpc": True, "otlp_grpc_port": 14317}, [14317])]:
            self.install(SINGLE_NODE, json.dumps({"server": {"config": {"server": settings}}}))
            container, = self.get("statefulset/sigyn")["spec"]["template"]["spec"]["containers"]
            self.assertEqual([port["containerPort"] for port in container["ports"]], [3100, *expected])
            self.assertEqual([port["port"] for port in self.get("service/sigyn")["spec"]["ports"]], [3100, *expected])

    def test_an_ingress_and_a_service_type(self):
        self.install(SINGLE_NODE, "server: {serviceType: NodePort, ingress: {host: logs.example, tlsSecretName: logs}}")
        self.assertEqual(self.get("service/sigyn")["spec"]["type"], "NodePort")
        ingress = json.loads(self.cluster.call("GET", "/apis/networking.k8s.io/v1/namespaces/sigyn/ingresses/sigyn"))["spec"]
        self.assertEqual(ingress["tls"], [{"hosts": ["logs.example"], "secretName": "logs"}])
        self.assertEqual(ingress["rules"][0]["http"]["paths"][0]["backend"]["service"], {"name": "sigyn", "port": {"name": "http"}})

    def test_one_node_with_an_upgrade_and_a_reinstallation(self):
        self.assertIn('"size_max":"81920MiB"', self.install(SINGLE_NODE))
        server, log = self.start("statefulset/sigyn", self.kubelet.port), self.create_pod()
        agent = self.start("daemonset/sigyn-logship")
        log("paid")
        self.expect_lines(["paid"], QUERY.replace('namespace=~".+"', f'namespace="default", app="cart", node="{NODE}"'))
        self.assertIn("detect: true", self.get("configmap/sigyn-logship")["data"]["logship.yaml"])
        self.expect_production_server(server, agent)
        self.assertEqual([path.name for path in agent.mounts["/etc/logship/auth"].iterdir()], ["push-token"])
        tokens = {right: self.token(f"{right}-token") for right in ["push", "read", "metrics", "admin"]}
        self.assertIn("ServiceOutage", server.get("/prometheus/api/v1/rules", token=tokens["admin"])[1])
        for path, allowed in [("/loki/api/v1/labels", "read"), ("/loki/api/v1/delete", "admin"), ("/metrics", "metrics")]:
            self.assertEqual(server.get(path)[0], 401)
            self.assertEqual({right: server.get(path, token=token)[0] for right, token in tokens.items()},
                             {right: 200 if right in [allowed, "admin"] else 403 for right in tokens})
        self.assertEqual(Client(self.url).push([(time.time_ns(), {"app": "stranger"}, "line", {})]).status, 401)

        self.until(lambda: list(server.mounts["/var/backups/sigyn"].glob("states/*/catalog.sqlite")))

        self.assertIn("cannot shrink", self.install(SINGLE_NODE.replace("100Gi", "50Gi"), status=1))
        self.assertIn("cannot switch", self.install(CLUSTER, status=1))
        self.cluster.call("PATCH", "/api/v1/namespaces/sigyn/secrets/sigyn-credentials", {"data": {"admin-token": None}})
        before = self.get("statefulset/sigyn")["spec"]["template"]
        extra = block(PAGE, "yaml", "extraCredentials").replace("9f86d081…", hashlib.sha256(b"for-grafana").hexdigest())
        self.install(SINGLE_NODE, extra, block(PAGE, "yaml", "relabel_configs"), "server: {config: {limits: {max_query_series: 20000000}}}")
        self.assertNotEqual(self.get("statefulset/sigyn")["spec"]["template"], before)
        self.assertEqual([right for right, token in tokens.items() if self.token(f"{right}-token") != token], ["admin"])
        agent.process.stop()
        server.process.stop()
        log("GET /healthz")
        log("shipped")
        server, agent = self.start("statefulset/sigyn", self.kubelet.port), self.start("daemonset/sigyn-logship")
        self.expect_lines(["paid", "shipped"])
        self.assertEqual(server.get("/loki/api/v1/labels", token="for-grafana")[0], 200)

        server.process.stop()
        self.shell("helm uninstall sigyn --namespace sigyn")
        self.install(SINGLE_NODE)
        self.start("statefulset/sigyn", self.kubelet.port)
        self.expect_lines(["paid", "shipped"])

    def test_a_cluster_with_an_iam_role_and_tls(self):
        aws, assumed = self.closing(FakeAWS(LOOPBACK)), []

        class TokenService(Handler):
            def do_POST(self):
                assumed.append(dict(urllib.parse.parse_qsl(self.body().decode()))["RoleArn"])
                self.reply(200, b"<AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>"
                                b"<AccessKeyId>role</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>"
                                b"<Expiration>2100-01-01T00:00:00Z</Expiration>"
                                b"</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>")

        sts = self.closing(Listener(LOOPBACK, TokenService))
        certificate = self.cluster.directory / "cert.pem"
        self.shell(f"kubectl -n sigyn create secret generic sigyn-tls --from-file=tls.crt={certificate} --from-file=ca.crt={certificate}"
                   f" --from-file=tls.key={self.cluster.key}")
        self.install(CLUSTER, block(PAGE, "yaml", "secretName"))
        deployment = self.get("deployment/sigyn")["spec"]
        account = deployment["template"]["spec"]["serviceAccountName"]
        # What the webhook of EKS adds to a pod, and the endpoints of this test.
        variables = {"AWS_ROLE_ARN": self.get(f"serviceaccount/{account}")["metadata"]["annotations"]["eks.amazonaws.com/role-arn"],
                     "AWS_WEB_IDENTITY_TOKEN_FILE": self.write("identity", self.kubelet.token(account)),
                     "AWS_ENDPOINT_URL": aws.endpoint, "AWS_ENDPOINT_URL_STS": f"http://{sts.address}"}
        nodes = [self.start("deployment/sigyn", None if index else self.kubelet.port, **variables)
                 for index in range(deployment["replicas"])]
        self.create_pod()("paid")
        agent = self.start("daemonset/sigyn-logship")
        query = f"{QUERY.strip()} --ca-cert {certificate} --addr https://{LOOPBACK}:{nodes[2].ports['http'][1]}"
        self.expect_lines(["paid"], query)
        self.expect_production_server(nodes[0], agent)
        self.assertRegex(self.scrape("sigyn", nodes[2]), r'sigyn_head_requests_total\{result="(?!from_bucket)\w+"\} [1-9]')
        self.assertEqual(set(assumed), {re.search(r"roleArn: (.*)", CLUSTER)[1]})
        self.assertEqual({each.client for each in aws.requests}, {"role"})
        nodes[0].process.stop(kill=True)
        self.expect_lines(["paid"], query)

    def test_only_the_agent_with_an_existing_secret(self):
        credential = {"token": "remote", "token_sha256": hashlib.sha256(b"secret").hexdigest(), "rights": ["push", "read"]}
        self.url = self.serve({"auth": {"credentials_file": self.write("credentials.yaml", {"credentials": [credential]})}}).url
        self.shell("kubectl -n sigyn create secret generic sigyn-push --from-literal=push-token=secret")
        self.install("image: {repository: sigyn}", block(PAGE, "yaml", "enabled: false").replace("https://logs.example", self.url))
        self.assertNotIn("StatefulSet", self.shell("helm get manifest sigyn --namespace sigyn"))
        self.create_pod()("paid")
        self.start("daemonset/sigyn-logship")
        self.expect_lines(["paid"], "LOKI_BEARER_TOKEN=secret logq query '{app=\"cart\"}'")
