package io.natrium.tcp.ocsp;

import io.natrium.spi.config.OcspPeerOptions;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Judges the certificates of peers by the option {@code ocsp_peer}. What it finds wrong with one is
 * told in the words of nats-server, to the log and as an event. Thread: any but a loop.
 */
public final class PeerRevocation {

  private static final Logger LOG = LoggerFactory.getLogger(PeerRevocation.class);
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);
  private static final String GOOD = "";

  private final PeerAnswerStore store;
  private final OcspHost host;
  private final Stapling stapling;
  private final Executor fetchers;

  /** Peers that show the same certificate at the same time share one request. */
  private final Map<Question, CompletableFuture<byte[]>> inFlight = new ConcurrentHashMap<>();

  private record Question(Link link, Duration timeout) {}

  /**
   * Makes one.
   *
   * @param fetchers waits for responders; a peer whose status is cached does not need it
   */
  public PeerRevocation(
      PeerAnswerStore store, OcspHost host, Stapling stapling, Executor fetchers) {
    this.stapling = stapling;
    this.store = store;
    this.host = host;
    this.fetchers = fetchers;
  }

  /**
   * Whether a peer may come in. Every certificate of its chain that names a responder is asked for;
   * a chain without any is taken.
   *
   * @param shown what the peer showed, leaf first, already found to lead to an authority
   */
  public CompletionStage<Boolean> admits(
      List<X509Certificate> shown, List<X509Certificate> authorities, OcspPeerOptions options) {
    if (shown.isEmpty()) {
      LOG.error("Peer certificate is nil, rejecting OCSP peer");
      return CompletableFuture.completedStage(false);
    }
    List<X509Certificate> chain = PeerChain.of(shown, authorities);
    if (!authorities.contains(chain.get(chain.size() - 1))) {
      LOG.error("The certificates of a peer do not lead to an authority, rejecting OCSP peer");
      return CompletableFuture.completedStage(false);
    }
    return admitsFrom(0, chain, options);
  }

  private CompletionStage<Boolean> admitsFrom(
      int index, List<X509Certificate> chain, OcspPeerOptions options) {
    if (index + 1 == chain.size()) {
      return CompletableFuture.completedStage(true);
    }
    X509Certificate certificate = chain.get(index);
    List<String> responders = Responders.of(certificate);
    if (responders.isEmpty()) {
      return admitsFrom(index + 1, chain, options);
    }
    return flaw(new Link(certificate, chain.get(index + 1), responders), options)
        .thenCompose(
            flaw -> {
              if (flaw.equals(GOOD)) {
                return admitsFrom(index + 1, chain, options);
              }
              host.linkInvalid(chain.get(0), certificate, flaw);
              return CompletableFuture.completedStage(false);
            });
  }

  /** A certificate of a chain with who issued it and who is asked about it. */
  private record Link(
      X509Certificate certificate, X509Certificate issuer, List<String> responders) {

    String name() {
      return certificate.getSubjectX500Principal().getName();
    }
  }

  /** What is wrong with a certificate, empty for nothing. */
  private CompletionStage<String> flaw(Link link, OcspPeerOptions options) {
    PeerAnswers answers = store.answers();
    CertificateId id = new CertificateId(link.certificate(), link.issuer());
    StatusAnswer cached = answers.find(link.certificate(), id);
    if (cached != null && isCurrent(cached, options)) {
      return CompletableFuture.completedStage(flaw(cached, link, options));
    }
    if (cached != null) {
      answers.over(link.certificate());
    }
    boolean wasRevoked = cached != null && cached.status() == StatusAnswer.Status.REVOKED;
    Duration timeout = options.caTimeout().isZero() ? DEFAULT_TIMEOUT : options.caTimeout();
    return ask(new Question(link, timeout), id)
        .handle(
            (bytes, failure) -> {
              if (failure == null) {
                return flawOfNew(bytes, id, link, options);
              }
              if (failure instanceof IOException) {
                return silence(failure, wasRevoked, link, options);
              }
              throw new CompletionException(failure);
            });
  }

  private CompletableFuture<byte[]> ask(Question question, CertificateId id) {
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    CompletableFuture<byte[]> shared = inFlight.putIfAbsent(question, answer);
    if (shared != null) {
      return shared;
    }
    try {
      fetchers.execute(() -> fetch(question, id, answer));
    } catch (RejectedExecutionException stopped) {
      inFlight.remove(question);
      answer.completeExceptionally(stopped);
    }
    return answer;
  }

  private void fetch(Question question, CertificateId id, CompletableFuture<byte[]> answer) {
    try {
      byte[] bytes;
      try {
        bytes =
            stapling
                .peerResponders()
                .ask(question.link().responders(), id.question(), question.timeout());
      } finally {
        inFlight.remove(question); // first, so that no later peer takes a former answer
      }
      answer.complete(bytes);
    } catch (IOException | RuntimeException | Error failure) {
      answer.completeExceptionally(failure);
    }
  }

  private String flawOfNew(byte[] bytes, CertificateId id, Link link, OcspPeerOptions options) {
    try {
      StatusAnswer answer = StatusAnswer.read(bytes, id);
      if (!isCurrent(answer, options)) {
        LOG.warn("New OCSP CA response obtained for [{}] but not current", link.name());
        return unlessWarning("OCSP response not in effectivity window", link, options);
      }
      store.answers().keep(link.certificate(), bytes, answer);
      return flaw(answer, link, options);
    } catch (StatusAnswer.Unusable unusable) {
      LOG.error(
          "Could not parse OCSP CA response for [{}]: {}", link.name(), unusable.getMessage());
      return unlessWarning(
          unusable.byStranger()
              ? "Invalid OCSP response delegation: " + link.name()
              : "Failed OCSP response parse",
          link,
          options);
    }
  }

  private static String flaw(StatusAnswer answer, Link link, OcspPeerOptions options) {
    return switch (answer.status()) {
      case GOOD -> GOOD;
      case UNKNOWN -> options.unknownIsGood() ? GOOD : refused(answer, link, options);
      case REVOKED -> refused(answer, link, options);
    };
  }

  private static boolean isCurrent(StatusAnswer answer, OcspPeerOptions options) {
    return answer.isCurrent(
        Instant.now(), options.allowedClockSkew(), options.ttlWithoutNextUpdate());
  }

  private static String refused(StatusAnswer answer, Link link, OcspPeerOptions options) {
    String status = answer.status().name().toLowerCase(Locale.ROOT);
    LOG.warn("OCSP verify fail for [{}] with CA status [{}]", link.name(), status);
    return unlessWarning("Invalid OCSP response status: " + status, link, options);
  }

  private static String unlessWarning(String flaw, Link link, OcspPeerOptions options) {
    if (options.warnOnly()) {
      LOG.warn("OCSP verify fail for [{}] but WarnOnly is true so allowing", link.name());
    }
    return options.warnOnly() ? GOOD : flaw;
  }

  private static String silence(
      Throwable failure, boolean wasRevoked, Link link, OcspPeerOptions options) {
    LOG.warn(
        "Attempt to obtain OCSP response from CA responder for [{}] failed: {}",
        link.name(),
        failure.getMessage());
    String flaw = unlessWarning("Failed OCSP response fetch", link, options);
    if (flaw.equals(GOOD) || !options.allowWhenCaUnreachable()) {
      return flaw;
    }
    LOG.warn(
        "Failed to obtain OCSP CA response for [{}] but AllowWhenCAUnreachable set; {}",
        link.name(),
        wasRevoked ? "cached revocation exists so rejecting" : "no cached revocation so allowing");
    return wasRevoked ? flaw : GOOD;
  }
}
