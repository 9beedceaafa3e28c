package io.halcyon.router.txn.sql;

import io.halcyon.core.runtime.Lists;
import io.halcyon.router.txn.BlockingTxnClient;
import io.halcyon.rpc.memory.MessageReservation;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.TableAccess.RowLock;
import io.halcyon.sql.storage.LockHints.KeyLock;
import io.halcyon.sql.storage.RowLocks.InsertLock;
import io.halcyon.sql.storage.RowLocks.LockedRows;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.txn.coordinator.Coordinator;
import io.halcyon.txn.coordinator.TxnCommand;
import io.halcyon.txn.coordinator.TxnCommand.Lock.Purpose;
import io.halcyon.txn.coordinator.TxnResult;
import io.halcyon.txn.lock.LockMode;
import io.halcyon.txn.participant.Request.WaitPolicy;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Converts the lock requests of a {@link DistributedTransaction} into commands, and their results
/// back. The methods have the contracts of {@link StorageTransaction}. Owned by the session's
/// thread.
final class CoordinatedLocks {
  private final BlockingTxnClient txnClient;
  private final Coordinator coordinator;
  private final CoordinatedReads reads;
  private final Supplier<@Nullable MessageReservation> reservations;
  private boolean refusesToWait;

  CoordinatedLocks(
      BlockingTxnClient txnClient,
      Coordinator coordinator,
      CoordinatedReads reads,
      Supplier<@Nullable MessageReservation> reservations) {
    this.txnClient = txnClient;
    this.coordinator = coordinator;
    this.reads = reads;
    this.reservations = reservations;
  }

  LockedRows lock(List<byte[]> keys, LockStrength strength, LockWait wait, boolean existingOnly) {
    refusesToWait = wait != LockWait.WAIT;
    return lock(
        keys, part -> new TxnCommand.Lock(part, mode(strength), policy(wait), existingOnly));
  }

  LockedRows lockRows(List<byte[]> keys, RowLock lock) {
    refusesToWait = lock.policy() != LockWait.WAIT;
    Purpose purpose = lock.removes() ? Purpose.REMOVAL : Purpose.ROWS;
    return lock(
        keys,
        part ->
            new TxnCommand.Lock(part, mode(lock.strength()), policy(lock.policy()), purpose, true));
  }

  LockedRows lockForInsert(List<byte[]> keys, InsertLock kind) {
    refusesToWait = false;
    WaitPolicy policy =
        kind == InsertLock.ABSENT_AND_FREE ? WaitPolicy.SKIP_LOCKED : WaitPolicy.WAIT;
    Purpose purpose = kind == InsertLock.ALL ? Purpose.INSERT : Purpose.INSERT_IF_ABSENT;
    return lock(
        keys, part -> new TxnCommand.Lock(part, LockMode.NO_KEY_EXCLUSIVE, policy, purpose));
  }

  void upgradeLocks(List<byte[]> keys) {
    List<byte[]> weaker =
        txnClient.callOnStrand(() ->
            Lists.filter(
                keys, key -> coordinator.lockMode(new Key(key)) == LockMode.NO_KEY_EXCLUSIVE));
    if (!weaker.isEmpty()) {
      var _ = lock(weaker, LockStrength.UPDATE, LockWait.WAIT, false);
    }
  }

  void lockFirst(byte[] key, RowLock lock) {
    txnClient.run(new TxnCommand.LockFirst(new Key(key), mode(lock.strength()), lock.removes()));
  }

  void prefetch(List<byte[]> toRead, List<KeyLock> locks) {
    Map<Key, LockMode> modes = new LinkedHashMap<>();
    locks.forEach(lock -> modes.putIfAbsent(new Key(lock.key()), mode(lock.strength())));
    List<Key> keys = toRead.stream().map(Key::new).distinct().toList();
    txnClient.run(new TxnCommand.Prefetch(keys, modes));
  }

  boolean refusesToWait() {
    return refusesToWait;
  }

  private LockedRows lock(List<byte[]> keys, Function<List<Key>, TxnCommand.Lock> command) {
    Set<Key> skipped = new HashSet<>();
    Set<Key> newer = new HashSet<>();
    Set<Key> reinserted = new HashSet<>();
    List<byte @Nullable []> values =
        ChunkedKeyReader.read(
            keys,
            part -> lock(command.apply(Lists.map(part, Key::new)), skipped, newer, reinserted));
    return new LockedRows(
        values, marks(keys, skipped), marks(keys, newer), marks(keys, reinserted));
  }

  /// Returns null if the values are too large for one command.
  ///
  /// @param changed receives the keys that are absent, or newer than the snapshot
  private @Nullable List<byte @Nullable []> lock(
      TxnCommand.Lock lock, Set<Key> skipped, Set<Key> changed, Set<Key> reinserted) {
    List<Key> keys = lock.keys();
    TxnResult result = txnClient.execute(lock);
    if (reads.isTooLarge(result, keys)) {
      return null;
    }
    TxnResult.Locked locked = txnClient.expect(result, TxnResult.Locked.class);
    reads.onReadAt(locked.readAt());
    reinserted.addAll(locked.reinserted());
    MessageReservation reservation = reservations.get();
    if (reservation != null) {
      reservation.markAwaited();
    }
    if (!lock.purpose().inserts()) {
      reads.report(locked.rows());
    }
    Map<Key, Row> found = new HashMap<>();
    locked.rows().forEach(row -> found.put(row.key(), row));
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    for (Key key : keys) {
      Row row = found.get(key);
      if (row == null) {
        skipped.add(key);
      } else if (!row.version().exists()
          || (locked.readAt() != 0 && row.version().timestamp() > locked.readAt())) {
        changed.add(key);
      }
      values.add(row == null ? null : SqlReads.value(row));
    }
    return values;
  }

  private static boolean[] marks(List<byte[]> keys, Set<Key> marked) {
    boolean[] marks = new boolean[keys.size()];
    for (int i = 0; i < marks.length && !marked.isEmpty(); i++) {
      marks[i] = marked.contains(new Key(keys.get(i)));
    }
    return marks;
  }

  private static LockMode mode(LockStrength strength) {
    return switch (strength) {
      case KEY_SHARE -> LockMode.KEY_SHARED;
      case SHARE -> LockMode.SHARED;
      case NO_KEY_UPDATE -> LockMode.NO_KEY_EXCLUSIVE;
      case UPDATE -> LockMode.EXCLUSIVE;
    };
  }

  private static WaitPolicy policy(LockWait wait) {
    return switch (wait) {
      case WAIT -> WaitPolicy.WAIT;
      case NOWAIT -> WaitPolicy.NOWAIT;
      case SKIP -> WaitPolicy.SKIP_LOCKED;
    };
  }
}
