package io.halcyon.sql.storage;

import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.encoding.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One transaction over stored keys (keyspace byte included). Reads see the transaction's own
/// writes.
///
/// Calls block, and throw {@link io.halcyon.core.failure.HalcyonException}: with `MustRestart` or
/// `Conflicted` for a serialization failure, `LockNotAvailable` if a lock cannot be acquired (the
/// transaction continues), `TxnEnded` if the transaction has ended, `Ambiguous` if a commit's
/// outcome is unknown. Owned by one thread at a time, except {@link #cancel}. Arrays that are
/// passed in or returned must not be modified afterwards.
public interface StorageTransaction {
  /// The maximum number of ranges in one read.
  int RANGES_MAX = 1_024;

  /// Returns the values of keys, in the same order; null for an absent key.
  List<byte @Nullable []> get(List<byte[]> keys);

  /// Like {@link #get}, for index entries whose rows are read next.
  default List<byte @Nullable []> getEntries(List<byte[]> keys, RowHint rows) {
    return get(keys);
  }

  /// Returns the value of a key; null if it is absent. The commit validates the read at every
  /// isolation level.
  byte @Nullable [] getValidated(byte[] key);

  /// Like {@link #get}, but the read is not validated: the transaction may commit, and its snapshot
  /// may advance, even if the keys have changed since.
  List<byte @Nullable []> peek(List<byte[]> keys);

  /// Like {@link #peek}, but under `READ_COMMITTED` reads the latest committed values. The
  /// statement keeps its snapshot.
  default List<byte @Nullable []> peekLatest(List<byte[]> keys) {
    long snapshot = swapSnapshot(0);
    List<byte @Nullable []> values = peek(keys);
    var _ = swapSnapshot(snapshot);
    return values;
  }

  /// Advances the snapshot to a timestamp at which another transaction has read. Fails if a
  /// validated read has changed. Under `SNAPSHOT`, the snapshot stays fixed once something has been
  /// read.
  void advance(long timestamp);

  /// Under `SNAPSHOT`, lets the snapshot advance again. The writes so far still conflict with all
  /// that was committed after the old snapshot.
  default void endSnapshot() {}

  /// Starts a statement, which under `READ_COMMITTED` gets a new snapshot. Does nothing at other
  /// isolation levels.
  void newSnapshot();

  /// Like {@link #newSnapshot}, but lets the caller restore the previous snapshot.
  ///
  /// @param to a snapshot that this method returned earlier; 0 for a new one
  /// @return the snapshot that was replaced
  long swapSnapshot(long to);

  /// Sets whether the commit validates all reads from now on, at every isolation level.
  ///
  /// @return the previous setting
  boolean validateReads(boolean always);

  /// Sets the timeout for lock waits.
  ///
  /// @param millis called before each lock and before the commit; 0 for the router's own timeout
  void lockTimeout(LongSupplier millis);

  /// Reports to an observer what is read and locked from now on, except by {@link #lockForInsert}.
  /// A transaction whose snapshot never moves and that sees no later commit may ignore it.
  default void observeReads(ReadObserver observer) {}

  /// Returns a page of a range, in key order or, if `reverse`, in descending order.
  ScanPage scan(ScanRequest request);

  /// Returns a page of each of several ranges, like {@link #scan}, with one request per shard.
  ///
  /// @return a part for each range; a range that exceeds the limit is returned unread, as its own
  ///   rest
  List<RangePart> scanAll(RangesRequest request);

  /// Returns an upper bound on the number of buffered writes, at no cost.
  long writeCount();

  /// Returns the leading buffered writes of a range, which the shards do not know yet; see {@link
  /// WritePage#of}.
  WritePage writesIn(KeyRange range, int countMax, long bytesMax);

  /// Returns whether the transaction has written or removed a key.
  boolean hasWritten(byte[] key);

