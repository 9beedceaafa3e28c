package io.halcyon.txn.coordinator;

import io.halcyon.core.id.RequestId;
import io.halcyon.core.id.ShardId;
import io.halcyon.core.key.StoredKey;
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

/// The data of a transaction's current attempt, and what it takes over from the earlier ones.
/// {@link CoordinatorState} says what the session may do with it.
final class Attempt {
  // These last for all attempts.

  private final Isolation isolation;
  // With the request id and the number of restarts, this forms the attempt's id.
  private final long coordinator;
  // Replaced only while no shard knows it.
  private RequestId request;
  private int restarts;
  // The key whose shard holds the transaction record; null until the first lock or the commit.
  private @Nullable Key anchor;
  // Whether another attempt of the request has committed, so that this one only fetches its result.
  private boolean superseded;
  private boolean tooOld;
  // The keys that failed attempts have written. A retry locks them when it reads them.
  private final Set<Key> contended = new LinkedHashSet<>();
  // The locks that the commit verifies. A replay keeps them.
  private final HeldLocks locks = new HeldLocks();
  // The keys that earlier attempts may have locked, and that the commit need not verify.
  private final Set<Key> inheritedLocks = new LinkedHashSet<>();
  // The shards that may have a lock of any attempt, and so get heartbeats and the release.
  private final Set<ShardId> lockShards = new LinkedHashSet<>();
  // The prefetched locks that no command has claimed. They are released before a restart.
  private final SpeculativeLocks speculative = new SpeculativeLocks();
  // The rows that came with the last command's index entries, for the next command.
  private final JoinedRows joined = new JoinedRows();

  // A restart resets these.

  private final Snapshot snapshot;
  // What must be unchanged at the commit.
  private final ReadSet reads;
  // The read rows whose key-share locks met a newer version, which the commit may precede.
  private final NewerReferences newerReferences = new NewerReferences();
  // The rows that need not be fetched again.
  private TxnRowCache rows = new TxnRowCache();
  private DeletedSpans deletedSpans = new DeletedSpans();
  private WriteBuffer writes = new WriteBuffer();
  // The keys whose writes fail if they exist.
  private final Set<Key> assumedAbsent = new HashSet<>();
  // The keys that were absent when they were locked, and whose locks are not verified.
  private final Set<Key> lockedForInsert = new HashSet<>();
  // The keys whose leaders already take the attempt to delete them.
  private final Set<Key> lockedForRemoval = new HashSet<>(0);
  // The key whose buffered value is a patch; null if there is none.
  private @Nullable Key patched;
  private PossibleIntents intents = new PossibleIntents(writes);
  private CommitRequests commitRequests = CommitRequests.NONE;
  // Whether a shard has reported a lock as lost after the attempt had met another conflict.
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
    this.snapshot = new Snapshot(isolation, givenReadAt);
    this.reads = new ReadSet(readSpansMax);
  }

  Isolation isolation() {
    return isolation;
  }

  TxnId id() {
    return new TxnId(request, coordinator, restarts);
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

  /// Returns how many keys are locked.
  int lockCount() {
    return Math.max(reads().locks(), locks().count());
  }

  NewerReferences newerReferences() {
    return newerReferences;
  }

  DeletedSpans deletedSpans() {
    return deletedSpans;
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
    long readAt = readAt();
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
    if (reads.lockedAt(key) != null) {
      snapshot.markRead();
    }
    lockedForInsert.remove(key);
    lockedForRemoval.remove(key);
    reads.unlocked(key, isolation == Isolation.SERIALIZABLE);
  }

  /// Returns the checks that a commit needs up to a timestamp, by shard. Written keys are excluded.
  Map<ShardId, List<Check>> commitChecks(Routing routing, long upTo) {
    return reads.checks(routing, upTo, writes::contains, locks);
  }

  /// Returns whether a serializable attempt has a read or a locked row that is not known to be
  /// unchanged up to the snapshot, or up to a later timestamp.
  boolean hasUncheckedReads(long upTo) {
    return isolation == Isolation.SERIALIZABLE && reads.needsChecks(Math.max(readAt(), upTo));
  }

  Set<Key> lockedForRemoval() {
    return lockedForRemoval;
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
    return snapshot.readAt();
  }

  Snapshot snapshot() {
    return snapshot;
  }

  PossibleIntents intents() {
    return intents;
  }

  /// Buffers a write. The write is validated from the key's lock if the key is already locked,
  /// otherwise from the snapshot. A lock acquired later does not rule out other transactions'
  /// writes in between.
  void write(TxnCommand.Put put) {
    Key key = put.key();
    boolean bySnapshot =
        snapshot.endedAt() != 0
            ? !writes.contains(key)
            : snapshot.isShared() && !put.derived() && reads.lockedAt(key) == null;
    writes.put(key, put.value(), bySnapshot ? readAt() : 0, put.keepsKey(), put.command());
    deletedSpans.onWrite(put);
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

  int restarts() {
    return restarts;
  }

  /// Records that a commit request is being sent. From now on the transaction may commit.
  ///
  /// @param altered whether the request differs from the previous commit request
  void onCommitRequested(boolean altered) {
    commitRequests = commitRequests.send(altered);
  }

  /// Records that the commit was permanently rejected.
  void onCommitRejected() {
    commitRequests = commitRequests.reject();
  }

  /// Records that the anchor has stored an abort.
  void onAbortRecorded() {
    commitRequests = commitRequests.abort();
  }

  /// Returns whether a commit may still happen unless an abort is recorded.
  boolean mayStillCommit() {
    return commitRequests.mayStillCommit();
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

  /// Records that the request has left the anchor's retry window, so that no attempt can commit.
  void markTooOld() {
    tooOld = true;
  }

  boolean isTooOld() {
    return tooOld;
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
      if (commitRequests != CommitRequests.NONE && !intents.isPreparing()) {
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
    restarts++;
    // The old buffer may still be read to remove its intents.
    writes = new WriteBuffer();
    intents = new PossibleIntents(writes);
    assumedAbsent.clear();
    lockedForInsert.clear();
    lockedForRemoval.clear();
    patched = null;
    reads.clear();
    newerReferences.clear();
    rows = new TxnRowCache();
    deletedSpans = new DeletedSpans();
    snapshot.restart();
    commitRequests = CommitRequests.NONE;
    lockLost = false;
  }

  /// Groups writes by shard, each with the timestamp from which it is validated.
  Map<ShardId, List<Write>> byShard(Iterator<BufferedWrite> some, Routing routing) {
    Map<ShardId, List<Write>> byShard = new LinkedHashMap<>();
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
                  write.keepsKey(),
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
    if (intents.isPreparing() && !writes.hasSpilled()) {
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
        long from = readAt() == 0 ? Write.BLIND : readAt();
        if (snapshot.endedAt() != 0) {
          from = Math.max(snapshot.endedAt(), write.snapshot());
        }
        if (locked == null) {
          yield from;
        }
        if (isLockedForInsert(key)) {
          yield locked;
        }
        // A lock after the end of the snapshot does not cover a write from before it.
        boolean precedesEnd = snapshot.endedAt() != 0 && write.snapshot() == 0;
        yield precedesEnd ? from : Math.max(from, locked);
      }
      case READ_COMMITTED -> {
        // The write's check also replaces that of a lock or a validated read.
        long from = write.snapshot();
        Long since = reads.since(key);
        if (from == 0) {
          yield since == null ? Write.BLIND : since;
        }
        yield since == null ? from : Math.min(since, from);
      }
    };
  }
}
