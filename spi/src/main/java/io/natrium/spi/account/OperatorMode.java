package io.natrium.spi.account;

import io.natrium.spi.Stable;

/**
 * Whether accounts and users come from signed tokens instead of the configuration file. The value
 * of the section that reads the operators, so that others can tell while they read. Immutable.
 *
 * <p>The section is absent without a plugin that reads operators, which means that the mode is off.
 * Stable since SPI 1.3.
 */
@Stable
public interface OperatorMode {

  /** Name of the section. */
  String SECTION = "operator";

  /** Whether any operator is trusted. */
  boolean isOn();

  /** Name of the account of the server itself, empty if the operators name none. */
  String systemAccount();
}
