"""What the cases operator_* share: an operator with its system account, and logins with bearer tokens. Not a case."""

import os
import time

from edge_lib import ask, claims, client, login
from peer import Key

LISTEN = 'listen: "127.0.0.1:@PORT@"\nauthorization { timeout: 10 }\n'
FULL = '{ type: full, dir: "@DIR@/jwt", allow_delete: true, interval: "1s" }'


def ago(seconds, **more):
    """The top-level claims of a token that was issued some time ago."""
    return {"iat": int(time.time()) - seconds, **more}


def user(signer, account=None, key=None, **nats):
    """A bearer token. account: the one that a signing key belongs to."""
    named = {"issuer_account": account.public} if account else {}
    return signer.user(key or Key("U"), "user", top=ago(600), bearer_token=True, **named, **nats)


def scoped(key):
    return {"kind": "user_scope", "key": key.public, "role": "limited", "template": {"subs": -1, "data": -1, "payload": -1, "bearer_token": True}}


def admits(server, token):
    return login(server.port, {"jwt": token}) == "ok"


def outcome(answer):
    """What a resolver said, in few words; an error starts with 'error'."""
    if not isinstance(answer, dict):
        return f"error: {answer}"
    return "error: " + answer["error"]["description"] if "error" in answer else answer["data"]["message"]


class Realm:
    """An operator with one signing key, which signs the accounts, and a system account."""

    def __init__(self, strict=False):
        self.root, self.signer, self.sys, sys_signer = Key("O"), Key("O"), Key("A"), Key("A")
        self.strict = strict
        self.sys_token = self.account(self.sys, signing_keys=[sys_signer.public], top=ago(900))
        self.admin = user(sys_signer, self.sys)

    def operator(self, top=None, **nats):
        nats = {"system_account": self.sys.public, "signing_keys": [self.signer.public], "strict_signing_key_usage": self.strict, **nats}
        return self.root.issue("operator", self.root, "operator", top, **nats)

    def account(self, key, limits=None, **nats):
        return self.signer.account(key, "account", limits, **nats)

    def config(self, resolver="MEMORY", tokens=(), operator=None, more=""):
        preload = "".join(f'{claims(token)["sub"]}: "{token}"\n' for token in (self.sys_token, *tokens))
        operator = operator or f'"{self.operator()}"'
        return f"{LISTEN}operator: {operator}\nresolver: {resolver}\nresolver_preload {{\n{preload}}}\n{more}\n"

    def request(self, server, subject, body):
        admin = client(server, jwt=self.admin)
        try:
            return ask(admin, subject, body, 10)
        finally:
            admin.close()

    def push(self, server, token):
        said = outcome(self.request(server, f"$SYS.REQ.ACCOUNT.{claims(token)['sub']}.CLAIMS.UPDATE", token))
        time.sleep(0.3)
        return said

    def delete(self, server, account, top=None):
        proof = self.signer.token({"sub": self.signer.public, **(top or {}), "nats": {"accounts": [account.public], "version": 2}})
        said = outcome(self.request(server, "$SYS.REQ.CLAIMS.DELETE", proof))
        time.sleep(0.3)
        return said


def stored(folder, *tokens):
    """Puts tokens into the directory of a resolver before its server starts."""
    os.makedirs(os.path.join(folder, "jwt"), exist_ok=True)
    for token in tokens:
        with open(os.path.join(folder, "jwt", claims(token)["sub"] + ".jwt"), "w") as file:
            file.write(token)
    return folder


def routes(name, own, ports, cluster="east"):
    urls = ", ".join(f'"nats://127.0.0.1:{each}"' for each in ports if each != own)
    return f'server_name: {name}\ncluster {{ name: {cluster}, listen: "127.0.0.1:{own}", routes: [{urls}] }}\n'
