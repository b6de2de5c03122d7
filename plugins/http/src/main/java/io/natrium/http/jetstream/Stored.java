package io.natrium.http.jetstream;

import io.natrium.spi.session.Message;

/** A message of a stream. */
public record Stored(long sequence, String time, Message message) {}
