package io.natrium.kernel.plugin.pf4j;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * Deregisters the JDBC drivers of the class loader that has defined this class. {@code
 * DriverManager} hides a driver from callers that cannot see its class, so each plugin's loader
 * defines a copy. It uses reflection because a runtime may lack {@code java.sql}. Thread: the
 * plugin's control thread.
 */
public final class JdbcRelease implements Callable<List<Object>> {

  /** Returns those that it has deregistered. */
  @Override
  public List<Object> call() throws ReflectiveOperationException {
    Class<?> registry = Class.forName("java.sql.DriverManager");

    // Not getDrivers: called through reflection, JDK 25 returns a list from its private overload.
    Method drivers = registry.getMethod("drivers");
    // Listing initializes this loader's namesakes of other loaders' drivers, which then register.
    drivers.invoke(null);
    List<Object> released = new ArrayList<>();
    for (Object driver : ((Stream<?>) drivers.invoke(null)).toList()) {
      if (driver.getClass().getClassLoader() == JdbcRelease.class.getClassLoader()) {
        registry
            .getMethod("deregisterDriver", Class.forName("java.sql.Driver"))
            .invoke(null, driver);
        released.add(driver);
      }
    }
    return released;
  }
}
