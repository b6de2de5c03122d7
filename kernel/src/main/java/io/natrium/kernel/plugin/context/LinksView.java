package io.natrium.kernel.plugin.context;

import io.natrium.kernel.link.ServerLinks;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.pause.PluginPause;
import io.natrium.spi.Registration;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.Links;
import io.natrium.spi.transport.StreamChannel;
import java.util.function.Predicate;

/**
 * Links as one plugin sees them: each is an entry of the ledger, and its channel is closed when the
 * plugin stops. Thread: as the contract says.
 */
record LinksView(
    ServerLinks links, RegistrationLedger ledger, PluginPause pause, ContextLoader loader)
    implements Links {

  @Override
  public LinkPort open(LinkSpec spec, StreamChannel channel) {
    return links.open(spec, channel, enter(spec, channel)::close);
  }

  /** The kernel closes these with the sessions of the plugin's protocol. */
  @Override
  public LeafPort openLeaf(LinkSpec spec, StreamChannel channel) {
    return links.openLeaf(spec, channel, enter(spec, channel)::close);
  }

  private Registration enter(LinkSpec spec, StreamChannel channel) {
    String name = spec.role() + " " + channel.peer().host() + ':' + channel.peer().port();
    return ledger.enter(Kind.LINK, name, () -> () -> channel.close(true));
  }

  @Override
  public Advertisement advertised() {
    return links.advertised();
  }

  @Override
  public Registration observe(LinkRole to, Predicate<String> accounts, InterestListener listener) {
    InterestListener guarded = loader.proxy(InterestListener.class, listener);
    return ledger.enter(Kind.SUBSCRIPTION, "interest", () -> links.observe(to, accounts, guarded));
  }

  @Override
  public Registration advertise(Advertisement content) {
    return ledger.enter(Kind.ENDPOINT, "advertisement", () -> pause.keep(links.advertise(content)));
  }
}
