package io.natrium.spi.config;

import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads one {@code tls {}} block. Confined to the call of {@link TlsOptions#read}. */
final class TlsReader {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration AUTO_FALLBACK = Duration.ofMillis(50);
  private static final Pattern SHA256_HEX = Pattern.compile("[a-f0-9]{64}");
  private static final String PREFIX = "error parsing tls config, ";
  private static final String PREFIX_COLON = "error parsing tls config: ";

  private static final Set<String> CURVES =
      Set.of(
          "X25519MLKEM768",
          "SecP384r1MLKEM1024",
          "SecP256r1MLKEM768",
          "X25519",
          "CurveP256",
          "CurveP384",
          "CurveP521");

  private final Problems problems;
  private final boolean forClients;

  private String certFile = "";
  private String keyFile = "";
  private List<CertificatePair> certificates = List.of();
  private String caFile = "";
  private boolean verify;
  private boolean verifyOptional;
  private boolean verifyAndMap;
  private boolean checkKnownUrls;
  private boolean insecure;
  private boolean allowInsecureCiphers;
  private List<String> cipherSuites = List.of();
  private List<String> curvePreferences = List.of();
  private String minVersion = "1.2";
  private Duration timeout = TIMEOUT;
  private boolean handshakeFirst;
  private Duration handshakeFirstFallback = Duration.ZERO;
  private Set<String> pinnedCerts = Set.of();
  private long connectionRateLimit;
  private OcspPeerOptions ocspPeer = OcspPeerOptions.NONE;
  private final List<String> insecureCiphers = new ArrayList<>();

  TlsReader(Problems problems, boolean forClients) {
    this.problems = problems;
    this.forClients = forClients;
  }

  TlsOptions read(ConfigMap.Entry block) {
    if (block.value() instanceof ConfigMap map) {
      map.entries().forEach(this::readEntry);
      finish(block.keyPosition());
    } else {
      error(block, "expected a map for \"" + block.key() + "\", but got " + block.value().kind());
    }
    return new TlsOptions(
        certificates,
        caFile,
        verify,
        verifyAndMap,
        checkKnownUrls,
        insecure,
        cipherSuites,
        curvePreferences,
        minVersion,
        timeout.isZero() ? TIMEOUT : timeout,
        handshakeFirst,
        handshakeFirstFallback,
        pinnedCerts,
        connectionRateLimit,
        ocspPeer,
        verifyOptional);
  }

  private void readEntry(ConfigMap.Entry entry) {
    switch (ConfigMap.fold(entry.key())) {
      case "cert_file" -> certFile = file(entry);
      case "key_file" -> keyFile = file(entry);
      case "ca_file" -> caFile = file(entry);
      case "certs", "certificates" -> certificates = certificates(entry);
      case "insecure" -> insecure = flag(entry);
      case "verify" -> verify(entry);
      case "verify_and_map" -> {
        verifyAndMap = flag(entry);
        verify |= verifyAndMap;
      }
      case "verify_cert_and_check_known_urls" -> checkKnownUrls(entry);
      case "allow_insecure_cipher_suites" -> allowInsecureCiphers = flag(entry);
      case "cipher_suites" -> cipherSuites(entry);
      case "curve_preferences" -> curvePreferences(entry);
      case "timeout" -> timeout = seconds(entry, "'timeout'");
      case "connection_rate_limit" -> connectionRateLimit(entry);
      case "pinned_certs" -> pinnedCerts(entry);
      case "handshake_first", "first", "immediate" -> handshakeFirst(entry);
      case "min_version" -> minVersion(entry);
      case "ocsp_peer" -> ocspPeer = ocspPeer(entry);
      case "cert_store",
          "cert_match_by",
          "cert_match",
          "ca_certs_match",
          "cert_match_skip_invalid" ->
          error(entry, "cert_store not compatible with current operating system");
      default -> error(entry, PREFIX + "unknown field " + Quoted.of(entry.key()));
    }
  }

  private boolean impliesVerify() {
    return verifyAndMap || checkKnownUrls;
  }

  private void finish(Position blockKey) {
    if (verifyOptional && impliesVerify()) {
      problems.error(
          blockKey,
          PREFIX + "cannot combine 'verify: optional' with options requiring client certificates");
      return;
    }
    if (!certificates.isEmpty() && !certFile.isEmpty()) {
      problems.error(blockKey, PREFIX + "cannot combine 'cert_file' option with 'certs' option");
    } else if (certFile.isEmpty() && !keyFile.isEmpty()) {
      problems.error(blockKey, "missing 'cert_file' in TLS configuration");
    } else if (!certFile.isEmpty() && keyFile.isEmpty()) {
      problems.error(blockKey, "missing 'key_file' in TLS configuration");
    } else if (!certFile.isEmpty()) {
      certificates = List.of(new CertificatePair(certFile, keyFile));
    }
    if (!allowInsecureCiphers && !insecureCiphers.isEmpty()) {
      problems.error(
          blockKey,
          "insecure cipher suites configured without 'allow_insecure_cipher_suites' option set: "
              + String.join(", ", insecureCiphers));
    }
  }

  // ---- single options

  private void verify(ConfigMap.Entry entry) {
    verifyOptional =
        entry.value() instanceof ConfigText text && text.value().equalsIgnoreCase("optional");
    if (!verifyOptional && !(entry.value() instanceof ConfigBoolean)) {
      error(entry, PREFIX + "expected 'verify' to be a boolean or 'optional'");
      return;
    }
    boolean demanded = entry.value() instanceof ConfigBoolean flag && flag.value();
    verify = demanded || impliesVerify();
  }

  private void checkKnownUrls(ConfigMap.Entry entry) {
    boolean check = flag(entry);
    if (check && forClients) {
      error(entry, "verify_cert_and_check_known_urls not supported in this context");
      return;
    }
    checkKnownUrls = check;
    verify |= check;
  }

  private void cipherSuites(ConfigMap.Entry entry) {
    List<String> names = new ArrayList<>();
    for (ConfigText name : names(entry, "cipher_suites")) {
      if (CipherNames.INSECURE.contains(name.value())) {
        insecureCiphers.add(name.value());
      } else if (!CipherNames.SECURE.contains(name.value())) {
        problems.error(name.position(), "unrecognized cipher " + name.value());
        return;
      }
      names.add(name.value());
    }
    cipherSuites = names;
  }

  private void curvePreferences(ConfigMap.Entry entry) {
    List<String> names = new ArrayList<>();
    for (ConfigText name : names(entry, "curve_preferences")) {
      if (!CURVES.contains(name.value())) {
        problems.error(name.position(), "unrecognized curve preference " + name.value());
        return;
      }
      names.add(name.value());
    }
    curvePreferences = names;
  }

  private void connectionRateLimit(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigInteger limit) {
      connectionRateLimit = limit.value();
    } else {
      error(entry, PREFIX + "'connection_rate_limit' wrong type");
    }
  }

  private void pinnedCerts(ConfigMap.Entry entry) {
    if (!(entry.value() instanceof ConfigList list)) {
      error(
          entry,
          PREFIX
              + "expected 'pinned_certs' to be a list of hex-encoded sha256 of DER encoded"
              + " SubjectPublicKeyInfo");
      return;
    }
    if (list.values().isEmpty()) {
      error(entry, PREFIX + "an empty 'pinned_certs' would allow all; list keys, or remove it");
    }
    Set<String> pinned = new LinkedHashSet<>();
    for (ConfigValue element : list.values()) {
      String key = element instanceof ConfigText text ? text.value().toLowerCase(Locale.ROOT) : "";
      if (!SHA256_HEX.matcher(key).matches()) {
        problems.error(
            element.position(),
            PREFIX
                + "'pinned_certs' key "
                + key
                + " does not look like hex-encoded sha256 of DER encoded SubjectPublicKeyInfo");
        return;
      }
      pinned.add(key);
    }
    pinnedCerts = pinned;
  }

  private void handshakeFirst(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigBoolean flag) {
      handshakeFirst = flag.value();
      return;
    }
    if (!(entry.value() instanceof ConfigText text)) {
      error(
          entry,
          "field \"%s\" should be a boolean or a string, got %s"
              .formatted(entry.key(), entry.value().kind()));
      return;
    }
    switch (text.value().toLowerCase(Locale.ROOT)) {
      case "true", "on" -> handshakeFirst = true;
      case "false", "off" -> handshakeFirst = false;
      case "auto", "auto_fallback" -> {
        handshakeFirst = true;
        handshakeFirstFallback = AUTO_FALLBACK;
      }
      default -> {
        try {
          handshakeFirstFallback = GoDuration.parse(text.value());
          handshakeFirst = true;
        } catch (IllegalArgumentException e) {
          error(entry, "field \"" + entry.key() + "\"'s value \"" + text.value() + "\" is invalid");
        }
      }
    }
  }

  private void minVersion(ConfigMap.Entry entry) {
    String version = entry.value() instanceof ConfigText text ? text.value() : null;
    if (version == null) {
      error(entry, PREFIX_COLON + "'min_version' wrong type: write it as a text, \"1.2\"");
      return;
    }
    switch (version) {
      case "1.2", "1.3" -> minVersion = version;
      case "1.0", "1.1" -> error(entry, PREFIX_COLON + "unsupported TLS version: TLS " + version);
      default -> error(entry, PREFIX_COLON + "unknown version: " + version);
    }
  }

  private List<CertificatePair> certificates(ConfigMap.Entry entry) {
    List<CertificatePair> found = new ArrayList<>();
    if (!(entry.value() instanceof ConfigList list)) {
      error(
          entry,
          "error parsing certificates config: unsupported type, expected a list of maps, but got "
              + entry.value().kind());
      return found;
    }
    for (ConfigValue element : list.values()) {
      if (!(element instanceof ConfigMap pair)) {
        problems.error(
            element.position(),
            "error parsing certificates config: unsupported type, expected a map, but got "
                + element.kind());
        return found;
      }
      certificate(pair, found);
    }
    return found;
  }

  private void certificate(ConfigMap pair, List<CertificatePair> found) {
    String cert = "";
    String key = "";
    Position last = pair.position();
    for (ConfigMap.Entry entry : pair.entries()) {
      if (!(entry.value() instanceof ConfigText text)) {
        error(
            entry,
            "error parsing certificates config: unsupported type, expected a filename, but got "
                + entry.value().kind());
        return;
      }
      last = entry.keyPosition();
      switch (entry.key()) {
        case "cert_file" -> cert = text.value();
        case "key_file" -> key = text.value();
        default ->
            error(entry, "error parsing tls certs config, unknown field " + Quoted.of(entry.key()));
      }
    }
    if (cert.isEmpty() || key.isEmpty()) {
      problems.error(
          last,
          "error parsing certificates config: both 'cert_file' and 'cert_key' options are"
              + " required");
      return;
    }
    found.add(new CertificatePair(cert, key));
  }

  private OcspPeerOptions ocspPeer(ConfigMap.Entry entry) {
    boolean check = false;
    Duration caTimeout = OcspPeerOptions.NONE.caTimeout();
    Duration clockSkew = OcspPeerOptions.NONE.allowedClockSkew();
    Duration ttl = OcspPeerOptions.NONE.ttlWithoutNextUpdate();
    boolean warnOnly = false;
    boolean unknownIsGood = false;
    boolean allowUnreachable = false;
    if (entry.value() instanceof ConfigBoolean flag) {
      check = flag.value();
    } else if (entry.value() instanceof ConfigMap map) {
      for (ConfigMap.Entry field : map.entries()) {
        switch (ConfigMap.fold(field.key())) {
          case "verify" -> check = ocspFlag(field);
          case "warn_only" -> warnOnly = ocspFlag(field);
          case "unknown_is_good" -> unknownIsGood = ocspFlag(field);
          case "allow_when_ca_unreachable" -> allowUnreachable = ocspFlag(field);
          case "allowed_clockskew" -> clockSkew = positive(field, clockSkew);
          case "ca_timeout" -> caTimeout = positive(field, caTimeout);
          case "cache_ttl_when_next_update_unset" -> ttl = positive(field, ttl);
          default -> error(field, ocspError(field.key()));
        }
      }
    } else {
      error(
          entry,
          "error parsing ocsp peer config: unsupported type, expected a boolean or a map, but got "
              + entry.value().kind());
    }
    return new OcspPeerOptions(
        check, caTimeout, clockSkew, ttl, warnOnly, unknownIsGood, allowUnreachable);
  }

  private boolean ocspFlag(ConfigMap.Entry field) {
    if (field.value() instanceof ConfigBoolean flag) {
      return flag.value();
    }
    error(field, ocspError(field.key()));
    return false;
  }

  private static String ocspError(String key) {
    return "error parsing tls peer config, unknown or mistyped field \"" + key + '"';
  }

  private Duration positive(ConfigMap.Entry field, Duration otherwise) {
    Duration read = seconds(field, '\'' + field.key() + '\'');
    return read.isNegative() ? otherwise : read;
  }

  // ---- types

  private String file(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigText text) {
      return text.value();
    }
    error(entry, PREFIX + "expected '" + ConfigMap.fold(entry.key()) + "' to be filename");
    return "";
  }

  private boolean flag(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigBoolean flag) {
      return flag.value();
    }
    error(entry, PREFIX + "expected '" + ConfigMap.fold(entry.key()) + "' to be a boolean");
    return false;
  }

  private List<ConfigText> names(ConfigMap.Entry entry, String field) {
    List<ConfigText> names = new ArrayList<>();
    if (!(entry.value() instanceof ConfigList list)) {
      error(entry, PREFIX + "expected '" + field + "' to be a list of names");
      return names;
    }
    if (list.values().isEmpty()) {
      error(entry, PREFIX + "'" + field + "' cannot be empty");
    }
    for (ConfigValue element : list.values()) {
      if (element instanceof ConfigText text) {
        names.add(text);
      } else {
        problems.error(
            element.position(), PREFIX + "'" + field + "' must hold names, not " + element.kind());
      }
    }
    return names;
  }

  private Duration seconds(ConfigMap.Entry entry, String field) {
    try {
      return GoDuration.read(entry.value());
    } catch (IllegalArgumentException e) {
      error(entry, PREFIX + field + ' ' + e.getMessage());
      return Duration.ZERO;
    }
  }

  private void error(ConfigMap.Entry entry, String text) {
    problems.error(entry.keyPosition(), text);
  }
}
