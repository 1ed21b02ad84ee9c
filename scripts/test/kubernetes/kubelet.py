"""Runs the pod of a workload as a local process, with the command, variables and volumes that the API server has for it."""
import base64
import json
import re
import ssl
import tempfile
from pathlib import Path

from manual.pages import ROOT
from node import BINARIES
from server_process import LOOPBACK, NO_INSTANCE_METADATA, ServerProcess, free_port, request, until

NODE = "node-1"
FIELDS = {"spec.nodeName": NODE, "status.podIP": LOOPBACK}
IMAGE_VARIABLES = dict(pair.split("=") for pair in re.search(r"(?m)^ENV (.*)", (ROOT / "Dockerfile").read_text())[1].split())


class Kubelet:
    """`get` returns an object of the namespace. Host paths and claims are kept in `directory`, and `port` replaces the Service."""

    def __init__(self, cluster, get, directory):
        self.cluster, self.get, self.directory, self.port = cluster, get, directory, free_port()

    def host_path(self, path):
        return self.directory / "node" / path.lstrip("/")

    def token(self, account):
        path = f"/api/v1/namespaces/sigyn/serviceaccounts/{account}/token"
        return json.loads(self.cluster.call("POST", path, {"spec": {}}))["status"]["token"]


class Pod:
    """Mount paths become directories, and container ports free ports on loopback."""

    def __init__(self, kubelet, workload, port=None, **variables):
        self.kubelet, self.root = kubelet, Path(tempfile.mkdtemp(dir=kubelet.directory))
        definition = kubelet.get(workload)["spec"]
        self.labels, self.spec = definition["template"]["metadata"]["labels"], definition["template"]["spec"]
        self.container, = self.spec["containers"]
        self.ports = {each["name"]: (each["containerPort"], port if port and each["name"] == "http" else free_port())
                      for each in self.container.get("ports", [])}
        volumes = {volume["name"]: volume for volume in self.spec.get("volumes", [])}
        for claim in (each["metadata"]["name"] for each in definition.get("volumeClaimTemplates", [])):
            volumes[claim] = {"persistentVolumeClaim": {"claimName": f"{claim}-{workload.partition('/')[2]}-0"}}
        self.mounts = {mount["mountPath"]: self.volume_directory(mount["name"], volumes[mount["name"]])
                       for mount in self.container["volumeMounts"]}
        for mount in self.container["volumeMounts"]:
            for name, text in self.volume_files(volumes[mount["name"]]).items():
                (self.mounts[mount["mountPath"]] / name).write_text(text)
        command = [self.local(word) for word in self.container.get("command", ["sigyn", "serve"])]
        environment = self.environment() | variables
        self.process = ServerProcess([BINARIES / command[0], *command[1:]], "", self.root / "log", environment, self.root)

    def volume_directory(self, name, volume):
        if "hostPath" in volume:
            directory = self.kubelet.host_path(volume["hostPath"]["path"])
        elif "persistentVolumeClaim" in volume:
            claim = self.kubelet.get("persistentvolumeclaim/" + volume["persistentVolumeClaim"]["claimName"])
            directory = self.kubelet.directory / claim["metadata"]["uid"]
        else:
            directory = self.root / name
        directory.mkdir(parents=True, exist_ok=True)
        return directory

    def volume_files(self, volume):
        if "configMap" in volume:
            files = self.kubelet.get("configmap/" + volume["configMap"]["name"])["data"]
            return {name: self.with_api_server(self.local(text)) for name, text in files.items()}
        if "secret" not in volume:
            return {}
        data = self.kubelet.get("secret/" + volume["secret"]["secretName"])["data"]
        items = volume["secret"].get("items") or [{"key": key, "path": key} for key in data]
        return {item["path"]: base64.b64decode(data[item["key"]]).decode() for item in items}

    def environment(self):
        variables = dict(IMAGE_VARIABLES)
        for each in self.container.get("env", []):
            value = FIELDS[each["valueFrom"]["fieldRef"]["fieldPath"]] if "valueFrom" in each else each["value"]
            variables[each["name"]] = re.sub(r"\$\((\w+)\)", lambda match: variables[match[1]], value)
        return NO_INSTANCE_METADATA | {name: self.local(value) for name, value in variables.items()}

    def local(self, text):
        text = re.sub("|".join(self.mounts), lambda match: str(self.mounts[match[0]]), text)
        text = text.replace("sigyn.sigyn.svc:3100", f"{LOOPBACK}:{self.kubelet.port}").replace("[::]", LOOPBACK)
        text = text.replace("/usr/share/sigyn/rules", f"{ROOT}/config/rules")
        ports = {str(inside): outside for inside, outside in self.ports.values()}
        return re.sub(r"(?<=:)\d{4}\b", lambda match: str(ports.get(match[0], match[0])), text)

    def with_api_server(self, text):
        """In a real pod, logship finds these three at fixed paths."""
        if "type: kubernetes" not in text:
            return text
        cluster, token = self.kubelet.cluster, self.root / "token"
        token.write_text(self.kubelet.token(self.spec["serviceAccountName"]))
        settings = [f"api_server: {cluster.url}", f"bearer_token_file: {token}", f"tls: {{ca_file: {cluster.directory}/cert.pem}}"]
        return re.sub(r"(?m)^( +)type: kubernetes$", lambda match: match[0] + "".join(f"\n{match[1]}{each}" for each in settings), text)

    def get(self, path, port="http", scheme="http", token=None):
        """Returns the status and the body. Like a kubelet, it does not verify certificates."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        response = request(f"http://{LOOPBACK}:{self.ports[port][1]}", "GET", path, None, headers,
                           tls=context if scheme.lower() == "https" else None)
        return response.status, response.text

    def await_ready(self):
        probe = self.container["readinessProbe"]["httpGet"]
        until(lambda: self.process.process.poll() is not None or self.get(**probe)[0] == 200)
        assert self.get(**probe)[0] == 200, self.process.log.read_text()[-2000:]
