package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that a trusted certificate has signed all of a jar, as {@code jarsigner} does. A
 * certificate counts by itself; its issuer does not, and an expired one only causes a warning.
 * Thread: any; reads files.
 */
public final class JarSigners {

  /**
   * System property with the PEM file of the trusted certificates; without it no jar needs a
   * signature.
   */
  public static final String PROPERTY = "natrium.plugins.signers";

  private static final Logger LOG = LoggerFactory.getLogger(JarSigners.class);
  private static final Pattern SIGNATURE_FILE = Pattern.compile("META-INF/[^/]+\\.(SF|RSA|DSA|EC)");

  private JarSigners() {}

  /**
   * Refuses a jar in which an entry was changed, added or removed, or that no trusted key signed.
   */
  public static void check(Path jar, String signers) throws PluginRefused {
    Collection<? extends Certificate> trusted = read(signers);
    try (JarFile file = new JarFile(jar.toFile(), true)) {
      Manifest manifest = file.getManifest();
      if (manifest == null) {
        throw new PluginRefused("the jar has no manifest, so it is not signed");
      }
      Set<String> missing = new TreeSet<>(manifest.getEntries().keySet());
      for (JarEntry entry : Collections.list(file.entries())) {
        missing.remove(entry.getName());
        boolean inert =
            entry.isDirectory()
                ? length(file, entry) == 0
                : SIGNATURE_FILE.matcher(entry.getName()).matches();
        if (!inert && !isSigned(file, entry, trusted)) {
          throw new PluginRefused(
              "no certificate of "
                  + signers
                  + " has signed "
                  + Quoted.of(entry.getName())
                  + "; sign the jar with jarsigner");
        }
      }
      missing.removeIf(
          name ->
              manifest.getAttributes(name).keySet().stream()
                  .noneMatch(key -> key.toString().endsWith("-Digest")));
      if (!missing.isEmpty()) {
        throw new PluginRefused(
            "the jar was changed after it was signed: it lacks " + missing.iterator().next());
      }
      warnIfExpired(file, trusted, signers);
    } catch (IOException | SecurityException e) {
      throw new PluginRefused("the jar was changed after it was signed: " + e.getMessage());
    }
  }

  private static void warnIfExpired(
      JarFile file, Collection<? extends Certificate> trusted, String signers) {
    Stream.ofNullable(file.getJarEntry(JarFile.MANIFEST_NAME))
        .flatMap(manifest -> Stream.ofNullable(manifest.getCodeSigners()).flatMap(Stream::of))
        .map(signer -> (X509Certificate) signer.getSignerCertPath().getCertificates().get(0))
        .filter(
            one -> trusted.contains(one) && one.getNotAfter().toInstant().isBefore(Instant.now()))
        .forEach(
            one ->
                LOG.warn(
                    "The signer {} of plugin {} expired at {}; it is trusted until you remove it from {}",
                    Quoted.of(one.getSubjectX500Principal().getName()),
                    JarInspection.idOf(Path.of(file.getName())),
                    one.getNotAfter().toInstant(),
                    signers));
  }

  private static boolean isSigned(
      JarFile file, JarEntry entry, Collection<? extends Certificate> trusted) throws IOException {
    length(file, entry); // the JDK knows the signers only after the last byte
    CodeSigner[] signers = entry.getCodeSigners();
    return signers != null
        && Stream.of(signers)
            .anyMatch(
                signer -> trusted.contains(signer.getSignerCertPath().getCertificates().get(0)));
  }

  private static long length(JarFile file, JarEntry entry) throws IOException {
    try (InputStream content = file.getInputStream(entry)) {
      return content.transferTo(OutputStream.nullOutputStream());
    }
  }

  private static Collection<? extends Certificate> read(String signers) throws PluginRefused {
    try {
      return TextFile.readCertificates(Path.of(signers), LOG::warn);
    } catch (IOException | CertificateException e) {
      throw new PluginRefused("the certificates of " + PROPERTY + " cannot be read: " + e);
    }
  }
}
