package io.natrium.tcp.netty;

import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.tcp.ocsp.OcspHost;
import io.natrium.tcp.ocsp.PeerAnswerStore;
import io.natrium.tcp.ocsp.PeerRevocation;
import io.natrium.tcp.ocsp.Stapling;
import java.lang.ref.WeakReference;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS contexts of a transport, made once per {@link TlsOptions} object. Specs are told apart by
 * identity on purpose: a reload that reads the same file names anew makes a new spec, and with it a
 * context with the certificates that are in the files now.
 *
 * <p>Thread: any. The files are read on the executor.
 */
public final class TlsContexts {

  private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);

  private record Entry(WeakReference<TlsOptions> spec, boolean client, TlsContext context) {}

  private final Executor executor;
  private final Executor responders;
  private final Stapling stapling;
  private final PeerAnswerStore answers;
  private final PeerRevocation revocation;
  private final OcspHost host;
  private final List<Entry> entries = new ArrayList<>();

  public TlsContexts(
      Executor executor,
      Executor responders,
      Executor fetchers,
      Stapling stapling,
      PeerAnswerStore answers,
      OcspHost host) {
    this.executor = executor;
    this.responders = responders;
    this.stapling = stapling;
    this.answers = answers;
    this.revocation = new PeerRevocation(answers, host, stapling, fetchers);
    this.host = host;
  }

  /**
   * Checks that a listener can be opened with a {@code tls} block, for a test of the configuration.
   * Blocks on files. Thread: one of the plugin.
   */
  public static void test(TlsOptions tls, Position position, Problems problems) {
    try {
      TlsMaterial material = TlsMaterial.read(tls, false);
      TlsContext.of(tls, false, TlsEngine.chosen(material), material);
    } catch (TlsMaterialException wrong) {
      problems.error(position, wrong.getMessage());
    }
  }

  /** The workers, which may block. */
  public Executor executor() {
    return executor;
  }

  /** Runs the costly parts of the handshakes of a loop; only that loop may use it. */
  public Executor handshakes(TcpLoop loop) {
    return step -> loop.handshakes().add(step, executor);
  }

  /**
   * The context for a spec, made now if there is none yet. Waits for the executor: Netty leaves
   * thread-local values behind, which may only happen on a thread of the plugin.
   *
   * @throws TlsMaterialException if a file cannot be read or an option cannot be met
   */
  public TlsContext load(TlsOptions spec, boolean client) throws TlsMaterialException {
    try {
      return get(spec, client).toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof TlsMaterialException known) {
        throw new TlsMaterialException(known.getMessage(), known);
      }
      if (e.getCause() instanceof LinkageError missing) {
        throw new TlsMaterialException(new OtherNettyException(missing).getMessage(), missing);
      }
      throw new TlsMaterialException("TLS cannot be set up: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TlsMaterialException("interrupted while TLS was set up", e);
    }
  }

  /** The context for a spec; complete at once when it was made before. Never blocks. */
  public CompletionStage<TlsContext> get(TlsOptions spec, boolean client) {
    TlsContext known = find(spec, client);
    if (known != null) {
      return CompletableFuture.completedFuture(known);
    }
    CompletableFuture<TlsContext> made = new CompletableFuture<>();
    step(
        executor,
        made,
        () -> {
          TlsMaterial material = TlsMaterial.read(spec, client);
          if (client || !material.wantsStaples(stapling)) {
            made.complete(make(spec, client, material));
          } else {
            TlsEngine.forStatus();
            step(responders, made, () -> staple(spec, material, made));
          }
        });
    return made;
  }

  /** Asks for the status of certificates, and goes on where contexts may be made. */
  private void staple(TlsOptions spec, TlsMaterial material, CompletableFuture<TlsContext> made)
      throws TlsMaterialException {
    TlsMaterial stapled = material.withStaples(stapling);
    step(executor, made, () -> made.complete(make(spec, false, stapled)));
  }

  /** A part of making a context. */
  private interface Step {
    void take() throws TlsMaterialException;
  }

  private static void step(Executor executor, CompletableFuture<TlsContext> made, Step step) {
    try {
      executor.execute(
          () -> {
            try {
              step.take();
            } catch (TlsMaterialException | RuntimeException | Error e) {
              made.completeExceptionally(e);
            }
          });
    } catch (RejectedExecutionException e) {
      made.completeExceptionally(new TlsMaterialException("the transport was stopped", e));
    }
  }

  /**
   * Judges a peer after its handshake: its key may have to be a pinned one, and its certificate may
   * have to be asked for. Never blocks.
   *
   * @return fails with a {@link CertificateException} that says why the peer may not come in
   */
  public CompletionStage<TlsInfo> judge(TlsContext context, TlsInfo agreed) {
    try {
      if (!agreed.peerCertificates().isEmpty()) {
        // Again, because who comes back to a former session is not asked for a certificate.
        agreed.peerCertificates().get(0).checkValidity();
      }
    } catch (CertificateException over) {
      return CompletableFuture.failedFuture(
          new CertificateException("the certificate has ended or not begun: " + over, over));
    }
    if (!agreed.isPinned(context.peers().pinnedKeys())) {
      return CompletableFuture.failedFuture(new CertificateException("certificate not pinned"));
    }
    OcspPeerOptions options = context.peers().revocation();
    if (!options.verify()) {
      return CompletableFuture.completedFuture(agreed);
    }
    String notValid = (context.isClient() ? "server" : "client") + " not OCSP valid";
    CompletableFuture<TlsInfo> judged = new CompletableFuture<>();
    try {
      CompletableFuture.supplyAsync(
              () ->
                  revocation.admits(
                      agreed.peerCertificates(), context.peers().authorities(), options),
              executor)
          .thenCompose(verdict -> verdict)
          .thenAccept(
              admitted -> {
                if (admitted) {
                  judged.complete(agreed);
                } else {
                  agreed.peerCertificates().stream()
                      .findFirst()
                      .ifPresent(leaf -> host.peerRejected(leaf, notValid));
                  judged.completeExceptionally(new CertificateException(notValid));
                }
              })
          .exceptionally(
              failure -> {
                judged.completeExceptionally(failure.getCause());
                return null;
              });
    } catch (RejectedExecutionException e) {
      judged.completeExceptionally(e);
    }
    return judged;
  }

  private TlsContext make(TlsOptions spec, boolean client, TlsMaterial material)
      throws TlsMaterialException {
    TlsContext known = find(spec, client);
    if (known != null) {
      return known;
    }
    TlsContext made = TlsContext.of(spec, client, engine(client, material), material);
    if (!client && spec.trustsNoClient()) {
      LOG.warn(
          "The listener with {} has no ca_file, so it trusts no peer's certificate",
          spec.certificates().get(0).certFile());
    }
    if (made.asksOthers()) {
      answers.begin();
    }
    synchronized (entries) {
      entries.add(new Entry(new WeakReference<>(spec), client, made));
    }
    return made;
  }

  private TlsEngine engine(boolean client, TlsMaterial material) throws TlsMaterialException {
    if (client) {
      return TlsEngine.JDK;
    }
    return material.hasStaples() ? TlsEngine.forStatus() : TlsEngine.chosen(material);
  }

  private TlsContext find(TlsOptions spec, boolean client) {
    synchronized (entries) {
      entries.removeIf(entry -> entry.spec().refersTo(null));
      for (Entry entry : entries) {
        if (entry.client() == client && entry.spec().refersTo(spec)) {
          return entry.context();
        }
      }
    }
    return null;
  }
}
