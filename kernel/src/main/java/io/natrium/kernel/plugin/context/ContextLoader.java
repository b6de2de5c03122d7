package io.natrium.kernel.plugin.context;

import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Makes the class loader of a third party's plugin the context class loader while its code runs on
 * the threads of others, because libraries find their providers through that. Thread: any.
 */
@NullMarked
public final class ContextLoader {

  /** For Natrium's own plugins, which need none. It leaves threads and objects as they are. */
  public static final ContextLoader NONE = new ContextLoader(null);

  private static final String SPI = "io.natrium.spi.";

  /** Weak, because closed registrations may be held for longer than the plugin's classes. */
  private final @Nullable WeakReference<ClassLoader> loader;

  private ContextLoader(@Nullable WeakReference<ClassLoader> loader) {
    this.loader = loader;
  }

  public static ContextLoader of(Class<?> entry, ClassLoader loader) {
    return KernelServices.isOwn(entry) ? NONE : new ContextLoader(new WeakReference<>(loader));
  }

  boolean isThirdParty() {
    return loader != null;
  }

  /** Begins a call, and returns the argument of {@link #leave}. Does not allocate. */
  @Nullable ClassLoader enter() {
    if (loader == null) {
      return null;
    }
    ClassLoader former = Thread.currentThread().getContextClassLoader();
    set(loader.get());
    return former;
  }

  void leave(@Nullable ClassLoader former) {
    if (loader != null) {
      set(former);
    }
  }

  private static void set(@Nullable ClassLoader context) {
    try {
      Thread.currentThread().setContextClassLoader(context);
    } catch (SecurityException fixed) { // as on the thread of a Cleaner
      LoggerFactory.getLogger(ContextLoader.class).trace("A thread keeps its class loader", fixed);
    }
  }

  <R> R call(Supplier<R> code) {
    ClassLoader former = enter();
    try {
      return code.get();
    } finally {
      leave(former);
    }
  }

  /** A stage for the plugin, whose dependent actions are callbacks too. */
  <T> CompletionStage<T> stage(CompletionStage<T> stage) {
    if (loader == null) {
      return stage;
    }
    CompletableFuture<T> own = new CompletableFuture<>();
    stage.whenComplete(
        (value, failure) ->
            call(() -> failure == null ? own.complete(value) : own.completeExceptionally(failure)));
    return own;
  }

  /**
   * Stands in for an object of the plugin, and for the objects of SPI types that it returns. Each
   * call allocates.
   */
  @SuppressWarnings("unchecked") // the proxy has the type
  <T> T proxy(Class<? super T> type, T target) {
    if (loader == null || !type.isInterface() || type.isSealed()) {
      return target;
    }
    Set<Class<?>> types = new LinkedHashSet<>(Set.of(type));
    for (Class<?> base = target.getClass(); base != null; base = base.getSuperclass()) {
      addSpiTypes(base, types);
    }
    return (T)
        Proxy.newProxyInstance(
            ContextLoader.class.getClassLoader(),
            types.toArray(Class<?>[]::new),
            new Calls(this, target));
  }

  private static void addSpiTypes(Class<?> type, Set<Class<?>> found) {
    for (Class<?> implemented : type.getInterfaces()) {
      if (isOfSpi(implemented) && !implemented.isSealed()) {
        found.add(implemented);
      }
      addSpiTypes(implemented, found);
    }
  }

  static boolean isOfSpi(Class<?> type) {
    return type.getName().startsWith(SPI);
  }

  /** The object that a proxy stands in for; any other object itself. */
  @SuppressWarnings("unchecked") // a proxy has only types of its target
  static <T> T original(T object) {
    return Proxy.isProxyClass(object.getClass())
            && Proxy.getInvocationHandler(object) instanceof Calls calls
        ? (T) calls.target
        : object;
  }

  /** Whether the plugin could cast an object to a type that only the object's own plugin has. */
  boolean knowsTypeOf(Object object) {
    return !KernelServices.isOwn(object.getClass())
        && knows(object.getClass(), object.getClass().getClassLoader());
  }

  private boolean knows(@Nullable Class<?> type, ClassLoader owner) {
    if (type == null || loader == null || type.getClassLoader() != owner || isOfSpi(type)) {
      return false;
    }
    try {
      return Class.forName(type.getName(), false, loader.get()) == type;
    } catch (ClassNotFoundException hidden) { // its supertypes may be exported
      return knows(type.getSuperclass(), owner)
          || Set.of(type.getInterfaces()).stream().anyMatch(each -> knows(each, owner));
    }
  }

  private record Calls(ContextLoader loader, Object target) implements InvocationHandler {

    @Override
    @SuppressWarnings("unchecked") // the method returns that type
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given)
        throws Throwable {
      for (int i = 0; given != null && i < given.length; i++) {
        Object argument = given[i];
        given[i] = argument == null ? null : original(argument);
      }
      ClassLoader former = loader.enter();
      try {
        Object result = method.invoke(target, given);
        Class<Object> type = (Class<Object>) method.getReturnType();
        return result != null && isOfSpi(type) && !KernelServices.isOwn(result.getClass())
            ? loader.proxy(type, original(result))
            : result;
      } catch (InvocationTargetException thrown) {
        throw thrown.getTargetException();
      } finally {
        loader.leave(former);
      }
    }
  }
}
