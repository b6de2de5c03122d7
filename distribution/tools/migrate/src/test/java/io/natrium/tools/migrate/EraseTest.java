package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.tools.migrate.erase.EraseCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After {@code natrium erase}, no file has a byte of the subjects or their messages. */
class EraseTest extends TwoSides {
  private static final String WHO = "zq7Xk2pW";
  private static final String SECRET = "Hv93-main-street";
  private static final String FILTER = "orders." + WHO + ".>";
  private static final String ID = "0123456789abcdef0123456789abcdef";

  private static Run erase(Side side, String words, String answer) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    List<String> line = List.of(("--server " + side.address() + ' ' + words).split(" "));
    int status =
        new EraseCommand(Map.of(), new ByteArrayInputStream(answer.getBytes(UTF_8)))
            .run(line, out, out);
    return new Run(status, bytes.toString(UTF_8));
  }

  private List<Path> filesWith(String side, String... texts) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(folder.resolve(side))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        try {
          // Closing the file LOCK would release the lock of the server in this process.
          String content =
              file.endsWith("LOCK") ? "" : new String(Files.readAllBytes(file), ISO_8859_1);
          if (Stream.of(texts).anyMatch(content::contains)) {
            found.add(file);
          }
        } catch (NoSuchFileException deleted) {
          found.remove(file);
        }
      }
    }
    return found;
  }

  private void orders() {
    origin.stream("ORDERS", "'subjects':['orders.>'],'max_msgs_per_subject':1,'deny_delete':true");
    origin.publish("orders.other.new", "kept");
    origin.publish("orders." + WHO + ".purged", SECRET);
    origin.api("STREAM.PURGE.ORDERS", "{'filter':'orders." + WHO + ".purged'}");
    origin.publish("orders." + WHO + ".new", SECRET);
    origin.publish("orders." + WHO + ".new", SECRET, "Nats-Msg-Id: " + WHO);
  }

  private void awaitMessages(Side side, String stream, long count) {
    Await.until(stream + " has its messages", () -> side.state(stream, "messages") == count);
  }

  @Test
  void erasesReplacedValuesDeadLettersAndRenamedCopies() throws IOException {
    origin.stream("AUDIT", "'subjects':['$JS.EVENT.ADVISORY.API']");
    origin.stream("DEAD", "'subjects':['dead'],'storage':'memory'");
    origin.stream("ORDERS", "'subjects':['orders.>'],'max_msgs_per_subject':1,'deny_delete':true");
    origin.publish("orders." + WHO + ".new", SECRET);
    origin.publish("orders.other.new", "kept");
    List<Object> before = origin.contents("ORDERS");
    origin.consumer("ORDERS", "ship", ",'metadata':{'natrium.dead_letter':'DEAD'}");
    origin.send(
        Message.of(origin.pull("ORDERS", "ship").reply(), null, null, "+TERM".getBytes(UTF_8)));
    awaitMessages(origin, "DEAD", 1);
    origin.publish("orders." + WHO + ".new", SECRET, "Nats-Msg-Id: " + WHO);
    origin.stream(
        "COPY",
        "'mirror':{'name':'ORDERS','subject_transforms':[{'src':'orders.>','dest':'copy.>'}]}");
    awaitMessages(origin, "COPY", 2);
    assertFalse(filesWith("origin", SECRET).isEmpty());

    Run run = erase(origin, FILTER, "yes\n");
    run.expect(
        0,
        "Done on all replicas",
        "  COPY    1 message\n  DEAD    1 message\n  ORDERS  1 message\n");
    assertFalse(run.output().substring(run.output().indexOf("Erasure ")).contains(WHO));
    assertEquals(List.of(), filesWith("origin", SECRET, WHO));
    origin.restart();
    assertEquals(List.of(before.get(1), 3L), origin.contents("ORDERS"));
    assertEquals("kept", origin.last("COPY", ">"));
    erase(origin, "--status", "").expect(0, "Done on all replicas", "ORDERS  erasure ");

    erase(origin, "--force --object typo/a orders.other.>", "")
        .expect(1, "there is no bucket typo");
    assertEquals("kept", origin.last("ORDERS", ">"));
    erase(origin, "--force orders.none typo.>", "")
        .expect(0, "No stream takes publishes on typo.>");
    erase(origin, "--force typo.>", "").expect(0, "the removed messages of 2 other streams");
  }

  @Test
  @Tag("slow")
  void goesOnAfterARestartAndReachesAStandby() throws IOException {
    orders();
    try (Following following = new Following(origin.address(), target, "")) {
      following.awaitCurrent();
    }
    assertFalse(filesWith("target", SECRET).isEmpty());
    erase(target, "--force " + FILTER, "").expect(1, "ORDERS  it is on standby");
    erase(origin, "--force --timeout 1ms " + FILTER, "").expect(3, "Pending", "is rewriting files");
    origin.restart();
    Await.until("the origin is done", () -> erase(origin, "--status", "").status() == 0);
    assertEquals(List.of(), filesWith("origin", SECRET, WHO));
    try (Following following = new Following(origin.address(), target, "")) {
      following.awaitCurrent();
    }
    Await.until("the standby is done", () -> erase(target, "--status", "").status() == 0);
    assertEquals(List.of(), filesWith("target", SECRET, WHO));
    assertCopied("ORDERS");
  }

  private void putObject(String name, String nuid, String content) {
    origin.publish("$O.B.C." + nuid, content);
    origin.publish(
        "$O.B.M." + Base64.getUrlEncoder().encodeToString(name.getBytes(UTF_8)),
        "{'name':'%s','bucket':'B','nuid':'%s','size':%d,'chunks':1}"
            .formatted(name, nuid, content.length())
            .replace('\'', '"'),
        "Nats-Rollup: sub");
  }

  @Test
  @Tag("slow")
  void erasesAnObjectWithItsVersions() throws IOException {
    origin.stream(
        "OBJ_B",
        "'subjects':['$O.B.C.>','$O.B.M.>'],'discard':'new','allow_rollup_hdrs':true,'metadata':{'natrium.versions':'5'}");
    putObject("other", "N0", "kept");
    List<Object> before = origin.contents("OBJ_B");
    putObject(WHO, "N1", SECRET);
    putObject(WHO, "N2", SECRET + " again");
    erase(origin, "--force --object B/" + WHO, "").expect(0, "OBJ_B  5 messages");
    assertEquals(List.of(), filesWith("origin", SECRET, WHO, "enE3WGsy"));
    assertEquals(before.subList(0, 3), origin.contents("OBJ_B").subList(0, 3));
    putObject(WHO, "N3", "new");
    assertEquals(6, origin.state("OBJ_B", "messages"));
  }

  @Test
  @Tag("slow")
  void erasesNothingWithoutConsentOrPermission() {
    origin.reconfigure(
        "jetstream {",
        """
        authorization { users: [
          {user: a, password: p, permissions: {
            publish: {deny: ['$JS.API.STREAM.PURGE.ORDERS']}, subscribe: {deny: ['orders.other.>']}
          }}
        ] }
        jetstream {""");
    orders();
    origin.stream("SEALED", "'subjects':['s.>']");
    origin.stream("SEALED", "'subjects':['s.>'],'sealed':true");
    origin.stream("KEPT", "'subjects':['k.>'],'deny_purge':true");
    String login = "--user a --password p ";
    erase(origin, login + FILTER, "").expect(1, "ORDERS  1 message", "nothing was erased");
    erase(origin, login + FILTER, "no\n").expect(1, "nothing was erased");
    erase(origin, login + "orders.>", "").expect(1, "ORDERS  its matching messages");
    erase(origin, login + "--force *." + WHO + ".>", "")
        .expect(1, "Skipped:", "it has deny_purge", "it is sealed", "PURGE.ORDERS");
    assertEquals(2, origin.state("ORDERS", "messages"));
    erase(origin, login + "--status", "").expect(0, "No stream has had an erasure");
    erase(origin, login + "--force nothing", "").expect(0, "No stream takes or has");
    erase(origin, login + "a..b", "").expect(2, "not a valid subject");
    erase(origin, login + "--force", "").expect(2, "give a filter");

    String prepare = "{'filters':['>'],'id':'" + ID + "'}";
    String ticket = origin.api("STREAM.ERASE.PREPARE.KEPT", prepare).text("ticket");
    String confirm = "{'seq':1,'erasure':'" + ticket + "'}";
    assertEquals("stream purge not permitted", origin.error("STREAM.PURGE.KEPT", confirm));
    assertTrue(origin.error("STREAM.PURGE.ORDERS", confirm).startsWith("unknown erasure ticket"));
    assertEquals("bad request", origin.error("STREAM.PURGE.ORDERS", confirm.replace("1,", "9,")));
    for (String body : List.of("{'id':'" + ID + "'}", "{'filters':['>'],'id':'x'}")) {
      assertFalse(origin.error("STREAM.ERASE.PREPARE.ORDERS", body).isEmpty());
    }
    assertEquals(2, origin.state("ORDERS", "messages"));
  }
}
