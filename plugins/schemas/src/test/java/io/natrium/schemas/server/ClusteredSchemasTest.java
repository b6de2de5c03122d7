package io.natrium.schemas.server;

import static io.natrium.schemas.server.Tenant.FITS;
import static io.natrium.schemas.server.Tenant.MISFITS;
import static io.natrium.schemas.server.Tenant.ORDER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.ClusterUnderTest;
import io.natrium.schemas.SchemasPlugin;
import io.natrium.testkit.Await;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ClusteredSchemasTest {

  /** Repeats a request until a leader answers. */
  private static String settled(Tenant tenant, String subject, String body) {
    String[] error = {""};
    Await.until(
        subject + " is answered",
        () -> {
          try {
            error[0] = tenant.error(subject, body);
            return !error[0].startsWith("10008") || error[0].contains("plugin schemas");
          } catch (CompletionException noLeader) {
            return false;
          }
        });
    return error[0];
  }

  private static void lead(Tenant tenant, String server) {
    Await.until(
        server + " leads",
        () -> {
          String leader = tenant.info("S").object("cluster").text("leader");
          if (!leader.isEmpty() && !leader.equals(server)) {
            tenant.ask(
                "$JS.API.STREAM.LEADER.STEPDOWN.S", "{'placement':{'preferred':'" + server + "'}}");
          }
          return leader.equals(server);
        });
  }

  @Test
  void noLeaderStoresAMessageUnchecked() {
    try (ClusterUnderTest cluster = ClusterUnderTest.of(3, "")) {
      cluster.server(0).withJetStream();
      cluster.server(1).withJetStream().plugin("schemas", SchemasPlugin::new);
      cluster.server(2).withJetStream().plugin("schemas", SchemasPlugin::new);
      cluster.start().awaitHealthy();
      Tenant tenant = Tenant.of(cluster.server(0).server(), "$G");
      tenant.createBucket(3);
      assertEquals("", settled(tenant, "$KV.schemas.order", ORDER));
      tenant.create("S", "order", ",'num_replicas':3");

      lead(tenant, "test-1");
      assertTrue(settled(tenant, "S.a", MISFITS).startsWith("19002"));
      tenant.put("order", "{'required':['name']}");
      assertTrue(settled(tenant, "S.a", FITS).endsWith("(required)"));
      tenant.put("order", ORDER);

      lead(tenant, "test-0");
      assertTrue(settled(tenant, "S.a", FITS).contains("the plugin schemas is not running"));

      cluster.server(2).restart();
      cluster.awaitHealthy();
      lead(tenant, "test-2");
      assertTrue(settled(tenant, "S.a", MISFITS).startsWith("19002"));
      assertEquals("", settled(tenant, "S.a", FITS));
      assertEquals(1, tenant.messages("S"));
    }
  }
}
