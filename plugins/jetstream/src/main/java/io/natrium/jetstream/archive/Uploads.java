package io.natrium.jetstream.archive;

import io.natrium.jetstream.archive.ChunkEncoder.Encoded;
import io.natrium.jetstream.archive.Gathering.Extent;
import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ChunkCompression;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.spi.store.Archive;
import io.natrium.spi.time.Backoff;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Uploads the chunks of one stream, several at a time, and commits them in order. A chunk takes
 * over all messages in its range. So the same step archives new messages, merges small chunks, and
 * replaces one that has an erased message or is mostly deleted. Owner: the shard.
 */
final class Uploads {
  private static final long SECOND = 1_000_000_000;
  private static final long MAX_BACKOFF = 8 * SECOND;
  private static final int RANDOM_ID_BITS = 24;

  /** An upload of less than this part of a chunk counts for the {@link Trickle}. */
  private static final int SMALL = 4;

  private enum Purpose {
    NEW,
    MERGE,
    REWRITE
  }

  private final class Upload {
    final String archive;
    final Purpose purpose;
    final Gathering messages;
    final Slots slots;

    /** The stream's last erasure before the messages were read. */
    final long erasure = archiver.stream.erasures().last().number();

    /** Null until it is encoded. */
    @Nullable ChunkObject object;

    /** Null unless it is uploaded and waits for its commit. */
    byte @Nullable [] footer;

    /** The work of other threads, which holds the memory that its slot stands for. */
    CompletableFuture<?> busy = CompletableFuture.completedFuture(null);

    boolean hasSlot = true;

    Upload(String archive, Purpose purpose, Extent extent) {
      this.archive = archive;
      this.purpose = purpose;
      messages = new Gathering(archiver.stream, archiver.shard, extent, isCareful);
      slots = archiver.server.slots(archive);
    }

    void releaseSlot() {
      if (hasSlot) {
        hasSlot = false;
        busy.whenComplete((result, error) -> slots.release());
      }
    }
  }

  private final Archiver archiver;
  private final ArrayDeque<Upload> queue = new ArrayDeque<>();
  private final Trickle trickle = new Trickle();

  /**
   * The chunks up to this id are not merged, so that a copy of the stopped store stays readable.
   */
  private final long inheritedId;

  private boolean isWaitingForSlot;
  private long lastId;

  /** After a failure: no merge, and every message is read by the shard. */
  private boolean isCareful;

  private int failures;
  private long notBefore;
  private String failure = "";
  private String refusal = "";
  private Backlog backlog = Backlog.NONE;

  /** Since when messages are due and no upload was committed; 0 if none are due. */
  private long dueSince;

  private @Nullable ArchivedChunk toRewrite;
  private long rewrittenId;
  private long nextSearch;
  private long searchedChanges = -1;

  Uploads(Archiver archiver) {
    this.archiver = archiver;
    NavigableMap<Long, ArchivedChunk> known = archiver.catalog.byId();
    inheritedId = known.isEmpty() ? 0 : known.lastKey();
    lastId =
        archiver.catalog.ledger().entries().stream()
            .mapToLong(entry -> ChunkObject.idIn(entry.name()))
            .max()
            .orElse(0);
  }

  boolean isIdle() {
    return queue.isEmpty();
  }

  private boolean mayUpload(String archive) {
    return archiver.sweeps().standing() == Standing.OWNER
        && archive.equals(archiver.catalog.archive());
  }

  String failure() {
    return failure;
  }

  /** Why the stream may not upload, empty if it may. */
  String refusal() {
    return refusal;
  }

  long lagBytes() {
    return backlog.bytes() + uploading();
  }

  long lagNanos() {
    return dueSince == 0 ? 0 : archiver.shard.now() - dueSince;
  }

  /** The names of the objects that may yet be committed. */
  List<String> names() {
    List<String> names = new ArrayList<>();
    for (Upload upload : queue) {
      if (upload.object != null) {
        names.add(upload.object.name());
      }
    }
    return names;
  }

