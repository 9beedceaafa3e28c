package io.halcyon.sql.table.backfill;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.VolatileCalls;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.fragment.Fragment;
import io.halcyon.sql.index.IndexLayout;
import io.halcyon.sql.memory.MemoryBudget;
import io.halcyon.sql.memory.ProcessMemory;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.ScanAccess;
import io.halcyon.sql.storage.StorageTransaction;
import io.halcyon.sql.table.GeneratedColumns;
import io.halcyon.sql.table.RowConstraints;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.dml.ExclusionConstraints;
import io.halcyon.sql.table.scan.EntrySource;
import io.halcyon.sql.table.scan.PushdownSpec;
import io.halcyon.sql.table.scan.RowSource;
import io.halcyon.sql.table.scan.TransactionTables;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads, validates and converts the rows for a {@link BackfillPlan}. The caller chooses the
/// snapshots and writes the results. Owned by one thread.
public final class BackfillRowProcessor {
  private final BackfillPlan backfill;
  // Whether the new values depend on each other, as those of `nextval` and `currval` do.
  private final boolean convertsRowByRow;
  private final TableLayout source;
  private final RelationDescriptor relation;
  private final TableLayout target;
  private final EvaluationContext context;
  private final RowConstraints constraints;

  /// Uses no index that is still being built.
  private final ForeignKeyValidator references;

  private final ForeignKeyValidator finalReferences;
  private final List<ForeignKeyDescriptor> foreignKeysCheckedByRow;
  private final Map<Integer, CompiledExpression> values = new HashMap<>();

  /// The ordinals of the columns that are read.
  private final List<Integer> needed;

  /// @param table the table with its final storage ids
  /// @param layouts builds the layout of a table in the plan's catalog
  public BackfillRowProcessor(
      BackfillPlan backfill,
      TableDescriptor table,
      Function<TableDescriptor, TableLayout> layouts,
      KnownStatistics statistics,
      ProcessMemory memory,
      EvaluationContext context) {
    BackfillPlan.Rewrite rewrite = backfill.rewrite();
    this.backfill = backfill;
    this.target = layouts.apply(table);
    this.source = rewrite == null ? target : backfill.before();
    this.relation = source.table().relation(backfill.schema());
    this.context = context;
    this.constraints =
        new RowConstraints(
            target,
            backfill.schema(),
            context,
            backfill::needsCheck,
            backfill::needsDomainCheck,
            backfill::needsCheck);
    this.foreignKeysCheckedByRow = backfill.foreignKeysCheckedByRow();
    List<Integer> built = backfill.indexesToBuild();
    List<IndexDescriptor> complete =
        table.indexes().stream()
            .filter(index -> index.primary() || !built.contains(index.number()))
            .toList();
    this.references =
        references(table.withIndexes(complete, table.nextIndex()), layouts, statistics, memory);
    this.finalReferences = references(table, layouts, statistics, memory);
    this.convertsRowByRow =
        rewrite != null
            && VolatileCalls.in(List.copyOf(rewrite.values().values()))
                .shareState(backfill.catalog().routines()::usesSequences);
    int width = source.table().columns().size();
    if (rewrite != null) {
      rewrite.values().forEach((id, value) -> values.put(id, CompiledExpression.of(value, width)));
    }
    this.needed = rewrite == null ? needed() : IntStream.range(0, width).boxed().toList();
  }

  private ForeignKeyValidator references(
      TableDescriptor table,
      Function<TableDescriptor, TableLayout> layouts,
      KnownStatistics statistics,
      ProcessMemory memory) {
    Map<Long, TableLayout> known = new HashMap<>();
    return new ForeignKeyValidator(
        backfill.catalog(),
        id ->
            known.computeIfAbsent(
                id,
                _ -> layouts.apply(id == table.id() ? table : backfill.catalog().table((int) id))),
        statistics,
        memory,
        context);
  }

