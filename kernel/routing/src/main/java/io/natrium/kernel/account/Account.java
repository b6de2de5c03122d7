package io.natrium.kernel.account;

import io.natrium.kernel.interest.MatchMemory;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.spi.Registration;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountLimits;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** An account: a subject space of its own. Thread: any; each value is replaced as a whole. */
public final class Account {

  /** The connections of the account at one other server. */
  record Connected(int clients, int leafNodes) {}

  private final String name;
  private final SubscriptionIndex index;
  private final DrainedSubjects drained = new DrainedSubjects();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicInteger internalClients = new AtomicInteger();
  private final AtomicInteger leafNodes = new AtomicInteger();
  private final Supplier<Map<String, Connected>> elsewhere;
  private final PublishHooks hooks;
  private final PendingReplies replies;
  private final Traffic past = new Traffic();
  private volatile Instant updated = Instant.now();
  private volatile AccountSpec spec;
  private volatile MappingTable mappings;
  private volatile boolean limitsReads;
  private volatile boolean loaded;
  private volatile List<AccountImport> imports = List.of();
  private volatile List<StreamImport> streamImports = List.of();
  private final List<Runnable> importers = new CopyOnWriteArrayList<>();

  /** Makes one whose clients at other servers are counted, by server, in a map. */
  Account(
      String name,
      Supplier<Map<String, Connected>> elsewhere,
      PublishHooks hooks,
      MemoryBudget memory,
      MatchMemory matches) {
    index = new SubscriptionIndex(matches);
    replies =
        new PendingReplies(
            index, memory.meter("service_replies", HeapMeter.Kind.EACH, memory.total() / 16));
    this.hooks = hooks;
    this.name = name;
    this.elsewhere = elsewhere;
    this.spec = AccountSpec.named(name);
  }

  public String name() {
    return name;
  }

  /** False if the server only relays it, and does not know its rules. */
  public boolean isLoaded() {
    return loaded;
  }

  void loaded(boolean now) {
    loaded = now;
  }

  public PublishHooks hooks() {
    return hooks;
  }

  public SubscriptionIndex index() {
    return index;
  }

  public DrainedSubjects drained() {
    return drained;
  }

  /** The number of connected clients. */
  public AtomicInteger connections() {
    return connections;
  }

  /** The number of leaf node connections, or else of clients. */
  public AtomicInteger connections(boolean ofLeafNodes) {
    return ofLeafNodes ? leafNodes : connections;
  }

  /** The number of leaf node connections. */
  public AtomicInteger leafNodes() {
    return leafNodes;
  }

  /** The number of open clients inside the server, such as those of streams. */
  public AtomicInteger internalClients() {
    return internalClients;
  }

  /** Whether a client or a leaf node is connected. */
  public boolean isInUse() {
    return connections.get() > 0 || leafNodes.get() > 0;
  }

  /** The number of other servers at which the account has clients. */
  public long serversElsewhere() {
    return elsewhere.get().values().stream().filter(server -> server.clients() > 0).count();
  }

  /** How many leaf nodes, or else clients, the limit and the other servers leave to this server. */
  public long room(boolean forLeafNodes) {
    long limit = forLeafNodes ? limits().leafNodes() : limits().connections();
    if (limit < 0) {
      return Long.MAX_VALUE;
    }
    return Math.max(
        0,
        limit
            - elsewhere.get().values().stream()
                .mapToLong(forLeafNodes ? Connected::leafNodes : Connected::clients)
                .sum());
  }

  /** The replies that services here owe to other accounts. */
  public PendingReplies replies() {
    return replies;
  }

  /** The traffic of connections that have left the account, and all traffic of its links. */
  public Traffic past() {
    return past;
  }

  public Instant updated() {
    return updated;
  }

  public AccountSpec spec() {
    return spec;
  }

  public AccountLimits limits() {
    return spec.limits();
  }

  /** Null without mappings. */
  public MappingTable mappings() {
    return mappings;
  }

  /** The imports that are in force. */
  public List<AccountImport> imports() {
    return imports;
  }

  /** The streams of other accounts that subscribers here get. */
  public List<StreamImport> streamImports() {
    return streamImports;
  }

  /** Whether allow lists, not only deny rules, hold for stored messages. */
  public boolean limitsReads() {
    return limitsReads;
  }

  void specify(AccountSpec newSpec, MappingTable newMappings) {
    limitsReads = ReadLimit.appliesIn(newSpec);
    spec = newSpec;
    mappings = newMappings;
    imports = newSpec.imports();
    updated = Instant.now();
  }

  void imports(List<AccountImport> inForce) {
    imports = List.copyOf(inForce);
  }

  void streamImports(List<StreamImport> inForce) {
    streamImports = List.copyOf(inForce);
    importers.forEach(Runnable::run);
  }

  /**
   * Has somebody told when there are other imports. Clients are asked for their rights again then,
   * so they need not.
   *
   * @return ends that
   */
  public Registration followImports(Runnable listener) {
    importers.add(listener);
    return () -> importers.remove(listener);
  }

  @Override
  public String toString() {
    return name;
  }
}
