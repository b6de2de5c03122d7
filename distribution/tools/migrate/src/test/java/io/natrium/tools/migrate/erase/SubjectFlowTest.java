package io.natrium.tools.migrate.erase;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A filter follows its messages into other streams, and never matches other messages there. */
class SubjectFlowTest {
  private final Map<String, JsonObject> configs = new TreeMap<>();

  private void stream(String name, String fields) {
    configs.put(name, JsonObject.read(('{' + fields + '}').replace('\'', '"')));
  }

  private List<String> targets(Map<String, Set<String>> deadLetters, String filter) {
    return new SubjectFlow(configs, deadLetters, Set.of(), List.of(filter))
        .targets().stream()
            .map(it -> it.stream() + it.filters() + (it.isAmbiguous() ? "?" : ""))
            .toList();
  }

  private static String source(String name, String src, String dest) {
    return "{'name':'%s','subject_transforms':[{'src':'%s','dest':'%s'}]}"
        .formatted(name, src, dest);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.c7.> | a.>   | b.>                                  | b.c7.>
          a.c7.> | a.*.* | b.$2.{{wildcard(1)}}                 | b.*.c7
          a.c7.> | a.*.> | {{partition(9,1)}}.{{Wildcard(1)}}.> | *.c7.>
          >      | a.*   | b                                    | b
          *.c7   | a.*   | a.*                                  | a.c7
          a.c7.> | a.*.> | {{partition(9,1)}}.>                 | none
          a.c7.x | a.*.* | b.$2                                 | none
          a.c7   | a.*   | b.{{left(1,1)}}                      | none
          a.c7   | a.*   | b.$4                                 | none
          """)
  void renamesAFilterUnlessItsTokensAreLost(String filter, String src, String dest, String image) {
    assertEquals(image, new Transform(src, dest).image(filter).orElse("none"));
  }

  @Test
  void findsEachCopyAfterItsOrigin() {
    stream("Z", "'subjects':['a.>'],'republish':{'src':'a.>','dest':'re.>'}");
    stream("MIRROR", "'mirror':" + source("Z", "a.>", "b.>"));
    stream("ALL", "'sources':[{'name':'MIRROR'},{'name':'OTHER'}]");
    stream("DEAD", "'subjects':['dead']");
    stream("OTHER", "'subjects':['x.>']");
    stream("NARROW", "'mirror':{'name':'Z','filter_subject':'a.c8.>'}");
    stream("RE", "'subjects':['re.>'],'subject_transform':{'src':'re.>','dest':'kept.>'}");
    stream("$MQTT_rmsgs", "'subjects':['$MQTT.rmsgs.>']");
    assertEquals(
        List.of(
            "$MQTT_rmsgs[a.c7.>, $MQTT.rmsgs.a.c7.>]",
            "Z[a.c7.>]",
            "MIRROR[a.c7.>, b.c7.>]",
            "ALL[a.c7.>, b.c7.>]",
            "DEAD[a.c7.>, b.c7.>]",
            "RE[a.c7.>, kept.c7.>]"),
        targets(Map.of("DEAD", Set.of("MIRROR")), "a.c7.>"));
  }

  @Test
  void leavesSubjectsThatOtherMessagesShare() {
    stream("EU", "'subjects':['eu.>']");
    stream("US", "'subjects':['us.>']");
    stream(
        "SUM",
        "'sources':[%s,%s]"
            .formatted(source("EU", "eu.>", "all.>"), source("US", "us.>", "all.>")));
    assertEquals(List.of("EU[eu.c7]", "SUM[eu.c7]?"), targets(Map.of(), "eu.c7"));
    assertEquals(List.of("EU[*.c7]", "US[*.c7]", "SUM[*.c7]"), targets(Map.of(), "*.c7"));
    assertEquals(List.of("SUM[all.c7]"), targets(Map.of(), "all.c7"));
  }

  @Test
  void leavesSubjectsThatAlsoComeWithoutTheTransform() {
    stream("S", "'subjects':['a.*','b.*'],'subject_transform':{'src':'a.*','dest':'b.$1'}");
    assertEquals(List.of("S[a.c7]?"), targets(Map.of(), "a.c7"));
  }

  @Test
  void endsInACycle() {
    stream("A", "'subjects':['a.>'],'sources':[{'name':'B','filter_subject':'b.>'}]");
    stream("B", "'subjects':['b.>'],'sources':[{'name':'A','filter_subject':'a.>'}]");
    assertEquals(List.of("B[a.c7]", "A[a.c7]"), targets(Map.of(), "a.c7"));
  }
}
