package io.natrium.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Trades a token, such as that of a Kubernetes service account, for temporary credentials by
 * AssumeRoleWithWebIdentity, which is not signed. It reads the token again each time, because that
 * is rotated. Thread: any that may block.
 */
final class WebIdentity implements Identity {
  private static final Logger LOG = LoggerFactory.getLogger(WebIdentity.class);
  private static final Duration MARGIN = Duration.ofMinutes(5);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final int MAX_TOKEN = 20_000;

  private final Login.Role role;
  private final Http http;
  private final int timeoutMillis;

  // guarded by this
  private @Nullable Credentials current;
  private Instant expires = Instant.EPOCH;
  private Instant nextAttempt = Instant.EPOCH;
  private String failure = "";

  WebIdentity(Login.Role role, Http http, Duration timeout) {
    this.role = role;
    this.http = http;
    timeoutMillis = (int) timeout.toMillis();
  }

  @Override
  public synchronized Credentials credentials() throws IOException {
    if (Instant.now().isAfter(expires.minus(MARGIN)) && !Instant.now().isBefore(nextAttempt)) {
      try {
        assume();
      } catch (IOException | RuntimeException e) {
        failure = Refusal.describe(e);
        LOG.warn("store-s3 cannot assume its role: {}", failure);
        nextAttempt = Instant.now().plus(RETRY);
      }
    }
    if (current == null || Instant.now().isAfter(expires)) {
      throw new Refusal("the role cannot be assumed: " + failure);
    }
    return current;
  }

  @Override
  public synchronized void expired() {
    expires = Instant.EPOCH;
  }

  private void assume() throws IOException {
    String token;
    try (InputStream file = Files.newInputStream(Path.of(role.tokenFile()))) {
      token = new String(file.readNBytes(MAX_TOKEN), UTF_8).strip();
    }
    String form =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName=natrium&RoleArn="
            + URLEncoder.encode(role.arn(), UTF_8)
            + "&WebIdentityToken="
            + URLEncoder.encode(token, UTF_8);
    ResponseInputStream response =
        http.request(
            URI.create(role.stsEndpoint()).toURL(),
            "POST",
            Map.of("Content-Type", "application/x-www-form-urlencoded"),
            form.getBytes(UTF_8),
            timeoutMillis,
            timeoutMillis);
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new Refusal(S3Client.describe(response));
    }
    XmlElement given =
        XmlElement.parse(new String(Http.body(response), UTF_8))
            .child("AssumeRoleWithWebIdentityResult", "Credentials");
    Instant until = Instant.parse(given.content("Expiration"));
    current =
        Credentials.of(
            given.content("AccessKeyId"),
            given.content("SecretAccessKey"),
            given.content("SessionToken"));
    expires = until;
  }
}
