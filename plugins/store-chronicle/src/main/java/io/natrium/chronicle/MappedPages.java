package io.natrium.chronicle;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.MappedBytesStore;
import net.openhft.chronicle.core.OS;
import net.openhft.chronicle.core.internal.ClassUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes written pages out of a mapping; their content stays in the page cache. An fsync would
 * otherwise write-protect them one by one, and interrupt the other cores for each. Thread: any.
 */
@NullMarked
final class MappedPages {
  private static final Logger LOG = LoggerFactory.getLogger(MappedPages.class);

  /** For fewer bytes, the call and the later page faults cost more than they save. */
  private static final int MIN_LENGTH = 32 << 10;

  /**
   * {@code madvise(MADV_DONTNEED)}, which Java 17 has no public way to call; null if it is missing.
   */
  private static final @Nullable MethodHandle UNLOAD = findUnload();

  private MappedPages() {}

  private static @Nullable MethodHandle findUnload() {
    try {
      Method unload =
          Class.forName("java.nio.MappedMemoryUtils")
              .getDeclaredMethod("unload0", long.class, long.class);
      ClassUtil.setAccessible(unload);
      return OS.isLinux() ? MethodHandles.lookup().unreflect(unload) : null;
    } catch (ReflectiveOperationException | RuntimeException | AssertionError e) {
      LOG.debug("Written pages stay mapped, so fsyncs of large batches take longer", e);
      return null;
    }
  }

  /** Unloads the folios of a range of the file, if a mapped block has them all. */
  static void unload(BytesStore<?, ?> block, long offset, int length) {
    long from = offset & -ZerosAhead.MAX_PIECE;
    long size = (offset + length + ZerosAhead.MAX_PIECE & -ZerosAhead.MAX_PIECE) - from;
    if (UNLOAD != null
        && length >= MIN_LENGTH
        && block instanceof MappedBytesStore
        && block.inside(from, size)) {
      try {
        UNLOAD.invokeExact(block.addressForWrite(from), size);
      } catch (Error e) {
        throw e;
      } catch (Throwable refused) {
        LOG.debug("Written pages stay mapped, as locked memory does", refused);
      }
    }
  }
}
