package io.halcyon.sql.table.write;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.UserCalls;
import io.halcyon.sql.encoding.KeyRange;
import io.halcyon.sql.evaluate.EvaluationContext;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.index.IndexMatch;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.table.scan.KeyRanges;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Recognizes a source that finds one row by its primary key. Stateless.
public final class PrimaryKeyLookup {
  private PrimaryKeyLookup() {}

  /// Returns the key of the only row that the statement can affect; null if the statement does not
  /// identify exactly one key.
  public static byte @Nullable [] key(
      TableLayout layout, BoundQuery source, EvaluationContext context) {
    IndexMatch match = match(layout, source);
    if (match == null
        || !layout.rows().lossyParts().isEmpty()
        || conditions(source).size() != match.equal().size()) {
      return null;
    }
    List<KeyRange> points = KeyRanges.of(match, context).ranges();
    return points.size() == 1 ? points.getFirst().start() : null;
  }

  /// Returns the equalities that specify the whole primary key; null if there are none.
  static @Nullable IndexMatch match(TableLayout layout, BoundQuery source) {
    IndexMatch match = layout.indexes().getFirst().match(Comparison.among(conditions(source)));
    boolean isPointLookup =
        match.isUnique()
            && !Lists.any(
                match.equal(),
                part ->
                    part.kind() != Comparison.Kind.EQUAL
                        || !isRowIndependent(Objects.requireNonNull(part.value())));
    return isPointLookup ? match : null;
  }

  private static List<BoundExpression> conditions(BoundQuery source) {
    if (!(source instanceof BoundQuery.Filter(BoundQuery.Scan _, BoundExpression where))) {
      return List.of();
    }
    return where instanceof BoundExpression.And(_, var operands) ? operands : List.of(where);
  }

  /// Returns whether an expression is independent of the row, and its evaluation has no observable
  /// effect.
  static boolean isRowIndependent(BoundExpression expression) {
    return switch (expression) {
      case BoundExpression.Column _, BoundExpression.Subquery _ -> false;
      case BoundExpression.Call call
          when call.function().volatility() == Function.Volatility.VOLATILE
              || call.function().isOfUsers() ->
          false;
      case BoundExpression _ when UserCalls.ofOperator(expression) != null -> false;
      default -> BoundTrees.allChildren(expression, PrimaryKeyLookup::isRowIndependent);
    };
  }
}
