package io.natrium.kernel.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.subject.AccountHash;
import java.util.Arrays;

/** {@code _GR_.cluster.server.}, where each is a hash of six characters. Thread: any. */
final class ReplyPrefix {

  static final int LENGTH = 19;

  /** Where the hash of the cluster begins. */
  static final int CLUSTER = 5;

  /** Where the hash of the server begins. */
  static final int SERVER = 12;

  private static final int HASH = 6;
  private static final byte[] MARK = "_GR_.".getBytes(US_ASCII);

  private ReplyPrefix() {}

  static byte[] of(String cluster, String serverId) {
    return ("_GR_." + hash(cluster) + '.' + hash(serverId) + '.').getBytes(US_ASCII);
  }

  private static String hash(String name) {
    return AccountHash.of(name).substring(0, HASH);
  }

  /** True if a subject has a prefix and something behind it. */
  static boolean begins(byte[] buffer, int start, int length) {
    return length > LENGTH
        && buffer[start + 1] == MARK[1]
        && Arrays.equals(buffer, start, start + MARK.length, MARK, 0, MARK.length);
  }

  /** True if two prefixes have the same hash at {@link #CLUSTER} or {@link #SERVER}. */
  static boolean agree(byte[] prefix, byte[] buffer, int start, int part) {
    return Arrays.equals(prefix, part, part + HASH, buffer, start + part, start + part + HASH);
  }
}
