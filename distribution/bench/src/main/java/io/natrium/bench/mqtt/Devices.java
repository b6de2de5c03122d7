package io.natrium.bench.mqtt;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Many devices, each with topics of its own.
 *
 * @param stored whether they have stored sessions and QoS 1, or clean ones and QoS 0
 */
record Devices(int count, int subscriptions, boolean stored) {
  /** So many devices come at a time; the listen backlog of mosquitto is 100. */
  private static final int WAVE = 100;

  private static final int ROOM = 512;
  private static final int RECONNECTS = 40;

  /** Brokers slow down a client that comes back before they have seen it go. */
  private static final long PAUSE_NANOS = 300_000_000;

  /** Measures the memory of the broker while all are connected. */
  Map<String, Long> stayConnected(Broker broker) throws IOException {
    List<Device> all = new ArrayList<>();
    try {
      long begun = System.nanoTime();
      for (int from = 0; from < count; from += WAVE) {
        all.addAll(subscribed(broker, from));
      }
      long millis = millisSince(begun);
      publishToEach(broker);
      receive(all, 0);
      return Map.of(
          "subscribe_ms", millis, "resident_mb", Math.round(broker.process().residentMegabytes()));
    } finally {
      close(all);
    }
  }

  /**
   * Measures how long it takes until all are back that lost their connections together: the first
   * time, and the median of the later half of many more.
   */
  Map<String, Long> reconnect(Broker broker) throws IOException {
    stayConnected(broker);
    long[] millis = new long[RECONNECTS];
    double cpu = 0;
    for (int i = 0; i < RECONNECTS; i++) {
      cpu = i == RECONNECTS / 2 ? broker.process().cpuSeconds() : cpu;
      long begun = System.nanoTime();
      List<Device> back = connected(broker, 0, count);
      millis[i] = millisSince(begun);
      close(back);
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    Arrays.sort(millis, RECONNECTS / 2, RECONNECTS);
    return Map.of(
        "all_in_ms",
        millis[0],
        "warm_ms",
        millis[RECONNECTS * 3 / 4],
        "warm_cpu_ms",
        Math.round((broker.process().cpuSeconds() - cpu) * 1000 / (RECONNECTS / 2)));
  }

  /** All subscribe and leave, get a message while they are away, and come back for it. */
  Map<String, Long> comeAndGo(Broker broker) throws IOException {
    long begun = System.nanoTime();
    for (int from = 0; from < count; from += WAVE) {
      close(subscribed(broker, from));
    }
    long subscribed = millisSince(begun);
    publishToEach(broker);
    long published = millisSince(begun);
    for (int from = 0; from < count; from += WAVE) {
      List<Device> wave = connected(broker, from, WAVE);
      receive(wave, from);
      close(wave);
    }
    return Map.of(
        "subscribe_ms",
        subscribed,
        "publish_ms",
        published - subscribed,
        "return_ms",
        millisSince(begun) - published,
        "cpu_ms",
        Math.round(broker.process().cpuSeconds() * 1000),
        "resident_mb",
        Math.round(broker.process().residentMegabytes()));
  }

  private List<Device> connected(Broker broker, int from, int many) throws IOException {
    List<Device> devices = new ArrayList<>();
    for (int i = from; i < from + many; i++) {
      devices.add(new Device(broker.port(), "device" + i, stored, ROOM));
    }
    for (Device each : devices) {
      each.await(Device.CONNACK, 0);
    }
    return devices;
  }

  private List<Device> subscribed(Broker broker, int from) throws IOException {
    int qos = stored ? 1 : 0;
    List<Device> wave = connected(broker, from, WAVE);
    for (int i = 0; i < WAVE; i++) {
      int device = from + i;
      wave.get(i)
          .subscribe(
              IntStream.range(0, subscriptions).mapToObj(each -> topic(device, each)).toList(),
              qos);
    }
    for (Device each : wave) {
      each.await(Device.SUBACK, qos);
    }
    return wave;
  }

  private void publishToEach(Broker broker) throws IOException {
    try (Device publisher = new Device(broker.port(), "publisher", false, WAVE * ROOM)) {
      publisher.await(Device.CONNACK, 0);
      for (int from = 0; from < count; from += WAVE) {
        for (int i = from; i < from + WAVE; i++) {
          publisher.publish(topic(i, 0), 1, i);
        }
        for (int i = 0; i < WAVE; i++) {
          publisher.await(Device.PUBACK);
        }
      }
    }
  }

  private static void receive(List<Device> devices, long from) throws IOException {
    for (int i = 0; i < devices.size(); i++) {
      devices.get(i).receive(from + i);
      devices.get(i).flush();
    }
  }

  private static byte[] topic(int device, int number) {
    return ("devices/" + device + "/command" + number).getBytes(US_ASCII);
  }

  private static long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
  }

  static void close(List<Device> devices) throws IOException {
    for (Device each : devices) {
      each.close();
    }
  }
}
