package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.format.Position;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Watches the calls between a shard and its log. It checks that only live positions are used, and
 * can hold a load or fail a read of a single message, which a disk behind a cache cannot. Proxies
 * pass all calls on, also those of default methods. Owner: the thread of the test.
 */
@NullMarked
final class LogProbe {

  private record Stored(long stream, long sequence) {}

  private interface Call {
    @Nullable Object proceed() throws Throwable;
  }

  private interface Interceptor {
    @Nullable Object intercept(String method, Object[] arguments, Call call) throws Throwable;
  }

  /** The sequences of the messages that were erased. */
  final List<Long> erased = new ArrayList<>();

  int reads;

  /** Reads of the index of a chunk, or of the footer of an archived one. */
  int indexReads;

  /** Reads of messages that were not loaded, which would block a real shard. */
  int blockingReads;

  /** Bytes of the states in the last checkpoint. */
  int checkpointBytes;

  /** The end of the last run of message IDs that was added, in ISO 8859-1. */
  String lastIdRun = "";

  /** Whether the first load of each message ends only with {@link #endLoads}. */
  boolean holdsLoads;

  boolean isLowOnSpace;

  /** What each read throws. */
  @Nullable Throwable readError;

  /** Changes the states that a recovery finds, as if another release had written them. */
  @Nullable UnaryOperator<String> recoveredStates;

  private final SimulatedWorld world;
  private final Map<Long, Stored> live = new HashMap<>();
  private final Set<Stored> loaded = new HashSet<>();
  private final List<Runnable> heldLoads = new ArrayList<>();
  private boolean isRecovering;
  private boolean isInspecting;
  private int addedBytes;

  LogProbe(SimulatedWorld world) {
    this.world = world;
  }

  /** The number of messages that are not released, of a stream or shadow. */
  long live(long stream) {
    return live.values().stream().filter(each -> each.stream() == stream).count();
  }

  /** The streams that have such messages, also in their shadows. */
  Set<Long> liveStreams() {
    return live.values().stream()
        .map(each -> ShadowStream.owner(each.stream()))
        .collect(Collectors.toSet());
  }

  boolean isRecovering() {
    return isRecovering;
  }

  long idRunCount() {
    return liveStreams().stream().mapToLong(stream -> live(ShadowStream.of(stream))).sum();
  }

  /** Has the next load of each message held again. */
  void evict() {
    loaded.clear();
  }

  /** Ends the loads that are held; returns how many there were. */
  int endLoads() {
    List<Runnable> ending = List.copyOf(heldLoads);
    heldLoads.clear();
    ending.forEach(Runnable::run);
    return ending.size();
  }

  /** Runs the test's own reads, which may block and are not counted. */
  <T> T inspect(Supplier<T> reading) {
    isInspecting = true;
    try {
      return reading.get();
    } finally {
      isInspecting = false;
    }
  }

  /** Stands in front of the log of a new process. */
  RecordLog watch(RecordLog log, SimulatedWorld.Node process) {
    live.clear();
    return proxy(
        RecordLog.class,
        log,
        (method, arguments, call) ->
            switch (method) {
              case "load" ->
                  isInspecting
                      ? Boolean.TRUE
                      : load((long) arguments[0], () -> process.run((Runnable) arguments[1]), call);
              case "isCached" -> !isHeld((long) arguments[0]) && log.isCached((long) arguments[0]);
              case "read" ->
                  isInspecting || isRecovering
                      ? call.proceed()
                      : read(log, (long) arguments[0], call);
              case "copy" -> {
                Stored stored = live.get((long) arguments[0]);
                indexReads += stored != null && ShadowStream.isOfFooters(stored.stream()) ? 1 : 0;
                yield call.proceed();
              }
              case "isLowOnSpace" -> isLowOnSpace || log.isLowOnSpace();
              case "recover" -> {
                arguments[0] =
                    proxy(
                        RecordLog.Applier.class, (RecordLog.Applier) arguments[0], this::onApplier);
                isRecovering = true;
                call.proceed();
                isRecovering = false;
                yield null;
              }
              default -> {
                onChange(method, arguments);
                yield call.proceed();
              }
            });
  }

  private void onChange(String method, Object[] arguments) {
    switch (method) {
      case "add" -> added((Record) arguments[0]);
      case "release" -> release((long) arguments[0]);
      case "erase" -> erased.add(release((long) arguments[0]).sequence());
      default -> {}
    }
  }

  private void added(Record record) {
    addedBytes += record.message().payloadLength();
    if (record.type() == RecordType.MESSAGE
        && ShadowStream.isShadow(record.stream())
        && !ShadowStream.isOfFooters(record.stream())) {
      String run = new String(record.message().payload(), ISO_8859_1);
      lastIdRun = run.substring(run.length() / 2);
    }
  }

  private Stored release(long position) {
    Stored stored = live.remove(position);
    assertNotNull(stored, "a released message is released or moved");
    return stored;
  }

