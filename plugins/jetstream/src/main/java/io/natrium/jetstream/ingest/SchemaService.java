package io.natrium.jetstream.ingest;

import io.natrium.spi.intercept.SchemaValidator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Holds the {@link SchemaValidator} of a plugin, which comes and goes. Thread: any. */
@NullMarked
public final class SchemaService {

  /** Publishes wait so long for a missing plugin, which may be starting or reloading. */
  private static final long GRACE_SECONDS = 2;

  private volatile @Nullable SchemaValidator validator;
  private @Nullable CompletableFuture<?> arrival;
  private boolean wasPresent;

  public synchronized void follow(Optional<SchemaValidator> found) {
    validator = found.orElse(null);
    wasPresent |= found.isPresent();
    if (found.isPresent() && arrival != null) {
      arrival.cancel(false);
      arrival = null;
    }
  }

  @Nullable SchemaValidator validator() {
    return validator;
  }

  /** Whether this server has had a validator since JetStream started. */
  synchronized boolean wasPresent() {
    return wasPresent;
  }

  /** Done once there is a validator, or its absence has lasted too long. Null if there is one. */
  synchronized @Nullable CompletableFuture<?> arrival() {
    if (arrival == null && validator == null) {
      arrival = new CompletableFuture<>().orTimeout(GRACE_SECONDS, TimeUnit.SECONDS);
    }
    return arrival;
  }
}
