package io.natrium.schemas.validation;

import com.networknt.schema.Error;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.FailFastAssertionException;
import com.networknt.schema.Schema;
import com.networknt.schema.ValidationLimitExceededException;
import io.natrium.spi.intercept.SchemaValidator.Result;
import io.natrium.spi.intercept.SchemaValidator.Status;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** A schema that validates documents. Thread: any. */
public final class CompiledSchema {

  /** A longer document takes too long to parse for a {@linkplain #validateQuickly quick} try. */
  private static final int MAX_QUICK_BYTES = 64 << 10;

  private static final int MAX_NESTED_SCHEMAS = 500;
  private static final int MAX_REASON_CHARS = 300;
  private static final int MAX_PATH_CHARS = 120;

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

  private final Schema schema;
  private final StrictJson json;
  private final long maxErrors;
  private final long values;
  private final long heapBytes;
  private final ExecutionConfig config;

  CompiledSchema(Schema schema, StrictJson json, long maxTokens, long values, long heapBytes) {
    this.values = values;
    this.schema = schema;
    this.json = json;
    this.heapBytes = heapBytes;
    maxErrors = maxTokens;
    config =
        ExecutionConfig.builder()
            .locale(Locale.ROOT)
            .failFast(true)
            .formatAssertionsEnabled(false)
            .maxEvaluationDepth(MAX_NESTED_SCHEMAS)
            .maxEvaluationSteps(8 * maxTokens) // each may leave an annotation
            .build();
  }

  /** An estimate of the heap that it takes. */
  public long heapBytes() {
    return heapBytes;
  }

  /** Validates within about a millisecond; empty if that is not enough. */
  public Optional<Result> validateQuickly(ByteBuffer document) {
    if (document.remaining() > MAX_QUICK_BYTES) {
      return Optional.empty();
    }
    Budget budget = Budget.quick(document.remaining(), values);
    Result result = validate(document, budget);
    return budget.isSpent() ? Optional.empty() : Optional.of(result);
  }

  /** Validates. A document that exceeds a limit is invalid. */
  public Result validate(ByteBuffer document) {
    return validate(document, Budget.full());
  }

  private Result validate(ByteBuffer document, Budget budget) {
    try {
      return validate(json.parse(document), budget);
    } catch (Rejection e) {
      return invalid(e.reason());
    }
  }

  Result validate(JsonNode document, Budget budget) {
    Execution execution = new Execution(budget);
    try {
      ScopedValue.where(Budget.CURRENT, budget).run(() -> schema.validate(execution, document));
      List<Error> errors = execution.getErrors();
      return errors.isEmpty() ? Result.VALID : invalid(describe(errors));
    } catch (FailFastAssertionException e) {
      return invalid(describe(e.getErrors()));
    } catch (Rejection e) {
      return invalid(e.reason());
    } catch (ValidationLimitExceededException | StackOverflowError e) {
      return invalid("its validation takes too many steps, or nests schemas too deeply");
    } catch (RuntimeException e) {
      return new Result(Status.UNAVAILABLE, "the validator has failed: " + e.getClass().getName());
    }
  }

  /** Of the errors of several alternatives, the deepest is most likely the one that is meant. */
  private static String describe(List<Error> errors) {
    Error error =
        errors.stream()
            .limit(100)
            .max(Comparator.comparingInt(each -> each.getInstanceLocation().getNameCount()))
            .orElseThrow();
    String path = shorten(error.getInstanceLocation().toString(), MAX_PATH_CHARS);
    return (path.isEmpty() ? "" : path + ": ")
        + shorten(error.getMessage(), MAX_REASON_CHARS - MAX_PATH_CHARS - 40)
        + " ("
        + error.getKeyword()
        + ')';
  }

  static Result invalid(String reason) {
    String line = UNPRINTABLE.matcher(shorten(reason, MAX_REASON_CHARS)).replaceAll("?");
    return new Result(Status.INVALID, line);
  }

  static String shorten(String text, int max) {
    return text.length() <= max ? text : text.substring(0, max) + "...";
  }

  /** Charges each keyword to a budget, and bounds the errors that alternatives collect. */
  private final class Execution extends ExecutionContext {
    private final Budget budget;
    private long errorCount;

    Execution(Budget budget) {
      super(config);
      this.budget = budget;
    }

    @Override
    public void evaluationPathAddLast(String token) {
      budget.spendKeyword();
      super.evaluationPathAddLast(token);
    }

    @Override
    public void addError(Error error) {
      budget.spendKeyword();
      if (++errorCount > maxErrors) {
        throw new Rejection("its validation takes too many steps");
      }
      super.addError(error);
    }
  }
}
