"""64 HTTP connections log in at once with a bcrypt password, and each of their publishes is stored."""
# case: gate=release seconds=10 cpu=10 needs=nats

import base64
import http.client
import json
from concurrent.futures import ThreadPoolExecutor

from http_lib import API, JETSTREAM, nats
from peer import Server, check, done

PASSWORD, HASH = "a-password-that-is-long-enough", "$2a$08$L5JYg2J58bU8ReXliyXpf..0isJWw1vrVUg839BpbZ6BX24DQ5JRW"
CONNECTIONS, PUBLISHES = 64, 20


def publish(count: int, password: str = PASSWORD) -> list[tuple[int, bytes]]:
    """The status and the body of each answer, all on one connection."""
    connection = http.client.HTTPConnection("127.0.0.1", server.ws, timeout=60)
    login = {"Authorization": "Basic " + base64.b64encode(f"app:{password}".encode()).decode()}
    answers = []
    for _ in range(count):
        connection.request("POST", "/v1/streams/S/s", "x" * 128, login)
        answer = connection.getresponse()
        answers.append((answer.status, answer.read()))
    connection.close()
    return answers


with Server(JETSTREAM + API + f'authorization {{ user: app, password: "{HASH}", timeout: 30 }}') as server:
    nats(server.port, "--user", "app", "--password", PASSWORD, "stream", "add", "S", "--subjects", "s", "--defaults")
    with ThreadPoolExecutor(CONNECTIONS) as pool:
        batches = list(pool.map(lambda _: publish(PUBLISHES), range(CONNECTIONS)))
    answers = [answer for batch in batches for answer in batch]
    refused = [answer for answer in answers if answer[0] >= 300]
    if check("no publish is refused", not refused, refused[:1]):
        sequences = sorted(json.loads(body)["seq"] for _, body in answers)
        check("each has its own sequence", sequences == list(range(1, CONNECTIONS * PUBLISHES + 1)))
    check("a wrong password is still refused", publish(1, "wrong")[0][0] == 401)
done()
