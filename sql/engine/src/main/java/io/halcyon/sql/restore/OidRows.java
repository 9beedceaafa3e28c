package io.halcyon.sql.restore;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.PartitionBound;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.ddl.dependency.DependencyValidator;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.engine.session.SandboxedFunctionCalls;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.storage.ReadsAndWrites;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.storage.StorageReads;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.PushdownSpec;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.write.DirectWrites;
import io.halcyon.sql.table.write.TableWriter;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The loaded rows of one table whose OID alias values, such as `regclass`, a restore must change.
///
/// They are found before the transaction that finishes the restore, and rewritten in it, so that no
/// session sees an old OID. Used by one thread.
final class OidRows {
  /// The most rows whose OIDs one restore changes, because one transaction writes them all.
  static final int ROWS_MAX = 50_000;

  /// The memory for a function that an index or a generated column calls.
  private static final long FUNCTION_BYTES_MAX = 64 << 20;

  private final Storage storage;
  private final CatalogSnapshot saved;
  private final TableLayout loaded;
  private final String remedy;
  private final List<byte[]> keys = new ArrayList<>();

  /// The ordinals of the columns with a value that changes.
  private final Set<Integer> changed = new TreeSet<>();

  /// @param saved the backup's catalog, scoped to the table's database
  /// @param table as in the backup
  /// @param storageIds the storage ids under which the keys are loaded
  private OidRows(
      Storage storage,
      CatalogSnapshot saved,
      TableDescriptor table,
      Map<Integer, Integer> storageIds,
      String remedy) {
    this.remedy = remedy;
    this.storage = storage;
    this.saved = saved;
    var moved = new Renumbering(Map.of(), storageIds).of(table);
    this.loaded =
        DependencyValidator.layout(saved.with(List.of(moved), List.of()).table(table.id()), saved);
  }

