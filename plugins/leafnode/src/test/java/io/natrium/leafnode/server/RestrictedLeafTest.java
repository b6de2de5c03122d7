package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Who gets the ordinary traffic of a leaf node whose user has few permissions. */
@Timeout(60)
@Tag("slow")
class RestrictedLeafTest {

  private static final String ONE = "'user':'one','pass':'p'";
  private static final String TWO = "'user':'two','pass':'p'";
  private static final String USERS =
      """
      accounts { A { users: [
        { user: one, password: p, permissions: { publish: ["inbox.*", public] } }
        { user: service, password: p, permissions: { publish: public, allow_responses: true } }
        { user: two, password: p }
      ] } }
      no_auth_user: two
      """;

  @RegisterExtension final Servers servers = new Servers();

  private RawClient subscriber(EmbeddedServer hub, String subject) throws IOException {
    RawClient client = servers.client(hub);
    client.send("SUB " + subject + " 1\r\n");
    client.flush();
    return client;
  }

  private static List<String> subjects(RawClient client) throws IOException {
    return client.flush().stream().map(Frame::subject).toList();
  }

  private void deliverFromStream(EmbeddedServer hub) throws IOException {
    RawClient leaf = servers.rawLeaf(hub, ONE);
    for (String stored : List.of("public", "local", "public")) {
      leaf.send("LMSG inbox.1 + $JS.ACK.S.C.1.1.1.1.0@" + stored + " q 0\r\n\r\n");
    }
    leaf.flush();
  }

  @Test
  void shouldDropTheReplyOfAUserThatMayNotAnswer() throws IOException {
    EmbeddedServer hub = servers.start(USERS, LISTEN);
    RawClient requester = subscriber(hub, "_R_.a.>");
    RawClient leaf = servers.rawLeaf(hub, ONE);
    leaf.send("LMSG _R_.a.b 0\r\n\r\n");
    assertEquals(List.of(), leaf.flush());
    assertEquals(List.of(), subjects(requester));
  }

  @Test
  void shouldGiveTheReplyOfAServiceOnlyToThoseWhoAwaitSuchReplies() throws IOException {
    EmbeddedServer hub = servers.start(USERS, LISTEN);
    RawClient requester = subscriber(hub, "_R_.a.>");
    RawClient observer = subscriber(hub, ">");
    RawClient leaf = servers.rawLeaf(hub, "'user':'service','pass':'p'");
    leaf.send("LMSG _R_.a.b 0\r\n\r\n".repeat(2) + "LMSG public 0\r\n\r\n");
    leaf.flush();
    assertEquals(List.of("_R_.a.b", "_R_.a.b"), subjects(requester));
    assertEquals(List.of("public"), subjects(observer));
  }

  @Test
  void shouldShowASubjectWithoutPermissionToItsConsumerAlone() throws IOException {
    EmbeddedServer hub = servers.start(USERS, LISTEN);
    RawClient consumer = subscriber(hub, "inbox.*");
    RawClient observer = subscriber(hub, ">");
    RawClient member = subscriber(hub, "> q");
    deliverFromStream(hub);
    assertEquals(List.of("public", "local", "public"), subjects(consumer));
    assertEquals(List.of("public", "public"), subjects(observer));
    assertEquals(List.of("public", "public"), subjects(member));
  }

  @Test
  void shouldShowItToNobodyIfStreamSubjectsAreChecked() throws IOException {
    EmbeddedServer hub = servers.start(USERS, LISTEN + "check_stream_subjects: true");
    RawClient consumer = subscriber(hub, "inbox.*");
    deliverFromStream(hub);
    assertEquals(List.of("public", "public"), subjects(consumer));
  }

  @Test
  void shouldReplaceTheConnectionOfAnotherUserOnlyForTheSameServer() throws IOException {
    EmbeddedServer hub = servers.start(USERS, LISTEN);
    String named = ",'name':'site','remote_account':'A','server_id':";
    RawClient first = servers.rawLeaf(hub, ONE + named + "'FIRST'");
    servers.rawLeaf(hub, TWO + named + "'SECOND'");
    assertEquals(List.of(), first.flush());
    assertEquals(List.of(), first.flush()); // a task of its loop has run by now
    servers.rawLeaf(hub, TWO + named + "'FIRST'");
    first.untilEnd();
  }
}
