package io.natrium.schemas.validation;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.intercept.SchemaValidator.Result;
import io.natrium.spi.intercept.SchemaValidator.Status;
import io.natrium.spi.json.JsonOut;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the JSON of these tests, single quotes stand for double ones. */
@Timeout(60)
class SchemaCompilerTest {
  private static final SchemaCompiler COMPILER = new SchemaCompiler(64 << 20);

  private static ByteBuffer json(String text) {
    return ByteBuffer.wrap(text.replace('\'', '"').getBytes(UTF_8));
  }

  private static Compilation compile(String schema) {
    return COMPILER.compile("s", Map.of("s", json(schema)));
  }

  private static CompiledSchema schema(String schema) {
    Compilation outcome = compile(schema);
    return assertInstanceOf(Compilation.Compiled.class, outcome, outcome::toString).schema();
  }

  private static String refusal(String schema) {
    return assertInstanceOf(Compilation.Failed.class, compile(schema)).reason();
  }

  private static String violation(String schema, String document) {
    Result result = schema(schema).validate(json(document));
    assertEquals(Status.INVALID, result.status(), result::toString);
    return result.reason();
  }

  private static String pattern(String regex) {
    return "{'pattern':" + new JsonOut().value(regex).text() + '}';
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'items':{'minimum':1}}  | [1,0]           | /1: must have a minimum value of 1 (minimum)
          {'required':['id']}      | {}              | required property 'id' not found (required)
          {'const':'a'}            | 'secret'        | must be the constant value 'a' (const)
          {'uniqueItems':true}     | [{'a':1,'b':2},{'b':2.0,'a':1}] | must have only unique items in the array (uniqueItems)
          {}                       | secret          | it is not JSON at character 0
          {}                       | {} {}           | it is not JSON at character 3
          {}                       | {'a':1,'a':2}   | it repeats a name at character 11
          {}                       | {'a':[],'a':{}} | it repeats a name at character 12
          """)
  void namesTheFieldAndTheRuleButNoValue(String schema, String document, String reason) {
    assertEquals(reason, violation(schema, document));
  }

  @Test
  void refusesWhatIsNoJsonText() {
    assertTrue(violation("{}", "").startsWith("it is not JSON"));
    assertEquals("it is not UTF-8", schema("{}").validate(UTF_16.encode("{}")).reason());
  }

  @Test
  void reasonIsOneShortLine() {
    String reason =
        violation("{'additionalProperties':false}", "{'\\r\\n" + "x".repeat(9000) + "':1}");
    assertTrue(reason.length() < 400 && reason.chars().allMatch(c -> c >= ' '), reason);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ' ',
      quoteCharacter = '`',
      textBlock =
          """
          ^\\p{Letter}+$ Grüße 12
          ^\\u00e4\\ud83d\\ude00$ ä😀 a
          ^a\\sb$ a\\u00a0b a_b
          ^[\\S]+$ a-é a\\u2003
          ^a.b$ a-b a\\rb
          ^a$ a a\\n
          ^[[{(?]+$ [{(? a
          ^(?<year>\\d{4})-[^]$ 2026-\\n 26-a
          ^.{1,1000}$ a ``
          """)
  void patternsMeanWhatTheyDoInEcmaScript(String regex, String matching, String other) {
    assertEquals(Result.VALID, schema(pattern(regex)).validate(json("'" + matching + "'")));
    assertTrue(violation(pattern(regex), "'" + other + "'").endsWith("(pattern)"));
  }

  @Test
  void refusesSchemasThatCannotWork() {
    assertTrue(refusal("{'type':'strnig'}").startsWith("/type: "));
    assertTrue(refusal("{'$ref':'#/$defs/none'}").contains("cannot be resolved"));
    assertTrue(refusal(pattern("(a")).contains("missing closing )"));
    assertTrue(refusal(pattern("(?=a)")).contains("lookaround"));
    assertTrue(refusal(pattern("(a)\\1")).contains("backreferences"));
    assertTrue(refusal(pattern("((a{999}){999}){999}")).contains("too large"));
    assertTrue(refusal("{'multipleOf':1e-999999999}").contains("number"));
    assertTrue(refusal("{'title':'" + "x".repeat(300_000) + "'}").contains("256 KiB"));
    assertTrue(refusal("{'allOf':[" + "{},".repeat(30_000) + "{}]}").contains("tokens"));
  }

  @Test
  void referencesReachOnlyTheBucket(@TempDir Path folder) throws Exception {
    String file = Files.writeString(folder.resolve("s.json"), "{}").toUri().toString();
    for (String uri :
        new String[] {
          file, "classpath:draft-07/schema", "https://json-schema.org/../draft-07/schema"
        }) {
      assertTrue(refusal("{'$ref':'" + uri + "'}").contains("never fetched"), uri);
      assertInstanceOf(Compilation.Failed.class, compile("{'$schema':'" + uri + "'}"), uri);
    }
    assertEquals(new Compilation.Incomplete("id"), compile("{'$ref':'id#/$defs/a'}"));
    assertEquals(
        new Compilation.Incomplete("a.invalid_8/id"), compile("{'$ref':'http://a.invalid:8/id'}"));
  }

  @Test
  void boundsDocuments() {
    assertTrue(violation("{}", "[".repeat(50_000)).contains("100 levels"));
    assertTrue(violation("{'multipleOf':3}", "1e999999999").contains("number"));
    assertTrue(violation("{'multipleOf':3}", "9".repeat(100_000)).contains("number"));
    assertTrue(violation("{}", "[" + "{},".repeat(400_000) + "1]").contains("tokens"));
  }

  @Test
  void boundsRecursion() {
    assertTrue(violation("{'$ref':'#'}", "1").contains("too deeply"));
    String doubling =
        IntStream.range(0, 60)
            .mapToObj(
                i ->
                    "'%d':{'allOf':[{'$ref':'#/$defs/%d'},{'$ref':'#/$defs/%<d'}]},"
                        .formatted(i, i + 1))
            .collect(Collectors.joining("", "{'$ref':'#/$defs/0','$defs':{", "'60':{}}}"));
    assertEquals(Optional.empty(), schema(doubling).validateQuickly(json("1")));
    assertTrue(violation(doubling, "1").startsWith("its validation takes"));
  }

  @Test
  void boundsPatterns() {
    assertTrue(violation(pattern("^(a+)+$"), "'" + "a".repeat(5000) + "!'").endsWith("(pattern)"));
    String slow = "{'not':" + pattern("[ab]{1000}[ab]{1000}[ab]{1000}c") + '}';
    assertEquals(
        "its validation takes more than 1 s", violation(slow, "'" + "a".repeat(3_000_000) + "'"));
  }

  @Test
  void uniqueItemsCopesWithCollidingHashCodes() {
    String items =
        IntStream.range(1 << 14, 1 << 15)
            .mapToObj(i -> Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB"))
            .collect(Collectors.joining("','", "['", "']"));
    assertEquals(Result.VALID, schema("{'uniqueItems':true}").validate(json(items)));
  }
}
