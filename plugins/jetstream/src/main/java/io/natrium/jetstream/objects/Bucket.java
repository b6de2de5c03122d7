package io.natrium.jetstream.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.SubjectPattern;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the objects and versions of a bucket among the messages of its stream. Owner: the shard.
 */
final class Bucket {

  private final String name;
  private final String chunkPrefix;
  private final String metaPrefix;
  private final String versionPrefix;
  private final StreamMessages messages;
  private final SubjectIndex subjects;

  Bucket(String name, StreamMessages messages) {
    this.name = name;
    this.messages = messages;
    subjects = messages.subjects();
    chunkPrefix = "$O." + name + ".C.";
    metaPrefix = "$O." + name + ".M.";
    versionPrefix = "$O." + name + ".V.";
  }

  String name() {
    return name;
  }

  StreamMessages messages() {
    return messages;
  }

  String chunkSubject(String nuid) {
    return chunkPrefix + nuid;
  }

  String metaSubject(String object) {
    return metaPrefix + object;
  }

  String subject(Version version) {
    return versionPrefix + version.tokens();
  }

  /** The NUID in a literal chunk subject; null for another subject. */
  @Nullable String nuidIn(String subject) {
    String rest = subject.startsWith(chunkPrefix) ? subject.substring(chunkPrefix.length()) : ".";
    return rest.isEmpty() || rest.contains(".") || rest.equals("*") || rest.equals(">")
        ? null
        : rest;
  }

  /** The encoded name in a meta subject; null for another subject. */
  @Nullable String objectIn(String subject) {
    String rest = subject.startsWith(metaPrefix) ? subject.substring(metaPrefix.length()) : "";
    return VersionName.isEncoded(rest) ? rest : null;
  }

  /** The version with a subject number in use; null for another subject. */
  @Nullable Version versionAt(int number) {
    String subject = new String(subjects.subject(number), UTF_8);
    return subject.startsWith(versionPrefix)
        ? Version.parse(subject.substring(versionPrefix.length()))
        : null;
  }

  /** The number of a literal subject, or {@link SubjectIndex#NONE}. */
  int find(String subject) {
    byte[] bytes = subject.getBytes(UTF_8);
    return subjects.find(bytes, 0, bytes.length);
  }

  /** The last message of a literal subject that is in effect, 0 for none. */
  long last(String subject) {
    int number = find(subject);
    return number == SubjectIndex.NONE ? 0 : subjects.last(number);
  }

  /** The last message of any version, in effect or in flight; 0 for none. */
  long lastVersion() {
    return messages.queries().latest(versionPrefix + ">");
  }

  boolean isInFlight(String object) {
    int number = find(metaSubject(object));
    return number != SubjectIndex.NONE && subjects.flights(number) > 0;
  }

  /** How many chunks have a NUID, with those in flight. */
  long chunks(String nuid) {
    int number = find(chunkSubject(nuid));
    return number == SubjectIndex.NONE
        ? 0
        : (long) subjects.count(number) + subjects.flights(number);
  }

  /** False if {@code max_age}, a purge or damage has taken chunks of it. */
  boolean isWhole(Version version) {
    return chunks(version.nuid()) == version.chunks();
  }

  /** How many versions have this content, with those in flight. A rename shares it. */
  int references(String nuid) {
    int[] count = {0};
    subjects.forEach(pattern("*.*.*.*.*." + nuid), number -> count[0]++);
    return count[0];
  }

  /** The versions of an object that are in effect, oldest first. */
  List<Version> versions(String object) {
    List<Integer> numbers = new ArrayList<>();
    subjects.forEach(pattern(object + ".>"), numbers::add);
    TreeMap<Long, Version> bySequence = new TreeMap<>();
    for (int number : numbers) {
      Version version = subjects.has(number) ? versionAt(number) : null;
      if (version != null) {
        bySequence.put(subjects.last(number), version);
      }
    }
    // A mirror still has the messages that later ones of the same version have replaced.
    Set<Long> seen = new HashSet<>();
    bySequence.descendingMap().values().removeIf(each -> !seen.add(each.number()));
    return List.copyOf(bySequence.values());
  }

  /** The filter for the versions of an object, or of all with {@code *}. */
  String versionsFilter(String object) {
    return versionPrefix + object + ".>";
  }

  private SubjectPattern pattern(String tokens) {
    return new SubjectPattern((versionPrefix + tokens).getBytes(UTF_8));
  }

  /**
   * The history of an object.
   *
   * @return null if a read is pending
   * @throws io.natrium.jetstream.config.ApiException if the description cannot be read at the
   *     moment
   */
  @Nullable History history(String object, Waiter waiter) {
    List<Version> versions = versions(object);
    History withoutCurrent = new History(versions, null, null);
    long sequence = last(metaSubject(object));
    Version current = withoutCurrent.withNumber(sequence);
    if (sequence == 0 || current != null) {
      return new History(versions, current, null);
    }
    Record record = new Record();
    Lookup read = read(sequence, record, waiter);
    if (read == Lookup.PENDING) {
      return null;
    }
    History.Copy live = read == Lookup.FOUND ? live(record) : null;
    if (live == null) {
      return withoutCurrent;
    }
    current = withoutCurrent.withNuid(live.version().nuid());
    return new History(versions, current, current == null ? live : null);
  }

  /** The object that a description stands for; null if it has no content. */
  History.@Nullable Copy live(Record record) {
    String object = objectIn(record.message().subject());
    Description said = Description.parse(record.message().payload());
    return object == null || said == null || !said.hasContent()
        ? null
        : new History.Copy(said.version(object, record.sequence(), record.time()), said.json());
  }

  /** Reads a message, or throws an {@code ApiException} if that is not possible at the moment. */
  Lookup read(long sequence, Record into, Waiter waiter) {
    return messages.queries().read(sequence, into, waiter).orFail(sequence);
  }

  /** Reads the description of a version likewise. It is absent if a chunk is gone. */
  Lookup read(Version version, Record into, Waiter waiter) {
    return isWhole(version) ? read(last(subject(version)), into, waiter) : Lookup.ABSENT;
  }
}
