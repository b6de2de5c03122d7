package io.natrium.launcher.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/** The processor that a Java runtime for Linux is built for. */
enum Processor {
  AMD64("x86_64", "x86-64"),
  ARM64("aarch_64", "arm64"),
  /** One for which Natrium has no native libraries. */
  OTHER("another processor", "another processor");

  private static final byte[] ELF = {0x7f, 'E', 'L', 'F'};
  private static final int E_MACHINE = 18;

  private final String nettyName;
  private final String usualName;

  Processor(String nettyName, String usualName) {
    this.usualName = usualName;
    this.nettyName = nettyName;
  }

  String nettyName() {
    return nettyName;
  }

  String usualName() {
    return usualName;
  }

  /** Reads the ELF header of a runtime's launcher; empty if there is none. */
  static Optional<Processor> of(Path runtime) throws IOException {
    Path java = runtime.resolve("bin/java");
    if (!Files.exists(java)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(java)) {
      if (!Arrays.equals(ELF, in.readNBytes(ELF.length))) {
        return Optional.empty();
      }
      in.skipNBytes(E_MACHINE - ELF.length);
      return Optional.of(
          switch (in.read()) {
            case 62 -> AMD64;
            case 183 -> ARM64;
            default -> OTHER;
          });
    }
  }
}
