"""In the smallest container for JetStream, 200 accounts in turn store a document of 900 KB, read it once and disconnect."""
# case: gate=release seconds=15 cpu=10

from framing_lib import payload
from heap_lib import container, outliving
from heap_peers_lib import Nats
from peer import done

ACCOUNTS, DOCUMENT = 200, payload(900_000)
USERS = "".join(f"A{n} {{ jetstream: enabled, users: [{{ user: u{n}, password: p }}] }}\n" for n in range(ACCOUNTS))
CONFIG = f'listen: "127.0.0.1:@PORT@"\njetstream {{ store_dir: "@DIR@/store", max_file_store: 4GB }}\naccounts {{\n{USERS}}}\n'

container(384, 2)
with outliving(CONFIG, "every account gets its document, and the server stays up") as server:
    for n in range(ACCOUNTS):
        client = Nats(server.port, f"u{n}")
        client.api("STREAM.CREATE.DOCS", name="DOCS", subjects=["docs.>"], allow_direct=True)
        client.ask("docs.a", DOCUMENT)
        assert client.request("$JS.API.DIRECT.GET.DOCS.docs.a").data == DOCUMENT, f"account {n} gets no document"
        client.close()
done()
