package io.natrium.gateway.config;

import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.config.TlsOptions;
import java.util.List;
import java.util.Optional;

/**
 * An entry of the list {@code gateways}: another cluster. Immutable.
 *
 * @param tls empty for that of the block {@code gateway}
 */
public record RemoteGateway(String name, List<LinkUrl> urls, Optional<TlsOptions> tls) {

  public RemoteGateway {
    urls = List.copyOf(urls);
  }
}