  /// Chooses among interchangeable new keys one that adds no shard to the commit.
  ///
  /// @param keys supplies any number of keys with random tokens, by their index; may be called by
  ///   another thread until this returns
  /// @return the index of such a key; 0 if none was found
  default int chooseKey(IntFunction<byte[]> keys) {
    return 0;
  }

  /// Returns whether {@link #scanAtShards} can read a range. Below cluster version 16 the range
  /// must have no buffered writes.
  boolean canScanAtShards(KeyRange range);

  /// Like the other `scanAtShards`, for a range without buffered writes.
  ///
  /// @param part as in {@link KeyRange}
  default ShardScan scanAtShards(
      byte[] start, byte[] end, byte @Nullable [] part, byte[] fragment) {
    return scanAtShards(List.of(new KeyRange(start, end, part)), fragment, List.of());
  }

  /// Has the shards evaluate a fragment over the first range. The fragment joins it with the other
  /// ranges, and all count as read.
  ///
  /// @param fragment an encoded {@link io.halcyon.sql.fragment.Fragment}
  /// @param writes all buffered writes in the ranges, in key order. The shards ignore the stored
  ///   rows of these keys, and evaluate the values that are given
  ShardScan scanAtShards(List<KeyRange> ranges, byte[] fragment, List<WritePage.Write> writes);

