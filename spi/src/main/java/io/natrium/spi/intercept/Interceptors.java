package io.natrium.spi.intercept;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import io.natrium.spi.audit.AuditObserver;

/** The interceptors of the server. Thread: any. */
@Stable
@DoNotImplement
public interface Interceptors {

  /**
   * Puts an interceptor into the path of publishes on a subject.
   *
   * @throws IllegalArgumentException if the subject is not valid
   */
  Registration register(InterceptorSpec spec, MessageInterceptor interceptor);

  /** Adds a limiter. Of several, the first refusal counts, or else the longest delay. */
  Registration limit(PublishLimiter limiter);

  /**
   * Adds a limiter that fails closed. While its plugin reloads, the publishes that it might limit
   * wait for the limiter that the next start adds. They are refused after the deadline, while the
   * plugin has failed, and if the limiter throws; in the system account they pass then. Nothing
   * waits once the registration is closed, or the plugin is removed or has started without a
   * limiter. Since SPI 1.3.
   */
  Registration limit(LimiterSpec spec, PublishLimiter limiter);

  /** Adds an observer of message traces. */
  Registration observe(TraceObserver observer);

  /**
   * Adds an observer of who does what. It is called until its plugin stops, also during the drain.
   * While the plugin reloads or restarts, the server holds a bounded number of events, and passes
   * them to the observer that the next start adds.
   *
   * @since 1.5
   */
  Registration audit(AuditObserver observer);
}
