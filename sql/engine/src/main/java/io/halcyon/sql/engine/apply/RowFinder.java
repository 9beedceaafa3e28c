package io.halcyon.sql.engine.apply;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bytes.ByteSink;
import io.halcyon.sql.bytes.ValueCodec;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.EntryLayout;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupKey;
import io.halcyon.sql.subscription.StreamMessage;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds the local rows that a source names by their replica identity, many with one request. It
/// uses a unique index on columns of the identity. Without one, a `FULL` identity is found by one
/// scan for all rows. Serves one statement.
final class RowFinder {
  private final EngineTransaction transaction;
  private final TableDescriptor table;
  private final StreamMessage.SourceTable source;
  private final EvaluationContext context;

  // The ordinals of the columns that identify a row, and whether the table keeps them unique.
  private final List<Integer> keyColumns;
  private final List<SqlType> keyTypes;
  private final boolean unique;

  /// A search for the rows that have a key.
  ///
  /// @param row has at least the key's columns
  /// @param countMax how many equal rows are needed
  record Search(@Nullable Object[] row, int countMax) {}

  /// @param identity the local ordinals of the replica identity's columns
  RowFinder(
      EngineTransaction transaction,
      TableDescriptor table,
      StreamMessage.SourceTable source,
      List<Integer> identity,
      EvaluationContext context) {
    this.transaction = transaction;
    this.table = table;
    this.source = source;
    this.context = context;
    IndexDescriptor index = uniqueIndexAmong(table, identity, source.fullIdentity());
    this.unique = index != null;
    this.keyColumns = index == null ? identity : Lists.map(index.columns(), table::ordinal);
    this.keyTypes = Lists.map(keyColumns, ordinal -> table.columns().get(ordinal).sqlType());
  }

  /// A `FULL` identity may contain NULLs, which a unique index does not tell apart.
  private static @Nullable IndexDescriptor uniqueIndexAmong(
      TableDescriptor table, List<Integer> ordinals, boolean mayBeNull) {
    Set<Integer> usable =
        ordinals.stream()
            .map(table.columns()::get)
            .filter(column -> column.notNull() || !mayBeNull)
            .map(ColumnDescriptor::id)
            .collect(Collectors.toSet());
    return table.indexes().stream()
        .filter(index ->
            index.alwaysUnique()
                && index.isPublic()
                && index.predicate() == null
                && usable.containsAll(index.columns()))
        .findFirst()
        .orElse(null);
  }

  /// Returns whether no two rows can have the same key.
  boolean isUnique() {
    return unique;
  }

  /// Returns a value that is equal for rows whose key columns are identical.
  Bytes keyOf(@Nullable Object[] row) {
    ByteSink key = new ByteSink();
    ByteSink field = new ByteSink();
    for (int ordinal : keyColumns) {
      Object value = row[ordinal];
      field.reset();
      if (value != null) {
        ValueCodec.writeAny(table.columns().get(ordinal).sqlType(), value, field);
      }
      key.signed(value == null ? -1 : field.length());
      key.append(field);
    }
    return new Bytes(key.toBytes());
  }

  /// Returns a value that is equal for rows whose key columns are equal in SQL, as 1.0 and 1.00
  /// are.
  GroupKey equalityKeyOf(@Nullable Object[] row) {
    @Nullable Object[] values = new @Nullable Object[keyColumns.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = row[keyColumns.get(i)];
    }
    return GroupKey.of(keyTypes, values);
  }

  /// Passes each row that is found, followed by its stored value, to a consumer with its search's
  /// key. A row that several searches find belongs to the first. A scan also passes rows that are
  /// only equal to a search's, with their own keys.
  ///
  /// @param searches by their {@linkplain #keyOf keys}, in the order of the source's changes
  void find(Map<Bytes, Search> searches, BiConsumer<Bytes, @Nullable Object[]> found) {
    byLeaf(searches)
        .forEach((id, ofLeaf) -> {
          TableDescriptor leaf = transaction.snapshot().table(id);
          ColumnMapping mapping = table.partitioned() ? new ColumnMapping(table, leaf) : null;
          IndexDescriptor index =
              uniqueIndexAmong(
                  leaf,
                  mapping == null ? keyColumns : Lists.map(keyColumns, mapping::ordinal),
                  source.fullIdentity());
          if (index != null) {
            lookUp(leaf, index, mapping, ofLeaf, found);
          } else if (source.fullIdentity()) {
            scan(leaf, mapping, ofLeaf, found);
          } else {
            throw new SqlError(
                    SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    ("logical replication target relation \"%s\" has neither REPLICA IDENTITY index nor"
                            + " PRIMARY KEY and published relation does not have REPLICA IDENTITY FULL")
                        .formatted(source.qualifiedName()))
                .withHint("It needs a unique index on columns of the published replica identity.");
          }
        });
  }

