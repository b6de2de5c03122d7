package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.link.InterestListener;
import io.natrium.spi.session.WireSink;
import io.natrium.spi.wire.Wire;
import java.util.Arrays;

/**
 * Tells another server what the clients here are subscribed to, with {@code RS+} and {@code RS-},
 * or {@code LS+} and {@code LS-}. Thread: any, one call after another.
 */
public final class InterestWriter implements InterestListener {

  private static final int LARGEST_NUMBER = 16;

  private final WireSink wire;
  private final SubjectFilter wanted;
  private final boolean withAccount;
  private final byte[] begins;
  private final byte[] ends;
  private String lastAccount = "";
  private byte[] lastAccountBytes = {};
  private byte[] line = new byte[256];
  private int length;

  /**
   * Makes a listener.
   *
   * @param wanted the subjects that may be asked for
   */
  public InterestWriter(WireSink wire, SubjectFilter wanted, Dialect dialect) {
    this.wire = wire;
    this.wanted = wanted;
    this.withAccount = dialect.namesAccount();
    this.begins = (dialect == Dialect.LEAF ? "LS+ " : "RS+ ").getBytes(US_ASCII);
    this.ends = (dialect == Dialect.LEAF ? "LS- " : "RS- ").getBytes(US_ASCII);
  }

  @Override
  public void changed(String account, byte[] subject, byte[] queue, int weight) {
    write(weight > 0 ? begins : ends, account, subject, queue, weight);
  }

  @Override
  public void changedAtLeaf(
      String origin, String account, byte[] subject, byte[] queue, int weight) {
    String start =
        (weight > 0 ? "LS+ " : "LS- ")
            + (origin.isEmpty() ? InterestLine.NO_CLUSTER : origin)
            + ' ';
    write(start.getBytes(UTF_8), account, subject, queue, weight);
  }

  private void write(byte[] start, String account, byte[] subject, byte[] queue, int weight) {
    if (!wanted.allows(subject)) {
      return;
    }
    length = 0;
    put(start);
    if (withAccount) {
      if (!account.equals(lastAccount)) {
        lastAccount = account;
        lastAccountBytes = account.getBytes(UTF_8);
      }
      put(lastAccountBytes);
      line[length++] = ' ';
    }
    put(subject);
    if (queue != null) {
      line[length++] = ' ';
      put(queue);
      if (weight > 0) {
        line[length++] = ' ';
        length = Wire.putDecimal(line, length, weight);
      }
    }
    line[length++] = '\r';
    line[length++] = '\n';
    wire.write(line, 0, length);
    wire.flush();
  }

  /** Leaves room for what follows. */
  private void put(byte[] bytes) {
    if (line.length - length < bytes.length + LARGEST_NUMBER) {
      line = Arrays.copyOf(line, 2 * (length + bytes.length) + LARGEST_NUMBER);
    }
    System.arraycopy(bytes, 0, line, length, bytes.length);
    length += bytes.length;
  }
}
