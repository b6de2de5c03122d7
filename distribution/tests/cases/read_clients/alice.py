"""Alice's keys through the Python client. Argument: URL."""

import asyncio
import sys

import nats
from nats.js.errors import APIError

KEY = "alice.python"


async def main(url: str) -> None:
    connection = await nats.connect(url, inbox_prefix="_INBOX_alice")
    js = connection.jetstream()
    bucket = await js.key_value("profiles")
    revision = await bucket.update(KEY, b"Oslo", await bucket.create(KEY, b"Riga"))
    assert (await bucket.get(KEY)).value == (await bucket.get(KEY, revision)).value == b"Oslo"
    assert len(await bucket.history(KEY)) == 1
    watcher = await bucket.watch("alice.>", meta_only=True, ignore_deletes=True)
    assert (await watcher.updates()).key == KEY
    await watcher.stop()
    pull = await js.pull_subscribe("$KV.profiles." + KEY, "python")
    await (await pull.fetch(1))[0].ack_sync()
    for refused in (bucket.get("bob.city"), bucket.keys(["alice."])):
        (error,) = await asyncio.gather(refused, return_exceptions=True)
        assert isinstance(error, APIError) and "no permission to read" in str(error), repr(error)
    await bucket.delete(KEY)
    await bucket.purge(KEY)
    await connection.drain()


asyncio.run(main(sys.argv[1]))
