package io.halcyon.sql.bound;

import io.halcyon.sql.ast.Expression;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The policies of a table that are for one role; if there are none, it has no rows.
///
/// @param table with all its columns, of which a view may know fewer
/// @param rules in the order of their names
public record Policies(RelationDescriptor table, List<Rule> rules) {
  /// What a policy is about.
  public enum Command {
    ALL,
    SELECT,
    INSERT,
    UPDATE,
    DELETE
  }

  /// A condition that is yet to be bound.
  ///
  /// @param names what those in it mean
  /// @param reads whether it names any relation
  public record Written(Expression condition, Catalog names, boolean reads) {}

  /// One policy.
  ///
  /// @param using of stored rows; null if it says nothing of them
  /// @param check of new ones; null if it says nothing of them
  public record Rule(
      String name,
      Command command,
      boolean permissive,
      @Nullable Written using,
      @Nullable Written check) {}
}
