package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;
import java.util.function.Function;

/// The functions and operators of `pg_trgm`.
final class TrigramFunctions {
  private TrigramFunctions() {}

  static void define(KernelTable table) {
    bySimilarity(table, "similarity", PhysicalType.DOUBLE, _ -> each -> (double) each);
    bySimilarity(table, "similarity_dist", PhysicalType.DOUBLE, _ -> each -> (double) (1 - each));
    bySimilarity(
        table,
        "similarity_op",
        PhysicalType.BOOLEAN,
        session -> {
          double threshold = Trigrams.threshold(session);
          return each -> each >= threshold;
        });
    table.one(
        "show_trgm",
        (String a) ->
            SqlArray.of(
                Types.TEXT, Arrays.stream(Trigrams.distinct(a)).mapToObj(Trigrams::text).toList()));
    table.any("show_limit", (_, session) -> (double) (float) Trigrams.threshold(session));
    table.oneIn(
        "set_limit",
        (Double limit, SessionContext session) -> {
          var _ =
              session
                  .services()
                  .settings()
                  .set(Trigrams.THRESHOLD, Float.toString(limit.floatValue()), false);
          return limit;
        });
  }

  /// Defines a function of the similarity of two texts, of which either is usually constant.
  private static void bySimilarity(
      KernelTable table,
      String name,
      PhysicalType type,
      Function<SessionContext, Function<Float, Object>> results) {
    table.batches(
        name,
        type,
        session -> {
          var left = new LastResult<>(Trigrams::distinct);
          var right = new LastResult<>(Trigrams::distinct);
          Function<Float, Object> result = results.apply(session);
          return (String a, String b) -> result.apply(Trigrams.similarity(left.of(a), right.of(b)));
        });
  }
}
