package io.natrium.schemas.validation;

import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DefaultDialectRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.DialectId;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import com.networknt.schema.serialization.NodeReader;
import io.natrium.spi.intercept.SchemaValidator.Result;
import io.natrium.spi.intercept.SchemaValidator.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Compiles schemas from documents that the caller has read. A reference reaches only those, and the
 * standard meta-schemas that the library contains. Thread: any.
 */
public final class SchemaCompiler {

  /** Bytes of a schema together with those that it refers to. */
  public static final int MAX_BYTES = 256 << 10;

  private static final int MAX_DOCUMENTS = 32;
  private static final int MAX_VALUES = 20_000;
  private static final int MAX_PATTERN_SIZES = 100_000;

  // Estimates of the heap.
  private static final int BYTES_PER_TOKEN = 100;
  private static final int BYTES_PER_VALUE = 500;
  private static final int BYTES_PER_PATTERN_SIZE = 100;

  private static final String BASE = "kv://schemas/";

  /** The part of a URI that names a key. */
  private static final Pattern KEY =
      Pattern.compile("(?:" + BASE + "|https?://)((?!\\.|.*\\.\\.)[-/=.:\\w]{1,256}(?<!\\.))");

  private static final Pattern META_SCHEMA =
      Pattern.compile(
          "https?://json-schema\\.org/(draft-0[467]/schema"
              + "|draft/(2019-09|2020-12)/(schema|meta/[-a-z]{1,30}))#?");

  private final long maxTokens;
  private final StrictJson documents;
  private final StrictJson schemas = new StrictJson(2L * MAX_VALUES);
  private final List<Dialect> dialects = new ArrayList<>();
  private final Map<String, CompiledSchema> metaSchemas = new ConcurrentHashMap<>();

  /** Takes the bytes of heap that the tree of one document may need. */
  public SchemaCompiler(long heapPerDocument) {
    maxTokens = Math.max(2L * MAX_VALUES, heapPerDocument / BYTES_PER_TOKEN);
    documents = new StrictJson(maxTokens);
    for (SpecificationVersion version : SpecificationVersion.values()) {
      dialects.add(
          Dialect.builder(Specification.getDialect(version))
              .keyword(new UniqueItems())
              .formats(Map::clear) // annotations only; some would backtrack
              .unknownKeywordFactory((keyword, context) -> null) // the default logs and keeps each
              .build());
    }
  }

  /**
   * Compiles the schema of a key. May take a second.
   *
   * @param read the values of the keys that have been read; an empty one for a key without value
   */
  public Compilation compile(String key, Map<String, ByteBuffer> read) {
    if (read.size() > MAX_DOCUMENTS
        || read.values().stream().mapToLong(ByteBuffer::remaining).sum() > MAX_BYTES) {
      return failed(
          "with its references it has more than %s keys or %s KiB"
              .formatted(MAX_DOCUMENTS, MAX_BYTES >> 10));
    }
    Sources sources = new Sources(read);
    Compilation outcome;
    try {
      outcome = new Compilation.Compiled(sources.compile(BASE + key, sources.document(key)));
    } catch (RuntimeException e) {
      outcome = failed(e instanceof Rejection known ? known.reason() : "" + e.getMessage());
    } catch (StackOverflowError e) {
      outcome = failed("its references nest too deeply");
    }
    // The library wraps some exceptions, and swallows others.
    Compilation first = sources.obstacle;
    return first == null ? outcome : first;
  }

  private static Compilation failed(String reason) {
    return new Compilation.Failed(CompiledSchema.invalid(reason).reason());
  }

  /** Checks a schema against its meta-schema, unless that is a user's own. */
  private void checkSyntax(JsonNode schema) {
    JsonNode named = schema.path("$schema");
    String id = named.isString() ? named.stringValue() : DialectId.DRAFT_2020_12;
    if (META_SCHEMA.matcher(id).matches()) {
      Result result =
          metaSchemas
              .computeIfAbsent(id, any -> new Sources(Map.of()).compile(id, null))
              .validate(schema, Budget.full());
      if (result.status() != Status.VALID) {
        throw new Rejection(result.reason());
      }
    }
  }

  private static int values(JsonNode node) {
    return 1 + node.valueStream().mapToInt(SchemaCompiler::values).sum();
  }

