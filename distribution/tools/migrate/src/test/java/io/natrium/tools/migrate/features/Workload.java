package io.natrium.tools.migrate.features;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.tools.migrate.api.Json;
import io.natrium.tools.migrate.features.Plan.Time;
import io.natrium.tools.migrate.features.Plan.Use;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One round of what an application does with the stream of a plan. It does the same at every site
 * that gives the same answers, and notes those. Owner: one thread.
 */
final class Workload {
  private static final String STREAM =
      "'name':'%S','subjects':['%S.>'],'duplicate_window':1800000000000";
  private static final String CONSUMER =
      "'name':'%1$s','durable_name':'%1$s','ack_policy':'explicit','ack_wait':3600000000000";
  private static final Pattern ID = Pattern.compile("Nats-Msg-Id: \\S+");

  private final Site site;
  private final Plan plan;
  private final String name;
  private final int round;
  private final Random random;
  private final Contents answers;
  private final boolean finishesInOrder;
  private final List<List<Use>> all = new ArrayList<>();
  private final List<List<Use>> atFirst = new ArrayList<>();
  private JsonObject config = Json.EMPTY;
  private String refusal = "";
  private int steps;

  /**
   * Prepares a round.
   *
   * @param finishesInOrder whether workers acknowledge each message before they take the next
   */
  Workload(Site site, Plan plan, int round, boolean finishesInOrder, Contents answers) {
    this.site = site;
    this.plan = plan;
    this.round = round;
    this.finishesInOrder = finishesInOrder;
    this.answers = answers;
    name = plan.name();
    random = new Random(plan.seed() + round);
  }

  /** Creates the stream and its consumers, and uses them. */
  void build() {
    for (String neighbor : plan.neighbors()) {
      site.api(
          "STREAM.CREATE." + neighbor,
          "{'name':'%1$s','subjects':['%1$s.>'],'allow_direct':true}".formatted(neighbor));
    }
    all.add(plan.stream());
    all.addAll(plan.consumers());
    for (int at = 0; at < all.size(); at++) {
      atFirst.add(create(at, all.get(at)));
      if (at == 0) {
        publishSome(4);
      }
    }
    publishSome(10);
    work();
  }

  /** Changes the features of the stream and its consumers, and adds messages. */
  void change() {
    for (int at = 0; at < all.size(); at++) {
      change(at, all.get(at), atFirst.get(at));
    }
    publishSome(3);
    if (site.info(name).object("config").object("metadata").has("natrium.local_bytes")) {
      Await.until(
          name + " has archived messages",
          () -> site.info(name).object("state").object("archive").number("chunks") > 0);
    }
  }

  /** Uses the stream and its consumers. */
  void probe() {
    config = site.info(name).object("config");
    publishSome(6);
    List<JsonObject> held = Contents.messages(site, name);
    Matcher id =
        ID.matcher(held.stream().map(each -> Contents.decoded(each, "hdrs")).toList() + "");
    if (id.find() && !config.flag("no_ack")) {
      publish(name + ".k1", "again", id.group());
    }
    if (config.flag("allow_direct") && !held.isEmpty()) {
      String get = "{\"seq\":" + held.get(0).number("seq") + '}';
      note("get", Site.text(site.send(Site.message("$JS.API.DIRECT.GET." + name, get)).payload()));
    }
    note("new consumer", configure(plan.consumers().size() + round, List.of(), List.of(), false));
    work();
  }

  /**
   * Creates the stream (0) or a consumer with as many of its first features as the server takes.
   */
  private List<Use> create(int at, List<Use> uses) {
    List<Use> set = new ArrayList<>(uses.stream().filter(use -> use.time() != Time.LATER).toList());
    while (!configure(at, uses, set, false)) {
      if (set.isEmpty()) {
        assertTrue(at > 0, name + " cannot be created: " + refusal);
        break;
      }
      set.remove(set.size() - 1);
    }
    return set;
  }

  private void change(int at, List<Use> uses, List<Use> first) {
    List<Use> set = first;
    for (Use use : uses) {
      List<Use> next = new ArrayList<>(set);
      boolean differs =
          use.time() == Time.LATER ? next.add(use) : use.time() == Time.EARLIER && next.remove(use);
      if (differs && configure(at, uses, next, true)) {
        set = next;
      }
    }
  }

  private boolean configure(int at, List<Use> uses, List<Use> set, boolean exists) {
    if (at > 0) {
      Map<String, Object> consumer = plan.config(CONSUMER.formatted("c" + at), uses, set);
      consumer.computeIfPresent("deliver_subject", (field, subject) -> subject + "." + at);
      Map<String, Object> request =
          Map.of("stream_name", name, "config", consumer, "action", exists ? "update" : "create");
      return !site.ask("CONSUMER.CREATE." + name + ".c" + at, request).has("error");
    }
    Map<String, Object> stream = plan.config(STREAM, uses, set);
    if (!site.isCluster()
        && stream.remove("num_replicas") != null
        && stream.containsKey("persist_mode")) {
      return false; // as in a cluster
    }
    JsonObject answer = site.ask((exists ? "STREAM.UPDATE." : "STREAM.CREATE.") + name, stream);
    refusal = answer.object("error").text("description");
    return !answer.has("error");
  }

