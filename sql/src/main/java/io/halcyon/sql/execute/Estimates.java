package io.halcyon.sql.execute;

import io.halcyon.sql.access.TableAccess;
import io.halcyon.sql.access.Tables;
import io.halcyon.sql.bind.BoundExpression;
import io.halcyon.sql.bind.BoundQuery;
import io.halcyon.sql.bind.BoundQuery.Join.Kind;
import io.halcyon.sql.bind.BoundTrees;
import io.halcyon.sql.value.Batch;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How many rows a query may have. Stateless.
final class Estimates {
  /// Of the rows that a condition is true for, where nothing is known.
  static final double SHARE = 0.33;

  private static final double UNKNOWN = 1_000;

  private Estimates() {}

  /// How many rows a query has.
  ///
  /// @param all if no condition left any out
  private record Size(double all, double rows) {
    double share() {
      return Math.min(1, rows / Math.max(1, all));
    }
  }

  /// @param conditions over the query's columns
  static double rows(BoundQuery query, List<BoundExpression> conditions, Tables tables) {
    return size(query, conditions, tables).rows();
  }

  private static Size size(BoundQuery query, List<BoundExpression> conditions, Tables tables) {
    return switch (query) {
      case BoundQuery.Scan scan -> {
        double all = scan(scan, List.of(), tables);
        yield new Size(all, conditions.isEmpty() ? all : scan(scan, conditions, tables));
      }
      case BoundQuery.Filter filter ->
          size(filter.input(), with(conditions, filter.condition()), tables);
      case BoundQuery.Sort sort -> size(sort.input(), conditions, tables);
      case BoundQuery.Distinct distinct -> size(distinct.input(), conditions, tables);
      case BoundQuery.Barrier barrier -> size(barrier.input(), conditions, tables);
      case BoundQuery.Project project ->
          size(
              project.input(),
              conditions.stream()
                  .filter(each -> Conjuncts.substitutable(each, project.expressions()))
                  .map(each -> Conjuncts.substitute(each, project.expressions()::get))
                  .toList(),
              tables);
      case BoundQuery.CommonTable table -> size(table.definition().query(), conditions, tables);
      case BoundQuery.Join join -> join(join, conditions, tables);
      default -> {
        double all = unfiltered(query, tables);
        yield new Size(all, Math.max(1, all * Math.pow(SHARE, conditions.size())));
      }
    };
  }

  private static List<BoundExpression> with(
      List<BoundExpression> conditions, @Nullable BoundExpression more) {
    List<BoundExpression> both = new ArrayList<>(conditions);
    Conjuncts.of(more).stream().filter(Conjuncts::movable).forEach(both::add);
    return both;
  }

  /// As of a foreign key: each row of the larger side has one partner, unless that is left out.
  private static Size join(BoundQuery.Join join, List<BoundExpression> conditions, Tables tables) {
    int leftWidth = join.left().columns().size();
    List<BoundExpression> ofLeft = new ArrayList<>();
    List<BoundExpression> ofRight = new ArrayList<>();
    Kind kind = OuterJoins.kind(join, conditions);
    for (BoundExpression condition :
        with(conditions, kind == Kind.INNER ? join.condition() : null)) {
      BitSet columns = Conjuncts.columns(condition);
      if (columns.nextSetBit(leftWidth) < 0) {
        ofLeft.add(condition);
      } else if (columns.nextSetBit(0) >= leftWidth && Conjuncts.movable(condition)) {
        ofRight.add(BoundTrees.shift(condition, -leftWidth));
      }
    }
    Size left = size(join.left(), ofLeft, tables);
    Size right = size(join.right(), ofRight, tables);
    double all = Math.max(left.all(), right.all());
    double share =
        switch (kind) {
          case INNER -> left.share() * right.share();
          case LEFT -> left.share();
          case RIGHT -> right.share();
          case FULL -> Math.max(left.share(), right.share());
        };
    return new Size(all, Math.max(1, all * share));
  }

  private static double unfiltered(BoundQuery query, Tables tables) {
    return switch (query) {
      case BoundQuery.SingleRow _ -> 1;
      case BoundQuery.Given given -> given.rows().stream().mapToLong(Batch::size).sum();
      case BoundQuery.Rows rows -> rows.rows().size();
      case BoundQuery.DistinctOn distinct -> rows(distinct.input(), List.of(), tables);
      case BoundQuery.Group group ->
          group.keys().isEmpty() ? 1 : Math.sqrt(rows(group.input(), List.of(), tables)) + 1;
      case BoundQuery.GroupingSets group ->
          group.sets().size() * (Math.sqrt(rows(group.input(), List.of(), tables)) + 1);
      case BoundQuery.Windows windows -> rows(windows.input(), List.of(), tables);
      case BoundQuery.Limit limit ->
          limit.count() instanceof BoundExpression.Constant constant
                  && constant.value() instanceof Long count
              ? Math.min(count, rows(limit.input(), List.of(), tables))
              : rows(limit.input(), List.of(), tables);
      case BoundQuery.SetOperation set ->
          rows(set.left(), List.of(), tables) + rows(set.right(), List.of(), tables);
      default -> UNKNOWN;
    };
  }

  private static double scan(
      BoundQuery.Scan scan, List<BoundExpression> conditions, Tables tables) {
    TableAccess access =
        new TableAccess(scan.relation(), List.of(), conditions, Long.MAX_VALUE, null);
    return tables.paths(access).getFirst().rows();
  }
}