  private long uploading() {
    return queue.stream().mapToLong(upload -> upload.messages.localBytes()).sum();
  }

  private long firstFree() {
    long through = archiver.catalog.through();
    for (Upload upload : queue) {
      through = Math.max(through, upload.object == null ? 0 : upload.object.descriptor().last());
    }
    return through + 1;
  }

  /** Asks for a slot if there is something to upload. */
  void proceed() {
    if (!queue.isEmpty() && queue.getLast().object == null) {
      return; // only its encoding says where the next one begins
    }
    Optional<String> archive = review();
    if (archive.isPresent() && !isWaitingForSlot) {
      isWaitingForSlot = true;
      Slots slots = archiver.server.slots(archive.get());
      slots.acquire(() -> archiver.shard.execute(() -> granted(archive.get(), slots)));
    }
  }

  private void granted(String archive, Slots slots) {
    isWaitingForSlot = false;
    if (archiver.isEnded() || !review().equals(Optional.of(archive))) {
      slots.release();
      return;
    }
    ArchivedChunk replaced = rewritable();
    Upload upload = replaced == null ? next(archive) : rewrite(replaced);
    queue.add(upload);
    archiver.guarded(() -> gather(upload)).run();
  }

  /** Looks at the stream; returns the archive for which an upload is due. */
  private Optional<String> review() {
    long now = archiver.shard.now();
    Optional<ArchivePolicy> policy =
        archiver.policy().map(it -> archiver.server.inForce(it, archiver.stream, now));
    backlog =
        policy
            .map(it -> Backlog.of(archiver.stream.messages(), it, firstFree(), uploading(), now))
            .orElse(Backlog.NONE);
    dueSince = lagBytes() == 0 ? 0 : dueSince == 0 ? now : dueSince;
    refusal = policy.map(it -> archiver.server.refusal(archiver.stream, it.archive())).orElse("");
    failure = lagBytes() == 0 && toRewrite == null ? "" : failure;
    searchRewrite(now);
    ArchivedChunk replaced = rewritable();
    if (replaced != null) {
      return Optional.of(archiver.catalog.archive());
    }
    return policy
        .map(ArchivePolicy::archive)
        .filter(name -> backlog.bytes() > 0 && refusal.isEmpty() && now >= notBefore)
        .filter(name -> queue.stream().allMatch(upload -> upload.archive.equals(name)))
        .filter(this::mayUpload)
        .filter(name -> archiver.server.buckets().find(name).filter(this::isWorthIt).isPresent())
        .filter(name -> archiver.server.isCounted(archiver.stream, name));
  }

  /** A few uploads and their copies have to fit into the heap. */
  private long maxChunk() {
    return CappedHeap.ARCHIVE_CHUNK.of(archiver.shard.heapSize());
  }

  private long chunkSize(Archive archive) {
    return Math.min(maxChunk(), archive.chunkSize());
  }

  private boolean isWorthIt(Archive archive) {
    return backlog.bytes() >= chunkSize(archive)
        || backlog.count() >= ChunkDescriptor.MAX_COUNT
        || queue.isEmpty() && hasWaitedEnough(archive);
  }

  private boolean hasWaitedEnough(Archive archive) {
    long delay = archive.uploadDelay().toNanos();
    if (archiver.stream.config().isRestoring()) {
      return lagNanos() >= Math.min(delay, SECOND / 4); // its client may be waiting for room
    }
    long now = archiver.shard.now();
    return lagNanos() >= delay
        && (trickle.allows(archive, now)
            || backlog.bytes() >= chunkSize(archive) / SMALL
            || archiver.server.isCrowded(archiver.stream, now));
  }

