package io.natrium.spi.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.auth.TokenInfo;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReadLimitTest {

  private static Optional<ReadLimit> of(List<String> allow, String... deny) {
    return ReadLimit.of(new SubjectRules(Optional.ofNullable(allow), List.of(deny)));
  }

  @Test
  void shouldCoverOnlyFiltersThatNoDenialOverlaps() {
    ReadLimit limit = of(List.of("a.>", "b.*", "größe"), "a.secret.*").orElseThrow();
    ReadLimit sent = ReadLimit.in(limit.addTo("")).orElseThrow();

    for (String filter : List.of("a.x", "a.x.>", "a.*", "b.*", "größe")) {
      assertTrue(limit.covers(filter) && sent.covers(filter), filter);
    }
    for (String filter : List.of("a.>", "a.*.x", "a.secret.x", "b.>", "*.x", ">", "", "a..x")) {
      assertFalse(limit.covers(filter) || sent.covers(filter), filter);
    }
    assertTrue(limit.allows("a.secret".getBytes(UTF_8), 0, 8));
    assertFalse(limit.allows("a.secret.x".getBytes(UTF_8), 0, 10));
  }

  @Test
  void shouldLimitOnlyWhoMayNotSubscribeToEverything() {
    assertEquals(Optional.empty(), of(null));
    assertEquals(Optional.empty(), of(List.of(">"), "jobs workers"));
    assertFalse(of(List.of()).orElseThrow().covers("a"));
    assertFalse(of(List.of("jobs workers")).orElseThrow().covers("jobs"));
    assertFalse(of(null, "a").orElseThrow().covers("$MQTT.msgs.a"));
  }

  @Test
  void shouldNotBeWidenedByTheHeadersOfTheClient() {
    ReadLimit limit = of(List.of("a")).orElseThrow();
    for (String forged : List.of("+> |", "| +> |", "+>", "", "+b ".repeat(30_000) + "|")) {
      for (String name : List.of("Natrium-Read-Limit", "natrium-read-limit")) {
        String line = name + ": " + forged + "\r\n";
        for (String block : List.of("NATS/1.0\r\n" + line + line + "\r\n", "\r\n\r\n" + line)) {
          assertFalse(ReadLimit.in(limit.addTo(block)).orElseThrow().covers("b"), block);
        }
      }
    }
  }

  @Test
  void shouldSendDenyRulesInAHeaderThatOtherServersIgnore() {
    SubjectRules rules = new SubjectRules(Optional.of(List.of("own")), List.of("a.>", "b q"));
    ReadLimit limit = ReadLimit.ofDenied(rules).orElseThrow();
    String headers = limit.addTo(limit.addTo(""));
    ReadLimit sent = ReadLimit.in(headers).orElseThrow();

    assertEquals("NATS/1.0\r\nNatrium-Read-Deny: +> -a.> |\r\n\r\n", headers);
    assertTrue(sent.isDenyOnly() && sent.covers("b") && sent.covers("$MQTT.msgs.b"));
    assertFalse(sent.covers("a.x") || sent.covers("$MQTT.msgs.a.x"));
    assertEquals(
        Optional.empty(), ReadLimit.ofDenied(new SubjectRules(rules.allow(), List.of("b q"))));
  }

  @Test
  void shouldKeepDenyRulesWhateverTheClientWrites() {
    ReadLimit limit =
        ReadLimit.ofDenied(new SubjectRules(Optional.empty(), List.of("a"))).orElseThrow();
    for (String forged : List.of("+> |", "| +> |", "+>", "", "+b ".repeat(30_000) + "|")) {
      for (String name : List.of("Natrium-Read-Limit", "natrium-read-deny")) {
        String block = "NATS/1.0\r\n" + name + ": " + forged + "\r\n\r\n";
        ReadLimit sent = ReadLimit.in(limit.addTo(block)).orElseThrow();

        assertFalse(sent.covers("a") || sent.covers("$MQTT.rmsgs.a"), block);
        assertTrue(sent.denyOnlyPart().isPresent() || !sent.covers("b"), block);
      }
    }
  }

  @Test
  void shouldAllowOnlyWhatAllLimitsAllow() {
    String first = of(List.of("a", "b")).orElseThrow().addTo("");
    ReadLimit both = ReadLimit.in(of(List.of("b", "c")).orElseThrow().addTo(first)).orElseThrow();

    assertEquals(List.of("b"), List.of("a", "b", "c").stream().filter(both::covers).toList());
    assertFalse(ReadLimit.in(ReadLimit.NOTHING.addTo(first)).orElseThrow().covers("a"));
  }

  @Test
  void shouldApplyInAnAccountWhoseJwtHasTheTag() {
    AccountSpec plain = AccountSpec.named("A");
    AccountSpec tagged =
        new AccountSpec(
            "A",
            "",
            AccountLimits.NONE,
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new TokenInfo("A", List.of("natrium.check_subscribe_permissions"), "", ""));

    assertFalse(ReadLimit.appliesIn(plain));
    assertTrue(ReadLimit.appliesIn(tagged));
  }
}
