package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.SignedToken;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory with a file for the token of each account, named as nats-server names them. Thread:
 * any that may read and write files, one at a time.
 */
final class TokenDirectory {

  private static final Logger LOG = LoggerFactory.getLogger(TokenDirectory.class);
  private static final String EXTENSION = ".jwt";
  private static final int DIGEST = 32;

  /** Enough to see that a token is too long, at four bytes a character. */
  private static final int MAX_FILE_BYTES = 4 * (SignedToken.LONGEST + 2);

  /** What is known of a file. */
  private record Held(byte[] digest, Instant used) {}

  private final ResolverOptions.Directory options;

  /** The accounts whose tokens are there, the least recently used first. */
  private final Map<String, Held> held = new LinkedHashMap<>(16, 0.75f, true);

  private final byte[] sum = new byte[DIGEST];

  /** Opens the directory and reads what is in it; creates it if it is not there. */
  TokenDirectory(ResolverOptions.Directory options) throws IOException {
    this.options = options;
    Files.createDirectories(options.directory());
    read();
  }

  /** Reads the directory again; gives the accounts whose tokens were changed by others. */
  synchronized List<String> read() throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(options.directory())) {
      files =
          all.filter(file -> account(file).isPresent() && Files.isRegularFile(file))
              .sorted()
              .toList();
    }
    List<String> changed = new ArrayList<>();
    for (Path file : files) {
      String account = account(file).orElseThrow();
      byte[] digest = digest(text(file));
      Held former = held.get(account);
      if (former == null || !MessageDigest.isEqual(former.digest, digest)) {
        note(account, digest);
        changed.add(account);
      }
    }
    return changed;
  }

  /** What a file holds. Damage shows when the token is checked, and concerns that account alone. */
  private static String text(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      TextFile decoded = TextFile.of(in.readNBytes(MAX_FILE_BYTES));
      decoded.warning().ifPresent(warning -> LOG.warn("{}: {}", file, warning));
      return TokenText.of(TextFile.unescape(decoded.text()));
    }
  }

  private static Optional<String> account(Path file) {
    String name = file.getFileName().toString();
    return name.endsWith(EXTENSION)
        ? Optional.of(name.substring(0, name.length() - EXTENSION.length()))
            .filter(key -> PublicNkey.isValid(key, PublicNkey.Kind.ACCOUNT))
        : Optional.empty();
  }

  private Path file(String account) {
    return options.directory().resolve(account + EXTENSION);
  }

  /** The accounts whose tokens are there, in order. */
  synchronized List<String> accounts() {
    return List.copyOf(new TreeSet<>(held.keySet()));
  }

  /** The token of an account, empty if there is none. */
  synchronized Optional<String> load(String account) throws IOException {
    if (!PublicNkey.isValid(account, PublicNkey.Kind.ACCOUNT)) {
      return Optional.empty();
    }
    Held known = held.get(account);
    boolean tooOld =
        known != null && !options.lifetime().isZero() && isBefore(known.used, options.lifetime());
    if (tooOld || !Files.isRegularFile(file(account))) {
      remove(account, true);
      return Optional.empty();
    }
    String token = text(file(account));
    note(account, known == null ? digest(token) : known.digest);
    return Optional.of(token).filter(text -> !text.isEmpty());
  }

  private static boolean isBefore(Instant used, Duration lifetime) {
    return used.plus(lifetime).isBefore(Instant.now());
  }

  /**
   * Keeps a token. It is on the disk when this returns.
   *
   * @return whether it differs from what was there
   * @throws IOException if it cannot be written, or there is no room for another account
   */
  synchronized boolean save(String account, String token) throws IOException {
    if (!PublicNkey.isValid(account, PublicNkey.Kind.ACCOUNT)) {
      throw new IOException("invalid public key");
    }
    if (load(account).filter(token::equals).isPresent()) {
      return false;
    }
    if (!held.containsKey(account) && options.limit() > 0 && held.size() >= options.limit()) {
      makeRoom();
    }
    write(file(account), token.getBytes(UTF_8));
    note(account, digest(token));
    SegmentFiles.forceDirectory(options.directory());
    return true;
  }

  private void makeRoom() throws IOException {
    if (options.full()) {
      throw new IOException("jwt store is full");
    }
    remove(held.keySet().iterator().next(), true);
  }

  /** Writes beside the file and renames, so that no reader finds half of it. */
  private static void write(Path file, byte[] bytes) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.write(next, bytes);
    try (FileChannel channel = FileChannel.open(next, StandardOpenOption.WRITE)) {
      channel.force(false);
    }
    try {
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (AtomicMoveNotSupportedException onThisFileSystem) {
      Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private void note(String account, byte[] digest) {
    Held former = held.put(account, new Held(digest, Instant.now()));
    if (former != null) {
      add(former.digest);
    }
    add(digest);
  }

  private void add(byte[] digest) {
    for (int i = 0; i < DIGEST; i++) {
      sum[i] ^= digest[i];
    }
  }

  /** Removes the token of an account; true if there was one. */
  synchronized boolean delete(String account) throws IOException {
    boolean removed = remove(account, options.hardDelete() || !Files.exists(file(account)));
    SegmentFiles.forceDirectory(options.directory());
    return removed;
  }

  private boolean remove(String account, boolean entirely) throws IOException {
    Held former = held.remove(account);
    if (former == null) {
      return false;
    }
    add(former.digest);
    if (entirely) {
      Files.deleteIfExists(file(account));
    } else {
      Path renamed = options.directory().resolve(account + EXTENSION + ".deleted");
      Files.move(file(account), renamed, StandardCopyOption.REPLACE_EXISTING);
    }
    return true;
  }

  /** Tells whether two directories hold the same: all digests, exclusively or'ed. */
  synchronized byte[] sum() {
    return sum.clone();
  }

  private static byte[] digest(String token) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }
}
