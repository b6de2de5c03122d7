package io.natrium.kernel.guard;

import java.util.Optional;
import java.util.OptionalInt;

/**
 * What the class file of an authenticator that is not abstract tells. Immutable.
 *
 * @param order empty unless {@code order()} returns a constant
 * @param required empty unless {@code required()} returns a constant
 * @param isExtensionPoint whether it implements PF4J's marker, so that it is meant as an extension
 */
public record AuthenticatorClass(
    String name, OptionalInt order, Optional<Boolean> required, boolean isExtensionPoint) {

  /** Whether it is known never to require credentials. */
  public boolean isOptional() {
    return !required.orElse(true);
  }
}
