"""A real kube-apiserver with its etcd, on loopback."""
import json
import ssl

from harness import conda_tools, make_certificate
from server_process import (
    LOOPBACK,
    RARE_GO_COLLECTION,
    ServerProcess,
    free_ports,
    isolated_environment,
    request,
    until,
)

ADMIN = "admin-token"


class Cluster:
    def __init__(self, directory):
        self.directory, self.programs = directory, conda_tools("kubernetes-tools")
        client, peer, self.port = free_ports(3)
        self.url, self.etcd_url, peer_url = f"https://{LOOPBACK}:{self.port}", f"http://{LOOPBACK}:{client}", f"http://{LOOPBACK}:{peer}"
        self.certificate, self.key = make_certificate(directory, "cert", is_rsa=True)
        self.tls = ssl.create_default_context(cafile=self.certificate)
        (directory / "tokens.csv").write_text(f"{ADMIN},admin,admin,system:masters\n")
        self.etcd = ServerProcess([self.programs / "etcd", f"--data-dir={directory}/etcd", f"--listen-client-urls={self.etcd_url}",
                                   f"--advertise-client-urls={self.etcd_url}", f"--listen-peer-urls={peer_url}"], self.etcd_url,
                                  directory / "etcd.log")
        self.etcd.await_ready(path="/health")
        self.start()

    def stop(self):
        self.api.stop(kill=True)
        self.etcd.stop(kill=True)

    def allow_discovery(self):
        rbac = "/apis/rbac.authorization.k8s.io/v1"
        self.call("POST", f"{rbac}/clusterroles",
                  {"metadata": {"name": "logship"}, "rules": [{"apiGroups": [""], "resources": ["pods"], "verbs": ["list", "watch"]}]})
        self.call("POST", f"{rbac}/clusterrolebindings", {
            "metadata": {"name": "logship"}, "roleRef": {"kind": "ClusterRole", "name": "logship"},
            "subjects": [{"kind": "Group", "name": "system:serviceaccounts"}]})
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": "shop"}})

    def start(self):
        key, certificate = self.key, self.certificate
        self.api = ServerProcess([
            self.programs / "kube-apiserver", f"--etcd-servers={self.etcd_url}", f"--bind-address={LOOPBACK}",
            f"--secure-port={self.port}", f"--advertise-address={LOOPBACK}", "--endpoint-reconciler-type=none",
            f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}", f"--token-auth-file={self.directory}/tokens.csv",
            "--authorization-mode=RBAC",
            f"--service-account-key-file={certificate}", f"--service-account-signing-key-file={key}",
            f"--service-account-issuer={self.url}",
            "--service-cluster-ip-range=10.0.0.0/24", "--disable-admission-plugins=ServiceAccount"], self.url, self.directory / "api.log",
            isolated_environment(self.directory) | RARE_GO_COLLECTION)
        until(lambda: self.send("GET", "/readyz").is_success, f"the API server is ready (see {self.api.log})")

    def send(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {ADMIN}", "Content-Type": kind}
        return request(self.url, method, path, body and json.dumps(body).encode(), headers, tls=self.tls)

    def call(self, method, path, body=None):
        return self.send(method, path, body).checked(f"{method} {path}")

    def token(self, account):
        self.call("POST", "/api/v1/namespaces/shop/serviceaccounts", {"metadata": {"name": account}})
        return json.loads(self.call("POST", f"/api/v1/namespaces/shop/serviceaccounts/{account}/token", {"spec": {}}))["status"]["token"]
