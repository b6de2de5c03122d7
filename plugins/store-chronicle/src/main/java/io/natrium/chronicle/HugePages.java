package io.natrium.chronicle;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allocates memory in Linux's transparent huge pages, where they can be had. A direct write from
 * them reaches the disk as a few contiguous pieces instead of one for each page, which doubles the
 * rate of a virtual disk. Blocks. Thread: any.
 */
@NullMarked
final class HugePages {
  private static final Logger LOG = LoggerFactory.getLogger(HugePages.class);

  private static final int SIZE = 2 << 20;
  private static final int MADV_DONTNEED = 4;
  private static final int MADV_HUGEPAGE = 14;

  private HugePages() {}

  /** Zeroed memory that begins at a multiple of an alignment, which divides a huge page. */
  static MemorySegment allocate(Arena arena, int bytes, int alignment) {
    boolean isPossible =
        bytes >= SIZE
            && System.getProperty("os.name").equals("Linux")
            && HugePages.class.getModule().isNativeAccessEnabled();
    MemorySegment memory = arena.allocate(bytes, isPossible ? SIZE : alignment);
    if (isPossible) {
      advise(memory.asSlice(0, bytes & -SIZE));
    }
    return memory;
  }

  @SuppressWarnings("restricted")
  private static void advise(MemorySegment memory) {
    try {
      Linker linker = Linker.nativeLinker();
      MethodHandle madvise =
          linker.downcallHandle(
              linker.defaultLookup().findOrThrow("madvise"),
              FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT));
      // The arena has touched small pages to zero them. The next touch gets huge ones.
      if ((int) madvise.invokeExact(memory, memory.byteSize(), MADV_HUGEPAGE) != 0
          || (int) madvise.invokeExact(memory, memory.byteSize(), MADV_DONTNEED) != 0) {
        LOG.debug("The kernel gives no huge pages");
      }
    } catch (Throwable e) {
      LOG.debug("This runtime cannot ask for huge pages", e);
    }
    memory.fill((byte) 0);
  }
}