  private List<Integer> needed() {
    TableDescriptor table = target.table();
    List<Integer> ids = new ArrayList<>(table.primary().columns());
    List<BoundExpression> expressions = new ArrayList<>();
    for (int number : backfill.indexesToBuild()) {
      IndexLayout index = target.indexNumbered(number);
      ids.addAll(index.index().columns());
      ids.addAll(index.index().include());
      expressions.addAll(index.expressions());
      Stream.ofNullable(index.predicate()).forEach(expressions::add);
    }
    for (int i = 0; i < table.checks().size(); i++) {
      if (backfill.needsCheck(table.checks().get(i))) {
        expressions.add(target.checks().get(i));
      }
    }
    table.columns().stream().filter(backfill::needsCheck).forEach(column -> ids.add(column.id()));
    foreignKeysCheckedByRow.forEach(key -> ids.addAll(key.columns()));
    Set<Integer> ordinals = new TreeSet<>();
    ids.stream().filter(id -> id != 0).forEach(id -> ordinals.add(table.ordinal(id)));
    expressions.forEach(expression -> BoundTrees.addColumns(expression, ordinals));
    return List.copyOf(ordinals);
  }

  BackfillPlan backfill() {
    return backfill;
  }

  TableLayout target() {
    return target;
  }

  EvaluationContext context() {
    return context;
  }

  /// Returns the key range of the source rows.
  KeyRange rows() {
    return source.rows().all();
  }

  /// Returns the key ranges whose concurrent changes matter: the table's rows and the rows of the
  /// tables that it references.
  public List<KeyRange> watchedRanges() {
    List<KeyRange> ranges = new ArrayList<>(List.of(rows()));
    foreignKeysCheckedByRow.forEach(key -> ranges.add(references.parentRange(key)));
    return ranges;
  }

  /// Returns the fragment with which shards return the needed columns of the source rows.
  Fragment projection(int pageRows) {
    return new Fragment(
        source.table(), IndexDescriptor.PRIMARY, List.of(), needed, null, null, pageRows);
  }

  /// Returns the fragment with which shards return only invalid rows; null if all rows are needed.
  /// A page ends with its first invalid row's batch, so that no later row raises an error instead.
  @Nullable Fragment violationSearch() {
    BoundExpression violated = Violations.of(backfill, target, context);
    return violated == null
        ? null
        : new Fragment(
            source.table(), IndexDescriptor.PRIMARY, List.of(violated), needed, null, null, 1);
  }

