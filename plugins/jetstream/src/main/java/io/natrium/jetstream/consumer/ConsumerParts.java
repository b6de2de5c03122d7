package io.natrium.jetstream.consumer;

import org.jspecify.annotations.NullMarked;

/** What dispatch, settlement and the order of keys of one consumer share. Owner: the shard. */
@NullMarked
record ConsumerParts(
    ConsumerContext context,
    String name,
    ConsumerState state,
    Upcoming upcoming,
    Redeliveries redeliveries,
    GoneMessages gone,
    DeliveryReader reader) {

  ConsumerParts(ConsumerContext context, String name, ConsumerState state, FilterGroup group) {
    this(
        context,
        name,
        state,
        new Upcoming(context.messages(), state, group),
        new Redeliveries(state.pending()),
        new GoneMessages(context, name, state),
        new DeliveryReader(context));
  }
}
