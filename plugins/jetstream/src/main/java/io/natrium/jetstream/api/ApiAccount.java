package io.natrium.jetstream.api;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.cluster.ApiCounts;
import io.natrium.jetstream.host.AccountClient;
import io.natrium.jetstream.peer.CongestionProbe;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.wire.Quoted;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the API keeps of an account. Costs little while nobody asks. Thread: any. */
final class ApiAccount implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ApiAccount.class);

  private final String name;
  private final String domain;
  private final Sessions sessions;
  private final Changes changes;
  private final Listings listings = new Listings();
  private final CongestionProbe congestion = new CongestionProbe();
  private final LongAdder requests = new LongAdder();
  private final LongAdder errors = new LongAdder();
  private final AtomicLong noted = new AtomicLong(Monotonic.nanos() - TimeUnit.SECONDS.toNanos(1));
  private InternalClient client;
  private InternalClient requester;
  private boolean closed;

  /**
   * Makes an account.
   *
   * @param domain JetStream domain of the server, empty for none
   * @param sessions opens its clients, once they are needed
   * @param executor runs changes of streams
   */
  ApiAccount(String name, String domain, Sessions sessions, Executor executor) {
    this.name = name;
    this.domain = domain;
    this.sessions = sessions;
    this.changes = new Changes(executor);
  }

  String name() {
    return name;
  }

  /** Sends answers. */
  synchronized InternalClient client() {
    if (closed) {
      throw new IllegalStateException("account " + name + " is gone");
    }
    if (client == null) {
      client = open(true);
    }
    return client;
  }

  /** Whether an answer to a subject would join the backlog of a link. */
  boolean isCongested(String reply) {
    return congestion.isCongested(client(), reply);
  }

  /** Sends the server's own requests, and passes on those that have reached the API. */
  synchronized InternalClient requester() {
    if (closed) {
      throw new IllegalStateException("account " + name + " is gone");
    }
    if (requester == null) {
      requester = open(false);
    }
    return requester;
  }

  /** Opens a client like {@link #client} or {@link #requester}, which the caller closes. */
  InternalClient open(boolean isOnBehalf) {
    return isOnBehalf
        ? sessions.onBehalf(name, "JetStream API")
        : sessions.internal(name, "JetStream API");
  }

  /** Frees the clients of an account that was removed. Late answers are dropped. */
  synchronized void leave() {
    if (client != null && !(client instanceof AccountClient)) {
      client.close();
      client = new AccountClient();
    }
    if (requester != null) {
      requester.close();
      requester = new AccountClient();
    }
  }

  /** Tells events. */
  Advisories advisories() {
    return new Advisories(client(), domain);
  }

  Listings listings() {
    return listings;
  }

  /** Changes of its streams. */
  Changes changes() {
    return changes;
  }

  /** Logs what is wrong with a request that is answered all the same, once a second at most. */
  void noteInvalid(String subject, String problem) {
    long now = Monotonic.nanos();
    long last = noted.get();
    if (now - last >= TimeUnit.SECONDS.toNanos(1) && noted.compareAndSet(last, now)) {
      LOG.warn("Invalid JetStream request '{} > {}': {}", name, Quoted.of(subject), problem);
    }
  }

  /** Counts an answer. */
  void answered(boolean error) {
    requests.increment();
    if (error) {
      errors.increment();
    }
  }

  /** The requests that this server has answered. */
  ApiCounts counts() {
    return new ApiCounts(requests.sum(), errors.sum());
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (requester != null) {
      requester.close();
    }
    if (client != null) {
      client.close();
    }
  }
}
