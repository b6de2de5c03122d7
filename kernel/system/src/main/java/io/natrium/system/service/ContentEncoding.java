package io.natrium.system.service;

import io.natrium.shared.s2.FrameEncoder;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;

/** How a trace or an answer of the system account is encoded. Thread: any. */
enum ContentEncoding {
  /** Nothing was asked for. */
  PLAIN(""),
  /** Something unknown was asked for. */
  IDENTITY("identity"),
  GZIP("gzip"),
  SNAPPY("snappy");

  private final String header;

  ContentEncoding(String header) {
    this.header = header;
  }

  /** The encoding for a header {@code Accept-Encoding}, empty for none. */
  public static ContentEncoding accepted(String header) {
    String names = header.toLowerCase(Locale.ROOT);
    if (names.isEmpty()) {
      return PLAIN;
    }
    if (names.contains("snappy") || names.contains("s2")) {
      return SNAPPY;
    }
    return names.contains("gzip") ? GZIP : IDENTITY;
  }

  /** The value of the header {@code Content-Encoding}, empty for no header. */
  public String header() {
    return header;
  }

  /** A message with the encoded document, and the header that names the encoding. */
  public Message message(String subject, byte[] document) {
    byte[] headers = header.isEmpty() ? null : HeaderBlock.with("", "Content-Encoding", header);
    return Message.of(subject, null, headers, encode(document));
  }

  byte[] encode(byte[] document) {
    return switch (this) {
      case GZIP -> gzip(document);
      case SNAPPY -> snappy(document);
      default -> document;
    };
  }

  private static byte[] snappy(byte[] document) {
    byte[] frames = new byte[FrameEncoder.maxEncodedLength(document.length)];
    return Arrays.copyOf(
        frames, new FrameEncoder().encode(document, 0, document.length, frames, 0));
  }

  private static byte[] gzip(byte[] document) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(document);
    } catch (IOException cannotBe) {
      throw new UncheckedIOException(cannotBe); // memory is written to
    }
    return bytes.toByteArray();
  }
}
