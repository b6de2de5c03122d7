package io.natrium.auth.jwt;

import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of a resolver's directory. nats-server has the same {@code <account>.jwt} and {@code
 * <account>.jwt.deleted}, and ignores what is in the folder {@code .deleted}. Stateless.
 */
record ClaimFiles(Path directory) {

  private static final Logger LOG = LoggerFactory.getLogger(ClaimFiles.class);
  private static final String JWT = ".jwt";
  private static final String DELETED = ".jwt.deleted";
  private static final String REQUEST = ".request";

  /** Enough to see that a token is too long, at four bytes a character. */
  private static final int MAX_FILE_BYTES = 4 * (SignedToken.LONGEST + 2);

  /** Creates the directory, or takes the rights of others from the files in it. */
  void prepare() throws IOException {
    PrivateFiles.createDirectories(directory);
    PrivateFiles.restrict(directory, name -> name.equals(".deleted") || name.contains(JWT));
  }

  Path jwt(String account) {
    return directory.resolve(account + JWT);
  }

  /** The delete request. A hard delete leaves no file beside the JWTs. */
  Path deletion(String account, boolean hard) {
    return hard ? folder().resolve(account + REQUEST) : directory.resolve(account + DELETED);
  }

  /** The JWT that an account had when it was deleted, for an operator who has no other copy. */
  Path lastJwt(String account) {
    return folder().resolve(account + ".last");
  }

  private Path folder() {
    return directory.resolve(".deleted");
  }

  /** The accounts that have a JWT, in order. */
  List<String> accounts() throws IOException {
    return list(directory, JWT);
  }

  Set<String> deletedAccounts() throws IOException {
    Set<String> accounts = new TreeSet<>(list(directory, DELETED));
    accounts.addAll(list(folder(), REQUEST));
    return accounts;
  }

  private static List<String> list(Path folder, String extension) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(extension))
          .map(name -> name.substring(0, name.length() - extension.length()))
          .filter(key -> PublicNkey.isValid(key, PublicNkey.Kind.ACCOUNT))
          .sorted()
          .toList();
    }
  }

  /** Looks in both places, since {@code hard_delete} may have been changed. */
  Optional<String> readDeletion(String account) throws IOException {
    Optional<String> hard = read(deletion(account, true));
    return hard.isPresent() ? hard : read(deletion(account, false));
  }

  /** What a file holds. Damage shows when the token is checked, and concerns that account alone. */
  static Optional<String> read(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      TextFile decoded = TextFile.of(in.readNBytes(MAX_FILE_BYTES));
      decoded.warning().ifPresent(warning -> LOG.warn("{}: {}", file, warning));
      return Optional.of(TokenText.of(TextFile.unescape(decoded.text())))
          .filter(text -> !text.isEmpty());
    }
  }

  /**
   * Writes beside the file and renames, so that no reader finds half of it. Returns after fsync.
   */
  void write(Path file, String token) throws IOException {
    if (!Files.isDirectory(file.getParent())) {
      PrivateFiles.createDirectory(file.getParent());
      SegmentFiles.forceDirectory(directory);
    }
    Path next = file.resolveSibling(file.getFileName() + ".new");
    PrivateFiles.write(next, token.getBytes(StandardCharsets.UTF_8));
    try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
      channel.force(false);
    }
    try {
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (AtomicMoveNotSupportedException onThisFileSystem) {
      Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    }
    SegmentFiles.forceDirectory(file.getParent());
  }

  /** Removes a file, if it exists. Returns after fsync. */
  static void remove(Path file) throws IOException {
    if (Files.deleteIfExists(file)) {
      SegmentFiles.forceDirectory(file.getParent());
    }
  }
}
