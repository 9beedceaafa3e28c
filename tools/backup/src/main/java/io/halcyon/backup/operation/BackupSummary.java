package io.halcyon.backup.operation;

import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.Manifest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a finished backup reports. A job stores it as JSON.
///
/// @param timestamp as `millis.counter`
/// @param bytes the size of the files
/// @param recordBytes the uncompressed size of the records
/// @param base the id of the base backup; null for a full backup
/// @param deleted the places of the backups that have expired
/// @param warnings what has gone wrong without harm to the backup
public record BackupSummary(
    String place,
    String timestamp,
    String created,
    long records,
    long deletions,
    long bytes,
    long recordBytes,
    String id,
    @Nullable String base,
    String cluster,
    List<String> deleted,
    List<String> warnings) {
  public static BackupSummary of(
      BackupDirectory directory, Manifest manifest, List<String> deleted, List<String> warnings) {
    Manifest.Base base = manifest.base();
    return new BackupSummary(
        directory.store().place(),
        manifest.moment(),
        manifest.createdAt(),
        manifest.records(),
        manifest.deletions(),
        manifest.bytes(),
        manifest.recordBytes(),
        manifest.id(),
        base == null ? null : base.id(),
        manifest.clusterId(),
        List.copyOf(deleted),
        List.copyOf(warnings));
  }
}