  /// Locks keys, and returns their values as {@link #get} does.
  ///
  /// `KEY_SHARE` also returns the newest versions, but neither counts as a read nor advances the
  /// snapshot.
  ///
  /// @param existingOnly whether absent keys are only read, not locked
  LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait policy, boolean existingOnly);

  /// Locks keys, including absent ones.
  default LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait policy) {
    return lock(keys, strength, policy, false);
  }

  /// Locks existing rows as a statement requests it; absent keys are only read.
  default LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    return lock(keys, lock.strength(), lock.policy(), true);
  }

  /// Under `READ_COMMITTED`, announces that a row is read next, and then passed to {@link
  /// #lockRows} if it exists, so that both can share one request. This is a hint: it changes no
  /// result, and waits for no lock.
  ///
  /// @param lock stronger than `KEY_SHARE`
  default void lockFirst(byte[] key, RowLock lock) {}

  /// How {@link #lockForInsert} treats keys that exist or that another transaction has locked.
  enum InsertLock {
    /// Locks all keys, and waits for their holders.
    ALL,
    /// Locks the absent keys, and waits for their holders. Existing keys are only read.
    ABSENT,
    /// Like `ABSENT`, but skips keys instead of waiting.
    ABSENT_AND_FREE
  }

  /// Locks keys that are about to be inserted, and returns their newest versions. Under `SNAPSHOT`,
  /// a key that another transaction has written since the snapshot is reported as changed, and is
  /// no serialization failure yet.
  default LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    return lock(
        keys,
        LockStrength.NO_KEY_UPDATE,
        kind == InsertLock.ABSENT_AND_FREE ? LockWait.SKIP : LockWait.WAIT);
  }

  /// Returns whether the last request for locks was one of {@link #lock} with `NOWAIT` or `SKIP`.
  default boolean refusesToWait() {
    return false;
  }

  /// Returns how many keys the transaction has locked.
  default int lockCount() {
    return 0;
  }

  /// Fetches in one round trip the keys that are about to be read and locked. This is a hint: it
  /// changes no result, and waits for no lock.
  default void prefetch(List<byte[]> reads, List<KeyLock> locks) {}

  /// Releases the prefetched locks that were not requested since.
  default void endPrefetch() {}

  record KeyLock(byte[] key, LockStrength strength) {}

  /// Returns whether all four lock strengths are distinguished. At an older cluster version there
  /// are only `SHARE` and `UPDATE`, and locks stay until the transaction ends.
  boolean hasLockModes();

  /// Upgrades the transaction's `NO_KEY_UPDATE` locks on these keys to `UPDATE`, waiting if
  /// necessary.
  void upgradeLocks(List<byte[]> keys);

  /// Makes other transactions that insert these unique keys wait, because this one has deleted
  /// them. It does not wait itself, and the commit does not depend on it.
  default void lockRemoved(List<byte[]> keys) {}

  /// Assumes, without reading, that keys about to be written are absent. The commit fails if one
  /// exists.
  ///
  /// @return false, without effect, if a blind write is not possible
  boolean assumeAbsent(List<byte[]> keys);

  /// Returns whether the cluster version can apply a patch.
  ///
  /// @param patch as for {@link #patch}
  boolean supportsPatch(byte @Nullable [] patch);

  /// Buffers a blind update of a row that the transaction has neither read nor written. The commit
  /// must come next, and fails if the row does not exist.
  ///
  /// @param key of a table that is neither temporary nor cached
  /// @param patch an encoded {@link io.halcyon.sql.encoding.RowPatch}; null deletes the row
  void patch(byte[] key, byte @Nullable [] patch);

  /// Returns the result of the patch from the commit's response; empty if there is none.
  default byte[] patchResult() {
    return new byte[0];
  }

  /// As {@link Storage#supportsOutOfLineValues}.
  boolean supportsOutOfLineValues();

  /// Buffers a write.
  void put(byte[] key, byte[] value);

  /// Buffers an update of a row that changes none of its key columns: it does not conflict with
  /// `KEY_SHARE`.
  default void putKeepingKeys(byte[] key, byte[] value) {
    put(key, value);
  }

  /// Buffers a write that expires some time after the commit.
  void putWithTtl(byte[] key, byte[] value, Duration life);

  /// Buffers a delete.
  void delete(byte[] key);

  /// Buffers a write, or with null a delete, of a derived key such as an index entry. Any writer of
  /// that key also writes a base key, such as the row, which this transaction writes too. The
  /// conflict check of the base key covers both.
  default void putDerived(byte[] key, byte @Nullable [] value) {
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
  }

  /// Fails early, as the writes would, if this many keys exceed the limit of a transaction.
  default void requireWritable(long keys) {}

  /// Declares that the transaction does bulk work from now on, which shards do not count as load.
  default void markBulk() {}

  /// Returns the size in bytes above which per-row state should spill to a [#diskMap]. Returns
  /// `Long.MAX_VALUE` if there is no spill space; the writes are then bounded by memory too.
  default long spillBytes() {
    return Long.MAX_VALUE;
  }

  /// Creates an empty map. Allowed only if [#spillBytes] reports spill space.
  default DiskMap diskMap() {
    throw new IllegalStateException("this storage has no temporary files");
  }

  void savepoint(String name);

  /// Undoes the writes since a savepoint, and releases the locks that were taken since.
  void rollbackTo(String name);

  void release(String name);

  /// Records, without reading, that keys are known to be unchanged up to a timestamp. A commit
  /// above that timestamp validates that they still are.
  void assumeUnchanged(KeyRange keys, long until);

  /// Keeps the commit above all snapshots that this process knows of now. Otherwise a transaction
  /// may commit at its own snapshot, and so appear in later snapshots that were taken before its
  /// commit.
  default void commitAfterPresent() {}

  /// Commits, and returns the commit timestamp; 0 if nothing was written. The transaction has ended
  /// even if this throws.
  ///
  /// @param notAfter the highest allowed commit timestamp; above it the commit fails with
  ///   `MustRestart`
  long commit(long notAfter);

  /// Commits without a bound on the timestamp.
  default long commit() {
    return commit(Long.MAX_VALUE);
  }

  /// Rolls back the transaction. Does nothing if it has ended.
  void rollback();

  /// Drops the reads and writes after a conflict, and hands the transaction's age and row locks to
  /// a new one. This one has then ended. After a failed commit, some of the locks are released.
  ///
  /// @return null, without effect, if the transaction has nothing to hand over
  default @Nullable StorageTransaction restart() {
    return null;
  }

  /// Fails with a conflict if something that a serializable transaction has read or locked has
  /// changed up to its snapshot, or up to a later timestamp. An error that rests on that state
  /// could otherwise contradict the transaction's own reads.
  ///
  /// @param upTo 0 for the snapshot
  default void checkReads(long upTo) {}

  /// Returns whether a conflict has taken the transaction's locks from it, as a deadlock or a
  /// failover does.
  default boolean hasLostLocks() {
    return false;
  }

  /// Returns the timestamp of the snapshot; 0 before the first read.
  long readTimestamp();

  /// Makes the call in progress fail, and all reads, writes and commits until {@link #resume}.
  /// Cancelling a lock wait ends the transaction. Any thread may call it.
  void cancel();

  /// Accepts calls again after {@link #cancel}.
  default void resume() {}

  /// Keeps the transaction from timing out as idle while its session waits elsewhere.
  void keepAlive();

  /// Starts counting shard requests, and returns a supplier of the traffic since this call.
  Supplier<Traffic> meter();

  /// A hint that the next {@link #get} requests the rows of the index entries being read, so that
  /// shards can send them along. It changes no result.
  ///
  /// @param mapping an encoded {@link io.halcyon.sql.encoding.RowKeyMapping}
  /// @param rowsMax the number of leading entries whose rows are needed
  record RowHint(byte[] mapping, int rowsMax) {}

  /// A range to read.
  ///
  /// @param range not a single key
  /// @param limit the maximum number of rows; 0 only asks whether there are any
  /// @param run how many consecutive rows are expected on one shard; it changes no result
  record ScanRequest(KeyRange range, int limit, boolean reverse, @Nullable RowHint rows, int run) {
    /// @param part as in {@link KeyRange}
    public ScanRequest(
        byte[] start, byte[] end, byte @Nullable [] part, int limit, boolean reverse) {
      this(new KeyRange(start, end, part), limit, reverse, null, 0);
    }

    /// Returns the inclusive start.
    public byte[] start() {
      return range.start();
    }

    /// Returns the exclusive end.
    public byte[] end() {
      return range.toBefore();
    }
  }

  /// A page of a range.
  ///
  /// @param more whether there may be more rows: continue after the last key, or before it in a
  ///   reverse scan
  record ScanPage(List<byte[]> keys, List<byte[]> values, boolean more) {}

  /// Ranges to read.
  ///
  /// @param ranges disjoint ranges in key order or, if `reverse`, in descending order; at most
  ///   {@link #RANGES_MAX}, and no single keys
  /// @param limit the approximate number of rows to return from this call
  /// @param limitEach the total number of rows needed from each range; a range that arrives in
  ///   several parts may return more
  record RangesRequest(
      List<KeyRange> ranges, int limit, int limitEach, boolean reverse, @Nullable RowHint rows) {
    public RangesRequest(List<KeyRange> ranges, int limit, int limitEach, boolean reverse) {
      this(ranges, limit, limitEach, reverse, null);
    }
  }

  /// A page of one of several ranges.
  ///
  /// @param rest the unread remainder of the range; null if there is none
  record RangePart(List<byte[]> keys, List<byte[]> values, @Nullable KeyRange rest) {}

  /// The result of a lock request.
  ///
  /// @param values as from {@link #get}; also null for a skipped key
  /// @param skipped for each key, whether it was skipped because another transaction has locked it
  /// @param changed for each key, whether it is absent or newer than the snapshot
  record LockedRows(List<byte @Nullable []> values, boolean[] skipped, boolean[] changed) {
    /// Returns the result for keys that no other transaction has locked or changed.
    public static LockedRows uncontended(List<byte @Nullable []> values) {
      return new LockedRows(values, new boolean[values.size()], new boolean[values.size()]);
    }
  }
}
