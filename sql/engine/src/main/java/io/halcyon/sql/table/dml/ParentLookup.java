package io.halcyon.sql.table.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.encoding.LossyKeys;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.LockHints.KeyLock;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.storage.TableStorage;
import io.halcyon.sql.storage.TransactionMode.Isolation;
import io.halcyon.sql.table.dml.ForeignKeys.Check;
import io.halcyon.sql.table.write.PendingInserts;
import io.halcyon.sql.table.write.Prefetches;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Looks up the parents of foreign key checks, and protects those that exist by a lock or a
/// validated read. Owned by the session's thread.
final class ParentLookup {
  /// Beyond this many parents, a serializable statement reads them without locks and the commit
  /// validates them. Locks use the leader's memory.
  private static final int LOCKED_MAX = 10_000;

  /// The same limit at other isolation levels, where applications are less prepared for a failed
  /// validation.
  private static final int LOCKED_MAX_NON_SERIALIZABLE = 250_000;

  private final TableModifier tableModifier;
  // The parent keys that the current statement has locked.
  private final Set<Bytes> locked = new HashSet<>();

  ParentLookup(TableModifier tableModifier) {
    this.tableModifier = tableModifier;
  }

  /// Gives the next statement its own limit of locks.
  void beginStatement() {
    locked.clear();
  }

  /// Returns the checks whose parent does not exist.
  ///
  /// @param bulk whether the checks are for a bulk load or for all rows of a table
  List<Check> withoutParent(List<Check> checks, boolean bulk) {
    List<Check> without = new ArrayList<>();
    List<Check> lookedUp = new ArrayList<>();
    List<ReferencedEntry> entries = new ArrayList<>();
    for (Check check : checks) {
      ReferencedEntry entry = parentEntry(check);
      if (entry == null) {
        without.add(check);
      } else {
        lookedUp.add(check);
        entries.add(entry);
      }
    }
    Map<Bytes, @Nullable Object[]> found = lockExistingParents(lookedUp, entries, bulk);
    for (int i = 0; i < lookedUp.size(); i++) {
      if (!entries.get(i).isAmong(found)) {
        without.add(lookedUp.get(i));
      }
    }
    return without;
  }

  /// Adds the checks of a few inserted rows to the pending inserts, if they all lock their parents
  /// by primary key. Returns whether it did.
  ///
  /// @param missing returns the error of a check that finds no parent
  boolean tryRequireLater(
      List<Check> checks, Function<Check, SqlError> missing, PendingInserts.Checks later) {
    if (checks.size() > PendingInserts.STATEMENT_KEYS_MAX) {
      return false;
    }
    List<ReferencedEntry> entries = new ArrayList<>();
    for (Check check : checks) {
      ReferencedEntry entry = isWorthPrefetching(check.key()) ? parentEntry(check) : null;
      if (entry == null) {
        return false;
      }
      entries.add(entry);
    }
    for (int i = 0; i < checks.size(); i++) {
      requireLater(entries.get(i), missing.apply(checks.get(i)), later);
    }
    return true;
  }

  private void requireLater(ReferencedEntry entry, SqlError missing, PendingInserts.Checks later) {
    ParentLocks parent = new ParentLocks(tableModifier, entry.table(), entry.index());
    TableDescriptor table = tableModifier.catalog().table(entry.table());
    List<byte[]> key = List.of(entry.key());
    later.add(
        tableModifier.isolation() == Isolation.SNAPSHOT ? key : List.of(),
        List.of(new KeyLock(entry.key(), LockStrength.KEY_SHARE)),
        () -> {
          Map<Bytes, @Nullable Object[]> found = parent.lock(key);
          tableModifier.tables().counts().lookedUp(table, entry.index(), 1, found.size());
          return entry.isAmong(found) ? null : missing;
        });
  }

  /// Returns the entries that exist, as {@link ParentLocks#lock} does, and protects them by a lock
  /// or a validated read.
  ///
  /// @param checks either all parent-side or all child-side
  /// @param entries the index entry of each check's parent
  private Map<Bytes, @Nullable Object[]> lockExistingParents(
      List<Check> checks, List<ReferencedEntry> entries, boolean bulk) {
    List<byte[]> keys = Lists.map(entries, ReferencedEntry::key);
    Map<List<Integer>, Set<Bytes>> byIndex = new LinkedHashMap<>();
    for (int i = 0; i < checks.size(); i++) {
      ReferencedEntry entry = entries.get(i);
      byIndex
          .computeIfAbsent(List.of(entry.table(), entry.index()), _ -> new LinkedHashSet<>())
          .add(new Bytes(keys.get(i)));
    }
    StorageTransaction transaction = tableModifier.transaction();
    boolean serializable = tableModifier.isolation() == Isolation.SERIALIZABLE;
    if (byIndex.size() > 1
        && !bulk
        && keys.size() <= Prefetches.ROWS_MAX
        && !checks.getFirst().parentSide()) {
      tableModifier
          .prefetches()
          .prefetchParents(
              IntStream.range(0, keys.size())
                  .filter(i -> isWorthPrefetching(checks.get(i).key()))
                  .mapToObj(keys::get)
                  .toList());
    }
    Map<Bytes, @Nullable Object[]> present = new HashMap<>();
    byIndex.forEach((index, distinct) -> {
      List<byte[]> wanted = distinct.stream().map(Bytes::array).toList();
      long lockedThen =
          locked.size() + distinct.stream().filter(key -> !locked.contains(key)).count();
      // A removed parent key needs no lock, because it is among the transaction's own writes.
      boolean reads =
          checks.getFirst().parentSide() || (serializable && (bulk || lockedThen > LOCKED_MAX));
      if (!reads) {
        ParentLocks parents = new ParentLocks(tableModifier, index.getFirst(), index.getLast());
        if (lockedThen > LOCKED_MAX_NON_SERIALIZABLE) {
          present.putAll(parents.validate(wanted));
        } else {
          locked.addAll(distinct);
          present.putAll(parents.lock(wanted));
        }
        return;
      }
      TableStorage stored = storageOf(index.getFirst());
      List<byte @Nullable []> values = stored.get(wanted);
      EntryLayout layout =
          tableModifier.layout(index.getFirst()).indexNumbered(index.getLast()).entries();
      for (int i = 0; i < wanted.size(); i++) {
        byte[] value = values.get(i);
        if (value != null) {
          present.put(
              new Bytes(wanted.get(i)), LossyKeys.stored(layout, layout, wanted.get(i), value));
        }
      }
    });
    byIndex.forEach((index, distinct) ->
        tableModifier
            .tables()
            .counts()
            .lookedUp(
                tableModifier.catalog().table(index.getFirst()),
                index.getLast(),
                distinct.size(),
                distinct.stream().filter(present::containsKey).count()));
    return present;
  }

  /// Returns whether a foreign key's checks lock rows at the shards, by their primary keys.
  boolean isWorthPrefetching(ForeignKeyDescriptor key) {
    return key.index() == IndexDescriptor.PRIMARY && !storageOf(key.table()).isLocal();
  }

  TableStorage storageOf(int parent) {
    return tableModifier.storageOf(tableModifier.catalog().table(parent));
  }

  /// Returns the index key of a check's parent; null if no parent can have the values.
  byte @Nullable [] parentKey(Check check) {
    ReferencedEntry entry = parentEntry(check);
    return entry == null ? null : entry.key();
  }

  private @Nullable ReferencedEntry parentEntry(Check check) {
    return ReferencedEntry.of(tableModifier, check.key(), check.values(), tableModifier.context());
  }
}
