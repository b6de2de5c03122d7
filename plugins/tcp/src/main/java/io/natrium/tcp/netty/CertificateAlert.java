package io.natrium.tcp.netty;

import io.netty.handler.ssl.OpenSslCertificateException;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.PKIXReason;
import java.security.cert.X509Certificate;
import java.time.Instant;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS alert that tells a client why its certificate is rejected. It is chosen as Go does,
 * because clients of nats-server match on it. The names are those of the JDK's alerts. Thread: any.
 */
enum CertificateAlert {
  UNKNOWN_CA(20), // X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY
  CERTIFICATE_EXPIRED(10), // X509_V_ERR_CERT_HAS_EXPIRED
  BAD_CERTIFICATE(28); // X509_V_ERR_CERT_REJECTED

  private static final Logger LOG = LoggerFactory.getLogger(CertificateAlert.class);

  /** An error for which BoringSSL sends this alert. */
  private final int nativeError;

  CertificateAlert(int nativeError) {
    this.nativeError = nativeError;
  }

  static CertificateAlert of(X509Certificate leaf, CertificateException rejection) {
    Instant now = Instant.now();
    if (now.isBefore(leaf.getNotBefore().toInstant())
        || now.isAfter(leaf.getNotAfter().toInstant())) {
      return CERTIFICATE_EXPIRED;
    }
    if (rejection.getCause() instanceof CertPathValidatorException invalid) {
      CertPathValidatorException.Reason reason = invalid.getReason();
      if (reason == BasicReason.EXPIRED || reason == BasicReason.NOT_YET_VALID) {
        return CERTIFICATE_EXPIRED;
      }
      // The signature is wrong if another authority has the name of a trusted one.
      if (reason == PKIXReason.NO_TRUST_ANCHOR || reason == BasicReason.INVALID_SIGNATURE) {
        return UNKNOWN_CA;
      }
    }
    return rejection.getCause() instanceof CertPathBuilderException ? UNKNOWN_CA : BAD_CERTIFICATE;
  }

  /** Makes the engine send this alert, and returns or throws what its trust manager must throw. */
  CertificateException raise(TlsEngine kind, SSLEngine engine, CertificateException rejection) {
    if (kind == TlsEngine.NATIVE) {
      return new OpenSslCertificateException(rejection.getMessage(), rejection, nativeError);
    }
    queueInJavaEngine(engine, rejection);
    return rejection;
  }

  /**
   * Java's engine answers every rejection with certificate_unknown, and has no API for alerts. It
   * sends only the first fatal one, so this gets ahead of it where tcp.jvmargs has opened its
   * package. The handshake fails either way.
   */
  private void queueInJavaEngine(SSLEngine engine, CertificateException rejection) {
    try {
      Field context = engine.getClass().getDeclaredField("conContext");
      Field alert = Class.forName("sun.security.ssl.Alert").getField(name());
      Method fatal = context.getType().getDeclaredMethod("fatal", alert.getType(), Throwable.class);
      context.setAccessible(true);
      alert.setAccessible(true);
      fatal.setAccessible(true);
      fatal.invoke(context.get(engine), alert.get(null), rejection);
    } catch (InvocationTargetException always) {
      // The engine's own exception has the reason, which a second one would replace in the log.
      CertificateAlert.<RuntimeException>rethrow(always.getCause());
    } catch (ReflectiveOperationException | InaccessibleObjectException | SecurityException e) {
      LOG.debug("The TLS alert is certificate_unknown instead of {}: {}", this, e.getMessage());
    }
  }

  @SuppressWarnings(
      "unchecked") // the engine declares an SSLException where it asks a trust manager
  private static <T extends Throwable> void rethrow(Throwable failure) throws T {
    throw (T) failure;
  }
}
