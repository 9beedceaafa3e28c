package io.halcyon.backup.restore;

import io.halcyon.backup.BackupException;
import io.halcyon.backup.KeyRange;
import io.halcyon.backup.Watcher;
import io.halcyon.backup.format.BackupDirectory;
import io.halcyon.backup.format.DataFile;
import io.halcyon.backup.rpc.BackupConnection;
import io.halcyon.core.backup.RecordReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;

/// Restores a backup, with all that it adds to, into a cluster.
///
/// Nothing is written before every file that is needed has been read and found whole. Then the
/// backups are written one after the other, oldest first, each in key order. Tables are written
/// where nobody sees them, and appear at the end, all at once. Key-value pairs appear as they are
/// written; a restore of them that was interrupted is run again, with `overwrite`.
///
/// Used by one thread.
public final class RestoreRun {
  /// What to restore.
  ///
  /// @param from the newest backup
  /// @param at packed timestamp of the backup in the chain to end with; 0: the newest
  /// @param range of keys
  /// @param tables names of the only tables to restore; empty: what is in the range
  /// @param overwrite whether key-value pairs may be there already
  public record Request(
      BackupDirectory from, long at, KeyRange range, List<String> tables, boolean overwrite) {
    public Request {
      tables = List.copyOf(tables);
    }
  }

  /// What was done.
  ///
  /// @param timestamp packed; what the cluster holds now is of this moment
  /// @param written records, deletions included
  public record Result(long timestamp, long written) {}

  /// Each takes some megabytes of memory while it is read.
  private static final int SHARDS_MERGED_MAX = 16;

  private static final int RECORDS_UNTOLD_MAX = 100_000;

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

  /// Restores.
  ///
  /// @throws BackupException if the backup is damaged, or the cluster is not empty: then nothing
  ///   was written
  /// @throws io.halcyon.core.failure.HalcyonException if the cluster failed, or cannot take the
  ///   tables: then key-value pairs may be written, and no table
  public Result run() throws IOException, InterruptedException {
    Chain chain = Chain.of(request.from());
    if (request.at() != 0) {
      chain = chain.upTo(request.at());
    }
    KeyRange held = new KeyRange(chain.newest().start(), chain.newest().end());
    boolean chosen = !request.tables().isEmpty();
    if (chosen ? !held.hasSql() : !request.range().isAll() && !held.covers(request.range())) {
      throw new BackupException("the backup does not have all keys that are to be restored");
    }
    // A backup of a prefix leaves the rest of the cluster alone.
    KeyRange range = request.range().isAll() ? held : request.range();
    KeyRange pairs = chosen ? KeyRange.NONE : range.pairs();
    if (!request.overwrite()) {
      new TargetCheck(connection).requireNone(pairs);
    }
    if (range.hasSql()) {
      try (Tables tables = new Tables(connection, SavedCatalogRows.read(chain), request.tables())) {
        load(chain, new Wanted(pairs, tables.numbers()));
        tables.finish();
      }
    } else {
      load(chain, new Wanted(pairs, Map.of()));
    }
    return new Result(chain.newest().timestamp(), written);
  }

  private void load(Chain chain, Wanted wanted) throws IOException, InterruptedException {
    var _ = new Verification(chain, wanted::meets, watcher).run();
    double all = Math.max(1, chain.records());
    // What a later backup has of a key replaces what an earlier one has.
    for (Chain.Link link : chain.links()) {
      List<List<DataFile>> shards = link.byShard(wanted::meets);
      for (var some : shards.stream().gather(Gatherers.windowFixed(SHARDS_MERGED_MAX)).toList()) {
        load(link, some, wanted, all);
      }
    }
  }

  private void load(Chain.Link link, List<List<DataFile>> shards, Wanted wanted, double all)
      throws IOException, InterruptedException {
    try (MergedRecords records = new MergedRecords(link.directory(), shards);
        Loading loading = new Loading(connection, link.manifest().base() == null)) {
      for (RecordReader record = records.next(); record != null; record = records.next()) {
        read++;
        if (loading.add(record, wanted) || read % RECORDS_UNTOLD_MAX == 0) {
          watcher.at(read, read / all);
        }
      }
      written += loading.finish();
    }
  }
}
