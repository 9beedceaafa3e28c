package io.halcyon.cli.backup;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.operation.NewestBackup;
import java.io.IOException;
import picocli.CommandLine.Option;

/// The option that chooses from a series of backups: a picocli mixin.
final class NewestOption {
  @Option(
      names = "--newest",
      description = "Use the newest of the backups in the subdirectories of PLACE.")
  private boolean newest;

  /// Returns the backup to use for a location.
  BackupDirectory of(BackupDirectory place) throws IOException {
    return newest ? NewestBackup.in(place) : place;
  }

  boolean isSet() {
    return newest;
  }
}
