package io.halcyon.sql.table.dml;

import io.halcyon.core.key.KeyEncoder;
import io.halcyon.core.key.KeyOrder;
import io.halcyon.core.ring.ColocationGroups;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.LockStrength;
import io.halcyon.sql.bound.LockWait;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.CatalogIndex;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.table.dml.ForeignKeys.Check;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.function.Supplier;

/// Finds the child rows that reference given parent keys through a foreign key. Owned by the
/// session's thread.
final class ReferencingRowFinder {
  /// The maximum number of parent keys that one scan looks up.
  private static final int KEYS_PER_SCAN_MAX = 1_000;

  private final TableModifier tableModifier;

  ReferencingRowFinder(TableModifier tableModifier) {
    this.tableModifier = tableModifier;
  }

  /// Groups checks so that one scan finds the child rows of a whole group. The checks of one
  /// constraint are grouped if their values differ in at most one column.
  static List<List<Check>> groupByScan(List<Check> checks) {
    Map<Integer, List<Check>> byKey = new LinkedHashMap<>();
    checks.forEach(
        check -> byKey.computeIfAbsent(check.key().id(), _ -> new ArrayList<>()).add(check));
    List<List<Check>> groups = new ArrayList<>();
    for (List<Check> ofKey : byKey.values()) {
      int size = canShareScan(ofKey) ? KEYS_PER_SCAN_MAX : 1;
      for (int from = 0; from < ofKey.size(); from += size) {
        groups.add(ofKey.subList(from, Math.min(ofKey.size(), from + size)));
      }
    }
    return groups;
  }

  /// Returns whether the values of some checks differ in at most one column.
  private static boolean canShareScan(List<Check> checks) {
    Check first = checks.getFirst();
    int differing = 0;
    for (int i = 0; i < first.values().length; i++) {
      int ordinal = first.child().ordinal(first.key().columns().get(i));
      if (values(checks, i).size() > 1) {
        boolean listed = Types.arrayOf(first.child().columns().get(ordinal).sqlType()) != null;
        differing += listed ? 1 : 2;
      }
    }
    return differing <= 1;
  }

  private static Set<Object> values(List<Check> checks, int column) {
    Set<Object> values = new LinkedHashSet<>();
    checks.forEach(check -> values.add(check.values()[column]));
    return values;
  }

  /// Returns the referencing rows, with their stored values.
  ///
  /// @param checks one group from {@link #groupByScan}
  /// @param validated as for {@link #exists}
  List<Supplier<Batch>> find(List<Check> checks, boolean validated) {
    RelationDescriptor relation = tableModifier.relationWithStoredValues(checks.getFirst().child());
    TableAccess all = TableAccess.whole(relation, predicates(checks, relation), Long.MAX_VALUE);
    // Without the lock, a later snapshot could show index entries that another transaction wrote
    // for a deleted child.
    TableAccess.RowLock lock = TableAccess.RowLock.CHANGE;
    return read(
        new TableAccess(relation, all.columns(), all.conditions(), all.rowsMax(), lock),
        validated,
        rows -> retain(checks.getFirst().child(), rows));
  }

  private List<Supplier<Batch>> retain(TableDescriptor child, BatchSource source) {
    List<Supplier<Batch>> all = new ArrayList<>();
    long bytes = 0;
    for (Batch rows = source.next(); rows != null; rows = source.next()) {
      bytes += SizeEstimator.of(rows);
      if (bytes > tableModifier.transaction().spillBytes()) {
        all.add(tableModifier.retain(child, rows));
      } else {
        tableModifier.context().expressionMemory().onRowsHeld(bytes);
        Batch kept = rows;
        all.add(() -> kept);
      }
    }
    return all;
  }

  /// Returns whether any row references the parent keys.
  ///
  /// @param checks one group from {@link #groupByScan}
  /// @param validated whether the commit validates the search at every isolation level. It must
  ///   validate one search for each removed parent, because a child may be newer than the snapshot
  ///   and its inserter does not always lock the parent
  boolean exists(List<Check> checks, boolean validated) {
    return read(firstChild(checks), validated, rows -> rows.next() != null);
  }

  /// Returns whether {@link #exists} reads no children of other parents.
  boolean isIndexed(List<Check> checks) {
    return !checks.getFirst().child().partitioned() && usesIndex(checks);
  }

  /// As {@link #isIndexed}, but assumes that all partitions have the indexes of their table.
  boolean usesIndex(List<Check> checks) {
    TableAccess access = firstChild(checks);
    int index =
        AccessPathEnumerator.cheapest(
                tableModifier.tables(), access, tableModifier.context().session())
            .index();
    IndexMatch match =
        tableModifier
            .tables()
            .indexes(access.relation())
            .scannedIndex(index)
            .match(Comparison.among(access.conditions()));
    return match.equal().size() == access.conditions().size();
  }

  /// Takes one lock for each table that the commit is about to scan with validation. Transactions
  /// that remove different parents then commit one after the other. Otherwise each would fail
  /// because of the children that another has changed.
  void awaitOtherCommits(SortedSet<Integer> tables) {
    if (!tables.isEmpty()) {
      List<byte[]> keys = tables.stream().map(this::commitLockKey).toList();
      var _ = tableModifier.transaction().lock(keys, LockStrength.NO_KEY_UPDATE, LockWait.WAIT);
    }
  }

  /// The lock of a colocated table is on the table's shard, so it adds none to the commit.
  private byte[] commitLockKey(int table) {
    KeyEncoder key = CatalogIndex.SCRATCH.key().appendInt8(table, KeyOrder.ASC_NULLS_LAST);
    return tableModifier.catalog().find(table) instanceof TableDescriptor child && child.colocated()
        ? key.distributedBy(ColocationGroups.part(child.colocationGroup())).toBytes()
        : key.distributedBy(0, Long.BYTES).toBytes();
  }

  private TableAccess firstChild(List<Check> checks) {
    RelationDescriptor relation = tableModifier.relationWithStoredValues(checks.getFirst().child());
    return new TableAccess(relation, List.of(), predicates(checks, relation), 1, null);
  }

  private <R> R read(TableAccess access, boolean validated, Function<BatchSource, R> reader) {
    AccessPath path =
        AccessPathEnumerator.cheapest(
            tableModifier.tables(), access, tableModifier.context().session());
    boolean before = tableModifier.transaction().validateReads(validated);
    try (BatchSource rows = tableModifier.tables().open(access, path, tableModifier.context())) {
      return reader.apply(rows);
    } finally {
      var _ = tableModifier.transaction().validateReads(before);
    }
  }

  /// Returns the predicates that select the referencing rows.
  private static List<BoundExpression> predicates(List<Check> checks, RelationDescriptor relation) {
    TableDescriptor child = checks.getFirst().child();
    List<BoundExpression> conditions = new ArrayList<>();
    List<Integer> columns = checks.getFirst().key().columns();
    for (int i = 0; i < columns.size(); i++) {
      int ordinal = child.ordinal(columns.get(i));
      SqlType type = child.columns().get(ordinal).sqlType();
      Object[] values =
          values(checks, i).stream()
              .map(value -> ForeignKeyTypes.convert(type, value))
              .filter(Objects::nonNull)
              .toArray();
      conditions.add(ColumnConditions.equalsAny(relation, ordinal, values));
    }
    return conditions;
  }
}
