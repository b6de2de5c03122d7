package io.natrium.spi.plugin;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.config.ConfigSection;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** What a plugin tells the kernel about itself before anything is read or started. */
@Stable
@DoNotImplement
public interface Declaration {

  /**
   * Claims configuration keys. A key belongs to one plugin; a second claim fails the later plugin.
   *
   * @return the handle through which the plugin reads its options from {@code start} on
   */
  <T> ConfigHandle<T> section(ConfigSection<T> section);

  /** Says that {@code start} will publish an implementation of the service. */
  <T> Declaration provides(Class<T> service);

  /**
   * Says that the plugin asks for a service of another plugin.
   *
   * @param required whether the plugin cannot start without it; orders start and stop either way
   */
  <T> Declaration uses(Class<T> service, boolean required);

  /**
   * Follows all implementations of a service; their plugins start first. The listener runs on the
   * control thread: before each {@code start}, and on each change until {@code stop}.
   */
  <T> Declaration usesAll(Class<T> service, Consumer<List<T>> listener);

  /**
   * Says that {@code start} will register an authenticator without which nobody may be let in where
   * the plugin is configured. When a reload brings its keys, peers that come before it has started
   * wait for it, and are refused if it cannot start.
   */
  Declaration authenticates();

  /**
   * Says that at a shutdown the plugin is drained before all others and while its peers are
   * connected, because it needs other plugins to store their state.
   */
  Declaration drainsFirst();

  /**
   * Says that {@code start} may take longer than the usual 30 seconds, as that of a store does that
   * recovers after a crash.
   *
   * @throws IllegalArgumentException if the limit is not positive
   */
  Declaration startWithin(Duration limit);

  /**
   * Says that {@code beforeDrain} may take so much longer than the grace of a reload, as that of a
   * plugin does that waits for other servers.
   *
   * @throws IllegalArgumentException if the time is negative
   */
  default Declaration delaysReloadBy(Duration time) {
    return this;
  }
}
