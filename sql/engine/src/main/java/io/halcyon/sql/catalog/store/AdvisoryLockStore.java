package io.halcyon.sql.catalog.store;

import io.halcyon.core.key.KeyDecoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.key.KeyType.Scalar;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.storage.PrefixScan;
import io.halcyon.sql.storage.RowLocks;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageWrites;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Stores advisory locks next to the catalog, on its shard, so that they survive leader changes.
///
/// Keys: `table 1 | index 12 | space (4) | number (8)`, with `holder (8) | exclusive (1) | until
/// (8)` for each holder. A holder's entry expires after its `until` timestamp.
///
/// A lock's queue is `table 1 | index 18 | space (4) | number (8)`, with such an entry for each
/// waiter, in order. It decides only who is next, so releases that do not know it exclude the same.
///
/// A session that has waited for a long time publishes the lock that it waits for: `table 1 | index
/// 18 | process id (4)`, with `space (4) | number (8) | exclusive (1) | since (8)`. That record
/// expires unless it is renewed.
///
/// Stateless.
public final class AdvisoryLockStore {
  private static final int HOLDER_BYTES = 2 * Long.BYTES + 1;

  private AdvisoryLockStore() {}

  /// One holder of a lock, or one waiter in its queue.
  ///
  /// @param until the last timestamp at which it holds the lock, or its place
  public record Holder(long id, boolean exclusive, long until) {
    /// Returns a new id for a session: its process id, then random bits.
    public static long idFor(int processId) {
      return (long) processId << Integer.SIZE | Randomness.identity() >>> Integer.SIZE;
    }

    /// Returns the process id of the holder's session. The number is arbitrary if an earlier
    /// release wrote the entry.
    public int processId() {
      return (int) (id >>> Integer.SIZE);
    }
  }

  /// The lock that a session waits for.
  ///
  /// @param sinceMillis the start of the wait, by the clock of the session's router
  public record Wait(int space, long number, boolean exclusive, long sinceMillis) {}

  /// Returns the lock that a session waits for; null if the session has not published one.
  public static @Nullable Wait waitOf(StorageReads transaction, int processId) {
    byte[] value = transaction.get(List.of(waitKey(processId))).getFirst();
    if (value == null) {
      return null;
    }
    ByteBuffer buffer = ByteBuffer.wrap(value);
    return new Wait(buffer.getInt(), buffer.getLong(), buffer.get() != 0, buffer.getLong());
  }

  public static void writeWait(StorageWrites transaction, int processId, Wait wait, Duration life) {
    ByteBuffer buffer = ByteBuffer.allocate(Integer.BYTES + 2 * Long.BYTES + 1);
    buffer.putInt(wait.space()).putLong(wait.number()).put((byte) (wait.exclusive() ? 1 : 0));
    transaction.putWithTtl(waitKey(processId), buffer.putLong(wait.sinceMillis()).array(), life);
  }

  public static void removeWait(StorageWrites transaction, int processId) {
    transaction.delete(waitKey(processId));
  }

