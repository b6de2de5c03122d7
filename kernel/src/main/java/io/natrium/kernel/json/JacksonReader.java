package io.natrium.kernel.json;

import io.natrium.spi.json.JsonException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Reads JSON with Jackson, within bounds for text of peers. Thread: any. */
public final class JacksonReader implements Function<String, Map<String, Object>> {

  private static final int DEEPEST = 10_000;
  private static final int LONGEST_NUMBER = 32;

  /** Made for the first text that is not a flat object. */
  private static final class Json {

    private static final JsonFactory FACTORY =
        JsonFactory.builder()
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNestingDepth(DEEPEST)
                    .maxNumberLength(LONGEST_NUMBER)
                    .build())
            .build();
  }

  /** Called by {@link io.natrium.spi.json.JsonObject}, which finds this class by its name. */
  public JacksonReader() {
    Objects.requireNonNull(JsonFactory.class, "a missing library is found now, not by a peer");
  }

  @Override
  public Map<String, Object> apply(String text) {
    Map<String, Object> flat = FlatObject.read(text);
    return flat == null ? parse(text) : flat;
  }

  static Map<String, Object> parse(String text) {
    try (JsonParser parser = Json.FACTORY.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw new JsonException("bad JSON: expected an object");
      }
      Map<String, Object> read = members(parser);
      if (parser.nextToken() != null) {
        throw new JsonException("bad JSON: expected nothing after the object");
      }
      return read;
    } catch (JacksonException failure) {
      // Clients see this, and Jackson ends some messages with advice that names its classes.
      String why =
          String.valueOf(failure.getOriginalMessage())
              .replaceFirst(", from `Stream\\w+\\.\\w+\\(\\)`", "")
              .replaceFirst(
                  "(: enable `| \\((consider enabling|start marker|for \\w+ starting|not recognized as)).*",
                  "");
      throw new JsonException("bad JSON: " + why);
    }
  }

  /** Reads the rest of an object, without a recursion that deep nesting could exhaust. */
  private static Map<String, Object> members(JsonParser parser) {
    Map<String, Object> whole = new LinkedHashMap<>();
    Deque<Object> outer = new ArrayDeque<>();
    Object inner = whole;
    while (true) {
      JsonToken token = parser.nextToken();
      if (token == null) {
        throw new JsonException("bad JSON: unexpected end");
      }
      switch (token) {
        case PROPERTY_NAME -> {
          // Its value comes next, and asks for the name.
        }
        case START_OBJECT, START_ARRAY -> {
          Object begun =
              token == JsonToken.START_OBJECT ? new LinkedHashMap<>() : new ArrayList<>();
          add(inner, parser, begun);
          outer.push(inner);
          inner = begun;
        }
        case END_OBJECT, END_ARRAY -> {
          if (outer.isEmpty()) {
            return whole;
          }
          inner = outer.pop();
        }
        default -> add(inner, parser, value(parser, token));
      }
    }
  }

  @SuppressWarnings("unchecked") // made above
  private static void add(Object container, JsonParser parser, Object value) {
    if (container instanceof List<?> list) {
      ((List<Object>) list).add(value);
    } else {
      ((Map<String, Object>) container).put(name(parser), value);
    }
  }

  /** The name of the value at hand; a container that just began has it in the context around it. */
  private static String name(JsonParser parser) {
    String name = parser.currentName();
    return name == null ? parser.streamReadContext().getParent().currentName() : name;
  }

  private static Object value(JsonParser parser, JsonToken token) {
    return switch (token) {
      case VALUE_STRING -> parser.getString();
      case VALUE_TRUE -> true;
      case VALUE_FALSE -> false;
      case VALUE_NULL -> null;
      case VALUE_NUMBER_INT ->
          parser.getNumberType() == JsonParser.NumberType.BIG_INTEGER
              ? (Object) parser.getDoubleValue()
              : (Object) parser.getLongValue();
      case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
      default -> throw new JsonException("bad JSON: unexpected " + token);
    };
  }
}
