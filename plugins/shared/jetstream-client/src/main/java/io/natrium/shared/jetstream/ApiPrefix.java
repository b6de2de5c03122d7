package io.natrium.shared.jetstream;

import io.natrium.spi.json.JsonObject;

/**
 * Where the API of one JetStream is.
 *
 * @param text without a dot at its end
 */
public record ApiPrefix(String text) {
  /** The API of the client's own account and domain. */
  public static final ApiPrefix LOCAL = new ApiPrefix("$JS.API");

  /** The API of a domain; the local one if the name is empty. */
  public static ApiPrefix ofDomain(String domain) {
    return domain.isEmpty() ? LOCAL : new ApiPrefix("$JS." + domain + ".API");
  }

  /** A prefix as users write it, with or without its last dot; the local one if it is empty. */
  public static ApiPrefix of(String given) {
    String text = given.endsWith(".") ? given.substring(0, given.length() - 1) : given;
    return text.isEmpty() ? LOCAL : new ApiPrefix(text);
  }

  public boolean isLocal() {
    return text.equals(LOCAL.text);
  }

  /** The subject of a request such as {@code STREAM.INFO.ORDERS}. */
  public String subject(String request) {
    return text + '.' + request;
  }

  /** Where a key's subject is published to, since {@code $KV.>} does not cross domains. */
  public String forKey(String subject) {
    return isLocal() ? subject : subject(subject);
  }

  /** The API of the stream that a mirror or source of this JetStream names. */
  public ApiPrefix ofOrigin(JsonObject source) {
    String external = source.object("external").text("api");
    return external.isEmpty() ? this : of(external);
  }
}
