package io.halcyon.sql.execute;

import io.halcyon.sql.access.AccessPath;
import io.halcyon.sql.access.BatchSource;
import io.halcyon.sql.access.Ranking;
import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.RelationDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.evaluate.GroupStates;
import io.halcyon.sql.plan.PlanNode;
import io.halcyon.sql.plan.PlanRecorder;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Vector;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the rows of tables: chooses how to read them, and lets the tables' layer group them where
/// they are.
record TableScans(Executor executor) {
  /// @param groups takes in what the rows are grouped to where they are; null if they are not
  Opened open(
      BoundQuery.Scan scan,
      Request request,
      @Nullable GroupStates groups,
      EvaluationContext context) {
    int width = scan.columns().size();
    BitSet needed = (BitSet) request.needed().clone();
    List<Integer> columns = needed.stream().filter(i -> i < width).boxed().toList();
    Tables tables = executor.tables();
    TableAccess all =
        new TableAccess(
            scan.relation(), columns, request.conditions(), Long.MAX_VALUE, scan.lock());
    AccessPath path = Paths.choose(tables.paths(all), request);
    boolean sorted = Paths.delivers(path, request);
    long rowsMax = request.order().isEmpty() || sorted ? request.rowsMax() : Long.MAX_VALUE;
    TableAccess access =
        new TableAccess(scan.relation(), columns, request.conditions(), rowsMax, scan.lock());
    Descriptions.describe(executor.recorder(), scan, access, path, tables);
    AccessPath taken = sorted ? path : path.inAnyOrder();
    if (Paths.deliversEach(path, request)) {
      taken = taken.firstOfEach(request.rowsEach());
    }
    Ranking ranking = sorted ? null : request.ranking();
    BatchSource rows;
    if (scan.relation().kind() == RelationDescriptor.Kind.UNPOPULATED) {
      rows = unpopulated(scan);
    } else if (groups != null) {
      rows = tables.openGrouped(access, taken, groups, context);
    } else if (ranking != null) {
      rows = tables.openRanked(access, taken, ranking, context);
    } else {
      rows = tables.open(access, taken, context);
    }
    return new Opened(Sources.mapped(rows, batch -> widened(batch, columns, scan)), sorted);
  }

  /// Whoever only asks for the plan is told it.
  private BatchSource unpopulated(BoundQuery.Scan scan) {
    SqlError error =
        new SqlError(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "materialized view \"%s\" has not been populated".formatted(scan.relation().name()))
            .withHint("Use the REFRESH MATERIALIZED VIEW command.");
    if (executor.recorder() == null) {
      throw error;
    }
    return BatchSource.lazily(() -> {
      throw error;
    });
  }

  /// Puts the columns that were read where they belong.
  private static Batch widened(Batch rows, List<Integer> columns, BoundQuery.Scan scan) {
    List<Vector> wide = new ArrayList<>(scan.columns().size());
    int at = 0;
    for (int i = 0; i < scan.columns().size(); i++) {
      if (at < columns.size() && columns.get(at) == i) {
        wide.add(rows.columns().get(at++));
      } else {
        wide.add(Vector.repeat(scan.columns().get(i).type().carrier(), null, rows.size()));
      }
    }
    return new Batch(rows.size(), wide);
  }

  /// Opens groups of the rows of a table, which the table's layer may group by itself.
  BatchSource grouped(BoundQuery.Group group, GroupedScan scan, EvaluationContext context) {
    int width = scan.scan().columns().size();
    List<BoundExpression> looking = new ArrayList<>(scan.conditions());
    looking.addAll(scan.keys());
    looking.addAll(scan.aggregates());
    GroupStates states = new GroupStates(scan.keys(), scan.aggregates(), width, context);
    PlanRecorder to = executor.recorder();
    PlanNode node = to == null ? null : to.enter(scan.scan());
    Request request = Request.of(scan.needed()).withConditions(scan.conditions());
    BatchSource input = executor.cancellable(open(scan.scan(), request, states, context)).rows();
    if (to != null && node != null) {
      input = to.leave(node, input);
    }
    executor.subPlans(looking, width, context);
    return new StreamedGroups(
        group.columns(), HashJoin.types(scan.scan().columns()), states, input, executor.memory());
  }
}
