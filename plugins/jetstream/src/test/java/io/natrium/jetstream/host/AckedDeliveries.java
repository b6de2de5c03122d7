package io.natrium.jetstream.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.host.AckedMessages.Ack;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The worker of a durable consumer. It notes what contradicts an earlier answer. Owner: the thread
 * of the test.
 */
@NullMarked
final class AckedDeliveries implements SimulatedWorld.Node {

  private final SimulatedWorld world;
  private final String name;

  /** A stream without a group sends a delivery before it has stored it. */
  private final boolean keepsCounts;

  private final List<Ack> deliveries = new ArrayList<>();
  private final Set<Ack> acknowledged = new HashSet<>();
  private final Set<Ack> confirmed = new HashSet<>();
  private final List<String> contradictions = new ArrayList<>();

  /** Creates the consumer. */
  AckedDeliveries(SimulatedWorld world, String name, SimulatedServer leader) {
    this.world = world;
    this.name = name;
    keepsCounts = leader.group().isPresent();
    world.subscribe(this, name, this::work);
    world.subscribe(this, name + ".*", this::confirm);
    world.await(
        leader.ask(
            leader.consumers.create(
                SimulatedServer.STREAM,
                SimulatedClients.worker().toBuilder().name(name).durableName(name).build(),
                AccountConsumers.Action.CREATE,
                0)));
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public void run(Runnable task) {
    task.run();
  }

  void pull() {
    send("$JS.API.CONSUMER.MSG.NEXT.S." + name, name, "{\"batch\":50,\"expires\":300000000}");
  }

  private void send(String subject, String reply, String body) {
    world.publish(this, subject, Message.of(subject, reply, null, body.getBytes(UTF_8)));
  }

  private void work(Message message) {
    if (message.replyLength() == 0) {
      return;
    }
    String[] tokens = message.reply().split("\\.", -1);
    Ack got = new Ack(Long.parseLong(tokens[5]), new String(message.payload(), UTF_8));
    boolean isFirst = Long.parseLong(tokens[4]) == 1;
    if (confirmed.contains(got)) {
      contradictions.add(got + " comes again after its acknowledgement was confirmed");
    } else if (keepsCounts && isFirst && deliveries.contains(got)) {
      contradictions.add(got + " has two first deliveries");
    }
    if (!isFirst
        || world.random.nextInt(4) > 0) { // the others are pending when the replicas change
      acknowledged.add(got);
      send(message.reply(), name + "." + deliveries.size(), "+ACK");
    }
    deliveries.add(got);
  }

  private void confirm(Message answer) {
    if (HeaderBlock.of(answer).isEmpty()) {
      confirmed.add(
          deliveries.get(Integer.parseInt(answer.subject().substring(name.length() + 1))));
    }
  }

  List<String> contradictions() {
    return contradictions;
  }

  /** The sequences of the messages that the worker has yet to process. */
  List<Long> unprocessed(Map<Long, String> served) {
    return served.entrySet().stream()
        .filter(each -> !acknowledged.contains(new Ack(each.getKey(), each.getValue())))
        .map(Map.Entry::getKey)
        .toList();
  }
}
