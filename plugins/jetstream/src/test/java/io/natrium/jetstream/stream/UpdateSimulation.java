package io.natrium.jetstream.stream;

import static io.natrium.jetstream.stream.StreamFixture.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConfiguredStreams;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.ServerLimits;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Gives two streams the same publishes, copies and updates. One runs on, and the other is restored
 * from a checkpoint after each step. No client may be able to tell them apart.
 */
final class UpdateSimulation implements ConfiguredStreams {

  /** The values that updates choose from, as JSON with single quotes. */
  static final Map<String, List<String>> FIELDS = new TreeMap<>();

  static {
    field("description", "'a'", "''");
    field("subjects", "['s.>']", "['s.>','t.>']");
    field("retention", "'limits'", "'interest'");
    field("max_consumers", "-1", "5");
    field("max_msgs", "-1", "-1", "12");
    field("max_bytes", "-1", "-1", "2000");
    field("max_age", "0", "0", "8000000000", "30000000000");
    field("max_msgs_per_subject", "-1", "1", "3");
    field("max_msg_size", "-1", "-1", "64");
    field("discard", "'old'", "'old'", "'new'");
    field("discard_new_per_subject", "false", "true");
    field("num_replicas", "1", "3");
    field("no_ack", "false", "false", "true");
    field("duplicate_window", "2000000000", "7000000000");
    field("placement", "null", "{'tags':['a']}");
    field("mirror", "null");
    field("sources", "null", "null", "[{'name':'O'}]");
    field("compression", "'none'", "'s2'");
    field("first_seq", "0");
    field("subject_transform", "null", "{'src':'s.want.*','dest':'s.want.x.{{wildcard(1)}}'}");
    field("republish", "null", "{'src':'s.>','dest':'again.>'}");
    field("allow_direct", "false", "true");
    field("mirror_direct", "false");
    field("sealed", "true");
    field("deny_delete", "true");
    field("deny_purge", "true");
    field("allow_rollup_hdrs", "false", "true");
    field("consumer_limits", "{}", "{'max_ack_pending':5}");
    field("allow_msg_ttl", "true");
    field("subject_delete_marker_ttl", "0", "3000000000");
    field("allow_atomic", "false", "true");
    field("allow_msg_schedules", "true");
    field("allow_batched", "false", "true");
    field("metadata", "{}", "{'a':'b'}");
  }

  private static final List<String> DECISIVE =
      List.of(
          "retention",
          "mirror",
          "allow_msg_schedules",
          "allow_msg_ttl",
          "subject_delete_marker_ttl");

  private static final List<String> SUBJECTS =
      List.of("s.want.1", "s.want.2", "s.other.1", "s.later.1", "s.later.2", "s.later.3");

  /** What has happened in this run, to show that the seeds reach it. */
  final Set<String> reached = new TreeSet<>();

  private final Random random;
  private final StreamRules rules =
      new StreamRules(ServerLimits.DEFAULT, AccountLimits.NONE, this, Optional.empty());
  private final StreamFixture origin =
      new StreamFixture(
          config -> config.allowMsgSchedules(true).allowRollupHdrs(true).allowMsgTtl(true));
  private final StreamFixture running;
  private final StreamFixture restored;
  private final StringBuilder history = new StringBuilder();
  private long copied;

  UpdateSimulation(long seed) {
    random = new Random(seed * 0x9E3779B97F4A7C15L);
    String start =
        pick(
            List.of(
                "'subjects':['s.>'],'allow_msg_schedules':true,'allow_rollup_hdrs':true",
                "'subjects':['s.>'],'retention':'workqueue'",
                "'subjects':['s.>']",
                "'mirror':{'name':'O'},'allow_rollup_hdrs':true",
                "'mirror':{'name':'O'}",
                "'sources':[{'name':'O'}]"));
    String storage = pick(List.of("file", "memory"));
    StreamConfig config =
        rules.create(config(json("{'name':'S','storage':'" + storage + "'," + start + "}")), false);
    history.append("seed ").append(seed).append(' ').append(start).append('\n');
    running = new StreamFixture(any -> config.toBuilder(), new Subscriber());
    restored = new StreamFixture(any -> config.toBuilder(), new Subscriber());
    running.client.showHeaders();
    restored.client.showHeaders();
  }

  private static void field(String name, String... values) {
    FIELDS.put(name, List.of(values));
  }

  private static Map<String, Object> json(String text) {
    return JsonObject.read(text.replace('\'', '"')).members();
  }

  private static StreamConfig config(Map<String, Object> fields) {
    return StreamConfigJson.read(
        new JsonFields(JsonObject.read(new JsonOut().tree(fields).text())));
  }

  @Override
  public List<String> names() {
    return running == null ? List.of() : List.of("S");
  }

  @Override
  public Optional<StreamConfig> config(String name) {
    return names().contains(name) ? Optional.of(running.stream.config()) : Optional.empty();
  }

  private <T> T pick(List<T> among) {
    return among.get(random.nextInt(among.size()));
  }

  void run(int steps) {
    for (int i = 0; i < steps; i++) {
      int choice = random.nextInt(20);
      if (choice < 9) {
        publish();
      } else if (choice < 14) {
        update();
      } else if (choice < 19) {
        // Never the very moment at which something is due: ages are known to a millisecond.
        long nanos = random.nextInt(1, 4) * SECOND + SECOND / 97;
        origin.pass(nanos);
        both("wait " + nanos / SECOND, it -> it.pass(nanos));
      } else {
        long sequence = running.stream.lastGiven() - random.nextInt(4);
        if (sequence > 0) {
          both(
              "delete " + sequence,
              it -> it.stream.changes().deleteMessage(sequence, false, 0, it.now));
        }
      }
      copy();
      restored.restart();
      both("restart", it -> {});
    }
  }

