package io.halcyon.sql.bound;

import java.util.List;
import java.util.stream.Stream;

/// The checks that policies and the conditions of views impose on the rows that a DML statement
/// changes.
///
/// @param inserted checks of new rows, after triggers have modified them
/// @param updated checks of updated rows, likewise
/// @param updating checks of existing rows about to be updated, in statements that fail instead of
///   skipping a row: `MERGE` and `ON CONFLICT`
/// @param deleting the same for rows about to be deleted
public record RowChecks(
    List<Check> inserted, List<Check> updated, List<Check> updating, List<Check> deleting) {
  public static final RowChecks NONE = new RowChecks(List.of(), List.of(), List.of(), List.of());

  /// @param condition a predicate over the table's columns that must be true
  /// @param violation the error message
  public record Check(BoundExpression condition, String sqlState, String violation) {}

  /// Returns these checks with more for the rows about to be updated, which run last.
  public RowChecks andUpdating(List<Check> more) {
    return new RowChecks(
        inserted, updated, Stream.concat(updating.stream(), more.stream()).toList(), deleting);
  }

  /// Returns the predicates of all checks.
  public List<BoundExpression> conditions() {
    return Stream.of(inserted, updated, updating, deleting)
        .flatMap(List::stream)
        .map(Check::condition)
        .toList();
  }
}
