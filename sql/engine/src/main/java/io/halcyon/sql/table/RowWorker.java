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

/// Reads rows for a {@link RowWork}, checks them, and makes of them what they are to be. Who uses
/// it decides at which snapshots, and where they are written to. Owned by one thread.
public final class RowWorker {
  private final RowWork work;
  private final TableLayout source;
  private final TableLayout target;
  private final EvaluationContext context;
  private final RowConditions conditions;

  /// Searches no index that still lacks rows.
  private final ReferenceCheck references;

  private final ReferenceCheck lastReferences;
  private final List<ForeignKeyDescriptor> followed;
  private final Map<Integer, CompiledExpression> values = new HashMap<>();

  /// The columns that are read, by their places.
  private final List<Integer> needed;

  /// @param table as it is to be stored
  /// @param layouts makes those of tables in the work's catalog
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

  /// Returns the keys of all rows as they were.
  public KeyRange rows() {
    return source.rows().all();
  }

  /// Returns the keys of all rows whose changes count: the table's, and those that it refers to.
  public List<KeyRange> watched() {
    List<KeyRange> ranges = new ArrayList<>(List.of(rows()));
    followed.forEach(key -> ranges.add(references.parents(key)));
    return ranges;
  }

  /// Returns a key before which no shard has many more than so many rows of a range; null if that
  /// holds of its end.
  public byte @Nullable [] stride(StorageTransaction snapshot, KeyRange range, int rows) {
    return Strides.of(source.rows(), snapshot, range, rows);
  }

  /// Hands out rows as they were, in no order. Columns that are not needed are NULL.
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

  /// Returns the key of one of some rows that were read.
  byte[] key(Batch rows, int row) {
    return source.rows().key(rows.row(row), new @Nullable Object[0]);
  }

  /// Returns what rows that were read come to, as wide as the table will be.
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

  /// Returns what rows come to that were read in a snapshot.
  ///
  /// @throws io.halcyon.sql.error.SqlError if one of them may not be there
  public Batch checked(Batch rows, StorageTransaction snapshot) {
    Batch made = converted(rows);
    conditions.requireOfStored(made);
    followed.forEach(key -> references.requireParents(snapshot, target.table(), key, made));
    return made;
  }

  /// Requires that no row refers to what is no more in some rows that have changed.
  ///
  /// @param changed keys of any of the {@link #watched} rows
  void requireParentsKept(
      List<byte[]> changed, StorageTransaction before, StorageTransaction after) {
    followed.forEach(key -> references.requireKept(changed, before, after, target.table(), key));
  }

  /// Checks the constraints that are left to the end, in a transaction that sees all that was
  /// written.
  public void requireLast(StorageTransaction transaction) {
    work.exclusions()
        .forEach(
            each -> Exclusions.requireOfAll(transaction, target, each, work.schema(), context));
    work.last().forEach(each -> lastReferences.requireAll(transaction, each.child(), each.key()));
  }
}
