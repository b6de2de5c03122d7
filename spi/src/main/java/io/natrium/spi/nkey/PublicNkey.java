package io.natrium.spi.nkey;

import io.natrium.spi.Stable;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text form of public keys: base 32 of a byte that tells the kind, 32 bytes of key and a
 * checksum. Thread: any.
 */
@Stable
public final class PublicNkey {

  /** What a key stands for. */
  public enum Kind {
    /** An account. */
    ACCOUNT('A'),
    /** A user. */
    USER('U'),
    /** An operator. */
    OPERATOR('O'),
    /** A server. */
    SERVER('N'),
    /** A cluster. */
    CLUSTER('C'),
    /** A key for encryption. */
    CURVE('X');

    private final char letter;

    Kind(char letter) {
      this.letter = letter;
    }
  }

  private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
  private static final int CHARACTERS = 56;
  private static final int DECODED = 35;
  private static final int KEY = 32;
  private static final int POLYNOMIAL = 0x1021;

  /**
   * No Ed25519 key or seed has a P behind its role. The shortest form is an ID of 60 characters.
   */
  private static final Pattern POST_QUANTUM = Pattern.compile("S?[ACNOUX]PQ([235W])[A-Z2-7]{56,}");

  private PublicNkey() {}

  /**
   * Whether a text has the form of a post-quantum key, ID or seed. No other method accepts those.
   */
  public static boolean isPostQuantum(String text) {
    return POST_QUANTUM.matcher(text).matches();
  }

  /**
   * The error for a post-quantum key, ID or seed, without the text itself; empty for other texts.
   */
  public static Optional<String> postQuantumProblem(String text) {
    if (text.length() <= CHARACTERS) {
      return Optional.empty();
    }
    Matcher key = POST_QUANTUM.matcher(text);
    if (!key.matches()) {
      return Optional.empty();
    }
    String algorithm =
        switch (key.group(1)) {
          case "2" -> "ML-DSA-44";
          case "3" -> "ML-DSA-65";
          case "5" -> "ML-DSA-87";
          default -> "X-Wing";
        };
    return Optional.of("post-quantum keys (" + algorithm + ") are not supported");
  }

  /** Whether a text is a sound key of a kind. */
  public static boolean isValid(String text, Kind kind) {
    return decode(text, kind).isPresent();
  }

  /** Whether a text is a sound key of any kind. */
  public static boolean isValid(String text) {
    return decode(text).isPresent();
  }

  /** Reads a key of any kind: its 32 bytes, or empty as for {@link #decode(String, Kind)}. */
  public static Optional<byte[]> decode(String text) {
    for (Kind kind : Kind.values()) {
      Optional<byte[]> key = decode(text, kind);
      if (key.isPresent()) {
        return key;
      }
    }
    return Optional.empty();
  }

  /**
   * Reads a key.
   *
   * @return its 32 bytes; empty if the text is no key of the kind or its checksum is wrong
   */
  public static Optional<byte[]> decode(String text, Kind kind) {
    if (text.length() != CHARACTERS || text.charAt(0) != kind.letter) {
      return Optional.empty();
    }
    return key(text, new byte[] {(byte) ((kind.letter - 'A') << 3)});
  }

  /**
   * Reads the seed that a key is derived from.
   *
   * @return its 32 secret bytes; empty if the text is no seed of the kind or its checksum is wrong
   */
  public static Optional<byte[]> decodeSeed(String text, Kind kind) {
    int prefix = ('S' - 'A') << 11 | (kind.letter - 'A') << 6;
    return text.length() == CHARACTERS + 2
        ? key(text, new byte[] {(byte) (prefix >> 8), (byte) prefix})
        : Optional.empty();
  }

  /** The bytes between a prefix and the checksum. */
  private static Optional<byte[]> key(String text, byte[] prefix) {
    int end = prefix.length + KEY;
    byte[] bytes = new byte[end + 2];
    int held = 0;
    int bits = 0;
    int at = 0;
    for (int i = 0; i < text.length(); i++) {
      int value = ALPHABET.indexOf(text.charAt(i));
      if (value < 0) {
        return Optional.empty();
      }
      held = held << 5 | value;
      bits += 5;
      if (bits >= 8) {
        bits -= 8;
        bytes[at++] = (byte) (held >> bits);
        held &= (1 << bits) - 1;
      }
    }
    int sum = (bytes[end] & 0xff) | (bytes[end + 1] & 0xff) << 8;
    if (Arrays.mismatch(bytes, prefix) < prefix.length || checksum(bytes, end) != sum) {
      return Optional.empty();
    }
    return Optional.of(Arrays.copyOfRange(bytes, prefix.length, end));
  }

  /**
   * Writes a key.
   *
   * @param key its 32 bytes
   */
  public static String encode(Kind kind, byte[] key) {
    if (key.length != KEY) {
      throw new IllegalArgumentException("a key has " + KEY + " bytes, not " + key.length);
    }
    byte[] bytes = new byte[DECODED];
    bytes[0] = (byte) ((kind.letter - 'A') << 3);
    System.arraycopy(key, 0, bytes, 1, KEY);
    int sum = checksum(bytes, DECODED - 2);
    bytes[DECODED - 2] = (byte) sum;
    bytes[DECODED - 1] = (byte) (sum >> 8);
    return base32(bytes);
  }

  /**
   * Base 32 of RFC 4648 without padding, as in keys and in the IDs of claims.
   *
   * @since 1.5
   */
  public static String base32(byte[] bytes) {
    StringBuilder text = new StringBuilder(CHARACTERS);
    int held = 0;
    int bits = 0;
    for (byte next : bytes) {
      held = held << 8 | next & 0xff;
      bits += 8;
      while (bits >= 5) {
        bits -= 5;
        text.append(ALPHABET.charAt(held >> bits & 31));
      }
      held &= (1 << bits) - 1;
    }
    if (bits > 0) {
      text.append(ALPHABET.charAt(held << 5 - bits));
    }
    return text.toString();
  }

  private static int checksum(byte[] bytes, int length) {
    int sum = 0;
    for (int i = 0; i < length; i++) {
      sum ^= (bytes[i] & 0xff) << 8;
      for (int bit = 0; bit < 8; bit++) {
        sum = (sum & 0x8000) != 0 ? (sum << 1) ^ POLYNOMIAL : sum << 1;
      }
      sum &= 0xffff;
    }
    return sum;
  }
}
