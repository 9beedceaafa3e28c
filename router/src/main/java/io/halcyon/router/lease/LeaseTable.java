package io.halcyon.router.lease;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.proto.internal.v1.StoredLease;
import io.halcyon.router.txn.kv.KvTransaction;
import io.halcyon.txn.record.Key;
import io.halcyon.txn.record.Row;
import io.halcyon.txn.record.Span;
import io.halcyon.txn.record.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads and writes leases within one transaction.
///
/// A key and its attachment are written by the same transaction, so their versions have the same
/// timestamp. The key is attached only while the timestamps match. Any later write therefore
/// detaches it, without knowing about leases.
final class LeaseTable {
  /// A lease's keys and locks must fit into the one transaction that ends it.
  private static final int ENTRIES_MAX = 5_000;

  private static final int ENTRY_BYTES_MAX = 1 << 20;

  /// Reading a key's timestamp also returns its value, which may be a megabyte.
  private static final int KEYS_PER_READ = 32;

  private final KvTransaction txn;

  LeaseTable(KvTransaction txn) {
    this.txn = txn;
  }

  /// Returns a lease's record, expired or not; null if there is none.
  @Nullable StoredLease get(long id) {
    return parse(txn.get(LeaseKeys.lease(id)));
  }

  /// As [#get], for update.
  @Nullable StoredLease lock(long id) {
    return parse(txn.lock(LeaseKeys.lease(id)));
  }

  private static @Nullable StoredLease parse(@Nullable Value value) {
    return value == null ? null : Records.parse(StoredLease.parser(), value);
  }

  /// Visits every lease with its id, expired or not.
  void forEach(BiConsumer<Long, StoredLease> visitor) {
    txn.scan(
        LeaseKeys.leases(),
        null,
        row ->
            visitor.accept(
                LeaseKeys.idOfLease(row.key()),
                Objects.requireNonNull(parse(row.version().value()))));
  }

  /// Returns some of the leases that follow an id, in order; none only if there are none.
  SequencedMap<Long, StoredLease> after(long id, int count) {
    SequencedMap<Long, StoredLease> leases = new LinkedHashMap<>();
    for (Row row :
        txn.first(new Span(LeaseKeys.lease(id).next(), LeaseKeys.leases().end()), count)) {
      leases.put(
          LeaseKeys.idOfLease(row.key()), Objects.requireNonNull(parse(row.version().value())));
    }
    return leases;
  }

  boolean isExpired(StoredLease lease) {
    return lease.getDeadlineMillis() <= txn.nowMillis();
  }

  /// @throws HalcyonException with `Denied` if the lease exists and belongs to another role
  static void checkOwner(long id, @Nullable StoredLease lease, long role) {
    if (lease != null && lease.getRole() != role) {
      throw new HalcyonException(new Failure.Denied("lease " + id + " belongs to another role"));
    }
  }

  /// Returns a role's lease for update.
  ///
  /// @throws HalcyonException unless it is alive
  StoredLease lockAlive(long id, long role) {
    StoredLease lease = lock(id);
    checkOwner(id, lease, role);
    if (lease == null || isExpired(lease)) {
      throw gone(id);
    }
    return lease;
  }

  static HalcyonException gone(long id) {
    return Records.refused(
        "lease " + Long.toUnsignedString(id) + " has expired, was revoked, or never existed");
  }

  void put(long id, StoredLease lease) {
    txn.write(LeaseKeys.lease(id), Records.value(lease));
  }

  /// Stores a lease, and moves its entry in the expiry queue to its deadline. A keep-alive leaves
  /// the entry where it is, so that it writes to one shard only.
  void schedule(long id, StoredLease lease) {
    if (lease.getQueuedMillis() != 0) {
      txn.write(LeaseKeys.expiry(lease.getQueuedMillis(), id), null);
    }
    txn.write(LeaseKeys.expiry(lease.getDeadlineMillis(), id), Value.EMPTY);
    put(id, lease.toBuilder().setQueuedMillis(lease.getDeadlineMillis()).build());
  }

  /// Attaches keys that this transaction writes.
  void attach(long id, long role, List<Key> keys) {
    Map<Key, byte[]> entries = new LinkedHashMap<>();
    keys.forEach(key -> entries.put(LeaseKeys.attachment(id, key), key.bytes()));
    add(id, lockAlive(id, role), entries);
  }

