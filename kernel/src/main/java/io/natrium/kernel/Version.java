package io.natrium.kernel;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** What the server says of its version. */
public final class Version {

  /** Level of the NATS protocol and features, as told to clients. */
  public static final String LEVEL = "2.15.4";

  /** Version of the contracts that plugins name in {@code Plugin-Requires}. */
  public static final String SPI = "1.5.0";

  private Version() {}

  /** Version of Natrium itself. */
  public static String build() {
    return read().getProperty("build");
  }

  /** The abbreviated commit of this build; empty if it was built without git history. */
  public static String commit() {
    return read().getProperty("commit");
  }

  private static Properties read() {
    try (InputStream in = Version.class.getResourceAsStream("version.properties")) {
      Properties properties = new Properties();
      properties.load(in);
      return properties;
    } catch (IOException failure) {
      throw new UncheckedIOException("version.properties of the kernel cannot be read", failure);
    }
  }
}
