package io.natrium.jetstream.objects;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.messages.VersionCounts;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides on a description that a client publishes: a put, a delete, a link, an update, or a
 * request by a {@link VersionName}. A refusal is thrown, before anything is written. Owner: the
 * shard.
 */
final class Puts {

  private static final byte[] ROLLUP = "NATS/1.0\r\nNats-Rollup: sub\r\n\r\n".getBytes(US_ASCII);

  /**
   * Bytes by which a delete marker may exceed the description that it replaces in a full bucket.
   */
  private static final int MARKER_SLACK = 256;

  /** A publish, and where its record and its answer go. Borrowed for the call. */
  record Publish(Message message, PublishHeaders headers, long now, Record into, Answer answer) {}

  private final Bucket bucket;
  private final VersionLog log;
  private final Publishing publishing;

  /** The NUIDs of the chunks that requests are purging, once for each request. */
  private final List<String> purging = new ArrayList<>();

  private long kept;
  private long restored;
  private long refused;

  Puts(Bucket bucket, VersionLog log, Publishing publishing) {
    this.bucket = bucket;
    this.log = log;
    this.publishing = publishing;
  }

  VersionCounts counts(int limit) {
    return new VersionCounts(Math.max(0, limit), kept, log.removed(), restored, refused);
  }

  void purgeBegins(String nuid) {
    purging.add(nuid);
  }

  void purgeEnds(String nuid) {
    purging.remove(nuid);
  }

  private static void refuse(boolean isWrong, String reason) {
    ErrorCode.STREAM_STORE_FAILED.when(isWrong, reason);
  }

  /**
   * Decides.
   *
   * @param token the encoded name in the subject
   * @param limit former versions to keep; if negative, no more are kept and none is removed
   */
  Outcome decide(String token, int limit, Publish publish) {
    if (publishing.isDuplicate(publish.headers(), publish.now(), publish.answer())) {
      return Outcome.ANSWER;
    }
    Description said = Description.parse(publish.message().payload());
    if (said == null) {
      throw ErrorCode.STREAM_STORE_FAILED.exception("invalid object description");
    }
    VersionName name = reserved(token, limit);
    String object = name == null ? token : name.object();
    History history = log.isBusy(object) ? null : bucket.history(object, waiter());
    if (history == null) {
      return Outcome.WAIT;
    }
    if (name == null) {
      Lookup replaced = replacedByMarker(object, history, said, publish);
      return replaced == Lookup.PENDING
          ? Outcome.WAIT
          : put(object, history, said, limit, replaced == Lookup.FOUND, publish);
    }
    if (name.kind() == VersionName.Kind.RESTORE) {
      refuse(said.chunks() > 0 || said.isDeleted(), "to restore a version, put an empty object");
      return restore(name, history, limit, publish);
    }
    refuse(!said.isDeleted(), "object names that end in @versions or @version=N are reserved");
    return delete(name, history, publish);
  }

  /** An object that had such a name before the bucket had versions stays an ordinary object. */
  private @Nullable VersionName reserved(String token, int limit) {
    VersionName name = VersionName.parse(token);
    return name == null
            || bucket.last(bucket.metaSubject(token)) != 0
            || bucket.isInFlight(token)
            || limit <= 0 && bucket.versions(name.object()).isEmpty()
        ? null
        : name;
  }

  private Waiter waiter() {
    return publishing.check().reads().waiter();
  }

  /**
   * Looks for a description that a delete marker of about its size replaces. Such a delete has to
   * work in a full bucket, where nothing else can free the chunks.
   */
  private Lookup replacedByMarker(
      String object, History history, Description said, Publish publish) {
    if (!said.isDeleted()
        || !publish.headers().rollsUpSubject()
        || (history.current() == null && history.unversioned() == null)) {
      return Lookup.ABSENT;
    }
    MessageIndex.Entry entry = new MessageIndex.Entry();
    Lookup result =
        bucket.messages().queries().find(bucket.last(bucket.metaSubject(object)), entry, waiter());
    return result == Lookup.FOUND
        ? Lookup.of(bucket.messages().size(publish.message()) <= (long) entry.size + MARKER_SLACK)
        : result;
  }

  private Outcome delete(VersionName name, History history, Publish publish) {
    List<Version> leaving = history.former();
    if (name.kind() == VersionName.Kind.VERSION) {
      Version version = history.withNumber(name.number());
      refuse(
          version != null && version.equals(history.current()),
          "this version is current; delete or replace the object first");
      leaving = version == null ? List.of() : List.of(version);
    }
    if (log.isContested(leaving)) {
      return Outcome.WAIT;
    }
    leaving.forEach(each -> log.remove(each, publish.now()));
    publish.answer().stored(publishing.skip(publish.headers(), publish.now(), publish.into()));
    log.changed(name.object());
    return Outcome.STORE;
  }

