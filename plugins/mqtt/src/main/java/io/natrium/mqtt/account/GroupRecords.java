package io.natrium.mqtt.account;

import io.natrium.mqtt.group.SharedGroups;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.shared.jetstream.StoredPlace;

/** Tells the shared subscriptions of the stored sessions. Thread: the plugin's. */
record GroupRecords(SharedGroups groups) implements SessionWatch.Listener {

  @Override
  public void onRestart() {
    groups.forgetPosition();
  }

  @Override
  public void onRecord(String client, StoredSession session, StoredPlace place) {
    groups.onRecord(client, session, place);
  }

  @Override
  public void onStop() {
    groups.forgetPosition();
  }
}
