package io.natrium.kernel.options;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.HostPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The kernel's own options, as the file or a builder gives them. Immutable.
 *
 * <p>Example: {@code
 * ServerOptions.defaults().withListener(ListenerOptions.defaults().withPort(-1))}.
 *
 * @param identity name, tags and metadata
 * @param listener where clients connect
 * @param limits sizes and counts
 * @param timing intervals and deadlines
 * @param logging the log
 * @param files pid and ports file
 * @param features switches
 */
public record ServerOptions(
    IdentityOptions identity,
    ListenerOptions listener,
    LimitOptions limits,
    TimingOptions timing,
    LoggingOptions logging,
    FileOptions files,
    FeatureOptions features) {

  public ServerOptions {
    Objects.requireNonNull(identity, "identity");
    Objects.requireNonNull(listener, "listener");
    Objects.requireNonNull(limits, "limits");
    Objects.requireNonNull(timing, "timing");
    Objects.requireNonNull(logging, "logging");
    Objects.requireNonNull(files, "files");
    Objects.requireNonNull(features, "features");
  }

  /** What a server without configuration uses. */
  public static ServerOptions defaults() {
    return new ServerOptions(
        IdentityOptions.defaults(),
        ListenerOptions.defaults(),
        LimitOptions.defaults(),
        TimingOptions.defaults(),
        LoggingOptions.defaults(),
        FileOptions.defaults(),
        FeatureOptions.defaults());
  }

  public ServerOptions withListener(ListenerOptions listener) {
    return new ServerOptions(identity, listener, limits, timing, logging, files, features);
  }

  public ServerOptions withTiming(TimingOptions timing) {
    return new ServerOptions(identity, listener, limits, timing, logging, files, features);
  }

  /**
   * Checks what single values cannot tell, for options built in Java as well as read from a file.
   *
   * @return what is wrong, empty when the server can start
   */
  public List<String> validate() {
    List<String> wrong = new ArrayList<>();
    if (timing.lameDuckGracePeriod().compareTo(timing.lameDuckDuration()) >= 0) {
      wrong.add(
          "lame duck grace period ("
              + GoDuration.format(timing.lameDuckGracePeriod())
              + ") should be strictly lower than lame duck duration ("
              + GoDuration.format(timing.lameDuckDuration())
              + ")");
    }
    if (limits.maxPayload() > limits.maxPending()) {
      wrong.add(
          "max_payload (%s) cannot be higher than max_pending (%s)"
              .formatted(limits.maxPayload(), limits.maxPending()));
    }
    checkAdvertise(listener.clientAdvertise(), wrong);
    return wrong;
  }

  private static void checkAdvertise(String advertise, List<String> wrong) {
    if (advertise.isEmpty() || isHost(advertise)) {
      return;
    }
    try {
      HostPort.parse(advertise);
    } catch (IllegalArgumentException e) {
      wrong.add("invalid ClientAdvertise value of " + advertise + ", err=" + e.getMessage());
    }
  }

  /** A host without a port, or a v6 address in brackets. */
  private static boolean isHost(String text) {
    return text.indexOf(':') < 0
        || (text.startsWith("[") && text.indexOf(']') == text.length() - 1);
  }
}
