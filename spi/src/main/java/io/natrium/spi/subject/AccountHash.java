package io.natrium.spi.subject;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The hash of an account's name, and the functions that stand for it in the subjects of accounts:
 * {@code {{account-hash()}}} for the account that has the subject, {@code
 * {{account-hash-import()}}} for the one it imports from. They are filled in when a configuration
 * is read; a {@link SubjectTransform} does not know them. Any thread.
 */
@Stable
public final class AccountHash {

  private static final int LENGTH = 8;
  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final Pattern CALL =
      Pattern.compile(
          "\\{\\{\\s*[aA]ccount-[hH]ash(-[iI]mport|-[lL]eaf-[rR]emote)?\\s*\\((.*)\\)\\s*\\}\\}");

  private AccountHash() {}

  /** The eight letters and digits that stand for the account of a name. */
  public static String of(String account) {
    byte[] digest;
    try {
      digest = MessageDigest.getInstance("SHA-256").digest(account.getBytes(UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
    StringBuilder hash = new StringBuilder(LENGTH);
    for (int i = 0; i < LENGTH; i++) {
      hash.append(DIGITS.charAt((digest[i] & 0xff) % DIGITS.length()));
    }
    return hash.toString();
  }

  /**
   * Puts the hash in the place of each function, in a subject of an export or a mapping.
   *
   * @param account name of the account that has the subject
   * @throws TransformException for arguments, and for a function that stands for another account
   */
  public static String fill(String subject, String account) throws TransformException {
    return fill(subject, account, null);
  }

  /**
   * Puts the hash in the place of each function, in a subject of an import.
   *
   * @param account name of the account that imports
   * @param exporter name of the account it imports from, null for a subject of no import
   * @throws TransformException for arguments, and for a function that stands for another account
   */
  public static String fill(String subject, String account, String exporter)
      throws TransformException {
    return fill(subject, account, "-import", exporter);
  }

  /**
   * Puts the hash in the place of each function, in a subject that a remote of a leaf node denies.
   *
   * @param account name of the account that has the remote
   * @param remote name of the account at the hub, for {@code {{account-hash-leaf-remote()}}}
   * @throws TransformException for arguments, and for a function that stands for another account
   */
  public static String fillForLeaf(String subject, String account, String remote)
      throws TransformException {
    return fill(subject, account, "-leaf-remote", remote);
  }

  private static String fill(String subject, String account, String suffix, String other)
      throws TransformException {
    if (!subject.contains("{{")) {
      return subject;
    }
    String[] tokens = subject.split("\\.", -1);
    for (int i = 0; i < tokens.length; i++) {
      Matcher call = CALL.matcher(tokens[i]);
      if (TransformToken.looksLikeCall(tokens[i]) && call.find()) {
        tokens[i] = of(named(tokens[i], call, account, suffix, other));
      }
    }
    return String.join(".", tokens);
  }

  /** The account that a function stands for. */
  private static String named(
      String token, Matcher call, String account, String suffix, String other)
      throws TransformException {
    if (!call.group(2).isBlank()) {
      throw TransformToken.problem("too many arguments passed to the function", token);
    }
    if (call.group(1) == null) {
      return account;
    }
    if (other == null || !call.group(1).equalsIgnoreCase(suffix)) {
      throw TransformToken.problem("function is not available in this context", token);
    }
    return other;
  }
}
