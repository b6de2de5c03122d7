"""With isolate_leafnode_interest, one leaf node gets no messages of another, even if a client of the hub subscribes to them too."""
# case: gate=release seconds=10 cpu=8

from edge_lib import client, crosses
from peer import Client, Server, check, done

PLAIN = 'listen: "127.0.0.1:@PORT@"\n'


def leaf(hub: Server, name: str) -> Server:
    return Server(PLAIN + f'server_name: {name}\nleafnodes {{ remotes: [{{ url: "nats://127.0.0.1:{hub.ws}" }}] }}')


with Server(PLAIN + 'server_name: hub\nleafnodes { listen: "127.0.0.1:@WS@", isolate_leafnode_interest: true }\n') as hub, \
        leaf(hub, "north") as north, leaf(hub, "south") as south:
    top, sender, other = client(hub), client(north), client(south)
    top.sub("news", 1)
    top.sub("jobs", 2)
    other.sub("news", 1)
    other.sub("jobs", 2, "workers")
    other.sub("local", 3)
    assert crosses(top, other, "down", 20) and crosses(sender, top, "up", 20)
    for subject in ("news", "jobs", "local"):
        sender.pub(subject, "x")

    def heard(receiver: Client) -> list[str]:
        return [each["subject"] for each in receiver.within(2) if each.get("sid") in ("1", "2", "3")]

    check("the hub hears one leaf node", (seen := heard(top)) == ["news", "jobs"], seen)
    check("the other leaf node hears nothing", not (seen := heard(other)), seen)
done()
