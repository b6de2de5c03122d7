"""A message in an entry that a snapshot replaces does not outlast its erasure."""
# case: gate=release seconds=75 cpu=35

import pathlib

from cluster_lib import Cluster, until
from peer import check, done

SECRET = b"a-secret-to-erase"
cluster = Cluster()
js = cluster.client("a")
js.stream("SECRET", subjects=["SECRET"], num_replicas=3)
assert js.whole("SECRET") and js.lead("a", "SECRET")
js.put("SECRET", "keeps the segment")


def copies():
    found = []
    for path in pathlib.Path(cluster.places["a"]["dir"], "store").rglob("*"):
        try:
            found += [path.name] if path.is_file() and SECRET in path.read_bytes() else []
        except FileNotFoundError:
            continue  # the server has deleted it meanwhile
    return found


cluster.kill("b", "c")
js.post("SECRET", SECRET)
assert until(lambda: bool(copies()), True, 5)
cluster.kill("a")
cluster.start("b", "c")
js = cluster.client("b")
js.api("STREAM.MSG.DELETE.SECRET", {"seq": js.put("SECRET", SECRET)["seq"]})
cluster.restart("b", "c")  # they keep no entries for the third server then
cluster.start("a")
check("no copy of the erased message is left", until(copies, [], 5) == [], copies())
done()
