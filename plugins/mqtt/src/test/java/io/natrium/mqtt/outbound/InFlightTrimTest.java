package io.natrium.mqtt.outbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class InFlightTrimTest {

  @Test
  void shouldFreeTheRingOfABurstOnceAllIsSettled() {
    InFlight flights = new InFlight();
    for (int sequence = 1; sequence <= 101; sequence++) {
      flights.add(sequence, 10, InFlight.Awaits.PUBACK);
    }
    for (int sequence = 1; sequence <= 101; sequence++) {
      flights.trim();
      flights.settle(flights.find(InFlight.idOf(sequence)));
    }
    assertTrue(flights.hasGrown());
    flights.trim();
    assertFalse(flights.hasGrown());
    flights.add(102, 10, InFlight.Awaits.PUBACK);
    flights.settle(flights.find(InFlight.idOf(102)));
    assertEquals(102, flights.settled());
  }
}
