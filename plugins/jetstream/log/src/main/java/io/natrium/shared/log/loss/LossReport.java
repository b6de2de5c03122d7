package io.natrium.shared.log.loss;

import io.natrium.shared.log.chunk.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the streams of a log have lost, by their numbers, because an encrypted store must not show
 * names. Whoever has locked the store writes {@code LOSSES}. An operator accepts it by a copy of
 * that file, which needs no lock and so works while the server runs. Thread: any.
 */
public final class LossReport {

  /** Names of its files, and of the others that a copy of the store needs for a repair. */
  public static final List<String> FILES =
      List.of("LOSSES", "LOSSES.accepted", MissingFiles.NAME, Purges.NAME);

  private static final class Losses {
    Map<Long, Sequences> messages = new TreeMap<>();

    /** The last known sequence of each stream that is lost as a whole. */
    Map<Long, Long> streams = new TreeMap<>();

    /** Identifies the latest loss of unknown extent, 0 if there was none. */
    long unknown;

    /** What no start has assessed yet. A repair would otherwise hide it. */
    final List<Damage> damage = new ArrayList<>();

    /** Reads a file. If it is damaged, only {@link #unknown} has a value. */
    static Losses read(CheckedFile file, long ifDamaged) throws IOException {
      Losses losses = new Losses();
      Optional<Bytes> content = file.read();
      if (content.isPresent()) {
        Bytes from = content.get();
        losses.messages = CheckedFile.getSequences(from);
        losses.streams = CheckedFile.getNumbers(from);
        losses.unknown = from.get();
        for (int left = from.getInt(); left > 0; left--) {
          losses.damage.add(Damage.read(from));
        }
      } else if (!file.isAbsent()) {
        losses.unknown = ifDamaged;
      }
      return losses;
    }

    Bytes bytes() {
      Bytes to = new Bytes();
      CheckedFile.putSequences(to, messages);
      CheckedFile.putNumbers(to, streams);
      to.put(unknown).put(damage.size());
      damage.forEach(each -> each.write(to));
      return to;
    }
  }

  private final Path shard;
  private final CheckedFile file;
  private final CheckedFile acceptance;
  private final Losses all;
  private final StreamNames names;
  private final Purges purges;
  private Losses accepted;

  /** Held while the file is written, which the log's thread must not wait for. */
  private final Object saving = new Object();

  private byte[] saved;

  /** Reads the report in the directory of a log. Blocks. */
  public LossReport(Path shard) throws IOException {
    this.shard = shard;
    names = new StreamNames(shard);
    purges = new Purges(shard);
    file = new CheckedFile(shard.resolve(FILES.get(0)));
    acceptance = new CheckedFile(shard.resolve(FILES.get(1)));
    all = Losses.read(file, -1);
    accepted = Losses.read(acceptance, 0);
    saved = all.bytes().toArray();
  }

  public Path shard() {
    return shard;
  }

  public StreamNames names() {
    return names;
  }

  public Purges purges() {
    return purges;
  }

  /** Keeps no names or subjects from now on, because the store is encrypted. */
  public void keepSecret() {
    names.keepSecret();
    purges.keepSecret();
  }

  public synchronized void add(Damage damage) {
    all.damage.add(damage);
  }

  /** What has yet to be assessed. */
  public synchronized List<Damage> damage() {
    return List.copyOf(all.damage);
  }

  public synchronized void assessed() {
    all.damage.clear();
  }

  public synchronized void addMessages(long stream, long from, long to) {
    all.messages.computeIfAbsent(stream, any -> new Sequences()).add(from, to);
  }

  public synchronized void addStream(long stream, long lastSequence) {
    all.streams.put(stream, lastSequence);
  }

  /** Adds a loss of unknown extent, which no earlier acceptance covers. */
  public synchronized void addUnknown() {
    all.unknown = Math.max(0, Math.max(all.unknown, accepted.unknown)) + 1;
  }

  /** Drops the {@link #problems}, with which a former release has already gone on. */
  public synchronized void excuseProblems() {
    all.streams.clear();
    all.unknown = 0;
  }

  /** Notes that a repair has brought back a stream, or messages of it. */
  public synchronized void repaired(long stream, Sequences messages) {
    all.streams.remove(stream);
    messages.forEach(all.messages.computeIfAbsent(stream, any -> new Sequences())::remove);
  }

  /** A copy of the lost sequences of a stream, accepted or not. */
  public synchronized Sequences messages(long stream) {
    Sequences copy = new Sequences();
    all.messages.getOrDefault(stream, new Sequences()).forEach(copy::add);
    return copy;
  }

  /** Those of them that are not accepted. */
  public synchronized Sequences openMessages(long stream) {
    Sequences open = messages(stream);
    accepted.messages.getOrDefault(stream, new Sequences()).forEach(open::remove);
    return open;
  }

  /** The last known sequence of each lost stream, accepted or not. */
  public synchronized Map<Long, Long> lostStreams() {
    return Map.copyOf(all.streams);
  }

  /** Whether an operator has accepted the loss of a whole stream. */
  public synchronized boolean isAccepted(long stream) {
    return accepted.streams.containsKey(stream);
  }

  /** The numbers of all streams that it names. No new stream may get one of them. */
  public synchronized Set<Long> streams() {
    Set<Long> numbers = new TreeSet<>(all.messages.keySet());
    numbers.addAll(all.streams.keySet());
    return numbers;
  }

  /** Whether a stream was still there after a loss, so that only a user can have deleted it. */
  public synchronized boolean hasOutlived(long stream) {
    return all.messages.containsKey(stream) && !all.streams.containsKey(stream);
  }

  /** Notes a stream for {@link #hasOutlived}. */
  public synchronized void addSurvivor(long stream) {
    all.messages.computeIfAbsent(stream, any -> new Sequences());
  }

  /** Whether no start has ever reported a loss. */
  public synchronized boolean isEmpty() {
    return all.unknown == 0 && all.messages.isEmpty() && all.streams.isEmpty();
  }

  /** Describes the losses that no stream can show, and that are not accepted. */
  public synchronized List<String> problems() {
    List<String> problems = new ArrayList<>();
    all.streams.forEach(
        (stream, last) -> {
          if (!last.equals(accepted.streams.get(stream))) {
            problems.add(names.describe(stream) + " with its sequences up to " + last);
          }
        });
    if (all.unknown != 0 && all.unknown != accepted.unknown) {
      problems.add("records of unknown extent");
    }
    return problems;
  }

  /** Puts the changes on stable storage. Blocks if there are any. */
  public void save() throws IOException {
    synchronized (saving) {
      Bytes content = content();
      if (!Arrays.equals(saved, content.toArray())) {
        file.write(content);
        saved = content.toArray();
      }
      purges.save();
      names.save();
    }
  }

  private synchronized Bytes content() {
    return all.bytes();
  }

  /** Accepts all that it has. Blocks. */
  public void accept() throws IOException {
    acceptance.write(content());
  }

  /** Reads what is accepted again, and returns whether that has changed. Blocks. */
  public boolean readAcceptance() throws IOException {
    if (isEmpty()) {
      return false;
    }
    Losses now = Losses.read(acceptance, 0);
    synchronized (this) {
      Losses before = accepted;
      accepted = now;
      return !Arrays.equals(before.bytes().toArray(), now.bytes().toArray());
    }
  }
}
