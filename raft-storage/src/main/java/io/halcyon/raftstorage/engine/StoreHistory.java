package io.halcyon.raftstorage.engine;

import io.halcyon.core.failure.HalcyonException;
import io.halcyon.raftstorage.engine.change.ChangeCheck;
import io.halcyon.raftstorage.engine.change.ChangePage;
import io.halcyon.raftstorage.engine.change.ChangeScanner;
import io.halcyon.raftstorage.engine.change.ChangeSlice;
import io.halcyon.raftstorage.engine.export.ExportPage;
import io.halcyon.raftstorage.engine.export.ExportRange;
import io.halcyon.raftstorage.engine.export.ExportScanner;
import io.halcyon.raftstorage.engine.export.VersionPage;
import io.halcyon.raftstorage.engine.read.GcHorizon;
import io.halcyon.raftstorage.engine.rocks.Database;
import io.halcyon.raftstorage.engine.rocks.StoreGate;
import io.halcyon.raftstorage.engine.write.StoreWriter;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads what was written to a store between two timestamps: for watches, feeds, backups and the
/// validation of reads. Threads and failures are as for {@link ShardStore}.
public final class StoreHistory {
  private final StoreGate gate;
  private final StoreWriter writer;
  private final ChangeScanner changes;
  private final ExportScanner exports;

  StoreHistory(Database database, StoreWriter writer, GcHorizon horizon) {
    this.gate = database.gate();
    this.writer = writer;
    this.changes = new ChangeScanner(database, horizon, writer.watermarks());
    this.exports = new ExportScanner(database, horizon);
  }

  /// Returns every version and deletion of a range in `(afterTs, upToTs]`.
  ///
  /// Costs a scan of the range's newest versions, and of its history since `afterTs`.
  ///
  /// @param limit maximum changes, unless a single timestamp has more
  /// @throws HalcyonException with `OutOfRange` if `afterTs` is below the GC horizon
  public ChangePage changes(
      byte[] start, byte @Nullable [] end, long afterTs, long upToTs, int limit) {
    return gate.call(() -> changes.changes(start, end, afterTs, upToTs, limit));
  }

  /// Returns the first changes of one timestamp in a range. Fails as [#changes] does.
  ///
  /// @param keysMax maximum keys examined in `newest` and in each bucket of history
  public ChangeSlice changesAt(byte[] start, byte @Nullable [] end, long timestamp, int keysMax) {
    return gate.call(() -> changes.changesAt(start, end, timestamp, keysMax));
  }

  /// Returns one page of a backup of a range, in key order.
  ///
  /// An incremental export costs a scan of the range's newest versions, and of its history after
  /// the *since* timestamp.
  ///
  /// @throws HalcyonException with `OutOfRange` if the range's earlier timestamp is below the GC
  ///   horizon
  public ExportPage export(ExportRange range) {
    return gate.call(() -> exports.export(range));
  }

  /// Returns one page of all versions and deletions between a range's timestamps, by key and then
  /// by timestamp; fails as {@link #export}.
  ///
  /// @param resumeTs of the previous page; 0 for the first
  public VersionPage exportVersions(ExportRange range, long resumeTs) {
    return gate.call(() -> exports.versions(range, resumeTs, writer.recent()));
  }

  /// Returns whether any key in a range was written or deleted in `(afterTs, upToTs]`. The deletion
  /// of an absent key changes nothing and does not count.
  ///
  /// @param keysMax the page ends after about this many keys
  /// @param owns whether the shard serves a key; other keys do not count
  /// @throws HalcyonException with `OutOfRange` if `afterTs` is below the GC horizon
  public ChangeCheck changed(
      byte[] start,
      byte @Nullable [] end,
      long afterTs,
      long upToTs,
      int keysMax,
      Predicate<byte[]> owns) {
    return gate.call(() -> changes.changed(start, end, afterTs, upToTs, keysMax, owns));
  }
}
