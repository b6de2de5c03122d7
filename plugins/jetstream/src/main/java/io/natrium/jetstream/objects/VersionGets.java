package io.natrium.jetstream.objects;

import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Answers a get of the description of {@code NAME@versions} or {@code NAME@version=N}, which is not
 * stored. It needs no configuration, so mirrors and sealed buckets answer too. Thread: the shard.
 */
public final class VersionGets {

  private static final String PREFIX = "$O.";
  private static final String EMPTY_DIGEST = "SHA-256=47DEQpj8HBSa-_TImW-5JCeuQeRkm5NMpJWZG3hSuFU=";

  /** Of a fixed width and first in a line, because the CLI sorts the lines as text. */
  private static final DateTimeFormatter TIME =
      new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

  private VersionGets() {}

  /**
   * Makes the last message of a subject that has none.
   *
   * @throws io.natrium.jetstream.config.ApiException if a message cannot be read at the moment
   */
  public static Lookup last(StreamMessages messages, String subject, Waiter waiter, Record into) {
    int end = subject.startsWith(PREFIX) ? subject.indexOf('.', PREFIX.length()) : -1;
    if (end < 0 || !Subjects.isValidLiteral(subject)) {
      return Lookup.ABSENT;
    }
    Bucket bucket = new Bucket(subject.substring(PREFIX.length(), end), messages);
    String token = bucket.objectIn(subject);
    VersionName name = token == null ? null : VersionName.parse(token);
    if (name == null) {
      return Lookup.ABSENT;
    }

    return switch (name.kind()) {
      case LIST -> list(bucket, name, subject, waiter, into);
      case VERSION -> version(bucket, name, subject, waiter, into);
      case RESTORE -> Lookup.ABSENT;
    };
  }

  /** The subjects that a get of the last message of a subject reveals: itself, and an object's. */
  public static List<String> subjectsRead(String subject) {
    int token = subject.lastIndexOf('.') + 1;
    String last = subject.substring(token);
    VersionName name =
        subject.startsWith(PREFIX) && VersionName.isEncoded(last) ? VersionName.parse(last) : null;
    return name == null
        ? List.of(subject)
        : List.of(subject, subject.substring(0, token) + name.object());
  }

  private static Lookup version(
      Bucket bucket, VersionName name, String subject, Waiter waiter, Record into) {
    Version version =
        new History(bucket.versions(name.object()), null, null).withNumber(name.number());
    if (version == null) {
      return Lookup.ABSENT;
    }
    Lookup read = bucket.read(version, into, waiter);
    if (read != Lookup.FOUND) {
      return read;
    }
    Description said = Description.parse(into.message().payload());
    return said == null
        ? Lookup.ABSENT
        : answer(version, subject, said.as(bucket.name(), name.text(), version.time()), into);
  }

  /** An empty object with a line for each version in its headers, which every client shows. */
  private static Lookup list(
      Bucket bucket, VersionName name, String subject, Waiter waiter, Record into) {
    History history = bucket.history(name.object(), waiter);
    if (history == null) {
      return Lookup.PENDING;
    }
    List<Version> whole = history.versions().stream().filter(bucket::isWhole).toList();
    if (whole.isEmpty()) {
      return Lookup.ABSENT;
    }
    List<String> lines = new ArrayList<>();
    for (Version each : whole) {
      String time = TIME.format(Instant.ofEpochSecond(0, each.time()));
      String state = each.equals(history.current()) ? " current" : " former";
      lines.add(time + " version=" + each.number() + " size=" + each.size() + state);
    }
    Version newest = whole.get(whole.size() - 1);
    JsonOut out = new JsonOut().beginObject().name("name").value(name.text());
    out.name("description").value("The versions of the object, oldest first");
    out.name("headers").beginObject().name("Version").values(lines).endObject();
    out.name("bucket").value(bucket.name()).name("nuid").value("versions");
    out.name("size").value(0).name("chunks").value(0).name("digest").value(EMPTY_DIGEST);
    out.name("mtime").value(Instant.ofEpochSecond(0, newest.time()).toString());
    return answer(newest, subject, out.endObject().bytes(), into);
  }

  private static Lookup answer(Version version, String subject, byte[] json, Record into) {
    into.set(RecordType.MESSAGE, 0, version.number(), version.time());
    into.with(Message.of(subject, null, null, json));
    return Lookup.FOUND;
  }
}