  private Map<Integer, Map<Bytes, Search>> byLeaf(Map<Bytes, Search> searches) {
    if (!table.partitioned()) {
      return Map.of(table.id(), searches);
    }
    Map<Integer, Map<Bytes, Search>> byLeaf = new LinkedHashMap<>();
    if (!keyDeterminesPartition()) {
      transaction
          .snapshot()
          .partitions()
          .leaves(table)
          .forEach(leaf -> byLeaf.put(leaf.id(), searches));
      return byLeaf;
    }
    int[] leaves = transaction.tables().router().descend(table, rowsOf(searches), context);
    int row = 0;
    for (Map.Entry<Bytes, Search> search : searches.entrySet()) {
      int leaf = leaves[row++];
      if (!transaction.snapshot().table(leaf).partitioned()) {
        byLeaf
            .computeIfAbsent(leaf, _ -> new LinkedHashMap<>())
            .put(search.getKey(), search.getValue());
      }
    }
    return byLeaf;
  }

  private boolean keyDeterminesPartition() {
    List<String> known = Lists.map(keyColumns, ordinal -> table.columns().get(ordinal).name());
    for (TableDescriptor each :
        Lists.filter(
            transaction.snapshot().partitions().subtree(table), TableDescriptor::partitioned)) {
      Set<Integer> needed = new HashSet<>();
      transaction
          .layout(each.id())
          .partitionKey()
          .forEach(part -> BoundTrees.addColumns(part, needed));
      if (Lists.any(needed, ordinal -> !known.contains(each.columns().get(ordinal).name()))) {
        return false;
      }
    }
    return true;
  }

  private Batch rowsOf(Map<Bytes, Search> searches) {
    List<@Nullable Object[]> rows = new ArrayList<>();
    searches.values().forEach(search -> rows.add(search.row()));
    return Batches.of(rows, table.relation("").outputs());
  }

  private void lookUp(
      TableDescriptor leaf,
      IndexDescriptor index,
      @Nullable ColumnMapping mapping,
      Map<Bytes, Search> searches,
      BiConsumer<Bytes, @Nullable Object[]> found) {
    TableLayout layout = transaction.layout(leaf.id());
    EntryLayout entries = layout.indexNumbered(index.number()).entries();
    Batch wanted = mapping == null ? rowsOf(searches) : mapping.toPartition(rowsOf(searches));
    // The index may equate values that are not identical, such as 1.0 and 1.00.
    Map<Bytes, Bytes> byEntry = new TreeMap<>();
    int next = 0;
    for (Bytes key : searches.keySet()) {
      byEntry.putIfAbsent(new Bytes(layout.key(entries, wanted, next++)), key);
    }
    Batch rows =
        transaction
            .tableModifier()
            .lookup(leaf, context)
            .rowsAt(index.number(), byEntry.keySet().stream().map(Bytes::array).toList());
    Batch ofTable = mapping == null ? rows : mapping.toTable(rows);
    for (int row = 0; row < rows.size(); row++) {
      Bytes key = byEntry.get(new Bytes(layout.key(entries, rows, row)));
      // A locking transaction follows a row whose key a local one has just changed.
      if (key != null) {
        found.accept(key, ofTable.row(row));
      }
    }
  }

  private void scan(
      TableDescriptor leaf,
      @Nullable ColumnMapping mapping,
      Map<Bytes, Search> searches,
      BiConsumer<Bytes, @Nullable Object[]> found) {
    Map<Bytes, Integer> needed = new HashMap<>();
    // An identical row is preferred, but may not exist.
    Map<GroupKey, Integer> substitutes = new HashMap<>();
    searches.forEach((key, search) -> {
      needed.put(key, search.countMax());
      substitutes.merge(equalityKeyOf(search.row()), search.countMax(), Integer::sum);
    });
    TableLayout layout = transaction.layout(leaf.id());
    var entries =
        new EntrySource(
            transaction.storages().storageOf(leaf),
            List.of(layout.range()),
            EntrySource.RangeReadOptions.ALL,
            null);
    TableAccess access =
        TableAccess.whole(
            transaction.tableModifier().relationWithStoredValues(leaf), List.of(), Long.MAX_VALUE);
    try (BatchSource rows =
        transaction.tables().lockingSource(layout.rows(), entries, access, context)) {
      for (Batch page = rows.next(); page != null; page = needed.isEmpty() ? null : rows.next()) {
        Batch ofTable = mapping == null ? page : mapping.toTable(page);
        for (int i = 0; i < ofTable.size(); i++) {
          @Nullable Object[] row = ofTable.row(i);
          Bytes key = keyOf(row);
          if (take(needed, key) || take(substitutes, equalityKeyOf(row))) {
            found.accept(key, row);
          }
        }
      }
    }
  }

  /// Lowers a key's count, and returns whether it had one.
  private static <K> boolean take(Map<K, Integer> counts, K key) {
    Integer left = counts.remove(key);
    if (left != null && left > 1) {
      counts.put(key, left - 1);
    }
    return left != null;
  }
}
