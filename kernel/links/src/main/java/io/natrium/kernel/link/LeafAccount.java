package io.natrium.kernel.link;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.MappingTable;
import io.natrium.kernel.account.StreamImport;
import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.SubscriptionBudget;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.route.Publication;
import io.natrium.kernel.session.Session;
import io.natrium.kernel.session.Shadows;
import io.natrium.kernel.session.StreamWaits;
import io.natrium.kernel.subject.Origin;
import io.natrium.spi.link.LeafTerms;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Applies to a leaf node connection what an account applies to its clients: permissions, limits,
 * mappings and stream imports. Owned by the loop of the connection.
 */
final class LeafAccount implements LinkAccount {

  private final Session session;
  private final StreamWaits waits;
  private final LinkSession link;
  private final Account account;
  private final LinkedAccount linked;
  private final boolean solicited;

  /** Null if the other server may publish everything. */
  private final LeafGuard guard;

  private final Publication mapped;
  private final ByteKey probe = ByteKey.probe();
  private final SubscriptionBudget.Share heap;
  private Shadows shadows;
  private List<StreamImport> imports;

  LeafAccount(Session session, LinkSession link, LeafTerms terms) {
    this.session = session;
    this.link = link;
    mapped = new Publication(link.context().memory());
    heap = link.heap();
    shadows = new Shadows(heap);
    this.solicited = terms.solicited();
    this.account = session.account();
    // The link to a hub carries other people's traffic, and that of the system account Raft.
    boolean canWait =
        !solicited && terms.role() == LinkRole.LEAF && !session.binding().isInSystem();
    waits = canWait ? session.pausable() : null;
    if (canWait) {
      session.channel().throttle(waits);
    }
    this.imports = account.streamImports();
    this.guard =
        session.authorization().guard() == null
            ? null
            : new LeafGuard(session, terms.checksStreamSubjects());

    this.linked = link.bind(this, terms, account);
  }

  /** Null if it must never wait for a stream. */
  StreamWaits waits() {
    return waits;
  }

  boolean isSolicited() {
    return solicited;
  }

  Session session() {
    return session;
  }

  @Override
  public void interest(byte[] subject, byte[] queue, int weight) {
    boolean isFull = session.subscriptionsLeft() <= 0 || !heap.admits(subject, queue);
    if (weight > 0 && isFull && !linked.has(subject, queue)) {
      session.sendError("maximum subscriptions exceeded");
    } else {
      linked.interest(subject, queue, weight);
    }
  }

  /** An entry is about to take the place of another in the index; either may be null. */
  void changed(SubscriptionEntry former, SubscriptionEntry entry, int subscriptions) {
    session.subscribedBehind(subscriptions);
    if (entry != null) {

      entry.replies(guard == null ? null : guard.permissions().permits());
      shadows.follow(entry, account);
    }
    if (former != null) {
      shadows.leave(former);
    }
  }

  /** Follows the stream imports that the account has now. */
  void reviewImports() {
    if (!imports.equals(account.streamImports())) {
      imports = account.streamImports();
      Shadows former = shadows;
      shadows = new Shadows(heap);
      linked.entries().forEach(entry -> shadows.follow(entry, account));
      former.withdraw();
    }
  }

  @Override
  public PublishResult publish(Message sent, List<byte[]> queues) {
    Message message = link.senders().verified(sent);
    if (message == null) {
      return PublishResult.NO_INTEREST;
    }
    if (guard != null && !guard.mayPublish(message)) {
      return PublishResult.DENIED;
    }
    if (guard != null && !guard.passes(message)) {
      // DENIED would let any client close the connection.
      return PublishResult.NO_INTEREST;
    }
    Predicate<SubscriptionEntry> receivers = guard == null ? null : guard.receivers();
    Origin origin = guard == null ? Origin.ofPeer(message) : guard.origin(message);
    MappingTable mappings = account.mappings();
    byte[] subject =
        mappings == null
            ? null
            : mappings.map(
                message.buffer(), message.subjectOffset(), message.subjectLength(), probe);
    if (subject == null) {
      return linked.publish(message, origin, queues, receivers);
    }
    if (subject == MappingTable.DROPPED) {
      return PublishResult.NO_INTEREST;
    }
    int start = message.replyOffset();
    mapped.compose(
        subject,
        Arrays.copyOfRange(message.buffer(), start, start + message.replyLength()),
        null,
        message);
    // The other server knows no queue groups of the new subject.
    return linked.publish(mapped.message(), origin, queues.isEmpty() ? null : queues, receivers);
  }

  @Override
  public void publishRow(Message first, int times, int stride) {
    if (account.mappings() == null
        && (guard == null
            || (first.headerLength() == 0
                && guard
                    .permissions()
                    .allows(first.buffer(), first.subjectOffset(), first.subjectLength())))) {
      linked.publishRow(first, times, stride);
    } else {
      LinkAccount.super.publishRow(first, times, stride);
    }
  }

  /** All traffic of a leaf node connection has the origin of its handshake. */
  @Override
  public LinkAccount ofLeaves(String origin) {
    return this;
  }

  void end() {
    shadows.withdraw();
  }
}
