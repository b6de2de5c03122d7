package io.natrium.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Objects in a bucket of S3. It uses PutObject, GetObject, ListObjectsV2 and DeleteObject, and
 * repeats a request that fails for the moment, with exponential backoff and jitter. Thread: any.
 */
final class S3Store implements ArchiveStore {
  /** The header under which {@link Http} passes the code of an error document. */
  static final String ERROR_CODE = "Error-Code";

  private static final int ATTEMPTS = 4;
  private static final long FIRST_BACKOFF_MILLIS = 50;
  private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);
  private static final Set<String> TRANSIENT_CODES = Set.of("RequestTimeout", "OperationAborted");
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final Pattern CODE = Pattern.compile("<Code>(\\w{1,64})</Code>");
  private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

  private final Bucket bucket;
  private final Http http;
  private final Identity identity;

  S3Store(Bucket bucket, Http http, Identity identity) {
    this.bucket = bucket;
    this.http = http;
    this.identity = identity;
  }

  /** Only the code of an error is passed on, because the rest may quote the request's key. */
  static String errorCode(int status, byte[] document) {
    Matcher code = CODE.matcher(status < 300 ? "" : new String(document, UTF_8));
    return code.find() ? code.group(1) : "";
  }

  private static String code(ResponseInputStream response) {
    return response.header(ERROR_CODE).orElse("");
  }

  /** Says what a server has answered. */
  static String describe(ResponseInputStream response) {
    return ("status " + response.statusCode() + " " + code(response)).strip();
  }

  private Request request(HttpMethod method, String key) throws IOException {
    return request(http, method, key);
  }

  private Request request(HttpClient client, HttpMethod method, String key) throws IOException {
    return Client.s3()
        .region(bucket.region())
        .credentials(identity.credentials())
        .httpClient(client)
        .readTimeout(bucket.timeout().toMillis(), TimeUnit.MILLISECONDS)
        .retryMaxAttempts(ATTEMPTS)
        .retryInitialInterval(
            FIRST_BACKOFF_MILLIS + ThreadLocalRandom.current().nextLong(FIRST_BACKOFF_MILLIS),
            TimeUnit.MILLISECONDS)
        .retryBackoffFactor(4)
        .retryJitter(0.5)
        .retryCondition(
            response ->
                TRANSIENT.contains(response.statusCode())
                    || TRANSIENT_CODES.contains(code(response)))
        .build()
        .url(bucket.url() + key)
        .method(method);
  }

  private String key(String name) throws IOException {
    return bucket.prefix() + ObjectNames.checked(name);
  }

  private Refusal refusal(ResponseInputStream response) {
    if (code(response).equals("ExpiredToken")) {
      identity.expired();
    }
    return new Refusal(describe(response));
  }

  /** A 404 may also come from a proxy, or mean the bucket. */
  private static boolean isAbsent(ResponseInputStream response) {
    return response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
        && code(response).equals("NoSuchKey");
  }

  @Override
  public CompletionStage<Void> put(String name, byte[] content) {
    Callable<Boolean> put =
        () -> {
          ResponseInputStream response =
              request(HttpMethod.PUT, key(name))
                  .header("Content-Type", "application/octet-stream")
                  .requestBody(content)
                  .responseInputStream();
          if (response.statusCode() != HttpURLConnection.HTTP_OK) {
            throw refusal(response);
          }
          return true;
        };
    return http.requests().run(put).thenRun(() -> {});
  }

  @Override
  public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
    return http.requests().run(() -> read(name, offset, length));
  }

  private Optional<byte[]> read(String name, long offset, int length) throws IOException {
    AtomicReference<byte[]> last = new AtomicReference<>(new byte[0]);
    ResponseInputStream response =
        request(http.passing(last::set), HttpMethod.GET, key(name))
            .header("Range", "bytes=" + offset + "-" + (offset + length - 1))
            .responseInputStream();
    if (isAbsent(response)) {
      return Optional.empty();
    } else if (response.statusCode() == RANGE_NOT_SATISFIABLE) {
      return Optional.of(new byte[0]);
    } else if (response.statusCode() / 100 != 2) {
      throw refusal(response);
    }
    byte[] body = Objects.requireNonNull(last.get());
    Matcher range = RANGE.matcher(response.header("Content-Range").orElse(""));
    boolean isRight =
        range.matches()
            ? Long.parseLong(range.group(1)) == offset
                && body.length == Math.min(length, Long.parseLong(range.group(3)) - offset)
            : response.statusCode() == HttpURLConnection.HTTP_OK
                && offset == 0
                && body.length <= length;
    if (!isRight) {
      throw new Refusal("the response is not the range that was asked for");
    }
    return Optional.of(body);
  }

  @Override
  public CompletionStage<Page> list(String prefix, String from) {
    return http.requests().run(() -> page(prefix, from));
  }

  private Page page(String prefix, String from) throws IOException {
    Request request =
        request(HttpMethod.GET, "")
            .query("list-type", "2")
            .query("prefix", bucket.prefix() + ObjectNames.checkedPrefix(prefix));
    ResponseInputStream response =
        (from.isEmpty() ? request : request.query("continuation-token", from))
            .responseInputStream();
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw refusal(response);
    }
    XmlElement listing = XmlElement.parse(new String(Http.body(response), UTF_8));
    List<Item> items = new ArrayList<>();
    for (XmlElement object : listing.childrenWithName("Contents")) {
      String key = object.content("Key");
      String name = key.startsWith(bucket.prefix()) ? key.substring(bucket.prefix().length()) : "";
      if (ObjectNames.isValid(name)) {
        items.add(new Item(name, Long.parseLong(object.content("Size"))));
      }
    }
    String truncated = text(listing, "IsTruncated");
    String next = truncated.equals("true") ? text(listing, "NextContinuationToken") : "";
    if (!listing.name().equals("ListBucketResult")
        || !truncated.equals("false") && (next.isEmpty() || next.equals(from))) {
      throw new Refusal("the response is no listing of ListObjectsV2");
    }
    return new Page(items, next);
  }

  private static String text(XmlElement parent, String name) {
    return parent.childrenWithName(name).stream().map(XmlElement::content).findFirst().orElse("");
  }

  @Override
  public CompletionStage<Void> delete(String name) {
    Callable<Boolean> delete =
        () -> {
          ResponseInputStream response =
              request(HttpMethod.DELETE, key(name)).responseInputStream();
          if (response.statusCode() / 100 != 2 && !isAbsent(response)) {
            throw refusal(response);
          }
          return true;
        };
    return http.requests().run(delete).thenRun(() -> {});
  }
}
