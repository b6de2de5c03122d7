package io.natrium.jetstream.options;

/** What a start does when {@code store_dir} has streams of nats-server and no store of Natrium. */
public enum ForeignStorePolicy {
  REFUSE,
  IGNORE,
  IMPORT
}
