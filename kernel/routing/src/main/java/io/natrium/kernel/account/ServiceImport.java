package io.natrium.kernel.account;

import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountExport.Latency;
import io.natrium.spi.account.AccountExport.ResponseType;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.subject.TransformException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A service of another account that is asked from this one. Immutable.
 *
 * @param to the exporting account
 * @param export null for a service of the server itself
 */
public record ServiceImport(
    Account to,
    AccountImport.Service spec,
    AccountExport.Service export,
    ServiceSubjects subjects) {

  public static ServiceImport of(
      Account to, AccountImport.Service spec, AccountExport.Service export)
      throws TransformException {
    return new ServiceImport(to, spec, export, ServiceSubjects.of(spec));
  }

  /** True if both are imports of the same export. */
  public boolean isOfOneExport(ServiceImport other) {
    return export != null && to == other.to && export.equals(other.export);
  }

  public byte[] local() {
    return subjects.local().getBytes(StandardCharsets.UTF_8);
  }

  /** Maps a literal subject here to the one there. */
  public String remote(String subject) {
    return subjects.remote(subject);
  }

  /** True if the service learns who asks. */
  public boolean share() {
    return spec.share();
  }

  public ResponseType response() {
    return export == null ? ResponseType.STREAM : export.response();
  }

  public long thresholdNanos() {
    return (export == null ? AccountExport.Service.DEFAULT_THRESHOLD : export.threshold())
        .toNanos();
  }

  public Optional<Latency> latency() {
    return export == null ? Optional.empty() : export.latency();
  }

  public boolean allowTrace() {
    return export != null && export.allowTrace();
  }
}
