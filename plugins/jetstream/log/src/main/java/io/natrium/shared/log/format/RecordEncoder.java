package io.natrium.shared.log.format;

import io.natrium.shared.log.Record;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.encryption.Aead;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.s2.BlockEncoder;
import io.natrium.spi.session.Message;
import java.security.SecureRandom;

/** Compresses and then encrypts records; see {@link Envelope}. Belongs to one thread. */
public final class RecordEncoder {

  /**
   * A shorter payload seldom repeats itself. Sealing compresses it together with its neighbours.
   */
  private static final int LEAST_COMPRESSED = 512;

  /** Bytes that compression has to save: more than the envelope takes. */
  private static final int LEAST_SAVED = 16;

  private final KeyRing keys;

  private final Record encoded = new Record();

  /**
   * Counts up from a random number. A sequence would not do: a crash gives it to another message.
   */
  private final byte[] nonce = new byte[Aead.NONCE];

  private final byte[] associated = new byte[Envelope.ASSOCIATED];
  private final Aead aead = new Aead(nonce, associated);

  /** Null until a stream wants compression. */
  private BlockEncoder compressor;

  private byte[] compressed = {};
  private byte[] head = {};
  private byte[] out = {};

  public RecordEncoder(KeyRing keys) {
    this.keys = keys;
    if (keys.isOn()) {
      new SecureRandom().nextBytes(nonce);
    }
  }

  /** The record as it is stored: itself, or another one that is valid until the next call. */
  public Record encode(Record plain) {
    Message message = plain.message();
    int length = message.payloadLength();
    if (plain.isCompressible() && length >= LEAST_COMPRESSED) {
      if (compressor == null) {
        compressor = new BlockEncoder();
      }
      compressed = Envelope.room(compressed, BlockEncoder.maxEncodedLength(length));
      int from = message.payloadOffset();
      int shorter = compressor.encode(message.buffer(), from, from + length, compressed, 0);
      if (shorter + LEAST_SAVED <= length) {
        return envelop(plain, Envelope.COMPRESSED, compressed, 0, shorter);
      }
    }
    return keys.isOn()
        ? envelop(plain, 0, message.buffer(), message.payloadOffset(), length)
        : plain;
  }

  private Record envelop(Record plain, int flags, byte[] payload, int from, int length) {
    Message message = plain.message();
    int headLength = Envelope.LENGTHS + message.subjectLength() + message.headerLength();
    out = Envelope.room(out, Envelope.CLEAR + headLength + length + 2 * Aead.TAG);
    encoded.set(plain.type(), plain.stream(), plain.sequence(), plain.time()).enveloped(true);
    Message stored = encoded.message().wrap(out).subject(0, 0);
    if (!keys.isOn()) {
      out[0] = (byte) flags;
      writeHead(message, out, 1);
      System.arraycopy(payload, from, out, 1 + headLength, length);
      stored.headers(0, 1 + headLength).payload(1 + headLength, length);
      return encoded;
    }
    DataKey key = keys.of(ShadowStream.owner(plain.stream()));
    out[0] = (byte) (flags | Envelope.ENCRYPTED);
    RecordFormat.putInt(out, Envelope.KEY_AT, key.id());
    RecordFormat.putLong(nonce, 0, (RecordFormat.getLong(nonce, 0) | 1) + 1);
    System.arraycopy(nonce, 0, out, Envelope.NONCE_AT, Aead.NONCE);
    Envelope.associate(plain, out[0], associated);
    head = Envelope.room(head, headLength);
    writeHead(message, head, 0);
    int end = Envelope.CLEAR + aead.encrypt(key, head, 0, headLength, out, Envelope.CLEAR);
    nonce[0] |= 1;
    stored.headers(0, end).payload(end, aead.encrypt(key, payload, from, length, out, end));
    return encoded;
  }

  private static void writeHead(Message message, byte[] into, int at) {
    int subject = message.subjectLength();
    into[at] = (byte) subject;
    into[at + 1] = (byte) (subject >>> 8);
    RecordFormat.putInt(into, at + 2, message.payloadLength());
    int text = at + Envelope.LENGTHS;
    System.arraycopy(message.buffer(), message.subjectOffset(), into, text, subject);
    if (message.headerLength() > 0) {
      System.arraycopy(
          message.buffer(), message.headerOffset(), into, text + subject, message.headerLength());
    }
  }
}
