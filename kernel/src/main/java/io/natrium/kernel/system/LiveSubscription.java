package io.natrium.kernel.system;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.session.Session;
import io.natrium.shared.system.SubscriptionView;

/** An entry of an account's index as the SPI shows it. Thread: any. */
record LiveSubscription(Account account, SubscriptionEntry entry) implements SubscriptionView {

  @Override
  public String subject() {
    return entry.subject();
  }

  @Override
  public byte[] subjectBytes() {
    return entry.subjectBytes();
  }

  @Override
  public String queue() {
    return entry.queue();
  }

  @Override
  public byte[] sid() {
    return entry.sid();
  }

  @Override
  public long delivered() {
    return entry.delivered();
  }

  @Override
  public long max() {
    return entry.most();
  }

  @Override
  public long connection() {
    return entry.owner() instanceof Session session ? session.id() : 0;
  }

  @Override
  public boolean isOwn() {
    return entry.owner() instanceof Session session && session.account() == account;
  }

  @Override
  public boolean isRemote() {
    return entry.link() != null;
  }
}
