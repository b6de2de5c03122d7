package io.natrium.kernel.intercept;

import io.natrium.kernel.account.PublishHooks;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import java.util.Set;

/**
 * The interceptors by owner. One that fails closed leaves a slot when its owner is out of service:
 * publishes wait for its return up to their deadline, and are then denied. Thread: any.
 */
public interface InterceptorSlots {

  /**
   * Registers an interceptor, in the slot that its owner left if there is one.
   *
   * @throws IllegalArgumentException if the subject is invalid or the account does not exist
   */
  InterceptorSlot register(String owner, InterceptorSpec spec, MessageInterceptor interceptor);

  /** Owners of vacant slots. */
  Set<String> absent();

  /** The owner will not return by itself: publishes are denied until it does. */
  void shut(String owner);

  /** Removes the vacant slots of an owner; its publishes pass. */
  void free(String owner);

  /** Publishes that were denied because an interceptor or a limiter was away. */
  long refused();

  /** The places of the limiter and the trace observer. */
  PublishHooks hooks();
}
