package io.natrium.quotas;

import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Slows a client that is over a quota, and refuses its excess if it stays so. Thread: any. */
final class QuotaLimiter implements PublishLimiter {

  /** A client saves up tokens in this time, so that not each of its messages needs a timer. */
  private static final long SHORTEST_DELAY = TimeUnit.MILLISECONDS.toNanos(10);

  /** A client that keeps its rates for this long is slowed again before it is refused. */
  private static final long CALM = TimeUnit.SECONDS.toNanos(1);

  private static final Verdict UNMEASURED = Verdict.askAgainAfter(Duration.ofMillis(20));
  private static final Verdict LOOKING_UP = Verdict.askAgainAfter(Duration.ofMillis(2));

  /** A client that publishes. Owned by its loop, except for {@code busyUntil}. */
  private static final class Publisher {

    private final Tenant[] tenants;

    /** Whether the message that waits for its verdict is a deletion; null unless it was asked. */
    private CompletableFuture<Boolean> deletes;

    private long overSince;
    private long overUntil;
    private volatile long busyUntil;

    Publisher(Tenant[] tenants, long now) {
      this.tenants = tenants;
      this.overUntil = now - CALM;
      this.busyUntil = now;
    }
  }

  private final long slowFor;
  private final SubjectSet exempt;
  private final Tenants tenants;
  private final LongSupplier nanoTime;
  private final Map<Client, Publisher> publishers = new ConcurrentHashMap<>();

  QuotaLimiter(QuotaOptions options, Tenants tenants, LongSupplier nanoTime) {
    this.slowFor = options.slowFor().toNanos();
    this.exempt = new SubjectSet(options.exempt());
    this.tenants = tenants;
    this.nanoTime = nanoTime;
  }

  @Override
  public boolean limits(Client client) {
    return tenants.of(client, nanoTime.getAsLong()).length > 0;
  }

  @Override
  public Verdict admit(Client client, Message message) {
    if (exempt.matches(message)) {
      return Verdict.PASS;
    }
    long now = nanoTime.getAsLong();
    Publisher publisher = publishers.get(client);
    if (publisher == null) {
      publisher = new Publisher(tenants.of(client, now), now);
      publishers.put(client, publisher);
    }
    Verdict verdict = judge(publisher, message, now);
    if (!verdict.undecided()) {
      publisher.deletes = null;
    }
    publisher.busyUntil = now + verdict.delay().toNanos();
    return verdict;
  }

  /** A message that one tenant refuses costs the others nothing. */
  private Verdict judge(Publisher publisher, Message message, long now) {
    int size = message.headerLength() + message.payloadLength();
    Recovery kind = Recovery.of(message);
    boolean isExempt = true;
    for (Tenant tenant : publisher.tenants) {
      isExempt &= tenant.exempts(kind, message, size, now);
    }
    if (isExempt) {
      return Verdict.PASS;
    }
    for (Tenant tenant : publisher.tenants) {
      if (kind == Recovery.NONE && tenant.storage().awaitsRestored(now)) {
        return UNMEASURED;
      }
      if (tenant.storage().refuses(message)) {
        if (publisher.deletes == null) {
          publisher.deletes = tenant.storage().deletes(message);
        }
        if (!publisher.deletes.isDone()) {
          return LOOKING_UP;
        }
        if (!publisher.deletes.join()) {
          return tenant.refuseForStorage();
        }
      } else if (tenant.storage().awaitsMeasurement(message, now)) {
        return UNMEASURED;
      }
      long needed = tenant.delay(size, now);
      if (needed > 0 && !mayWait(publisher, needed, now)) {
        return tenant.refuseForRate(size, now);
      }
    }
    boolean isDeletion = publisher.deletes != null && publisher.deletes.getNow(false);
    long delay = 0;
    for (Tenant tenant : publisher.tenants) {
      delay = Math.max(delay, tenant.charge(message, size, isDeletion, now));
    }
    return delay == 0
        ? Verdict.PASS
        : Verdict.after(Duration.ofNanos(Math.max(delay, SHORTEST_DELAY)));
  }

  private boolean mayWait(Publisher publisher, long delay, long now) {
    if (now - publisher.overUntil >= CALM) {
      publisher.overSince = now;
    }
    boolean waits = now + delay - publisher.overSince <= slowFor;
    publisher.overUntil = now + Math.max(publisher.overUntil - now, waits ? delay : 0);
    return waits;
  }

  /** Writes the tenants, and the clients that are over a rate. */
  void save(JsonOut out) {
    long now = nanoTime.getAsLong();
    tenants.save(out.beginObject().name("tenants"));
    out.name("over").beginArray();
    publishers.forEach(
        (client, publisher) -> {
          long busyUntil = publisher.busyUntil; // read first: it publishes the other fields
          if (now - publisher.overUntil < CALM) {
            SavedUsage.write(client, out.beginObject().name("client"));
            out.name("since").value(publisher.overSince).name("until").value(publisher.overUntil);
            out.name("busy").value(busyUntil).endObject();
          }
        });
    out.endArray().endObject();
  }

  /** Goes on where another limiter was saved. Called before the first verdict. */
  void restore(JsonObject saved) {
    long now = nanoTime.getAsLong();
    saved.objects("tenants").forEach(tenant -> tenants.restore(tenant, now));
    for (JsonObject over : saved.objects("over")) {
      Client client = SavedUsage.client(over.object("client"));
      Publisher publisher = new Publisher(tenants.of(client, now), now);
      publisher.overSince = over.number("since");
      publisher.overUntil = over.number("until");
      publisher.busyUntil = over.number("busy");
      publishers.put(client, publisher);
    }
  }

  /** Forgets clients that have stopped publishing. Thread: the timer. */
  void sweep() {
    long now = nanoTime.getAsLong();
    publishers.values().removeIf(publisher -> now - publisher.busyUntil > 2 * CALM);
    for (Publisher publisher : publishers.values()) {
      for (Tenant tenant : publisher.tenants) {
        tenant.touch(now);
      }
    }
    tenants.sweep(now);
  }
}
