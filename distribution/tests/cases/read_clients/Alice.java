import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.KeyValueEntry;
import io.nats.client.api.KeyValueWatcher;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Alice's keys through the Java client. Argument: URL. */
public final class Alice {

  private static final String KEY = "alice.java";
  private static final String SUBJECT = "$KV.profiles." + KEY;
  private static final Duration WAIT = Duration.ofSeconds(10);

  public static void main(String[] args) throws Exception {
    Options options =
        Options.builder()
            .server(args[0])
            .inboxPrefix("_INBOX_alice")
            .connectionTimeout(WAIT)
            .build();
    try (Connection connection = Nats.connect(options)) {
      KeyValue bucket = connection.keyValue("profiles");
      long revision = bucket.update(KEY, "Oslo", bucket.create(KEY, new byte[1]));
      same("Oslo", bucket.get(KEY).getValueAsString());
      same("Oslo", bucket.get(KEY, revision).getValueAsString());
      same(1, bucket.history(KEY).size());
      same(List.of(KEY), bucket.keys("alice.>"));
      CompletableFuture<String> seen = new CompletableFuture<>();
      bucket.watch(
          KEY,
          new KeyValueWatcher() {
            @Override
            public void watch(KeyValueEntry entry) {
              seen.complete(entry.getValueAsString());
            }

            @Override
            public void endOfData() {}
          });
      same("Oslo", seen.get(WAIT.toSeconds(), TimeUnit.SECONDS));
      connection
          .getStreamContext("KV_profiles")
          .createOrUpdateConsumer(ConsumerConfiguration.builder().filterSubject(SUBJECT).build())
          .next(WAIT)
          .ackSync(WAIT);
      connection
          .jetStream()
          .subscribe(SUBJECT, PullSubscribeOptions.builder().durable("java").build())
          .fetch(1, WAIT)
          .get(0)
          .ackSync(WAIT);
      try {
        throw new AssertionError("read " + bucket.get("bob.city"));
      } catch (JetStreamApiException refusal) {
        same(403, refusal.getErrorCode());
      }
      bucket.delete(KEY);
      bucket.purge(KEY);
    }
  }

  private static void same(Object wanted, Object seen) {
    if (!wanted.equals(seen)) {
      throw new AssertionError(seen + " is not " + wanted);
    }
  }
}
