package io.natrium.auth.jwt.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server whose accounts are pushed to it while clients are connected. */
@Timeout(60)
class OperatorModeTest {

  private static final TokenKey OPERATOR = TokenKey.operator();
  private static final TokenKey SYSTEM = TokenKey.account();

  @TempDir private static Path directory;
  private static NatsServer server;
  private static RawClient admin;

  private final TokenKey account = TokenKey.account();
  private final TokenKey user = TokenKey.user();

  @BeforeAll
  static void start() throws IOException {
    server =
        NatsServer.builder()
            .configText(
                """
                listen: "127.0.0.1:-1"
                operator: "%s"
                authorization { timeout: 30 }
                jetstream { store_dir: '%2$s/store' }
                resolver { type: full, dir: '%s', allow_delete: true }
                resolver_preload { %s: "%s" }
                """
                    .formatted(
                        OPERATOR.operatorToken(SYSTEM),
                        directory,
                        SYSTEM.name(),
                        OPERATOR.accountToken(SYSTEM, "")))
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-basic", new BasicAuthPlugin())
            .plugin("jetstream", new JetStreamPlugin())
            .plugin("auth-jwt", new JwtAuthPlugin())
            .build()
            .start();
    TokenKey administrator = TokenKey.user();
    admin = administrator.connect(server, SYSTEM.userToken(administrator, ""));
    assertEquals("", admin.settle());
    admin.sendLines("SUB answers 1");
  }

  @AfterAll
  static void stop() throws IOException {
    admin.close();
    server.close();
  }

  private static String ask(String subject, String payload) throws IOException {
    admin.sendLines("PUB " + subject + " answers " + payload.getBytes(UTF_8).length, payload);
    return admin.payloadOn("answers");
  }

  private static void push(TokenKey pushed, String more) throws IOException {
    String answer = ask("$SYS.REQ.CLAIMS.UPDATE", OPERATOR.accountToken(pushed, more));
    assertTrue(answer.contains("\"message\":\"jwt updated\""), answer);
  }

  private RawClient connected(String more) throws IOException {
    return connected(account, user, more);
  }

  private static RawClient connected(TokenKey account, TokenKey user, String more)
      throws IOException {
    RawClient client = user.connect(server, account.userToken(user, more));
    assertEquals("", client.settle());
    String info = client.line(); // what follows the first answer to a ping
    assertTrue(info.startsWith("INFO "), info);
    return client;
  }

  @Test
  void shouldRefuseUsersOfAccountsThatNobodyPushed() throws IOException {
    try (RawClient client = user.connect(server, account.userToken(user, ""))) {
      assertEquals("-ERR 'Authorization Violation'|EOF", client.settle());
    }
  }

  @Test
  void shouldHoldUsersToTheirPermissions() throws IOException {
    push(account, "");
    try (RawClient client = connected(",\"pub\":{\"allow\":[\"a\"]}")) {
      client.sendLines("PUB a 0", "", "PUB b 0", "");
      assertEquals("-ERR 'Permissions Violation for Publish to \"b\"'", client.settle());
    }
  }

  @Test
  void shouldDisconnectOnlyTheRevoked() throws IOException {
    push(account, "");
    TokenKey other = TokenKey.account();
    push(other, "");
    TokenKey neighbour = TokenKey.user();
    try (RawClient client = connected("");
        RawClient untouched = connected(other, neighbour, "")) {
      push(account, ",\"revocations\":{\"%s\":4000000000}".formatted(user.name()));
      assertEquals("-ERR 'User Authentication Revoked'", client.rest());
      untouched.sendLines("SUB a 1", "PUB a 2", "hi");
      assertEquals("hi", untouched.payloadOn("a"));
    }
  }

  @Test
  void shouldTellTheAccountsLimitOfPayload() throws IOException {
    push(account, "");
    try (RawClient client = connected("")) {
      assertTrue(ask("$SYS.REQ.CLAIMS.UPDATE", limited()).contains("jwt updated"));
      assertTrue(client.line().contains("\"max_payload\":100,"));
      client.sendLines("PUB a 101");
      assertEquals("-ERR 'Maximum Payload Violation'", client.rest());
    }
  }

