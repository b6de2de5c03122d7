package io.natrium.spi.plugin;

import io.natrium.spi.Stable;
import java.util.Objects;

/**
 * Names of the running server.
 *
 * @param id public key of type N, new at each start
 * @param name {@code server_name}, or the id where none is configured
 * @param version level of the NATS protocol and features, as told to clients
 * @param build version of Natrium
 * @param commit abbreviated commit of that build, empty if it is not known; since SPI 1.1
 */
@Stable
public record ServerIdentity(String id, String name, String version, String build, String commit) {

  public ServerIdentity {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(version, "version");
    Objects.requireNonNull(build, "build");
    Objects.requireNonNull(commit, "commit");
  }

  /** The identity of a build whose commit is not known. */
  public ServerIdentity(String id, String name, String version, String build) {
    this(id, name, version, build, "");
  }
}
