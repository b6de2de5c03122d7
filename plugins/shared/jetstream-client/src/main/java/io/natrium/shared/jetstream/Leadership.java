package io.natrium.shared.jetstream;

import io.natrium.spi.json.JsonObject;

/** Tells whose word the info of a stream or consumer is. */
public final class Leadership {
  private Leadership() {}

  /** Without a leader, any replica answers with what it has, which may be old or empty. */
  public static boolean isLeaderless(JsonObject info) {
    JsonObject cluster = info.object("cluster");
    return (cluster.has("name") || cluster.has("replicas")) && cluster.text("leader").isEmpty();
  }
}