  private void publishSome(int count) {
    config = site.info(name).object("config");
    for (int i = 0; i < count; i++) {
      String key = ".k" + random.nextInt(3);
      String value = round + "-" + steps + "x".repeat(random.nextInt(4) == 0 ? 400 : 4);
      int kind = random.nextInt(10);
      if (plan.isBucket()) {
        put("object" + random.nextInt(2), value);
      } else if (config.has("mirror") || config.has("sources")) {
        long before = lastSequence(name);
        publish(name + "_UP" + key, value);
        Await.until(name + " gets a message", () -> value.equals(lastValue(name)));
        note("new messages", lastSequence(name) - before);
      } else if (config.flag("no_ack")) {
        site.client().publish(Site.message(name + key, value));
        Await.until(name + " gets a message", () -> value.equals(lastValue(name)));
        note("sequence", lastSequence(name));
      } else if (config.flag("allow_msg_counter") && kind < 8) {
        publish(name + key, "", "Nats-Incr: +" + kind);
      } else if (plan.stream().toString().contains("natrium.schema")) {
        write(name + key, '"' + value + '"', kind); // the long ones do not fit
      } else {
        write(name + key, value, kind);
      }
    }
  }

  /** Streams that lack the feature for a kind of message must refuse it alike. */
  private void write(String subject, String value, int kind) {
    String id = "id" + round + '-' + steps;
    if (kind == 0) {
      long sequence = Math.max(1, lastSequence(name) - random.nextInt(4));
      note("delete", site.ask("STREAM.MSG.DELETE." + name, Map.of("seq", sequence)));
    } else if (kind == 1) {
      note("purge", site.ask("STREAM.PURGE." + name, Map.of("filter", subject, "keep", 1)));
    } else if (kind == 2 || (kind == 3 && config.flag("allow_rollup_hdrs"))) {
      publish(subject, value, "Nats-Rollup: sub");
    } else if (kind < 6 && config.flag("allow_atomic")) {
      String batch = "Nats-Batch-Id: " + id;
      publish(subject, value, batch, "Nats-Batch-Sequence: 1");
      publish(name + ".k1", value, batch, "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: 1");
    } else if (kind < 7 && config.flag("allow_msg_schedules")) {
      publish(
          name + ".schedule" + kind,
          value,
          "Nats-Schedule: @at 2099-01-01T00:00:00Z",
          "Nats-Schedule-Target: " + subject);
    } else if (kind < 8 && config.flag("allow_msg_ttl")) {
      publish(subject, value, "Nats-TTL: " + (kind == 7 ? "never" : "1h"));
    } else if (kind == 8) {
      publish(subject, value, "Nats-Expected-Last-Sequence: " + lastSequence(name));
    } else {
      publish(subject, value, "Nats-Msg-Id: " + id, "Color: " + kind);
    }
  }

  /** Replaces an object as a client library does. */
  private void put(String object, String value) {
    String prefix = "$O." + plan.bucket();
    String meta = prefix + ".M." + Base64.getUrlEncoder().encodeToString(object.getBytes(UTF_8));
    JsonObject former = site.ask("STREAM.MSG.GET." + name, Map.of("last_by_subj", meta));
    String nuid = "N" + round + "x" + steps;
    publish(prefix + ".C." + nuid, value);
    String info =
        "{'name':'%s','bucket':'%s','nuid':'%s','size':%d,'chunks':1}"
            .formatted(object, plan.bucket(), nuid, value.length());
    publish(meta, info.replace('\'', '"'), "Nats-Rollup: sub");
    if (former.has("message")) {
      String old = JsonObject.read(Contents.decoded(former.object("message"), "data")).text("nuid");
      note("purge", site.ask("STREAM.PURGE." + name, Map.of("filter", prefix + ".C." + old)));
    }
  }

  private void publish(String subject, String value, String... headers) {
    if (config.object("metadata").has("natrium.incomplete")) {
      note("is open", site.client().hasInterest(subject));
      return;
    }
    String[] answer = {""};
    // A server may need a moment to find a schema whose bucket has just been restored.
    Await.until(
        name + " has its schema",
        () -> {
          answer[0] = Site.text(site.send(Site.message(subject, value, headers)).payload());
          return !answer[0].contains("cannot be checked");
        });
    JsonObject ack = answer[0].isEmpty() ? Json.EMPTY : JsonObject.read(answer[0]);
    note("publish", ack);
    if (config.has("republish") && ack.number("seq") > 0 && !ack.flag("duplicate")) {
      Await.until(name + " republishes", () -> value.equals(lastValue(name + "_DOWN")));
    }
  }

  private long lastSequence(String stream) {
    return site.info(stream).object("state").number("last_seq");
  }

  private String lastValue(String stream) {
    JsonObject answer = site.ask("STREAM.MSG.GET." + stream, Map.of("last_by_subj", ">"));
    return Contents.decoded(answer.object("message"), "data");
  }

