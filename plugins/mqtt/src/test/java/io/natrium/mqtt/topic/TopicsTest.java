package io.natrium.mqtt.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicsTest {

  private static String subject(String topic) {
    byte[] bytes = topic.getBytes(UTF_8);
    byte[] into = new byte[Topics.mostSubject(bytes.length)];
    int end = Topics.toSubject(bytes, 0, bytes.length, into, 0);
    return end < 0 ? null : new String(into, 0, end, UTF_8);
  }

  @ParameterizedTest
  @CsvSource({
    "foo, foo",
    "foo/bar, foo.bar",
    "/, /./",
    "//, /././",
    "/foo, /.foo",
    "/foo/bar, /.foo.bar",
    "foo/, foo./",
    "foo//bar, foo./.bar",
    "//foo, /./.foo",
    "foo/bar//, foo.bar././",
    "foo.bar, foo//bar",
    "foo.bar/baz, foo//bar.baz",
    "a*b/c>, a*b.c>",
    "$SYS/x, $SYS.x",
    "home/Living Room, home.Living/%20Room",
    "' / ', /%20./%20",
    "'a. //', a///%20././",
    "a%20.%20/%20, a%20//%20.%20",
  })
  void shouldTranslateBothWays(String topic, String subject) {
    assertEquals(subject, subject(topic));
    byte[] bytes = subject.getBytes(UTF_8);
    assertEquals(topic, new String(Topics.topicOf(bytes, 0, bytes.length), UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\tb", "a\nb", "a\u007fb", "a/+/b", "a/#", "*", "a/>", "a/*/b"})
  void shouldRefuseTopicsThatNoSubjectCanStandFor(String topic) {
    assertNull(subject(topic));
  }

  @ParameterizedTest
  @CsvSource({"+, *", "#, >", "a/+/b, a.*.b", "a/#, a.>", "/+, /.*", "+/#, *.>", "+/, *./"})
  void shouldTranslateFilters(String filter, String subject) {
    assertEquals(subject, new String(Topics.filterSubject(filter.getBytes(UTF_8)), UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"a#, false", "a/#/b, false", "a+, false", "+a/b, false", "a/+, true", "#, true"})
  void shouldJudgeWildcards(String filter, boolean valid) {
    assertEquals(valid, Topics.isFilter(filter.getBytes(UTF_8)));
  }

  @Test
  void shouldKnowTopicsOfTheServer() {
    assertTrue(Topics.isReserved("$MQTT/msgs/a".getBytes(UTF_8), 0, 12));
    assertTrue(Topics.isReserved("$MQTT".getBytes(UTF_8), 0, 5));
    assertFalse(Topics.isReserved("$MQTTs".getBytes(UTF_8), 0, 6));
    assertFalse(Topics.isReserved("$SYS".getBytes(UTF_8), 0, 4));
  }
}
