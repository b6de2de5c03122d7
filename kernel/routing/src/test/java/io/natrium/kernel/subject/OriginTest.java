package io.natrium.kernel.subject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.session.Message;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OriginTest {

  private static final String ALL = "SENDER ON_BEHALF JETSTREAM SOURCE";

  @ParameterizedTest
  @CsvSource({
    "NATS/1.0, {}, JETSTREAM",
    "NATS/1.0 503, '', JETSTREAM",
    "NATS/1.0, '', ON_BEHALF",
    "NATS/1.0 404, '', ON_BEHALF",
    "NATS/1.0, +TERM, ON_BEHALF"
  })
  void shouldLetStreamsAnswerDeadLettersButNotAcknowledge(String head, String body, Origin origin) {
    byte[] headers = (head + "\r\n\r\n").getBytes(UTF_8);
    Message answer = Message.of("$JS.ACK.S.C.1.1.0.0.0", null, headers, body.getBytes(UTF_8));
    assertEquals(origin, Origin.ofPlugin(answer));
  }

  @ParameterizedTest
  @CsvSource({
    "$JS.API.STREAM.DELETE.S, SENDER",
    "$JS.hub.API.STREAM.DELETE.S, SENDER",
    "_GR_.aaaaaa.bbbbbb._GR_.aaaaaa.bbbbbb.$JS.API.INFO, SENDER",
    "$GR.aaaa.$JS.API.INFO, SENDER",
    "$SYS.REQ.USER.AUTH, SENDER",
    "$SYS.DEBUG.SUBSCRIBERS, SENDER",
    "$SYS.ACCOUNT.A.CLAIMS.UPDATE, SENDER",
    "$JSC.NATRIUM.CLAIMS, SENDER",
    "$NRG.AE.group, SENDER",
    "$JS.API.DIRECT.GET.S.CONSUMER.RESET.S.C, SENDER",
    "$JS.API.CONSUMER.CREATE.S.C.filter, SENDER SOURCE",
    "$JS.hub.API.CONSUMER.DELETE.S.C, SENDER SOURCE",
    "$JS.API.imported.CONSUMER.RESET.S.C, SENDER SOURCE",
    "$JS.ACK.API.C.1.1.1.1.0, SENDER JETSTREAM",
    "$JS.FC.S.C.x, SENDER JETSTREAM",
    "$JS.SNAPSHOT.RESTORE.S.x, SENDER JETSTREAM",
    "$JS.EVENT.ADVISORY.API, SENDER JETSTREAM",
    "$JS.hub.API.$KV.bucket.key, " + ALL,
    "$JS.M.x, " + ALL,
    "$JSC.R.x, " + ALL,
    "$SYS.ACCOUNT.A.CONNECT, " + ALL,
    "_GR_.short, " + ALL,
    "$JS.x, " + ALL,
    "$, " + ALL,
    "'', " + ALL
  })
  void shouldReachASubjectFromTheseOriginsOnly(String subject, String origins) {
    byte[] bytes = ("PUB " + subject).getBytes(UTF_8);
    assertEquals(
        origins,
        Stream.of(Origin.values())
            .filter(origin -> origin.reaches(bytes, 4, subject.length()))
            .map(Origin::name)
            .collect(Collectors.joining(" ")));
  }

  @ParameterizedTest
  @CsvSource({
    "alias, _INBOX.a, SENDER",
    "$JS.hub.API.STREAM.PURGE.S, , SENDER",
    "$JS.ACK.S.C.1.1.1.1.0, , SENDER",
    "alias, , ON_BEHALF",
    "alias, $JS.FC.S.C.x, ON_BEHALF",
    "alias, _GR_.aaaaaa.bbbbbb.$JS.ACK.S.C.1.1.1.1.0@shown, ON_BEHALF",
    "alias, $JSC.R.x, SOURCE",
    "alias, _INBOX.natrium.source.x, SOURCE"
  })
  void shouldJudgeTheMessagesOfPeersByTheirForm(String subject, String reply, Origin origin) {
    assertEquals(origin, Origin.ofPeer(Message.of(subject, reply, null, new byte[0])));
  }
}
