package io.halcyon.sql.table.scan;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.AccessPathEnumerator;
import io.halcyon.sql.access.PartitionedPaths;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.SortKey;
import io.halcyon.sql.bound.TableAccess;
import io.halcyon.sql.bound.TopN;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.SchemaConflicts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.RowOrder;
import io.halcyon.sql.index.PartitionPruner;
import io.halcyon.sql.table.ColumnMapping;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BatchSource;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes one access to a partitioned table. Each execution prunes again with its own values, and
/// asks the planner for the path in each remaining partition. Nested partitions recurse through
/// {@link TableReader}. Owned by the session's thread.
final class PartitionedScan {

  private final TableReader tables;
  private final CatalogSnapshot catalog;
  private final TableDescriptor table;
  private final TableAccess access;
  private final SessionContext session;
  private final PartitionedPaths partitions;

  PartitionedScan(
      TableReader tables, TableLayout layout, TableAccess access, SessionContext session) {
    this.tables = tables;
    this.session = session;
    this.catalog = tables.router().catalog().get();
    this.table = layout.table();
    this.access = access;
    this.partitions =
        PartitionedPaths.of(layout.indexed().seenBy(session), catalog.partitions().scheme(table));
  }

  BatchSource open(AccessPath path, PushdownSpec pushdown, EvaluationContext context) {
    PartitionPruner pruner = partitions.pruner(context);
    BitSet left = pruner.prune(access.conditions());
    List<IntFunction<BoundExpression>> predicates = Lists.map(access.conditions(), pruner::split);
    List<SortKey> order = path.ordering();
    boolean merges = !partitions.areInOrder(left, order);
    List<Integer> columns = new ArrayList<>(access.columns());
    if (merges) {
      order.stream()
          .map(RowOrder::column)
          .distinct()
          .filter(at -> !access.columns().contains(at))
          .forEach(columns::add);
    }
    List<Supplier<BatchSource>> inputs = new ArrayList<>();
    left.stream()
        .forEach(position ->
            inputs.add(() ->
                open(
                    partitions.scheme().partition(position),
                    new TableAccess(
                        access.relation(),
                        columns,
                        Lists.map(predicates, each -> each.apply(position)),
                        access.rowsMax(),
                        access.lock()),
                    path,
                    pushdown,
                    context)));
    if (merges) {
      return new MergeAppend(
          inputs,
          order,
          Lists.map(order, each -> columns.indexOf(RowOrder.column(each))),
          Lists.map(access.columns(), access.relation().outputs()::get),
          context.expressionMemory());
    }
    return new Append(
        (!order.isEmpty() && order.getFirst().descending() ? inputs.reversed() : inputs)
            .iterator());
  }

  private BatchSource open(
      TableDescriptor partition,
      TableAccess wanted,
      AccessPath path,
      PushdownSpec pushdown,
      EvaluationContext context) {
    // A cursor may reach a partition after its transaction has adopted a later catalog.
    if (!(tables.router().catalog().get().find(partition.id()) instanceof TableDescriptor now)
        || now.storage() != partition.storage()
        || !now.columns().equals(partition.columns())) {
      throw SchemaConflicts.changedMeanwhile(partition);
    }
    ColumnMapping mapping = new ColumnMapping(table, partition);
    TableAccess own = mapping.toPartition(wanted, catalog);
    PushdownSpec partitionPushdown = workIn(mapping, pushdown);
    boolean approximate =
        Objects.requireNonNull(table.indexNumbered(path.index())).vector() != null;
    AccessPath nearest =
        approximate && partitionPushdown.topN() != null
            ? AccessPathEnumerator.nearestPath(tables, own, partitionPushdown.topN(), session)
            : null;
    return new Widened(
        tables.open(
            own,
            nearest == null ? pathIn(mapping, own, path) : nearest,
            partitionPushdown,
            context),
        mapping,
        wanted.columns());
  }

  /// An ordered scan must use the planned index. Otherwise the partition's own indexes are
  /// candidates too.
  private AccessPath pathIn(ColumnMapping mapping, TableAccess own, AccessPath path) {
    IndexDescriptor index =
        path.ordering().isEmpty() && path.rowsEach() == Long.MAX_VALUE
            ? null
            : catalog
                .partitions()
                .indexIn(
                    mapping.partition(),
                    table,
                    Objects.requireNonNull(table.indexNumbered(path.index())));
    if (index == null) {
      return AccessPathEnumerator.cheapestInPartition(tables, own, session);
    }
    for (SortKey each : path.ordering()) {
      mapping
          .partition()
          .columns()
          .get(mapping.ordinal(RowOrder.column(each)))
          .sqlType()
          .requireCurrentKeys("Rebuild the partition's indexes with REINDEX TABLE.");
    }
    return new AccessPath(
        path.name(),
        index.number(),
        path.reverse(),
        path.rows(),
        path.cost(),
        path.costInAnyOrder(),
        path.guessed(),
        Lists.map(
            path.ordering(),
            each ->
                new SortKey(
                    mapping.toPartition(each.expression()), each.descending(), each.nullsFirst())),
        path.orderedPerValue(),
        path.oneShard(),
        path.points(),
        path.disjuncts(),
        path.demand());
  }

  /// Partial aggregates use the parent's ordinals, so the router groups the rows of a partition
  /// whose columns are in another order.
  private PushdownSpec workIn(ColumnMapping mapping, PushdownSpec pushdown) {
    TopN topN = pushdown.topN();
    return new PushdownSpec(
        Lists.any(access.columns(), at -> mapping.ordinal(at) != at) ? null : pushdown.groups(),
        topN == null || Lists.any(access.columns(), at -> !mapping.has(at))
            ? null
            : topN.with(mapping::toPartition));
  }

  /// Adds the parent's hidden columns to a partition's rows.
  private record Widened(BatchSource source, ColumnMapping mapping, List<Integer> columns)
      implements BatchSource {
    @Override
    public @Nullable Batch next() {
      Batch rows = source.next();
      if (rows == null) {
        return null;
      }
      Iterator<Vector> read = rows.columns().iterator();
      return new Batch(
          rows.size(),
          Lists.map(
              columns, at -> mapping.has(at) ? read.next() : mapping.constants(at, rows.size())));
    }

    @Override
    public void close() {
      source.close();
    }
  }

  /// Opens each partition only when those before it are exhausted.
  private static final class Append implements BatchSource {
    private Iterator<Supplier<BatchSource>> inputs;
    private BatchSource current = BatchSource.ofAll(List::of);

    Append(Iterator<Supplier<BatchSource>> inputs) {
      this.inputs = inputs;
    }

    @Override
    public @Nullable Batch next() {
      Batch rows = current.next();
      while (rows == null && inputs.hasNext()) {
        current.close();
        current = inputs.next().get();
        rows = current.next();
      }
      return rows;
    }

    @Override
    public void close() {
      inputs = Collections.emptyIterator();
      current.close();
    }
  }
}
