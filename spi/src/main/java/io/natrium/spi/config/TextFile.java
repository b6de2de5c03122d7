package io.natrium.spi.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.Stable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.snakeyaml.engine.v2.api.YamlUnicodeReader;

/**
 * The text of a file: UTF-8, or the UTF-16 or UTF-32 that its byte order mark names. Bytes that are
 * invalid in the encoding become U+FFFD, and {@link #warning} says where. Immutable.
 */
@Stable
public final class TextFile {

  private static final String MARK = "\uFEFF";
  private static final int MAX_KEY_FILE_BYTES = 16 << 20;
  private static final int ESCAPE_LENGTH = 6;
  private static final byte DER_SEQUENCE = 0x30;

  private final String text;
  private final Optional<String> warning;

  private TextFile(String text, Optional<String> warning) {
    this.text = text;
    this.warning = warning;
  }

  /** Decodes the bytes of a file. */
  public static TextFile of(byte[] bytes) {
    Charset charset = charsetOf(bytes);
    String text = new String(bytes, charset);
    Optional<String> warning = Optional.empty();
    if (text.indexOf('\0') >= 0) {
      warning =
          Optional.of(
              "line %d has a zero byte; the file may be in UTF-16 without a byte order mark, or mix encodings: save it as UTF-8"
                  .formatted(lastLine(text.substring(0, text.indexOf('\0')))));
    } else if (text.indexOf('\uFFFD') >= 0) {
      warning = firstInvalid(bytes, charset);
    }
    if (text.contains(MARK)) {
      text = text.replaceAll("(?m)^" + MARK + '+', ""); // concatenated files have several
    }
    return new TextFile(text, warning);
  }

  private static Charset charsetOf(byte[] bytes) {
    // The reader pads with zeros, which would make an empty file in UTF-16LE one in UTF-32LE.
    byte[] start = {' ', ' ', ' ', ' '};
    System.arraycopy(bytes, 0, start, 0, Math.min(bytes.length, start.length));
    try (YamlUnicodeReader reader = new YamlUnicodeReader(new ByteArrayInputStream(start))) {
      reader.read(new char[0]); // reads only the mark, since its decoder would stop at a bad byte
      return reader.getEncoding();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private static long lastLine(CharSequence text) {
    return 1 + text.chars().filter(each -> each == '\n').count();
  }

  private static Optional<String> firstInvalid(byte[] bytes, Charset charset) {
    CharsetDecoder decoder = charset.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer valid = CharBuffer.allocate(bytes.length);
    if (!decoder.decode(in, valid, true).isError()) {
      return Optional.empty();
    }
    String cause =
        charset.equals(UTF_8)
            ? "the file may be in Windows-1252 or ISO 8859-1"
            : "the file may be cut off or mix encodings";
    return Optional.of(
        "line %d is not valid %s, so some characters are misread; %s: save it as UTF-8"
            .formatted(lastLine(valid.flip()), charset.name(), cause));
  }

  /** The text, without byte order marks. */
  public String text() {
    return text;
  }

  /** Where the file is not valid in its encoding, and what to do about it. Quotes nothing of it. */
  public Optional<String> warning() {
    return warning;
  }

  /**
   * Reads a file of tokens, keys or PEM blocks, and {@linkplain #unescape unescapes} it. Blocks.
   *
   * @param warnings takes the {@link #warning}, with the name of the file in front
   * @throws IOException also if the file has more than 16 MiB
   */
  public static String readKeys(Path file, Consumer<String> warnings) throws IOException {
    return keys(file, bytesOf(file), warnings);
  }

  /** Reads X.509 certificates: PEM as {@link #readKeys} does, or DER. Blocks. */
  public static Collection<? extends Certificate> readCertificates(
      Path file, Consumer<String> warnings) throws IOException, CertificateException {
    byte[] bytes = bytesOf(file);
    boolean binary = bytes.length > 1 && bytes[0] == DER_SEQUENCE && bytes[1] < 0;
    if (!binary) {
      bytes = keys(file, bytes, warnings).replaceAll("(?m)^[ \t]+|[ \t]+$", "").getBytes(UTF_8);
    }
    return CertificateFactory.getInstance("X.509")
        .generateCertificates(new ByteArrayInputStream(bytes));
  }

  private static String keys(Path file, byte[] bytes, Consumer<String> warnings) {
    TextFile decoded = of(bytes);
    decoded.warning.ifPresent(problem -> warnings.accept(file + ": " + problem));
    return unescape(decoded.text);
  }

  private static byte[] bytesOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_KEY_FILE_BYTES + 1);
      if (bytes.length > MAX_KEY_FILE_BYTES) {
        throw new IOException(file + " is larger than 16 MiB");
      }
      return bytes;
    }
  }

  /**
   * Resolves the escapes that JSON writers use for printable characters: a backslash before {@code
   * u} and four hex digits, or before a slash. Every other backslash stays, with the character
   * behind it.
   */
  public static String unescape(String escaped) {
    int at = escaped.indexOf('\\');
    if (at < 0) {
      return escaped;
    }
    StringBuilder plain = new StringBuilder(escaped.length());
    int copied = 0;
    for (; at >= 0; at = escaped.indexOf('\\', at + 2)) {
      if (escaped.startsWith("/", at + 1)) {
        plain.append(escaped, copied, at);
        copied = at + 1;
      } else if (isUnicodeEscape(escaped, at)) {
        plain.append(escaped, copied, at);
        copied = at + ESCAPE_LENGTH;
        plain.append((char) HexFormat.fromHexDigits(escaped, at + 2, copied));
      }
    }
    return plain.append(escaped, copied, escaped.length()).toString();
  }

  private static boolean isUnicodeEscape(String text, int at) {
    return text.startsWith("u", at + 1)
        && at + ESCAPE_LENGTH <= text.length()
        && text.substring(at + 2, at + ESCAPE_LENGTH).chars().allMatch(HexFormat::isHexDigit);
  }
}
