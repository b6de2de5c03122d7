package io.natrium.leafnode.config;

import io.natrium.shared.link.config.CompressionOptions;
import io.natrium.shared.link.config.LinkAddresses;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.TlsOptions;
import java.util.Optional;

/**
 * How the server accepts leaf nodes. Immutable.
 *
 * @param listen port 0 for no listener, -1 for any free port
 * @param advertise the address that leaf nodes are told; its port may be 0
 * @param noAdvertise true if they are told none
 * @param minVersion the oldest server that may connect, empty for all
 * @param checksStreamSubjects true if permissions apply to the subjects that streams show
 */
public record ListenerOptions(
    HostPort listen,
    Optional<HostPort> advertise,
    boolean noAdvertise,
    Optional<TlsOptions> tls,
    LeafAccess access,
    Optional<Version> minVersion,
    CompressionOptions compression,
    boolean checksStreamSubjects) {

  static ListenerOptions read(ConfigFields block, LocalAccounts accounts) {
    Optional<TlsOptions> tls = LeafSection.tls(block);
    return new ListenerOptions(
        LinkAddresses.listen(block),
        LinkAddresses.advertise(block, "advertise", "leafnode_advertise"),
        block.bool("no_advertise").orElse(false),
        tls,
        LeafAccess.read(LeafSection.block(block, "authorization"), tls, accounts),
        block.text("min_version", "minimum_version").flatMap(text -> minimum(block, text)),
        LeafSection.compression(block),
        block.bool("check_stream_subjects").orElse(false));
  }

  private static Optional<Version> minimum(ConfigFields block, String text) {
    Optional<Version> version = Version.parse(text);
    Position at = block.positionOf("min_version", "minimum_version");
    if (version.isEmpty()) {
      block.problems().error(at, "invalid leafnode's minimum version: write it as \"2.10.0\"");
    } else if (version.get().isBefore(Version.FIRST_TOLD)) {
      block.problems().error(at, "the minimum version should be at least 2.8.0");
    }
    return version;
  }

  public boolean listens() {
    return listen.port() != 0;
  }
}