  private void publish() {
    String subject = pick(SUBJECTS);
    String[] headers =
        switch (random.nextInt(10)) {
          case 0, 1, 2 -> schedule();
          case 3 -> new String[] {"Nats-Scheduler", pick(SUBJECTS), "Nats-Schedule-Next", "purge"};
          case 4, 5 -> new String[] {"Nats-TTL", pick(List.of("2s", "5s", "never"))};
          case 6 -> new String[] {"Nats-Msg-Id", "id" + random.nextInt(3)};
          case 7 -> new String[] {"Nats-Rollup", "sub"};
          default -> new String[0];
        };
    StreamConfig config = running.stream.config();
    if (config.mirror().isPresent() || (!config.sources().isEmpty() && random.nextInt(4) > 0)) {
      history.append("origin ").append(subject).append(Arrays.toString(headers)).append('\n');
      origin.store(subject, headers);
    } else {
      both(subject + Arrays.toString(headers), it -> it.publish("r", subject, headers));
    }
  }

  private String[] schedule() {
    Instant at = Instant.ofEpochSecond(running.now / SECOND + random.nextInt(1, 25));
    String when = random.nextInt(3) == 0 ? "@every " + random.nextInt(3, 12) + "s" : "@at " + at;
    return new String[] {
      "Nats-Schedule", when, "Nats-Schedule-Target", pick(SUBJECTS.subList(0, 4))
    };
  }

  private void update() {
    JsonOut out = new JsonOut();
    StreamConfigJson.write(running.stream.config(), out);
    Map<String, Object> fields = new LinkedHashMap<>(JsonObject.read(out.text()).members());
    Map<String, Object> changes = new TreeMap<>();
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      String name = pick(random.nextInt(3) == 0 ? DECISIVE : List.copyOf(FIELDS.keySet()));
      // A seal cannot be undone, and leaves little to try.
      if (!name.equals("sealed") || random.nextInt(6) == 0) {
        changes.putAll(json("{'" + name + "':" + pick(FIELDS.get(name)) + "}"));
        if (name.equals("mirror") || name.equals("sources")) {
          changes.put("subjects", List.of("s.>"));
        }
      }
    }
    fields.putAll(changes);
    StreamConfig changed;
    try {
      changed = rules.update("S", config(fields), false);
    } catch (ApiException refused) {
      history.append("refused ").append(changes).append(refused.getMessage()).append('\n');
      return;
    }
    reached.addAll(changes.keySet());
    both("update " + changes, it -> it.stream.changes().update(changed, 0, it.now));
  }

  private void copy() {
    StreamConfig config = running.stream.config();
    Record record = new Record();
    while (copied < origin.stream.lastGiven()) {
      if (origin.stream.messages().readBlocking(++copied, record) != ReadResult.FOUND) {
        continue;
      }
      Message message = record.message();
      if (config.mirror().isPresent()) {
        both(
            "mirror " + copied,
            it -> it.stream.copying().mirror(message, copied, record.time(), it.now));
      } else if (!config.sources().isEmpty()) {
        both("source " + copied, it -> it.stream.copying().source(message, it.now));
      }
    }
  }

  private void both(String what, Consumer<StreamFixture> step) {
    history.append(what).append('\n');
    assertEquals(outcome(running, step), outcome(restored, step), history::toString);
  }

  private String outcome(StreamFixture it, Consumer<StreamFixture> step) {
    step.accept(it);
    it.log.store();
    it.pass(0);
    if (it.stream.config().retention() == Retention.INTEREST) {
      acknowledgeSome(it);
    }
    List<String> lines = new ArrayList<>();
    Record record = new Record();
    for (long at = 1; at <= it.stream.lastGiven(); at++) {
      if (it.stream.messages().readBlocking(at, record) == ReadResult.FOUND) {
        Message message = record.message();
        String headers = message.headerLength() == 0 ? "" : new String(message.headers(), UTF_8);
        lines.add(at + " " + message.subject() + " " + headers.replace("\r\n", " "));
        if (headers.contains("Nats-Marker-Reason")) {
          reached.add("marker");
        } else if (headers.contains("Nats-Schedule-Next: 2")) {
          reached.add("repetition");
        }
      }
    }
    String visible = it.messages();
    if (lines.size() > visible.split(" ").length) {
      reached.add("withheld");
    }
    Collections.addAll(
        lines, "last " + it.stream.lastGiven(), "for consumers " + visible, "sent " + it.answer());
    return String.join("\n", lines);
  }

  /** Consumers are done with all but the last three messages, whichever they were given. */
  private static void acknowledgeSome(StreamFixture it) {
    for (long at = it.stream.messages().firstSequence(); at < it.stream.lastGiven() - 2; at++) {
      if (it.stream.messages().queries().mayContain(at)) {
        it.stream.messages().queries().settled(at);
      }
    }
    it.stream.writeSettled(it.now);
    it.log.store();
    it.pass(0);
  }

  /** A consumer of {@code s.want.>}. */
  private static final class Subscriber extends NoConsumers implements StreamListener {
    @Override
    public StreamListener add(HostedStream stream) {
      return this;
    }

    @Override
    public boolean wants(Record message) {
      return message.message().subject().startsWith("s.want.");
    }

    @Override
    public void onStored(Record message) {}

    @Override
    public void onRemoved(Record message) {}

    @Override
    public void onPurged() {}
  }
}