  private void work() {
    for (JsonObject consumer : site.consumers(name)) {
      if (consumer.object("config").has("deliver_subject")) {
        receive(consumer);
      } else if (consumer.object("config").object("metadata").has("natrium.order_by")) {
        drain(consumer);
      } else {
        pull(consumer);
      }
    }
  }

  private void pull(JsonObject consumer) {
    JsonObject options = consumer.object("config");
    String path = name + '.' + consumer.text("name");
    boolean isPaced = options.text("replay_policy").equals("original");
    String request =
        (isPaced ? "{\"batch\":1" : "{\"batch\":1,\"no_wait\":true")
            + (options.has("priority_groups") ? ",\"group\":\"g\"}" : "}");
    for (int i = 0; i < Math.min(isPaced ? 1 : 3, consumer.number("num_pending")); i++) {
      if (isAtLimit(path, options)) {
        note(path, "waits for acknowledgements");
        return;
      }
      if (options.text("priority_policy").equals("pinned_client")) {
        site.api("CONSUMER.UNPIN." + path, "{'group':'g'}");
      }
      Message message = site.pull(path, request);
      if (message.reply() == null) {
        note(path, Site.text(message.headers()).lines().findFirst());
        return;
      }
      finish(path, options, message);
    }
  }

  /**
   * Takes all that an ordered consumer gives, because only the order within a key is promised. The
   * first message of its life stays in flight, so that it holds those of its key.
   */
  private void drain(JsonObject consumer) {
    JsonObject options = consumer.object("config");
    String path = name + '.' + consumer.text("name");
    String group = options.has("priority_groups") ? ",\"group\":\"g\"" : "";
    Map<String, List<Long>> byKey = new TreeMap<>();
    boolean keeps = !finishesInOrder && consumer.object("delivered").number("consumer_seq") == 0;
    while (!isAtLimit(path, options)) {
      Message message = site.pull(path, "{\"batch\":1,\"no_wait\":true" + group + '}');
      if (message.reply() == null) {
        break;
      }
      String key = message.subject();
      if (options.object("metadata").text("natrium.order_by").startsWith("token")) {
        key = key.split("\\.", -1)[1];
      }
      byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(numbers(message).get(1));
      if (!keeps) {
        site.send(Site.message(message.reply(), "+ACK"));
      }
      keeps = false;
    }
    note(path, byKey);
  }

  /** Whether a pull would wait for acknowledgements, even with no_wait. */
  private boolean isAtLimit(String path, JsonObject options) {
    return options.number("max_ack_pending") == 2
        && site.api("CONSUMER.INFO." + path, "").number("num_ack_pending") >= 2;
  }

  /** The deliveries, both sequences, the time, and the number of messages that are left. */
  private static List<Long> numbers(Message message) {
    List<String> tokens = List.of(message.reply().split("\\."));
    return tokens.stream().skip(tokens.size() - 5).map(Long::valueOf).toList();
  }

  private void receive(JsonObject consumer) {
    JsonObject options = consumer.object("config");
    String path = name + '.' + consumer.text("name");
    Queue<Message> received = new ConcurrentLinkedQueue<>();
    var subscription =
        site.client()
            .subscribe(
                options.text("deliver_subject"),
                options.text("deliver_group", null),
                message -> received.add(message.copy()));
    Await.until(path + " delivers", () -> received.size() >= consumer.number("num_pending"));
    awaitConsumer(path, info -> info.flag("push_bound"));
    site.client().unsubscribe(subscription);
    awaitConsumer(path, info -> !info.flag("push_bound"));
    received.forEach(message -> finish(path, options, message));
  }

  private void awaitConsumer(String path, Predicate<JsonObject> condition) {
    Await.until(path + " has settled", () -> condition.test(site.api("CONSUMER.INFO." + path, "")));
  }

  /** Acknowledges a message, gives it up, or keeps it. */
  private void finish(String path, JsonObject options, Message message) {
    String headers = Site.text(message.headers()).replaceAll("Nats-Pin-Id: \\S+", "pinned");
    note(path, List.of(numbers(message), message.subject(), headers, Site.text(message.payload())));
    int kind = random.nextInt(4);
    String policy = options.text("ack_policy");
    // With the policy "all", a switch reports what is in flight, and delivers it again at once.
    if (policy.equals("none") || (kind == 0 && policy.equals("explicit") && !finishesInOrder)) {
      return;
    }
    if (kind < 3 && options.object("metadata").has("natrium.dead_letter")) {
      long before = lastSequence(name + "_DEAD");
      long pending = site.api("CONSUMER.INFO." + path, "").number("num_ack_pending");
      site.send(Site.message(message.reply(), "+TERM"));
      Await.until(path + " has a dead letter", () -> lastSequence(name + "_DEAD") > before);
      awaitConsumer(path, info -> info.number("num_ack_pending") < pending);
    } else {
      site.send(Site.message(message.reply(), "+ACK"));
    }
  }

  private void note(String what, Object answer) {
    Object shown =
        answer instanceof JsonObject json && json.has("error")
            ? "error " + json.object("error").number("err_code")
            : answer;
    answers.put("%s answer %03d".formatted(name, steps++), what + ' ' + shown);
  }
}
