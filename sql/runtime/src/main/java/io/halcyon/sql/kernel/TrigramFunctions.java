package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.text.Trigrams;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.Arrays;

/// The functions and operators of `pg_trgm`.
final class TrigramFunctions {
  private TrigramFunctions() {}

  static void define(KernelTable table) {
    table.two("similarity", (String a, String b) -> (double) Trigrams.similarity(a, b));
    table.two("similarity_dist", (String a, String b) -> (double) (1 - Trigrams.similarity(a, b)));
    table.twoIn(
        "similarity_op",
        (String a, String b, SessionContext session) ->
            Trigrams.similarity(a, b) >= Trigrams.threshold(session));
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
}