  private String limited() {
    return OPERATOR.token(
        account.name(),
        "",
        "\"limits\":{\"subs\":-1,\"payload\":100,\"imports\":-1,\"exports\":-1,\"conn\":-1},"
            + "\"type\":\"account\"");
  }

  @Test
  void shouldShareWhatAnActivationTokenAllows() throws IOException {
    TokenKey exporter = TokenKey.account();
    TokenKey seller = TokenKey.user();
    String export =
        ",\"exports\":[{\"subject\":\"prices\",\"type\":\"stream\",\"token_req\":true%s}]";
    push(exporter, export.formatted(""));
    String token =
        exporter.token(
            account.name(),
            "",
            "\"subject\":\"prices\",\"kind\":\"stream\",\"type\":\"activation\"");
    String withoutToken =
        ",\"imports\":[{\"subject\":\"prices\",\"account\":\"%s\",\"type\":\"stream\"%s}]"
            .formatted(exporter.name(), "%s");
    push(account, withoutToken.formatted(""));
    try (RawClient buyer = connected("");
        RawClient source = connected(exporter, seller, "")) {
      buyer.sendLines("SUB prices 1");
      assertEquals("", buyer.settle());
      source.sendLines("PUB prices 1", "1");
      assertEquals("", source.settle());
      push(account, withoutToken.formatted(",\"token\":\"" + token + '"'));
      // The account changes at once, its clients follow one by one.
      String seen = "";
      while (!seen.contains("MSG prices")) {
        seen = told(buyer, source);
      }
      push(
          exporter,
          export.formatted(",\"revocations\":{\"%s\":4000000000}".formatted(account.name())));
      while (!seen.isEmpty()) {
        seen = told(buyer, source);
      }
    }
  }

  /** What a client gets of one more price. */
  private static String told(RawClient buyer, RawClient source) throws IOException {
    source.sendLines("PUB prices 1", "2");
    assertEquals("", source.settle());
    return buyer.settle();
  }

  @Test
  void shouldListAndDeleteAccounts() throws IOException {
    push(account, "");
    assertTrue(ask("$SYS.REQ.CLAIMS.LIST", "").contains(account.name()));
    try (RawClient client = connected("")) {
      String request =
          OPERATOR.token(
              OPERATOR.name(),
              "",
              "\"type\":\"generic\",\"accounts\":[\"" + account.name() + "\"]");
      String answer = ask("$SYS.REQ.CLAIMS.DELETE", request);
      assertTrue(answer.contains("deleted 1 accounts"), answer);
      assertEquals("-ERR 'Account Authentication Expired'", client.rest());
    }
    assertTrue(!ask("$SYS.REQ.CLAIMS.LIST", "").contains(account.name()));
    assertEquals("", ask("$SYS.REQ.ACCOUNT." + account.name() + ".CLAIMS.LOOKUP", ""));
  }

  @Test
  void shouldServeStreamsToTheFirstUserAfterARestart() throws IOException {
    String limits =
        "\"limits\":{\"subs\":-1,\"payload\":-1,\"conn\":-1,\"disk_storage\":-1,\"streams\":-1}";
    ask(
        "$SYS.REQ.CLAIMS.UPDATE",
        OPERATOR.token(account.name(), "", limits + ",\"type\":\"account\""));
    try (RawClient client = connected("")) {
      client.sendLines("SUB r 1", "PUB $JS.API.STREAM.CREATE.S r 12", "{\"name\":\"S\"}");
      assertTrue(client.payloadOn("r").contains("\"created\""));
    }
    stop();
    start();
    try (RawClient client = connected("")) {
      client.sendLines("SUB r 1", "PUB S r 0", "");
      assertTrue(client.payloadOn("r").contains("\"seq\":1"));
    }
  }

