package io.natrium.jetstream;

/** Tells an embedding library what the choice of the default store goes by. Thread: any. */
public final class TestRun {

  private TestRun() {}

  /** Whether a test framework runs in this JVM. */
  public static boolean isActive() {
    return StoreLocation.isInTest();
  }
}
