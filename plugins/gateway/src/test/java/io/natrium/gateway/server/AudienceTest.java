package io.natrium.gateway.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Who learns whose interest and who gets whose messages, for every pair of link kinds, as recorded
 * from nats-server 2.15.4. A wrong cell loses messages or sends them in a circle.
 */
@Timeout(120)
@Tag("slow")
class AudienceTest {

  /**
   * A kind of peer.
   *
   * @param receives takes messages and tells interest
   * @param sends brings messages and learns interest; the same connection except for gateways
   * @param subscribe what stands before the subject
   */
  private record Party(
      String name, ScriptedPeer receives, ScriptedPeer sends, String subscribe, String publish) {

    Party(String name, ScriptedPeer both, String subscribe, String publish) {
      this(name, both, both, subscribe, publish);
    }

    boolean isClient() {
      return publish.equals("PUB");
    }
  }

  private final List<Party> parties = new ArrayList<>();
  private final List<String> table = new ArrayList<>();
  private int subjects;

  @Test
  void shouldBeThatOfNatsServer() throws IOException {
    try (SurroundedServer server = new SurroundedServer()) {
      surround(server);
      hear(parties.get(0).sends(), "nothing");
      for (String queue : List.of("", " q")) {
        for (Party subscriber : parties) {
          examine(subscriber, queue);
        }
      }
      SurroundedServer.compare("audience.txt", table);
    }
  }

  private void surround(SurroundedServer server) throws IOException {
    for (String hub : List.of("HUB1", "HUB2")) {
      parties.add(new Party(hub.toLowerCase(Locale.ROOT), server.hub(hub), "LS+", "LMSG"));
    }
    parties.add(new Party("client", server.client(), "SUB", "PUB"));
    parties.add(new Party("route1", server.route("R1"), "RS+ A", "RMSG A"));
    parties.add(new Party("route2", server.route("R2"), "RS+ A", "RMSG A"));
    parties.add(new Party("route/L", server.route("R3"), "LS+ L A", "LMSG L A"));
    parties.add(new Party("gateway1", server.to("EAST"), server.from("EAST"), "RS+ A", "RMSG A"));
    parties.add(new Party("gateway2", server.to("WEST"), server.from("WEST"), "RS+ A", "RMSG A"));
    parties.add(new Party("leaf1/L", server.leaf("L1", "L"), "LS+", "LMSG"));
    parties.add(new Party("leaf2/L", server.leaf("L2", "L"), "LS+", "LMSG"));
    parties.add(new Party("leaf3/M", server.leaf("M1", "M"), "LS+", "LMSG"));
    parties.add(new Party("leaf4", server.leaf("alone", ""), "LS+", "LMSG"));
  }

  private void examine(Party subscriber, String queue) throws IOException {
    String subject = "t." + ++subjects;
    String last = subscriber.isClient() ? " " + subjects : queue.isEmpty() ? "" : " 1";
    table.add(subscriber.name() + (queue.isEmpty() ? " subscribes" : " joins a queue group"));
    table.add(
        "  learnt by "
            + hear(
                subscriber.receives().send(subscriber.subscribe() + ' ' + subject + queue + last),
                subject));
    List<String> senders = new ArrayList<>();
    for (Party publisher : parties) {
      String groups = queue.isEmpty() || publisher.isClient() ? "" : " |" + queue;
      String sizes = publisher.publish().startsWith("LMSG L") ? " 0 0~" : " 0~";
      List<String> frames =
          publisher.sends().send(publisher.publish() + ' ' + subject + groups + sizes).flush();
      frames.addAll(subscriber.receives().flush());
      List<String> got = mentions(publisher, frames, subject);
      if (!queue.isEmpty()
          && !SurroundedServer.isReference()
          && isPassedOnByNatsServerAlone(publisher, subscriber)) {
        assertEquals(List.of(), got);
        got = List.of(publisher.name());
      }
      if (!queue.isEmpty()
          && !SurroundedServer.isReference()
          && isReturnedByNatriumAlone(publisher, subscriber)) {
        assertEquals(List.of(publisher.name()), got);
        got = List.of();
      }
      senders.addAll(got);
    }
    table.add("  gets from " + senders);
  }

  /** One known difference: a message for a queue group whose last member here has just left. */
  private static boolean isPassedOnByNatsServerAlone(Party from, Party to) {
    return from.equals(to)
        ? from.name().equals("leaf4")
        : from.name().startsWith("route") && to.name().matches("route/L|hub.*");
  }

  /** The other difference: such a message may go back to its own server. */
  private static boolean isReturnedByNatriumAlone(Party from, Party to) {
    return from.equals(to) && from.name().matches("route[12]");
  }

  /** Who is told of a subject, after the server has read all that a peer has sent. */
  private List<String> hear(ScriptedPeer sender, String subject) throws IOException {
    List<String> own = sender.flush();
    List<String> names = new ArrayList<>();
    for (Party party : parties) {
      names.addAll(mentions(party, party.sends() == sender ? own : party.sends().flush(), subject));
    }
    return names;
  }

  /**
   * The name once for each frame about the subject, with the origin cluster where the frame has
   * one.
   */
  private static List<String> mentions(Party party, List<String> frames, String subject) {
    return frames.stream()
        .map(frame -> List.of(frame.split(" ", -1)))
        .filter(words -> words.contains(subject))
        .map(words -> party.name() + (words.indexOf(subject) == 3 ? " as " + words.get(1) : ""))
        .toList();
  }
}
