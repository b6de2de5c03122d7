package io.natrium.spi.compat;

/** A method of an SPI 0.1 interface, and which classes implement it. Thread: any. */
final class FormerCallback extends ClassValue<Boolean> {

  private final Class<?> owner;
  private final String name;
  private final Class<?>[] parameters;

  FormerCallback(Class<?> owner, String name, Class<?>... parameters) {
    this.owner = owner;
    this.name = name;
    this.parameters = parameters;
  }

  boolean isImplementedBy(Object target) {
    return get(target.getClass());
  }

  /** For a method that every class has to implement in one of its two forms. */
  void requireOf(Object target) {
    if (!isImplementedBy(target)) {
      throw new AbstractMethodError(
          target.getClass().getName()
              + " does not implement "
              + owner.getSimpleName()
              + '.'
              + name);
    }
  }

  @Override
  protected Boolean computeValue(Class<?> type) {
    try {
      return type.getMethod(name, parameters).getDeclaringClass() != owner;
    } catch (NoSuchMethodException impossible) {
      throw new IllegalStateException(owner + " has lost " + name, impossible);
    }
  }
}