  private Outcome restore(VersionName name, History history, int limit, Publish asked) {
    Version version = history.withNumber(name.number());
    Record record = new Record();
    Lookup read = version == null ? Lookup.ABSENT : bucket.read(version, record, waiter());
    if (read == Lookup.PENDING) {
      return Outcome.WAIT;
    }
    Description stored =
        read == Lookup.FOUND ? Description.parse(record.message().payload()) : null;
    Description said =
        stored == null
            ? null
            : Description.parse(stored.as(bucket.name(), name.objectText(), publishing.date()));
    if (said == null) {
      throw ErrorCode.STREAM_STORE_FAILED.exception("the object has no version " + name.number());
    }
    String id = asked.headers().text(PublishHeader.MSG_ID);
    byte[] block =
        id.isEmpty() ? ROLLUP : HeaderBlock.with(new String(ROLLUP, US_ASCII), "Nats-Msg-Id", id);
    Message message = Message.of(bucket.metaSubject(name.object()), null, block, said.json());
    PublishHeaders headers = new PublishHeaders().read(message);
    Publish publish = new Publish(message, headers, asked.now(), asked.into(), asked.answer());
    return publishing.check().loadDisplaced(message, headers, true) != Lookup.PENDING
        ? put(name.object(), history, said, limit, true, publish)
        : Outcome.WAIT;
  }

  /**
   * Replaces the description of an object.
   *
   * @param needsNoRoom whether it only takes the place of other messages
   */
  private Outcome put(
      String object,
      History history,
      Description said,
      int limit,
      boolean needsNoRoom,
      Publish publish) {
    long now = publish.now();
    boolean isUpdate = said.hasContent() && history.isCurrent(said.nuid());
    boolean isKnown = said.hasContent() && bucket.references(said.nuid()) > 0;
    Version again = said.hasContent() ? history.withNuid(said.nuid()) : null;
    History.Copy replaced = isUpdate ? null : history.unversioned();
    History.Copy adopted =
        replaced != null && limit > 0 && bucket.isWhole(replaced.version()) ? replaced : null;
    List<Version> leaving = leaving(history, again, adopted == null ? limit : limit - 1, limit);
    if (isKnown && !isUpdate && log.isBusy() || log.isContested(leaving)) {
      return Outcome.WAIT;
    }
    List<Message> versions = new ArrayList<>();
    if (adopted != null) {
      versions.add(log.message(adopted));
    }
    if (said.hasContent() && (limit > 0 || isKnown)) {
      // The description comes behind the versions.
      long number =
          again == null ? publishing.inFlight().next() + versions.size() + 1 : again.number();
      long date = publishing.date();
      long time = again != null && again.time() == date ? date + 1 : date; // another subject
      versions.add(log.message(new History.Copy(said.version(object, number, time), said.json())));
    }
    Outcome outcome =
        publishing.check(
            publish.message(), publish.headers(), now, versions, needsNoRoom, publish.answer());
    if (outcome != Outcome.STORE) {
      return outcome;
    }
    Message passed = publishing.check().passed();
    if (said.hasContent() && !isUpdate) {
      requireChunks(said);
    }
    if (replaced != null && adopted == null && bucket.references(replaced.version().nuid()) == 0) {
      log.removeChunks(replaced.version(), now); // after a restore no client does
    }
    leaving.forEach(each -> log.remove(each, now));
    versions.forEach(each -> log.store(each, now));
    if (again != null) {
      log.forget(again, now);
    }
    publish.answer().stored(publishing.number(passed, publish.headers(), now, publish.into()));
    log.changed(object);
    kept += adopted != null || limit > 0 && !isUpdate && history.current() != null ? 1 : 0;
    restored += again != null && !isUpdate ? 1 : 0;
    return Outcome.STORE;
  }

  /**
   * The versions that a new description removes.
   *
   * @param again the version that it makes current, null for new content or none
   * @param room how many of the stored versions may stay as former ones
   */
  private List<Version> leaving(History history, @Nullable Version again, int room, int limit) {
    List<Version> former = new ArrayList<>(history.versions());
    former.remove(again);
    Version current = history.current();
    if (limit < 0) {
      return current != null && former.contains(current) ? List.of(current) : List.of();
    }
    return log.surplus(former, room);
  }

  /** The Go client sends the description without waiting to hear that the chunks were stored. */
  private void requireChunks(Description said) {
    long stored = purging.contains(said.nuid()) ? 0 : bucket.chunks(said.nuid());
    if (stored != said.chunks()) {
      refused++;
      throw ErrorCode.STREAM_STORE_FAILED.exception(
          "the object has "
              + said.chunks()
              + " chunks, but the bucket has stored "
              + stored
              + "; it may be full");
    }
  }
}
