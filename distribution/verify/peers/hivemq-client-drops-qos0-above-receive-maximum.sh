#!/usr/bin/env bash
# A small receive maximum makes the HiveMQ client for Java throw away QoS 0 messages.
#
# Seen with HiveMQ MQTT client 1.4.2 and mosquitto 2.0.11 (Debian 12): 200 QoS 0 messages are published in one burst, the
# reader takes 5 ms for each. With the default receive maximum it gets all 200. With a receive maximum of 10 it gets about
# 12 through receive(), and 138 through a callback, in front of which 128 more are buffered.
# In MQTT 5 the receive maximum limits unacknowledged QoS 1 and 2 messages only. The client also takes it as the size of
# its queue for QoS 0 and drops what comes while that queue is full; the only sign is a line in its log.
#
# What it means: who lowers the receive maximum to slow down a queue of QoS 1 jobs loses telemetry on the same connection,
# and it looks like a broker that loses messages. Keep the default there, or hand slow work to a queue of your own.
#
# Needs bash, Java 17, Maven, Python 3 and mosquitto (apt install mosquitto). Exit status 0: still so.
set -euo pipefail
PATH=$PATH:/usr/sbin

dir=$(mktemp -d)
broker=
trap '[[ -z $broker ]] || { kill "$broker"; wait "$broker" || true; }; rm -rf "$dir"' EXIT
cd "$dir"

cat >pom.xml <<'XML'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>demo</groupId>
  <artifactId>demo</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>com.hivemq</groupId>
      <artifactId>hivemq-mqtt-client</artifactId>
      <version>1.4.2</version>
    </dependency>
  </dependencies>
</project>
XML
mvn --batch-mode --quiet -Dstyle.color=never dependency:copy-dependencies -DoutputDirectory=lib

cat >Burst.java <<'JAVA'
import static com.hivemq.client.mqtt.MqttGlobalPublishFilter.ALL;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Prints how many of 200 QoS 0 messages a slow reader gets, by receive maximum and way of reading. */
public class Burst {
    private static final int DEFAULT = 65_535;

    public static void main(String[] arguments) throws Exception {
        int port = Integer.parseInt(arguments[0]);
        System.out.printf(
                "receive %d %d callback %d %d%n",
                received(port, DEFAULT, false), received(port, 10, false),
                received(port, DEFAULT, true), received(port, 10, true));
        System.exit(0);
    }

    private static int received(int port, int receiveMaximum, boolean callback) throws Exception {
        Mqtt5BlockingClient reader = client(port);
        AtomicInteger count = new AtomicInteger();
        Mqtt5BlockingClient.Mqtt5Publishes publishes = null;
        if (callback) {
            reader.toAsync().publishes(ALL, message -> work(count));
        } else {
            publishes = reader.publishes(ALL);
        }
        reader.connectWith().restrictions().receiveMaximum(receiveMaximum).applyRestrictions().send();
        reader.subscribeWith().topicFilter("telemetry").qos(MqttQos.AT_MOST_ONCE).send();

        Mqtt5BlockingClient writer = client(port);
        writer.connect();
        CompletableFuture<?>[] sent = new CompletableFuture<?>[200];
        for (int i = 0; i < sent.length; i++) {
            sent[i] = writer.toAsync().publishWith().topic("telemetry").payload(new byte[10]).send();
        }
        CompletableFuture.allOf(sent).get();

        if (callback) {
            for (int before = -1; before != count.get(); Thread.sleep(2_000)) {
                before = count.get();
            }
        } else {
            while (publishes.receive(2, TimeUnit.SECONDS).isPresent()) {
                work(count);
            }
        }
        writer.disconnect();
        reader.disconnect();
        return count.get();
    }

    private static Mqtt5BlockingClient client(int port) {
        return Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildBlocking();
    }

    private static void work(AtomicInteger count) {
        try {
            Thread.sleep(5);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        count.incrementAndGet();
    }
}
JAVA

port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
mosquitto -p "$port" 2>broker.log &
broker=$!
for _ in {1..50}; do
    (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null && break
    sleep 0.1
done
grep -o -m 1 "mosquitto version [^ ]*" broker.log | head -n 1

read -r _ all some _ callback_all callback_some < <(java -cp "lib/*" Burst.java "$port")
echo "of 200 messages      default  receive maximum 10"
echo "read by receive()    $all      $some"
echo "read by a callback   $callback_all      $callback_some"

# Seen (the 12 varies a little):
# of 200 messages      default  receive maximum 10
# read by receive()    200      12
# read by a callback   200      138
((all == 200 && callback_all == 200 && some < 100 && callback_some < 200))
