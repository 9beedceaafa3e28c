package io.halcyon.sql.bound;

import java.util.List;
import java.util.stream.Stream;

/// What the policies of a table demand of the rows that a statement changes.
///
/// @param inserted of new rows, as triggers have left them
/// @param updated of changed rows, likewise
/// @param updating of stored rows that are about to be changed, where a statement does not just
///   pass over the others: in `MERGE` and `ON CONFLICT`
/// @param deleting the same of those that are about to be removed
public record RowChecks(
    List<Check> inserted, List<Check> updated, List<Check> updating, List<Check> deleting) {
  public static final RowChecks NONE = new RowChecks(List.of(), List.of(), List.of(), List.of());

  /// @param condition over the table's columns; it has to be true
  /// @param violation the error's message
  public record Check(BoundExpression condition, String violation) {}

  /// Returns the conditions of all.
  public List<BoundExpression> conditions() {
    return Stream.of(inserted, updated, updating, deleting)
        .flatMap(List::stream)
        .map(Check::condition)
        .toList();
  }
}
