package io.halcyon.sql.table;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.ForeignKeyDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.Batches;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.statistics.KnownStatistics;
import io.halcyon.sql.storage.StorageTransaction;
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

/// Reads, validates and converts the rows for a {@link RowWork}. The caller chooses the snapshots
/// and writes the results. Owned by one thread.
public final class RowWorker {
  private final RowWork work;
  private final TableLayout source;
  private final TableLayout target;
  private final EvaluationContext context;
  private final RowConditions conditions;

  /// Uses no index that is still being built.
  private final ReferenceCheck references;

  private final ReferenceCheck lastReferences;
  private final List<ForeignKeyDescriptor> followed;
  private final Map<Integer, CompiledExpression> values = new HashMap<>();

  /// The ordinals of the columns that are read.
  private final List<Integer> needed;

  /// @param table the table with its final storage ids
  /// @param layouts builds the layout of a table in the plan's catalog
  public RowWorker(
      RowWork work,
      TableDescriptor table,
      Function<TableDescriptor, TableLayout> layouts,
      KnownStatistics statistics,
      EvaluationContext context) {
    RowWork.Rewrite rewrite = work.rewrite();
    this.work = work;
    this.target = layouts.apply(table);
    this.source = rewrite == null ? target : work.before();
    this.context = context;
    this.conditions = new RowConditions(target, work.schema(), context, work::checks, work::checks);
    this.followed = work.followed();
    List<Integer> built = work.built();
    List<IndexDescriptor> complete =
        table.indexes().stream()
            .filter(index -> index.primary() || !built.contains(index.number()))
            .toList();
    this.references =
        references(table.withIndexes(complete, table.nextIndex()), layouts, statistics);
    this.lastReferences = references(table, layouts, statistics);
    int width = source.table().columns().size();
    if (rewrite != null) {
      rewrite.values().forEach((id, value) -> values.put(id, CompiledExpression.of(value, width)));
    }
    this.needed = rewrite == null ? needed() : IntStream.range(0, width).boxed().toList();
  }

  private ReferenceCheck references(
      TableDescriptor table,
      Function<TableDescriptor, TableLayout> layouts,
      KnownStatistics statistics) {
    Map<Long, TableLayout> known = new HashMap<>();
    return new ReferenceCheck(
        work.catalog(),
        id ->
            known.computeIfAbsent(
                id, _ -> layouts.apply(id == table.id() ? table : work.catalog().table((int) id))),
        statistics,
        context);
  }

  private List<Integer> needed() {
    TableDescriptor table = target.table();
    List<Integer> ids = new ArrayList<>(table.primary().columns());
    List<BoundExpression> expressions = new ArrayList<>();
    for (int number : work.built()) {
      TableLayout.IndexLayout index = target.indexNumbered(number);
      ids.addAll(index.index().columns());
      ids.addAll(index.index().include());
      expressions.addAll(index.expressions());
      Stream.ofNullable(index.predicate()).forEach(expressions::add);
    }
    for (int i = 0; i < table.checks().size(); i++) {
      if (work.checks(table.checks().get(i))) {
        expressions.add(target.checks().get(i));
      }
    }
    table.columns().stream().filter(work::checks).forEach(column -> ids.add(column.id()));
    followed.forEach(key -> ids.addAll(key.columns()));
    Set<Integer> ordinals = new TreeSet<>();
    ids.stream().filter(id -> id != 0).forEach(id -> ordinals.add(table.ordinal(id)));
    expressions.forEach(expression -> BoundTrees.addColumns(expression, ordinals));
    return List.copyOf(ordinals);
  }

  RowWork work() {
    return work;
  }

  TableLayout target() {
    return target;
  }

  EvaluationContext context() {
    return context;
  }

  /// Returns the key range of the source rows.
  public KeyRange rows() {
    return source.rows().all();
  }

  /// Returns the key ranges whose concurrent changes matter: the table's rows and the rows of the
  /// tables that it references.
  public List<KeyRange> watched() {
    List<KeyRange> ranges = new ArrayList<>(List.of(rows()));
    followed.forEach(key -> ranges.add(references.parents(key)));
    return ranges;
  }

  /// Returns the end key of a chunk of the range in which no shard has many more than `rows` rows;
  /// null if the whole range is such a chunk.
  public byte @Nullable [] stride(StorageTransaction snapshot, KeyRange range, int rows) {
    return Strides.of(source.rows(), snapshot, range, rows);
  }

  /// Passes the source rows to a consumer, in no particular order. Columns that are not needed are
  /// NULL.
  public void read(StorageTransaction snapshot, List<KeyRange> ranges, Consumer<Batch> taker) {
    RelationDescriptor relation = source.table().relation(work.schema());
    TableAccess access = new TableAccess(relation, needed, List.of(), Long.MAX_VALUE, null);
    EntrySource entries = new EntrySource(snapshot, ranges, EntrySource.Manner.ALL, null);
    try (RowSource rows =
        new RowSource(snapshot, source, source.rows(), entries, access, context)
            .withShards(ShardWork.NONE)) {
      for (Batch batch = rows.next(); batch != null; batch = rows.next()) {
        List<Vector> columns =
            new ArrayList<>(Batches.nulls(relation.outputs(), batch.size()).columns());
        for (int i = 0; i < needed.size(); i++) {
          columns.set(needed.get(i), batch.columns().get(i));
        }
        taker.accept(new Batch(batch.size(), columns));
      }
    }
  }

  /// Returns the primary key of a source row.
  byte[] key(Batch rows, int row) {
    return source.rows().key(rows.row(row), new @Nullable Object[0]);
  }

  /// Converts source rows to the columns of the new table.
  Batch converted(Batch rows) {
    if (work.rewrite() == null) {
      return rows;
    }
    List<Vector> columns = new ArrayList<>();
    for (ColumnDescriptor column : target.table().columns()) {
      CompiledExpression value = values.get(column.id());
      if (value != null) {
        columns.add(value.evaluate(rows, context));
      } else if (work.old(column.id()) == null
          || column.generated() == ColumnDescriptor.Generated.STORED) {
        columns.add(Vector.repeat(column.sqlType().carrier(), null, rows.size()));
      } else {
        columns.add(rows.columns().get(source.table().ordinal(column.id())));
      }
    }
    return Generated.fill(target, new Batch(rows.size(), columns), context);
  }

  /// Converts and validates source rows that were read in a snapshot.
  ///
  /// @throws io.halcyon.sql.error.SqlError if a row violates a constraint
  public Batch checked(Batch rows, StorageTransaction snapshot) {
    Batch made = converted(rows);
    conditions.requireOfStored(made);
    followed.forEach(key -> references.requireParents(snapshot, target.table(), key, made));
    return made;
  }

  /// Checks that no row references a parent key that the changed rows no longer have.
  ///
  /// @param changed keys of any of the {@link #watched} rows
  void requireParentsKept(
      List<byte[]> changed, StorageTransaction before, StorageTransaction after) {
    followed.forEach(key -> references.requireKept(changed, before, after, target.table(), key));
  }

  /// Validates the constraints that are checked after the pass. The transaction must see all
  /// written entries.
  public void requireLast(StorageTransaction transaction) {
    work.exclusions()
        .forEach(
            each -> Exclusions.requireOfAll(transaction, target, each, work.schema(), context));
    work.last().forEach(each -> lastReferences.requireAll(transaction, each.child(), each.key()));
  }
}
