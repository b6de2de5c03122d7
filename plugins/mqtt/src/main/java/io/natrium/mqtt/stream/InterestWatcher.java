package io.natrium.mqtt.stream;

import io.natrium.spi.Registration;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** Watches whether a subject of one account has subscribers. */
@NullMarked
@FunctionalInterface
public interface InterestWatcher {

  /** Tells a listener now, and on the thread of each change. The listener must not block. */
  Registration watch(String subject, Consumer<Boolean> listener);
}
