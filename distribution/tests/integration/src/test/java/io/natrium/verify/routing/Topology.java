package io.natrium.verify.routing;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The servers, accounts and clients that a seed draws. Accounts are numbers. Owner: the test's
 * thread.
 */
final class Topology {

  /** The last one is created while the servers run. */
  static final int ACCOUNTS = 4;

  /** Where the accounts come from. */
  enum Source {
    CONFIG,
    MEMORY,
    FULL,
    CACHE,
    URL
  }

  /**
   * A server of the supercluster, or a leaf node.
   *
   * @param hub where a leaf node connects to
   * @param account that of a leaf node in the supercluster
   * @param pool the {@code pool_size} of its cluster
   */
  record Server(String name, String cluster, int pool, @Nullable Server hub, int account) {
    boolean isLeaf() {
      return hub != null;
    }

    @Override
    public String toString() {
      return hub == null ? name : name + ">" + hub.name + "/" + account;
    }
  }

  /** The services {@code ask.*} or the stream {@code news.*} of an account, under a prefix. */
  record Import(int importer, int exporter, boolean service, String prefix) {
    String subject() {
      // Imports may overlap, but not be equal.
      String stream = prefix.startsWith("also") ? "news.today" : "news.*";
      return service ? "ask.*" : stream;
    }
  }

  /** The queue group is empty for none. */
  record Subscription(String subject, String queue) {}

  /** It also answers requests on {@code ask.NAME}. */
  record Client(String name, Server server, int account, List<Subscription> subscriptions) {}

  final Source source;
  final List<Server> servers = new ArrayList<>();
  final List<Client> clients = new ArrayList<>();
  final Set<Import> imports = new LinkedHashSet<>();
  private final SplittableRandom random;
  private final Set<Server> withAllAccounts = new HashSet<>();
  private int accounts = ACCOUNTS - 1;
  private int clientsMade;

  Topology(long seed) {
    random = new SplittableRandom(seed);
    source = Source.values()[Math.floorMod(seed, Source.values().length)];
    for (String cluster :
        List.of("east", "west", "north").subList(0, pick(List.of(1, 2, 2, 2, 3, 3)))) {
      int pool = pick(List.of(-1, 1, 3));
      for (int i = pick(List.of(1, 2, 2, 3)); i > 0; i--) {
        servers.add(new Server(cluster + i, cluster, pool, null, 0));
      }
    }
    servers.stream().filter(server -> random.nextInt(3) == 0).forEach(withAllAccounts::add);
    for (int site = random.nextInt(3); site > 0; site--) {
      addLeafCluster("site" + site);
    }
    for (int account = 0; account < accounts; account++) {
      drawImports(account);
      addClients(account);
    }
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Each of its servers picks a hub in any cluster, or all pick one in another leaf cluster. */
  private void addLeafCluster(String cluster) {
    Server last = servers.get(servers.size() - 1);
    boolean chained = last.isLeaf() && random.nextBoolean();
    List<Server> hubs = chained ? cluster(last.cluster()) : supercluster();
    int account = chained ? last.account() : random.nextInt(accounts);
    for (int i = pick(List.of(1, 2, 2)); i > 0; i--) {
      servers.add(new Server(cluster + "-" + i, cluster, 1, pick(hubs), account));
    }
  }

  List<Server> supercluster() {
    return servers.stream().filter(server -> !server.isLeaf()).toList();
  }

  List<Server> cluster(String name) {
    return servers.stream().filter(server -> server.cluster().equals(name)).toList();
  }

  /** How many accounts exist so far. */
  int accounts() {
    return accounts;
  }

  /** Creates the last account, from which others may have wanted to import all along. */
  int addAccount() {
    addClients(accounts);
    return accounts++;
  }

  /** Accounts import only from later ones, which rules out cycles. */
  void drawImports(int importer) {
    imports.removeIf(one -> one.importer() == importer);
    for (int exporter = importer + 1; exporter < ACCOUNTS; exporter++) {
      for (String prefix : List.of("to", "from", "also")) {
        if (random.nextInt(3) == 0) {
          imports.add(new Import(importer, exporter, prefix.equals("to"), prefix + exporter));
        }
      }
    }
  }

  List<Import> importsInForce() {
    return imports.stream().filter(one -> one.exporter() < accounts).toList();
  }

  private void addClients(int account) {
    addClient(account, pick(supercluster()));
    addClient(account, pick(supercluster()));
    for (Server server : servers) {
      if (server.isLeaf() && server.account() == account && random.nextInt(4) > 0) {
        addClient(account, server);
      }
    }
  }

  /** Replaces a client by another one of its account. */
  void moveClient() {
    addClient(clients.remove(random.nextInt(clients.size())).account(), pick(supercluster()));
  }

  private void addClient(int account, Server server) {
    List<String> prefixes = new ArrayList<>(List.of(""));
    for (int exporter = account + 1; exporter < ACCOUNTS; exporter++) {
      prefixes.addAll(List.of("from" + exporter + ".", "also" + exporter + "."));
    }
    List<Subscription> subscriptions = new ArrayList<>();
    for (String prefix : prefixes) {
      // Groups of one name would share the messages of an export, even across accounts.
      for (String queue : List.of("", prefix + "workers" + account)) {
        if (random.nextBoolean()) {
          subscriptions.add(new Subscription(prefix + "news.*", queue));
        }
      }
    }
    if (random.nextInt(4) == 0) {
      subscriptions.add(new Subscription(">", ""));
    }
    clients.add(new Client("c" + clientsMade++, server, account, subscriptions));
  }

  /** The accounts in the configuration file of a server: on most, only those that it needs. */
  Set<Integer> configuredAt(Server server) {
    Set<Integer> needed = new TreeSet<>();
    clients.stream()
        .filter(client -> client.server().equals(server))
        .forEach(client -> needed.add(client.account()));
    servers.stream()
        .filter(leaf -> server.equals(leaf.hub()))
        .forEach(leaf -> needed.add(leaf.account()));
    for (int account = 0; account < accounts; account++) {
      if (withAllAccounts.contains(server)) {
        needed.add(account);
      }
      for (Import one : importsInForce()) {
        if (one.importer() == account && needed.contains(account)) {
          needed.add(one.exporter());
        }
      }
    }
    return needed;
  }

  @Override
  public String toString() {
    List<String> places =
        clients.stream()
            .map(client -> client.name() + "@" + client.server().name() + "/" + client.account())
            .toList();
    return source + " " + servers + " " + places + " " + importsInForce();
  }
}
