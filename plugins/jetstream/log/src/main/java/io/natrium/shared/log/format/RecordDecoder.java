package io.natrium.shared.log.format;

import io.natrium.shared.log.CorruptRecordException;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.encryption.Aead;
import io.natrium.shared.log.encryption.DataKey;
import io.natrium.shared.log.encryption.KeyRing;
import io.natrium.shared.s2.BlockDecoder;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.function.IntFunction;

/**
 * Takes records out of their {@link Envelope}. A decoded record is valid until the next call.
 * Belongs to one thread.
 */
public final class RecordDecoder {

  private final IntFunction<DataKey> keys;
  private final byte[] nonce = new byte[Aead.NONCE];
  private final byte[] associated = new byte[Envelope.ASSOCIATED];
  private final Aead aead = new Aead(nonce, associated);
  private byte[] decrypted = {};
  private byte[] expanded = {};

  public RecordDecoder(KeyRing keys) {
    this(keys::find);
  }

  /** Makes a decoder that finds keys by their ids, and gets null for one that is missing. */
  public RecordDecoder(IntFunction<DataKey> keys) {
    this.keys = keys;
  }

  /** False if a stored record is encrypted with a key that is not there. */
  public boolean hasKey(Record stored) {
    return !Envelope.isEncrypted(stored) || keys.apply(Envelope.keyId(stored)) != null;
  }

  /**
   * Points a stored record at what was added.
   *
   * @param hasPayload false for a message from an index; its payload then has only its length
   * @throws IOException if the key is missing, or the record is not authentic
   */
  public void decode(Record record, boolean hasPayload) throws IOException {
    if (!record.isEnveloped()) {
      return;
    }
    int flags = Envelope.flags(record);
    Message message = record.message();
    if ((flags & Envelope.ENCRYPTED) == 0) {
      message.headers(message.headerOffset() + 1, message.headerLength() - 1);
    } else {
      decrypt(record, flags, hasPayload);
    }
    byte[] bytes = message.buffer();
    int at = message.headerOffset();
    int subject = bytes[at] & 0xff | (bytes[at + 1] & 0xff) << 8;
    int payload = RecordFormat.getInt(bytes, at + 2);
    int text = message.headerLength() - Envelope.LENGTHS;
    if (subject > text || payload < 0 || payload > RecordFormat.MAX_LENGTH) {
      throw new CorruptRecordException("The envelope of the record is damaged");
    }
    at += Envelope.LENGTHS;
    boolean isCompressed = (flags & Envelope.COMPRESSED) != 0;
    if (isCompressed && hasPayload) {
      expanded = Envelope.room(expanded, text + payload);
      System.arraycopy(bytes, at, expanded, 0, text);
      int from = message.payloadOffset();
      try {
        BlockDecoder.decode(bytes, from, from + message.payloadLength(), expanded, text);
      } catch (IOException e) {
        throw new CorruptRecordException("The payload of the record cannot be decompressed", e);
      }
      message.wrap(expanded);
      at = 0;
    }
    message.subject(at, subject).headers(at + subject, text - subject).payload(at + text, payload);
    record.enveloped(false).compress(isCompressed);
  }

  private void decrypt(Record record, int flags, boolean hasPayload) throws IOException {
    DataKey key = keys.apply(Envelope.keyId(record));
    if (key == null) {
      throw new IOException("The key of the record is missing");
    }
    Message message = record.message();
    byte[] bytes = message.buffer();
    int at = message.headerOffset();
    int payload = hasPayload ? message.payloadLength() : 0;
    decrypted = Envelope.room(decrypted, message.headerLength() + payload);
    System.arraycopy(bytes, at + Envelope.NONCE_AT, nonce, 0, Aead.NONCE);
    Envelope.associate(record, flags, associated);
    int head =
        aead.decrypt(
            key, bytes, at + Envelope.CLEAR, message.headerLength() - Envelope.CLEAR, decrypted, 0);
    if (hasPayload && head >= 0) {
      nonce[0] |= 1;
      payload = aead.decrypt(key, bytes, message.payloadOffset(), payload, decrypted, head);
    }
    if (head < 0 || payload < 0) {
      throw new CorruptRecordException("The record is not authentic");
    }
    message.wrap(decrypted).headers(0, head).payload(head, payload);
  }
}