  /// Notes that a lease holds a lock or waits for it.
  void claim(long id, StoredLease lease, ByteString name) {
    add(id, lease, Map.of(LeaseKeys.claim(id, name), name.toByteArray()));
  }

  void unclaim(long id, StoredLease lease, ByteString name) {
    txn.write(LeaseKeys.claim(id, name), null);
    put(id, count(lease.toBuilder(), -1, name.size()).build());
  }

  private void add(long id, StoredLease before, Map<Key, byte[]> entries) {
    if (entries.isEmpty()) {
      return;
    }
    StoredLease.Builder lease = before.toBuilder();
    for (Row row : txn.committed(List.copyOf(entries.keySet()))) {
      byte[] content = Objects.requireNonNull(entries.get(row.key()));
      txn.write(row.key(), new Value(content, 0));
      if (!row.version().exists()) {
        count(lease, 1, content.length);
      }
    }
    if (isOverfull(lease)) {
      removeDetached(id, lease, entries.keySet());
    }
    if (isOverfull(lease)) {
      throw Records.invalid(
          "a lease may have %d keys and locks, whose names have %d bytes together"
              .formatted(ENTRIES_MAX, ENTRY_BYTES_MAX));
    }
    put(id, lease.build());
  }

  /// Removes a locked lease's attachments to keys that have been written or deleted since.
  void removeDetached(long id, StoredLease before) {
    StoredLease.Builder lease = before.toBuilder();
    removeDetached(id, lease, Set.of());
    put(id, lease.build());
  }

  /// @param renewed the attachments that this transaction writes
  private void removeDetached(long id, StoredLease.Builder lease, Set<Key> renewed) {
    for (Attachment each : attachments(id)) {
      if (!each.current() && !renewed.contains(each.entry())) {
        txn.write(each.entry(), null);
        count(lease, -1, each.key().bytes().length);
      }
    }
  }

  private static boolean isOverfull(StoredLease.Builder lease) {
    return lease.getEntries() > ENTRIES_MAX || lease.getEntryBytes() > ENTRY_BYTES_MAX;
  }

  private static StoredLease.Builder count(StoredLease.Builder lease, int change, int bytes) {
    return lease
        .setEntries(lease.getEntries() + change)
        .setEntryBytes(lease.getEntryBytes() + change * bytes);
  }

  /// @param current false if the key has been written or deleted since
  record Attachment(Key entry, Key key, long timestamp, boolean current) {}

  List<Attachment> attachments(long id) {
    return attachments(id, _ -> true);
  }

  List<Attachment> attachments(long id, Predicate<Key> wanted) {
    List<Row> entries = new ArrayList<>();
    txn.scan(LeaseKeys.attachments(id), LeaseKeys.lease(id), entries::add);
    entries.removeIf(entry -> !wanted.test(new Key(content(entry))));
    List<Attachment> attachments = new ArrayList<>();
    for (int from = 0; from < entries.size(); from += KEYS_PER_READ) {
      List<Row> part = entries.subList(from, Math.min(entries.size(), from + KEYS_PER_READ));
      List<Row> rows = txn.committed(part.stream().map(entry -> new Key(content(entry))).toList());
      for (int i = 0; i < part.size(); i++) {
        Row row = rows.get(i);
        boolean current =
            row.version().exists()
                && row.version().timestamp() == part.get(i).version().timestamp();
        attachments.add(
            new Attachment(part.get(i).key(), row.key(), row.version().timestamp(), current));
      }
    }
    return attachments;
  }

  private static byte[] content(Row entry) {
    return Objects.requireNonNull(entry.version().value()).bytes();
  }

  /// Deletes a locked lease with its keys, and gives up its locks.
  void end(long id, StoredLease lease) {
    if (lease.getEntries() > 0) {
      for (Attachment each : attachments(id)) {
        txn.write(each.entry(), null);
        if (each.current()) {
          txn.write(each.key(), null);
        }
      }
      txn.scan(
          LeaseKeys.claims(id),
          LeaseKeys.lease(id),
          claim -> {
            txn.write(claim.key(), null);
            var _ = new LockTable(txn).leave(ByteString.copyFrom(content(claim)), id);
          });
    }
    txn.write(LeaseKeys.expiry(lease.getQueuedMillis(), id), null);
    txn.write(LeaseKeys.lease(id), null);
  }
}
