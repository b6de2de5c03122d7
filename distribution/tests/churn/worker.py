"""Workers of the Python client; see order_workers.go. Arguments: servers, consumer, workers, log."""

import asyncio
import os
import random
import sys
import time

import nats  # type: ignore[import-not-found]


async def work(servers: str, name: str, log: int) -> None:
    connection = await nats.connect(servers.split(","), max_reconnect_attempts=-1, reconnect_time_wait=0.25)
    source = await connection.jetstream().pull_subscribe_bind(name, "JOBS")
    while True:
        try:
            for message in await source.fetch(random.randint(1, 10), timeout=1):
                start = time.time_ns() // 1000
                await asyncio.sleep(random.random() * 0.003)
                roll = random.randrange(40)
                os.write(log, f"{message.subject} {int(message.data)} {start} {time.time_ns() // 1000} {'nak' if roll < 2 else 'ack'}\n".encode())
                await (message.nak(0.05 * roll or None) if roll < 2 else message.ack())
        except (nats.errors.Error, asyncio.TimeoutError) as problem:
            print(repr(problem), file=sys.stderr)
            await asyncio.sleep(0.1)


async def main() -> None:
    servers, name, workers, path = sys.argv[1:]
    log = os.open(path, os.O_CREAT | os.O_APPEND | os.O_WRONLY, 0o644)
    await asyncio.gather(*(work(servers, name, log) for _ in range(int(workers))))


asyncio.run(main())
