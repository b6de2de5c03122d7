package io.natrium.verify.architecture;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;

/** What Natrium ships: no test classes of any module. */
public final class ShippedCode implements ImportOption {

  @Override
  public boolean includes(Location location) {
    return !location.contains("/test-classes/")
        && !location.contains("-tests.jar")
        && !location.contains("/io/natrium/testkit/")
        && !location.contains("/io/natrium/verify/");
  }
}
