package io.halcyon.sql.bind;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.DeterminismAnalyzer;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.TypeDetails.Field;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Builds row values and accesses their fields. Stateless.
public final class RowFields {
  private static final Function FIELD =
      Function.internal(
          "field",
          "record_field",
          true,
          Function.Volatility.IMMUTABLE,
          List.of(Types.RECORD, Types.INT4));

  private RowFields() {}

  /// Returns an expression that yields `row`, or NULL if all fields of `known` are NULL, as for an
  /// unmatched row of an outer join.
  ///
  /// @param known the row's fields and its hidden columns
  static BoundExpression nullIfMissing(BoundExpression row, BoundExpression known) {
    Position at = row.at();
    BoundExpression none = new BoundExpression.Constant(at, row.type(), -1, null);
    return new BoundExpression.Case(
        at,
        row.type(),
        -1,
        null,
        Coercion.SLOT,
        List.of(new BoundExpression.When(new BoundExpression.IsNull(at, known, false), none)),
        row);
  }

  /// Returns the row of `item.*` or `(row).*`; null for any other expression.
  public static @Nullable Expression starred(Expression expression) {
    if (expression instanceof Expression.Indirection(Position at, Expression base, var path)
        && path.getLast() instanceof Accessor.AllFields) {
      return path.size() == 1
          ? base
          : new Expression.Indirection(at, base, path.subList(0, path.size() - 1));
    }
    return expression instanceof Expression.ColumnRef reference && reference.star()
        ? expression
        : null;
  }

  /// Returns the row constructor that produces a row, or null if the expression has none.
  static BoundExpression.@Nullable RowConstructor constructor(BoundExpression row) {
    return switch (row) {
      case BoundExpression.RowConstructor made -> made;
      case BoundExpression.Case branches
          when branches.otherwise() instanceof BoundExpression.RowConstructor made
              && branches.whens().getFirst().condition() instanceof BoundExpression.IsNull test
              && test.operand() instanceof BoundExpression.RowConstructor known
              && known.fields().containsAll(made.fields())
              && branches.equals(nullIfMissing(made, known)) ->
          made;
      default -> null;
    };
  }

  /// Returns all fields of a row, as for `(row).*`.
  ///
  /// @throws SqlError 42809 if the value is not a row, 0A000 if it is a record of unknown fields
  ///   from a subquery or a function
  static List<Scope.Named> all(BoundExpression row) {
    List<Scope.Named> all = new ArrayList<>();
    BoundExpression.RowConstructor made = constructor(row);
    if (made != null) {
      made.fields().stream()
          .limit(made.type().fields().size())
          .forEach(field -> all.add(new Scope.Named(made.names().get(all.size()), field, "")));
    } else if (row.type().details() instanceof TypeDetails.Fields(var fields)) {
      fields.forEach(
          field -> all.add(new Scope.Named(field.name(), select(row, field, all.size()), "")));
    } else if (row.type().equals(Types.RECORD)) {
      throw SqlError.unsupported("expansion of a row whose fields are not known", row.at());
    } else {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "type %s is not composite".formatted(row.type()));
    }
    return all;
  }

  /// Returns the columns of a single-row subquery, as in `(a, b) = (SELECT …)`. They are NULL if
  /// the subquery returns no row.
  ///
  /// @throws SqlError 0A000 if the subquery has several columns and is not deterministic, because
  ///   it may run once per column
  static List<BoundExpression> ofOnlyRow(BoundQuery query, Position at) {
    List<OutputColumn> columns = query.columns();
    if (columns.size() > 1 && !DeterminismAnalyzer.isDeterministic(query)) {
      throw SqlError.unsupported("a row from a subquery that is volatile or locks", at);
    }
    BoundExpression row =
        new BoundExpression.Subquery(
            at,
            Types.RECORD,
            -1,
            BoundExpression.Subquery.SubqueryKind.SCALAR,
            asRows(query, columnsOf(query, at), at));
    return IntStream.range(0, columns.size())
        .mapToObj(i -> select(row, new Field("", columns.get(i).type()), i))
        .toList();
  }

  /// Returns a reference to each column of a query.
  static List<BoundExpression> columnsOf(BoundQuery query, Position at) {
    List<BoundExpression> all = new ArrayList<>();
    for (OutputColumn column : query.columns()) {
      all.add(
          new BoundExpression.Column(at, column.type(), column.modifier(), 0, all.size(), "", ""));
    }
    return all;
  }

  /// Projects a query to a single record column with the given fields.
  static BoundQuery asRows(BoundQuery query, List<BoundExpression> fields, Position at) {
    return new BoundQuery.Project(
        query, List.of(new OutputColumn("", Types.RECORD, -1)), List.of(row(fields, at)));
  }

  static BoundExpression row(List<BoundExpression> fields, Position at) {
    List<String> names = Row.defaultNames(fields.size());
    List<Field> known =
        IntStream.range(0, fields.size())
            .mapToObj(i ->
                new Field(
                    names.get(i), BoundTrees.typeOfField(fields.get(i)), fields.get(i).modifier()))
            .toList();
    return new BoundExpression.RowConstructor(
        at, Types.RECORD.withFields(known), -1, List.copyOf(fields), names);
  }

  /// @throws SqlError 42601 unless the subquery has `width` columns
  static void requireWidth(BoundQuery query, int width, Position at) {
    int size = query.columns().size();
    if (size != width) {
      throw new SqlError(
          SqlState.SYNTAX_ERROR,
          "subquery has too %s columns".formatted(size > width ? "many" : "few"),
          at);
    }
  }

  /// Extracts a field from a row by calling an internal function.
  ///
  /// @param index the zero-based index of the field
  static BoundExpression select(BoundExpression row, Field field, int index) {
    BoundExpression at = new BoundExpression.Constant(row.at(), Types.INT4, -1, index);
    return new BoundExpression.Call(
        row.at(), FIELD, field.type(), field.modifier(), List.of(row, at), false);
  }
}
