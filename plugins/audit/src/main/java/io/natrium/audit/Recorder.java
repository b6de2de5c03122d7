package io.natrium.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.audit.AuditOptions.Category;
import io.natrium.spi.audit.Actor;
import io.natrium.spi.audit.AuditEvent;
import io.natrium.spi.audit.AuditObserver;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.Message;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Decides which events and requests become records. Thread: any. */
final class Recorder implements AuditObserver {

  /** The requests of the system account that change something. */
  private static final Pattern COMMAND =
      Pattern.compile(
          "\\$SYS\\.REQ\\.(?:SERVER\\.([^.]{1,64})\\.(RELOAD|KICK|LDM|PLUGIN\\.(?:UN|RE)?LOAD)"
              + "|(?:ACCOUNT\\.([^.]{1,64})\\.)?(CLAIMS\\.(?:UPDATE|DELETE)))");

  private static final Pattern PLUGIN_NAME = Pattern.compile("[\\w.+-]{1,128}");
  private static final int MAX_COMMAND_BYTES = 1_024;

  private final Supplier<AuditOptions> options;
  private final String systemAccount;
  private final RecordFormat format;
  private final Backlog backlog;
  private final EventSums logins;
  private final EventSums refusedLogins;
  private final EventSums refusals;
  private final EventSums failures;
  private final ReadSums reads;
  private final long absentSince;
  private volatile AuditOptions current;
  private volatile long intervalStart;

  /**
   * Makes a recorder.
   *
   * @param absentSince when the former observer has left
   */
  Recorder(
      PluginContext context,
      Supplier<AuditOptions> options,
      RecordFormat format,
      Backlog backlog,
      long absentSince) {
    this.options = options;
    this.format = format;
    this.backlog = backlog;
    this.absentSince = absentSince;
    systemAccount = context.accounts().system();
    int maxKeys = Math.clamp(context.executors().maxHeap() >> 16, 256, 20_000);
    logins = new EventSums(format, backlog, maxKeys);
    refusedLogins = new EventSums(format, backlog, maxKeys / 4);
    refusals = new EventSums(format, backlog, maxKeys / 4);
    failures = new EventSums(format, backlog, maxKeys / 2);
    reads = new ReadSums(format, backlog, maxKeys);
    current = options.get();
    intervalStart = format.now();
  }

  @Override
  public void onEvent(AuditEvent event) {
    Set<Category> wanted = options.get().events();
    switch (event.kind()) {
      case CHANGE -> {
        if (wanted.contains(Category.CHANGES) && !isOwnAttempt(event)) {
          recordChange(event);
        }
      }
      case LOGIN -> {
        if (wanted.contains(Category.LOGINS)) {
          logins.add(event);
        }
      }
      case REFUSAL -> {
        if (wanted.contains(Category.REFUSALS)) {
          (event.account().isEmpty() ? refusedLogins : refusals).add(event);
        }
      }
    }
  }

  /** An attempt that has changed nothing costs a client nothing, so its repeats are summed. */
  private void recordChange(AuditEvent event) {
    switch (event.outcome()) {
      case OK, UNKNOWN -> backlog.addChange(format.of(event, out -> {}));
      case FAILED, REFUSED -> failures.add(event);
    }
  }

  /** The writer repeats a failed creation of its stream for as long as it has records. */
  private boolean isOwnAttempt(AuditEvent event) {
    return event.actor().equals(Actor.SERVER) && event.account().equals(options.get().account());
  }

  @Override
  public void onRequest(Actor actor, String account, Message request) {
    AuditOptions now = current;
    if (account.equals(systemAccount)) {
      if (now.events().contains(Category.CHANGES)) {
        recordCommand(actor, request);
      }
    } else if (now.events().contains(Category.READS)) {
      reads.add(actor, account, request, account.equals(now.account()));
    }
  }

  /** The server that carries a command out does not learn its client, and records the outcome. */
  private void recordCommand(Actor actor, Message request) {
    var command = COMMAND.matcher(request.subject());
    if (!command.matches()) {
      return;
    }
    Map<String, String> details = new HashMap<>();
    String name = command.group(2) == null ? command.group(4) : command.group(2);
    if (command.group(1) != null) {
      details.put("server_id", command.group(1));
    }
    if (name.startsWith("PLUGIN.")) {
      pluginOf(request).ifPresent(plugin -> details.put("plugin", plugin));
    }
    backlog.addChange(
        format.of(
            "command",
            "command." + name.toLowerCase(Locale.ROOT),
            actor,
            Objects.requireNonNullElse(command.group(3), ""),
            details,
            out -> {}));
  }

  private static Optional<String> pluginOf(Message request) {
    if (request.payloadLength() > MAX_COMMAND_BYTES) {
      return Optional.empty();
    }
    try {
      JsonObject body = JsonObject.read(new String(request.payload(), UTF_8));
      return Optional.of(body.text("id", body.text("jar"))).filter(PLUGIN_NAME.asMatchPredicate());
    } catch (JsonException invalid) {
      return Optional.empty();
    }
  }

  @Override
  public void onMissed(long count) {
    backlog.lose(count, absentSince);
  }

  /** Follows the options, and ends an interval that is over. Thread: one at a time. */
  void tick() {
    current = options.get();
    long length = current.interval().toMillis();
    if (format.now() / length != intervalStart / length) {
      flush();
    }
  }

  /** Ends the interval now. */
  synchronized void flush() {
    long now = format.now();
    logins.flush();
    refusedLogins.flush();
    refusals.flush();
    failures.flush();
    reads.flush();
    intervalStart = now;
  }

  /** Each event before this time is in a record. */
  long intervalStart() {
    return intervalStart;
  }
}
