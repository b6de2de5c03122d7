package io.natrium.s3;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.natrium.spi.store.ConditionalWrites;
import io.natrium.spi.store.ConditionalWrites.Version;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compare-and-set by If-Match and If-None-Match, as far as the server has them. Thread: any. */
final class S3Conditions implements ConditionalWrites {
  private static final Logger LOG = LoggerFactory.getLogger(S3Conditions.class);
  private static final String IF_MATCH = "If-Match";
  private static final String IF_NONE_MATCH = "If-None-Match";
  private static final Pattern STRONG_ETAG = Pattern.compile("\"?([\\p{Graph}&&[^\"]]{1,256})\"?");

  /** Begins a tag that is made from the text, for lack of an ETag. No ETag has a space. */
  private static final String NO_ETAG = "text ";

  private static final String WRONG_ETAG = "0".repeat(32);

  private enum Outcome {
    STORED,
    PRECONDITION_FAILED,
    CHANGED
  }

  /** HTTP demands quotes around an ETag, but some versions of Ceph match it only without them. */
  private enum Quoting {
    QUOTED,
    BARE;

    Quoting other() {
      return this == QUOTED ? BARE : QUOTED;
    }

    String format(String tag) {
      return this == QUOTED ? '"' + tag + '"' : tag;
    }
  }

  private final S3Client client;
  private final Requests requests;
  private final Set<String> unsupportedHeaders = ConcurrentHashMap.newKeySet();
  private final Set<String> probedHeaders = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private volatile Quoting quoting = Quoting.QUOTED;

  S3Conditions(S3Client client, Requests requests) {
    this.client = client;
    this.requests = requests;
  }

  @Override
  public CompletionStage<Optional<Version>> read(String name) {
    return requests.run(() -> current(name));
  }

  private Optional<Version> current(String name) throws IOException {
    Optional<S3Client.Part> start = client.get(name, 0, MAX_LENGTH);
    boolean isEmptyObject = start.isPresent() && start.get().bytes().length == 0;
    return (isEmptyObject ? client.getWhole(name) : start).map(S3Conditions::version);
  }

  private static Version version(S3Client.Part part) {
    String text = new String(part.bytes(), 0, Math.min(part.bytes().length, MAX_LENGTH), US_ASCII);
    Matcher etag = STRONG_ETAG.matcher(part.etag());
    return new Version(text, etag.matches() ? etag.group(1) : NO_ETAG + text);
  }

  @Override
  public CompletionStage<Boolean> replace(String name, Optional<Version> expected, String text) {
    return requests.run(
        () -> {
          if (text.length() > MAX_LENGTH || !US_ASCII.newEncoder().canEncode(text)) {
            throw new Refusal("the text is too long, or not ASCII");
          }
          byte[] content = text.getBytes(US_ASCII);
          return expected.isPresent()
              ? update(name, expected.get(), content)
              : putIf(name, content, IF_NONE_MATCH, "*") == Outcome.STORED;
        });
  }

  private boolean update(String name, Version expected, byte[] content) throws IOException {
    if (expected.tag().startsWith(NO_ETAG)) {
      putAnyway(name, content, "gives no usable ETag");
      return true;
    }
    Quoting first = quoting;
    for (Quoting each : List.of(first, first.other())) {
      Outcome outcome = putIf(name, content, IF_MATCH, each.format(expected.tag()));
      if (outcome == Outcome.STORED) {
        quoting = each;
        return true;
      } else if (outcome == Outcome.CHANGED || !current(name).equals(Optional.of(expected))) {
        return false;
      }
    }
    // This is not remembered, so that a passing fault of the server does not end the protection.
    putAnyway(name, content, "rejects If-Match with the right ETag");
    return true;
  }

  private Outcome putIf(String name, byte[] content, String header, String value)
      throws IOException {
    if (!unsupportedHeaders.contains(header)) {
      Optional<ResponseInputStream> rejection = client.tryPut(name, content, Map.of(header, value));
      if (rejection.isEmpty()) {
        probe(name, content, header);
        return Outcome.STORED;
      } else if (!isNotImplemented(rejection.get())) {
        return outcomeOf(rejection.get());
      }
    }
    putAnyway(name, content, "does not implement " + header);
    // Only now is it clear that the server did not mean another header, such as that of encryption.
    unsupportedHeaders.add(header);
    return Outcome.STORED;
  }

  /**
   * Some servers accept a condition and ignore it, so the first write under each header is repeated
   * with a condition that must fail. That needs no other object, and no more rights.
   */
  private void probe(String name, byte[] content, String header) {
    if (hasWarned.get() || !probedHeaders.add(header)) {
      return;
    }
    String unmet = header.equals(IF_MATCH) ? quoting.format(WRONG_ETAG) : "*";
    try {
      Optional<ResponseInputStream> rejection = client.tryPut(name, content, Map.of(header, unmet));
      if (rejection.isEmpty()) {
        warn("ignores " + header);
      } else if (outcomeOf(rejection.get()) != Outcome.PRECONDITION_FAILED) {
        probedHeaders.remove(header);
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("store-s3 probes {} again at the next write: {}", header, Refusal.describe(e));
      probedHeaders.remove(header);
    }
  }

  private static boolean isNotImplemented(ResponseInputStream rejection) {
    return rejection.statusCode() == HttpURLConnection.HTTP_NOT_IMPLEMENTED
        || S3Client.code(rejection).equals("NotImplemented");
  }

  private Outcome outcomeOf(ResponseInputStream rejection) throws Refusal {
    if (rejection.statusCode() == HttpURLConnection.HTTP_PRECON_FAILED) {
      return Outcome.PRECONDITION_FAILED;
    } else if (S3Client.isAbsent(rejection)
        || S3Client.code(rejection).equals("ConditionalRequestConflict")) {
      return Outcome.CHANGED;
    }
    throw client.refusal(rejection);
  }

  private void putAnyway(String name, byte[] content, String fault) throws IOException {
    client.put(name, content);
    warn(fault);
  }

  private void warn(String fault) {
    if (!hasWarned.getAndSet(true)) {
      LOG.warn("store-s3 writes without a condition, because the S3 server {}", fault);
    }
  }
}
