package io.natrium.launcher.os;

import io.natrium.kernel.Ports;
import io.natrium.spi.json.JsonOut;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** The pid file and the ports file. New files appear whole: written aside, then renamed. */
public final class ProcessFiles {
  private final long pid = ProcessHandle.current().pid();
  private final String program;
  private Path portsFile;

  public ProcessFiles(String program) {
    this.program = program;
  }

  /** Writes the process id. */
  public void writePid(String file) throws IOException {
    Path path = Path.of(file);
    if (!Files.isWritable(path)) {
      write(path, Long.toString(pid));
      return;
    }
    // It may be a link, a mount, or prepared for this user in a folder of root.
    try {
      Files.writeString(path, Long.toString(pid));
    } catch (IOException e) {
      throw new IOException(FileFailure.describe(file, e), e);
    }
  }

  /** Writes {@code PROGRAM_PID.ports} into the folder. */
  public synchronized void writePorts(String directory, Ports ports) throws IOException {
    Path file = portsFile(directory);
    write(file, json(ports));
    portsFile = file;
  }

  /** The ports file of this process in that folder, whether or not it is there. */
  public Path portsFile(String directory) {
    return Path.of(directory).resolve(program + "_" + pid + ".ports");
  }

  /** Removes the ports file, if one was written. */
  public synchronized void removePorts() throws IOException {
    if (portsFile != null) {
      Path file = portsFile;
      portsFile = null;
      Files.deleteIfExists(file);
    }
  }

  private static String json(Ports ports) {
    JsonOut out = new JsonOut().beginObject().optional("nats", ports.nats());
    for (String kind : List.of("monitoring", "cluster", "websocket")) {
      out.optional(kind, ports.of(kind));
    }
    return out.endObject().text();
  }

  private void write(Path file, String content) throws IOException {
    Path aside = file.resolveSibling("." + file.getFileName() + "." + pid + ".tmp");
    try {
      Files.writeString(aside, content);
      Files.move(aside, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(aside);
      // in which the file stands that the user named, not the one aside
      throw new IOException(FileFailure.describe(file.toString(), e), e);
    }
  }
}
