"""Objects and links in the form of each official client can be read, resumed with curl -C, replaced and deleted."""
# case: gate=release seconds=10 cpu=8 needs=curl

import base64
import hashlib
import itertools
import random
import re
from pathlib import Path
from urllib.parse import quote

from cluster_lib import Worker
from http_lib import API, JETSTREAM, curl
from peer import Server, check, done

CONTENT, CUTS = random.Random(1).randbytes(3000), (0, 1000, 1300, 2300, 3000)
BODY = {"size": len(CONTENT), "chunks": len(CUTS) - 1, "digest": "SHA-256=" + base64.urlsafe_b64encode(hashlib.sha256(CONTENT).digest()).decode()}
TYPE, OPTIONS, TARGET = {"Content-Type": ["text/csv"]}, {"max_chunk_size": 1000}, {"bucket": "other", "name": "target"}
RUST = {"description": None, "metadata": {}, "headers": None, "size": 0, "chunks": 0, "mtime": None}
FORMS = {
    "Go and C": {**BODY, "headers": TYPE, "options": OPTIONS, "mtime": "0001-01-01T00:00:00Z"},
    "Go and C, link": {"options": {"link": TARGET}, "size": 0, "chunks": 0},
    "Java": {**BODY, "headers": TYPE, "options": OPTIONS},
    "Java, link": {"options": {"link": TARGET}},
    "JavaScript": {**BODY, "description": "", "headers": TYPE, "options": OPTIONS, "deleted": False},
    "JavaScript, link": {"bucket": "other", "options": {"link": TARGET}},
    "Python": {**BODY, "headers": {"Content-Type": "text/csv"}, "options": OPTIONS},
    "Rust": {**RUST, **BODY, "headers": TYPE, "options": {"link": None, **OPTIONS}},
    "Rust, older": {**RUST, **BODY, "headers": {"inner": TYPE}, "options": None},
    "Rust, link": {**RUST, "options": {"link": TARGET, "max_chunk_size": None}},
    ".NET": {**BODY, "description": None, "headers": TYPE, "options": OPTIONS},
    ".NET, link": {"description": None, "digest": None, "options": {"link": TARGET}},
}


def store(bucket: str, name: str, form: str) -> None:
    """Leaves only this object in the bucket."""
    client.api("STREAM.PURGE.OBJ_" + bucket)
    if not form.endswith("link"):
        for start, end in itertools.pairwise(CUTS):
            client.put(f"$O.{bucket}.C.{bucket}", CONTENT[start:end])
    encode = base64.b64encode if form.split(",")[0] == "Java" else base64.urlsafe_b64encode
    nuid = {} if form == "JavaScript, link" else {"nuid": bucket}
    client.put(f"$O.{bucket}.M.{encode(name.encode()).decode()}", {"name": name, "bucket": bucket, **nuid, **FORMS[form]})


with Server(JETSTREAM + API) as server:
    client, copy, name = Worker(server, {}), Path(server.dir, "copy"), "ab?/日本語.txt"
    path = "objects/files/" + quote(name)
    for bucket in ("files", "other"):
        client.stream("OBJ_" + bucket, subjects=[f"$O.{bucket}.C.>", f"$O.{bucket}.M.>"], allow_rollup_hdrs=True, allow_direct=True)
    store("other", "target", "Go and C")
    for form in FORMS:
        store("files", name, form)
        status, answer = curl(server.ws, path, "-i")
        check(f"{form}: read with its type", answer.endswith(CONTENT) and b"\ncontent-type: text/csv" in answer.lower(), status)
        for have in (1100, 2100, 3000):
            copy.write_bytes(CONTENT[:have])
            status = curl(server.ws, path, "-C", "-", "-o", str(copy))[0]
            check(f"{form}: resumed at {have}", status == (416 if have == len(CONTENT) else 206) and copy.read_bytes() == CONTENT, status)
        tag = b"".join(re.findall(rb"(?i)\netag: (\S+)", answer)).decode()
        status = curl(server.ws, path, "-X", "PUT", "-d", "new", "-H", "If-Match: " + tag)[0]
        check(f"{form}: replaced by its ETag", status == 200 and curl(server.ws, path)[1] == b"new" and client.state("OBJ_files")["messages"] == 2, status)
        store("files", name, form)
        status = curl(server.ws, path, "-X", "DELETE")[0]
        check(f"{form}: deleted", status == 204 and curl(server.ws, path)[0] == 404 and client.state("OBJ_files")["messages"] == 1, status)
    check("the target of the links is whole", curl(server.ws, "objects/other/target") == (200, CONTENT))
done()
