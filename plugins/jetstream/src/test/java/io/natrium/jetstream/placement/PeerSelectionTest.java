package io.natrium.jetstream.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.Placement;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.Versions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PeerSelectionTest {

  private static Candidate server(String id, long free, int streams, String... tags) {
    return new Candidate(
        id,
        id.substring(0, 1),
        List.of(tags),
        !id.endsWith("-off"),
        Versions.LEVEL,
        free,
        free >= 10,
        streams,
        streams);
  }

  private static StreamConfig stream(int replicas, String... tags) {
    return StreamConfig.builder()
        .name("S")
        .numReplicas(replicas)
        .maxBytes(10)
        .placement(Optional.of(new Placement("", List.of(tags), "")))
        .build();
  }

  private static String choose(StreamConfig config, String uniqueTag, Candidate... servers) {
    PeerSelection selection = new PeerSelection(List.of(servers), config, uniqueTag, 10);
    return selection
        .anywhere("b")
        .map(set -> String.join(" ", set.peers()))
        .orElseGet(
            () ->
                selection.failure().getMessage().replace("no suitable peers for placement, ", ""));
  }

  @Test
  void shouldTakeNearlyEqualSpaceAsEqual() {
    assertEquals(
        "b2",
        choose(stream(1), "", server("b1", 1_000, 3), server("b2", 900, 2), server("b3", 100, 0)));
  }

  @Test
  void shouldPreferTheNearestClusterThatIsLargeEnough() {
    Candidate[] servers = {server("a1", 99, 0), server("a2", 99, 1), server("b1", 99, 5)};
    assertEquals("b1", choose(stream(1), "", servers));
    assertEquals("a1 a2", choose(stream(2), "", servers));
  }

  @Test
  void shouldUseAnOfflineServerOnlyBesideAMajority() {
    assertEquals(
        "b1 b2 b3-off",
        choose(stream(3), "", server("b1", 99, 1), server("b2", 99, 2), server("b3-off", 99, 0)));
    assertEquals(
        "peer offline", choose(stream(2), "", server("b1", 99, 1), server("b3-off", 99, 0)));
  }

  @Test
  void shouldSpreadOverZonesUnlessTheStreamNamesOne() {
    Candidate[] servers = {
      server("b1", 99, 0, "az:1"), server("b2", 99, 1, "az:1"), server("b3", 99, 2, "az:2")
    };
    assertEquals("b1 b3", choose(stream(2), "az:", servers));
    assertEquals("b1 b2", choose(stream(2, "AZ:1"), "az:", servers));
    assertEquals("server tag not unique", choose(stream(3), "az:", servers));
  }

  @Test
  void shouldSayWhyEachServerWasPassedOver() {
    assertEquals(
        "exclude tag set, insufficient storage, miscellaneous issue, tags not matched ['ssd'], tags excluded ['old']",
        choose(
            stream(2, "ssd", "!old"),
            "",
            server("b1", 99, 0, "ssd", "!jetstream"),
            server("b2", 9, 0, "ssd"),
            server("b3", 99, 10, "ssd"),
            server("b4", 99, 0),
            server("b5", 99, 0, "ssd", "old")));
  }
}
