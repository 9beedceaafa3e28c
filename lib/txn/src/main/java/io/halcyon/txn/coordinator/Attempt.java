package io.halcyon.txn.coordinator;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.Check;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.TxnId;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Write;
import io.halcyon.txn.spill.BufferedWrite;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The state of a transaction's current attempt: its id, snapshot, writes, reads and locks.
final class Attempt {
  private final Isolation isolation;
  private final long givenReadAt;
  private WriteBuffer writes = new WriteBuffer();
  private final ReadSet reads;
  private final JoinedRows joined = new JoinedRows();
  private final HeldLocks locks = new HeldLocks();
  private final SpeculativeLocks speculative = new SpeculativeLocks();
  private TxnRowCache rows = new TxnRowCache();
  // Covers all attempts, because locks survive a restart.
  private final Set<ShardId> lockShards = new LinkedHashSet<>();
  // The keys that earlier attempts may have locked, whether or not the commit verifies them.
  private final Set<Key> inheritedLocks = new LinkedHashSet<>();
  private final Set<Key> contended = new LinkedHashSet<>();
  // Written keys that certainly have no intent of this attempt and will never get one.
  private final Set<Key> withoutIntent = new HashSet<>();

  private final Set<Key> assumedAbsent = new HashSet<>();
  private final Set<Key> lockedForInsert = new HashSet<>();
  private @Nullable Key patched;
  // For spilled writes: keys below this one may have intents whose resolution has not started.
  private @Nullable Key preparedBelow;
  private @Nullable BatchedShards batchedShards;
  private RequestId request;
  private boolean sharesSnapshots;
  private @Nullable Key anchor;
  private final long coordinator;
  private int number;
  private long readAt;
  private long firstReadAt;
  private long firstLockAt;
  // The snapshot that the session has ended; 0 if it has not.
  private long endedSnapshot;
  private boolean hasRead;
  private int restarts;
  private boolean preparing;
  private int commitVariants;
  private boolean mayStillCommit;
  private boolean superseded;
  private boolean lockLost;

  Attempt(
      RequestId request,
      long coordinator,
      @Nullable Key anchor,
      Isolation isolation,
      int readSpansMax,
      long givenReadAt) {
    this.request = request;
    this.coordinator = coordinator;
    this.anchor = anchor;
    this.isolation = isolation;
    this.givenReadAt = givenReadAt;
    this.readAt = givenReadAt;
    this.reads = new ReadSet(readSpansMax);
  }

  Isolation isolation() {
    return isolation;
  }

  TxnId id() {
    return new TxnId(request, coordinator, number);
  }

  void reassignRequestId(RequestId name) {
    request = name;
  }

  /// Sets the anchor unless it is already set. Intents and saved locks on any shard contain the
  /// anchor, so a pinned key is replaced by a key that has only its token.
  TxnRef ensureAnchor(Key key) {
    Key fixed = anchor == null ? new Key(StoredKey.withoutValues(key.bytes())) : anchor;
    anchor = fixed;
    return new TxnRef(id(), fixed);
  }

  /// Returns the transaction with its anchor; null if no anchor is set yet.
  @Nullable TxnRef ref() {
    Key fixed = anchor;
    return fixed == null ? null : new TxnRef(id(), fixed);
  }

  JoinedRows joined() {
    return joined;
  }

  WriteBuffer writes() {
    return writes;
  }

  ReadSet reads() {
    return reads;
  }

  HeldLocks locks() {
    return locks;
  }

  TxnRowCache rows() {
    return rows;
  }

  SpeculativeLocks speculative() {
    return speculative;
  }

  /// Returns a key's cached row at the snapshot, ignoring own writes; null if the shard must be
  /// queried.
  @Nullable Row cachedRow(Key key) {
    boolean latest = readAt == 0 && isolation == Isolation.READ_COMMITTED;
    if (readAt == 0 && !latest) {
      return null;
    }
    Row row = rows.at(key, readAt);
    SpeculativeLocks.Granted ahead = row == null ? speculative.get(key, LockMode.SHARED) : null;
    // This lock may never be verified, so it does not make the row valid at a later snapshot.
    return ahead != null && (latest || ahead.held().isVisibleAt(readAt)) ? ahead.held().row() : row;
  }

