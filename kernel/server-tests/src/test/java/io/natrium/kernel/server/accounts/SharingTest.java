package io.natrium.kernel.server.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import io.natrium.testkit.TestServers;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Chains of imports, imports of an own export, and mappings on the way. */
class SharingTest {

  private static NatsServer server;

  @BeforeAll
  static void start() {
    server =
        TestServers.start(
            """
            accounts {
              A {
                users: [ { user: a, password: a } ]
                exports: [
                  { stream: "news.>" }
                  { stream: "again.>" }
                  { service: "deep" }
                  { service: "dropped" }
                  { service: "near" }
                  { service: "measured", latency: "measures" }
                  { service: "further" }
                  { service: "cell.{{account-hash()}}" }
                ]
                imports: [
                  { stream: { account: A, subject: "again.>" } }
                  { service: { account: A, subject: "near" }, to: "further" }
                  { service: { account: A, subject: "further" }, to: "furthest" }
                ]
                mappings { "dropped": [ { destination: "dropped", weight: 0 } ] }
              }
              B {
                users: [ { user: b, password: b } ]
                imports: [
                  { stream: { account: A, subject: "news.>" }, prefix: "p" }
                  { service: { account: A, subject: "deep" } }
                  { service: { account: A, subject: "dropped" } }
                  { service: { account: A, subject: "measured" } }
                  {
                    service: { account: A, subject: "cell.{{account-hash-import()}}" }
                    to: "cell.{{account-hash()}}"
                  }
                ]
                exports: [ { service: "deep" } ]
                mappings { "box.one": "box.two", "mine": "at.{{account-hash()}}" }
              }
              C {
                users: [ { user: c, password: c } ]
                imports: [ { service: { account: B, subject: "deep" } } ]
                exports: [ { service: "deep" } ]
              }
              D {
                users: [ { user: d, password: d } ]
                imports: [ { service: { account: C, subject: "deep" } } ]
              }
              SYS {
                users: [ { user: s, password: s } ]
              }
            }
            system_account: SYS
            """);
  }

