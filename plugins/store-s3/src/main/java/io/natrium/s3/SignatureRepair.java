package io.natrium.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpClient;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import java.io.IOException;
import java.net.URL;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Signs a request again if its date is wrong. The S3 library writes the date with the calendar and
 * digits of the default locale, which a plugin must not change. Thread: any that may block.
 */
record SignatureRepair(HttpClient next, String region, Credentials credentials)
    implements HttpClient {
  private static final String ALGORITHM = "AWS4-HMAC-SHA256";
  private static final String DATE = "x-amz-date";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

  @Override
  public ResponseInputStream request(
      URL url,
      String method,
      Map<String, String> headers,
      byte @Nullable [] body,
      int connectMillis,
      int readMillis)
      throws IOException {
    String time = TIME.format(Instant.now());
    String day = time.substring(0, time.indexOf('T'));
    if (headers.getOrDefault(DATE, "").startsWith(day)) {
      return next.request(url, method, headers, body, connectMillis, readMillis);
    }
    Map<String, String> repaired = new HashMap<>(headers);
    repaired.remove("Authorization");
    repaired.put(DATE, time);
    try {
      repaired.put("Authorization", authorization(url, method, repaired, day));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
    return next.request(url, method, repaired, body, connectMillis, readMillis);
  }

  /** Signature Version 4. The library has already encoded the URL and hashed the body. */
  private String authorization(URL url, String method, Map<String, String> headers, String day)
      throws GeneralSecurityException {
    Map<String, String> sorted = new TreeMap<>();
    headers.forEach((name, value) -> sorted.put(name.toLowerCase(Locale.ROOT), value));
    String names = String.join(";", sorted.keySet());
    StringBuilder lines = new StringBuilder();
    sorted.forEach((name, value) -> lines.append(name).append(':').append(value).append('\n'));
    String[] query = Objects.requireNonNullElse(url.getQuery(), "").split("&", -1);
    Arrays.sort(query);
    String canonical =
        String.join(
            "\n",
            method,
            url.getPath(),
            String.join("&", query),
            lines,
            names,
            sorted.get("x-amz-content-sha256"));
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(canonical.getBytes(UTF_8));

    List<String> scopeParts = List.of(day, region, "s3", "aws4_request");
    byte[] key = ("AWS4" + credentials.secretKey()).getBytes(UTF_8);
    for (String part : scopeParts) {
      key = hmac(key, part);
    }
    String scope = String.join("/", scopeParts);
    HexFormat hex = HexFormat.of();
    byte[] signature =
        hmac(key, String.join("\n", ALGORITHM, sorted.get(DATE), scope, hex.formatHex(hash)));
    return "%s Credential=%s/%s, SignedHeaders=%s, Signature=%s"
        .formatted(ALGORITHM, credentials.accessKey(), scope, names, hex.formatHex(signature));
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
    return mac.doFinal(text.getBytes(UTF_8));
  }
}
