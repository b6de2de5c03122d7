package io.natrium.jetstream.consumer.receiver;

import io.natrium.jetstream.consumer.state.WaitingPulls;
import java.util.ArrayList;
import java.util.List;

/**
 * Brings {@link WaitingPulls} up to date when a record is written. A request that begins and ends
 * between two records appears in none. Owned by the consumer.
 */
public final class PullRecorder {

  /** Requests that have begun or ended since the last record. */
  private final List<PullRequest> touched = new ArrayList<>();

  private boolean isEnabled;

  /** How many waiting requests no record has seen, and how many recorded ones have ended. */
  private int begun;

  private int ended;

  /** Without this it records nothing. */
  public void enable() {
    isEnabled = true;
  }

  void onBegun(PullRequest request) {
    if (isEnabled) {
      request.recording = PullRequest.Recording.BEGUN;
      touched.add(request);
      begun++;
    }
  }

  void onEnded(PullRequest request) {
    if (request.recording == PullRequest.Recording.RECORDED) {
      request.recording = PullRequest.Recording.ENDED;
      touched.add(request);
      ended++;
    } else if (request.recording == PullRequest.Recording.BEGUN) {
      request.recording = PullRequest.Recording.NONE;
      if (--begun == 0 && ended == 0) {
        touched.clear();
      }
    }
  }

  public boolean hasBegun() {
    return begun > 0;
  }

  public boolean hasEnded() {
    return ended > 0;
  }

  public void update(WaitingPulls pulls) {
    for (int i = 0; i < touched.size(); i++) {
      PullRequest request = touched.get(i);
      if (request.recording == PullRequest.Recording.ENDED) {
        pulls.remove(request.reply);
      }
      boolean isAdded =
          request.recording == PullRequest.Recording.BEGUN && pulls.add(request.reply);
      request.recording = isAdded ? PullRequest.Recording.RECORDED : PullRequest.Recording.NONE;
    }
    touched.clear();
    begun = 0;
    ended = 0;
  }
}
