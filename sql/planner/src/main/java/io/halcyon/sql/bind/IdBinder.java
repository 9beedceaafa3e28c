package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.catalog.SearchObjects;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.text.StableText;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Binds what stored SQL has by id, other than whole objects: columns, fields, and the values of
/// types that can change (docs/internals/stored-sql.md#format). Columns and fields get their
/// current names, which the binder then finds as in any statement.
record IdBinder(BindContext context) {
  /// Returns the current name of a column, a field or an index; any other name as it is.
  ///
  /// @throws SqlError 42703 if it has been dropped
  String name(String stored, Position at) {
    IdName id = IdName.of(stored);
    String name = id == null ? stored : context.catalog.partName(id);
    if (name == null) {
      throw new SqlError(SqlState.UNDEFINED_COLUMN, "a column of stored SQL has been dropped", at);
    }
    return name;
  }

  /// Returns a reference whose last part is no id. One to a whole row ends with `.*`.
  Expression.ColumnRef named(Expression.ColumnRef column) {
    List<String> parts = new ArrayList<>(column.parts());
    String last = parts.removeLast();
    boolean whole = last.equals(IdName.WHOLE_ROW);
    if (!whole) {
      parts.add(name(last, column.at()));
    }
    return new Expression.ColumnRef(column.at(), parts, whole);
  }

  List<Accessor> named(List<Accessor> path, Position at) {
    return !at.stored()
        ? path
        : Lists.map(
            path,
            step ->
                step instanceof Accessor.Field(String field) && IdName.is(field)
                    ? new Accessor.Field(name(field, at))
                    : step);
  }

  List<DataStatement.Target> targets(List<DataStatement.Target> targets) {
    return targets.isEmpty() || !IdName.is(targets.getFirst().column())
        ? targets
        : Lists.map(
            targets,
            each ->
                new DataStatement.Target(
                    each.at(), name(each.column(), each.at()), named(each.path(), each.at())));
  }

  /// Binds a literal whose type is an {@link IdName}.
  BoundExpression literal(IdName id, Expression.TypedLiteral literal) {
    Position at = literal.at();
    if (id.kind() == IdName.Kind.VALUE) {
      SqlType type = type(id, at);
      var value =
          new BoundExpression.Constant(at, type, -1, StableText.read(type, literal.value()));
      context.references.literal(literal.value(), value);
      return value;
    }
    context.references.objectLiteral(id, at);
    SqlType type = Objects.requireNonNull(Catalog.BUILT_IN.type(List.of(literal.value())));
    if (SearchObjects.kindOf(type) != null) {
      context.coercion.custom.chosen(id.id(), at);
    }
    return new BoundExpression.Constant(at, type, -1, (long) id.id());
  }

  private SqlType type(IdName id, Position at) {
    SqlType type = context.catalog.type(List.of(id.name()));
    if (type == null) {
      throw new SqlError(SqlState.UNDEFINED_OBJECT, "a type of stored SQL has been dropped", at);
    }
    return type;
  }

  /// Returns the cast that a {@linkplain IdName.Kind#CONSTRUCTOR constructor} stands for.
  Expression row(IdName id, Expression.Call constructor) {
    Position at = constructor.at();
    QualifiedName name =
        new QualifiedName(at, List.of(new IdName(IdName.Kind.TYPE, id.id()).name()));
    return new Expression.Cast(
        at,
        CurrentFields.row(constructor, type(id, at)),
        new TypeName(at, false, name, false, List.of(), null, List.of()));
  }
}