  @Test
  void shouldRefuseClaimsThatNoOperatorSigned() throws IOException {
    String forged = TokenKey.operator().accountToken(account, "");
    assertTrue(ask("$SYS.REQ.CLAIMS.UPDATE", forged).contains("\"code\":500"));
    assertTrue(!ask("$SYS.REQ.CLAIMS.LIST", "").contains(account.name()));
  }

  @Test
  void shouldLetTheServiceOfAnAccountDecide() throws IOException {
    TokenKey target = TokenKey.account();
    TokenKey service = TokenKey.user();
    push(target, "");
    push(
        account,
        ",\"authorization\":{\"auth_users\":[\"%s\"],\"allowed_accounts\":[\"%s\"]}"
            .formatted(service.name(), target.name()));
    try (RawClient answering = connected(account, service, "")) {
      answering.sendLines("SUB $SYS.REQ.USER.AUTH 1");
      assertEquals("", answering.settle());
      try (RawClient client =
          user.connect(server, account.userToken(user, ",\"bearer_token\":true"))) {
        admitNext(answering, account, target);
        assertEquals("", client.settle());
        assertTrue(client.line().contains("\"remote_account\":\"" + target.name()));
      }
    }
  }

  @Test
  void shouldApplyTheTemplateOfAScopedKeyToTheUsersOfAService() throws IOException {
    TokenKey service = TokenKey.user();
    push(
        account,
        ",\"authorization\":{\"auth_users\":[\"%s\"],\"allowed_accounts\":[\"*\"]}"
            .formatted(service.name()));
    String met = "'src':['127.0.0.0/8']";
    String later =
        "'times_location':'UTC','times':[{'start':'%02d:00:00','end':'%<02d:01:00'}]"
            .formatted(LocalTime.now(ZoneOffset.UTC).plusHours(12).getHour());
    try (RawClient answering = connected(account, service, "")) {
      answering.sendLines("SUB $SYS.REQ.USER.AUTH 1");
      assertEquals("", answering.settle());
      for (String template :
          List.of(
              met,
              later,
              "'src':['192.0.2.0/24']",
              "'allowed_connection_types':['MQTT']",
              "'proxy_required':true")) {
        TokenKey target = TokenKey.account();
        TokenKey scoped = TokenKey.account();
        push(
            target,
            ",'signing_keys':[{'kind':'user_scope','key':'%s','role':'r','template':{%s}}]"
                .formatted(scoped.name(), template)
                .replace('\'', '"'));
        try (RawClient client =
            user.connect(server, account.userToken(user, ",\"bearer_token\":true"))) {
          admit(
              answering,
              nextHead(answering),
              account,
              scoped,
              "\"issuer_account\":\"" + target.name() + '"');
          String said = client.settle();
          assertTrue(
              template.equals(met) ? said.isEmpty() : said.contains("Authorization Violation"),
              template + ": " + said);
        }
      }
    }
  }

  @Test
  void shouldWaitForTheServicesOfSeveralAccounts() throws IOException {
    TokenKey other = TokenKey.account();
    TokenKey service = TokenKey.user();
    String decides = ",\"authorization\":{\"auth_users\":[\"%s\"]}".formatted(service.name());
    push(account, decides);
    push(other, decides);
    String bearer = ",\"bearer_token\":true";
    try (RawClient slow = connected(account, service, "");
        RawClient quick = connected(other, service, "")) {
      slow.sendLines("SUB $SYS.REQ.USER.AUTH 1");
      quick.sendLines("SUB $SYS.REQ.USER.AUTH 1");
      assertEquals("", slow.settle());
      assertEquals("", quick.settle());
      try (RawClient first = user.connect(server, account.userToken(user, bearer))) {
        String head = slow.line();
        try (RawClient second = user.connect(server, other.userToken(user, bearer))) {
          admitNext(quick, other, other);
          assertEquals("", second.settle());
        }
        admit(slow, head, account, account);
        assertEquals("", first.settle());
      }
    }
  }