  /** Goes round, so that a chunk that cannot be read holds up no other. */
  private void searchRewrite(long now) {
    Catalog catalog = archiver.catalog;
    if (now >= nextSearch && catalog.changes() != searchedChanges) {
      nextSearch = now + SECOND;
      searchedChanges = catalog.changes();
      List<ArchivedChunk> all = catalog.byId().values().stream().filter(this::isStale).toList();
      boolean anyErased = all.stream().anyMatch(ArchivedChunk::hasErased);
      all = all.stream().filter(chunk -> chunk.hasErased() == anyErased).toList();
      toRewrite =
          all.stream()
              .filter(chunk -> chunk.object().id() > rewrittenId)
              .findFirst()
              .orElse(all.isEmpty() ? null : all.get(0));
    }
  }

  /** The first chunk is left alone while it drains, because retention soon deletes it whole. */
  private boolean isStale(ArchivedChunk chunk) {
    return chunk.hasErased()
        || chunk.object().key() == null && archiver.server.encryption().isOn()
        || 2 * chunk.live() <= chunk.descriptor().count()
            && chunk != archiver.catalog.chunks().first();
  }

  private @Nullable ArchivedChunk rewritable() {
    return toRewrite != null
            && toRewrite.live() > 0
            && mayUpload(archiver.catalog.archive())
            && queue.stream().allMatch(upload -> upload.purpose == Purpose.NEW)
        ? toRewrite
        : null;
  }

  private Upload rewrite(ArchivedChunk chunk) {
    toRewrite = null;
    rewrittenId = chunk.object().id();
    ChunkDescriptor range = chunk.descriptor();
    Extent extent = new Extent(range.first(), range.last() + 1, 0, maxChunk());
    return new Upload(archiver.catalog.archive(), Purpose.REWRITE, extent);
  }

  /** A slow stream takes its last chunks along while those are not much larger than the new one. */
  private Upload next(String archive) {
    long size = archiver.server.buckets().find(archive).map(this::chunkSize).orElse(maxChunk());
    long from = firstFree();
    long bytes = backlog.bytes();
    long count = backlog.count();
    if (bytes < size / SMALL) {
      archiver
          .server
          .buckets()
          .find(archive)
          .ifPresent(terms -> trickle.take(terms, archiver.shard.now()));
    }
    Purpose purpose = Purpose.NEW;
    for (ArchivedChunk chunk : archiver.catalog.chunks().descendingSet()) {
      count += chunk.live();
      if (isCareful
          || chunk.object().id() <= inheritedId
          || !queue.isEmpty()
          || chunk.bytes() > Math.min(2 * bytes, size - bytes)
          || count > ChunkDescriptor.MAX_COUNT / 2) {
        break;
      }
      bytes += chunk.bytes();
      from = chunk.descriptor().first();
      purpose = Purpose.MERGE;
    }
    long before = Math.max(firstFree(), backlog.before());
    return new Upload(archive, purpose, new Extent(from, before, backlog.excess(), size));
  }

  private void gather(Upload upload) {
    try {
      if (queue.contains(upload)
          && upload.messages.proceed(archiver.guarded(() -> gather(upload)))) {
        encode(upload);
      }
    } catch (IOException e) {
      failed(upload, e);
    }
  }

  private void encode(Upload upload) {
    if (upload.messages.isEmpty()) {
      abandonFrom(upload);
      notBefore = archiver.shard.now() + SECOND;
      return;
    }
    NavigableMap<Long, ArchivedChunk> known = archiver.catalog.byId();
    lastId = Math.max(lastId, known.isEmpty() ? 0 : known.lastKey());
    long random = archiver.server.random().nextInt(1 << RANDOM_ID_BITS);
    lastId = ((lastId >> RANDOM_ID_BITS) + 1) << RANDOM_ID_BITS | random;
    long id = lastId;
    ChunkEncoder encoder =
        new ChunkEncoder(
            ChunkCompression.codec(archiver.stream.config()),
            archiver.server.encryption(),
            archiver.shard.log().largestBatch(archiver.stream.number()) / 2);
    step(
        upload,
        archiver
            .server
            .buckets()
            .work(() -> encoder.encode(upload.messages, upload.slots, id, upload.archive)),
        encoded -> checkOwner(upload, encoded));
  }