  /** The message that is read at a position. That of a get may lack the length. */
  private Stored toRead(long position) {
    Stored stored = live.get(position);
    if (Position.isInChunk(position)
        && position == Position.inChunk(Position.chunk(position), Position.ordinal(position), 0)) {
      for (int sizeClass = 1; stored == null && sizeClass <= 0xff; sizeClass++) {
        stored = live.get(position | sizeClass);
      }
    }
    assertNotNull(stored, "a released message is read");
    return stored;
  }

  private boolean isHeld(long position) {
    Stored stored = toRead(position);
    return holdsLoads && !loaded.contains(stored);
  }

  private @Nullable Object load(long position, Runnable whenLoaded, Call call) throws Throwable {
    if (!isHeld(position)) {
      return call.proceed();
    }
    Stored stored = toRead(position);
    heldLoads.add(
        () -> {
          loaded.add(stored);
          whenLoaded.run();
        });
    return false;
  }

  private @Nullable Object read(RecordLog log, long position, Call call) throws Throwable {
    reads++;
    if (readError != null) {
      throw readError;
    }
    boolean blocks = isHeld(position) || !log.isCached(position);
    try {
      call.proceed();
    } catch (IOException e) {
      world.coverage.add(Event.READ_FAILED);
      throw e; // a failed load is reported without waiting
    }
    blockingReads += blocks ? 1 : 0;
    return null;
  }

  private @Nullable Object onApplier(String method, Object[] arguments, Call call)
      throws Throwable {
    switch (method) {
      case "apply", "restore" -> {
        if (arguments[0] instanceof SealedChunk chunk) {
          restored(chunk);
          arguments[0] = watch(chunk);
        } else {
          stored((Record) arguments[0], (long) arguments[1]);
        }
      }
      case "restoreAll" -> {
        Object isTaken = call.proceed();
        if (Boolean.TRUE.equals(isTaken)) {
          restored((SealedChunk) arguments[0], (ChunkIndex) arguments[1]);
        }
        return isTaken;
      }
      case "moved" -> live.put((long) arguments[3], release((long) arguments[2]));
      case "sealed" -> {
        arguments[0] = watch((SealedChunk) arguments[0]);
        if (!isRecovering) {
          world.coverage.add(Event.CHUNK_SEALED);
        }
      }
      case "checkpoint" -> {
        addedBytes = 0;
        call.proceed();
        checkpointBytes = addedBytes;
        world.coverage.add(Event.CHECKPOINT_WRITTEN);
        world.trace(checkpointBytes);
        return null;
      }
      default -> {}
    }
    return call.proceed();
  }

  private void stored(Record record, long position) {
    world.trace(position);
    if (record.type() == RecordType.MESSAGE) {
      assertNull(
          live.put(position, new Stored(record.stream(), record.sequence())),
          "two messages have one position");
    } else if (isRecovering && recoveredStates != null) {
      Message state = record.message();
      byte[] changed =
          recoveredStates.apply(new String(state.buffer(), ISO_8859_1)).getBytes(ISO_8859_1);
      System.arraycopy(
          changed,
          state.subjectOffset(),
          state.buffer(),
          state.subjectOffset(),
          state.subjectLength() + state.headerLength() + state.payloadLength());
    }
  }

  /** Learns the positions of a chunk whose index the recovery leaves on disk. */
  private void restored(SealedChunk chunk) throws IOException {
    restored(chunk, chunk.pageIn());
    assertTrue(chunk.pageOut());
    world.coverage.add(Event.INDEX_PAGED_OUT);
  }

  private void restored(SealedChunk chunk, ChunkIndex index) {
    for (ChunkIndex.Cursor at = index.cursor(); at.next(); ) {
      if (chunk.isLive(at.ordinal())) {
        long position = chunk.position(at.ordinal(), at.length());
        world.trace(position);
        assertNull(
            live.put(position, new Stored(chunk.descriptor().stream(), at.sequence())),
            "two messages have one position");
      }
    }
  }

  private SealedChunk watch(SealedChunk chunk) {
    return proxy(
        SealedChunk.class,
        chunk,
        (method, arguments, call) -> {
          if (method.equals("releaseAll") && chunk.live() > 0) {
            live.keySet().removeIf(chunk::holds);
          }
          Object result = call.proceed();
          if (method.equals("pageOut") && Boolean.TRUE.equals(result)) {
            world.coverage.add(Event.INDEX_PAGED_OUT);
          } else if (method.equals("pageIn") && !isInspecting) {
            world.coverage.add(Event.INDEX_PAGED_IN);
            indexReads++;
          }
          return result;
        });
  }

  private static <T> T proxy(Class<T> type, T target, Interceptor interceptor) {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.getName().equals("equals")
                ? Boolean.valueOf(proxy == arguments[0])
                : interceptor.intercept(
                    method.getName(),
                    arguments,
                    () -> {
                      try {
                        return method.invoke(target, arguments);
                      } catch (InvocationTargetException e) {
                        throw e.getCause();
                      }
                    });
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
