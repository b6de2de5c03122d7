package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.state.ConsumerState;

/** What dispatch, settlement and the order of keys of one consumer share. Owner: the shard. */
record ConsumerParts(
    ConsumerContext context,
    String name,
    long mark,
    ConsumerState state,
    Upcoming upcoming,
    Redeliveries redeliveries,
    GoneMessages gone,
    DeliveryReader reader) {

  ConsumerParts(
      ConsumerContext context, String name, long mark, ConsumerState state, FilterGroup group) {
    this(
        context,
        name,
        mark,
        state,
        new Upcoming(context.messages(), state, group),
        new Redeliveries(state.pending()),
        new GoneMessages(context, name, state),
        new DeliveryReader(context));
  }
}