  private <T> void step(Upload upload, CompletableFuture<T> work, Consumer<T> then) {
    upload.busy = work;
    archiver.after(
        work,
        result -> {
          if (queue.contains(upload)) {
            then.accept(result);
          }
        },
        cause -> failed(upload, cause));
  }

  private void checkOwner(Upload upload, Encoded encoded) {
    upload.object = encoded.object();
    Optional<Folder> folder = archiver.folder(upload.archive);
    if (folder.isEmpty()) {
      abandonFrom(upload);
      return;
    }
    archiver.server.uploading(archiver.stream, upload.archive, encoded.content().length);
    Claim claim = Claim.of(archiver.catalog);
    step(
        upload,
        folder.get().findOwner(claim::covers),
        found -> {
          // An erasure finds only the uploads that the ledger has.
          if (archiver.sweeps().confirms(claim, found)
              && archiver.stream.erasures().lastDecided() == upload.erasure) {
            announce(upload, encoded, folder.get());
          } else {
            abandonFrom(upload);
          }
        });
    proceed();
  }

  /**
   * The entry in the ledger lets a later leader delete the object if the upload is never committed.
   */
  private void announce(Upload upload, Encoded encoded, Folder folder) {
    LedgerEntry entry = LedgerEntry.uploading(encoded.object(), archiver.server.date());
    archiver
        .commit(LedgerChange.of(LedgerChange.Kind.ADD, List.of(entry)))
        .thenRun(archiver.guarded(() -> put(upload, encoded, folder)));
  }

  private void put(Upload upload, Encoded encoded, Folder folder) {
    if (!queue.contains(upload)) {
      return;
    }
    byte[] footer = encoded.footer();

    step(
        upload,
        folder.put(encoded.object().name(), encoded.content()),
        done -> {
          upload.footer = footer;
          commitNext();
        });
  }

  private void commitNext() {
    for (Upload upload : List.copyOf(queue)) {
      ChunkObject object = upload.object;
      byte[] footer = upload.footer;
      if (object != null && footer != null) {
        upload.footer = null;
        upload.releaseSlot();
        long number = archiver.stream.number();
        archiver
            .commit(
                ticket -> ArchiveRecord.commit(number, ticket, object, footer),
                upload.purpose != Purpose.NEW)
            .thenRun(archiver.guarded(() -> committed(upload)));
      } else if (upload.hasSlot) {
        return;
      }
    }
  }

  private void committed(Upload upload) {
    queue.remove(upload);
    failure = "";
    archiver.manifests().request();
    if (upload.purpose == Purpose.REWRITE) {
      nextSearch = 0;
    } else {
      isCareful = false;
      failures = 0;
      dueSince = 0;
    }
    proceed();
  }

  private void failed(Upload upload, Throwable cause) {
    if (!queue.contains(upload)) {
      return;
    }
    abandonFrom(upload);
    failure = Buckets.describe(cause);
    long now = archiver.shard.now();
    if (upload.purpose == Purpose.REWRITE) {
      nextSearch = now + MAX_BACKOFF;
    } else {
      isCareful = upload.object == null;
      long delay = Backoff.delay(SECOND / 8, MAX_BACKOFF, ++failures);
      notBefore = now + Backoff.jitter(delay, archiver.server.random());
    }
  }

  /** Those behind it go too, because their messages follow its own. */
  private void abandonFrom(Upload first) {
    while (queue.contains(first)) {
      Upload upload = queue.removeLast();
      upload.releaseSlot();
      if (upload.object != null) {
        archiver
            .onShard(upload.busy)
            .whenComplete((done, error) -> archiver.sweeps().requestListing());
      }
    }
    searchedChanges = -1;
  }

  /** Ends. An upload whose commit is in flight may still count, so nothing is deleted. */
  void abandonAll() {
    queue.forEach(Upload::releaseSlot);
    queue.clear();
  }
}
