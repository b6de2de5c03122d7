package io.natrium.shared.system;

import org.jspecify.annotations.Nullable;

/** An entry of an account's subscription index. Do not change its arrays. Thread: any. */
public interface SubscriptionView {

  /** Its subject. */
  String subject();

  /** The same without a copy. */
  byte[] subjectBytes();

  /** Its queue group, null for none. */
  @Nullable String queue();

  /** The id that the client gave it, null for none. */
  byte @Nullable [] sid();

  /** How many messages it got. */
  long delivered();

  /** After how many messages it ends; not positive for no limit. */
  long max();

  /** The {@code cid} of its connection; 0 if it has none, as inside the server. */
  long connection();

  /** Whether its connection belongs to this account, and not to one that imports from it. */
  boolean isOwn();

  /** Whether it stands for the interest of another server. */
  boolean isRemote();
}
