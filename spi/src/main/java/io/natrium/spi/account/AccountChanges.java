package io.natrium.spi.account;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import java.util.function.Consumer;

/**
 * Tells of accounts that come, change and go. An account that is removed and added again is another
 * one: clients inside the server have to be opened anew. Offered by the kernel as a service.
 * Thread: any.
 */
@Stable
@DoNotImplement
public interface AccountChanges {

  /**
   * Follows all accounts.
   *
   * @param listener told the name of an account after it was added, specified again or removed;
   *     must not block
   * @return to be closed when the plugin stops, at the latest
   */
  Registration observe(Consumer<String> listener);
}