  /// Records that a key's lock no longer protects its value. The value returned with the lock now
  /// counts as a read.
  void onUnlocked(Key key) {
    hasRead |= reads.lockedAt(key) != null;
    lockedForInsert.remove(key);
    reads.unlocked(key, isolation == Isolation.SERIALIZABLE);
  }

  /// Returns the checks that a commit needs up to a timestamp, by shard. Written keys are excluded.
  Map<ShardId, List<Check>> commitChecks(Routing routing, long upTo) {
    return reads.checks(routing, upTo, writes::contains, locks);
  }

  /// Returns whether a serializable attempt has a read or a locked row that is not known to be
  /// unchanged up to the snapshot, or up to a later timestamp.
  boolean hasUncheckedReads(long upTo) {
    return isolation == Isolation.SERIALIZABLE && reads.needsChecks(Math.max(readAt, upTo));
  }

  Set<ShardId> lockShards() {
    return lockShards;
  }

  /// Returns the keys on which this attempt or an earlier one may have a lock.
  Set<Key> possiblyLockedKeys() {
    Set<Key> keys = new LinkedHashSet<>(inheritedLocks);
    locks.forEach((key, _) -> keys.add(key));
    keys.addAll(reads.lockedKeys());
    keys.addAll(speculative.keys());
    return keys;
  }

  /// Records that all shards have been told to release the transaction's locks.
  void onLocksReleased() {
    lockShards.clear();
    inheritedLocks.clear();
  }

  /// Returns whether an earlier attempt wrote `key` and failed, so that a read should lock the key.
  boolean contended(Key key) {
    return contended.contains(key);
  }

  /// Returns the snapshot; 0 until a leader has assigned one.
  long readAt() {
    return readAt;
  }

  void readAt(long timestamp) {
    firstReadAt = firstReadAt();
    readAt = timestamp;
  }

  /// Returns the transaction's first snapshot, from which the commit may have to validate; 0 if
  /// there is none yet.
  long firstReadAt() {
    return firstReadAt == 0 ? readAt : firstReadAt;
  }

  /// Records the timestamp at which a lock request read its key.
  void recordLockTimestamp(long timestamp) {
    firstLockAt = firstLockAt == 0 ? timestamp : Math.min(firstLockAt, timestamp);
  }

  /// Returns the oldest timestamp of a snapshot or a lock; 0 if there is neither.
  long oldestReadAt() {
    long snapshot = firstReadAt();
    return snapshot == 0 || firstLockAt == 0
        ? Math.max(snapshot, firstLockAt)
        : Math.min(snapshot, firstLockAt);
  }

  /// Under `READ_COMMITTED`, starts a new snapshot that all reads share until the next call.
  void beginSnapshot() {
    if (isolation == Isolation.READ_COMMITTED) {
      sharesSnapshots = true;
      readAt(givenReadAt);
    }
  }

  /// See {@link TxnCommand.SwapSnapshot}.
  long swapSnapshot(long to) {
    long left = readAt;
    beginSnapshot();
    if (sharesSnapshots && to != 0) {
      readAt(to);
    }
    return left;
  }

  /// See {@link TxnCommand.EndSnapshot}.
  void endSnapshot() {
    if (isolation == Isolation.SNAPSHOT && endedSnapshot == 0) {
      endedSnapshot = readAt;
      hasRead = false;
    }
  }

  boolean sharesSnapshots() {
    return sharesSnapshots;
  }

  /// Buffers a write. The write is validated from the key's lock if the key is already locked,
  /// otherwise from the snapshot. A lock acquired later does not rule out other transactions'
  /// writes in between.
  void write(TxnCommand.Put put) {
    Key key = put.key();
    boolean bySnapshot =
        endedSnapshot != 0
            ? !writes.contains(key)
            : sharesSnapshots && !put.derived() && reads.lockedAt(key) == null;
    writes.put(key, put.value(), bySnapshot ? readAt : 0, put.keepsKey());
  }

  /// Requires the keys to be absent when they are written.
  void assumeAbsent(List<Key> keys) {
    assumedAbsent.addAll(keys);
  }

