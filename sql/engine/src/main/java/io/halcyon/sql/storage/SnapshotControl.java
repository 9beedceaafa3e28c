package io.halcyon.sql.storage;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides at which snapshot a transaction reads, and which of its reads the commit validates.
public interface SnapshotControl extends StorageReads {
  /// Starts a statement, which under `READ_COMMITTED` gets a new snapshot. Does nothing at other
  /// isolation levels.
  void newSnapshot();

  /// Like {@link #newSnapshot}, but lets the caller restore the previous snapshot.
  ///
  /// @param to a snapshot that this method returned earlier; 0 for a new one. At every isolation
  ///   level, it may also be the timestamp for a snapshot that has none yet
  /// @return the snapshot that was replaced
  long swapSnapshot(long to);

  /// Advances the snapshot to a timestamp at which another transaction has read. Fails if a
  /// validated read has changed. Under `SNAPSHOT`, the snapshot stays fixed once something has been
  /// read.
  void advance(long timestamp);

  /// Under `SNAPSHOT`, lets the snapshot advance again. The writes so far still conflict with all
  /// that was committed after the old snapshot.
  void endSnapshot();

  /// Like {@link #peek}, but under `READ_COMMITTED` reads the latest committed values. The
  /// statement keeps its snapshot.
  default List<byte @Nullable []> peekLatest(StorageReads from, List<byte[]> keys) {
    long snapshot = swapSnapshot(0);
    List<byte @Nullable []> values = from.peek(keys);
    var _ = swapSnapshot(snapshot);
    return values;
  }

  /// Sets whether the commit validates all reads from now on, at every isolation level.
  ///
  /// @return the previous setting
  boolean validateReads(boolean always);

  /// Fails with a conflict if something that a serializable transaction has read or locked has
  /// changed up to its snapshot, or up to a later timestamp. An error that rests on that state
  /// could otherwise contradict the transaction's own reads.
  ///
  /// @param upTo 0 for the snapshot
  void checkReads(long upTo);

  /// Reports to an observer what is read and locked from now on, except by {@link
  /// RowLocks#lockForInsert}. A transaction whose snapshot never moves and that sees no later
  /// commit may ignore it.
  void observeReads(ReadObserver observer);
}
