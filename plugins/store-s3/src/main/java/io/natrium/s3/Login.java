package io.natrium.s3;

import com.github.davidmoten.aws.lw.client.Credentials;
import io.natrium.spi.config.ConfigFields;
import java.time.Duration;
import java.util.Map;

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
  record Role(String stsEndpoint, String arn, String tokenFile) implements Login {
    @Override
    public Identity identity(Http http, Duration timeout) {
      return new WebIdentity(this, http, timeout);
    }
  }

  /** Reads the keys of a bucket's block, and the variables of AWS for those that it lacks. */
  static Login read(ConfigFields fields, Map<String, String> environment) {
    String kind =
        fields.text("credentials").orElse(fields.has("access_key") ? "keys" : "environment");
    switch (kind) {
      case "keys" -> {
        return new Keys(
            Bucket.required(fields, "access_key", ""),
            Bucket.required(fields, "secret_key", ""),
            fields.text("session_token").orElse(""));
      }
      case "web_identity" -> {
        return new Role(
            Bucket.endpoint(fields, "sts_endpoint").toString(),
            Bucket.required(fields, "role_arn", environment.getOrDefault("AWS_ROLE_ARN", "")),
            Bucket.required(
                fields, "token_file", environment.getOrDefault("AWS_WEB_IDENTITY_TOKEN_FILE", "")));
      }
      default -> {
        Keys keys =
            new Keys(
                environment.getOrDefault("AWS_ACCESS_KEY_ID", ""),
                environment.getOrDefault("AWS_SECRET_ACCESS_KEY", ""),
                environment.getOrDefault("AWS_SESSION_TOKEN", ""));
        if (!kind.equals("environment")) {
          fields.error("credentials", "credentials is keys, environment or web_identity");
        } else if (keys.accessKey.isEmpty() || keys.secretKey.isEmpty()) {
          fields.error(
              "credentials",
              "set access_key and secret_key, or the variables AWS_ACCESS_KEY_ID and"
                  + " AWS_SECRET_ACCESS_KEY, or credentials: web_identity");
        }
        return keys;
      }
    }
  }
}
