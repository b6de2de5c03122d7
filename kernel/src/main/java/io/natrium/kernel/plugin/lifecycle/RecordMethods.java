package io.natrium.kernel.plugin.lifecycle;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.runtime.ObjectMethods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the JDK forget the records of plugins: for the {@code equals}, {@code hashCode} and {@code
 * toString} of records it remembers the last types that it made them for, which would keep the
 * classes of an unloaded plugin. It remembers types of the server and of plugins apart, so what
 * takes their places has a class loader of its own, one for the life of the server. Thread: any.
 */
final class RecordMethods {

  private static final Logger LOG = LoggerFactory.getLogger(RecordMethods.class);

  private static final class FillerLoader extends ClassLoader {

    static final Class<?> FILLER = new FillerLoader().define();

    FillerLoader() {
      super(null);
    }

    private Class<?> define() {
      String name = FillerRecord.class.getName();
      try (InputStream in =
          RecordMethods.class.getResourceAsStream(
              name.substring(name.lastIndexOf('.') + 1) + ".class")) {
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private RecordMethods() {}

  /** Puts types that stay in the places of those that are remembered; true if that worked. */
  static boolean forget() {
    try {
      Class<?> filler = FillerLoader.FILLER;
      Lookup lookup = MethodHandles.privateLookupIn(filler, MethodHandles.lookup());
      link(lookup, "equals", MethodType.methodType(boolean.class, filler, Object.class));
      link(lookup, "hashCode", MethodType.methodType(int.class, filler));
      link(lookup, "toString", MethodType.methodType(String.class, filler));
      return true;
    } catch (Throwable e) { // what the JDK declares; the classes are kept for longer then
      LOG.debug("The JDK does not forget the records of plugins", e);
      return false;
    }
  }

  private static void link(Lookup lookup, String name, MethodType type) throws Throwable {
    Class<?> filler = lookup.lookupClass();
    MethodHandle own = lookup.findGetter(filler, "own", filler);
    MethodHandle other = lookup.findGetter(filler, "other", String.class);
    ObjectMethods.bootstrap(lookup, name, type, filler, "own;other", own, other);
  }
}
