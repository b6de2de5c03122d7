package io.natrium.kernel.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.system.monitor.Descriptions;
import io.natrium.system.monitor.HealthDocument;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MonitorRegistryTest {

  private final MonitorRegistry registry = new MonitorRegistry();
  private final HealthDocument document =
      new HealthDocument(() -> true, registry.healthChecks(), new Descriptions(registry));

  private static MonitorEndpoint endpoint(String name) {
    return new MonitorEndpoint() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public void answer(MonitorRequest request, JsonOut out) {
        out.beginObject().endObject();
      }
    };
  }

  private String health(boolean details) {
    JsonOut out = new JsonOut();
    document.write(new MonitorRequest(Map.of("details", details)), out);
    return out.text();
  }

  @Test
  void shouldNameAFailingStoreBeforeWhatFollowsFromIt() {
    registry.health(
        "jetstream cluster", request -> Optional.of(new HealthCheck.Problem("no leader")));
    registry.health("journal", request -> Optional.of(new HealthCheck.Problem("cannot read")));
    assertTrue(health(false).contains("journal: cannot read"), health(false));
  }

  @Test
  void shouldShowDocumentsOfPluginsBeforeThoseOfTheKernel() {
    registry.provide("VARZ", (request, out) -> out.value(1));
    MonitorEndpoint varz = endpoint("VARZ");
    Registration registration = registry.register(varz);
    registry.register(endpoint("CONNZ"));
    assertSame(varz, registry.byName("VARZ").orElseThrow());
    assertEquals(
        List.of("CONNZ", "VARZ"),
        registry.endpoints().stream().map(MonitorEndpoint::name).toList());
    assertThrows(IllegalStateException.class, () -> registry.register(endpoint("VARZ")));
    registration.close();
    assertNotSame(varz, registry.byName("VARZ").orElseThrow());
  }

  @Test
  void shouldLeaveOutDescriptionsThatAreEmptyOrFail() {
    registry.describe("a", out -> out.value(1));
    registry.describe("b", out -> {});
    registry.describe("c", JsonOut::beginObject);
    assertEquals(Map.of("a", "1"), new Descriptions(registry).descriptions(""));
  }

  @Test
  void shouldNameThePartThatDoesNotWork() {
    registry.health("fine", request -> Optional.empty());
    assertEquals("{\"status\":\"ok\",\"status_code\":200}", health(false));
    Registration store =
        registry.health(
            "store",
            request ->
                Optional.of(new HealthCheck.Problem("the disk is full").remedy("free space")));
    assertEquals(
        "{\"status\":\"unavailable\",\"status_code\":503,\"error\":\"store: the disk is full\"}",
        health(false));
    String details = health(true);
    assertTrue(
        details.startsWith(
            "{\"status\":\"error\",\"status_code\":503,"
                + "\"errors\":[{\"type\":\"CONNECTION\",\"error\":\"the disk is full\","
                + "\"part\":\"store\",\"since\":\"20"),
        details);
    assertTrue(details.endsWith("Z\",\"remedy\":\"free space\"}]}"), details);
    assertEquals(details, health(true), "since the first time");
    store.close();
    Map<String, String> absent = new LinkedHashMap<>();
    absent.put("account", "A");
    absent.put("stream", "S");
    registry.health("streams", request -> Optional.of(new HealthCheck.Problem("no S", absent)));
    assertEquals(
        "{\"status\":\"unavailable\",\"status_code\":404,\"error\":\"no S\"}", health(false));
    assertEquals(
        "{\"status\":\"error\",\"status_code\":404,\"errors\":"
            + "[{\"type\":\"STREAM\",\"account\":\"A\",\"stream\":\"S\",\"error\":\"no S\"}]}",
        health(true));
  }

  @Test
  void shouldPreferAThirdPartysNameWhicheverCameFirst() {
    MonitorEndpoint bundled = endpoint("STREAMZ");
    MonitorEndpoint foreign = endpoint("STREAMZ");
    Registration first = registry.forThirdParties().register(foreign);
    registry.register(bundled);
    assertEquals(List.of(foreign), registry.endpoints());
    first.close();
    assertEquals(List.of(bundled), registry.endpoints());
    registry.forThirdParties().register(foreign);
    assertEquals(List.of(foreign), registry.endpoints());
    assertThrows(
        IllegalStateException.class,
        () -> registry.forThirdParties().register(endpoint("STREAMZ")));

    registry.forThirdParties().describe("archive", out -> out.value(1));
    registry.describe("archive", out -> out.value(2));
    assertEquals(Map.of("archive", "1"), new Descriptions(registry).descriptions(""));
  }

  @Test
  void shouldCountBothHealthChecksOfOneName() {
    HealthCheck failing = request -> Optional.of(new HealthCheck.Problem("is full"));
    Registration bundled = registry.health("disk", failing);
    registry.forThirdParties().health("disk", request -> Optional.empty());
    assertTrue(health(false).contains("disk: is full"), health(false));
    bundled.close();
    registry.health("archive", request -> Optional.empty());
    registry.forThirdParties().health("archive", failing);
    assertTrue(health(false).contains("archive: is full"), health(false));
  }
}
