package io.natrium.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.ResponseInputStream;
import io.natrium.s3.RenewedIdentity.Lease;
import io.natrium.shared.http.ProxyOption;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * Asks the machine's own services for credentials: the agent of EKS Pod Identity or ECS, or EC2's
 * instance metadata. Thread: any that may block.
 */
final class CredentialAgent {
  private static final int MAX_TIMEOUT_MILLIS = 5000;

  private final Http http;
  private final int timeoutMillis;

  CredentialAgent(Requests requests, Duration timeout) throws IOException {
    // A proxy would see the credentials, or answer with those of its own machine.
    http = new Http(Http.newClient(ProxyOption.none(), ""), requests, new Uplink());
    timeoutMillis = (int) Math.min(timeout.toMillis(), MAX_TIMEOUT_MILLIS);
  }

  Lease ofContainer(Login.Container container) throws IOException {
    String token =
        container.tokenFile().isEmpty()
            ? container.token()
            : WebIdentity.readToken(container.tokenFile());
    return lease(
        ask("GET", container.url(), token.isEmpty() ? Map.of() : header("Authorization", token)));
  }

  /** Speaks IMDSv2, which every instance has. */
  Lease ofInstance(Login.Instance instance) throws IOException {
    String token =
        ask(
            "PUT",
            instance.endpoint() + "latest/api/token",
            Map.of("X-aws-ec2-metadata-token-ttl-seconds", "60"));
    Map<String, String> session = header("X-aws-ec2-metadata-token", token);
    String roles = instance.endpoint() + "latest/meta-data/iam/security-credentials/";
    String role = ask("GET", roles, session).lines().findFirst().orElse("");
    if (!role.matches("[\\w+=,.@-]{1,128}")) {
      throw new Refusal("the instance has no role");
    }
    return lease(ask("GET", roles + role, session));
  }

  private static Map<String, String> header(String name, String token) throws Refusal {
    if (!isHeaderValue(token)) {
      throw new Refusal("the token is not one line of ASCII");
    }
    return Map.of(name, token);
  }

  private static boolean isHeaderValue(String text) {
    return text.length() <= WebIdentity.MAX_TOKEN && text.matches("\\p{Print}+");
  }

  private String ask(String method, String url, Map<String, String> headers) throws IOException {
    byte[] body = method.equals("PUT") ? new byte[0] : null;
    ResponseInputStream response =
        http.request(URI.create(url).toURL(), method, headers, body, timeoutMillis, timeoutMillis);
    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
      throw new Refusal(S3Client.describe(response));
    }
    return new String(Http.body(response), UTF_8).strip();
  }

  private static Lease lease(String document) throws Refusal {
    JsonObject given = JsonObject.read(document);
    return new Lease(
        Credentials.of(
            field(given, "AccessKeyId"), field(given, "SecretAccessKey"), field(given, "Token")),
        Instant.parse(field(given, "Expiration")));
  }

  private static String field(JsonObject given, String name) throws Refusal {
    String value = given.text(name, "");
    if (!isHeaderValue(value)) {
      throw new Refusal("the response has no valid " + name);
    }
    return value;
  }
}
