package io.natrium.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jose.util.X509CertUtils;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The public keys of an issuer at one time. Immutable. */
final class SigningKeys {

  static final SigningKeys NONE = new SigningKeys(List.of(), true);

  private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);

  /** A token without a key id is tried with each key. */
  private static final int MAX_KEYS = 100;

  private static final int MIN_RSA_BITS = 2048;
  private static final Set<String> USES = Set.of("sig", "jwt-svid");
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN (PUBLIC KEY|CERTIFICATE)-----([^-]+)-----END");

  private record Key(JWK jwk, JWSVerifier verifier) {

    boolean fits(JWSHeader header) {
      return verifier.supportedJWSAlgorithms().contains(header.getAlgorithm())
          && (jwk.getAlgorithm() == null || jwk.getAlgorithm().equals(header.getAlgorithm()))
          && (jwk.getKeyID() == null
              || header.getKeyID() == null
              || jwk.getKeyID().equals(header.getKeyID()));
    }
  }

  private final List<Key> keys;

  /** Whether the source is a JWK set without entries, as opposed to one with nothing of use. */
  private final boolean isEmptySet;

  private SigningKeys(List<Key> keys, boolean isEmptySet) {
    this.keys = keys;
    this.isEmptySet = isEmptySet;
  }

  /** Reads a JWK set. Keys that cannot verify a token are passed over, as RFC 7517 asks. */
  static SigningKeys ofJwks(String json) throws IOException {
    List<JWK> found = new ArrayList<>();
    try {
      Map<String, Object> set = JSONObjectUtils.parse(json);
      if (!set.containsKey("keys")) {
        throw new IOException("it is not a JWK set, since it lacks \"keys\"");
      }
      Map<String, Object>[] all = JSONObjectUtils.getJSONObjectArray(set, "keys");
      if (all == null || all.length == 0) {
        return NONE;
      }
      for (int i = 0; i < all.length; i++) {
        try {
          found.add(JWK.parse(all[i]));
        } catch (ParseException e) {
          LOG.debug("Key {} of a JWK set is passed over", i, e);
        }
      }
    } catch (ParseException e) {
      throw new IOException("it is not a JWK set in JSON", e);
    }
    return of(found);
  }

  /** Reads public keys and certificates in PEM. */
  static SigningKeys ofPem(String text) throws IOException {
    List<JWK> found = new ArrayList<>();
    try {
      for (Matcher block = PEM.matcher(text); block.find(); ) {
        byte[] der = Base64.getMimeDecoder().decode(block.group(2));
        PublicKey key =
            block.group(1).equals("CERTIFICATE")
                ? X509CertUtils.parseWithException(der).getPublicKey()
                : publicKey(new X509EncodedKeySpec(der));
        if (key instanceof RSAPublicKey rsa) {
          found.add(new RSAKey.Builder(rsa).build());
        } else if (key instanceof ECPublicKey ec) {
          found.add(new ECKey.Builder(Curve.forECParameterSpec(ec.getParams()), ec).build());
        }
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(
          "it has a PEM block that is not an RSA or EC key: " + e.getMessage(), e);
    }
    return of(found);
  }

  private static PublicKey publicKey(X509EncodedKeySpec encoded) throws GeneralSecurityException {
    try {
      return KeyFactory.getInstance("RSA").generatePublic(encoded);
    } catch (InvalidKeySpecException notRsa) {
      return KeyFactory.getInstance("EC").generatePublic(encoded);
    }
  }

  private static SigningKeys of(List<JWK> found) throws IOException {
    List<Key> keys = new ArrayList<>();
    for (JWK jwk : found.stream().filter(SigningKeys::isForSignatures).toList()) {
      try {
        if (jwk instanceof RSAKey rsa && rsa.size() >= MIN_RSA_BITS) {
          keys.add(new Key(jwk, new RSASSAVerifier(rsa)));
        } else if (jwk instanceof ECKey ec) {
          keys.add(new Key(jwk, new ECDSAVerifier(ec)));
        }
      } catch (JOSEException e) {
        LOG.debug("The key {} is passed over", RefusedException.shown(jwk.getKeyID()), e);
      }
    }

    if (keys.size() > MAX_KEYS) {
      throw new IOException("it has more than " + MAX_KEYS + " keys");
    }
    return new SigningKeys(List.copyOf(keys), false);
  }

  private static boolean isForSignatures(JWK jwk) {
    return (jwk.getKeyUse() == null || USES.contains(jwk.getKeyUse().identifier()))
        && (jwk.getKeyOperations() == null || jwk.getKeyOperations().contains(KeyOperation.VERIFY));
  }

  int size() {
    return keys.size();
  }

  /** Fails if the source is probably the wrong file. */
  void requireUsable(String origin) throws IOException {
    if (keys.isEmpty() && !isEmptySet) {
      throw new IOException(
          "%s: it has no public key for signatures, EC or RSA of at least %d bits"
              .formatted(origin, MIN_RSA_BITS));
    }
  }

  /** The keys that are not among some others. */
  SigningKeys without(SigningKeys others) {
    List<JWK> unwanted = others.keys.stream().map(Key::jwk).toList();
    return new SigningKeys(
        keys.stream().filter(key -> !unwanted.contains(key.jwk())).toList(), false);
  }

  /** These keys, and as many older ones as there is room for. */
  SigningKeys followedBy(SigningKeys older) {
    return new SigningKeys(
        Stream.concat(keys.stream(), older.keys.stream()).limit(MAX_KEYS).toList(), false);
  }

  /** Whether a key has the id and the algorithm of a token. */
  boolean hasKeyFor(JWSHeader header) {
    return keys.stream().anyMatch(key -> key.fits(header));
  }

  /** Whether one of the keys has signed a token. Keys and URLs in its header are ignored. */
  boolean verifies(SignedJWT token) throws RefusedException {
    try {
      for (Key key : keys) {
        if (key.fits(token.getHeader()) && token.verify(key.verifier())) {
          return true;
        }
      }
      return false;
    } catch (JOSEException e) {
      throw new RefusedException(
          "its signature cannot be verified: " + RefusedException.shown(e.getMessage()));
    }
  }
}
