package io.natrium.spi.account;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import io.natrium.spi.session.MessageSink;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The accounts of the server, which come from the configuration file or from plugins, one by one.
 * Thread: any; nothing blocks. A plugin may wait for a stage, also in {@code start}, but not within
 * a callback of this interface or of one of its stages.
 */
@Stable
@DoNotImplement
public interface Accounts {

  /**
   * Names of the accounts that the configuration file has, the default account and the server's own
   * included.
   */
  Set<String> configured();

  /** Name of the account of the server itself, empty if it has none. */
  String system();

  /** The specification of an account that is in force, empty if there is none of that name. */
  Optional<AccountSpec> spec(String name);

  /**
   * Adds an account, or puts another specification of it into force. Other accounts change only
   * where they import from it. An import from an account that is not there yet, or does not export
   * it yet, begins once it does; the caller has checked activation tokens. Clients of the accounts
   * that change are authenticated again.
   *
   * @return completes when the account can be used; fails with an IllegalArgumentException if the
   *     name is one of the configuration file's or is no literal subject, or if a mapping is
   *     invalid
   */
  CompletionStage<Void> apply(AccountSpec spec);

  /**
   * Removes an account that {@link #apply} has added. Its clients stay connected until whoever
   * authenticated them says otherwise.
   */
  CompletionStage<Void> retire(String name);

  /**
   * Registers whoever can bring accounts that are not there.
   *
   * @param source told the name of an account that a part of the server asked for in vain, such as
   *     one with streams; must not block, and may {@link #apply} the account later. It is told at
   *     once of the accounts with a token that a former source has left
   */
  Registration source(Consumer<String> source);

  /**
   * Authenticates the clients of an account again, because what their authenticator knows of them
   * has changed. Clients of other accounts are left alone.
   *
   * @return completes when all are being asked about
   */
  CompletionStage<Void> review(String name);

  /**
   * A service of the server.
   *
   * @param subject where requests are sent, in every account
   * @param except subjects within it that the service does not take
   * @param toldWhoAsks whether a request tells who sent it, as a JSON object in the header {@code
   *     Nats-Request-Info}; that costs a copy of the request
   * @param isLasting whether it outlasts the plugin during a {@link io.natrium.spi.session.Pause}.
   *     The next start takes it over with an equal offer, and is asked for the sinks of the
   *     accounts that have it or had it. Since SPI 1.3
   */
  record Offer(String subject, List<String> except, boolean toldWhoAsks, boolean isLasting) {
    /** An offer that ends with its plugin. */
    public Offer(String subject, List<String> except, boolean toldWhoAsks) {
      this(subject, except, toldWhoAsks, false);
    }

    /** The same offer as a lasting one. Since SPI 1.3. */
    public Offer lasting() {
      return new Offer(subject, except, toldWhoAsks, true);
    }

    public Offer {
      Objects.requireNonNull(subject, "subject");
      except = List.copyOf(except);
    }
  }

  /**
   * Offers a service of the server in accounts, those to come included. In a cluster, a request
   * reaches the service only at the server of its publisher.
   *
   * @param sinks gives the sink for the requests of an account, which is called on the threads of
   *     publishers and must not block; empty where the service is not offered
   * @throws IllegalArgumentException if a subject is invalid
   */
  Registration offer(Offer offer, Function<String, Optional<MessageSink>> sinks);

  /** Offers a service that takes everything on a subject and is not told who asks. */
  default Registration offer(String subject, Function<String, Optional<MessageSink>> sinks) {
    return offer(new Offer(subject, List.of(), false), sinks);
  }

  /**
   * Lets accounts use a service of the system account, here or at another server, as if they
   * imported it. It is told who asks.
   *
   * @param accounts the accounts by name; asked again whenever one changes
   */
  Registration lendSystemService(String subject, Predicate<String> accounts);

  /**
   * Says how many clients and leaf nodes of an account are connected to another server. They count
   * towards its limits.
   *
   * @param makesRoom whether clients here have to go if the limit is exceeded, the latest first
   */
  void connectedElsewhere(
      String account, String server, int connections, int leafNodes, boolean makesRoom);

  /**
   * Watches whether messages on a subject find subscribers, here or at other servers.
   *
   * @param subject without wildcards
   * @param queue the queue group whose members count, null for every subscriber
   * @param executor runs the listener, one call after another
   * @param listener told the state at first and after each change; what changed back meanwhile is
   *     not told
   * @throws IllegalArgumentException if there is no such account, or the subject is invalid
   */
  Registration watch(
      String account, String subject, String queue, Executor executor, Consumer<Boolean> listener);
}
