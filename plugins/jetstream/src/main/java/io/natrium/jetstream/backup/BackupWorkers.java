package io.natrium.jetstream.backup;

import java.nio.file.Path;
import java.util.concurrent.ScheduledExecutorService;

/**
 * What backups and restores work with. Thread: any.
 *
 * @param threads run them, and may block
 * @param folder has the temporary files of restores
 */
public record BackupWorkers(ScheduledExecutorService threads, Path folder) {}
