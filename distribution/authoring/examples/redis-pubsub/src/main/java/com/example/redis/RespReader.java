package com.example.redis;

import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The wire format of commands: RESP2 arrays of bulk strings, which may arrive in any pieces.
 * Thread: the peer's loop.
 */
final class RespReader {

  private static final int MAX_WORDS = 1024;
  private static final int MAX_DIGITS = 9; // so that a length fits an int
  private static final int UNKNOWN = -1;

  private final List<byte[]> words = new ArrayList<>();
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private int wordCount = UNKNOWN;
  private int wordLength = UNKNOWN;
  private int wordBytes;

  /** Copies bytes, because the transport only lends its buffer. */
  void append(byte[] buffer, int offset, int length) {
    if (unread.capacity() - unread.limit() < length) {
      moveTo(2 * unread.remaining() + length);
    }
    int end = unread.limit();
    unread.limit(end + length).put(end, buffer, offset, length);
  }

  /** Gives back memory, so that the reader never has much more than it says to hold. */
  void trim() {
    if (unread.capacity() / 4 > unread.remaining()) {
      moveTo(unread.remaining());
    }
  }

  private void moveTo(int capacity) {
    unread = ByteBuffer.allocate(capacity).put(unread).flip();
  }

  /** The bytes of commands that have not been taken. */
  int held() {
    return wordBytes + unread.remaining();
  }

  /** The bytes that will be held when the current word is complete, 0 if that is not known. */
  int expected() {
    return wordLength == UNKNOWN ? 0 : wordBytes + wordLength + 2;
  }

  /**
   * Takes the next command, if all of it has come.
   *
   * @param maxBytes the most bytes that its words may have together
   */
  Optional<Command> next(int maxBytes) throws ProtocolException {
    if (wordCount == UNKNOWN && (wordCount = length('*', MAX_WORDS)) == UNKNOWN) {
      return Optional.empty();
    }
    if (wordCount == 0) {
      throw new ProtocolException("a command is empty");
    }
    while (words.size() < wordCount) {
      if (wordLength == UNKNOWN) {
        wordLength = length('$', maxBytes - wordBytes);
      }
      if (wordLength == UNKNOWN || unread.remaining() < wordLength + 2) {
        return Optional.empty();
      }
      byte[] word = new byte[wordLength];
      unread.get(word);
      expect('\r', unread.get());
      expect('\n', unread.get());
      words.add(word);
      wordBytes += wordLength;
      wordLength = UNKNOWN;
    }
    Command command = Command.of(words);
    words.clear();
    wordCount = UNKNOWN;
    wordBytes = 0;
    return Optional.of(command);
  }

  /** Takes a line with a type and a number; UNKNOWN while its end has not come. */
  private int length(char type, int max) throws ProtocolException {
    int start = unread.position();
    int value = 0;
    for (int at = start; at + 1 < unread.limit(); at++) {
      byte next = unread.get(at);
      if (at == start) {
        expect(type, next);
      } else if (next >= '0' && next <= '9' && at - start <= MAX_DIGITS) {
        value = value * 10 + (next - '0');
      } else if (next != '\r' || unread.get(at + 1) != '\n' || at == start + 1) {
        throw new ProtocolException("a length is not valid");
      } else if (value > max) {
        throw new ProtocolException("a command is too large");
      } else {
        unread.position(at + 2);
        return value;
      }
    }
    return UNKNOWN;
  }

  private static void expect(char wanted, byte found) throws ProtocolException {
    if (found != wanted) {
      throw new ProtocolException("a command must be an array of bulk strings");
    }
  }
}
