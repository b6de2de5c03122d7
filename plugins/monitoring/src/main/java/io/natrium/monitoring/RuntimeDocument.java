package io.natrium.monitoring;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The JVM in the fields that nats-server has for Go's runtime ({@code EXPVARZ}, {@code
 * /debug/vars}), as far as they have a meaning here. Arguments of the command line are left out,
 * since there may be passwords among them. Thread: any.
 */
final class RuntimeDocument implements MonitorEndpoint {

  @Override
  public String name() {
    return "EXPVARZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
    MemoryUsage rest = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
    long collections = 0;
    long millis = 0;
    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      collections += Math.max(0, collector.getCollectionCount());
      millis += Math.max(0, collector.getCollectionTime());
    }
    out.beginObject().name("cmdline");
    out.values(List.of(ProcessHandle.current().info().command().orElse("java")));
    out.name("memstats").beginObject();
    out.name("Alloc").value(heap.getUsed());
    out.name("Sys").value(heap.getCommitted() + rest.getCommitted());
    out.name("HeapAlloc").value(heap.getUsed());
    out.name("HeapSys").value(heap.getCommitted());
    out.name("HeapIdle").value(heap.getCommitted() - heap.getUsed());
    out.name("HeapInuse").value(heap.getUsed());
    out.name("NumGC").value(collections);
    out.name("PauseTotalNs").value(millis * 1_000_000);
    out.endObject().endObject();
  }

  /** What every thread does at the moment, as text ({@code /stacksz}). */
  static String stacks() {
    Map<String, String> stacks = new TreeMap<>();
    Thread.getAllStackTraces()
        .forEach(
            (thread, frames) -> {
              StringBuilder text = new StringBuilder();
              text.append('"').append(thread.getName()).append("\" ").append(thread.getState());
              for (StackTraceElement frame : frames) {
                text.append("\n\tat ").append(frame);
              }
              stacks.put(
                  thread.getName() + ' ' + thread.threadId(), text.append("\n\n").toString());
            });
    return String.join("", stacks.values());
  }
}
