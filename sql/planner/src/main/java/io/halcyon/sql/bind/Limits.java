package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;

/// PostgreSQL's limits on the width of a query (its manual, appendix K). Stored SQL text is exempt,
/// because it was already accepted. Stateless.
final class Limits {
  private static final int RESULT_COLUMNS_MAX = 1664;

  private static final int JOIN_COLUMNS_MAX = 32_767;

  private Limits() {}

  /// @throws SqlError 54000 if a join has too many columns
  static void requireJoin(int columns, Position at) {
    if (columns > JOIN_COLUMNS_MAX && !at.stored()) {
      throw new SqlError(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "joins can have at most %d columns".formatted(JOIN_COLUMNS_MAX));
    }
  }

  /// @throws SqlError 54011 if a select list, `VALUES` or `RETURNING` has too many columns
  static void requireSelectList(int columns, Position at) {
    require(columns, "target lists", at);
  }

  /// @throws SqlError 54011 if a row constructor has too many fields
  static void requireRow(int fields, Position at) {
    require(fields, "ROW expressions", at);
  }

  private static void require(int count, String what, Position at) {
    if (count > RESULT_COLUMNS_MAX && !at.stored()) {
      throw new SqlError(
          SqlState.TOO_MANY_COLUMNS,
          "%s can have at most %d entries".formatted(what, RESULT_COLUMNS_MAX));
    }
  }
}
