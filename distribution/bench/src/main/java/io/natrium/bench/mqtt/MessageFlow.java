package io.natrium.bench.mqtt;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One publisher that stays a window of messages ahead of its subscribers. */
record MessageFlow(int subscribers, int qos, boolean stored, double warm, double time)
    implements Mode {
  private static final byte[] TOPIC = "plant/line/sensor".getBytes(US_ASCII);
  private static final int ROOM = 1 << 16;
  private static final int BATCH = 250;
  private static final int WINDOW = 1000;

  @Override
  public Map<String, Long> run(Broker broker) throws IOException {
    List<Device> receivers = new ArrayList<>();
    try (Device publisher = new Device(broker.port(), "publisher", false, ROOM)) {
      publisher.await(Device.CONNACK, 0);
      for (int i = 0; i < subscribers; i++) {
        Device device = new Device(broker.port(), "subscriber" + i, stored, ROOM);
        receivers.add(device);
        device.await(Device.CONNACK, 0);
        device.subscribe(List.of(TOPIC), qos);
        device.await(Device.SUBACK, qos);
      }
      flow(publisher, receivers, warm);
      double cpu = broker.process().cpuSeconds();
      long begun = System.nanoTime();
      double deliveries = (double) flow(publisher, receivers, time) * subscribers;
      return Map.of(
          "deliveries_per_s",
          Math.round(deliveries * 1e9 / (System.nanoTime() - begun)),
          "cpu_ns_per_delivery",
          Math.round((broker.process().cpuSeconds() - cpu) * 1e9 / deliveries));
    } finally {
      Devices.close(receivers);
    }
  }

  /** Publishes for some seconds, waits for the rest, and gives the number of messages. */
  private long flow(Device publisher, List<Device> receivers, double seconds) throws IOException {
    long end = System.nanoTime() + (long) (seconds * 1e9);
    long sent = 0;
    long received = 0;
    do {
      if (sent == 0 || System.nanoTime() < end) {
        while (sent < received + WINDOW) {
          publisher.publish(TOPIC, qos, sent++);
        }
        publisher.flush();
      }
      for (Device each : receivers) {
        for (int i = 0; i < BATCH; i++) {
          each.receive(received + i);
        }
        each.flush();
      }
      for (int i = 0; qos > 0 && i < BATCH; i++) {
        publisher.await(Device.PUBACK);
      }
      received += BATCH;
    } while (received < sent);
    return sent;
  }
}
