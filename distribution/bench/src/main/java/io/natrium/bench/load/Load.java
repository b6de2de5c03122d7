package io.natrium.bench.load;

import io.natrium.bench.check.Findings;
import io.natrium.bench.net.NatsUrl;
import io.natrium.bench.net.Reactor;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One run of one scenario against one server.
 *
 * @param url where the server listens
 * @param server whose CPU time and memory are measured
 * @param warmSeconds time before the measurement
 * @param seconds time of the measurement
 * @param patience seconds without a message after which what is missing is lost
 */
public record Load(
    NatsUrl url, ServerProcess server, double warmSeconds, double seconds, double patience) {

  /** Runs, and returns figures and findings by name. */
  public Map<String, Object> run(Scenario scenario) throws IOException {
    return run(scenario, List.of());
  }

  /**
   * Runs with subscribers and responders spread over other servers, which have links to this one.
   */
  public Map<String, Object> run(Scenario scenario, List<NatsUrl> far) throws IOException {
    Findings findings = new Findings();
    Map<String, Object> extra = new LinkedHashMap<>();
    Meter meter;
    if (scenario instanceof Scenario.Churn churn) {
      meter = meter();
      new ChurnRun(churn, url, findings, meter).run();
    } else {
      try (Reactor reactor = new Reactor(url, far, findings)) {
        meter = connected(scenario, reactor, extra);
      }
    }
    Map<String, Object> results = meter.results(findings);
    results.putAll(extra);
    return results;
  }

  private Meter connected(Scenario scenario, Reactor reactor, Map<String, Object> extra)
      throws IOException {
    if (scenario instanceof Scenario.Idle idle) {
      IdleRun run = new IdleRun(idle, reactor);
      run.connect(server, extra);
      Meter meter = meter();
      run.run(meter);
      return meter;
    }
    Meter meter = new Meter(server, warmSeconds, seconds);
    if (scenario instanceof Scenario.Flow flow) {
      FlowRun run = new FlowRun(flow, reactor, meter, extra, this);
      run.connect(server);
      meter.begin();
      run.run();
    } else if (scenario instanceof Scenario.RequestReply requests) {
      RequestReplyRun run = new RequestReplyRun(requests, reactor, meter, this);
      run.connect();
      meter.begin();
      run.run();
    } else if (scenario instanceof Scenario.Stored stored) {
      StoredRun run = new StoredRun(stored, reactor, meter, patience);
      run.connect();
      meter.begin();
      run.run();
    }
    return meter;
  }

  private Meter meter() {
    Meter meter = new Meter(server, warmSeconds, seconds);
    meter.begin();
    return meter;
  }
}
