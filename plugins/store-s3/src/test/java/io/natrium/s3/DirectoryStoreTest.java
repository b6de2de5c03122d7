package io.natrium.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.contract.ArchiveStoreContract;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreTest extends ArchiveStoreContract {
  private final Stores stores = new Stores();
  @TempDir private Path root;

  @AfterEach
  void close() {
    stores.close();
  }

  @Override
  protected ArchiveStore store() throws IOException {
    return stores.open("directory=" + root);
  }

  @Override
  protected ArchiveStore absentStore() throws IOException {
    return stores.open("directory=" + root.resolve("unmounted"));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX modes")
  void keepsOthersFromItsOwnFoldersOnly() throws Exception {
    Path former = Files.createDirectory(root.resolve("0".repeat(24)));
    Path foreign = Files.createDirectory(root.resolve("photos"));
    for (Path folder : List.of(root, former, foreign)) {
      Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    DirectoryStore store = (DirectoryStore) store();
    store.restrict().toCompletableFuture().get();
    store.put("a/b", new byte[1]).toCompletableFuture().get();
    List<String> modes = new ArrayList<>();
    for (Path path : List.of(root, foreign, former, root.resolve("a"), root.resolve("a/b"))) {
      modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }
    assertEquals(List.of("rwxr-xr-x", "rwxr-xr-x", "rwxr-x---", "rwx------", "rw-------"), modes);
  }

  @Test
  @DisabledOnOs(
      value = OS.WINDOWS,
      disabledReason = "Windows has no file keys, which tell a mount point from the mount")
  void refusesABareMountPointUntilTheVolumeIsBack() throws Exception {
    Path mount = Files.createDirectory(root.resolve("mount"));
    ArchiveStore store = stores.open("directory=" + mount);
    store.put("a/b", new byte[1]).toCompletableFuture().get();
    Path volume = Files.move(mount, root.resolve("volume"));
    Files.createDirectory(mount);
    for (var request :
        List.of(
            store.put("a/c", new byte[1]),
            store.get("a/b", 0, 1),
            store.list("", ""),
            store.delete("a/b"))) {
      assertThrows(ExecutionException.class, request.toCompletableFuture()::get);
    }
    Files.move(volume.resolve("a"), mount.resolve("a"));
    assertTrue(store.get("a/b", 0, 1).toCompletableFuture().get().isPresent());
  }

  @Test
  void rejectsNamesThatLeaveItsDirectory() throws Exception {
    ArchiveStore inner = stores.open("directory=" + Files.createDirectory(root.resolve("inner")));
    for (String name : List.of("../x", root.resolve("x").toString(), "a//b", ".x", "")) {
      assertThrows(
          ExecutionException.class, () -> inner.put(name, new byte[1]).toCompletableFuture().get());
    }
    assertFalse(Files.exists(root.resolve("x")));
  }

  @Test
  void deletesTheDraftsOfACrashAndEmptyFolders() throws Exception {
    store().put("a/b/c", new byte[1]).toCompletableFuture().get();
    Path draft = Files.write(root.resolve("a/b/.draft-1"), new byte[1]);
    assertEquals(1, store().list("", "").toCompletableFuture().get().items().size());
    assertTrue(Files.exists(draft));
    Files.setLastModifiedTime(draft, FileTime.fromMillis(0));
    store().list("a/b/", "").toCompletableFuture().get();
    store().delete("a/b/c").toCompletableFuture().get();
    assertFalse(Files.exists(root.resolve("a")));
  }
}
