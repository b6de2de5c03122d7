package io.natrium.shared.system;

import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.Advertisement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The server as a whole. Each call returns the current state. Thread: any. */
public interface ServerView {

  /** Whether it has started and is not in lame duck mode. */
  boolean isReady();

  /** How requests select it. */
  Labels labels();

  /** Its options in force. */
  Settings settings();

  /** The traffic since its start. */
  TrafficSnapshot traffic();

  /**
   * The names and the place of a server.
   *
   * @param host on which it listens for clients
   * @param featureFlags those that are configured
   * @param advertised what plugins advertise
   */
  record Labels(
      String host,
      List<String> tags,
      Map<String, String> metadata,
      Map<String, Boolean> featureFlags,
      Advertisement advertised) {}

  /**
   * The options that monitoring shows.
   *
   * @param port the bound one
   * @param allowedAlgorithms empty for all
   * @param writeTimeout the policy as it is configured, empty for the default
   */
  record Settings(
      int port,
      List<String> connectUrls,
      Optional<TlsOptions> tls,
      boolean allowNonTls,
      boolean authRequired,
      Duration authTimeout,
      int maxConnections,
      int maxSubscriptions,
      int maxControlLine,
      int maxConnectLine,
      List<String> allowedAlgorithms,
      int maxPayload,
      long maxPending,
      Duration pingInterval,
      int pingMax,
      Duration writeDeadline,
      String writeTimeout,
      String configDigest,
      Instant configLoaded) {

    /** The same with the default limit of CONNECT, and all algorithms allowed. */
    public Settings(
        int port,
        List<String> connectUrls,
        Optional<TlsOptions> tls,
        boolean allowNonTls,
        boolean authRequired,
        Duration authTimeout,
        int maxConnections,
        int maxSubscriptions,
        int maxControlLine,
        int maxPayload,
        long maxPending,
        Duration pingInterval,
        int pingMax,
        Duration writeDeadline,
        String writeTimeout,
        String configDigest,
        Instant configLoaded) {
      this(
          port,
          connectUrls,
          tls,
          allowNonTls,
          authRequired,
          authTimeout,
          maxConnections,
          maxSubscriptions,
          maxControlLine,
          maxControlLine,
          List.of(),
          maxPayload,
          maxPending,
          pingInterval,
          pingMax,
          writeDeadline,
          writeTimeout,
          configDigest,
          configLoaded);
    }
  }
}
