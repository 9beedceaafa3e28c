package io.halcyon.raftstorage.engine.export;

import io.halcyon.core.backup.RecordWriter;
import io.halcyon.raftstorage.engine.format.ColumnFamily;
import io.halcyon.raftstorage.engine.format.Layout;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.read.HistoryBuckets;
import io.halcyon.raftstorage.engine.read.NewestCursor;
import io.halcyon.raftstorage.engine.rocks.BoundedIterator;
import io.halcyon.raftstorage.engine.rocks.Database;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.Snapshot;

/// Exports the state of a range at a timestamp, or its changes since an earlier timestamp.
///
/// The newest versions and the history buckets from the earlier timestamp on hold all needed data,
/// including deletions; see {@link ChangeScanner}. All iterators read one RocksDB snapshot, because
/// a version moves between column families when it is superseded.
///
/// Thread-safe.
public final class ExportScanner {
  private final Database database;
  private final GcHorizon horizon;

  public ExportScanner(Database database, GcHorizon horizon) {
    this.database = database;
    this.horizon = horizon;
  }

  public ExportPage export(ExportRange range) {
    long oldest = range.sinceTs() > 0 ? range.sinceTs() : range.readAt();
    horizon.check(oldest);
    if (Arrays.compareUnsigned(range.start(), range.end()) >= 0) {
      return new ExportPage(new RecordWriter(0), null);
    }
    Snapshot snapshot = database.snapshot();
    List<SupersededCursor> history = new ArrayList<>();
    try (NewestCursor newest =
        new NewestCursor(
            new BoundedIterator(
                database,
                ColumnFamily.NEWEST,
                snapshot,
                range.start(),
                range.end(),
                BoundedIterator.Caching.BYPASS),
            false)) {
      newest.start();
      for (int bucket : HistoryBuckets.from(database, snapshot, Layout.bucket(oldest))) {
        open(history, snapshot, bucket, range);
      }
      // Dropping SST files ignores snapshots, but does not affect open iterators.
      horizon.check(oldest);
      return new ExportMerge(range, newest, history).page();
    } finally {
      history.forEach(SupersededCursor::close);
      database.release(snapshot);
    }
  }

  public VersionPage versions(ExportRange range, long resumeTs, RecentWrites recent) {
    horizon.check(range.sinceTs());
    if (range.sinceTs() == range.readAt()
        || Arrays.compareUnsigned(range.start(), range.end()) >= 0) {
      return new VersionPage(new ExportPage(new RecordWriter(0), null), 0, 0);
    }
    Snapshot snapshot = database.snapshot();
    try (var export =
        new VersionExport(
            database, snapshot, range, resumeTs, recent.after(range.sinceTs(), range.start()))) {
      for (int bucket : HistoryBuckets.from(database, snapshot, Layout.bucket(range.sinceTs()))) {
        export.add(HistoryBuckets.iterate(database, snapshot, bucket, range.start(), range.end()));
      }
      horizon.check(range.sinceTs());
      return export.page();
    } finally {
      database.release(snapshot);
    }
  }

  private void open(
      List<SupersededCursor> cursors, Snapshot snapshot, int bucket, ExportRange range) {
    SupersededCursor cursor =
        new SupersededCursor(
            HistoryBuckets.iterate(database, snapshot, bucket, range.start(), range.end()),
            range.sinceTs(),
            range.readAt());
    cursors.add(cursor);
    cursor.start();
  }
}
