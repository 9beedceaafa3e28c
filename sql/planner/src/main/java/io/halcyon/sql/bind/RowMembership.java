package io.halcyon.sql.bind;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.Comparison;
import io.halcyon.sql.bound.KeyTuples;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Binds `(a, b) IN (SELECT …)` and other `ANY` or `ALL` comparisons of a row with a subquery. The
/// subquery's rows are first collected into an array. Stateless.
public final class RowMembership {
  private static final SqlType ROWS = Objects.requireNonNull(Types.arrayOf(Types.RECORD));
  private static final Function MEMBER =
      Function.internal(
          "in", "row_member", true, Function.Volatility.IMMUTABLE, List.of(Types.RECORD, ROWS));

  private static final Function QUANTIFIED =
      Function.internal(
          "any",
          "row_quantified",
          true,
          Function.Volatility.IMMUTABLE,
          List.of(Types.RECORD, ROWS, Types.TEXT, Types.BOOL));

  private static final Set<String> WIDENING = Set.of("i2toi4", "int28", "int48");

  private RowMembership() {}

  /// @param symbol one of the six comparison operators
  /// @param query a query with one column per field
  static BoundExpression test(
      List<BoundExpression> fields,
      String symbol,
      boolean all,
      BoundQuery query,
      Coercion coercion,
      Position at) {
    List<BoundExpression> columns = RowFields.columnsOf(query, at);
    List<BoundExpression> left = new ArrayList<>();
    List<BoundExpression> right = new ArrayList<>();
    for (int i = 0; i < fields.size(); i++) {
      BoundExpression found = columns.get(i);
      List<BoundExpression> both = List.of(fields.get(i), found);
      SqlType common =
          comparedAs(fields.get(i).type(), found.type(), coercion.commonType(both, "IN"));
      left.add(coercion.toCommon(fields.get(i), common, "IN"));
      right.add(coercion.toCommon(found, common, "IN"));
    }
    BoundQuery rows = RowFields.asRows(query, right, at);
    BoundExpression array =
        new BoundExpression.Subquery(
            at, ROWS, -1, BoundExpression.Subquery.SubqueryKind.ARRAY, rows);
    BoundExpression row = RowFields.row(left, at);
    if (symbol.equals(all ? "<>" : "=")) {
      BoundExpression member =
          new BoundExpression.Call(at, MEMBER, Types.BOOL, -1, List.of(row, array), false);
      return all ? new BoundExpression.Not(at, member) : member;
    }
    List<BoundExpression> arguments =
        List.of(
            row,
            array,
            new BoundExpression.Constant(at, Types.TEXT, -1, symbol),
            new BoundExpression.Constant(at, Types.BOOL, -1, all));
    return new BoundExpression.Call(at, QUANTIFIED, Types.BOOL, -1, arguments, false);
  }

  /// Returns the type in which `=` compares two others. Their common type may lose a difference.
  private static SqlType comparedAs(SqlType left, SqlType right, SqlType common) {
    if (left.equals(right) || left.equals(Types.UNKNOWN) || right.equals(Types.UNKNOWN)) {
      return common;
    }
    Set<SqlType> both = Set.of(left, right);
    if (both.equals(Set.of(Types.BPCHAR, Types.VARCHAR))) {
      return Types.BPCHAR;
    }
    if (Set.of(Types.BPCHAR, Types.VARCHAR, Types.TEXT, Types.NAME).containsAll(both)) {
      return Types.TEXT;
    }
    return common.equals(Types.FLOAT4) ? Types.FLOAT8 : common;
  }

  /// A row membership test, taken apart.
  ///
  /// @param array the subquery, as the test has it
  /// @param rows the input of the projection that makes the subquery's rows
  /// @param fields the fields that have a built-in equality
  /// @param complete whether all fields have one
  public record Parts(
      BoundExpression.Subquery array, BoundQuery rows, List<Field> fields, boolean complete) {
    /// Returns the implied predicate `a = ANY (…)` of each field, which can use an index. They all
    /// share the test's one execution of the subquery.
    public List<BoundExpression> impliedByField() {
      List<BoundExpression> implied = new ArrayList<>();
      for (Field field : fields) {
        SqlType type = Types.arrayOf(field.right.type());
        if (type != null && Comparison.subject(field.left) instanceof BoundExpression.Column) {
          implied.add(
              new BoundExpression.QuantifiedArray(
                  array.at(),
                  field.equality,
                  false,
                  field.left,
                  KeyTuples.column(array, field.index, type)));
        }
      }
      return implied;
    }
  }

  /// The comparison of one field.
  ///
  /// @param right over {@link Parts#rows}
  public record Field(int index, BoundExpression left, Function equality, BoundExpression right) {}

  /// Returns the parts of `(a, b) IN (SELECT …)`; null for any other predicate.
  public static @Nullable Parts parts(BoundExpression condition) {
    if (!(condition instanceof BoundExpression.Call(_, var function, _, _, var operands, _)
        && function.equals(MEMBER)
        && operands.getFirst() instanceof BoundExpression.RowConstructor row
        && operands.getLast() instanceof BoundExpression.Subquery array
        && array.query() instanceof BoundQuery.Project(var input, _, var made)
        && made.getFirst() instanceof BoundExpression.RowConstructor found)) {
      return null;
    }
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < row.fields().size(); i++) {
      BoundExpression left = operand(row.fields().get(i));
      BoundExpression right = asText(found.fields().get(i));
      Function equality = equality(left.type(), right.type());
      if (equality != null) {
        fields.add(new Field(i, left, equality, right));
      }
    }
    return new Parts(array, input, List.copyOf(fields), fields.size() == row.fields().size());
  }

  /// Integers of different sizes have operators of their own, and a cast would hide the column.
  private static BoundExpression operand(BoundExpression field) {
    return field instanceof BoundExpression.Call call
            && WIDENING.contains(call.function().implementation())
        ? call.arguments().getFirst()
        : asText(field);
  }

  private static BoundExpression asText(BoundExpression field) {
    return field.type().equals(Types.VARCHAR)
        ? new BoundExpression.Relabel(
            field.at(), Types.TEXT.collated(field.type().collation()), -1, field)
        : field;
  }

  private static @Nullable Function equality(SqlType left, SqlType right) {
    if (left.isNondeterministic() || right.isNondeterministic() || left.isArray() || left.isRow()) {
      return null;
    }
    Operator operator =
        left.category() == 'E'
            ? Operators.exact("=", Types.ANYENUM, Types.ANYENUM)
            : Operators.exact("=", left, right);
    return operator == null ? null : Functions.find(operator.function());
  }

  /// Returns the predicate that a row of a complete test's subquery equals the outer row's fields.
  public static BoundExpression matches(Parts test) {
    List<BoundExpression> equalities = new ArrayList<>();
    for (Field field : test.fields) {
      BoundExpression right = operand(field.right);
      equalities.add(
          new BoundExpression.Call(
              test.array.at(),
              Objects.requireNonNull(equality(field.left.type(), right.type())),
              Types.BOOL,
              -1,
              List.of(BoundTrees.raise(field.left, 1), right),
              false));
    }
    return new BoundExpression.And(test.array.at(), List.copyOf(equalities));
  }
}
