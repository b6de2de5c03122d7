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

/**
 * Trades a token, such as that of a Kubernetes service account, for temporary credentials by
 * AssumeRoleWithWebIdentity, which is not signed. It reads the token again each time, because that
 * is rotated. Thread: any that may block.
 */
final class WebIdentity implements RenewedIdentity.Issuer {
  static final int MAX_TOKEN = 20_000;

  private final Login.Role role;
  private final Http http;
  private final int timeoutMillis;

  WebIdentity(Login.Role role, Http http, Duration timeout) {
    this.role = role;
    this.http = http;
    timeoutMillis = (int) timeout.toMillis();
  }

  static String readToken(String path) throws Refusal {
    try (InputStream file = Files.newInputStream(Path.of(path))) {
      return new String(file.readNBytes(MAX_TOKEN), UTF_8).strip();
    } catch (IOException e) {
      throw new Refusal("the token file cannot be read: " + Refusal.describe(e), e);
    }
  }

  @Override
  public RenewedIdentity.Lease issue() throws IOException {
    String token = readToken(role.tokenFile());
    String form =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleSessionName="
            + URLEncoder.encode(role.session(), UTF_8)
            + "&RoleArn="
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
    return new RenewedIdentity.Lease(
        Credentials.of(
            given.content("AccessKeyId"),
            given.content("SecretAccessKey"),
            given.content("SessionToken")),
        Instant.parse(given.content("Expiration")));
  }
}
