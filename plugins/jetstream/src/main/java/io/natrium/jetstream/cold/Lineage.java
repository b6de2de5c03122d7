package io.natrium.jetstream.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.Packed;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the objects of a stream are, and which manifests are its own. Each manifest is named after
 * a random mark that the stream has committed before. A copy of the stream, such as one from an old
 * backup, commits other marks, and only the one that has written the newest manifest owns the
 * objects. Immutable.
 *
 * @param prefix what the names of its objects begin with; empty before the first mark
 * @param archives all that it has used
 * @param generation of the last mark; 0 in a copy that was made as one
 * @param marks the last ones, oldest first
 */
public record Lineage(String prefix, List<String> archives, long generation, List<Long> marks) {
  /** That of a stream that has never used an archive. */
  public static final Lineage NONE = new Lineage("", List.of(), 0, List.of());

  /** What the names of manifests begin with, behind the prefix. */
  public static final String MANIFEST = "manifest-";

  private static final int MAX_MARKS = 64;

  /**
   * A takeover skips to the next multiple, behind any manifest that the former owner has in flight.
   */
  private static final long GENERATIONS_PER_OWNER = 1_000_000_000;

  private static final Pattern NAME = Pattern.compile(MANIFEST + "(0[0-8][0-9]{18})-[0-9a-f]{16}");

  /** What the names of all objects of an account begin with. */
  public static String prefixOf(String account) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(account.getBytes(UTF_8));
      return HexFormat.of().formatHex(hash, 0, 12) + "/";
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This JVM has no SHA-256", e);
    }
  }

  /** Draws the prefix for a stream. */
  public static String newPrefix(String account, RandomGenerator random) {
    return prefixOf(account) + new UUID(random.nextLong(), random.nextLong()) + "/";
  }

  /** Whether the stream has ever used an archive. */
  public boolean exists() {
    return !prefix.isEmpty();
  }

  /** With one more mark, unless it has it. The prefix counts only for the first. */
  public Lineage with(String firstPrefix, String archive, long mark) {
    if (marks.contains(mark)) {
      return this;
    }
    Set<String> used = new LinkedHashSet<>(archives);
    used.add(archive);
    List<Long> last = new ArrayList<>(marks.subList(marks.size() / MAX_MARKS, marks.size()));
    last.add(mark);
    return new Lineage(
        exists() ? prefix : firstPrefix, List.copyOf(used), generation + 1, List.copyOf(last));
  }

  /** The name of the manifest for the last mark, behind the prefix. */
  public String manifest() {
    return manifest(generation);
  }

  private String manifest(long of) {
    long mark = marks.get(marks.size() - 1 - (int) (generation - of));
    return String.format(Locale.ROOT, "%s%020d-%016x", MANIFEST, of, mark);
  }

  /** Whether a name behind the prefix is that of a manifest. */
  public static boolean isManifest(String name) {
    return NAME.matcher(name).matches();
  }

  /** Whether a name behind the prefix is that of a manifest for one of its marks. */
  public boolean hasMarkOf(String name) {
    long of = generationOf(name);
    return of <= generation && generation - of < marks.size() && manifest(of).equals(name);
  }

  private static long generationOf(String manifest) {
    Matcher parts = NAME.matcher(manifest);
    return parts.matches() ? Long.parseLong(parts.group(1)) : 0;
  }

  /** A number that grows with each takeover before a manifest. */
  public static long epochOf(String manifest) {
    return generationOf(manifest) / GENERATIONS_PER_OWNER;
  }

  /** That of a copy, which takes no manifest for its own. */
  public Lineage disowned() {
    return new Lineage(prefix, archives, 0, List.of());
  }

  /** Whether it is {@link #disowned}. */
  public boolean isDisowned() {
    return marks.isEmpty() && !archives.isEmpty();
  }

  /** That of a new owner, whose first manifest supersedes the newest one. */
  public Lineage takingOver(String newest, long mark) {
    long epoch = Math.max(epochOf(newest), generation / GENERATIONS_PER_OWNER) + 1;
    return new Lineage(prefix, archives, epoch * GENERATIONS_PER_OWNER, List.of(mark));
  }

  /** With the mark for the last manifest of a deleted stream, which is the same on all replicas. */
  public Lineage ended() {
    return with(prefix, archives.get(0), ~marks.get(marks.size() - 1));
  }

  /** Writes it. */
  public void write(Packed to) {
    to.putText(prefix);
    to.put(archives.size());
    archives.forEach(to::putText);
    to.put(generation);
    to.put(marks.size());
    marks.forEach(to::put);
  }

  /** Reads what {@link #write} wrote. */
  public static Lineage read(Packed from) {
    String prefix = from.getText();
    List<String> archives = new ArrayList<>();
    for (long left = from.get(); left > 0 && from.hasMore(); left--) {
      archives.add(from.getText());
    }
    long generation = from.get();
    List<Long> marks = new ArrayList<>();
    for (int left = from.getCount(MAX_MARKS); left > 0; left--) {
      marks.add(from.get());
    }
    return new Lineage(prefix, List.copyOf(archives), generation, List.copyOf(marks));
  }
}
