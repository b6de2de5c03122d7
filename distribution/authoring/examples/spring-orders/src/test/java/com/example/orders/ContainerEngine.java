package com.example.orders;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.concurrent.TimeUnit;

/** Asks the program {@code docker}, since Testcontainers pulls an image before it answers. */
final class ContainerEngine {
  private ContainerEngine() {}

  static boolean hasImage() throws InterruptedException {
    ProcessBuilder inspect = new ProcessBuilder("docker", "image", "inspect", "natrium");
    try {
      Process docker = inspect.redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start();
      boolean found = docker.waitFor(30, TimeUnit.SECONDS) && docker.exitValue() == 0;
      docker.destroy();
      return found;
    } catch (IOException notInstalled) {
      return false;
    }
  }
}
