package io.halcyon.cli.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.rpc.BackupRegistry;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.failure.HalcyonException;

/// Registers a finished backup with the cluster. A failure is only a warning, because the backup is
/// complete.
record Registration(BackupRegistry registry, Terminal terminal) {
  void protect(String schedule, long timestamp) {
    send(
        () -> registry.protect(schedule, timestamp),
        "the history for the next incremental backup is not protected");
  }

  void record(BackupDirectory place, long oldest, long newest) {
    send(
        () -> registry.record(place.store().place(), oldest, newest, false),
        "the cluster has not recorded this backup");
  }

  private void send(Runnable call, String consequence) {
    try {
      call.run();
    } catch (HalcyonException e) {
      terminal.report("warning: " + consequence + ": " + e.getMessage());
    }
  }
}
