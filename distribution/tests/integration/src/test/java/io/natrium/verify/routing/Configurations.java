package io.natrium.verify.routing;

import io.natrium.junit.ReservedPorts;
import io.natrium.verify.routing.Topology.Import;
import io.natrium.verify.routing.Topology.Server;
import io.natrium.verify.routing.Topology.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Writes the configuration files of a topology. Owner: the test's thread. */
final class Configurations {

  private final Topology topology;
  private final Operator operator;
  private final Path directory;
  private final Map<String, Integer> ports = new HashMap<>();

  Configurations(Topology topology, Operator operator, Path directory) {
    this.topology = topology;
    this.operator = operator;
    this.directory = directory;
  }

  Path write(Server server) throws IOException {
    StringJoiner text = new StringJoiner("\n", "", "\n");
    text.add(
        "server_name: '%s', listen: '127.0.0.1:-1', authorization { timeout: 30 }"
            .formatted(server.name()));
    List<Server> cluster = topology.cluster(server.cluster());
    if (cluster.size() > 1) {
      text.add(
          "cluster { name: %s, %s, pool_size: %d, routes: %s }"
              .formatted(
                  server.cluster(),
                  listen(server, "route"),
                  server.pool(),
                  urls(cluster.subList(0, cluster.indexOf(server)), "route")));
    }
    text.add(
        "leafnodes { %s, reconnect: '100ms', remotes: [%s] }"
            .formatted(listen(server, "leaf"), remote(server)));
    if (!server.isLeaf()) {
      text.add(gateway(server));
      text.add(
          topology.source == Source.CONFIG
              ? accounts(server)
              : operator.config(server, directory.resolve(server.name())));
    }
    return Files.writeString(directory.resolve(server.name() + ".conf"), text.toString());
  }

  /** Names only the clusters that start earlier, since a failed attempt costs a second. */
  private String gateway(Server server) {
    List<String> earlier =
        topology.supercluster().stream()
            .map(Server::cluster)
            .distinct()
            .takeWhile(name -> !name.equals(server.cluster()))
            .map(
                name ->
                    "{ name: %s, urls: %s }"
                        .formatted(name, urls(topology.cluster(name), "gateway")))
            .toList();
    return "gateway { name: %s, %s, gateways: %s }"
        .formatted(server.cluster(), listen(server, "gateway"), earlier);
  }

  private String remote(Server leaf) throws IOException {
    Server hub = leaf.hub();
    if (hub == null) {
      return "";
    }
    String user = "";
    String credentials = "";
    if (!hub.isLeaf() && topology.source == Source.CONFIG) {
      user = "user" + leaf.account() + ":secret@";
    } else if (!hub.isLeaf()) {
      Path file = directory.resolve(leaf.name() + ".creds");
      credentials =
          ", credentials: '" + Files.writeString(file, operator.credentials(leaf.account())) + "'";
    }
    return "{ url: 'nats://%s%s', ignore_discovered_servers: true%s }"
        .formatted(user, address(hub, "leaf"), credentials);
  }

  private String accounts(Server server) {
    StringJoiner text = new StringJoiner("\n", "system_account: SYS\naccounts {\n", "\n}");
    text.add("SYS { users: [{ user: sys, password: secret }] }");
    for (int account : topology.configuredAt(server)) {
      List<String> imports =
          topology.importsInForce().stream()
              .filter(one -> one.importer() == account)
              .map(Configurations::entry)
              .toList();
      text.add(
          """
          A%d {
            users: [{ user: user%1$d, password: secret }]
            exports: [{ stream: 'news.*' }, { service: 'ask.*' }]
            imports: %s
          }
          """
              .formatted(account, imports));
    }
    return text.toString();
  }

  private static String entry(Import one) {
    return "{ %s: { account: A%d, subject: '%s' }, to: '%s.%3$s' }"
        .formatted(
            one.service() ? "service" : "stream", one.exporter(), one.subject(), one.prefix());
  }

  private String listen(Server server, String kind) {
    return "listen: '" + address(server, kind) + "', authorization { timeout: 30 }";
  }

  private List<String> urls(List<Server> servers, String kind) {
    return servers.stream().map(server -> "'nats://" + address(server, kind) + "'").toList();
  }

  private String address(Server server, String kind) {
    return "127.0.0.1:" + ports.computeIfAbsent(server.name() + kind, key -> ReservedPorts.next());
  }
}
