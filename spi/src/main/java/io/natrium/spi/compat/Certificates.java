package io.natrium.spi.compat;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The immutable certificate list of one TlsOptions or TlsSpec, which also remembers that record's
 * counterpart in the other SPI version. Thread: any.
 *
 * <p>Transports cache TLS contexts by the identity of these records, so a record must convert to
 * the same object each time, and back to itself. A record has no field for that, and a static map
 * would be state that servers share.
 */
final class Certificates<E> extends AbstractList<E> implements RandomAccess {

  private final List<E> elements;
  private volatile @Nullable Object counterpart;

  Certificates(List<E> elements) {
    this.elements = List.copyOf(elements);
  }

  /** The counterpart of {@code record}, whose list is {@code own}; converted at the first call. */
  static <T> T counterpart(
      Object record, List<?> own, Class<T> type, Supplier<T> convert, Function<T, List<?>> listOf) {
    Certificates<?> holder = (Certificates<?>) own;
    synchronized (holder) {
      Object known = holder.counterpart;
      if (known != null) {
        return type.cast(known);
      }
      T converted = convert.get();
      ((Certificates<?>) listOf.apply(converted)).counterpart = record;
      holder.counterpart = converted;
      return converted;
    }
  }

  @Override
  public E get(int index) {
    return elements.get(index);
  }

  @Override
  public int size() {
    return elements.size();
  }
}
