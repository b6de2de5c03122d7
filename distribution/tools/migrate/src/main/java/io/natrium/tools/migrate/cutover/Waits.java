package io.natrium.tools.migrate.cutover;

import java.time.Duration;

/**
 * How long a switch waits.
 *
 * @param drain for workers to finish their messages
 * @param stillness for the streams of a stage to stop changing
 * @param timeout for anything that makes no progress
 */
public record Waits(Duration drain, Duration stillness, Duration timeout) {}
