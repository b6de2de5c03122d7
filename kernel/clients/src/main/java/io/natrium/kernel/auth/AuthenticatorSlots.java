package io.natrium.kernel.auth;

import io.natrium.spi.auth.AuthRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The authenticators by owner. A required one leaves a slot when it goes, and may have one before
 * it comes; clients wait meanwhile. Thread: any.
 */
public interface AuthenticatorSlots extends AuthRegistry {

  /** Owners of the slots that require credentials, vacant or not. */
  Set<String> requiredOwners();

  /** Owners of vacant slots. */
  Set<String> absent();

  /** The same, each with how long its slot has been vacant. */
  Map<String, Duration> absences();

  /** Has clients wait for an authenticator of the owner, until its slot is shut or freed. */
  void expect(String owner);

  /** The owner will not return by itself: clients are denied until it does. */
  void shut(String owner);

  /**
   * The owner was unloaded. Another authenticator that requires credentials may take the place of
   * one that it has registered; clients no longer wait for one that never came.
   */
  void replaceable(String owner);

  /** Removes the vacant slots of an owner, except that of {@link #hold}. */
  void free(String owner);

  /** Has new clients wait for a plugin of {@code required_plugins}; {@link #shut} denies them. */
  void hold(String owner);

  /** Ends {@link #hold}. */
  void release(String owner);

  /**
   * Names the plugins whose authenticators lie in a plugins directory and are not loaded. While
   * there is one, new clients are denied unless another authenticator vouches for them.
   */
  void unloaded(List<String> plugins);
}
