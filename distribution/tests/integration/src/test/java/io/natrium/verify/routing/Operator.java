package io.natrium.verify.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.natrium.testkit.CalloutService;
import io.natrium.verify.routing.Topology.Import;
import io.natrium.verify.routing.Topology.Server;
import io.natrium.verify.routing.Topology.Source;
import io.nats.client.NKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentHashMap;

/** Issues the JWTs of a topology, and serves them to URL resolvers. Owner: the test's thread. */
final class Operator implements AutoCloseable {

  /** The number of the system account. */
  static final int SYSTEM = Topology.ACCOUNTS;

  private static final String UNLIMITED = "'subs':-1,'data':-1,'payload':-1";

  private final NKey signer = NKey.createOperator(new SecureRandom());
  private final NKey user = NKey.createUser(new SecureRandom());
  private final List<NKey> keys = new ArrayList<>();
  private final List<String> ids = new ArrayList<>();
  private final List<String> userTokens = new ArrayList<>();
  private final Map<String, String> accountTokens = new ConcurrentHashMap<>();
  private final Topology topology;
  private final String token;
  private final HttpServer web;

  /** Each JWT is a second younger than the one before. */
  private long issuedAt = Instant.now().getEpochSecond() - 1000;

  Operator(Topology topology) throws IOException, GeneralSecurityException {
    this.topology = topology;
    for (int account = 0; account <= SYSTEM; account++) {
      NKey key = CalloutService.newIssuer();
      keys.add(key);
      ids.add(CalloutService.publicKey(key));
      userTokens.add(sign(key, user, "'type':'user','bearer_token':true," + UNLIMITED));
    }
    token = sign(signer, signer, "'type':'operator','system_account':'" + id(SYSTEM) + "'");
    issue(SYSTEM);
    for (int account = 0; account < topology.accounts(); account++) {
      issue(account);
    }
    web = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    web.createContext("/", this::serve);
    web.start();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String id = exchange.getRequestURI().getPath().substring(1);
      byte[] body = accountTokens.getOrDefault(id, "").getBytes(UTF_8);
      exchange.sendResponseHeaders(body.length > 0 || id.isEmpty() ? 200 : 404, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  String id(int account) {
    return ids.get(account);
  }

  /** Signs an account as the topology has it now. */
  String issue(int account) throws IOException, GeneralSecurityException {
    StringJoiner imports = new StringJoiner(",");
    for (Import one : topology.imports) {
      if (one.importer() == account) {
        imports.add(
            "{'account':'%s','type':'%s','subject':'%s','local_subject':'%s.%3$s'}"
                .formatted(
                    id(one.exporter()),
                    one.service() ? "service" : "stream",
                    one.subject(),
                    one.prefix()));
      }
    }
    String claims =
        """
        'type':'account','imports':[%s],
        'exports':[{'type':'stream','subject':'news.*'},{'type':'service','subject':'ask.*'}],
        'limits':{%s,'imports':-1,'exports':-1,'wildcards':true,'conn':-1,'leaf':-1}
        """
            .formatted(imports, UNLIMITED);
    String issued = sign(signer, keys.get(account), claims);
    accountTokens.put(id(account), issued);
    return issued;
  }

  private String sign(NKey issuer, NKey subject, String nats)
      throws IOException, GeneralSecurityException {
    String claims =
        "{'iat':%d,'iss':'%s','sub':'%s','nats':{%s,'version':2}}"
            .formatted(
                issuedAt++,
                CalloutService.publicKey(issuer),
                CalloutService.publicKey(subject),
                nats);
    String signed = encode("{'typ':'JWT','alg':'ed25519-nkey'}") + "." + encode(claims);
    return signed + "." + encode(issuer.sign(signed.getBytes(UTF_8)));
  }

  private static String encode(String json) {
    return encode(json.replace('\'', '"').getBytes(UTF_8));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  String userToken(int account) {
    return userTokens.get(account);
  }

  String credentials(int account) {
    return """
        -----BEGIN NATS USER JWT-----
        %s
        ------END NATS USER JWT------
        -----BEGIN USER NKEY SEED-----
        %s
        ------END USER NKEY SEED------
        """
        .formatted(userToken(account), new String(user.getSeed()));
  }

  /** The operator and the resolver of a server. Caches ask the first server, which has all JWTs. */
  String config(Server server, Path directory) {
    boolean caches = topology.source == Source.CACHE && !server.equals(topology.servers.get(0));
    StringJoiner preload = new StringJoiner(", ", "\nresolver_preload { ", " }");
    accountTokens.forEach(
        (id, jwt) -> {
          if (!caches || id.equals(id(SYSTEM))) {
            preload.add(id + ": '" + jwt + "'");
          }
        });
    String resolver =
        switch (topology.source) {
          case URL -> "URL(http://127.0.0.1:" + web.getAddress().getPort() + "/)";
          case MEMORY -> "MEMORY" + preload;
          default ->
              "{ type: %s, dir: '%s' }%s".formatted(caches ? "cache" : "full", directory, preload);
        };
    return "operator: '" + token + "'\nresolver: " + resolver;
  }

  @Override
  public void close() {
    web.stop(0);
  }
}
