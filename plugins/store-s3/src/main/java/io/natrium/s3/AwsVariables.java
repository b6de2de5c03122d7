package io.natrium.s3;

import io.natrium.spi.config.ConfigFields;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the environment as AWS's SDKs do. It contacts nobody. Immutable. */
final class AwsVariables {
  private static final String ECS_AGENT = "http://169.254.170.2";
  private static final String PATH = "(/[\\w.~%/?&=:@+,-]*)?";

  /** Without TLS, a token may go only to this machine, or to the agents of ECS and EKS. */
  private static final Pattern AGENT_URL =
      Pattern.compile(
          "(https://([\\w.-]+|\\[[\\p{XDigit}:]+])"
              + "|http://(localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[::1]"
              + "|169\\.254\\.170\\.23?|\\[fd00:ec2::23]))(:\\d{1,5})?"
              + PATH);

  private final Map<String, String> environment;

  AwsVariables(Map<String, String> environment) {
    this.environment = environment;
  }

  /** The first of these variables that has a value, or an empty text. */
  private String get(String... names) {
    return Stream.of(names)
        .map(name -> environment.getOrDefault(name, ""))
        .filter(value -> !value.isEmpty())
        .findFirst()
        .orElse("");
  }

  String region(String otherwise) {
    String region = get("AWS_REGION", "AWS_DEFAULT_REGION");
    return region.isEmpty() ? otherwise : region;
  }

  /** The first source that is set up. If it fails, no other is tried: that has other rights. */
  Login login(ConfigFields fields, String bucketRegion) {
    if (!get("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY").isEmpty()) {
      return keys(fields);
    } else if (!get("AWS_WEB_IDENTITY_TOKEN_FILE").isEmpty() || fields.has("token_file")) {
      return role(fields, stsEndpoint(fields, region(bucketRegion)));
    }
    String path = get("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
    if (!path.matches(PATH)) {
      fields.error("credentials", "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI is not a path");
    }
    String url = path.isEmpty() ? get("AWS_CONTAINER_CREDENTIALS_FULL_URI") : ECS_AGENT + path;
    return url.isEmpty() ? instance(fields) : container(fields, url);
  }

  Login keys(ConfigFields fields) {
    Login.Keys keys =
        new Login.Keys(
            get("AWS_ACCESS_KEY_ID"), get("AWS_SECRET_ACCESS_KEY"), get("AWS_SESSION_TOKEN"));
    if (keys.accessKey().isEmpty() || keys.secretKey().isEmpty()) {
      fields.error(
          "credentials",
          "set access_key and secret_key, or the variables AWS_ACCESS_KEY_ID and"
              + " AWS_SECRET_ACCESS_KEY; a role needs neither, but credentials: aws");
    }
    return keys;
  }

  Login role(ConfigFields fields, String stsEndpoint) {
    String session = get("AWS_ROLE_SESSION_NAME");
    return new Login.Role(
        stsEndpoint,
        Bucket.required(fields, "role_arn", get("AWS_ROLE_ARN")),
        Bucket.required(fields, "token_file", get("AWS_WEB_IDENTITY_TOKEN_FILE")),
        session.isEmpty() ? "natrium" : session);
  }

  private String stsEndpoint(ConfigFields fields, String region) {
    if (fields.has("sts_endpoint")) {
      return Bucket.endpoint(fields, "sts_endpoint").toString();
    }
    String url = get("AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL");
    if (!url.isEmpty()) {
      return Bucket.endpoint(fields, "credentials", "AWS_ENDPOINT_URL_STS", url).toString();
    }
    if (!region.matches("[a-z0-9-]{1,63}")) {
      fields.error("credentials", "the region is a name such as eu-west-1");
    }
    return "https://sts." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn/" : "/");
  }

  private Login container(ConfigFields fields, String url) {
    if (!AGENT_URL.matcher(url).matches()) {
      fields.error(
          "credentials",
          "AWS_CONTAINER_CREDENTIALS_FULL_URI is a URL with https, or of this machine or its agent");
    }
    return new Login.Container(
        url,
        get("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
        get("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"));
  }

  private Login instance(ConfigFields fields) {
    if (get("AWS_EC2_METADATA_DISABLED").equalsIgnoreCase("true")) {
      fields.error(
          "credentials", "no variable names credentials, and AWS_EC2_METADATA_DISABLED is true");
    } else if (!get("AWS_PROFILE").isEmpty()) {
      fields.error("credentials", "AWS_PROFILE is not supported; unset it for the instance's role");
    }
    String variable = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
    String url = get(variable);
    if (url.isEmpty()) {
      boolean isIpv6 = get("AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE").equalsIgnoreCase("IPv6");
      url = isIpv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254";
    }
    return new Login.Instance(Bucket.endpoint(fields, "credentials", variable, url).toString());
  }
}
