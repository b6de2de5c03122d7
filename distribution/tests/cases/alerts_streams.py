"""The alerts on consumers, streams and storage limits fire alone, and clear."""
# case: gate=search seconds=110 cpu=14 needs=idle,prometheus

from alerts_lib import Prometheus, Single, must
from cluster_lib import SECOND
from peer import done

server = Single("""jetstream { store_dir: "@DIR@/store", max_file_store: 4MB }
accounts {
  APP { jetstream: enabled, users: [{user: app, password: p}] }
  SMALL { jetstream: {max_mem: 1MB, max_file: 0}, users: [{user: small, password: p}] }
}""")
js, small = server.client("app"), server.client("small")
must(js.stream("REPORTS"))
must(js.consumer("REPORTS", "hourly", metadata={"natrium.max_delay": "2h"}))
must(js.put("REPORTS"))  # waits throughout, and is no alert
must(js.stream("ORDERS", max_msgs=100))
must(js.consumer("ORDERS", "worker", ack_wait=300 * SECOND, metadata={"natrium.max_delay": "1s"}))
prometheus = Prometheus([server.http])

js.fill_stream("ORDERS", 10)
held = js.fetch("ORDERS", "worker", 1)[0]
js.drain("ORDERS", "worker")
prometheus.fires("one message is not acknowledged", "NatriumConsumerLate", consumer_name="worker")
js.ack(held)
prometheus.clear("it is acknowledged")

js.fill_stream("ORDERS", 10)
prometheus.fires("the worker is dead", "NatriumConsumerLate", consumer_name="worker")
js.fill_stream("ORDERS", 80)
prometheus.fires("its backlog nears max_msgs", "NatriumConsumerAtRisk", consumer_name="worker")
js.fill_stream("ORDERS", 50)
prometheus.fires("its backlog exceeds max_msgs", "NatriumConsumerMissedMessages", consumer_name="worker")
js.drain("ORDERS", "worker")
prometheus.clear("the worker is back")

for client, config, count, alert, labels in (
        (js, {}, 390, "NatriumStorageFilling", {}),
        (small, {"storage": "memory"}, 98, "NatriumAccountFilling", {"account": "SMALL"}),
        (js, {"discard": "new", "max_msgs": 20}, 19, "NatriumStreamFilling", {"stream_name": "FULL"})):
    must(client.stream("FULL", **config))
    client.fill_stream("FULL", count, 10_000)
    prometheus.fires("messages pile up", alert, **labels)
    must(client.api("STREAM.DELETE.FULL"))
    prometheus.clear("they are deleted")

must(js.stream("COPY", mirror={"name": "ORIGIN"}))
prometheus.fires("a mirror has no origin", "NatriumMirrorStalled", stream_name="COPY")
must(js.stream("ORIGIN"))
prometheus.clear("the origin is created")

must(js.stream("TINY", max_msg_size=10))
js.pub("TINY", "too long for this stream")
js.flush()
prometheus.fires("a message without a reply subject is rejected", "NatriumMessagesDropped", stream_name="TINY")
done()
