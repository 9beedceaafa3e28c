package io.halcyon.sql.evaluate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression.Subquery;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import io.halcyon.sql.memory.SizeEstimator;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.VectorBuilder;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Nodes that evaluate a subquery to one value per row.
final class SubqueryNodes {
  private SubqueryNodes() {}

  /// The value computed from a subquery's rows.
  private record CachedResult(List<@Nullable Object[]> of, @Nullable Object value) {}

  @SuppressWarnings("ReferenceEquality") // The cache is keyed by list identity.
  static Node node(Subquery subquery) {
    // The rows are usually the same for all batches, and an array of them may be large.
    AtomicReference<@Nullable CachedResult> last = new AtomicReference<>();
    return (batch, context) -> {
      VectorBuilder result = new VectorBuilder(subquery.type().physicalType(), batch.size());
      IntFunction<List<@Nullable Object[]>> rows =
          context.subqueries().rows(subquery, batch, context);
      // Counted here, not in the context's expression memory, which each batch inside a subquery
      // resets.
      long bytes = 0;
      for (int row = 0; row < batch.size(); row++) {
        List<@Nullable Object[]> found = rows.apply(row);
        CachedResult made = last.get();
        if (made == null || made.of() != found) {
          made = new CachedResult(found, value(subquery, found));
          last.set(made);
          // The first result is already covered by the reservation for its rows.
          bytes += row == 0 ? 0 : SizeEstimator.ofValue(made.value());
          ValueLimit.require(bytes);
        }
        result.add(made.value());
      }
      return result.build();
    };
  }

  private static @Nullable Object value(Subquery subquery, List<@Nullable Object[]> rows) {
    return switch (subquery.kind()) {
      case EXISTS -> !rows.isEmpty();
      case SCALAR -> {
        if (rows.size() > 1) {
          throw new SqlError(
              SqlState.CARDINALITY_VIOLATION,
              "more than one row returned by a subquery used as an expression");
        }
        yield rows.isEmpty() ? null : rows.getFirst()[0];
      }
      case ARRAY -> {
        SqlType element = Types.elementOf(subquery.type());
        @Nullable Object[] elements = new @Nullable Object[rows.size()];
        for (int i = 0; i < elements.length; i++) {
          elements[i] = rows.get(i)[0];
        }
        boolean joined =
            !element.isArray() && subquery.query().columns().getFirst().type().isArray();
        yield joined
            ? SqlArray.ofArrays(element, Arrays.asList(elements))
            : SqlArray.of(element, elements);
      }
    };
  }
}