  @BeforeEach
  void awaitEndOfEarlierClients() {
    Await.noClients(server);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static RawClient user(String name) throws IOException {
    return RawClient.user(server, name);
  }

  /** Answers the request that has come. */
  private static void answer(RawClient service) throws IOException {
    service.sendLines("PUB " + service.settle().split(" ")[3] + " 1", "y");
    service.settle();
  }

  @Test
  void shouldCountImportedMessagesTowardsTheMaximumOfASubscription() throws IOException {
    try (RawClient a = user("a");
        RawClient b = user("b")) {
      b.sendLines("SUB > 1", "UNSUB 1 3", "PUB own 1", "1");
      assertEquals("MSG own 1 1|1", b.settle());
      a.sendLines("PUB news.a 1", "2", "PUB news.b 1", "3", "PUB news.c 1", "4");
      a.settle();
      assertEquals("MSG p.news.a 1 1|2|MSG p.news.b 1 1|3", b.settle());
      b.sendLines("PUB own 1", "5");
      assertEquals("", b.settle());
    }
  }

  @Test
  void shouldNameTheLastAccountOfAChainBehindTheRequester() throws IOException {
    try (RawClient a = user("a");
        RawClient d = user("d")) {
      a.sendLines("SUB deep 1");
      a.settle();
      d.sendLines("PUB deep 1", "x");
      d.settle();
      String seen = a.settle();
      assertTrue(seen.contains("{\"acc\":\"D\",\"svc\":\"B\""), seen);
    }
  }

  @Test
  void shouldMapTheSubjectThatAnAnswerIsAwaitedOn() throws IOException {
    try (RawClient a = user("a");
        RawClient b = user("b")) {
      a.sendLines("SUB deep 1");
      a.settle();
      b.sendLines("SUB box.* 1", "PUB deep box.one 1", "x");
      b.settle();
      answer(a);
      assertEquals("MSG box.two 1 1|y", b.settle());
    }
  }

  @Test
  void shouldFillInTheHashesOfAccounts() throws IOException {
    try (RawClient a = user("a");
        RawClient b = user("b")) {
      b.sendLines("SUB at.> 1", "PUB mine 1", "x");
      assertEquals("MSG at.b2oh2L6w 1 1|x", b.settle());
      a.sendLines("SUB cell.* 1");
      a.settle();
      b.sendLines("PUB cell.b2oh2L6w 1", "x");
      b.settle();
      String asked = a.settle();
      assertTrue(asked.startsWith("HMSG cell.NUmM6cRx 1 "), asked);
    }
  }

  @Test
  void shouldTellThatNobodyAnswersWhereAMappingDropsTheRequest() throws IOException {
    try (RawClient a = user("a");
        RawClient b = user("b")) {
      a.sendLines("SUB dropped 1");
      a.settle();
      b.sendLines("SUB box 1", "PUB dropped box 1", "x");
      String told = b.settle();
      assertTrue(told.contains("NATS/1.0 503|"), told);
      assertEquals("", a.settle());
    }
  }

  @Test
  void shouldDeliverAnOwnStreamOnceMoreByItsImport() throws IOException {
    try (RawClient a = user("a")) {
      a.sendLines("SUB again.> 1", "PUB again.x 1", "x");
      assertEquals("MSG again.x 1 1|x|MSG again.x 1 1|x", a.settle());
    }
  }

  @Test
  void shouldFollowImportsOfOwnServicesOneIntoTheOther() throws IOException {
    try (RawClient a = user("a");
        RawClient asking = user("a")) {
      a.sendLines("SUB near 1");
      a.settle();
      asking.sendLines("SUB box 1", "PUB furthest box 1", "x");
      asking.settle();
      answer(a);
      assertEquals("MSG box 1 1|y", asking.settle());
    }
  }

  @Test
  void shouldTellThatNobodyWaitsForAMeasuredAnswerAnyMore() throws IOException {
    try (RawClient a = user("a");
        RawClient b = user("b")) {
      a.sendLines("SUB measured 1", "SUB measures 2");
      a.settle();
      b.sendLines("SUB box 1", "PUB measured box 1", "x", "UNSUB 1");
      b.settle();
      String told = a.payloadOn("measures");
      assertTrue(told.contains("\"status\":408,\"description\":\"Request Timeout\""), told);
      assertTrue(told.endsWith("\"service\":0,\"system\":0,\"total\":0}"), told);
    }
  }

  @Test
  void shouldTellUsersOfTheSystemAccountWhoTheyAre() throws IOException {
    try (RawClient s = user("s")) {
      s.sendLines("SUB box 1", "PUB $SYS.REQ.USER.INFO box 0", "");
      String told = s.payloadOn("box");
      assertTrue(told.contains("{\"user\":\"s\",\"account\":\"SYS\""), told);
    }
  }

  private static String refusal(String account) {
    return assertThrows(
            RuntimeException.class,
            () -> TestServers.start("accounts { A { users: [ { user: a } ], " + account + " } }"))
        .getMessage();
  }

  @Test
  void shouldRefuseToMeasureWhatHasManyAnswersOrWouldMeasureItself() {
    assertTrue(
        refusal("exports: [ { service: s, response: stream, latency: l } ]")
            .contains("on subject \"l\": bad service response type"));
    assertTrue(
        refusal("exports: [ { service: \">\", latency: l } ]")
            .contains("on subject \"l\": invalid publish subject"));
  }

  @Test
  void shouldRefuseTheHashOfAnAccountThatIsNotConcerned() {
    String reason = "function is not available in this context in {{account-hash-import()}}";
    assertTrue(
        refusal("exports: [ { stream: \"s.{{account-hash-import()}}\" } ]")
            .contains(
                "Error adding stream export \"s.{{account-hash-import()}}\":"
                    + " invalid mapping destination: "
                    + reason));
    assertTrue(refusal("mappings { s: \"t.{{account-hash-import()}}\" }").contains(reason));
  }

  @Test
  void shouldRefuseOwnImportsThatLeadBackToTheFirst() {
    assertTrue(
        refusal(
                "exports: [ { service: \">\" } ], imports: ["
                    + " { service: { account: A, subject: s }, to: t },"
                    + " { service: { account: A, subject: t }, to: s } ]")
            .contains("import forms a cycle"));
    assertTrue(
        refusal(
                "exports: [ { stream: \"s.>\" }, { stream: \"t.>\" } ], imports: ["
                    + " { stream: { account: A, subject: \"s.>\" }, to: \"t.>\" },"
                    + " { stream: { account: A, subject: \"t.>\" }, to: \"u.>\" } ]")
            .contains("import forms a cycle"));
  }

  @Test
  void shouldHoldARestrictionOfAnExportThatIsWrittenTwice() {
    String message =
        assertThrows(
                RuntimeException.class,
                () ->
                    TestServers.start(
                        "accounts { A { exports: [ { service: s }, { service: s, accounts: [A] } ] },"
                            + " B { imports: [ { service: { account: A, subject: s } } ] } }"))
            .getMessage();
    assertTrue(message.contains("service import not authorized"), message);
  }
}