  /// Reads every loaded table that may hold OIDs which change.
  ///
  /// @param objects the restored objects, as in the backup
  /// @param remedy what errors advise
  /// @param heartbeat called periodically; may throw
  /// @throws SqlError if an OID cannot keep its meaning
  static List<OidRows> findAll(
      Storage storage,
      CatalogSnapshot backup,
      List<Descriptor> objects,
      Map<Integer, Integer> storageIds,
      OidReferences references,
      String remedy,
      Runnable heartbeat) {
    List<OidRows> all = new ArrayList<>();
    int rowsLeft = ROWS_MAX;
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor restored) {
        CatalogSnapshot database = backup.in(references.databaseOf(restored));
        TableDescriptor table = database.table(restored.id()).withPartition(restored.partition());
        if (!table.partitioned() && mayExistIn(table, database)) {
          OidRows rows = new OidRows(storage, database, table, storageIds, remedy);
          rowsLeft -= rows.find(references, rowsLeft, heartbeat);
          all.add(rows);
        }
      }
    }
    return all;
  }

  /// Refuses a plain `oid` that equals the OID of a restored object, since nothing tells whether it
  /// is meant to name that object. The parameters are those of {@link #findAll}.
  static void requireNoPlainOids(
      Storage storage,
      CatalogSnapshot backup,
      List<Descriptor> objects,
      Map<Integer, Integer> storageIds,
      OidReferences references,
      Runnable heartbeat) {
    for (Descriptor object : objects) {
      if (object instanceof TableDescriptor restored
          && !restored.partitioned()
          && Lists.any(restored.columns(), column -> OidValues.plainOccurIn(column.sqlType()))) {
        CatalogSnapshot database = backup.in(references.databaseOf(restored));
        String remedy = "give the column a type such as regclass";
        new OidRows(storage, database, database.table(restored.id()), storageIds, remedy)
            .requireNoPlainOids(references, heartbeat);
      }
    }
  }

  private void requireNoPlainOids(OidReferences references, Runnable heartbeat) {
    List<ColumnDescriptor> columns = loaded.table().columns();
    List<Integer> plain =
        ordinals().filter(i -> OidValues.plainOccurIn(columns.get(i).sqlType())).boxed().toList();
    read(
        loaded,
        saved,
        List.of(loaded.range()),
        plain,
        rows -> {
          heartbeat.run();
          for (int ordinal : plain) {
            SqlType type = columns.get(ordinal).sqlType();
            for (int row = 0; row < rows.size(); row++) {
              if (OidValues.testPlain(
                  type, rows.columns().get(ordinal).get(row), references::isRestored)) {
                throw refused(Set.of(ordinal), "a plain oid is that of a copied object");
              }
            }
          }
        });
  }

  /// Returns the table's id in the backup.
  int table() {
    return loaded.table().id();
  }

  /// Returns the table's statistics without the columns whose values change.
  TableStatistics withoutOldValues(TableStatistics statistics) {
    var columns = new HashMap<>(statistics.columns());
    changed.forEach(ordinal -> columns.remove(loaded.table().columns().get(ordinal).id()));
    return new TableStatistics(statistics.rows(), columns);
  }

  /// Returns whether a table's rows, index entries or partitioning may name user-defined objects.
  private static boolean mayExistIn(TableDescriptor table, CatalogSnapshot saved) {
    return Lists.any(table.columns(), column -> mayNameObjects(column, saved))
        || !relationsIn(storedExpressions(table)).isEmpty()
        || Lists.any(
            saved.partitions().withAncestors(table),
            each -> !relationsInPartitionKey(each).isEmpty());
  }

  /// Returns the expressions whose results are stored in rows and index entries.
  private static List<String> storedExpressions(TableDescriptor table) {
    List<String> texts = new ArrayList<>();
    table.indexes().forEach(index -> texts.addAll(index.texts()));
    for (ColumnDescriptor column : table.columns()) {
      if (column.generated() == ColumnDescriptor.Generated.STORED) {
        texts.add(Objects.requireNonNull(column.defaultText()));
      }
    }
    return texts;
  }

  private static List<Integer> relationsIn(List<String> expressions) {
    return expressions.stream().flatMap(each -> RegclassIds.relationsIn(each).stream()).toList();
  }

  private static List<Integer> relationsInPartitionKey(TableDescriptor table) {
    return table.partitionKey() == null ? List.of() : relationsIn(table.partitionKey().texts());
  }

  /// Large tables often have a `regconfig` column, in a database without configurations of its own.
  private static boolean mayNameObjects(ColumnDescriptor column, CatalogSnapshot saved) {
    return OidValues.occurIn(
        column.sqlType(),
        alias -> SearchObjects.kindOf(alias) == null || !saved.customObjects().all().isEmpty());
  }

  /// Reads the loaded rows, and returns how many must change.
  ///
  /// @throws SqlError if more than `rowsMax` must, or one cannot
  private int find(OidReferences references, int rowsMax, Runnable heartbeat) {
    TableDescriptor table = loaded.table();
    List<Integer> aliases =
        ordinals().filter(i -> mayNameObjects(table.columns().get(i), saved)).boxed().toList();
    Set<Integer> needed = new TreeSet<>(aliases);
    table.primary().columns().forEach(id -> needed.add(table.ordinal(id)));
    boolean all =
        Lists.any(
            relationsIn(storedExpressions(table)),
            changesIn(references, described(Set.of()))::test);
    read(
        loaded,
        saved,
        List.of(loaded.range()),
        List.copyOf(needed),
        rows -> {
          heartbeat.run();
          boolean[] changes = new boolean[rows.size()];
          for (int ordinal : aliases) {
            SqlType type = table.columns().get(ordinal).sqlType();
            IntPredicate test = changesIn(references, described(Set.of(ordinal)));
            for (int row = 0; row < rows.size(); row++) {
              if (OidValues.testAll(type, rows.columns().get(ordinal).get(row), test)) {
                changes[row] = true;
                changed.add(ordinal);
              }
            }
          }
          for (int row = 0; row < rows.size(); row++) {
            if (all || changes[row]) {
              keys.add(loaded.key(loaded.rows(), rows, row));
            }
          }
          if (keys.size() > rowsMax) {
            throw refused(changed, "too many rows would change");
          }
        });
    requireSamePartitions(references);
    if (!keys.isEmpty() && Lists.any(table.indexes(), each -> each.unique() && each.deferrable())) {
      throw refused(changed, "the table has a deferrable unique constraint");
    }
    return keys.size();
  }

  private IntPredicate changesIn(OidReferences references, String place) {
    return oid -> references.changes(oid, saved.database().id(), place);
  }

  private void requireSamePartitions(OidReferences references) {
    TableDescriptor table = loaded.table();
    for (TableDescriptor each = table; each.partition() != null; ) {
      PartitionBound bound = each.partition().bound();
      TableDescriptor parent = saved.table(each.parent());
      List<BoundExpression> key = DependencyValidator.layout(parent, saved).partitionKey();
      for (int part = 0; part < key.size(); part++) {
        Set<Integer> inParent = new HashSet<>();
        BoundTrees.addColumns(key.get(part), inParent);
        Set<Integer> columns = new TreeSet<>();
        for (int ordinal : inParent) {
          String name = parent.columns().get(ordinal).name();
          columns.add(table.ordinal(Objects.requireNonNull(table.column(name)).id()));
        }
        SqlType type = key.get(part).type();
        IntPredicate test = changesIn(references, described(columns));
        List<String> datums =
            bound.from().isEmpty()
                ? bound.values()
                : List.of(bound.from().get(part), bound.to().get(part));
        if (columns.stream().anyMatch(changed::contains)
            || Lists.any(relationsInPartitionKey(parent), test::test)
            || Lists.any(
                datums,
                datum -> OidValues.testAll(type, PartitionBound.decode(type, datum), test))) {
          throw refused(columns, "the partition key would change");
        }
      }
      each = parent;
    }
  }

  /// Replaces the rows that {@link #find} has found, and their index entries.
  ///
  /// @param restored the cluster's catalog with the restored objects
  void rewrite(ReadsAndWrites transaction, CatalogSnapshot restored, Renumbering renumbering) {
    if (keys.isEmpty()) {
      return;
    }
    TableDescriptor table = restored.whole().table(renumbering.id(loaded.table().id()));
    CatalogSnapshot catalog = restored.in(restored.databaseOf(table));
    try {
      // All deletions come first, because one row's new key may be another's old key.
      TableWriter before = writer(transaction, loaded, saved);
      readFound(loaded, saved, rows -> before.delete(withStoredValues(rows, transaction)));
      TableLayout layout = DependencyValidator.layout(table, catalog);
      TableWriter after = writer(transaction, layout, catalog);
      EvaluationContext context = context(layout, catalog);
      // Values carry their types, so they are read again with the restored ones.
      readFound(
          layout,
          catalog,
          rows ->
              after.rewrite(
                  GeneratedColumns.fill(layout, renumbered(table, rows, renumbering), context)));
    } catch (SqlError e) {
      if (e.sqlState().equals(SqlState.SERIALIZATION_FAILURE)) {
        throw e;
      }
      // The message may quote a pinned row, and a job's error is not pinned.
      throw refused(changed, table.group() == 0 ? e.message() : "error " + e.sqlState());
    }
  }

  private static TableWriter writer(
      ReadsAndWrites transaction, TableLayout layout, CatalogSnapshot catalog) {
    return new TableWriter(
        new DirectWrites(transaction),
        layout,
        catalog.schemaName(layout.table().schema()),
        context(layout, catalog));
  }

  private static EvaluationContext context(TableLayout layout, CatalogSnapshot catalog) {
    return Executor.contextWithoutTables(
        SandboxedFunctionCalls.of(
            catalog, layout.table(), () -> MemoryBudget.alone(FUNCTION_BYTES_MAX)));
  }

  private Batch withStoredValues(Batch rows, StorageReads transaction) {
    VectorBuilder stored = new VectorBuilder(Types.BYTEA.physicalType(), rows.size());
    List<byte @Nullable []> values = transaction.get(loaded.primaryKeys(rows));
    for (int row = 0; row < rows.size(); row++) {
      stored.set(row, new Bytes(Objects.requireNonNull(values.get(row))));
    }
    return Batches.beside(rows, new Batch(rows.size(), List.of(stored.build(rows.size()))));
  }

  private Batch renumbered(TableDescriptor table, Batch rows, Renumbering renumbering) {
    List<Vector> columns = new ArrayList<>(rows.columns());
    for (int ordinal : changed) {
      SqlType type = table.columns().get(ordinal).sqlType();
      VectorBuilder values = new VectorBuilder(type.physicalType(), rows.size());
      for (int row = 0; row < rows.size(); row++) {
        values.set(row, OidValues.replace(type, columns.get(ordinal).get(row), renumbering::id));
      }
      columns.set(ordinal, values.build(rows.size()));
    }
    return new Batch(rows.size(), columns);
  }

  private void readFound(TableLayout layout, CatalogSnapshot catalog, Consumer<Batch> consumer) {
    keys.stream()
        .gather(Gatherers.windowFixed(StorageReads.RANGES_MAX))
        .forEach(some ->
            read(layout, catalog, KeyRange.points(some), ordinals().boxed().toList(), consumer));
  }

  /// Passes committed rows to a consumer. Columns that are not needed are NULL.
  private void read(
      TableLayout layout,
      CatalogSnapshot catalog,
      List<KeyRange> ranges,
      List<Integer> needed,
      Consumer<Batch> consumer) {
    var relation = layout.table().relation(catalog.schemaName(layout.table().schema()));
    var access = new TableAccess(relation, needed, List.of(), Long.MAX_VALUE, null);
    var _ =
        storage.readSnapshot(snapshot -> {
          snapshot.markBulk();
          var entries = new EntrySource(snapshot, ranges, EntrySource.RangeReadOptions.ALL, null);
          try (RowSource source =
              new RowSource(
                      snapshot, layout, layout.rows(), entries, access, context(layout, catalog))
                  .withPushdown(PushdownSpec.NONE)) {
            for (Batch rows = source.next(); rows != null; rows = source.next()) {
              var columns =
                  new ArrayList<>(Batches.nulls(relation.outputs(), rows.size()).columns());
              for (int i = 0; i < needed.size(); i++) {
                columns.set(needed.get(i), rows.columns().get(i));
              }
              consumer.accept(new Batch(rows.size(), columns));
            }
          }
          return true;
        });
  }

  private IntStream ordinals() {
    return IntStream.range(0, loaded.table().columns().size());
  }

  private String described(Set<Integer> ordinals) {
    TableDescriptor table = loaded.table();
    String columns =
        ordinals.stream()
            .map(ordinal -> QuotedName.of(table.columns().get(ordinal).name()))
            .collect(Collectors.joining(", "));
    return "%s of %s"
        .formatted(
            columns.isEmpty() ? "an index or generated column" : "column " + columns,
            QuotedName.joined(List.of(saved.schemaName(table.schema()), table.name())));
  }

  private SqlError refused(Set<Integer> ordinals, String reason) {
    return new SqlError(
        SqlState.FEATURE_NOT_SUPPORTED,
        "cannot change the OIDs in %s (%s): %s".formatted(described(ordinals), reason, remedy));
  }
}
