package io.natrium.jetstream.meta;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.peer.Peer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerSetTest {
  /** The cluster of a stream on a and b; each server is written as name:cluster. */
  private static String label(String offline, String... servers) {
    List<KnownServer> members =
        Arrays.stream(servers)
            .map(each -> each.split(":"))
            .map(each -> new KnownServer(each[0], each[1], List.of(), 0))
            .toList();
    return new PeerSet("east", List.of(Peer.idOf("a"), Peer.idOf("b")))
        .relabeled(members, id -> !id.equals(Peer.idOf(offline)))
        .cluster();
  }

  @Test
  void shouldFollowServersThatAgreeOnAnotherClusterName() {
    assertEquals("west", label("", "a:west", "b:west", "c:east"));
    assertEquals("east", label("", "a:west", "b:east", "c:west"));
  }

  @Test
  void shouldPassOverAnOfflineServerOnlyOnceTheFormerNameIsGone() {
    assertEquals("west", label("b", "a:west", "b:east", "c:west"));
    assertEquals("east", label("b", "a:west", "b:east", "c:east"));
  }
}
