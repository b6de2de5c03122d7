package io.natrium.kernel.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.account.Accounts;
import io.natrium.kernel.account.PendingReplies;
import io.natrium.kernel.interest.MatchCache;
import io.natrium.kernel.interest.MatchCounts;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.kernel.service.ServiceBinder;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.shared.system.AccountView;
import io.natrium.shared.system.ConnectionView;
import io.natrium.shared.system.SubscriptionView;
import io.natrium.shared.system.TrafficSnapshot;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** An account as the SPI shows it. Thread: any. */
record LiveAccount(SessionEnvironment environment, Account account) implements AccountView {

  @Override
  public String name() {
    return account.name();
  }

  @Override
  public AccountSpec spec() {
    return account.spec();
  }

  @Override
  public boolean isInUse() {
    return account.isInUse();
  }

  @Override
  public Usage usage() {
    return new Usage(
        account.connections().get(),
        account.leafNodes().get(),
        account.serversElsewhere(),
        account.updated());
  }

  @Override
  public TrafficSnapshot pastTraffic() {
    return account.past().snapshot(TrafficSnapshot::new);
  }

  @Override
  public IndexCounts index() {
    SubscriptionIndex index = account.index();
    MatchCounts counts = index.matchCounts();
    return new IndexCounts(
        index.size(),
        index.inserts(),
        index.removes(),
        counts.matches(),
        counts.receivers(),
        counts.maxFanOut());
  }

  @Override
  public List<ConnectionView> connections() {
    return LiveConnection.of(environment, environment.connections().of(account));
  }

  @Override
  public void forEachSubscription(Consumer<SubscriptionView> visitor) {
    account.index().forEach(entry -> visitor.accept(new LiveSubscription(account, entry)));
  }

  @Override
  public boolean hasInterest(String subject) {
    byte[] bytes = subject.getBytes(UTF_8);
    MatchCache once = new MatchCache(account.index());
    boolean found = once.match(bytes, 0, bytes.length).hasReceivers();
    once.drop();
    return found;
  }

  @Override
  public List<AccountImport> validImports() {
    return account.imports();
  }

  @Override
  public List<AccountImport> systemImports() {
    Accounts all = environment.accounts();
    return all.hasSystem()
        ? List.copyOf(ServiceBinder.systemImports(account, all.system()))
        : List.of();
  }

  @Override
  public Map<String, PendingReply> pendingReplies(int max) {
    Map<String, PendingReply> owed = new TreeMap<>();
    account.replies().some(max).forEach((reply, route) -> owed.put(reply, pending(route)));
    return owed;
  }

  private static PendingReply pending(PendingReplies.Route route) {
    String subject = new String(route.subject(), UTF_8);
    return new PendingReply(route.requester().name(), subject, route.timing() != null);
  }

  /** By hand, since the generated one is linked when the first client connects. */
  @Override
  public boolean equals(Object other) {
    return other instanceof LiveAccount view && view.account == account;
  }

  @Override
  public int hashCode() {
    return account.hashCode();
  }
}
