import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.FetchConsumeOptions;
import io.nats.client.FetchConsumer;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;

/** Workers of the Java client; see order_workers.go. Arguments: servers, consumer, workers, log. */
public final class Worker {

  private Worker() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    OutputStream log = new FileOutputStream(args[3], true);
    Options options =
        Options.builder()
            .servers(args[0].split(","))
            .maxReconnects(-1)
            .reconnectWait(Duration.ofMillis(250))
            .build();
    for (int i = 0; i < Integer.parseInt(args[2]); i++) {
      Connection connection = Nats.connectReconnectOnConnect(options);
      Executors.newSingleThreadExecutor().submit(() -> work(connection, args[1], log));
    }
  }

  private static Void work(Connection connection, String name, OutputStream log)
      throws InterruptedException {
    ConsumerContext consumer = null;
    while (true) {
      try {
        consumer = consumer == null ? connection.getConsumerContext("JOBS", name) : consumer;
        int batch = 1 + ThreadLocalRandom.current().nextInt(10);
        FetchConsumer fetch =
            consumer.fetch(
                FetchConsumeOptions.builder().maxMessages(batch).expiresIn(1000).build());
        for (Message each = fetch.nextMessage(); each != null; each = fetch.nextMessage()) {
          process(each, log);
        }
      } catch (Exception e) {
        System.err.println(e);
        Thread.sleep(100);
      }
    }
  }

  private static void process(Message message, OutputStream log)
      throws IOException, InterruptedException {
    long start = now();
    Thread.sleep(ThreadLocalRandom.current().nextInt(3));
    int roll = ThreadLocalRandom.current().nextInt(40);
    int index = Integer.parseInt(new String(message.getData(), UTF_8));
    String verdict = roll < 2 ? "nak" : "ack";
    String line = "%s %d %d %d %s\n".formatted(message.getSubject(), index, start, now(), verdict);
    log.write(line.getBytes(UTF_8));
    switch (roll) {
      case 0 -> message.nak();
      case 1 -> message.nakWithDelay(50);
      default -> message.ack();
    }
  }

  private static long now() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }
}
