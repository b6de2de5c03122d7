"""What the cases about check_subscribe_permissions share: accounts, and clients with inboxes of their own. Not a case."""

import json
import os
from typing import Any

from cluster_lib import NUMBERS, SECOND, Worker, problem, status
from peer import Server, check

OPTION = "check_subscribe_permissions: true"
ACCOUNTS = """accounts {
  APP {
    jetstream: { %s }
    exports: [{service: "$JS.API.>", response_type: stream}]
    users: [
      {user: app, password: p}
      {user: alice, password: p, permissions: {subscribe: ["users.alice.>", "own.>", "shared.>", "_IN.alice.>"]}}
      {user: carol, password: p, permissions: {subscribe: {deny: ["users.bob.>", "$O.docs.M.c2VjcmV0"]}}}
    ]
  }
  OTHER {
    imports: [{service: {account: APP, subject: "$JS.API.>"}, to: "APP.API.>"}]
    users: [{user: other, password: p}, {user: guest, password: p, permissions: {subscribe: ["users.>", "_IN.>"]}}]
  }
  OPEN { jetstream: enabled, users: [{user: open, password: p, permissions: {subscribe: "_IN.>"}}] }
  SYS { users: [{user: sys, password: p}] }
}
system_account: SYS
"""
Answer = dict[str, Any]


class User(Worker):
    """A client whose inboxes begin with _IN and its name. Behind a leaf node, that is the name of the leaf's user."""

    def __init__(self, server: Server, name: str, login: bool = True) -> None:
        super().__init__(server, {"user": name, "pass": "p"} if login else {})
        self.inbox = f"_IN.{name}.{os.urandom(6).hex()}"
        self.send("UNSUB 0\r\n")
        self.sub(self.inbox + ".*", "0")
        self.flush()

    def first(self, subject: str, body: Any = "", headers: Any = None, seconds: float = 5) -> str:
        """The payload of the first answer, or its status."""
        inbox = f"{self.inbox}.own.{next(NUMBERS)}"
        sid, data = self.listen(inbox), (body if isinstance(body, str) else json.dumps(body)).encode()
        head = ("NATS/1.0\r\n" + "".join(f"{key}: {value}\r\n" for key, value in (headers or {}).items()) + "\r\n").encode()
        if headers:
            self.send(f"HPUB {subject} {inbox} {len(head)} {len(head) + len(data)}\r\n".encode() + head + data + b"\r\n")
        else:
            self.pub(subject, data, inbox)
        got = self.take(sid, 1, seconds)
        self.send(f"UNSUB {sid}\r\n")
        return (got[0]["data"].decode() or status(got[0])) if got else "no answer"

    def get(self, body: Any, stream: str = "USERS") -> str:
        return self.first("$JS.API.DIRECT.GET." + stream, body)

    def next_of(self, name: str, stream: str = "USERS") -> str:
        return self.first(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.{name}", {"batch": 1, "expires": 2 * SECOND})


def allowed(what: str, answer: Answer) -> None:
    check(what, not problem(answer), problem(answer))


def refused(what: str, answer: Any, names: str = "") -> None:
    """Checks for the JetStream error, or its status, with a subject in it."""
    said = answer if isinstance(answer, str) else problem(answer)
    check("refused: " + what, said.startswith(("19001 no permission to read", "403 no permission to read")) and names in said, said)


def same(what: str, seen: Any, wanted: Any) -> None:
    check(what, seen == wanted, seen)


def fill(admin: User, replicas: int) -> None:
    """The stream USERS: message 1 is Alice's, 2 is Bob's. Each of them has a pull consumer."""
    allowed("the stream", admin.stream("USERS", subjects=["users.>"], num_replicas=replicas, allow_direct=True, allow_msg_schedules=True))
    for name in ("alice", "bob"):
        admin.put(f"users.{name}.x", "of " + name)
        admin.consumer("USERS", name, filter_subject=f"users.{name}.>", ack_wait=SECOND // 5)
