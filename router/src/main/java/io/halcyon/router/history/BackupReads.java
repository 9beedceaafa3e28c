package io.halcyon.router.history;

import io.halcyon.core.runtime.Lists;
import io.halcyon.proto.v1.BackupRecord;
import io.halcyon.proto.v1.ExportRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The old timestamps that backups read. Unlike other readers, a backup has a known end: its record
/// in the cluster state, which every router sees. Not thread-safe.
final class BackupReads {
  private static final int BACKUPS_MAX = 1_000;

  /// @param segment whether it is a segment of a continuous backup's log
  private record Backup(String place, long timestamp, boolean segment) {
    /// Rotated and continuous backups are recorded under an enclosing folder. A log's record may
    /// skip segments, and says nothing about a full backup that runs beside them.
    boolean isFinishedBy(BackupRecord record) {
      String folder = record.getPlace().endsWith("/") ? record.getPlace() : record.getPlace() + "/";
      return (place + "/").startsWith(folder)
          && (segment ? timestamp <= record.getTimestamp() : timestamp == record.getTimestamp());
    }
  }

  private record Read(String reader, long from, long untilPeriod) {}

  private final Map<Backup, Read> reads = new HashMap<>();

  /// Registers a page until the end of a period. Returns false, without effect, if there are too
  /// many backups.
  boolean add(ExportRequest page, long from, String reader, long untilPeriod) {
    var backup = new Backup(page.getPlace(), page.getAtTimestamp(), page.getAllVersions());
    if (reads.size() >= BACKUPS_MAX && !reads.containsKey(backup)) {
      return false;
    }
    reads.merge(
        backup,
        new Read(reader, from, untilPeriod),
        (earlier, _) -> new Read(reader, Math.min(earlier.from(), from), untilPeriod));
    return true;
  }

  /// Removes the backups that have finished. Returns whether there were any.
  boolean removeFinished(List<BackupRecord> records) {
    return reads.keySet().removeIf(backup -> Lists.any(records, backup::isFinishedBy));
  }

  /// Adds each reader's oldest time that is still registered in `period`, and discards earlier
  /// periods.
  void addTo(Map<String, Long> oldestByReader, long period) {
    reads.values().removeIf(read -> read.untilPeriod() < period);
    reads.values().forEach(read -> oldestByReader.merge(read.reader(), read.from(), Math::min));
  }
}
