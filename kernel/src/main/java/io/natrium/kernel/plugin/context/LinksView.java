package io.natrium.kernel.plugin.context;

import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.spi.Registration;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LeafPort;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.LinkTraffic;
import io.natrium.spi.link.Links;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import java.util.function.Predicate;

/**
 * Links as one plugin sees them: each is an entry of the ledger, and its channel is closed when the
 * plugin stops. Thread: as the contract says.
 */
record LinksView(Links links, RegistrationLedger ledger) implements Links {

  @Override
  public LinkPort open(LinkSpec spec, StreamChannel channel) {
    String name = spec.role() + " " + channel.peer().host() + ':' + channel.peer().port();
    Registration entry = ledger.enter(Kind.LINK, name, () -> () -> channel.close(true));
    return new Port(links.open(spec, channel), entry);
  }

  /** The kernel closes these with the sessions of the plugin's protocol. */
  @Override
  public LeafPort openLeaf(LinkSpec spec, StreamChannel channel) {
    return links.openLeaf(spec, channel);
  }

  @Override
  public Advertisement advertised() {
    return links.advertised();
  }

  @Override
  public Registration observe(LinkRole to, Predicate<String> accounts, InterestListener listener) {
    return ledger.enter(Kind.SUBSCRIPTION, "interest", () -> links.observe(to, accounts, listener));
  }

  @Override
  public Registration advertise(Advertisement content) {
    return ledger.enter(Kind.ENDPOINT, "advertisement", () -> links.advertise(content));
  }

  private record Port(LinkPort target, Registration entry) implements LinkPort {

    @Override
    public void leadsTo(String name, Predicate<String> accounts) {
      target.leadsTo(name, accounts);
    }

    @Override
    public void rank(int nearer) {
      target.rank(nearer);
    }

    @Override
    public long id() {
      return target.id();
    }

    @Override
    public void introduce(String server, boolean traces) {
      target.introduce(server, traces);
    }

    @Override
    public LinkTraffic traffic() {
      return target.traffic();
    }

    @Override
    public LinkAccount account(String name) {
      return target.account(name);
    }

    @Override
    public void eachInterest(InterestListener listener) {
      target.eachInterest(listener);
    }

    @Override
    public WireSink wire() {
      return target.wire();
    }

    @Override
    public Outbound outbound() {
      return target.outbound();
    }

    @Override
    public void endBatch() {
      target.endBatch();
    }

    @Override
    public void countStale() {
      target.countStale();
    }

    @Override
    public void ended() {
      target.ended();
      entry.close();
    }
  }
}
