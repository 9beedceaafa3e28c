package io.halcyon.sql.engine.transaction;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.ActingRoles;
import io.halcyon.sql.catalog.store.CatalogStore;
import io.halcyon.sql.catalog.store.ReadVersions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tables and privileges that a transaction depends on, which must stay usable until its commit
/// (docs/adr/0048). Owned by the session's thread.
final class UsedTables {
  private final int database;
  private final ReadVersions readVersions;
  private final Set<Integer> used = new HashSet<>();
  // The subset of `used` that the transaction may have written.
  private final Set<Integer> written = new HashSet<>();
  private Collection<Integer> validatedAtCommit = used;
  private final FinishedReads finishedReads = new FinishedReads();
  private final ActingRoles roles = new ActingRoles();

  UsedTables(int database, ReadVersions readVersions) {
    this.database = database;
    this.readVersions = readVersions;
  }

  ActingRoles roles() {
    return roles;
  }

  FinishedReads finishedReads() {
    return finishedReads;
  }

  boolean hasUsed() {
    return !used.isEmpty();
  }

  boolean hasWritten() {
    return !written.isEmpty();
  }

  boolean isUsed(int table) {
    return used.contains(table);
  }

  Set<Integer> written() {
    return Set.copyOf(written);
  }

  /// Records that all writes of a table have been undone.
  void forgetWrites(int table) {
    written.remove(table);
  }

  boolean isWritten(int table) {
    return written.contains(table);
  }

  /// Returns the table of a key if the transaction has used it; otherwise null.
  @Nullable TableDescriptor tableOf(byte[] key, CatalogSnapshot catalog) {
    return used.stream()
        .map(catalog::table)
        .filter(table -> ScannedTables.belongsTo(table, key))
        .findAny()
        .orElse(null);
  }

  /// Records that a table is read or written with its definition in `seen`.
  ///
  /// @throws io.halcyon.sql.error.SqlError 40001 if the table has changed since
  void register(int table, boolean writes, CatalogSnapshot seen, CatalogSnapshot latest) {
    if ((finishedReads.resume(table) || !(writes ? written : used).contains(table))
        && SchemaBoundTransaction.isShared(seen, table)) {
      requireUsable(table, writes, seen, latest);
      requirePrivileges(List.of(table), seen, latest);
      used.add(table);
      if (writes) {
        written.add(table);
      }
    }
  }

  /// Drops the dependency on the tables used so far.
  void forgetTables() {
    used.clear();
    written.clear();
  }

  /// Under READ COMMITTED, records that the statements so far have finished reading.
  void finishReads() {
    finishedReads.finish(used);
  }

  /// Like {@link #finishReads}, before the commit, which then does not validate the moved tables.
  void ignoreMoves(CatalogSnapshot known, Supplier<CatalogSnapshot> newest) {
    finishReads();
    validatedAtCommit = usedExceptMoved(known, newest);
  }

  /// Returns the used tables, without those whose move does not concern the transaction.
  private Collection<Integer> usedExceptMoved(
      CatalogSnapshot before, Supplier<CatalogSnapshot> current) {
    List<Integer> moved = finishedReads.moved(before, current);
    return Lists.filter(used, table -> written.contains(table) || !moved.contains(table));
  }

  /// Returns whether a table may still be used with its definition in an earlier catalog.
  boolean isUsable(int table, boolean writes, CatalogSnapshot before, CatalogSnapshot current) {
    return writes
        ? before.sameTable(table, current)
        : readVersions.isStillReadable(table, before, current);
  }

  /// @throws io.halcyon.sql.error.SqlError 40001 if a table or privilege has changed in between
  void requireUsable(CatalogSnapshot before, CatalogSnapshot current) {
    for (int table : usedExceptMoved(before, () -> current)) {
      requireUsable(table, written.contains(table), before, current);
    }
    requirePrivileges(before, current);
  }

  private void requireUsable(
      int table, boolean writes, CatalogSnapshot before, CatalogSnapshot current) {
    if (!isUsable(table, writes, before, current)) {
      throw SchemaConflicts.changedMeanwhile(before.table(table));
    }
  }

  /// @throws io.halcyon.sql.error.SqlError 40001 if a role of the transaction has lost a privilege
  ///   in between
  void requirePrivileges(CatalogSnapshot before, CatalogSnapshot current) {
    requirePrivileges(used, before, current);
  }

  private void requirePrivileges(
      Collection<Integer> tables, CatalogSnapshot before, CatalogSnapshot current) {
    RoleDescriptor role = roles.revokedFrom(tables, database, before, current);
    if (role != null) {
      throw SchemaConflicts.revokedMeanwhile(role);
    }
  }

  /// Returns a new list of the catalog's keys whose change must fail the commit.
  List<byte[]> keysToValidate() {
    List<byte[]> keys = new ArrayList<>();
    for (int table : validatedAtCommit) {
      keys.add(
          written.contains(table)
              ? CatalogStore.objectKey(table)
              : readVersions.keyToValidate(table));
    }
    for (int access : roles.accessIds(used, database)) {
      keys.add(ReadVersions.accessKey(access));
    }
    return keys;
  }
}