  /// Records that a key was absent when it was locked. Its write requires only that it still is,
  /// and not that the lock was held without interruption.
  void markLockedForInsert(Key key) {
    lockedForInsert.add(key);
  }

  boolean isLockedForInsert(Key key) {
    return lockedForInsert.contains(key);
  }

  /// Marks the write of a key as a patch.
  void patch(Key key) {
    patched = key;
  }

  boolean hasPatch() {
    return patched != null;
  }

  /// Returns whether a command is allowed now; see {@link TxnCommand.Patch}.
  boolean allows(TxnCommand command) {
    return patched == null
        ? !(command instanceof TxnCommand.Patch patch && writes.contains(patch.key()))
        : command instanceof TxnCommand.Commit
            || command instanceof TxnCommand.CheckReads
            || command instanceof TxnCommand.VerifyLocks
            || command instanceof TxnCommand.Rollback
            || command instanceof TxnCommand.Restart;
  }

  private Write.Kind kind(Key key) {
    if (key.equals(patched)) {
      return Write.Kind.PATCH;
    }
    return assumedAbsent.contains(key) ? Write.Kind.INSERT : Write.Kind.PUT;
  }

  boolean hasRead() {
    return hasRead;
  }

  /// Records that keys were read without a lock.
  void markRead() {
    hasRead = true;
  }

  int restarts() {
    return restarts;
  }

  /// Returns whether intents may have been written.
  boolean preparing() {
    return preparing;
  }

  void markPreparing() {
    preparing = true;
  }

  /// Makes all prepares of the attempt intent batches. None may have been sent yet.
  void useBatches(Routing routing) {
    batchedShards = new BatchedShards(routing);
  }

  /// Returns where the attempt may have intent batches; null if it does not use them.
  @Nullable BatchedShards batchedShards() {
    return batchedShards;
  }

  /// Records that these keys have no intents, and that no prepare for them is in flight.
  void markWithoutIntent(List<Write> refused) {
    refused.forEach(write -> withoutIntent.add(write.key()));
  }

  /// Records that writes that were to be sent with the commit request may get intents after all.
  void markMayHaveIntent(List<Write> prepared) {
    prepared.forEach(write -> withoutIntent.remove(write.key()));
  }

  /// Records that the spilled writes up to a key are being prepared.
  void markPreparedUpTo(Key last) {
    preparedBelow = last.next();
  }

  /// Returns the spilled writes that may have intents, only once; null if there are none.
  @Nullable WriteBatches takePrepared() {
    Key end = preparedBelow;
    preparedBelow = null;
    return end == null ? null : writes.batches(end);
  }

  /// Returns whether a key is written, and its write was prepared or is being prepared.
  boolean isPrepareStarted(Key key) {
    return preparing
        && (!writes.hasSpilled() || (preparedBelow != null && key.compareTo(preparedBelow) < 0))
        && writes.contains(key);
  }

  /// Returns the keys that may have intents. For spilled writes see [#takePrepared].
  List<Key> possibleIntentKeys() {
    return preparing && !writes.hasSpilled()
        ? Lists.filter(writes.keys(), key -> !withoutIntent.contains(key))
        : List.of();
  }

  /// Records that a commit request is being sent. From now on the transaction may commit.
  ///
  /// @param altered whether the request differs from the previous commit request
  void onCommitRequested(boolean altered) {
    mayStillCommit = true;
    if (commitVariants == 0 || altered) {
      commitVariants++;
    }
  }

  /// Records that the commit was permanently rejected, because other transactions have committed
  /// versions of keys that it read or wrote. If only one variant of the commit request was sent, no
  /// duplicate still in flight can succeed.
  void onCommitRejected() {
    if (commitVariants == 1) {
      mayStillCommit = false;
    }
  }

  /// Records that the anchor has stored an abort.
  void onAbortRecorded() {
    mayStillCommit = false;
  }

  /// Returns whether a commit may still happen unless an abort is recorded.
  boolean mayStillCommit() {
    return mayStillCommit;
  }

  /// Records that a shard no longer has a lock that the session may rely on.
  void onLockLost() {
    lockLost = true;
  }

  boolean hasLostLock() {
    return lockLost;
  }

