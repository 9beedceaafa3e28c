package io.halcyon.sql.bound;

import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Receives each name that the binder resolves in one SQL text, with its position. The binder may
/// report a name more than once. Ordinary statements have {@link #NONE}.
public interface ReferenceListener {
  ReferenceListener NONE = new ReferenceListener() {};

  default void relation(RelationDescriptor relation, Position at) {}

  /// Announces a column name, a `*` or a `USING` clause, whose columns are reported next.
  default void resolvingColumns(Position at) {}

  /// Returns a callback for the columns of a relation that also notifies `use`.
  default ColumnUse columnsOf(RelationDescriptor relation, ColumnUse use) {
    return use;
  }

  /// Called if a query selects a column that only its table's primary key groups.
  default void groupedByPrimaryKey(RelationDescriptor table) {}

  /// @param index the zero-based index of the field
  /// @param at the position of the indirection that selects it
  default void field(SqlType row, int index, Position at) {}

  /// Returns a callback for the columns of a function in `FROM`, which may be fields of its result.
  ///
  /// @param calls the result type of each call, with the names of its columns
  default ColumnUse fieldsOf(List<Map.Entry<SqlType, List<String>>> calls) {
    return ColumnUse.UNCHECKED;
  }

  /// Called for a literal that has a user's object by its id, as `regproc` and similar types do.
  default void objectLiteral(IdName object, Position at) {}

  /// Called for `ON CONFLICT ON CONSTRAINT`.
  ///
  /// @param at the position of the `ON CONFLICT` clause
  default void constraint(RelationDescriptor table, String name, Position at) {}

  /// Called with what a column name, a call, a row constructor or each column of a `*` is bound to.
  default void node(BoundExpression node, Position at) {}

  default void type(SqlType type, Position at) {}

  default void collation(Collation collation, Position at) {}

  /// Called for a call by name, but not for the function of an operator or a cast.
  default void function(Function function, Position at) {}

  /// Called for each operator, built in or not.
  default void operator(Operator operator, Position at) {}

  /// Called for a user-defined operator, cast or text search object.
  default void customObject(int id, Position at) {}

  /// Called for a string literal, with the constant that it is parsed as.
  default void literal(String written, BoundExpression.Constant meant) {}

  /// Returns whether the binder must parse every {@link #literal}, and leave none to execution.
  default boolean needsLiteralValues() {
    return false;
  }

  /// Offers a literal of `regclass` or a similar type, whose value depends on the session.
  ///
  /// @return whether the binder shall leave it unresolved
  default boolean takesObjectName(SqlType type, String name, Position at) {
    return false;
  }

  /// Binds another text that this one implies, such as the query of a view that it reads. The names
  /// in that text are not reported.
  default <T> T inOtherText(Supplier<T> binding) {
    return binding.get();
  }
}
