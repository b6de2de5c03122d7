package io.natrium.kernel.interest;

import io.natrium.spi.session.InternalClient;
import org.jspecify.annotations.NullMarked;

/** A client inside the server, with what only the kernel may ask of it. Thread: any. */
@NullMarked
public interface LocalClient extends InternalClient {

  /** Stands for its account. An account that is removed and added again has another index. */
  SubscriptionIndex index();

  /** Opens another client with the same account, name and rights. */
  InternalClient twin();

  /** How many subscriptions and queue groups would get a message. */
  int receivers(String subject);
}
