package io.natrium.chronicle;

import io.natrium.junit.contract.JournalContract;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** A class of the library that fails to initialize stays broken, but the journal must work. */
@Tag("slow")
class BrokenLibraryTest {

  /** Has its own copies of the plugin's classes, and none of the library. */
  private static final class WithoutLibrary extends ClassLoader {
    WithoutLibrary() {
      super(ChronicleJournals.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("net.openhft.")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("io.natrium.chronicle.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      return known == null ? findClass(name) : known;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        byte[] code = in.readAllBytes();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  private static JournalProvider journals(Executor loading, boolean beginsPlain) {
    try {
      return (JournalProvider)
          new WithoutLibrary()
              .loadClass(ChronicleJournals.class.getName())
              .getConstructor(Executor.class, boolean.class)
              .newInstance(loading, beginsPlain);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("The journal cannot be made", e);
    }
  }

  @Nested
  class WhenItIsLoadedAhead extends JournalContract {
    private final JournalProvider provider = journals(Runnable::run, true);

    @Override
    protected JournalProvider provider() {
      return provider;
    }
  }

  @Nested
  class WhenTheFirstBatchLoadsIt extends JournalContract {
    private final JournalProvider provider = journals(never -> {}, false);

    @Override
    protected JournalProvider provider() {
      return provider;
    }
  }
}
