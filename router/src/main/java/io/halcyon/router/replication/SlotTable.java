package io.halcyon.router.replication;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.hlc.HlcTimestamp;
import io.halcyon.core.tenant.FairShare;
import io.halcyon.sql.catalog.store.SlotStore;
import io.halcyon.sql.catalog.store.StoredSlot;
import io.halcyon.sql.catalog.store.StoredSlot.Holder;
import io.halcyon.sql.catalog.store.StoredSlot.State;
import io.halcyon.sql.context.ReplicationSlots;
import io.halcyon.sql.context.ReplicationSlots.Reader;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.session.Timeouts;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TransactionRetries;
import io.halcyon.sql.value.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The transactions on stored slots. Each is retried after a conflict, and may be repeated after an
/// unknown outcome. Thread-safe; blocks, and throws {@link HalcyonException} if storage fails.
///
/// @param lease how long a dead router's session keeps a slot from other readers
record SlotTable(Storage storage, Timeouts timeouts, Duration lease) {
  /// The lease of a slot that ends with it, which must outlast a failover.
  private static final Duration TEMPORARY_LEASE = Duration.ofMinutes(1);

  private static final int ATTEMPTS_MAX = 11;

  /// The slots at a timestamp, including those that have expired.
  record Listing(List<StoredSlot> slots, long timestamp) {}

  Listing list() {
    return storage.readSnapshot(now -> new Listing(SlotStore.all(now), now.readTimestamp()));
  }

  /// Returns the last session that acquired a slot and has not released it; null if there is none.
  @Nullable Holder holder(String name) {
    return list().slots().stream()
        .filter(slot -> slot.name().equals(name))
        .findAny()
        .map(StoredSlot::holder)
        .orElse(null);
  }

  /// Stores a slot at the current position.
  StoredSlot create(ReplicationSlots.Request request, long token, Reader reader) {
    return change(transaction -> {
      StoredSlot old = SlotStore.find(transaction, request.name());
      long now = transaction.readTimestamp();
      if (old != null && old.existsAt(now) && !old.isHeldBy(token)) {
        throw new SqlError(
            SqlState.DUPLICATE_OBJECT,
            "replication slot \"%s\" already exists".formatted(request.name()));
      }
      requireRoom(
          SlotStore.all(transaction).stream()
              .filter(each -> each.existsAt(now) && !each.name().equals(request.name()))
              .toList(),
          request.databaseId());
      StoredSlot made =
          new StoredSlot(
              request.name(),
              token,
              request.databaseId(),
              State.CREATING,
              request.twoPhase(),
              Lsn.after(now),
              null);
      return hold(transaction, made, token, reader);
    });
  }

  /// Slots have no owner, so only databases share them.
  private static void requireRoom(List<StoredSlot> others, int database) {
    long own = others.stream().filter(each -> each.databaseId() == database).count() + 1;
    int most = ReplicationSlots.SLOTS_MAX;
    if (!FairShare.admits(most, most - others.size() - 1L, own, own, false)) {
      throw new SqlError(SqlState.CONFIGURATION_LIMIT_EXCEEDED, "all replication slots are in use")
          .withDetail(
              "The cluster has %d, and this database %d. %s"
                  .formatted(others.size(), own - 1, FairShare.RESERVE_NOTE))
          .withHint("Drop one: a cluster has at most %d.".formatted(most));
    }
  }

  /// @throws SqlError 42704 if there is no such slot, 55006 if another session holds it
  StoredSlot acquire(String name, long token, Reader reader) {
    return change(transaction -> hold(transaction, free(transaction, name, token), token, reader));
  }

  /// Stores the state and position of a held slot, and renews its lease.
  ///
  /// @param reader null to release the slot
  /// @throws SqlError 55000 if the slot is no longer held with this token
  StoredSlot save(StoredSlot slot, long token, @Nullable Reader reader) {
    return change(transaction -> {
      StoredSlot stored = SlotStore.find(transaction, slot.name());
      if (stored != null && stored.isHeldBy(token)) {
        return hold(transaction, slot, token, reader);
      }
      if (reader == null && stored != null && stored.id() == slot.id()) {
        return stored;
      }
      throw new SqlError(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the session's lease on replication slot \"%s\" has expired".formatted(slot.name()));
    });
  }

  /// Removes a slot that is free or held with this token, and returns it.
  ///
  /// @throws SqlError as {@link #acquire}
  StoredSlot remove(String name, long token) {
    AtomicReference<@Nullable StoredSlot> found = new AtomicReference<>();
    return change(transaction -> {
      StoredSlot earlier = found.get();
      StoredSlot stored = SlotStore.find(transaction, name);
      if (earlier != null && (stored == null || stored.id() != earlier.id())) {
        return earlier;
      }
      StoredSlot slot = free(transaction, name, token);
      found.set(slot);
      SlotStore.remove(transaction, name);
      return slot;
    });
  }

  /// Removes a slot, unless it has changed since it was read.
  boolean removeUnchanged(StoredSlot slot) {
    return change(transaction -> {
      boolean same = slot.equals(SlotStore.find(transaction, slot.name()));
      if (same) {
        SlotStore.remove(transaction, slot.name());
      }
      return same;
    });
  }

  private static StoredSlot free(StorageReads transaction, String name, long token) {
    StoredSlot slot = SlotStore.find(transaction, name);
    long now = transaction.readTimestamp();
    if (slot == null || !(slot.existsAt(now) || slot.isHeldBy(token))) {
      throw new SqlError(
          SqlState.UNDEFINED_OBJECT, "replication slot \"%s\" does not exist".formatted(name));
    }
    Holder holder = slot.holderAt(now);
    if (holder != null && holder.token() != token) {
      throw new SqlError(
          SqlState.OBJECT_IN_USE,
          "replication slot \"%s\" is active for PID %d"
              .formatted(name, holder.reader().processId()));
    }
    return slot;
  }

  private StoredSlot hold(
      ReadsAndWrites transaction, StoredSlot slot, long token, @Nullable Reader reader) {
    Duration length = slot.state() == State.PERSISTENT ? lease : TEMPORARY_LEASE;
    long until = transaction.readTimestamp() + HlcTimestamp.packMillis(length.toMillis());
    StoredSlot held =
        slot.with(slot.confirmed(), reader == null ? null : new Holder(token, until, reader));
    SlotStore.put(transaction, held);
    return held;
  }

  private <R> R change(Function<StorageTransaction, R> work) {
    return new TransactionRetries(
            ATTEMPTS_MAX,
            failure -> failure.isConflict() || failure instanceof Failure.Ambiguous,
            timeouts::backOff)
        .run(_ -> storage.transact(work));
  }
}
