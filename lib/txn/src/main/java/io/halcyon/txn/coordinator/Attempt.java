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

/// What a transaction is at the moment: its attempt, snapshot, writes, reads and locks.
final class Attempt {
  private final Isolation isolation;
  private final long givenReadAt;
  private WriteBuffer writes = new WriteBuffer();
  private final ReadSet reads;
  private final JoinedRows joined = new JoinedRows();
  private final HeldLocks locks = new HeldLocks();
  private final SpeculativeLocks speculative = new SpeculativeLocks();
  private HeldRows rows = new HeldRows();
  // Of all attempts: locks outlive a restart.
  private final Set<ShardId> lockShards = new LinkedHashSet<>();
  private final Set<Key> contended = new LinkedHashSet<>();
  // Keys that are written and certainly have no intent of this attempt, nor will have.
  private final Set<Key> bare = new HashSet<>();

  private final Set<Key> presumed = new HashSet<>();
  private @Nullable Key patched;
  // Of spilled writes: the keys below it may have intents that nothing is resolving yet.
  private @Nullable Key preparedBelow;
  private RequestId request;
  private boolean sharesSnapshots;
  private @Nullable Key anchor;
  private final long coordinator;
  private int number;
  private long readAt;
  private long firstReadAt;
  private long firstLockAt;
  private boolean hasRead;
  private int restarts;
  private boolean preparing;
  private int decisionVariants;
  private boolean decisionOpen;
  private @Nullable Conflict doom;
  private boolean superseded;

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

  void rename(RequestId name) {
    request = name;
  }

  /// Fixes the anchor, if it is not fixed yet. Intents and saved locks on any shard contain it, so
  /// a pinned key is replaced by one that has only its token.
  TxnRef anchoredAt(Key key) {
    Key fixed = anchor == null ? new Key(StoredKey.withoutValues(key.bytes())) : anchor;
    anchor = fixed;
    return new TxnRef(id(), fixed);
  }

  /// Returns the transaction with its anchor; null as long as it has none.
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

  HeldRows rows() {
    return rows;
  }

  SpeculativeLocks speculative() {
    return speculative;
  }

  /// Returns a key's row in the snapshot, without own writes; null if its shard has to be asked.
  @Nullable Row held(Key key) {
    boolean latest = readAt == 0 && isolation == Isolation.READ_COMMITTED;
    if (readAt == 0 && !latest) {
      return null;
    }
    Row row = rows.at(key, readAt);
    SpeculativeLocks.Granted ahead = row == null ? speculative.get(key, LockMode.SHARED) : null;
    // Nothing may ever verify this lock, so it does not extend the row to a later snapshot.
    return ahead != null && (latest || ahead.held().isVisibleAt(readAt)) ? ahead.held().row() : row;
  }

  /// Takes note that a key's lock does not keep its value from changing any more. What it has shown
  /// counts as read.
  void unlocked(Key key) {
    hasRead |= reads.lockedAt(key) != null;
    reads.unlocked(key, isolation == Isolation.SERIALIZABLE);
  }

  /// Returns what a commit has to check up to a timestamp, by shard: all but what is written.
  Map<ShardId, List<Check>> commitChecks(Routing routing, long upTo) {
    return reads.checks(routing, upTo, writes::contains, locks);
  }

  Set<ShardId> lockShards() {
    return lockShards;
  }

  /// Returns whether `key` was fought for in an earlier attempt and is to be locked when read.
  boolean contended(Key key) {
    return contended.contains(key);
  }

  /// Returns the snapshot; 0 as long as no leader has assigned one.
  long readAt() {
    return readAt;
  }

  void readAt(long timestamp) {
    firstReadAt = firstReadAt();
    readAt = timestamp;
  }

  /// Returns the first snapshot that it has had, back to which its commit may have to look; 0 as
  /// long as it has had none.
  long firstReadAt() {
    return firstReadAt == 0 ? readAt : firstReadAt;
  }

  /// Takes note of the timestamp at which a lock has read its key.
  void lockedAt(long timestamp) {
    firstLockAt = firstLockAt == 0 ? timestamp : Math.min(firstLockAt, timestamp);
  }

  /// Returns the oldest timestamp of a snapshot or a lock; 0 as long as there is neither.
  long oldestReadAt() {
    long snapshot = firstReadAt();
    return snapshot == 0 || firstLockAt == 0
        ? Math.max(snapshot, firstLockAt)
        : Math.min(snapshot, firstLockAt);
  }

  /// From now on reads have one snapshot, until this is called again.
  void beginsSnapshot() {
    if (isolation == Isolation.READ_COMMITTED) {
      sharesSnapshots = true;
      readAt(givenReadAt);
    }
  }

  /// See {@link Statement.SwapSnapshot}.
  long swapSnapshot(long to) {
    long left = readAt;
    beginsSnapshot();
    if (sharesSnapshots && to != 0) {
      readAt(to);
    }
    return left;
  }

  boolean sharesSnapshots() {
    return sharesSnapshots;
  }

