package io.natrium.tools.migrate.consumer;

import io.natrium.tools.migrate.api.ConsumerInfo;
import io.natrium.tools.migrate.finding.Finding;
import java.util.List;

/** What the target gets of a durable consumer, and where that differs from what it has done. */
public record Handover(ConsumerInfo consumer, ConsumerState state, List<Finding> findings) {}
