package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.Credentials;
import io.natrium.s3.RenewedIdentity.Expiry;
import io.natrium.spi.config.ConfigFields;
import java.time.Duration;
import java.time.InstantSource;

/** What the configuration says about credentials. Immutable. */
sealed interface Login {
  /** Makes the source of credentials. Contacts nobody yet. */
  Identity identity(Http http, Duration timeout);

  /** An access key, with a session token or an empty one. */
  record Keys(String accessKey, String secretKey, String sessionToken) implements Login {
    @Override
    public Identity identity(Http http, Duration timeout) {
      return () ->
          sessionToken.isEmpty()
              ? Credentials.of(accessKey, secretKey)
              : Credentials.of(accessKey, secretKey, sessionToken);
    }

    @Override
    public String toString() {
      return "keys";
    }
  }

  /** A role that a token in a file lets the server assume. */
  record Role(String stsEndpoint, String arn, String tokenFile, String session) implements Login {
    @Override
    public Identity identity(Http http, Duration timeout) {
      return new RenewedIdentity(
          "STS", new WebIdentity(this, http, timeout), Expiry.BY_DATE, InstantSource.system());
    }
  }

  /** The role of a pod or an ECS task. The token and its file may be empty. */
  record Container(String url, String token, String tokenFile) implements Login {
    @Override
    public Identity identity(Http http, Duration timeout) {
      return new RenewedIdentity(
          "the container's agent",
          () -> new CredentialAgent(http.requests(), timeout).ofContainer(this),
          Expiry.BY_DATE,
          InstantSource.system());
    }

    @Override
    public String toString() {
      return "container";
    }
  }

  /** The role of an EC2 instance. */
  record Instance(String endpoint) implements Login {
    @Override
    public Identity identity(Http http, Duration timeout) {
      return new RenewedIdentity(
          "the instance metadata",
          () -> new CredentialAgent(http.requests(), timeout).ofInstance(this),
          Expiry.BY_BUCKET,
          InstantSource.system());
    }
  }

  /** Reads the keys of a bucket's block, and the variables of AWS for those that it lacks. */
  static Login read(ConfigFields fields, AwsVariables variables, String region) {
    String kind =
        fields.text("credentials").orElse(fields.has("access_key") ? "keys" : "environment");
    return switch (kind) {
      case "keys" ->
          new Keys(
              Bucket.required(fields, "access_key", ""),
              Bucket.required(fields, "secret_key", ""),
              fields.text("session_token").orElse(""));
      case "environment" -> variables.keys(fields);
      case "web_identity" ->
          variables.role(fields, Bucket.endpoint(fields, "sts_endpoint").toString());
      case "aws" -> variables.login(fields, region);
      default -> {
        fields.error("credentials", "credentials is keys, environment, web_identity or aws");
        yield new Keys("", "", "");
      }
    };
  }
}
