package io.natrium.auth.jwt;

import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ClientTls;
import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How connections to the resolver's web server are encrypted. Thread: any that may read files. */
final class ResolverTls {

  private static final Logger LOG = LoggerFactory.getLogger(ResolverTls.class);
  private static final char[] NO_PASSWORD = {};

  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([^-]+)-----END");
  private static final String RSA = "1.2.840.113549.1.1.1";
  private static final String EC = "1.2.840.10045.2.1";

  private ResolverTls() {}

  /** Reads the certificates of {@code resolver_tls}. */
  static ClientTls of(ResolverOptions.Url resolver) throws IOException {
    if (resolver.tls().isEmpty()) {
      return ClientTls.trusting(resolver.authorities());
    }
    TlsOptions options = resolver.tls().get();
    try {
      // With insecure, the tokens still need the signature of an operator.
      Optional<Authorities> authorities =
          options.insecure() ? Optional.empty() : Authorities.ofFile(options.caFile(), LOG::warn);
      return new ClientTls(
          authorities.or(resolver::authorities), keys(options), options.insecure(), false);
    } catch (GeneralSecurityException | IllegalArgumentException unusable) {
      throw new IOException("resolver_tls cannot be used: " + unusable.getMessage(), unusable);
    }
  }

  private static Collection<? extends Certificate> certificates(String file)
      throws IOException, GeneralSecurityException {
    return TextFile.readCertificates(Path.of(file), LOG::warn);
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, NO_PASSWORD);
    return store;
  }

  private static List<KeyManager> keys(TlsOptions options)
      throws IOException, GeneralSecurityException {
    if (options.certificates().isEmpty()) {
      return List.of();
    }
    KeyStore store = emptyStore();
    for (CertificatePair pair : options.certificates()) {
      store.setKeyEntry(
          "key" + store.size(),
          key(pair.keyFile()),
          NO_PASSWORD,
          certificates(pair.certFile()).toArray(new Certificate[0]));
    }
    KeyManagerFactory factory =
        KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, NO_PASSWORD);
    return List.of(factory.getKeyManagers());
  }

  private static PrivateKey key(String file) throws IOException, GeneralSecurityException {
    Matcher block = KEY.matcher(TextFile.readKeys(Path.of(file), LOG::warn));
    if (!block.find()) {
      throw new GeneralSecurityException(file + " holds no unencrypted private key in PEM form");
    }
    byte[] written = Base64.getMimeDecoder().decode(block.group(2));
    byte[] der =
        switch (block.group(1).strip()) {
          case "RSA" -> pkcs8(RSA, DERNull.INSTANCE, written);
          case "EC" -> pkcs8(EC, curve(written), written);
          default -> written;
        };
    for (String algorithm : new String[] {"RSA", "EC", "Ed25519"}) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(der));
      } catch (InvalidKeySpecException another) {
        continue;
      }
    }
    throw new GeneralSecurityException(file + " holds a key that is neither RSA, EC nor Ed25519");
  }

  /** Wraps a key of PKCS 1 or SEC 1 into the form that Java reads. */
  private static byte[] pkcs8(String algorithm, ASN1Encodable parameters, byte[] key)
      throws IOException {
    ASN1Encodable[] named = {new ASN1ObjectIdentifier(algorithm), parameters};
    ASN1Encodable[] whole = {new ASN1Integer(0), new DERSequence(named), new DEROctetString(key)};
    return new DERSequence(whole).getEncoded();
  }

  private static ASN1Encodable curve(byte[] sec1) throws GeneralSecurityException {
    for (ASN1Encodable part : ASN1Sequence.getInstance(sec1)) {
      if (part instanceof ASN1TaggedObject tagged && tagged.hasContextTag(0)) {
        return tagged.getExplicitBaseObject();
      }
    }
    throw new GeneralSecurityException("the EC key does not name its curve");
  }
}