  /** Answers the next question by letting the peer into an account. */
  private static void admitNext(RawClient answering, TokenKey account, TokenKey target)
      throws IOException {
    admit(answering, nextHead(answering), account, target);
  }

  private static String nextHead(RawClient answering) throws IOException {
    String head = answering.line();
    while (!head.startsWith("MSG ")) {
      head = answering.line();
    }
    return head;
  }

  private static void admit(RawClient answering, String head, TokenKey account, TokenKey target)
      throws IOException {
    admit(answering, head, account, target, "\"subs\":-1,\"data\":-1,\"payload\":-1");
  }

  private static void admit(
      RawClient answering, String head, TokenKey account, TokenKey signer, String claims)
      throws IOException {
    String reply = head.split(" ")[3];
    String question =
        new String(Base64.getUrlDecoder().decode(answering.line().split("\\.")[1]), UTF_8);
    String key = question.replaceAll("(?s).*\"user_nkey\":\"([^\"]*)\".*", "$1");
    String serverId = question.replaceAll("(?s).*\"id\":\"(N[^\"]*)\".*", "$1");
    String placed = signer.token(key, "", claims + ",\"type\":\"user\"");
    String answer =
        account.token(
            key, serverId, "\"jwt\":\"" + placed + "\",\"type\":\"authorization_response\"");
    answering.sendLines("PUB " + reply + ' ' + answer.length(), answer);
  }

  @Test
  void shouldFillInTheHashOfAMappingAndRefuseADuplicate() throws IOException {
    push(account, ",\"mappings\":{\"a\":[{\"subject\":\"b.{{account-hash()}}\"}]}");
    String twice =
        ",\"mappings\":{\"a\":[{\"subject\":\"b\"},{\"subject\":\"b\",\"cluster\":\"c\"}]}";
    assertTrue(
        ask("$SYS.REQ.CLAIMS.UPDATE", OPERATOR.accountToken(account, twice))
            .contains("duplicate entry"));
    try (RawClient client = connected("")) {
      client.sendLines("SUB b.* 1", "PUB a 2", "hi");
      assertEquals("hi", client.payloadOn("b." + AccountHash.of(account.name())));
    }
  }

  @Test
  void shouldImportItsOwnConnectionsWithoutAnExport() throws IOException {
    String one =
        "{\"type\":\"service\",\"account\":\"%s\","
            + "\"subject\":\"$SYS.REQ.ACCOUNT.%s.CONNZ\",\"local_subject\":\"%s\"}";
    push(
        account,
        ",\"imports\":["
            + one.formatted(SYSTEM.name(), account.name(), "ours")
            + ','
            + one.formatted(SYSTEM.name(), SYSTEM.name(), "theirs")
            + ']');
    try (RawClient client = connected("")) {
      client.sendLines("SUB in.* 1", "PUB theirs in.theirs 0", "", "PUB ours in.ours 0", "");
      assertEquals("in.ours", client.message().subject());
    }
  }

  @Test
  void shouldListATierThatWasTakenAwayWhileItHasStreams() throws IOException {
    String limits =
        "\"type\":\"account\",\"limits\":{\"subs\":-1,\"payload\":-1,\"conn\":-1,"
            + "\"tiered_limits\":{\"%s\":{\"disk_storage\":1000000}}}";
    ask("$SYS.REQ.CLAIMS.UPDATE", OPERATOR.token(account.name(), "", limits.formatted("R1")));
    try (RawClient client = connected("")) {
      client.sendLines("SUB in 1", "PUB $JS.API.STREAM.CREATE.S in 12", "{\"name\":\"S\"}");
      client.payloadOn("in");
      ask("$SYS.REQ.CLAIMS.UPDATE", OPERATOR.token(account.name(), "", limits.formatted("R3")));
      JsonObject tiers;
      do {
        client.sendLines("PUB $JS.API.INFO in 0", "");
        tiers = JsonObject.read(client.payloadOn("in")).object("tiers");
      } while (!tiers.has("R3"));
      assertEquals(1, tiers.object("R1").number("streams"));
    }
  }
}
