package io.natrium.schemas.validation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ValueNode;

/**
 * Parses JSON that every consumer reads alike: one value in UTF-8, without repeated names, and with
 * exact numbers. Thread: any.
 */
final class StrictJson {

  private static final int MAX_DEPTH = 100;

  /** Of the digits of a number, and of its exponent, which arithmetic may turn into digits. */
  private static final int MAX_DIGITS = 1000;

  private static final class BoundedNumbers extends JsonNodeFactory {
    private static final long serialVersionUID = 1;

    @Override
    public ValueNode numberNode(BigDecimal value) {
      if (Math.abs((long) value.scale()) > MAX_DIGITS) {
        throw new StreamConstraintsException("exponent");
      }
      return super.numberNode(value);
    }
  }

  private final ObjectReader reader;
  private final long maxTokens;

  StrictJson(long maxTokens) {
    this.maxTokens = maxTokens;
    JsonFactory factory =
        JsonFactory.builder()
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(MAX_DIGITS)
                    .maxTokenCount(maxTokens)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES) // tenants would share them
            .build();
    reader =
        JsonMapper.builder(factory)
            .nodeFactory(new BoundedNumbers())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .build()
            .readerFor(JsonNode.class);
  }

  /** Throws a {@link Rejection} that quotes nothing of the text. */
  JsonNode parse(ByteBuffer bytes) {
    try {
      CharBuffer text = UTF_8.newDecoder().decode(bytes.duplicate());
      try (var parser = reader.createParser(text.array(), 0, text.limit())) {
        return reader.readValue(parser);
      }
    } catch (CharacterCodingException e) {
      throw new Rejection("it is not UTF-8");
    } catch (StreamConstraintsException | NumberFormatException e) {
      throw new Rejection(
          "it has more than %s levels or %s tokens, or a name or number that is too long"
              .formatted(MAX_DEPTH, maxTokens));
    } catch (JacksonException e) {
      TokenStreamLocation at = e.getLocation();
      boolean isRepeated = String.valueOf(e.getOriginalMessage()).startsWith("Duplicate");
      throw new Rejection(
          (isRepeated ? "it repeats a name" : "it is not JSON")
              + (at == null || at.getCharOffset() < 0
                  ? ""
                  : " at character " + at.getCharOffset()));
    }
  }
}
