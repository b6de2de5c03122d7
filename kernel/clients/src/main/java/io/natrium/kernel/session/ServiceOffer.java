package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.interest.DeliveryFilter;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionOwner;
import io.natrium.kernel.outbound.BlockPool;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.service.IntroducedSink;
import io.natrium.spi.account.Accounts.Offer;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.subject.Subjects;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A service that the server offers in accounts without an import. Thread: any. */
public final class ServiceOffer implements Accounts.Listener {

  private static final BlockPool NO_BLOCKS = new BlockPool(0);

  private final byte[] subject;
  private final DeliveryFilter except;
  private final boolean toldWhoAsks;
  private final Function<String, Optional<MessageSink>> sinks;
  private final Map<Account, SubscriptionEntry> entries = new ConcurrentHashMap<>();
  private volatile boolean ended;

  /**
   * Makes an offer, which accounts learn of by {@link Accounts#observe}.
   *
   * @param sinks gives the sink of an account by its name, empty where the service is not offered
   * @throws IllegalArgumentException if a subject is invalid
   */
  public ServiceOffer(Offer offer, Function<String, Optional<MessageSink>> sinks) {
    this.subject = bytes(offer.subject());
    this.except = except(offer.except().stream().map(ServiceOffer::bytes).toArray(byte[][]::new));
    this.toldWhoAsks = offer.toldWhoAsks();
    this.sinks = sinks;
  }

  private static byte[] bytes(String subject) {
    if (!Subjects.isValid(subject)) {
      throw new IllegalArgumentException('"' + subject + "\" is not a valid subject");
    }
    return subject.getBytes(UTF_8);
  }

  private static DeliveryFilter except(byte[][] patterns) {
    return patterns.length == 0
        ? null
        : (told, queue) -> Subjects.matchesAny(patterns, told, 0, told.length);
  }

  @Override
  public void added(Account account) {
    Optional<MessageSink> sink = ended ? Optional.empty() : sinks.apply(account.name());
    if (sink.isPresent()) {
      OutboundBuffer gate = new OutboundBuffer(NO_BLOCKS, Long.MAX_VALUE);
      SubscriptionEntry entry =
          toldWhoAsks
              ? SubscriptionEntry.leaving(
                  SubscriptionOwner.NONE, gate, subject, new IntroducedSink(sink.get()))
              : new SubscriptionEntry(
                  SubscriptionOwner.NONE, gate, subject, null, null, new InlineSink(sink.get()));
      entry.filter(except);
      entry.markOffered();
      entries.put(account, entry);
      account.index().add(entry);
    }
    if (ended) { // while it was added
      removed(account);
    }
  }

  @Override
  public void removed(Account account) {
    SubscriptionEntry entry = entries.remove(account);
    if (entry != null) {
      entry.end();
      entry.leave();
    }
  }

  /** Removes the service from all accounts. */
  public void end() {
    ended = true;
    entries.keySet().forEach(this::removed);
  }
}
