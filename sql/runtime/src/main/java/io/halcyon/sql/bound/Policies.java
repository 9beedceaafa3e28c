package io.halcyon.sql.bound;

import io.halcyon.sql.ast.Expression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row-level security policies of a table that apply to one role. If there are none, no row is
/// visible.
///
/// @param table with all its columns, although a view may know fewer
/// @param rules sorted by name
public record Policies(RelationDescriptor table, List<Rule> rules) {
  /// The command that a policy applies to.
  public enum Command {
    ALL,
    SELECT,
    INSERT,
    UPDATE,
    DELETE
  }

  /// An unbound predicate.
  ///
  /// @param names resolves the names in the predicate
  /// @param reads whether the predicate names any relation
  public record Written(Expression condition, Catalog names, boolean reads) {}

  /// One policy.
  ///
  /// @param using the predicate for existing rows; null if there is none
  /// @param check the predicate for new rows; null if there is none
  public record Rule(
      String name,
      Command command,
      boolean permissive,
      @Nullable Written using,
      @Nullable Written check) {}
}
