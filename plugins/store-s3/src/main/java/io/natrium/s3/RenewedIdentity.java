package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps temporary credentials, and renews them before they expire. One request does that, while the
 * others go on with the old ones. Thread: any that may block.
 */
final class RenewedIdentity implements Identity {
  private static final Logger LOG = LoggerFactory.getLogger(RenewedIdentity.class);
  private static final Duration MARGIN = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration RETRY_IN_OUTAGE = Duration.ofSeconds(10);

  record Lease(Credentials credentials, Instant expires) {}

  /** Who decides that credentials have ended. */
  enum Expiry {
    BY_DATE,
    /** AWS goes on honoring an instance's credentials while it cannot renew them. */
    BY_BUCKET
  }

  /** Issues credentials. Blocks. */
  interface Issuer {
    Lease issue() throws IOException;
  }

  private final String source;
  private final Issuer issuer;
  private final Expiry expiry;
  private final InstantSource clock;
  private final Lock renewal = new ReentrantLock();
  private volatile @Nullable Lease current;

  // written under renewal
  private volatile Instant lastFutileAttempt = Instant.EPOCH;
  private String failure = "";

  /** {@code source} names the issuer in messages. */
  RenewedIdentity(String source, Issuer issuer, Expiry expiry, InstantSource clock) {
    this.source = source;
    this.issuer = issuer;
    this.expiry = expiry;
    this.clock = clock;
  }

  @Override
  public Credentials credentials() throws IOException {
    Lease lease = current;
    if (lease == null || !isUsable(lease)) {
      renewal.lock();
    } else if (lasts(lease, MARGIN) || !renewal.tryLock()) {
      return lease.credentials();
    }
    try {
      lease = renewIfDue();
      if (lease == null || (expiry == Expiry.BY_DATE && !lasts(lease, Duration.ZERO))) {
        throw new Refusal("the role cannot be assumed through " + source + ": " + failure);
      }
      return lease.credentials();
    } finally {
      renewal.unlock();
    }
  }

  private boolean isUsable(Lease lease) {
    return lasts(lease, Duration.ZERO) || bridgesOutage(lease);
  }

  /**
   * Credentials that have merely expired on an idle server do not: the bucket would refuse them.
   */
  private boolean bridgesOutage(Lease lease) {
    return expiry == Expiry.BY_BUCKET
        && !lastFutileAttempt.isBefore(lease.expires())
        && triedWithin(MARGIN);
  }

  private boolean triedWithin(Duration time) {
    return Duration.between(lastFutileAttempt, clock.instant()).abs().compareTo(time) < 0;
  }

  private boolean lasts(Lease lease, Duration time) {
    return clock.instant().plus(time).isBefore(lease.expires());
  }

  private @Nullable Lease renewIfDue() {
    Lease old = current;
    Duration pause = old != null && bridgesOutage(old) ? RETRY_IN_OUTAGE : RETRY;
    if ((old != null && lasts(old, MARGIN)) || triedWithin(pause)) {
      return old;
    }
    try {
      Lease fresh = issuer.issue();
      if (!lasts(fresh, Duration.ZERO)) {
        if (expiry == Expiry.BY_DATE || (old != null && lasts(old, Duration.ZERO))) {
          throw new Refusal("the credentials have expired; check the clock");
        }
        LOG.warn(
            "store-s3 got credentials from {} that expired at {}, and uses them while S3 accepts them",
            source,
            fresh.expires());
        lastFutileAttempt = clock.instant();
      }
      // An agent hands out the same credentials until it has renewed them itself.
      if (old != null && fresh.expires().equals(old.expires())) {
        lastFutileAttempt = clock.instant();
      }
      current = fresh;
      failure = "the credentials have expired";
      return fresh;
    } catch (IOException | RuntimeException e) {
      failure = Refusal.describe(e);
      LOG.warn("store-s3 cannot assume its role through {}: {}", source, failure);
      lastFutileAttempt = clock.instant();
      return old;
    }
  }

  @Override
  public void expired() {
    current = null;
  }
}
