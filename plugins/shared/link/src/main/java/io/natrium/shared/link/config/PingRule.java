package io.natrium.shared.link.config;

import java.time.Duration;

/**
 * How often a server asks whether the other one is there. Immutable.
 *
 * @param most how many pings may be without an answer
 */
public record PingRule(Duration interval, int most) {}