  /// Validates all rows that a transaction sees, and passes those to a consumer that may need new
  /// entries.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public void processAll(TransactionTables transaction, Consumer<Batch> consumer) {
    BoundExpression violated = Violations.of(backfill, target, context);
    List<BoundExpression> conditions = violated == null ? List.of() : List.of(violated);
    try (Pass pass = beginPass(transaction)) {
      read(
          transaction.storageOf(backfill.before().table()),
          List.of(rows()),
          conditions,
          rows -> consumer.accept(pass.convertAndCheck(rows)));
    }
  }

  Pass beginPass(TransactionTables snapshot) {
    return new Pass(snapshot);
  }

  /// Converts and validates many rows of one snapshot.
  final class Pass implements AutoCloseable {
    private final TransactionTables snapshot;
    private final Map<ForeignKeyDescriptor, KnownParents> parents = new HashMap<>();

    private final MemoryBudget budget = references.memory().statement(() -> false);

    private Pass(TransactionTables snapshot) {
      this.snapshot = snapshot;
    }

    /// Like {@link BackfillRowProcessor#convertAndCheck}.
    Batch convertAndCheck(Batch rows) {
      Batch newRows = convert(rows);
      constraints.requireOfExisting(newRows);
      for (ForeignKeyDescriptor key : foreignKeysCheckedByRow) {
        KnownParents known =
            parents.computeIfAbsent(
                key, _ -> references.knownParents(snapshot, target.table(), key, budget));
        references.requireParents(snapshot, target.table(), key, known.unmatched(newRows));
      }
      return newRows;
    }

    @Override
    public void close() {
      parents.values().forEach(KnownParents::close);
      budget.close();
    }
  }

  /// Passes the source rows to a consumer, in no particular order. Columns that are not needed are
  /// NULL.
  void read(ScanAccess snapshot, List<KeyRange> ranges, Consumer<Batch> consumer) {
    read(snapshot, ranges, List.of(), consumer);
  }

  private void read(
      ScanAccess snapshot,
      List<KeyRange> ranges,
      List<BoundExpression> conditions,
      Consumer<Batch> consumer) {
    TableAccess access = new TableAccess(relation, needed, conditions, Long.MAX_VALUE, null);
    EntrySource entries = new EntrySource(snapshot, ranges, EntrySource.RangeReadOptions.ALL, null);
    try (RowSource rows =
        new RowSource(snapshot, source, source.rows(), entries, access, context)
            .withPushdown(PushdownSpec.NONE)) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        consumer.accept(widened(batch));
      }
    }
  }

  /// Adds the columns that are not needed to rows that have only the others.
  Batch widened(Batch rows) {
    List<Vector> columns =
        new ArrayList<>(Batches.nulls(relation.outputs(), rows.size()).columns());
    for (int i = 0; i < needed.size(); i++) {
      columns.set(needed.get(i), rows.columns().get(i));
    }
    return new Batch(rows.size(), columns);
  }

  /// Returns the primary key of a source row.
  byte[] key(Batch rows, int row) {
    return source.rows().key(rows.row(row), new @Nullable Object[0]);
  }

  /// Converts source rows to the columns of the new table.
  Batch convert(Batch rows) {
    if (backfill.rewrite() == null) {
      return rows;
    }
    if (!convertsRowByRow || rows.size() < 2) {
      return convertTogether(rows);
    }
    List<Batch> converted = new ArrayList<>();
    rows.forEachRow(row -> converted.add(convertTogether(row)));
    return Batches.concat(
        converted,
        Lists.map(
            target.table().columns(),
            each -> new OutputColumn(each.name(), each.sqlType(), each.modifier())));
  }

  private Batch convertTogether(Batch rows) {
    List<Vector> columns = new ArrayList<>();
    for (ColumnDescriptor column : target.table().columns()) {
      CompiledExpression value = values.get(column.id());
      if (value != null) {
        columns.add(value.evaluate(rows, context));
      } else if (backfill.isComputed(column)) {
        columns.add(Vector.repeat(column.sqlType().physicalType(), null, rows.size()));
      } else {
        columns.add(rows.columns().get(source.table().ordinal(column.id())));
      }
    }
    return GeneratedColumns.fill(
        target,
        new Batch(rows.size(), columns),
        at -> backfill.isComputed(target.table().columns().get(at)),
        context);
  }

  /// Converts and validates source rows that were read in a snapshot.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  Batch convertAndCheck(Batch rows, TransactionTables snapshot) {
    Batch newRows = convert(rows);
    constraints.requireOfExisting(newRows);
    foreignKeysCheckedByRow.forEach(
        key -> references.requireParents(snapshot, target.table(), key, newRows));
    return newRows;
  }

  /// Checks that no row references a parent key that the changed rows no longer have.
  ///
  /// @param changed keys of any of the {@link #watchedRanges} rows
  void requireNoOrphans(List<byte[]> changed, StorageTransaction before, StorageTransaction after) {
    foreignKeysCheckedByRow.forEach(
        key -> references.requireNoOrphans(changed, before, after, target.table(), key));
  }

  /// Validates the constraints that are checked after the pass. The transaction must see all
  /// written entries.
  public void checkFinalConstraints(TransactionTables transaction) {
    backfill
        .exclusions()
        .forEach(each ->
            ExclusionConstraints.requireNoConflicts(
                transaction, target, each, backfill.schema(), context));
    backfill
        .foreignKeysCheckedLast()
        .forEach(each -> finalReferences.requireAll(transaction, each.child(), each.key()));
  }
}
