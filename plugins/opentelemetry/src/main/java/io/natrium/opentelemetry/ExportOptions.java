package io.natrium.opentelemetry;

import io.natrium.shared.http.ProxyOption;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * The block {@code plugins.opentelemetry}. Immutable; its text form hides the headers.
 *
 * @param endpoint the URL for traces, empty for none
 * @param headers of each HTTP request
 * @param caFile PEM file of the authorities to trust, empty for those of the JDK
 * @param resource attributes of the server in all spans
 * @param accounts those whose messages give spans, empty for all
 * @param sampling percentage of the sampled traces that give spans
 * @param timeout of one request
 * @param maxRetries of one batch, negative for any number
 */
record ExportOptions(
    String endpoint,
    Map<String, String> headers,
    String caFile,
    ProxyOption proxy,
    Map<String, String> resource,
    Set<String> accounts,
    int sampling,
    Duration timeout,
    int maxRetries) {

  static final Duration TIMEOUT = Duration.ofSeconds(10);
  static final int MAX_RETRIES = 4;

  static final ExportOptions OFF =
      new ExportOptions(
          "", Map.of(), "", ProxyOption.jvm(), Map.of(), Set.of(), 100, TIMEOUT, MAX_RETRIES);

  boolean isOn() {
    return !endpoint.isEmpty();
  }

  boolean covers(String account) {
    return accounts.isEmpty() || accounts.contains(account);
  }

  @Override
  public String toString() {
    return "ExportOptions[" + endpoint + "]";
  }
}
