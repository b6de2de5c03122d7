"""A pod with 256 MiB and no CPU limit, on a node with 16 cores, outlives 20 accounts that publish to subjects which end in an ID."""
# case: gate=release seconds=20 cpu=15

from heap_lib import container, outliving
from heap_peers_lib import Nats
from peer import done

ACCOUNTS, CLIENTS, SUBJECTS, BATCH = 20, 320, 4000, 2000
USERS = "".join(f"A{n} {{ users: [{{ user: u{n}, password: p }}] }}\n" for n in range(ACCOUNTS))

container(256, 16)
with outliving(f'listen: "127.0.0.1:@PORT@"\naccounts {{\n{USERS}}}\n', "the server delivers every message and stays up") as server:
    readers = [Nats(server.port, f"u{n}").listen("orders.>") for n in range(ACCOUNTS)]
    # The clients of an account connect in a row, so that each account is used on every loop.
    writers = [(Nats(server.port, f"u{n}"), readers[n]) for n in range(ACCOUNTS) for _ in range(CLIENTS // ACCOUNTS)]
    for first in range(0, SUBJECTS, BATCH):
        subjects = [f"orders.eu.created.{n:036}" for n in range(first, first + BATCH)]
        batch = "".join(f"PUB {subject} 2\r\nhi\r\n" for subject in subjects)
        size = sum(len(f"MSG {subject} orders.> 2\r\nhi\r\n") for subject in subjects)
        for writer, reader in writers:
            writer.send(batch)
            while len(reader.buffer) < size:  # the subscriber has each batch before the next is sent
                reader.fill()
            reader.buffer.clear()
done()