  private static byte[] waitKey(int processId) {
    return CatalogIndex.ADVISORY_WAITS
        .key()
        .appendInt4(processId, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }

  /// Returns a lock space of a database. Each database has two.
  ///
  /// @param kind 0 or 1
  public static int space(int database, int kind) {
    return database == DatabaseDescriptor.FIRST_ID ? kind : 2 * database + kind;
  }

  /// Returns the holders of a lock at the transaction's snapshot. If they change before the commit,
  /// the transaction gets a serialization failure.
  public static List<Holder> holders(StorageReads transaction, int space, long number) {
    return unexpired(transaction.getValidated(key(space, number)), transaction);
  }

  /// The holders of a lock, and its waiters in order.
  public record State(List<Holder> holders, List<Holder> queue) {}

  /// Returns the holders and waiters of a lock, which are read together.
  ///
  /// @param transaction serializable, if it relies on them at its commit
  public static State state(StorageReads transaction, int space, long number) {
    List<byte @Nullable []> values =
        transaction.get(List.of(key(space, number), queueKey(space, number)));
    return new State(
        unexpired(values.getFirst(), transaction), unexpired(values.getLast(), transaction));
  }

  /// Waits for the other transactions that have locked a queue in order to change it.
  public static void lockQueue(RowLocks transaction, int space, long number) {
    var _ = transaction.lock(List.of(queueKey(space, number)), LockStrength.UPDATE, LockWait.WAIT);
  }

  /// @param life at least that of each entry
  public static void writeQueue(
      StorageWrites transaction, int space, long number, List<Holder> queue, Duration life) {
    if (queue.isEmpty()) {
      transaction.delete(queueKey(space, number));
    } else {
      transaction.putWithTtl(queueKey(space, number), encode(queue), life);
    }
  }

  /// A lock with one of its holders.
  ///
  /// @param kind as for {@link #space}
  public record Granted(int database, int kind, long number, Holder holder) {}

  /// Returns the locks that are held at the transaction's snapshot and match a filter.
  public static List<Granted> granted(StorageReads transaction, Predicate<Granted> wanted) {
    List<Granted> all = new ArrayList<>();
    PrefixScan.forEach(
        transaction,
        CatalogIndex.ADVISORY_LOCKS.key().toBytes(),
        (key, value) -> {
          KeyDecoder columns = new KeyDecoder(key);
          var _ = columns.tablePrefix(CatalogIndex.ADVISORY_LOCKS.number());
          int space =
              (Integer) Objects.requireNonNull(columns.next(Scalar.INT4, KeyOrder.ASC_NULLS_LAST));
          long number =
              (Long) Objects.requireNonNull(columns.next(Scalar.INT8, KeyOrder.ASC_NULLS_LAST));
          int database = space >>> 1 == 0 ? DatabaseDescriptor.FIRST_ID : space >>> 1;
          for (Holder holder : unexpired(value, transaction)) {
            Granted lock = new Granted(database, space & 1, number, holder);
            if (wanted.test(lock)) {
              all.add(lock);
            }
          }
        });
    return all;
  }

  private static List<Holder> unexpired(byte @Nullable [] value, StorageReads transaction) {
    List<Holder> holders = new ArrayList<>();
    ByteBuffer buffer = ByteBuffer.wrap(value == null ? new byte[0] : value);
    while (buffer.remaining() >= HOLDER_BYTES) {
      Holder holder = new Holder(buffer.getLong(), buffer.get() != 0, buffer.getLong());
      if (holder.until() >= transaction.readTimestamp()) {
        holders.add(holder);
      }
    }
    return holders;
  }

  public static void write(
      StorageWrites transaction, int space, long number, List<Holder> holders) {
    if (holders.isEmpty()) {
      transaction.delete(key(space, number));
    } else {
      transaction.put(key(space, number), encode(holders));
    }
  }

  private static byte[] encode(List<Holder> holders) {
    ByteBuffer buffer = ByteBuffer.allocate(HOLDER_BYTES * holders.size());
    for (Holder holder : holders) {
      buffer.putLong(holder.id()).put((byte) (holder.exclusive() ? 1 : 0)).putLong(holder.until());
    }
    return buffer.array();
  }

  private static byte[] key(int space, long number) {
    return key(CatalogIndex.ADVISORY_LOCKS, space, number);
  }

  private static byte[] queueKey(int space, long number) {
    return key(CatalogIndex.ADVISORY_WAITS, space, number);
  }

  private static byte[] key(CatalogIndex index, int space, long number) {
    return index
        .key()
        .appendInt4(space, KeyOrder.ASC_NULLS_LAST)
        .appendInt8(number, KeyOrder.ASC_NULLS_LAST)
        .distributedBy(0, 0)
        .toBytes();
  }
}
