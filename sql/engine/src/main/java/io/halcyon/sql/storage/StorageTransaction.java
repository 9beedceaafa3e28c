package io.halcyon.sql.storage;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.encoding.KeyRange;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One transaction over stored keys (keyspace byte included). Reads see the transaction's own
/// writes.
///
/// Calls block, and throw {@link io.halcyon.core.failure.HalcyonException}: with `MustRestart` or
/// `Conflicted` if it lost against another one, `LockNotAvailable` if a lock is not to be had (the
/// transaction goes on), `TxnEnded` if it is over, `Ambiguous` if a commit's outcome is unknown.
/// Owned by one thread at a time, except {@link #cancel}. Arrays that are handed over or out are
/// not changed afterwards by anyone.
public interface StorageTransaction {
  /// Most ranges that are read at once.
  int RANGES_MAX = 1_024;

  /// Returns the values of keys, in their order; null for what is absent.
  List<byte @Nullable []> get(List<byte[]> keys);

  /// As {@link #get}, of index entries whose rows are read next.
  default List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return get(keys);
  }

  /// Returns the value of a key, null if it is absent. That it is unchanged is checked at the
  /// commit, whatever the isolation.
  byte @Nullable [] getValidated(byte[] key);

  /// As {@link #get}; but the transaction may commit, and its snapshot may move, though they have
  /// changed since.
  List<byte @Nullable []> peek(List<byte[]> keys);

  /// As {@link #peek}; but with `READ_COMMITTED` of what is committed by now, while the statement
  /// keeps its snapshot.
  default List<byte @Nullable []> peekLatest(List<byte[]> keys) {
    long snapshot = swapSnapshot(0);
    List<byte @Nullable []> values = peek(keys);
    var _ = swapSnapshot(snapshot);
    return values;
  }

  /// Moves the snapshot up to a timestamp at which another transaction has read; loses if what has
  /// to be unchanged is not. With `SNAPSHOT` it stays where it is once something has been read.
  void advance(long timestamp);

  /// A statement begins: with `READ_COMMITTED` it reads what is committed by now. Nothing changes
  /// with other isolations.
  void newSnapshot();

  /// As {@link #newSnapshot}, with a way back.
  ///
  /// @param to what this has returned before; 0 for a new one
  /// @return the one that is left
  long swapSnapshot(long to);

  /// Says whether all that is read from now on is checked at the commit, whatever the isolation.
  ///
  /// @return what was said before
  boolean validateReads(boolean always);

  /// Bounds its waits for locks.
  ///
  /// @param millis is asked before each lock and the commit; 0 for the router's own bound
  void lockTimeout(LongSupplier millis);

  /// Returns a part of a range, in key order or, if `reverse`, against it.
  ScanPage scan(ScanRequest request);

  /// Returns parts of several ranges, each as from {@link #scan}, while each shard is asked once.
  ///
  /// @return for each range its part; those that there was no room for are left whole
  List<RangePart> scanAll(RangesRequest request);

  /// Returns the first key of a range that the transaction has written, which shards do not know;
  /// `end` if there is none.
  byte[] knownToShardsUpTo(byte[] start, byte[] end);

  /// Returns whether the transaction has written or removed a key.
  default boolean hasWritten(byte[] key) {
    return Arrays.equals(knownToShardsUpTo(key, Arrays.copyOf(key, key.length + 1)), key);
  }

  /// Has the shards evaluate a fragment over their rows of a range that is all {@linkplain
  /// #knownToShardsUpTo known to them}.
  ///
  /// @param part as in {@link ScanRequest}
  /// @param fragment as {@link io.halcyon.sql.fragment.Fragment} makes it
  default ShardScan scanAtShards(
      byte[] start, byte[] end, byte @Nullable [] part, byte[] fragment) {
    return scanAtShards(List.of(new KeyRange(start, end, part)), fragment);
  }

  /// The same for the first of some ranges. The fragment joins it with the others, and all count as
  /// read.
  ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment);

  /// Locks keys; what they hold is returned as by {@link #get}.
  ///
  /// `KEY_SHARE` shows the newest versions, too, but neither reads them nor moves the snapshot.
  ///
  /// @param existingOnly whether keys that turn out to be absent are only read
  LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly);

  /// Locks keys, also absent ones.
  default LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait policy) {
    return lock(keys, strength, policy, false);
  }

  /// Fetches in one round trip what is about to be read and locked. A hint: it changes no result,
  /// and waits for no lock.
  default void prefetch(List<byte[]> reads, List<KeyLock> locks) {}

  /// Releases the prefetched locks that were not asked for since.
  default void endPrefetch() {}

  record KeyLock(byte[] key, LockStrength strength) {}

  /// Returns whether all four strengths are told apart. While the cluster works at an older level
  /// there are only `SHARE` and `UPDATE`, and locks stay until the transaction ends.
  boolean hasLockModes();

  /// Waits until those of some keys that it has locked `NO_KEY_UPDATE` are locked `UPDATE`.
  void upgradeLocks(List<byte[]> keys);

  /// Takes keys that are about to be written for absent, without asking: the commit loses if one is
  /// there then.
  ///
  /// @return false if that cannot be done; nothing has happened then
  boolean presumeVacant(List<byte[]> keys);

  /// Buffers a change of a row that it has neither read nor written: the commit, which must come
  /// next, loses if there is none.
  ///
  /// @param patch as {@link io.halcyon.sql.encoding.RowPatch} has it; null removes the row
  /// @return false if that cannot be done; nothing has happened then
  boolean patch(byte[] key, byte @Nullable [] patch);

  /// Returns what the commit was answered about a patch; empty for nothing.
  default byte[] patchAnswer() {
    return new byte[0];
  }

  /// As {@link Storage#hasValuesApart}.
  boolean hasValuesApart();

  /// Buffers a write.
  void put(byte[] key, byte[] value);

  /// Buffers an update of a row that changes none of its key columns: it does not conflict with
  /// `KEY_SHARE`.
  default void putKeepingKeys(byte[] key, byte[] value) {
    put(key, value);
  }

  /// Buffers a write that is removed some time after the commit.
  void putFor(byte[] key, byte[] value, Duration life);

  /// Buffers a removal.
  void delete(byte[] key);

  /// Buffers a write, or with null a removal, of a key that nobody changes without changing another
  /// one which this transaction writes, too: an index's entry with its row. That one's check for
  /// conflicts stands for both.
  default void derive(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
  }

  /// Fails as the writes would, if so many keys are more than any transaction may write.
  default void requireWritable(long keys) {}

  /// Returns from how many bytes on per-row state should go to a [#diskMap]; `Long.MAX_VALUE` if
  /// there is no disk for it, and then the writes are bounded by memory, too.
  default long spillBytes() {
    return Long.MAX_VALUE;
  }

  /// Creates an empty map, if [#spillBytes] says that there is a disk.
  default DiskMap diskMap() {
    throw new IllegalStateException("this storage has no temporary files");
  }

  void savepoint(String name);

  /// Undoes the writes since a savepoint, and releases the locks that were taken since.
  void rollbackTo(String name);

  void release(String name);

  /// Relies on keys being unchanged up to a timestamp, without reading them. A commit that comes
  /// later checks that they still are.
  void relyOn(KeyRange keys, long until);

  /// Commits; the transaction is over whatever this throws. Returns its timestamp, 0 if it wrote
  /// nothing.
  ///
  /// @param notAfter the greatest timestamp at which it may write; beyond it is `MustRestart`
  long commit(long notAfter);

  /// Commits without a bound on the timestamp.
  default long commit() {
    return commit(Long.MAX_VALUE);
  }

  /// Ends it without effect; nothing happens if it is over.
  void rollback();

  /// Returns the snapshot that is read; 0 before the first read.
  long readTimestamp();

  /// Makes the call under way fail, and all that read, write or commit until {@link #resume}. One
  /// that waits for a lock ends the transaction. Any thread.
  void cancel();

  /// Takes calls again after {@link #cancel}.
  default void resume() {}

  /// Begins to count what is asked of shards; returns what tells how much it has been since.
  Supplier<Traffic> meter();

  /// Says that the next {@link #get} asks for the rows of the index entries that are read now, so
  /// that shards can send them along. It changes no result.
  ///
  /// @param mapping an encoded {@link io.halcyon.sql.encoding.RowKeyMapping}
  /// @param rowsMax of how many of the first entries
  record RowHint(byte[] mapping, int rowsMax) {}

  /// A range to read.
  ///
  /// @param start first key
  /// @param end first key that is not in it
  /// @param part the distribution part of all keys in it, so that one shard is asked; null to ask
  ///   all
  /// @param limit most rows
  record ScanRequest(
      byte[] start,
      byte[] end,
      byte @Nullable [] part,
      int limit,
      boolean reverse,
      @Nullable RowHint rows) {
    public ScanRequest(
        byte[] start, byte[] end, byte @Nullable [] part, int limit, boolean reverse) {
      this(start, end, part, limit, reverse, null);
    }
  }

  /// Rows of a range.
  ///
  /// @param more whether there may be more: go on behind the last key, or before it if reverse
  record ScanPage(List<byte[]> keys, List<byte[]> values, boolean more) {}

  /// Ranges to read.
  ///
  /// @param ranges in the order of their keys or, if `reverse`, against it; none with a key of
  ///   another. At most {@link #RANGES_MAX}, no points
  /// @param limit about how many rows are wanted now
  /// @param limitEach how many rows of each range are wanted at all; there may be more if it comes
  ///   in several parts
  record RangesRequest(
      List<KeyRange> ranges, int limit, int limitEach, boolean reverse, @Nullable RowHint rows) {
    public RangesRequest(List<KeyRange> ranges, int limit, int limitEach, boolean reverse) {
      this(ranges, limit, limitEach, reverse, null);
    }
  }

  /// Rows of one of several ranges.
  ///
  /// @param rest what is left of the range; null for nothing
  record RangePart(List<byte[]> keys, List<byte[]> values, @Nullable KeyRange rest) {}

  /// What was locked.
  ///
  /// @param values as of {@link #get}; null also for what was skipped
  /// @param skipped for each key, whether it was left alone because another one has it
  /// @param changed for each key, whether it is absent or newer than the snapshot
  record LockedRows(List<byte @Nullable []> values, boolean[] skipped, boolean[] changed) {
    /// Of keys that nobody else has, or has changed.
    public static LockedRows uncontended(List<byte @Nullable []> values) {
      return new LockedRows(values, new boolean[values.size()], new boolean[values.size()]);
    }
  }
}
