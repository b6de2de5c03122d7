package io.natrium.s3;

import io.natrium.shared.http.ProxyOption;
import io.natrium.shared.http.WebClient;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A bucket of S3. There is no default endpoint, so the server contacts only what the operator has
 * named or asked for. Immutable.
 *
 * @param url what the key of an object follows
 * @param prefix what all keys begin with; empty, or with a slash at the end
 * @param caFile authorities in place of the JDK's, empty for none
 * @param timeout for how long the server may be silent
 */
record Bucket(
    String url,
    String region,
    String prefix,
    String caFile,
    ProxyOption proxy,
    Duration timeout,
    Login login,
    ServerEncryption encryption)
    implements Place {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration MAX_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_PREFIX = 256;
  private static final Pattern ENDPOINT =
      Pattern.compile(
          "(?<origin>https?://([a-zA-Z0-9][a-zA-Z0-9.-]*|\\[[0-9a-fA-F:]+])(:[0-9]{1,5})?)"
              + "(?<path>(/[\\w~-][\\w.~-]*){0,32})/?");

  static Bucket read(ConfigFields fields, Map<String, String> environment) {
    String name = required(fields, "bucket", "");
    if (!name.isEmpty() && !name.matches("[a-z0-9][a-z0-9._-]{1,61}[a-z0-9]")) {
      fields.error(
          "bucket", "bucket is 3 to 63 lower-case letters, digits, dots, hyphens and underscores");
    }
    URI endpoint = endpoint(fields, "endpoint");
    boolean isAmazon = String.valueOf(endpoint.getHost()).endsWith(".amazonaws.com");
    boolean isPathStyle =
        fields.bool("path_style").orElse(!isAmazon || name.contains(".") || name.contains("_"));
    if (!isPathStyle && name.contains("_")) {
      fields.error("path_style", "a bucket with an underscore needs path_style: true");
    }
    String url =
        isPathStyle
            ? endpoint + name + "/"
            : endpoint.getScheme()
                + "://"
                + name
                + "."
                + endpoint.getRawAuthority()
                + endpoint.getRawPath();
    String prefix = fields.text("prefix").orElse("").replaceFirst("/$", "");
    if (!prefix.isEmpty() && (!ObjectNames.isValid(prefix) || prefix.length() > MAX_PREFIX)) {
      fields.error("prefix", "prefix is a path of letters, digits and -_., such as \"nats/east\"");
    }
    Duration timeout = fields.duration("timeout").orElse(TIMEOUT);
    if (timeout.toMillis() <= 0 || timeout.compareTo(MAX_TIMEOUT) > 0) {
      fields.error("timeout", "timeout is a positive duration of up to two minutes");
    }
    if (fields.has("ca_file") && "http".equals(endpoint.getScheme())) {
      fields.error("ca_file", "ca_file needs an endpoint with https");
    }
    AwsVariables variables = new AwsVariables(environment);
    String standard = isAmazon ? "" : "us-east-1";
    // Another vendor's server may reject the region of the machine.
    boolean usesAws = isAmazon || fields.text("credentials").orElse("").equals("aws");
    String region = required(fields, "region", usesAws ? variables.region(standard) : standard);
    return new Bucket(
        url,
        region,
        prefix.isEmpty() ? "" : prefix + "/",
        fields.text("ca_file").orElse(""),
        ProxyOption.read(fields, "proxy").orElseGet(ProxyOption::jvm),
        timeout,
        Login.read(fields, variables, region),
        ServerEncryption.read(fields));
  }

  static String required(ConfigFields fields, String key, String otherwise) {
    String text = fields.text(key).orElse(otherwise);
    if (text.isEmpty()) {
      fields.error(key, "the archive needs " + key);
    }
    return text;
  }

  /** Leaves a default port out, as the header Host does that the signature covers. */
  static URI endpoint(ConfigFields fields, String key) {
    return endpoint(fields, key, key, fields.text(key).orElse(""));
  }

  /** Reports a wrong {@code text} at {@code key}, as the value of {@code name}. */
  static URI endpoint(ConfigFields fields, String key, String name, String text) {
    Matcher url = ENDPOINT.matcher(text);
    if (url.matches()) {
      try {
        String defaultPort = text.startsWith("https") ? ":443$" : ":80$";
        return new URI(url.group("origin").replaceFirst(defaultPort, "") + url.group("path") + "/");
      } catch (URISyntaxException malformed) {
        // reported below, without the text, which may have a password
      }
    }
    fields.error(
        key, name + " is a URL without a user or query, such as \"https://s3.example.com:9000\"");
    return URI.create("invalid:/");
  }

  @Override
  public Function<Requests, ArchiveStore> prepare() throws IOException {
    WebClient client = Http.newClient(proxy, caFile);
    return requests -> {
      Http http = new Http(client, requests, new Uplink());
      return new S3Store(new S3Client(this, http, login.identity(http, timeout)), requests);
    };
  }
}
