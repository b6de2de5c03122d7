package io.natrium.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.natrium.spi.store.ArchiveStore.Item;
import io.natrium.spi.store.ArchiveStore.Page;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the requests to a bucket. It uses PutObject, GetObject, ListObjectsV2 and DeleteObject, and
 * repeats a request that fails for the moment, with exponential backoff and jitter. Thread: any
 * that may block.
 */
final class S3Client {
  /** The header under which {@link Http} passes the code of an error document. */
  static final String ERROR_CODE = "Error-Code";

  private static final int ATTEMPTS = 4;
  private static final long FIRST_BACKOFF_MILLIS = 50;
  private static final Set<Integer> TRANSIENT = Set.of(408, 429, 500, 502, 503, 504);
  private static final Set<String> TRANSIENT_CODES =
      Set.of("RequestTimeout", "OperationAborted", "InternalError", "SlowDown", "BadDigest");
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int READ_BACK_TAIL = 4 << 10;
  private static final int READ_BACK_PIECE = 1 << 20;
  private static final Pattern CODE = Pattern.compile("<Code>([\\w.:-]{1,64})</Code>");
  private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18})");

  /** Bytes of an object, with its ETag or an empty one. */
  @SuppressWarnings("ArrayRecordComponent") // A copy would double the heap of a download.
  record Part(byte[] bytes, String etag) {}

  private final Bucket bucket;
  private final Http http;
  private final Identity identity;

  S3Client(Bucket bucket, Http http, Identity identity) {
    this.bucket = bucket;
    this.http = http;
    this.identity = identity;
  }

  /** Only the code of an error is passed on, because the rest may quote the request's key. */
  static String errorCode(byte[] document) {
    Matcher code = CODE.matcher(new String(document, UTF_8));
    return code.find() ? code.group(1) : "";
  }

  static String code(ResponseInputStream response) {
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
    Credentials credentials = identity.credentials();
    return Client.s3()
        .region(bucket.region())
        .credentials(credentials)
        .httpClient(new SignatureRepair(client, bucket.region(), credentials))
        .readTimeout(bucket.timeout().toMillis(), TimeUnit.MILLISECONDS)
        .retryMaxAttempts(ATTEMPTS)
        .retryInitialInterval(
            FIRST_BACKOFF_MILLIS + ThreadLocalRandom.current().nextLong(FIRST_BACKOFF_MILLIS),
            TimeUnit.MILLISECONDS)
        .retryBackoffFactor(4)
        .retryJitter(0.5)
        .retryException(Watchdog::allowsRetry)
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

  Refusal refusal(ResponseInputStream response) {
    if (code(response).equals("ExpiredToken")) {
      identity.expired();
    }
    return new Refusal(describe(response));
  }

  /** A 404 may also come from a proxy, or mean the bucket. */
  static boolean isAbsent(ResponseInputStream response) {
    return response.statusCode() == HttpURLConnection.HTTP_NOT_FOUND
        && code(response).equals("NoSuchKey");
  }

  void put(String name, byte[] content) throws IOException {
    Optional<ResponseInputStream> rejection = tryPut(name, content, Map.of());
    if (rejection.isPresent()) {
      throw refusal(rejection.get());
    }
  }

  /** Returns the server's rejection; empty if the object is stored. */
  Optional<ResponseInputStream> tryPut(String name, byte[] content, Map<String, String> conditions)
      throws IOException {
    byte[] md5 = md5(content);
    Request request =
        request(HttpMethod.PUT, key(name))
            .header("Content-Type", "application/octet-stream")
            .header("Content-MD5", Base64.getEncoder().encodeToString(md5))
            .requestBody(content);
    conditions.forEach(request::header);
    bucket.encryption().addTo(request);
    ResponseInputStream response = request.responseInputStream();
    if (response.statusCode() != HttpURLConnection.HTTP_OK || !code(response).isEmpty()) {
      return Optional.of(response);
    }
    // Any web server can answer 200. The ETag proves more: it is the MD5, except with KMS.
    String etag = etag(response).replace("\"", "");
    boolean isKms =
        !etag.isEmpty()
            && response.header(ServerEncryption.HEADER).orElse("").startsWith(ServerEncryption.KMS);
    if (!isKms && !etag.equalsIgnoreCase(HexFormat.of().formatHex(md5))) {
      boolean suggestsDamage = etag.matches("\\p{XDigit}{32}");
      readBack(name, content, suggestsDamage ? 0 : Math.max(0, content.length - READ_BACK_TAIL));
    }
    return Optional.empty();
  }

  private static byte[] md5(byte[] content) {
    try {
      return MessageDigest.getInstance("MD5").digest(content);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JDK lacks MD5", e);
    }
  }

  private static String etag(ResponseInputStream response) {
    return response.header("ETag").orElse("");
  }

  /** Compares an object from an offset to its end. */
  private void readBack(String name, byte[] content, int from) throws IOException {
    for (int at = from; at <= content.length; at += READ_BACK_PIECE) {
      byte[] found =
          get(name, at, READ_BACK_PIECE)
              .orElseThrow(() -> new Refusal("the server accepts an upload but does not store it"))
              .bytes();
      int end = Math.min(content.length, at + READ_BACK_PIECE);
      if (!Arrays.equals(found, 0, found.length, content, at, end)) {
        throw new Refusal("the server accepts an upload but returns other content");
      }
    }
  }

  Optional<Part> get(String name, long offset, int length) throws IOException {
    AtomicReference<byte[]> last = new AtomicReference<>(new byte[0]);
    ResponseInputStream response =
        request(http.passing(last::set), HttpMethod.GET, key(name))
            .header("Range", "bytes=" + offset + "-" + (offset + length - 1))
            .responseInputStream();
    if (isAbsent(response)) {
      return Optional.empty();
    } else if (response.statusCode() == RANGE_NOT_SATISFIABLE) {
      return Optional.of(new Part(new byte[0], ""));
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
    return Optional.of(new Part(body, etag(response)));
  }

  /** Reads a short object without a range, which an empty one does not have. */
  Optional<Part> getWhole(String name) throws IOException {
    ResponseInputStream response = request(HttpMethod.GET, key(name)).responseInputStream();
    if (isAbsent(response)) {
      return Optional.empty();
    } else if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw refusal(response);
    }
    return Optional.of(new Part(Http.body(response), etag(response)));
  }

  Page list(String prefix, String from) throws IOException {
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

  void delete(String name) throws IOException {
    ResponseInputStream response = request(HttpMethod.DELETE, key(name)).responseInputStream();
    boolean isDeleted = response.statusCode() / 100 == 2 && code(response).isEmpty();
    if (!isDeleted && !isAbsent(response)) {
      throw refusal(response);
    }
  }
}
