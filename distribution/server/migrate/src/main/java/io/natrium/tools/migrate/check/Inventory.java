package io.natrium.tools.migrate.check;

import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import java.util.List;
import java.util.Set;

/**
 * What a run has selected in one account.
 *
 * @param switched the streams that belong to the target
 * @param mqtt the streams of MQTT, which each server keeps in a layout of its own
 * @param unmatched what is wrong with the names on the command line
 */
public record Inventory(
    Migration migration,
    List<Candidate> candidates,
    Set<String> switched,
    List<String> mqtt,
    List<Finding> unmatched) {}
