package io.natrium.schemas.validation;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * The keyword {@code uniqueItems}. The library's own takes quadratic time for items whose hash
 * codes collide, and cannot be interrupted. This one compares strings, which a hash set can sort.
 */
final class UniqueItems extends AbstractKeyword {

  private static final int UNITS_PER_VALUE = 16;

  UniqueItems() {
    super("uniqueItems");
  }

  @Override
  public KeywordValidator newValidator(
      SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) {
    boolean isOn = value.isBoolean() && value.booleanValue();
    return new BaseKeywordValidator(this, value, location, parent, context) {
      @Override
      public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath at) {
        if (isOn && node.isArray() && hasDuplicate(node)) {
          execution.addError(error().instanceLocation(at).build());
        }
      }
    };
  }

  private static boolean hasDuplicate(JsonNode array) {
    Budget budget = Budget.CURRENT.get();
    Set<String> seen = new HashSet<>();
    for (JsonNode item : array) {
      if (!seen.add(canonical(item, new StringBuilder(), budget).toString())) {
        return true;
      }
    }
    return false;
  }

  /** Writes a text that is the same exactly for equal values. */
  private static StringBuilder canonical(JsonNode node, StringBuilder out, Budget budget) {
    int before = out.length();
    switch (node.getNodeType()) {
      case OBJECT -> {
        out.append('{');
        for (String name : new TreeSet<>(node.propertyNames())) {
          canonical(node.get(name), text(name, out), budget);
        }
        out.append('}');
      }
      case ARRAY -> {
        out.append('[');
        node.forEach(item -> canonical(item, out, budget));
        out.append(']');
      }
      case STRING -> text(node.stringValue(), out);
      case NUMBER -> out.append(node.decimalValue().stripTrailingZeros());
      default -> out.append(node.isNull() ? 'n' : node.booleanValue() ? 't' : 'f');
    }
    budget.spend(UNITS_PER_VALUE + (long) out.length() - before);
    return out.append(',');
  }

  private static StringBuilder text(String text, StringBuilder out) {
    return out.append('"').append(text.length()).append(':').append(text);
  }
}
