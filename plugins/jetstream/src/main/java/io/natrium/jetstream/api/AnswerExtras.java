package io.natrium.jetstream.api;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What an answer has beside its fields. Thread: any. */
final class AnswerExtras {

  private final Map<String, String> headers = new ConcurrentHashMap<>();
  private volatile Runnable afterwards = () -> {};
  private volatile boolean isRoutine;
  private volatile byte[] data = {};

  /** The payload of the stored message that the answer has, not yet encoded; empty for none. */
  byte[] data() {
    return data;
  }

  void data(byte[] payload) {
    data = payload;
  }

  /** Marks a deletion that clients make all the time, so that it stays out of the INFO log. */
  void markRoutine() {
    isRoutine = true;
  }

  boolean isRoutine() {
    return isRoutine;
  }

  /** Headers of the answer, filled while it is made. */
  Map<String, String> headers() {
    return headers;
  }

  /** Has something done once the answer is sent. */
  void afterwards(Runnable task) {
    afterwards = task;
  }

  /** The answer is sent. */
  void sent() {
    afterwards.run();
  }
}
