package io.halcyon.sql.bound;

import io.halcyon.sql.bound.BoundExpression.Call;
import io.halcyon.sql.bound.BoundExpression.Constant;
import io.halcyon.sql.bytes.TidColumns;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.function.Operators;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds and recognizes the expression for `ctid`, and derives predicates on the primary key from
/// comparisons with it. The arguments of its call are the table's OID, the stored value, an array
/// of column names, and those columns. A hidden key has the empty name. Stateless.
public final class RowIdentifiers {
  /// The position of the first column among the arguments.
  public static final int FIRST_COLUMN = 3;

  private static final Function CTID =
      Function.internal(
          "ctid",
          "row_ctid",
          false,
          Function.Volatility.STABLE,
          List.of(Types.OID, Types.BYTEA, arrayOf(Types.TEXT), Types.ANY));
  private static final Function KEY = extractor("tid_key", Types.TID);
  private static final Function KEYS = extractor("tid_keys", arrayOf(Types.TID));

  private RowIdentifiers() {}

  private static Function extractor(String name, SqlType from) {
    return Function.internal(
        name, name, true, Function.Volatility.IMMUTABLE, List.of(from, Types.INT4));
  }

  private static SqlType arrayOf(SqlType element) {
    return Objects.requireNonNull(Types.arrayOf(element));
  }

  /// @param columns include the key of any row; by their names in the table
  public static BoundExpression of(
      BoundExpression tableOid, BoundExpression stored, Map<String, BoundExpression> columns) {
    Position at = stored.at();
    SqlArray names = SqlArray.of(Types.TEXT, columns.keySet().toArray());
    List<BoundExpression> arguments =
        new ArrayList<>(
            List.of(tableOid, stored, new Constant(at, arrayOf(Types.TEXT), -1, names)));
    arguments.addAll(columns.values());
    return new Call(at, CTID, Types.TID, -1, List.copyOf(arguments), false);
  }

  public static boolean is(BoundExpression expression) {
    return expression instanceof Call call
        && call.type().equals(Types.TID)
        && call.function().equals(CTID);
  }

  /// Returns whether an expression has a `ctid`, or a subquery that may have one.
  public static boolean mayOccurIn(BoundExpression expression) {
    return is(expression)
        || (expression instanceof BoundExpression.Subquery subquery
            && OuterReferences.in(subquery.query()))
        || BoundTrees.anyChild(expression, RowIdentifiers::mayOccurIn);
  }

  /// Returns whether a predicate is `ctid = value` or `ctid = ANY (values)`.
  public static boolean isLookup(BoundExpression predicate) {
    return lookup(predicate) != null;
  }

  private static @Nullable Comparison lookup(BoundExpression predicate) {
    Comparison test =
        BoundTrees.anyChild(predicate, RowIdentifiers::is) ? Comparison.of(predicate) : null;
    return test != null
            && is(test.subject())
            && (test.kind() == Comparison.Kind.EQUAL || test.kind() == Comparison.Kind.IN)
        ? test
        : null;
  }

  /// Returns the predicates on key columns that a {@linkplain #isLookup lookup} implies; none for
  /// other predicates.
  ///
  /// @param key the names of the key's columns, in the order in which a `tid` has them
  public static List<BoundExpression> keyPredicates(BoundExpression predicate, List<String> key) {
    Comparison test = lookup(predicate);
    if (test == null) {
      return List.of();
    }
    List<BoundExpression> arguments = ((Call) test.subject()).arguments();
    SqlArray names =
        (SqlArray) Objects.requireNonNull(((Constant) arguments.get(FIRST_COLUMN - 1)).value());
    List<BoundExpression> implied = new ArrayList<>();
    for (int position = 0; position < key.size(); position++) {
      int given = names.list().indexOf(key.get(position));
      if (given >= 0
          && arguments.get(FIRST_COLUMN + given) instanceof BoundExpression.Column column) {
        Function equality = equality(column.type().declaredAs(null));
        if (equality != null) {
          implied.add(keyPredicate(test, column, position, equality));
        }
      }
    }
    return implied;
  }

  private static BoundExpression keyPredicate(
      Comparison test, BoundExpression column, int position, Function equality) {
    Position at = column.at();
    SqlType type = column.type().declaredAs(null);
    List<BoundExpression> operands =
        List.of(Objects.requireNonNull(test.value()), new Constant(at, Types.INT4, -1, position));
    return test.kind() == Comparison.Kind.IN
        ? new BoundExpression.QuantifiedArray(
            at, equality, false, column, new Call(at, KEYS, arrayOf(type), -1, operands, false))
        : new Call(
            at,
            equality,
            Types.BOOL,
            -1,
            List.of(column, new Call(at, KEY, type, -1, operands, false)),
            false);
  }

  /// Returns null unless values of the type can be read back from a `tid`.
  private static @Nullable Function equality(SqlType type) {
    if (!TidColumns.reads(type)) {
      return null;
    }
    SqlType operand =
        type.kind() == SqlType.Kind.ENUM
            ? Types.ANYENUM
            : type.equals(Types.VARCHAR) ? Types.TEXT : type;
    Operator operator = Operators.exact("=", operand, operand);
    return operator == null ? null : Functions.find(operator.function());
  }
}
