"""Object versions through the Python client. Arguments: URL, bucket, object name."""

import asyncio
import sys

import nats


def content(n: int) -> bytes:
    return bytes([n]) * 100_000 * n


async def main(url: str, bucket: str, name: str) -> None:
    connection = await nats.connect(url)
    store = await connection.jetstream().object_store(bucket)

    async def numbers() -> list[str]:
        return [line.split()[1].removeprefix("version=") for line in (await store.get_info(name + "@versions")).headers["Version"]]

    for n in range(1, 5):
        await store.put(name, content(n))
    oldest, second, newest = await numbers()
    assert len(await store.list()) == 1
    assert (await store.get(f"{name}@version={second}")).data == content(3)
    assert (await store.get(f"{name}@version={oldest}")).data == content(2)
    await store.put(f"{name}@restore={oldest}", b"")
    assert (await store.get(name)).data == content(2)
    await store.delete(f"{name}@version={second}")
    assert await numbers() == [newest, oldest]
    await store.delete(name)
    assert (await store.get(f"{name}@version={oldest}")).data == content(2)
    await store.delete(name + "@versions")
    await connection.close()


asyncio.run(main(*sys.argv[1:]))
