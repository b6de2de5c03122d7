package io.natrium.leafnode.solicit;

import io.natrium.leafnode.config.RemoteUrl;
import io.natrium.shared.link.config.LinkUrl;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configured and the discovered URLs of one remote, in turn (LEAF-18). Owned like the remote.
 */
final class HubAddresses {

  private static final Logger LOG = LoggerFactory.getLogger(HubAddresses.class);
  private static final int MOST_DISCOVERED = 256;

  private final List<RemoteUrl> configured;
  private final boolean shuffles;
  private final List<RemoteUrl> turn;

  HubAddresses(List<RemoteUrl> configured, boolean shuffles) {
    this.configured = configured;
    this.shuffles = shuffles;
    this.turn = new ArrayList<>(configured);
    if (shuffles) {
      Collections.shuffle(turn);
    }
  }

  /** The next URL. One without credentials gets those of the first configured URL that has some. */
  RemoteUrl next() {
    RemoteUrl url = turn.remove(0);
    turn.add(url);
    LinkUrl login =
        Stream.concat(Stream.of(url), configured.stream())
            .map(RemoteUrl::address)
            .filter(address -> !address.user().isEmpty())
            .findFirst()
            .orElse(url.address());
    return new RemoteUrl(
        url.scheme(), url.address().withCredentials(login.user(), login.password()), url.path());
  }

  /** The name that the certificate of a hub has to show. */
  String certificateName(RemoteUrl url) {
    String name =
        url.address()
            .dialSpec(configured.stream().map(RemoteUrl::address).toList())
            .certificateName();
    return name.isEmpty() ? url.address().host() : name;
  }

  /** Takes the addresses in the INFO of a hub in place of those discovered before. */
  void discover(List<String> addresses) {
    List<RemoteUrl> found = new ArrayList<>();
    for (String address : addresses.subList(0, Math.min(addresses.size(), MOST_DISCOVERED))) {
      try {
        RemoteUrl url = RemoteUrl.parse(configured.get(0).scheme() + "://" + address);
        if (configured.stream().noneMatch(known -> known.address().isAddressOf(url.address()))) {
          found.add(url);
        }
      } catch (IllegalArgumentException wrong) {
        LOG.error("The hub names the address {}: {}", Quoted.of(address), wrong.getMessage());
      }
    }
    turn.removeIf(url -> !configured.contains(url) && !found.contains(url));
    found.removeAll(turn);
    if (shuffles) {
      Collections.shuffle(found);
    }
    turn.addAll(0, found);
  }
}
