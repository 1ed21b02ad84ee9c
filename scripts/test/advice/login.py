"""A user of logq is not signed in, or no longer."""
import json
import time

from accidents.deployment import Layout
from fake_oidc import FakeProvider, Key
from server_process import until

from .case import Case, scenario


@scenario(Layout.LOCAL)
def missing_or_expired_login(case: Case) -> None:
    directory = case.deployment.directory
    provider = FakeProvider(Key(directory, "provider"))
    (directory / "roles.yaml").write_text(json.dumps({"roles": [{"claims": {}, "rights": ["read"], "tenants": ["alpha"]}]}))
    settings = {"oidc.issuer": provider.url, "oidc.client_id": "sigyn", "oidc.roles_file": str(directory / "roles.yaml")}
    with case.configured(settings):
        case.node.start()
        address = f" --addr {case.node.url}"
        query = "logq instant-query 'vector(1)'" + address
        provider.lifetime = 3
        login = case.advice(case.shell(query, status=2), "logq login") + address
        # On a busy machine, the token can expire during the login.
        case.shell(f"until {login}; do sleep 1; done")
        expiry = time.time() + provider.lifetime
        provider.grants.clear()
        provider.lifetime = 300
        until(lambda: time.time() > expiry, "the token has expired")
        case.shell(case.advice(case.shell(query, status=2), "logq login") + address)
        case.shell(query)
        case.deployment.stop(False)
    provider.close()
