package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** In doubt, another cluster counts as having a stream. */
class RemoteStreamsTest {
  private final RemoteStreams streams = new RemoteStreams();

  @Test
  void shouldAssumeEveryNameBeyondTheLimits() {
    for (int i = 0; i <= RemoteStreams.MAX_PER_ACCOUNT; i++) {
      assertFalse(streams.mayHaveHad("A", "JOBS"));
      streams.remember("A", "S" + i);
    }
    assertTrue(streams.mayHaveHad("A", "JOBS"));
    assertFalse(streams.mayHaveHad("B", "S1"));
    for (int i = 0; i < 20_000; i++) {
      streams.remember("A" + i, "S");
    }
    assertTrue(streams.mayHaveHad("B", "S1"));
  }

  @Test
  void shouldRuleOutANameOnlyWhileConnected() {
    ByteBuffer jobs = ByteBuffer.wrap("JOBS".getBytes(UTF_8));
    StreamInterest interest = new StreamInterest();
    assertTrue(streams.mayHave("A", jobs));
    streams.connected(interest);
    interest.changed("A", "JOBS", 1);
    assertTrue(streams.mayHave("A", jobs));
    interest.changed("A", "JOBS", 0);
    streams.disconnected(new StreamInterest());
    assertFalse(streams.mayHave("A", jobs));
    streams.disconnected(interest);
    assertTrue(streams.mayHave("A", jobs));
  }
}
