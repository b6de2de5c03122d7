package io.natrium.mqtt.account;

import io.natrium.mqtt.retained.RetainedHeap;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;

/** The shares of the memory budget in which all accounts count what they keep. Thread: any. */
record AccountHeap(HeapMeter wills, RetainedHeap retained) {

  static AccountHeap of(MemoryBudget memory) {
    long wills = Math.min(128 << 20, memory.total() / 16);
    return new AccountHeap(
        memory.meter("mqtt_wills", HeapMeter.Kind.EACH, wills), new RetainedHeap(memory));
  }
}