  /// Stops verifying the locks that are held now. A failed commit releases some of them, and lets
  /// waiters take the others if it records an abort.
  void stopVerifyingLocks() {
    locks.forEach((key, _) -> inheritedLocks.add(key));
    locks.clear();
  }

  /// Records that another attempt of the request has committed.
  void supersede() {
    superseded = true;
  }

  boolean superseded() {
    return superseded;
  }

  /// Begins a new attempt of the same request.
  ///
  /// @param replay see {@link TxnCommand.Restart}
  void restart(boolean replay) {
    if (!replay) {
      contended.addAll(writes.keys());
    }
    if (!lockShards.isEmpty()) {
      inheritedLocks.addAll(reads.lockedKeys());
      if (commitVariants > 0 && !preparing) {
        // A rejected one-phase commit keeps the locks of its writes.
        inheritedLocks.addAll(writes.keys());
      }
    }
    if (superseded) {
      locks.clear();
    } else if (replay) {
      locks.release(0);
    } else {
      stopVerifyingLocks();
    }
    number++;
    restarts++;
    // The old buffer may still be read to remove its intents.
    writes = new WriteBuffer();
    withoutIntent.clear();
    preparedBelow = null;
    batchedShards = null;
    assumedAbsent.clear();
    lockedForInsert.clear();
    patched = null;
    reads.clear();
    rows = new TxnRowCache();
    readAt = givenReadAt;
    endedSnapshot = 0;
    hasRead = false;
    preparing = false;
    commitVariants = 0;
    mayStillCommit = false;
    lockLost = false;
  }

  /// Groups writes by shard, each with the timestamp from which it is validated.
  Map<ShardId, List<Write>> byShard(Iterator<BufferedWrite> some, Routing routing) {
    Map<ShardId, List<Write>> byShard = new LinkedHashMap<>();
    boolean modes = routing.hasLockModes();
    some.forEachRemaining(write -> {
      Key key = write.key();
      byShard
          .computeIfAbsent(routing.shardOf(key), _ -> new ArrayList<>())
          .add(
              new Write(
                  key,
                  write.value(),
                  basis(write),
                  kind(key),
                  write.keepsKey() && modes,
                  isLockedForInsert(key) ? 0 : locks.grant(key)));
    });
    return byShard;
  }

  /// Returns the keys whose writes fail if another transaction has written them since they were
  /// read.
  List<Key> validatedWriteKeys() {
    List<Key> based = new ArrayList<>();
    writes
        .all()
        .forEachRemaining(write -> {
          if (basis(write) != Write.BLIND) {
            based.add(write.key());
          }
        });
    return based;
  }

  /// Returns whether the attempt may hold locks between commands. An attempt that prepared and then
  /// failed has released its locks on the shards that it writes.
  boolean mayHoldLocks(Routing routing) {
    Set<ShardId> shards = new HashSet<>(lockShards);
    if (preparing && !writes.hasSpilled()) {
      writes.keys().forEach(key -> shards.remove(routing.shardOf(key)));
    }
    return !shards.isEmpty();
  }

  private long basis(BufferedWrite write) {
    Key key = write.key();
    Long locked = reads.lockedAt(key);
    return switch (isolation) {
      // The write's check replaces the read's: once the intent is written, the key cannot change.
      case SERIALIZABLE -> {
        Long since = reads.since(key);
        yield since == null ? Write.BLIND : since;
      }
      case SNAPSHOT -> {
        long snapshot = readAt == 0 ? Write.BLIND : readAt;
        if (endedSnapshot != 0) {
          snapshot = Math.max(endedSnapshot, write.snapshot());
        }
        if (locked == null) {
          yield snapshot;
        }
        if (isLockedForInsert(key)) {
          yield locked;
        }
        // A lock after the end of the snapshot does not cover a write from before it.
        boolean precedesEnd = endedSnapshot != 0 && write.snapshot() == 0;
        yield precedesEnd ? snapshot : Math.max(snapshot, locked);
      }
      case READ_COMMITTED -> {
        // The write's check also replaces that of a lock or a validated read.
        long snapshot = write.snapshot();
        Long since = reads.since(key);
        if (snapshot == 0) {
          yield since == null ? Write.BLIND : since;
        }
        yield since == null ? snapshot : Math.min(since, snapshot);
      }
    };
  }
}
