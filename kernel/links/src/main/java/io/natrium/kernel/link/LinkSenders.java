package io.natrium.kernel.link;

import io.natrium.kernel.account.PublishHooks;
import io.natrium.kernel.permission.SenderRules;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.SenderHeaders;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies {@code verified_sender} to the messages of another server. Owned by the link's loop. */
@NullMarked
final class LinkSenders {

  private static final Logger LOG = LoggerFactory.getLogger(LinkSenders.class);

  private final LinkSession link;
  private final PublishHooks hooks;
  private long removed;
  private long dropped;

  LinkSenders(LinkSession link, PublishHooks hooks) {
    this.link = link;
    this.hooks = hooks;
  }

  /** Whether the subject of a message could forge a sender. */
  boolean refuses(Message message) {
    return hooks.senders().isOn() && SenderRules.hasLineEndInSubject(message);
  }

  /** A message without a sender that this server cannot trust; null if it must not be routed. */
  @Nullable Message verified(Message message) {
    SenderRules rules = hooks.senders();
    if (!rules.isOn()) {
      return message;
    }
    if (refuses(message)) {
      if (Long.bitCount(++dropped) == 1) {
        LOG.warn(
            "{} - verified_sender has dropped {} messages with a line end in their subject",
            link.label(),
            dropped);
      }
      return null;
    }
    if (!link.heads().verifiesSenders()) {
      return SenderHeaders.without(message);
    }
    LeafAccount leaf = link.leaf();
    if (leaf == null || rules.trusts(leaf.session().authorization().grant(), leaf.isSolicited())) {
      return message;
    }
    Message bare = SenderHeaders.without(message);
    if (bare != message && removed++ == 0) {
      LOG.warn(
          "{} - Messages of this leaf node connection lose their sender. To keep it, set {} in verified_sender",
          link.label(),
          leaf.isSolicited() ? "trust_remotes" : "trusted_leaf_users");
    }
    return bare;
  }
}
