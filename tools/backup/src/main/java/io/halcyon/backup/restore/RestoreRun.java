package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.LeasedKeys;
import io.halcyon.backup.Watcher;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.core.backup.RecordReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/// Restores a backup and its chain of bases into a cluster.
///
/// Nothing is written before every required file has been read and verified. Then the backups are
/// loaded oldest first, each in key order, followed by the log. Tables are written under invisible
/// storage ids and are published atomically at the end. Key-value pairs become visible as they are
/// written; an interrupted restore of them must be repeated with `overwrite`.
///
/// Used by one thread.
public final class RestoreRun {
  /// The parameters of a restore.
  ///
  /// @param from a continuous backup, or the newest backup of a chain
  /// @param at packed timestamp; 0: the latest
  /// @param range the keys to restore, if everything is selected
  /// @param overwrite whether key-value pairs may already exist
  public record Request(
      BackupDirectory from, long at, KeyRange range, Selection selection, boolean overwrite) {}

  /// The result of a restore.
  ///
  /// @param timestamp the packed timestamp of the restored data
  /// @param written the number of records written, including deletions
  /// @param notes sentences about what was skipped
  public record Result(long timestamp, long written, List<String> notes) {}

  /// Each shard's files take some megabytes of memory while they are read.
  private static final int SHARDS_MERGED_MAX = 16;

  private static final int PROGRESS_INTERVAL_RECORDS = 100_000;

  /// How many bytes of the log's changes are sorted at a time, and reduced to the last change of
  /// each key.
  private static final long CHANGE_BYTES_MAX =
      Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 8);

  private final BackupConnection connection;
  private final Request request;
  private final Watcher watcher;
  private long read;
  private long written;

  public RestoreRun(BackupConnection connection, Request request, Watcher watcher) {
    this.connection = connection;
    this.request = request;
    this.watcher = watcher;
  }

  /// Runs the restore.
  ///
  /// @throws BackupException if the backup is damaged, or the cluster is not empty; nothing was
  ///   written
  /// @throws io.halcyon.core.failure.HalcyonException if the cluster failed, or cannot accept the
  ///   tables; key-value pairs may have been written, but no table
  public Result run() throws IOException, InterruptedException {
    RestorePoint point = RestorePoint.of(request.from(), request.at());
    Chain chain = point.chain();
    KeyRange held = new KeyRange(chain.newest().start(), chain.newest().end());
    boolean chosen = !request.selection().isAll();
    if (chosen ? !held.hasSql() : !request.range().isAll() && !held.covers(request.range())) {
      throw new BackupException("the backup does not have all keys that are to be restored");
    }
    // A backup of a prefix leaves the rest of the cluster alone.
    KeyRange range = request.range().isAll() ? held : request.range();
    KeyRange pairs = chosen ? KeyRange.NONE : range.pairs();
    if (!request.overwrite()) {
      new TargetCheck(connection).requireNone(pairs);
    }
    if (!range.hasSql()) {
      load(point, new RestoreFilter(pairs, point.leasedKeys(), Map.of()));
      return new Result(point.timestamp(), written, List.of());
    }
    LeasedKeys leased = pairs.isEmpty() ? LeasedKeys.NONE : point.leasedKeys();
    String source = chosen ? "" : chain.newest().clusterId();
    try (Tables tables = new Tables(connection, point.catalog(), request.selection(), source)) {
      load(point, new RestoreFilter(pairs, leased, tables.numbers()));
      tables.finish();
      return new Result(point.timestamp(), written, tables.notes());
    }
  }

  /// @param point a restore point whose log has been verified
  private void load(RestorePoint point, RestoreFilter filter)
      throws IOException, InterruptedException {
    Chain chain = point.chain();
    var _ = new Verification(chain, filter::mayMatch, watcher).run();
    double all = Math.max(1, chain.records());
    // A later backup's record for a key replaces an earlier backup's.
    for (Chain.Link link : chain.links()) {
      List<List<DataFile>> shards = link.byShard(filter::mayMatch);
      for (var some : shards.stream().gather(Gatherers.windowFixed(SHARDS_MERGED_MAX)).toList()) {
        load(link, some, filter, all);
      }
    }
    LatestRecords changes = new LatestRecords();
    point.forEachChange(record -> {
      if (filter.contains(record)) {
        changes.put(record);
      }
      if (changes.bytes() >= CHANGE_BYTES_MAX) {
        load(changes, filter);
      }
      if (++read % PROGRESS_INTERVAL_RECORDS == 0) {
        watcher.at(read, -1);
      }
    });
    load(changes, filter);
  }

  /// Returns when all changes are committed, because the next ones may have the same keys.
  private void load(LatestRecords changes, RestoreFilter filter) throws InterruptedException {
    try (BatchLoader loader = new BatchLoader(connection, false)) {
      changes.drain(record -> loader.add(record, filter));
      written += loader.finish();
    }
  }

  private void load(Chain.Link link, List<List<DataFile>> shards, RestoreFilter filter, double all)
      throws IOException, InterruptedException {
    try (MergedRecords records = new MergedRecords(link.directory(), shards);
        BatchLoader loader = new BatchLoader(connection, link.manifest().base() == null)) {
      for (RecordReader record = records.next(); record != null; record = records.next()) {
        read++;
        if (loader.add(record, filter) || read % PROGRESS_INTERVAL_RECORDS == 0) {
          watcher.at(read, read / all);
        }
      }
      written += loader.finish();
    }
  }
}
