package com.example.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import java.net.URI;
import java.util.List;
import redis.clients.jedis.Jedis;

/** What every plugin has to keep, with the jar as it is shipped. */
class RedisPluginContractIT extends PluginContractTest {

  private static String block(String fields) {
    return "plugins { redis-pubsub {\n  " + fields + " } }";
  }

  @Override
  protected String configuration() {
    return block("listen: \"127.0.0.1:0\"");
  }

  @Override
  protected NatsServer.Builder prepare(NatsServer.Builder builder) {
    return builder.plugin("tcp", new TcpPlugin()).withoutListener();
  }

  @Override
  protected void use(NatsServer server) {
    URI url = URI.create(server.ports().of("redis-pubsub").get(0));
    try (Jedis client = new Jedis(url.getHost(), url.getPort(), 30_000)) {
      assertEquals(0, client.publish("greeting", "hi"));
    }
  }

  @Override
  protected List<ConfigCase> configurations() {
    return List.of(
        ConfigCase.accepted(block("listen: \"localhost:4333\", store_timeout: \"1s\"")),
        ConfigCase.refused(
            block("listen: \":4333\""),
            "2:3: listen needs a host and a port, as in 127.0.0.1:4333"),
        ConfigCase.refused(
            block("store_timeout: \"0s\", listen: \"localhost:0\""),
            "2:3: store_timeout must be at least 1ms"));
  }

  @Override
  protected List<String> refusedReloads() {
    return List.of(block("listen: \"localhost:0\""));
  }
}
