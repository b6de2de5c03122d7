package io.natrium.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.github.davidmoten.aws.lw.client.Credentials;
import io.natrium.s3.RenewedIdentity.Expiry;
import io.natrium.s3.RenewedIdentity.Issuer;
import io.natrium.s3.RenewedIdentity.Lease;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class RenewedIdentityTest {
  private static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

  private volatile Instant now = START;
  private volatile Issuer issuer = () -> lease("first", 60);
  private Identity identity = identity(Expiry.BY_DATE);

  private Identity identity(Expiry expiry) {
    return new RenewedIdentity("the issuer", () -> issuer.issue(), expiry, () -> now);
  }

  private static Lease lease(String key, long minute) {
    return new Lease(Credentials.of(key, "secret"), START.plusSeconds(60 * minute));
  }

  private String keyAt(long minute) throws IOException {
    now = START.plusSeconds(60 * minute);
    return identity.credentials().accessKey();
  }

  @Test
  void renewsShortlyBeforeTheEndAndAfterARejection() throws IOException {
    assertEquals("first", keyAt(0));
    issuer = () -> lease("second", 120);
    assertEquals("first", keyAt(54));
    assertEquals("second", keyAt(56));
    issuer = () -> lease("third", 120);
    identity.expired();
    assertEquals("third", keyAt(56));
  }

  @Test
  void pausesAfterGettingTheSameCredentials() throws IOException {
    keyAt(0);
    keyAt(56);
    issuer = () -> lease("second", 120);
    assertEquals("first", keyAt(56));
    assertEquals("second", keyAt(57));
  }

  @Test
  void keepsValidCredentialsWhileTheIssuerFails() throws IOException {
    keyAt(0);
    issuer = () -> lease("stale", 1);
    assertEquals("first", keyAt(59));
    assertThrows(Refusal.class, () -> keyAt(61));
    issuer = () -> lease("second", 120);
    assertEquals("second", keyAt(62));
  }

  @Test
  void keepsAnInstancesCredentialsUntilTheBucketRejectsThem() throws IOException {
    identity = identity(Expiry.BY_BUCKET);
    keyAt(0);
    issuer =
        () -> {
          throw new IOException("down");
        };
    assertEquals("first", keyAt(61));
    assertEquals("first", keyAt(600));
    identity.expired();
    assertThrows(Refusal.class, () -> keyAt(601));
  }

  @Test
  void startsWithAnInstancesExpiredCredentialsAndAsksLessOftenUntilARejection() throws IOException {
    identity = identity(Expiry.BY_BUCKET);
    assertEquals("first", keyAt(61));
    issuer = () -> lease("second", 120);
    now = now.plusSeconds(5);
    assertEquals("first", identity.credentials().accessKey());
    identity.expired();
    assertEquals("second", identity.credentials().accessKey());
  }

  @Test
  void letsOtherRequestsPassASlowRenewal() throws Exception {
    keyAt(0);
    assertEquals("first", keyDuringARenewalAt(56));
  }

  @Test
  void letsThemPassWithExpiredCredentialsOnlyInAnOutage() throws Exception {
    identity = identity(Expiry.BY_BUCKET);
    keyAt(0);
    assertEquals("second", keyDuringARenewalAt(61));
    identity.expired();
    issuer = () -> lease("stale", 60);
    keyAt(62);
    assertEquals("stale", keyDuringARenewalAt(63));
  }

  private String keyDuringARenewalAt(long minute) throws Exception {
    Semaphore asked = new Semaphore(0);
    Semaphore answered = new Semaphore(0);
    issuer =
        () -> {
          asked.release();
          answered.acquireUninterruptibly();
          return lease("second", 120);
        };
    FutureTask<String> renewing = new FutureTask<>(() -> keyAt(minute));
    new Thread(renewing).start();
    asked.acquire();
    FutureTask<String> other = new FutureTask<>(() -> keyAt(minute));
    Thread thread = new Thread(other);
    thread.start();
    Await.until(
        "it passes or waits", () -> other.isDone() || thread.getState() == Thread.State.WAITING);
    answered.release();
    assertEquals("second", renewing.get());
    return other.get();
  }
}
