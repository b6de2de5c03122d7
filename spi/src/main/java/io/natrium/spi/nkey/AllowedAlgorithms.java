package io.natrium.spi.nkey;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The option {@code allowed_algorithms}. The kernel offers the list in force as a service, and
 * checks all connections again when a reload changes it. Thread: any.
 *
 * <p>Ask at each login, and keep no answer across a reload. Stable since SPI 1.3.
 */
@Stable
@DoNotImplement
@NullMarked
public interface AllowedAlgorithms {

  /** The name of the section that reads the option. */
  String SECTION = "allowed_algorithms";

  /** The default. */
  AllowedAlgorithms ALL = List::of;

  /** The configured algorithms and those that they imply; empty if all are allowed. */
  List<String> names();

  /** Whether a JWT may have this {@code alg} in its header. Case is ignored. */
  default boolean allows(String algorithm) {
    List<String> names = names();
    return names.isEmpty() || names.stream().anyMatch(algorithm::equalsIgnoreCase);
  }
}
