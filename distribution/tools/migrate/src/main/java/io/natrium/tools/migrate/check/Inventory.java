package io.natrium.tools.migrate.check;

import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.List;
import java.util.Set;

/**
 * What a run has selected in one account.
 *
 * @param recorded the records of the selected streams
 * @param isOriginEmpty whether the origin has no stream of an application, selected or not
 * @param isOriginRenewed whether a standby has copies, and the origin none of their streams
 * @param switched the streams that belong to the target
 * @param mqtt the streams of MQTT, which each server keeps in a layout of its own
 * @param unmatched what is wrong with the names on the command line
 */
public record Inventory(
    Migration migration,
    List<Candidate> candidates,
    List<StreamRecord> recorded,
    boolean isOriginEmpty,
    boolean isOriginRenewed,
    Set<String> switched,
    List<String> mqtt,
    List<Finding> unmatched) {}