  /// Buffers a write. It goes by the key's lock if it has one by now, else by the snapshot: a lock
  /// that comes later says nothing of what others have written in between.
  void write(Statement.Put put) {
    Key key = put.key();
    boolean bySnapshot = sharesSnapshots && !put.derived() && reads.lockedAt(key) == null;
    writes.put(key, put.value(), bySnapshot ? readAt : 0, put.keepsKey());
  }

  /// Keys are to be written only if they are vacant.
  void presume(List<Key> keys) {
    presumed.addAll(keys);
  }

  /// What is written to a key is a patch.
  void patch(Key key) {
    patched = key;
  }

  /// Returns whether a statement may be said now: see {@link Statement.Patch}.
  boolean admits(Statement statement) {
    return patched == null
        ? !(statement instanceof Statement.Patch patch && writes.contains(patch.key()))
        : statement instanceof Statement.Commit
            || statement instanceof Statement.Rollback
            || statement instanceof Statement.Restart;
  }

  private Write.Kind kind(Key key) {
    if (key.equals(patched)) {
      return Write.Kind.PATCH;
    }
    return presumed.contains(key) ? Write.Kind.INSERT : Write.Kind.PUT;
  }

  boolean hasRead() {
    return hasRead;
  }

  /// Takes note that keys were read without a lock.
  void sawSnapshot() {
    hasRead = true;
  }

  int restarts() {
    return restarts;
  }

  /// Returns whether intents may have been laid.
  boolean preparing() {
    return preparing;
  }

  void prepares() {
    preparing = true;
  }

  /// Takes note that no intents were laid on keys, nor are any on their way.
  void laysNothingOn(List<Write> refused) {
    refused.forEach(write -> bare.add(write.key()));
  }

  /// Takes note that writes which were to go with the decision may get intents after all.
  void mayLayOn(List<Write> prepared) {
    prepared.forEach(write -> bare.remove(write.key()));
  }

  /// Takes note that the spilled writes up to a key are being prepared.
  void preparesUpTo(Key last) {
    preparedBelow = last.next();
  }

  /// Hands over the spilled writes that may have intents, once; null if there are none.
  @Nullable WriteBatches takePrepared() {
    Key end = preparedBelow;
    preparedBelow = null;
    return end == null ? null : writes.batches(end);
  }

  /// Returns the keys on which there may be intents, unless writes were spilled.
  List<Key> mayHaveLaid() {
    return Lists.filter(writes.keys(), key -> !bare.contains(key));
  }

  /// Takes note that a commit is being asked for: from now on it may happen.
  ///
  /// @param altered whether it differs from the one asked for before
  void asksForDecision(boolean altered) {
    decisionOpen = true;
    if (decisionVariants == 0 || altered) {
      decisionVariants++;
    }
  }

  /// Takes note that the commit was refused for a reason that lasts: what was read or written has
  /// versions of others. If it was only asked for in this one way, no copy of the message that is
  /// still under way can succeed.
  void refusedForGood() {
    if (decisionVariants == 1) {
      decisionOpen = false;
    }
  }

  /// Takes note that an abort is recorded.
  void abortRecorded() {
    decisionOpen = false;
  }

  /// Returns whether a commit may still happen unless an abort is recorded.
  boolean decisionOpen() {
    return decisionOpen;
  }

  /// Takes note that others have ended the attempt.
  void doom(Conflict conflict) {
    doom = conflict;
  }

  @Nullable Conflict doomed() {
    return doom;
  }

  /// Takes note that another attempt of the request has committed.
  void supersede() {
    superseded = true;
  }

  boolean superseded() {
    return superseded;
  }

  /// Begins a new attempt of the same request.
  void restart() {
    contended.addAll(writes.keys());
    number++;
    restarts++;
    // The old buffer may still be read to remove its intents.
    writes = new WriteBuffer();
    bare.clear();
    preparedBelow = null;
    presumed.clear();
    patched = null;
    reads.clear();
    locks.clear();
    rows = new HeldRows();
    readAt = givenReadAt;
    hasRead = false;
    preparing = false;
    decisionVariants = 0;
    decisionOpen = false;
    doom = null;
  }

  /// Returns writes with what they are based on, by shard.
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
                  locks.grant(key)));
    });
    return byShard;
  }

  /// Returns the keys that are written only if nobody else has since they were read.
  List<Key> basedWrites() {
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

  /// Returns whether it may hold locks, between statements. One that has prepared and lost has let
  /// go of those at the shards that it writes.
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
      // The write is checked in place of the read: once it is laid nobody can change the key.
      case SERIALIZABLE -> {
        Long since = reads.since(key);
        yield since == null ? Write.BLIND : since;
      }
      case SNAPSHOT -> {
        long snapshot = readAt == 0 ? Write.BLIND : readAt;
        yield locked == null ? snapshot : Math.max(snapshot, locked);
      }
      case READ_COMMITTED -> {
        // The write is checked in place of a lock or a validated read, too.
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