  /** What the library may load for one schema, also later, for a dynamic reference. */
  private final class Sources extends SchemaLoader implements NodeReader {
    private final Map<String, ByteBuffer> read;
    private final Map<String, RegularExpression> patterns = new ConcurrentHashMap<>();
    private volatile @Nullable Compilation obstacle;
    private long values;
    private long patternSizes;

    Sources(Map<String, ByteBuffer> read) {
      super(List.of(), List.of());
      this.read = read;
    }

    CompiledSchema compile(String uri, @Nullable ByteBuffer text) {
      SchemaRegistry registry =
          SchemaRegistry.builder()
              .defaultDialectId(DialectId.DRAFT_2020_12)
              .dialectRegistry(new DefaultDialectRegistry(dialects))
              .schemaLoader(this)
              .nodeReader(this)
              .schemaRegistryConfig(
                  SchemaRegistryConfig.builder()
                      .locale(Locale.ROOT)
                      .pathType(PathType.JSON_POINTER)
                      .preloadSchema(false)
                      .regularExpressionFactory(this::pattern)
                      .build())
              .build();
      SchemaLocation location = SchemaLocation.of(uri);
      Schema schema =
          text == null ? registry.getSchema(location) : registry.getSchema(location, tree(text));
      schema.initializeValidators();
      long heap =
          values * BYTES_PER_VALUE
              + patternSizes * BYTES_PER_PATTERN_SIZE
              + 4 * read.values().stream().mapToLong(ByteBuffer::remaining).sum();
      return new CompiledSchema(schema, documents, maxTokens, values, heap);
    }

    private Rejection stop(Compilation why) {
      obstacle = obstacle == null ? why : obstacle;
      return new Rejection("the schema has a reference or pattern that cannot be used");
    }

    ByteBuffer document(String key) {
      ByteBuffer text = read.get(key);
      if (text == null) {
        throw stop(new Compilation.Incomplete(key));
      }
      if (!text.hasRemaining()) {
        throw stop(failed("the bucket schemas has no value for the key '" + key + "'"));
      }
      try {
        checkSyntax(schemas.parse(text));
      } catch (Rejection e) {
        throw stop(failed(read.size() > 1 ? "key '" + key + "': " + e.reason() : e.reason()));
      }
      return text;
    }

    @Override
    public InputStreamSource getSchemaResource(@Nullable AbsoluteIri iri) {
      String uri = String.valueOf(iri);
      InputStreamSource standard =
          META_SCHEMA.matcher(uri).matches() ? super.getSchemaResource(iri) : null;
      if (standard != null) {
        return standard;
      }
      Matcher key = KEY.matcher(uri);
      if (!key.matches()) {
        throw stop(failed("references are never fetched, and this is no key: " + uri));
      }
      String name = key.group(1).replace(':', '_');
      if (!uri.startsWith(BASE) && ByteBuffer.allocate(0).equals(read.get(name))) {
        throw stop(failed("references are never fetched; put this one as the key '" + name + "'"));
      }
      ByteBuffer text = document(name);
      return () -> new ByteArrayInputStream(text.array(), text.position(), text.remaining());
    }

    /** Throws nothing, because the library would log it. */
    private synchronized RegularExpression pattern(String source) {
      try {
        return patterns.computeIfAbsent(source, this::newPattern);
      } catch (Rejection e) {
        String shown = CompiledSchema.shorten(source, 60);
        Rejection unusable = stop(failed("pattern '" + shown + "': " + e.reason()));
        return value -> {
          throw unusable;
        };
      }
    }

    private RegularExpression newPattern(String source) {
      if (patternSizes > MAX_PATTERN_SIZES) {
        throw new Rejection("the patterns together are too large");
      }
      LinearPattern pattern = new LinearPattern(source);
      patternSizes += pattern.size();
      return pattern;
    }

    private synchronized JsonNode tree(ByteBuffer text) {
      JsonNode tree = schemas.parse(text);
      values += values(tree);
      if (values > MAX_VALUES) {
        throw stop(failed("with its references it has more than " + MAX_VALUES + " values"));
      }
      return tree;
    }

    @Override
    public JsonNode readTree(String content, InputFormat format) {
      return tree(StandardCharsets.UTF_8.encode(content));
    }

    @Override
    public JsonNode readTree(InputStream content, InputFormat format) {
      try {
        return tree(ByteBuffer.wrap(content.readAllBytes()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
