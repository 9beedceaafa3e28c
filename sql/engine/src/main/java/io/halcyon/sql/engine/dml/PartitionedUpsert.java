package io.halcyon.sql.engine.dml;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.RowChecks;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TriggerDescriptor.Event;
import io.halcyon.sql.engine.transaction.EngineTransaction;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.PartitionRouter;
import io.halcyon.sql.value.Batch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// `INSERT … ON CONFLICT` into a partitioned table: an {@link Upsert} for each leaf partition that
/// gets rows. Serves one statement.
final class PartitionedUpsert {
  private final EngineTransaction transaction;
  private final BoundDml.Insert insert;
  private final TableDescriptor table;
  private final EvaluationContext context;
  private final Map<Integer, Upsert> byLeaf = new HashMap<>();

  PartitionedUpsert(
      EngineTransaction transaction, BoundDml.Insert insert, EvaluationContext context) {
    this.transaction = transaction;
    this.insert = insert;
    this.table = transaction.layout(insert.target().relation().id()).table();
    this.context = context;
  }

  /// See {@link Upsert#insert}.
  void insert(Batch rows, Consumer<Batch> changed) {
    PartitionRouter router = transaction.tables().router();
    boolean inOrder =
        insert.returning().given() || transaction.tableModifier().changes().records(table);
    for (PartitionRouter.Slice slice : router.route(table, rows, inOrder, context)) {
      byLeaf
          .computeIfAbsent(slice.leaf().id(), _ -> upsert(slice.mapping()))
          .insert(
              router.newRows(slice, rows, context),
              done -> changed.accept(slice.mapping().toTable(done)));
    }
  }

  private Upsert upsert(ColumnMapping mapping) {
    BoundDml.Conflict conflict = Objects.requireNonNull(insert.conflict());
    RowChecks checks = insert.target().checks();
    Upsert upsert =
        new Upsert(
            transaction,
            transaction.layout(mapping.partition().id()),
            new BoundDml.Conflict(
                conflict.at(),
                Lists.map(conflict.elements(), mapping::toPartition),
                conflict.predicate() == null ? null : mapping.toPartition(conflict.predicate()),
                conflict.constraint() == null
                    ? null
                    : constraint(conflict.constraint(), mapping.partition()),
                conflict.update() == null ? null : update(conflict.update(), mapping)),
            new RowChecks(
                mapped(checks.inserted(), mapping),
                mapped(checks.updated(), mapping),
                mapped(checks.updating(), mapping),
                List.of()),
            context);
    upsert.onChange((old, updated) ->
        transaction
            .tableModifier()
            .triggers()
            .capture(
                table,
                old == null ? Event.INSERT : Event.UPDATE,
                old == null ? null : mapping.toTable(old),
                mapping.toTable(updated)));
    return upsert;
  }

  private String constraint(String name, TableDescriptor leaf) {
    return Objects.requireNonNull(
            transaction
                .snapshot()
                .partitions()
                .indexIn(leaf, table, Objects.requireNonNull(table.index(name))))
        .name();
  }

  private static BoundDml.ConflictUpdate update(
      BoundDml.ConflictUpdate update, ColumnMapping mapping) {
    SortedMap<Integer, BoundExpression> assignments = new TreeMap<>();
    update
        .assignments()
        .forEach((ordinal, value) ->
            assignments.put(mapping.ordinal(ordinal), mapping.ofConflict(value)));
    return new BoundDml.ConflictUpdate(
        assignments, update.where() == null ? null : mapping.ofConflict(update.where()));
  }

  private static List<RowChecks.Check> mapped(List<RowChecks.Check> checks, ColumnMapping mapping) {
    return Lists.map(
        checks,
        check ->
            new RowChecks.Check(
                mapping.toPartition(check.condition()), check.sqlState(), check.violation()));
  }
}
